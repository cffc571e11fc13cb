// A NATS server with default settings, and the adapter for its official client.
import { connect } from 'nats';
import { startServer } from './server.js';

const subject = 'bench';

/** Resolves with the address of the server. */
export async function startBroker() {
  const flags = ['--addr', '127.0.0.1', '--port', '-1'];
  const listening = /Listening for client connections on (\S+:\d+)\s/;
  return (await startServer('nats-server', flags, listening))[1];
}

export async function startClient({ others, isSubscriber, isText }, onMessage) {
  const client = await connect({ servers: others });
  const callback = (error, message) => {
    if (error) throw error;
    onMessage(isText ? message.string() : message.data);
  };
  if (isSubscriber) client.subscribe(subject, { callback });
  await client.flush();
  return { publish: (content) => client.publish(subject, content), flush: () => client.flush() };
}
