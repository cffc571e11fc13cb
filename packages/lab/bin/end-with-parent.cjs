// Loaded into every node of a local cluster before its program. The node ends as on SIGTERM when
// the cluster sends a message, or when the cluster's process is gone. A real SIGTERM would kill the
// node at once on Windows, before it has written its last records.
const graceMs = 5_000;

function stop() {
  const isHandled = process.emit('SIGTERM', 'SIGTERM');
  if (!isHandled) process.kill(process.pid, 'SIGTERM');
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), graceMs).unref();
}

process.once('message', stop).once('disconnect', stop);
process.channel?.unref();
