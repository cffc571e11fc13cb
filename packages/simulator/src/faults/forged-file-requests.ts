/**
 * An amplification attack on a node that shares files: requests in the name of victims that asked
 * for nothing, and made-up file peers that use up the room for real ones.
 */
import type { Address } from '@hearsay/common/address';
import { encodeFileMessage, type FileMessage } from '@hearsay/peer/variants/files/file-message';
import type { AllLimits } from '../all-limits.js';

/** Requests per file; one second would allow a thousand. */
const requestsPerFile = 10;
const filesMax = 3;
/** Two programs on a machine outside the network, at an address for documentation (RFC 5737). */
const victims: readonly Address[] = [7, 8].map((port) => ({ ip: '203.0.113.7', port }));
const fakePeerPort = 1_000;

/** A datagram with a forged source address. */
export interface ForgedDatagram {
  readonly from: Address;
  readonly bytes: Uint8Array;
}

/** @param names the files of the attacked node. */
export function forgedFileRequests(names: readonly string[], limits: AllLimits): ForgedDatagram[] {
  const fakePeers = Array.from({ length: limits.filePeersMax }, (_, n): ForgedDatagram => {
    const from = { ip: '203.0.113.8', port: fakePeerPort + n };
    return forged(from, { msgtype: 'getpeerlist', msgid: n });
  });
  const requests = Array.from({ length: requestsPerFile }, (_, n) =>
    names
      .slice(0, filesMax)
      .flatMap((filename) =>
        victims.flatMap((from) => requestsFor(filename, n, limits).map((one) => forged(from, one))),
      ),
  );
  return [...fakePeers, ...requests.flat()];
}

function requestsFor(filename: string, msgid: number, limits: AllLimits): FileMessage[] {
  const block = { offset: 0, length: limits.localBlockBytes };
  return [
    { msgtype: 'getfile', msgid, filename },
    { msgtype: 'getfile', msgid, filename, ...block },
    { msgtype: 'getfile', msgid, filename, ...block, binary: true, token: 'a guess' },
    // An enormous hop count: a node that trusts it would forward the search without end.
    { msgtype: 'search', msgid, filename, searchid: `forged ${filename} ${msgid}`, hops: 2 ** 40 },
  ];
}

function forged(from: Address, message: FileMessage): ForgedDatagram {
  return { from, bytes: encodeFileMessage(message) };
}
