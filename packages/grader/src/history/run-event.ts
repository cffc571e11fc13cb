/**
 * The events of a run, from three sources: the lab itself (what it did to a node), the proxy (what
 * nodes sent), and the nodes' output (what the adapter's templates found).
 *
 * Events contain node names instead of addresses. An address that belongs to no node is kept as it
 * is.
 */

import type { NodeRole } from '@hearsay/common/address';

/** Nodes are named as in scenarios and reports: `seed 1`, `peer 3`, `guest 1`. */
export type NodeName = string;

/** Guests and the lab's own client act as peers. */
export function roleOf(name: NodeName): NodeRole {
  return name.startsWith('seed') ? 'seed' : 'peer';
}

/** The identifying fields of a gossip message, however a program wraps or logs it. */
export type MessageId = string;

/** An error that a program's runtime has reported. */
export interface ProgramError {
  /** Such as `NameError: name 'mesage' is not defined`; escaped and shortened. */
  readonly text: string;
  /** The innermost frame in the submission's own files, such as `peer.py:143`. */
  readonly place?: string;
  /** The source line at that place. */
  readonly code?: string;
  /** The file and line of the output that has the error, in the scenario's folder. */
  readonly printedAt: string;
}

/** Actions of the lab, and changes of processes. */
export type LabEvent =
  | { readonly kind: 'started'; readonly node: NodeName }
  | { readonly kind: 'listening'; readonly node: NodeName }
  /** The process has exited. `asked`: the lab ended it. */
  | {
      readonly kind: 'ended';
      readonly node: NodeName;
      readonly asked: boolean;
      readonly how: string;
    }
  /** It printed a traceback or the like, whether or not it then exited. */
  | ({ readonly kind: 'errored'; readonly node: NodeName } & ProgramError)
  /** SIGSTOP and SIGCONT. */
  | { readonly kind: 'stopped' | 'continued'; readonly node: NodeName }
  /** It was killed for exceeding a limit, such as `more than 512 MiB of memory`. */
  | { readonly kind: 'exceeded'; readonly node: NodeName; readonly limit: string }
  /** Processor load since the last such event. */
  | ({ readonly kind: 'load'; readonly node: NodeName } & CpuLoad)
  /** The link between two nodes was cut or restored. */
  | { readonly kind: 'cut' | 'healed'; readonly between: readonly [NodeName, NodeName] }
  /** It called `ping` for another node; an IP alone may be ambiguous. */
  | {
      readonly kind: 'pinged';
      readonly node: NodeName;
      readonly whom: NodeName;
      readonly answered: boolean;
    }
  /** The lab told it to fetch a file. */
  | { readonly kind: 'wants-file'; readonly node: NodeName; readonly file: string }
  /** It has a file, either from the lab or from another node. */
  | {
      readonly kind: 'has-file';
      readonly node: NodeName;
      readonly file: string;
      readonly bytes: number;
      /** Whether the contents are correct. */
      readonly isRight: boolean;
      /** Only guests count the answers that the file came in. */
      readonly answers?: number;
    }
  /** A line was written to its standard input. */
  | { readonly kind: 'typed'; readonly node: NodeName; readonly text: string }
  /** A guest is about to send a gossip message of its own. */
  | {
      readonly kind: 'offered';
      readonly node: NodeName;
      readonly id: MessageId;
      readonly text: string;
    };

/** The contents of a message, parsed with the adapter's templates. */
export type WireMessage =
  | { readonly kind: 'register'; readonly peer: NodeName | undefined }
  /** A seed confirms a registration without sending its list. */
  | { readonly kind: 'registered' }
  | { readonly kind: 'list-request' }
  | { readonly kind: 'list'; readonly peers: readonly NodeName[] }
  | { readonly kind: 'connect'; readonly peer: NodeName | undefined }
  | { readonly kind: 'accepted' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'liveness-request' }
  | { readonly kind: 'liveness-reply' }
  | { readonly kind: 'gossip'; readonly id: MessageId }
  | {
      readonly kind: 'dead-node';
      readonly dead: NodeName | undefined;
      /** The reporter named in the message; an IP alone is kept as it is. */
      readonly by: NodeName | undefined;
      /** A field that the assignment requires and the message lacks. */
      readonly lacks: 'its time' | 'its reporter' | undefined;
    }
  | FileMessageSummary
  /** A message of Hearsay's own beyond the assignment, such as one of repair. */
  | {
      readonly kind: 'extension';
      /** The beginnings of the hashes of the gossip messages that it requests. */
      readonly wanted?: readonly string[];
      /** It asks a witness about a suspect. */
      readonly isInquiry?: true;
    }
  /** Its values show that it is none of these, such as a question for a peer's degree. */
  | { readonly kind: 'chatter' }
  /** No template matches, and its values do not show what it is. */
  | { readonly kind: 'other' };

