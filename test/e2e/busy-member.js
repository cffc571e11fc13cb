/**
 * A responder in a worker thread, whose program works without a break. Each stretch of work lasts
 * until the test ends it, so the test can count the turns of the event loop that a call needs.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { createPeer } from 'hearsay';

const { options, stretches } = workerData;
const peer = await createPeer(options);
peer.respond(({ text }) => text);
await peer.ready({ members: 2 });

function work(number) {
  parentPort.postMessage(number);
  Atomics.wait(stretches, 0, number - 1);
  setImmediate(work, number + 1);
}

parentPort.once('message', () => setImmediate(work, 1));
parentPort.postMessage('ready');
