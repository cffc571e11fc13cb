// A service for the rolling upgrade: member-program.js LIBRARY createPeer|createSeed OPTIONS.
// It runs the calls that its parent sends, as member.ts describes.
import { createRequire } from 'node:module';

const [library, create, options] = process.argv.slice(2);
/** A node logs these events for what it cannot understand or accept, and for a ban. */
const complaintEvents = /^(dropped|dropped-more|gossip-refused|message-refused|shut-out)$/;
const complaints = [];
const heard = [];

function log(_, { record }) {
  if (complaintEvents.test(record?.event)) complaints.push(record);
}

const node = await createRequire(import.meta.url)(library)[create]({
  ...JSON.parse(options),
  logger: { info: log, warn: log, debug: log },
});
if (create === 'createPeer') {
  node.on('message', ({ author, topic, text }) => heard.push({ author, topic, text }));
  node.on('gap', (gap) => heard.push({ gap }));
  node.respond(({ text }) => [...text].reverse().join(''));
}

const calls = {
  heard: () => heard,
  complaints: () => complaints,
  set: (key, value) => node.map('flags').set(key, value),
  entries: () => Object.fromEntries(node.map('flags')),
  owners: (keys) => keys.map((key) => node.owner(key, { tags: {} })?.name),
};

process.on('message', async ({ id, method, values }) => {
  try {
    process.send({ id, result: await (calls[method] ?? node[method].bind(node))(...values) });
  } catch (error) {
    process.send({ id, error: `${method} failed with ${error.code}: ${error.message}` });
  }
});
process.on('disconnect', () => process.exit());
process.send({ id: 'started' });
