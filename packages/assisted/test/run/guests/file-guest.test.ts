/** A guest downloads a file like a client of the classic programs, for any variant of base64. */

import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { decodeFileMessage, encodeFileMessage } from '@hearsay/peer/variants/files/file-message';
import { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FileGuest } from '../../../src/run/guests/file-guest.js';

const file = Buffer.from('a file of some bytes, and more than one line of base64 '.repeat(3));

let node: Socket;
let guest: FileGuest;
let fetched: Buffer[];

beforeEach(async () => {
  node = createSocket('udp4').bind(0, '127.0.0.1');
  await once(node, 'listening');
  fetched = [];
  const address = { ip: '127.0.0.1', port: 0 };
  const socket = await DatagramSocket.open(address);
  guest = new FileGuest(socket, address, (_, contents) => fetched.push(contents));
});

afterEach(() => {
  guest.close();
  node.close();
});

/** Requests a file. The node answers with the given bytes as its content. */
async function fetchWithAnswer(filecontents: Buffer): Promise<void> {
  guest.sendRequests('getfile', { ip: '127.0.0.1', port: node.address().port }, 'a.txt', 1);
  const [bytes, { port }] = await once(node, 'message');
  const asked = decodeFileMessage(bytes);
  if (!asked.ok || !('msgid' in asked.value)) throw new Error('it asked for nothing');
  const answer = { msgtype: 'filecontents', replyto: asked.value.msgid, filecontents } as const;
  node.send(encodeFileMessage(answer, true), port, '127.0.0.1');
}

test.each([
  ['in one line', file.toString('base64')],
  ['in lines of 76', `${file.toString('base64').replaceAll(/.{76}/g, '$&\n')}\n`],
])('base64 in bytes is decoded, %s', async (_, text) => {
  await fetchWithAnswer(Buffer.from(text));
  await vi.waitFor(() => expect(fetched).toEqual([file]));
});

test('bytes that are not base64 are rejected', async () => {
  await fetchWithAnswer(file);
  // If the first answer had been accepted, its content would arrive before this one.
  await fetchWithAnswer(Buffer.from(file.toString('base64')));
  await vi.waitFor(() => expect(fetched).toEqual([file]));
});
