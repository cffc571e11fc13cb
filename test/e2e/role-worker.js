/** A worker of a role. It prints each request that it starts, and closes its peer on SIGTERM. */
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createPeer } from 'hearsay';

const peer = await createPeer({ ...JSON.parse(process.argv[2]), tags: { role: 'worker' } });
process.once('SIGTERM', () => peer.close());
// As in a real service, the member is visible a moment before it can answer.
await peer.ready();
peer.respond(async ({ text }) => {
  writeSync(1, `started ${text}\n`);
  await sleep(5);
  return text;
});
