/**
 * Keeps the graph of a small network sparse, so that messages take several hops. By default a peer
 * dials four others, which can connect every pair of up to nine peers.
 *
 * Five peers have ten pairs. If one peer dials one neighbor and the others dial two, at least one
 * pair stays unconnected. The graph is connected, since each of two parts would need three peers.
 * A death can split it only until the third strike, when the neighbors dial others. The live view
 * neither kills nor suggests a peer whose death would do that.
 * `--neighbors-max` is of no use here: four full peers would shut out the fifth.
 */

/**
 * The `--neighbors-min` of a peer, or undefined for the default.
 *
 * @param isFirst whether it is the first peer, or has replaced that peer.
 */
export function neighborsMinFor(peers: number, isFirst: boolean): number | undefined {
  if (peers < 5 || peers > 9) return undefined;
  return peers === 5 && isFirst ? 1 : 2;
}
