/** Gossipsub, the gossip of libp2p: all nodes in this process, or each in a program of its own. */
import { rivalModule } from '../installed.js';
import { encodedGossip, type InProcess, type System } from '../system.js';
import { startNodePrograms } from './node-programs.js';

/** With `isSigned`, messages are signed and connections are encrypted. */
export function gossipsub({ isSigned = false } = {}): System<InProcess> {
  return async (graph, onMessage) => {
    const { openGossipsub } = await import(rivalModule('gossipsub'));
    return openGossipsub(graph, onMessage, encodedGossip, isSigned);
  };
}

export const gossipsubPrograms: System<'publishBytes' | 'pids' | 'links'> = (graph) =>
  startNodePrograms('gossipsub', graph);
