/** Runs a peer as this process, for the commands `peer` and `hearsay mesh`. */
import type { Machine } from '@hearsay/runtime/machine';
import { runNode } from '@hearsay/runtime/run-node';
import { orExit } from '@hearsay/runtime/start-error';
import type { PeerValues } from '../options.js';
import type { Peer } from '../peer.js';
import { setUpPeer } from '../setup.js';
import { serveControl } from './serve-control.js';

export function runPeer(values: PeerValues, machine: Machine): void {
  // No `await`, since the commands are bundled as CommonJS.
  void orExit('peer', setUpPeer(values, machine)).then((setup) =>
    runNode<Peer>({
      ...setup,
      logDir: values.logDir,
      logFormat: values.logFormat,
      quiet: values.quiet,
      readsInput: values.stdin,
      ...(values.control === 'on' && {
        openControl: ({ agent }, runtime) =>
          serveControl(runtime.listenAddress, {
            agent,
            leave: () => agent.leave(),
            record: (record) => runtime.record(record),
          }),
      }),
      advice: { 'majority-lacking': adviceWithoutSeeds(values) },
    }),
  );
}

/** Names the command for a seed that this peer can use. */
function adviceWithoutSeeds({ config, transport, period }: PeerValues): string {
  const name = config.includes(' ') ? `"${config}"` : config;
  const configOption = config === 'config.txt' ? '' : ` --config ${name}`;
  const tlsOption = transport === 'tls' ? ' --transport tls' : '';
  const seed = `npx --no-install seed${configOption}${tlsOption}`;
  const advice = `Too few seeds answer. Start one in another terminal: ${seed}`;
  if (period === undefined) return advice;
  return `${advice}\nOther peers can still join with --connect. For no seeds, add --no-seeds.`;
}
