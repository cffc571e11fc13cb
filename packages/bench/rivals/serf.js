// Serf agents as real processes, with default settings except for the given flags. Messages go
// over the RPC connections of the agents (MessagePack:
// https://github.com/hashicorp/serf/blob/master/docs/agent/rpc.html.markdown).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as elapsed } from 'node:timers/promises';
import { decodeMultiStream } from '@msgpack/msgpack';

/** Milliseconds between two attempts to connect to an agent that has just started. */
const tryMs = 50;

/**
 * Starts agents that join the first one. Resolves when each knows all others.
 * @param ports two for each agent.
 * @param flags for every agent, such as its profile.
 * @param listener `message`: an agent received a message; `failed`: it considers another dead.
 */
export async function startSerf(agents, ports, flags, listener) {
  const all = [];
  const end = () => {
    for (const { process } of all) process.kill('SIGKILL');
  };
  process.on('exit', end);
  for (let agent = 0; agent < agents; agent += 1) {
    const [bind, rpc] = ports.slice(2 * agent);
    const startedMs = performance.now();
    const child = spawn(
      'serf',
      [
        ...['agent', ...flags, `-node=${agent}`, `-bind=127.0.0.1:${bind}`],
        ...[`-rpc-addr=127.0.0.1:${rpc}`, ...(agent === 0 ? [] : [`-join=127.0.0.1:${ports[0]}`])],
      ],
      { stdio: ['ignore', 'pipe', 'ignore'] },
    );
    const known = new Set();
    let metMs;
    // Over RPC, events about members arrive seconds later, because serf combines several into one.
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [, event, member] = /EventMember(Join|Failed): (\d+) /.exec(line) ?? [];
      if (event === 'Join') known.add(member);
      // An agent first reports itself.
      if (known.size === 2) metMs ??= performance.now() - startedMs;
      if (event === 'Failed') listener.failed?.(agent, Number(member));
    });
    const socket = await reach(rpc, child);
    const send = (command, body, Seq = 0) =>
      socket.write(Buffer.concat([pack({ Command: command, Seq }), body]));
    /** By sequence number: what receives the headers and bodies that answer a command. */
    const readers = [(item) => item.Event === 'user' && listener.message?.(agent, textOf(item))];
    const request = (command, fields, read) => send(command, pack(fields), readers.push(read) - 1);
    send('handshake', pack({ Version: 1 }));
    send('stream', pack({ Type: 'user' }));
    void listen(socket, readers);
    all.push({
      process: child,
      known,
      /** Milliseconds from the start of the agent until it knew another one. */
      metMs: () => metMs,
      say: (text) => send('event', pack({ Name: 'bench', Payload: text, Coalesce: false })),
      ask: (name, replyType, timeoutMs) =>
        new Promise((resolve, reject) => {
          const repliers = new Set();
          const Timeout = timeoutMs * 1e6;
          request('query', { Name: name, RequestAck: replyType === 'ack', Timeout }, (item) => {
            if (item.Error) reject(new Error(item.Error));
            if (item.Type === replyType) repliers.add(item.From);
            if (item.Type === 'done' || repliers.size === agents) resolve(repliers.size);
          });
        }),
    });
  }
  while (all.some(({ known }) => known.size < agents)) await elapsed(tryMs);
  return { agents: all, end };
}

async function reach(port, agent) {
  while (agent.exitCode === null) {
    const socket = connect(port, '127.0.0.1');
    try {
      await once(socket, 'connect');
      socket.on('error', () => {});
      return socket;
    } catch {
      await elapsed(tryMs);
    }
  }
  throw new Error('a serf agent ended during its start; another program may use its port');
}

/** A header has the sequence number of its command; a body may follow it. */
async function listen(socket, readers) {
  let read;
  try {
    for await (const item of decodeMultiStream(socket)) {
      read = readers[item.Seq] ?? read;
      read(item);
    }
  } catch {
    // The agent has ended.
  }
}

function textOf({ Payload }) {
  return Buffer.from(Payload).toString('latin1');
}

/** Encodes strings, unsigned integers and booleans in the old MessagePack format of serf. */
function pack(fields) {
  const entries = Object.entries(fields);
  const parts = entries.flatMap(([name, value]) => [packed(name), packed(value)]);
  return Buffer.concat([Buffer.of(0x80 | entries.length), ...parts]);
}

function packed(value) {
  if (typeof value === 'boolean') return Buffer.of(value ? 0xc3 : 0xc2);
  if (typeof value === 'number') return headed(0xcf, 8, value);
  const bytes = Buffer.from(value, 'latin1');
  const head = bytes.length < 32 ? Buffer.of(0xa0 | bytes.length) : headed(0xdb, 4, bytes.length);
  return Buffer.concat([head, bytes]);
}

/** A type byte and a big-endian number. */
function headed(type, bytes, number) {
  return Buffer.from(type.toString(16) + number.toString(16).padStart(2 * bytes, '0'), 'hex');
}
