/** Turns the options of a peer into a node that is ready to run. `setup.ts` adds the service. */

import { isAbsolute, relative, resolve, sep } from 'node:path';
import { formatAddress } from '@hearsay/common/address';
import { watchAddress } from '@hearsay/common/node/address-watch';
import { addressesOf } from '@hearsay/common/node/host-name';
import { withTlsIfClosed } from '@hearsay/common/options/node-options';
import { signerOf } from '@hearsay/common/signatures';
import { folderTarget } from '@hearsay/runtime/files/download-target';
import { openPeerStoreFile } from '@hearsay/runtime/files/peer-store-file';
import { openSharedFolder } from '@hearsay/runtime/files/shared-folder';
import { type Machine, processFacts, warningAbout } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import { credentialsFor } from '@hearsay/runtime/node-credentials';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError, valueOrThrow } from '@hearsay/runtime/start-error';
import type { Peer } from '../peer.js';
import type { PeerOptions } from '../peer-options.js';
import { preparePeer } from '../prepare-peer.js';
import { conflictIn, type PeerValues } from '../settings/options.js';
import { locatePeer } from './contacts.js';

/** Where a peer listens, and where it finds the others. */
export type Place = Awaited<ReturnType<typeof locatePeer>> & {
  readonly contacts: Pick<PeerOptions, 'siblings'>;
};

/** Throws a {@link StartError}, also if two options exclude each other. */
export async function locateCheckedPeer(
  given: PeerValues & SeedSource,
  machine: Machine,
): Promise<Place> {
  const values = withTlsIfClosed(given);
  const conflict = conflictIn(values);
  if (conflict !== undefined) throw new StartError('INVALID_OPTION', conflict);
  return locatePeer(values, warningAbout('ADDRESSES', machine));
}

export function datagramPortOf({ transport, share, sharePort }: PeerValues) {
  return transport === 'udp' || share !== undefined ? (sharePort ?? 'same') : undefined;
}

/** Throws a {@link StartError}. */
export async function setUpBasicPeer<P extends Peer>(
  given: PeerValues & SeedSource,
  machine: Machine,
  createPeer: (options: PeerOptions) => P,
  place?: Place,
): Promise<NodeSetup<P>> {
  const values = withTlsIfClosed(given);
  const { share, knownPeers } = values;
  const { listen, contacts } = place ?? (await locateCheckedPeer(values, machine));
  const credentials = await credentialsFor(values, warningAbout('CREDENTIALS', machine));
  const limits = machine.limitsFor('peer');
  const folder = share === undefined ? undefined : openFolder(share, values, machine);
  // This file is opened last, so that no error leaves it open.
  const peerStore =
    knownPeers === undefined
      ? undefined
      : valueOrThrow(openPeerStoreFile(knownPeers, machine.warn, limits), 'INVALID_FILE');
  const rng = values.rng ?? machine.randomSeed();
  const secret = machine.secret();
  return {
    role: 'peer',
    listen: [listen],
    datagramPort: datagramPortOf(values),
    credentials,
    advertise: (bound) => values.advertise ?? bound,
    limits,
    close: () => peerStore?.close(),
    makeNode: (runtime, self, logFile) => {
      const sharePort = values.sharePort ?? self.port;
      // With diffusion the name must not show the address.
      const name = values.diffusionMs ? machine.secret().slice(0, 8) : formatAddress(self);
      const namedPeers = [...contacts.neighbors, ...contacts.connect.flatMap(addressesOf)];
      const options = preparePeer(values, {
        runtime,
        rng,
        self,
        ...contacts,
        udp: { secret, name, utcOffsetMsAt: machine.utcOffsetMsAt },
        signer: credentials && signerOf(credentials.signingKey ?? credentials.privateKey),
        peerStore,
        files: folder && { ...folder, port: sharePort, namedPeers, secret },
        limits,
        logFile,
        started: {
          ...processFacts,
          ...(credentials && { fingerprint: credentials.fingerprint }),
          ...(share !== undefined && { share, sharePort }),
        },
      });
      const peer = createPeer(options);
      watchAddress(peer.context, 'peer', listen.ip, machine);
      return peer;
    },
  };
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
