/** The settings that only `--profile` decides. The code reads these, and never the profile. */
import type { ServiceBehavior } from '@hearsay/common/options/service-options';

export interface Behavior extends ServiceBehavior {
  /** The peer waits longer for other nodes while it is slow itself. */
  readonly stretchesTimeouts: boolean;
  /** The peer says goodbye when a signal stops it. */
  readonly leavesOnStop: boolean;
  /**
   * A firewall may drop all dials to one end. So both ends restore a broken connection, and a dial
   * that has not opened yet gives way to that of the other end.
   */
  readonly dialsFromBothEnds: boolean;
  /** A mesh also forgets former neighbors, since its members are replaced all the time. */
  readonly forgetsFormerNeighbors: boolean;
  /** In a mesh, only a few members watch each member, unless the user wants to see pings. */
  readonly sharesWatching: boolean;
  /**
   * Without `--host`, a peer that may leave loopback listens where other machines reach it even if
   * it knows none of them, and follows a new IP.
   */
  readonly choosesIp: boolean;
  /** The texts of `--stdin` travel in the peer's stream, and not as the assignment's gossip. */
  readonly streamsInput: boolean;
}

const behaviors = {
  course: {
    announcesAtStart: false,
    trustsOwnConnections: false,
    waitsOutCongestion: false,
    awaitsLargeReceipts: true,
    stretchesTimeouts: false,
    leavesOnStop: false,
    dialsFromBothEnds: false,
    forgetsFormerNeighbors: false,
    sharesWatching: false,
    choosesIp: false,
    streamsInput: false,
    yieldsAfterEachMessage: true,
    showsAutomaticGossip: true,
  },
  lan: {
    announcesAtStart: true,
    trustsOwnConnections: true,
    waitsOutCongestion: true,
    awaitsLargeReceipts: false,
    stretchesTimeouts: true,
    leavesOnStop: true,
    dialsFromBothEnds: true,
    forgetsFormerNeighbors: true,
    sharesWatching: true,
    choosesIp: true,
    streamsInput: true,
    yieldsAfterEachMessage: false,
    showsAutomaticGossip: false,
  },
};

export function behaviorOf({ preset }: { readonly preset: keyof typeof behaviors }): Behavior {
  return behaviors[preset];
}