/** A message between nodes that share files (`peer/src/variants/files/file-message`). */
export interface FileMessageSummary {
  readonly kind: 'files';
  /** Message type of the protocol. */
  readonly what:
    | 'ping'
    | 'pong'
    | 'getpeerlist'
    | 'peerlist'
    | 'search'
    | 'searchresult'
    | 'getfile'
    | 'filecontents';
  /** The same for a request and its answer. */
  readonly id: string;
  readonly datagramBytes: number;
  /** Requested file name. */
  readonly file?: string;
  /** Stays the same while a search is forwarded, if the program supports it. */
  readonly search?: string | undefined;
  /** A `getfile` request says whether the sender has proved its address. */
  readonly isKnown?: boolean;
  /** Peers in a list; of `searchresult`, the provider. */
  readonly peers?: readonly NodeName[];
  /** File bytes received, including earlier blocks that were not reported separately. */
  readonly contentsBytes?: number;
  /** Size of the whole file, if given. */
  readonly fileBytes?: number | undefined;
}

/** Data that arrived in one piece, with the nodes' own addresses and one character per byte. */
export interface WirePiece {
  readonly connection: number;
  readonly from: NodeName;
  readonly to: NodeName;
  /** Whether the sender opened the connection. */
  readonly isFromDialer: boolean;
  readonly text: string;
}

/** The connection number of datagrams. */
export const noConnection = 0;

/** Traffic between two nodes. `connection` numbers the TCP connections of a run, from 1. */
export type WireEvent = {
  readonly connection: number;
  /** The sender, or the node that opened or closed the connection. */
  readonly from: NodeName;
  readonly to: NodeName;
} & (
  | { readonly kind: 'dialed' }
  /** The connection was not accepted. */
  | { readonly kind: 'unreachable' }
  | { readonly kind: 'hung-up' }
  /** `text` is the message, escaped and shortened. */
  | {
      readonly kind: 'said';
      readonly message: WireMessage;
      readonly text: string;
      /** No template matches, and the kind comes from the values of the message. */
      readonly byValue?: true;
      /** The datagram was not delivered. */
      readonly lost?: true;
      /** The datagram did not come from the sender's own port. */
      readonly nameless?: true;
    }
);

/**
 * Events that an adapter's templates can find in the output of a node. Each description begins with
 * the role that logs the event.
 */
export const logEvents = {
  registered: 'seed: a peer registered',
  removed: 'seed: the seed removed a peer',
  'dead-heard': 'seed: a dead-node message arrived',
  list: "peer: a seed's list arrived",
  union: 'peer: the peer merged the lists',
  neighbor: 'peer: the peer gained a neighbor',
  lost: 'peer: the peer lost a neighbor',
  made: 'peer: the peer generated a message',
  received: 'peer: the peer received a new message',
  'ml-entry': 'peer: the peer added a Message List entry',
  reported: 'peer: the peer sent a dead-node message',
  'cut-off': 'peer: the peer lost its last neighbor',
  stranger: 'peer: the peer refused a known address with a different key',
  moved: 'peer: a known key appeared at a new address',
} as const;

export type LogEventName = keyof typeof logEvents;

/** Where a line of output was found. */
export interface LineSource {
  /** This is undefined if several nodes write to the file. */
  readonly node: NodeName | undefined;
  readonly role: NodeRole;
  readonly file: string;
  readonly line: number;
}

/** Only so many lines that no template knows become events. */
export const unknownLinesMax = 20_000;

/** A log line in which a template found an event, or `other` if no template knows the line. */
export interface LoggedEvent {
  readonly kind: 'logged';
  readonly node: NodeName;
  readonly event: LogEventName | 'other';
  /** The node that registered, was removed, was reported, or became a neighbor. */
  readonly about?: NodeName;
  /** The peers of a list or a union; of `other`, all nodes in the line. */
  readonly peers?: readonly NodeName[];
  /** The events `made`, `received` and `ml-entry` name a gossip message. */
  readonly id?: MessageId;
  /** The sender of a `received` message. The proxy can resolve a socket that the line names. */
  readonly from?: NodeName;
  /** Of `other`: the line with the nodes' own addresses, as in messages, if that differs. */
  readonly ownText?: string;
  /** Of `other`: the nodes whose ports or sockets stand in that text. */
  readonly ports?: Readonly<Record<string, NodeName>>;
  /** The time stated in the line. */
  readonly time?: string;
  readonly file: string;
  /** Lines count from 1. */
  readonly line: number;
  /** Escaped and shortened. */
  readonly text: string;
}

/** `atMs` is relative to the start of the run. */
export type RunEvent = { readonly atMs: number } & (LabEvent | WireEvent | LoggedEvent);

export type RunEventOf<K extends RunEvent['kind']> = Extract<RunEvent, { readonly kind: K }>;

/** Processor load of a node over a period. */
export interface CpuLoad {
  /**
   * Share of the time in which its busiest thread ran or was ready to run, or the processor time of
   * all its processes, whichever is larger. A spinning program has 1 or more, however busy the
   * machine is; a waiting one has a few hundredths.
   */
  readonly share: number;
  /**
   * Time it was ready to run, but had no processor: it may be late by this much. Threads that have
   * just started do not count.
   */
  readonly waitedMs: number;
  /** Average time that its busiest thread waited for each turn on a processor. */
  readonly turnWaitMs?: number;
  /** Length of the period. */
  readonly overMs: number;
}

/**
 * Above this share, a program counts as spinning. An idle program needs a few hundredths, but may
 * have to wait for a processor each time it wakes up on a busy machine.
 */
export const spinningCpuShare = 0.9;
