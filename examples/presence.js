// Shows who is online. Start it in several terminals, and end one with Ctrl-C or kill -9:
//   node presence.js web-1
//   node presence.js web-2 ADDRESS   (the address that the first one prints)
import { createPeer } from 'hearsay';

const [name = 'anonymous', ...connect] = process.argv.slice(2);
const peer = await createPeer({ connect });
process.once('SIGINT', () => peer.close());
console.log(`others can join at ${peer.address}`);

const online = peer.map('online');
online.on('change', () => console.log(`online: ${[...online.keys()].join(', ')}`));
await online.set(name, true, { ephemeral: true });
