/** Slows a publisher down while old nodes are present, since they would refuse a higher rate. */
import type { Runtime } from '@hearsay/common/node/runtime';
import { allowanceOf, publishRates, type RateOptions } from '../topics/publish-rate.js';
import type { OldNodes } from './old-nodes.js';

/** @returns a function that gives the allowance of the moment, and logs each slowdown. */
export function allowanceBeside(oldNodes: OldNodes, runtime: Runtime, options: RateOptions) {
  const { burst, usual } = publishRates(options);
  const { transport = 'tcp', overlay = 'ranked', publishRate = usual } = options;
  const old = publishRates({ transport, overlay });
  const wanted = allowanceOf(burst, publishRate);
  if (publishRate <= old.max) return () => wanted;
  const slowed = allowanceOf(burst, old.usual);
  let last = wanted;
  return () => {
    const current = oldNodes.arePresent() ? slowed : wanted;
    if (current === slowed && last !== slowed) {
      const remedy = 'upgrade the older members, or close the network with a secret';
      runtime.record({ event: 'old-version', perSecond: old.usual, remedy });
    }
    last = current;
    return current;
  };
}
