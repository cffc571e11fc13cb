/**
 * A peer collects published messages for a few turns, and sends them together. Those turns never
 * come if the program calls `process.exit` as soon as `publish` has resolved, so the exit sends
 * what the sockets take at once. All peers share one listener, because Node warns of many.
 */
const senders = new Set<() => void>();

/** @returns a function that takes the call back. */
export function sendAtExit(send: () => void): () => void {
  if (senders.size === 0) process.on('exit', sendAll);
  senders.add(send);
  return () => {
    senders.delete(send);
    if (senders.size === 0) process.off('exit', sendAll);
  };
}

function sendAll(): void {
  for (const send of senders) send();
}
