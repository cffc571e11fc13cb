// A service that follows a feature flag, also if it starts after the flag was set:
//   node feature-flags.js data-1
//   hearsay map set flags new-checkout true
//   node feature-flags.js data-2 ADDRESS   (the address that the first one prints)
// Each service keeps the flags in its folder, so they survive a restart of all services.
import { createPeer } from 'hearsay';

const [dataDir = 'data', ...connect] = process.argv.slice(2);
const peer = await createPeer({ connect, dataDir, control: 'on' });
process.once('SIGINT', () => peer.close());
console.log(`others can join at ${peer.address}`);

const flags = peer.map('flags');
const show = () => console.log(`checkout: ${flags.get('new-checkout') ? 'new' : 'old'}`);
await flags.ready();
flags.on('change', show);
show();
