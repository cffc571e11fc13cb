/** NATS, a message broker: a server process, and a client in this process for each node. */
import { rivalModule } from '../installed.js';
import { cpuSecondsOf } from '../measuring/usage.js';
import { encodedGossip, type InProcess, type System } from '../system.js';

export const nats: System<InProcess> = async (graph, onMessage) =>
  (await import(rivalModule('nats'))).openNats(graph, onMessage, encodedGossip, cpuSecondsOf);
