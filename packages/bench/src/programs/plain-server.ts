/** A process that sends one file to each TCP connection. */
import { createReadStream } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const [path = ''] = process.argv.slice(2);
const server = createServer((socket) => pipeline(createReadStream(path), socket, () => {}));
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
process.on('disconnect', () => process.exit());
