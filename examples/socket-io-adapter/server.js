// One server of a chat. Run it with: node server.js HTTP_PORT PEER_PORT [OTHER_PEER_PORT...]
import { createServer } from 'node:http';
import { createPeer } from 'hearsay';
import { Server } from 'socket.io';
import { createAdapter } from './adapter.js';

const [httpPort, port, ...connect] = process.argv.slice(2).map(Number);
const host = '127.0.0.1';
const peer = await createPeer({ port, connect });
await peer.ready({ timeout: '30s' });

const http = createServer();
const io = new Server(http, { adapter: createAdapter(peer) });
const chat = io.of('/chat');
chat.adapter.on('publish-error', console.error);
chat.adapter.on('gap', ({ missed }) => chat.local.emit('missed', missed));
chat.on('connection', (socket) => {
  const { name, room } = socket.handshake.auth;
  socket.data.name = typeof name === 'string' ? name : 'anonymous';
  socket.join(room);
  /** Answers a client's request with the result of a function, or with its error. */
  const serve = (event, run) =>
    socket.on(event, async (reply) => {
      if (typeof reply !== 'function') return; // A client can send anything.
      try {
        reply(await run());
      } catch (error) {
        reply({ error: error.message });
      }
    });
  socket.on('say', (content) => socket.to(room).emit('said', socket.data.name, content));
  serve('who', async () => (await chat.in(room).fetchSockets()).map(({ data }) => data.name));
  serve('poll', () => socket.to(room).timeout(30_000).emitWithAck('vote'));
});
http.listen(httpPort, host, () => console.log(`listening at http://${host}:${httpPort}/chat`));
process.once('SIGTERM', async () => {
  await io.close();
  await peer.close();
  process.exit(); // socket.io keeps a timer for each poll until the poll's timeout.
});
