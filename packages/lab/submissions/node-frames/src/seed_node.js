const fs = require('node:fs');
const net = require('node:net');
const { send, receive, makeLog } = require('./wire');

const HOST = '127.0.0.1';

function startSeed(port) {
  const log = makeLog(`seedlog-${port}.txt`);
  const peerList = new Map(); // "ip:port" -> number of neighbours

  const server = net.createServer((socket) => {
    socket.on('error', () => {});
    receive(socket, (message) => {
      const name = `${message.ip}:${message.port}`;
      switch (message.kind) {
        case 'register':
          log(`${name} wants to register`);
          if (!peerList.has(name)) peerList.set(name, 0);
          send(socket, { kind: 'list', peers: [...peerList] });
          break;
        case 'list?':
          send(socket, { kind: 'list', peers: [...peerList] });
          break;
        case 'degree':
          if (peerList.has(name)) peerList.set(name, message.degree);
          break;
        case 'dead':
          log(message.text);
          if (peerList.delete(name)) log(`${name} deleted, ${peerList.size} peers left`);
          break;
      }
    });
  });

  server.listen(port, HOST, () => log(`seed waits at ${HOST}:${port}`));
}

// all seeds run in this process
for (const line of fs.readFileSync('config.csv', 'utf8').trim().split('\n')) {
  startSeed(Number(line.split(',')[1]));
}
