/** Gossipsub, the gossip of libp2p, with all nodes in this process. */
import { rivalModule } from '../installed.js';
import { encodedGossip, type InProcess, type System } from '../system.js';

/** With `isSigned`, messages are signed and connections are encrypted. */
export function gossipsub({ isSigned = false } = {}): System<InProcess> {
  return async (graph, onMessage) => {
    const { openGossipsub } = await import(rivalModule('gossipsub'));
    return openGossipsub(graph, onMessage, encodedGossip, isSigned);
  };
}
