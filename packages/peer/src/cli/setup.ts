/**
 * Turns the options of a peer into a node that is ready to run: for the command and the library.
 */
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { formatAddress, isLoopbackIp } from '@hearsay/common/address';
import { addressesOf } from '@hearsay/common/node/host-name';
import { closedBy, withTlsIfClosed } from '@hearsay/common/options/node-options';
import type { Profile } from '@hearsay/common/protocol/agent-message';
import { signerOf } from '@hearsay/common/signatures';
import { folderTarget } from '@hearsay/runtime/files/download-target';
import { openPeerStoreFile } from '@hearsay/runtime/files/peer-store-file';
import { openSharedFolder } from '@hearsay/runtime/files/shared-folder';
import { type Machine, processFacts } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import { credentialsFor } from '@hearsay/runtime/node-credentials';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError, valueOrThrow } from '@hearsay/runtime/start-error';
import { version } from '@hearsay/runtime/version';
import { watchAddress } from '../discovery/address-watch.js';
import { Handlers } from '../handlers/handlers.js';
import type { Peer } from '../peer.js';
import { conflictIn, type PeerValues } from '../settings/options.js';
import { mergeTags, mergeTopics, profileProblem } from '../settings/profile.js';
import { startPeer } from '../start-peer.js';
import { locatePeer } from './contacts.js';
import { openMapStore } from './map-store.js';

/** Throws a {@link StartError}. */
export async function setUpPeer(
  given: PeerValues & SeedSource,
  machine: Machine,
): Promise<NodeSetup<Peer>> {
  const values = withTlsIfClosed(given);
  const conflict = conflictIn(values);
  if (conflict !== undefined) throw new StartError('INVALID_OPTION', conflict);
  const profile = profileOf(values, machine);
  const { transport, share, knownPeers } = values;
  const { listen, contacts } = await locatePeer(values, machine);
  const credentials = await credentialsFor(values, machine);
  if (values.on.length > 0 && !isLoopbackIp(listen.ip) && closedBy(values) === undefined) {
    machine.warn(
      `anyone who can reach ${listen.ip} can run the handlers of this peer: ` +
        'close the network with --secret-file',
    );
  }
  const limits = machine.limitsFor('peer');
  const folder = share === undefined ? undefined : openFolder(share, values, machine);
  // This file is opened last, so that no error leaves it open.
  const peerStore =
    knownPeers === undefined
      ? undefined
      : valueOrThrow(openPeerStoreFile(knownPeers, machine.warn, limits), 'INVALID_FILE');
  const rng = values.rng ?? machine.randomSeed();
  const secret = machine.secret();
  let mapStore: ReturnType<typeof openMapStore>;
  return {
    role: 'peer',
    listen: [listen],
    datagramPort: transport === 'udp' || folder ? (values.sharePort ?? 'same') : undefined,
    credentials,
    advertise: (bound) => values.advertise ?? bound,
    limits,
    open: () => {
      mapStore = openMapStore(values, machine);
    },
    close: () => {
      peerStore?.close();
      mapStore?.file.close();
    },
    makeNode: (runtime, self, logFile) => {
      const sharePort = values.sharePort ?? self.port;
      // With diffusion the name must not show the address.
      const name = values.diffusionMs ? machine.secret().slice(0, 8) : formatAddress(self);
      const namedPeers = [...contacts.neighbors, ...contacts.connect.flatMap(addressesOf)];
      const peer = startPeer(values, {
        runtime,
        rng,
        self,
        ...contacts,
        udp: { secret, name, utcOffsetMsAt: machine.utcOffsetMsAt },
        signer: credentials && signerOf(credentials.signingKey ?? credentials.privateKey),
        peerStore,
        mapStore,
        files: folder && { ...folder, port: sharePort, namedPeers, secret },
        limits,
        logFile,
        profile,
        started: {
          ...processFacts,
          ...(credentials && { fingerprint: credentials.fingerprint }),
          ...(share !== undefined && { share, sharePort }),
        },
      });
      peer.agent.limitRate(values);
      watchAddress(peer.context, listen.ip, machine);
      if (values.on.length > 0 && machine.shell !== undefined) {
        const running = new Handlers(peer.context, peer.agent, machine.shell);
        peer.onStopping = () => running.stop();
      }
      return peer;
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

function openFolder(
  dir: string,
  { logDir, key, knownPeers, dataDir }: PeerValues,
  { warn }: Machine,
) {
  const store = valueOrThrow(openSharedFolder(dir, warn), 'INVALID_FILE');
  for (const own of [logDir, key, knownPeers, dataDir]) {
    if (!own || !isInside(dir, own)) continue;
    warn(`${own} is in the --share folder, so others can fetch it: move one of them`);
  }
  return { store, downloadTarget: folderTarget(dir, 'use: peer get … -o FILE') };
}

/** Whether a path is in the folder, and not in a hidden part of it, which is not shared. */
function isInside(dir: string, path: string): boolean {
  const relativePath = relative(resolve(dir), resolve(path));
  return !isAbsolute(relativePath) && !relativePath.split(sep).some((part) => part.startsWith('.'));
}
