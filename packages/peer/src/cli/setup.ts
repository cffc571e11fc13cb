/** Sets up a peer with the service, for the command and the library. */

import { isLoopbackIp } from '@hearsay/common/address';
import { closedBy } from '@hearsay/common/options/node-options';
import { mergeTags, mergeTopics, profileProblem } from '@hearsay/common/options/profile';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { type Machine, warningAbout } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import { version } from '@hearsay/runtime/version';
import { openMapStore } from '@hearsay/service/cli/map-store';
import { Handlers } from '@hearsay/service/handlers/handlers';
import type { PeerOptions } from '../peer-options.js';
import type { PeerValues } from '../settings/options.js';
import { ServicePeer } from '../with-service/service-peer.js';
import { type Place, setUpBasicPeer } from './basic-setup.js';

/** Throws a {@link StartError}. */
export async function setUpPeer(
  values: PeerValues & SeedSource,
  machine: Machine,
  place?: Place,
): Promise<NodeSetup<ServicePeer>> {
  const profile = profileOf(values, machine);
  let mapStore: Awaited<ReturnType<typeof openMapStore>>;
  const createPeer = (options: PeerOptions) => {
    const peer = new ServicePeer({ ...options, profile, mapStore });
    peer.agent.limitRate(values);
    if (values.on.length > 0 && machine.shell !== undefined) {
      const running = new Handlers(peer.context, peer.agent, machine.shell);
      peer.onStopping = () => running.stop();
    }
    return peer;
  };
  const setup = await setUpBasicPeer(values, machine, createPeer, place);
  const exposed = setup.listen.find(({ ip }) => !isLoopbackIp(ip));
  if (values.on.length > 0 && exposed !== undefined && closedBy(values) === undefined) {
    machine.warn(
      `anyone who can reach ${exposed.ip} can run the handlers of this peer: ` +
        'close the network with --secret-file',
    );
  }
  const open = async () => {
    mapStore = await openMapStore(values, warningAbout('DATA_FILE', machine));
  };
  return {
    ...setup,
    open: values.dataDir ? open : undefined,
    close: () => {
      setup.close?.();
      mapStore?.file.close();
    },
  };
}

/** Throws if name and tags are too large together, or if there are too many topics. */
function profileOf({ name, tags, topics, on }: PeerValues, { warn }: Machine): Profile {
  const handled = on.flatMap(({ event, filter }) =>
    event === 'message' && filter !== undefined ? [[filter, {}] as const] : [],
  );
  const subscribed = [...handled, ...topics];
  const profile = {
    version,
    ...(name !== undefined && { name }),
    ...(tags.length > 0 && { tags: mergeTags(tags, warn) }),
    ...(subscribed.length > 0 && { topics: mergeTopics(subscribed, warn) }),
  };
  const problem = profileProblem(profile);
  if (problem !== undefined) throw new StartError('INVALID_OPTION', problem);
  return profile;
}
