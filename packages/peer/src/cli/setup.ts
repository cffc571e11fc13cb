/** Sets up a peer with the service, for the command and the library. */

import {
  mergeTags,
  mergeTopics,
  profileProblem,
  topicCountProblem,
} from '@hearsay/common/options/profile';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { type Machine, warningAbout } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import { version } from '@hearsay/runtime/version';
import { openMapStore } from '@hearsay/service/cli/map-store';
import { openRedisPort, type RedisPort, redisPasswordOf } from '@hearsay/service/cli/redis-port';
import { Handlers } from '@hearsay/service/handlers/handlers';
import { weightOf } from '@hearsay/service/topic-lists/patterns';
import type { PeerOptions } from '../peer-options.js';
import { handlerProblem } from '../settings/access.js';
import type { PeerValues } from '../settings/options.js';
import { ServicePeer } from '../with-service/service-peer.js';
import { type Place, setUpBasicPeer } from './basic-setup.js';

/** Throws a {@link StartError}. */
export async function setUpPeer(
  values: PeerValues & SeedSource,
  machine: Machine,
  place?: Place,
): Promise<NodeSetup<ServicePeer>> {
  const problem = machine.isStartedByClosedPeer ? handlerProblem(values) : undefined;
  if (problem !== undefined) throw new StartError('INVALID_OPTION', problem);
  const profile = profileOf(values, machine);
  const redis = machine.hasSockets ? values.redis : undefined;
  const redisPassword = redisPasswordOf(values, machine);
  let redisPort: RedisPort | undefined;
  let mapStore: Awaited<ReturnType<typeof openMapStore>>;
  const createPeer = (options: PeerOptions) => {
    const peer = new ServicePeer({ ...options, profile, mapStore, publishLimit: values });
    if (values.on.length > 0 && machine.shell !== undefined) {
      const running = new Handlers(peer.service.context.peer, peer.agent, machine.shell);
      peer.onStopping = () => running.stop();
    }
    const record = options.runtime.record.bind(options.runtime);
    peer.redis = redisPort?.serve({ agent: peer.agent, record });
    return peer;
  };
  const setup = await setUpBasicPeer(values, machine, createPeer, place);
  const open = async () => {
    mapStore = await openMapStore(values, warningAbout('DATA_FILE', machine));
    // This comes last, so that no client connects before the peer exists.
    redisPort = redis && (await openRedisPort(redis, redisPassword));
  };
  return {
    ...setup,
    open: values.dataDir || redis ? open : undefined,
    close: () => {
      redisPort?.close();
      setup.close?.();
      mapStore?.file.close();
    },
  };
}

/** Throws if name and tags are too large together, or if there are too many topics. */
function profileOf({ name, tags, topics, patterns, on }: PeerValues, { warn }: Machine): Profile {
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
  const count = Object.keys(profile.topics ?? {}).length + patterns.length;
  const weight = patterns.reduce((sum, pattern) => sum + weightOf(pattern), 0);
  const problem = profileProblem(profile, count) ?? topicCountProblem(count, weight);
  if (problem !== undefined) throw new StartError('INVALID_OPTION', problem);
  return profile;
}
