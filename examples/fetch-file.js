// Fetches a shared file with nothing but UDP and a MessagePack library, and prints it:
//   node fetch-file.js numbers.txt 6001
// It needs the package @msgpack/msgpack, which a clone of Hearsay has. Datagrams can get lost, so a
// real client also repeats each request that is not answered.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { decode, encode } from '@msgpack/msgpack';

const [filename, port] = process.argv.slice(2);
const socket = createSocket('udp4');

async function request(fields) {
  const datagram = encode({ msgtype: 'getfile', msgid: 1, filename, ...fields });
  socket.send(datagram, Number(port), '127.0.0.1');
  const [bytes] = await once(socket, 'message');
  return decode(bytes);
}

let reply = await request({});
let file = Buffer.from(reply.filecontents, 'base64');
// A short file is complete now. For a longer one, the reply has its size and a token.
while (file.length < reply.size) {
  const next = await request({ offset: file.length, length: 40_000, token: reply.token });
  reply = { ...reply, ...next };
  file = Buffer.concat([file, Buffer.from(reply.filecontents, 'base64')]);
}
process.stdout.write(file);
socket.close();
