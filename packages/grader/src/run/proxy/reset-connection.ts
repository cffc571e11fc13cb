/**
 * Resets connections. Node 20 rejects a reset (`EINVAL`) while the socket is still closing
 * normally, and then never frees it; a lab that grades a class would run out of file descriptors.
 */
import type { Socket } from 'node:net';

/** Time to close normally. A receiver that does not read may never let it finish. */
const closeTimeoutMs = 100;

/** Resets the connection as soon as possible. */
export function resetConnection(socket: Socket | undefined): void {
  const isEnding = socket?.writableEnded === true && !socket.writableFinished;
  if (socket === undefined || !isEnding) {
    socket?.resetAndDestroy();
    return;
  }
  const timer = setTimeout(() => socket.destroy(), closeTimeoutMs).unref();
  socket.once('finish', () => {
    clearTimeout(timer);
    socket.resetAndDestroy();
  });
}
