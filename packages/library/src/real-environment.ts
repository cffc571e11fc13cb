/** Runs the nodes of the library with real sockets and clocks. */
import { existsSync } from 'node:fs';
import type { Node } from '@hearsay/common/node/runtime';
import { config } from '@hearsay/common/options/node-options';
import { ipToward, realMachine } from '@hearsay/runtime/machine';
import { bindHttp, bindPorts, type NodeSetup, releasePorts } from '@hearsay/runtime/node-setup';
import { afterPromises, EventLoop } from '@hearsay/runtime/sockets/event-loop';
import { SocketRuntime } from '@hearsay/runtime/sockets/socket-runtime';
import { StartError } from '@hearsay/runtime/start-error';
import { realTime } from '@hearsay/runtime/system/real-time';
import { isClusterWorker } from '@hearsay/runtime/worker-port';
import { serveControl } from '@hearsay/service/cli/serve-control';
import { withoutContext } from './async-context.js';
import type { Environment, NodeListener, RunningNode } from './environment.js';

/** Conditions are polled only while a seed joins or a node leaves. */
const pollMs = 2;

const eventLoop = new EventLoop();

export const realEnvironment: Environment = {
  machine: (warn, signal) => ({ ...realMachine(warn, { signal }), ipToward }),
  defaultSeeds: () => (existsSync(config.fallback) ? undefined : []),
  isClusterWorker,
  start,
  bindHttp,
  monotonicMs: realTime.monotonicMs,
  wallMs: realTime.wallMs,
  waitUntil,
  waitForDisk: (work) => work,
  defer: (callback, isUrgent) =>
    withoutContext(
      isUrgent && eventLoop.isCatchingUp ? afterPromises : realTime.setImmediate,
      callback,
    ),
  afterPromises,
};

async function start<N extends Node>(
  setup: NodeSetup<N>,
  listener: NodeListener,
): Promise<RunningNode<N>> {
  // Bun before 1.5 fails every handshake, with errors that blame the other node.
  const { bun } = process.versions;
  if (setup.credentials !== undefined && /^1\.[0-4]\./.test(bun ?? '')) {
    throw new StartError(
      'INVALID_OPTION',
      `TLS and secrets do not work in Bun ${bun}: use Bun 1.5 or later, or Node`,
    );
  }
  const listening = await bindPorts(setup);
  try {
    listener.listening(listening.ownAddress, listening.listenAddress.port);
  } catch (error) {
    releasePorts(listening);
    throw error;
  }
  let node: N | undefined;
  const runtime = new SocketRuntime(listening, {
    credentials: setup.credentials,
    limits: setup.limits,
    eventLoop,
    log: listener,
    makeNode: (own) => {
      node = setup.makeNode(own, listening.ownAddress);
      return node;
    },
    print: () => {},
    onExit: () => {
      running.hasExited = true;
    },
  });
  const running = {
    node: node as N,
    hasExited: false,
    serveControl: serveControl.bind(undefined, listening.listenAddress),
    serveEntrance: runtime.serveEntrance.bind(runtime),
    endTurn: () => runtime.endTurn(),
    release: async () => {
      await runtime.flushed();
      // A socket that is closed with unread bytes is reset, which can discard the last sent ones.
      await waitUntil(() => !runtime.isLingering, setup.limits.leaveMs);
      runtime.destroy();
    },
  };
  return running;
}

async function waitUntil(condition: () => boolean, withinMs: number): Promise<boolean> {
  const untilMs = realTime.monotonicMs() + withinMs;
  while (!condition()) {
    if (realTime.monotonicMs() >= untilMs) return false;
    await realTime.sleep(pollMs);
  }
  return true;
}
