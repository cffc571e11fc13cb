// A NATS server with default settings, and the adapter for its official client.
import { writeFileSync } from 'node:fs';
import { connect } from '@nats-io/transport-node';
import { startServer } from './server.js';

/** Resolves with the address of the server. With a certificate and its key, it requires TLS. */
export async function startBroker(pemFile) {
  const tls = pemFile === undefined ? [] : ['--config', writeTlsConfig(pemFile)];
  const flags = ['--addr', '127.0.0.1', '--port', '-1', ...tls];
  const listening = /Listening for client connections on (\S+:\d+)\s/;
  return (await startServer('nats-server', flags, listening))[1];
}

/**
 * On a busy machine, a client's TLS handshake can take longer than the two seconds that the server
 * allows by default. Only a configuration file can raise that limit. Returns the file's path.
 */
function writeTlsConfig(pemFile) {
  const file = `${pemFile}.conf`;
  const tls = { cert_file: pemFile, key_file: pemFile, timeout: 60 };
  writeFileSync(file, JSON.stringify({ tls }, undefined, 2));
  return file;
}

export async function startClient({ node, others, certificate }, onMessage) {
  const tls = certificate && { tls: { ca: certificate, servername: 'localhost' } };
  // As in Hearsay, a publisher does not get its own messages, and a request records no stack trace.
  const client = await connect({ servers: others, noEcho: true, noAsyncTraces: true, ...tls });
  const subscribe = (subjects, handle) => {
    const callback = (error, message) => {
      if (error) throw error;
      handle(message);
    };
    for (const subject of subjects) client.subscribe(subject, { callback });
    return client.flush();
  };
  await subscribe([`node-${node}`], (message) => message.respond(message.string()));
  let worker;
  return {
    joinRole: (isText) => {
      worker?.unsubscribe();
      const callback = (error, message) => {
        if (error) throw error;
        message.respond(isText ? message.string() : message.data);
      };
      worker = client.subscribe('work', { queue: 'workers', callback });
      return client.flush();
    },
    requestAny: (content, options) =>
      client
        .request('work', content, options)
        .then((answer) => (typeof content === 'string' ? answer.string() : answer.data)),
    subscribe: (topics, isText) =>
      subscribe(topics, (message) => onMessage(isText ? message.string() : message.data)),
    publish: (content, topic) => client.publish(topic, content),
    flush: () => client.flush(),
    request: (to, text, options) =>
      client.request(`node-${to}`, text, options).then((answer) => answer.string()),
  };
}
