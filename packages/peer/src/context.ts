/** The settings of a peer, and what its parts share. */
import type { NodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import type { NodeContext } from '@hearsay/common/node/node-context';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { BanList } from './trust/ban-list.js';
import type { KnownKeys } from './trust/known-keys.js';

export interface PeerSettings {
  /** Time between two automatic messages (A7: 5 s). */
  readonly gossipIntervalMs: number;
  /** Number of automatic messages (A7: 10); 0 = unlimited. */
  readonly gossipCount: number;
  /**
   * Send the first automatic message as soon as all chosen neighbors have answered. Plans of the
   * simulator leave it off, so that stored runs and studies replay as they were recorded.
   */
  readonly startsEarly?: boolean | undefined;
  /** Fetch the messages of the last minutes when joining. */
  readonly wantsHistory?: boolean | undefined;
  /** Send no automatic messages. Typed messages are still sent. */
  readonly forwardsOnly?: boolean | undefined;
  /** Average random delay before a message is sent to a neighbor; undefined: none. */
  readonly diffusionMs?: number | undefined;
  /** Limit the messages of each author, for networks where people type. */
  readonly limitsAuthors?: boolean | undefined;
  /** Time between two liveness requests to one neighbor (A10: 13 s). */
  readonly livenessIntervalMs: number;
  /** Unanswered requests in a row before a neighbor counts as dead (A11: 3). */
  readonly strikesMax: number;
  /** Probe a neighbor at once when its connection closes. */
  readonly detectsFast?: boolean | undefined;
  /**
   * Ask other neighbors before one counts as dead (A16). `auto`, the default: with UDP, or once a
   * seed says that the seeds decide by majority.
   */
  readonly indirectProbes?: 'auto' | 'on' | 'off' | undefined;
  /** Neighbors to connect to when joining; with fewer, the peer looks for more. */
  readonly neighborsMin: number;
  /** Further connect requests are refused. */
  readonly neighborsMax: number;
  /** Connect to all known peers. */
  readonly isFullMesh?: boolean | undefined;
  /** Log each answer to a liveness request. */
  readonly logsPings?: boolean | undefined;
  /** Log the text of each liveness request and reply. */
  readonly logsLiveness?: boolean | undefined;
  /** Log the rows of the message list as it grows. */
  readonly logsNewRows?: boolean | undefined;
  /** Accept no connections of classic peers. */
  readonly refusesClassic?: boolean | undefined;
  /** Time between two status records. */
  readonly statusIntervalMs: number;
}

/** Neighbors that a peer accepts by default. */
export function defaultNeighborsMax(overlay: 'ranked' | 'mesh'): number {
  return overlay === 'mesh' ? LIMITS.peerLinksMax / 2 : 64;
}

export interface PeerContext extends NodeContext {
  readonly settings: PeerSettings;
  readonly selfId: NodeId;
  readonly banList: BanList;
  readonly knownKeys: KnownKeys;
  /** Peers and messages known from earlier runs, if they are kept. */
  readonly peerStore: PeerStore | undefined;
}
