/** Uses one processor completely, until this process is killed or its parent exits. */
const pieceMs = 50;

function spin(): void {
  const beganMs = performance.now();
  while (performance.now() - beganMs < pieceMs);
  setImmediate(spin);
}

process.on('disconnect', () => process.exit());
spin();
