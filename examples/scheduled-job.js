// One of three workers writes a report each second. End that worker, and another takes over:
//   node scheduled-job.js
//   node scheduled-job.js ADDRESS   (twice, with the address that the first one prints)
// An owner is not a lock. While members come and go, a report can be skipped or written twice.
import { createPeer } from 'hearsay';

const tags = { role: 'worker' };
const connect = process.argv.slice(2);
const peer = await createPeer({ connect, tags });
process.once('SIGINT', () => peer.close());
console.log(`others can join at ${peer.address}`);

// Two of three are a majority, so only one side of a partition keeps an owner.
const workers = { tags, quorum: 2 };
peer.watchOwner('report', (owner) => console.log(`owner: ${owner?.address ?? 'none'}`), workers);

setInterval(() => {
  if (peer.owner('report', workers)?.address === peer.address) console.log('writing the report');
}, 1_000).unref();
