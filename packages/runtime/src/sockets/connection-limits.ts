/**
 * Adapts the connection limits to the number of files that the process may open. Otherwise an
 * attacker could use up all files with silent connections: the system would then refuse every new
 * client, and no connection would be evicted.
 */
import type { NodeRole } from '@hearsay/common/address';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import { readProc } from '../system/files.js';
import { system } from '../system/system.js';

/** For Node itself, the terminal, the log and the listening socket. */
const reservedFiles = 64;
/** Time for the round trips of a refused dial that the system repeats. */
const refusalSpareMs = 1_000;

/**
 * Half of the files are for connections, a quarter for closing ones and TLS handshakes, and a
 * quarter for outgoing ones, which may exceed the limit (probes, one-shot requests).
 *
 * @param openFilesMax undefined if unknown.
 */
export function limitsForOpenFiles(openFilesMax: number | undefined): Limits {
  if (openFilesMax === undefined) return LIMITS;
  const quarter = Math.max(1, Math.floor((openFilesMax - reservedFiles) / 4));
  return {
    ...LIMITS,
    seedConnectionsMax: Math.min(LIMITS.seedConnectionsMax, 2 * quarter),
    peerConnectionsMax: Math.min(LIMITS.peerConnectionsMax, 2 * quarter),
    lingeringConnectionsMax: Math.min(LIMITS.lingeringConnectionsMax, Math.ceil(quarter / 2)),
    handshakesMax: Math.min(LIMITS.handshakesMax, Math.ceil(quarter / 2)),
    probesMax: Math.min(LIMITS.probesMax, quarter),
    newcomerProbesMax: Math.min(LIMITS.newcomerProbesMax, Math.floor(quarter / 4)),
  };
}

/**
 * The soft limit on Linux, which Node has already raised to the hard limit; undefined elsewhere.
 */
export function openFilesMax(): number | undefined {
  const limits = readProc('self/limits');
  const [, soft] = /^Max open files +(\d+)/m.exec(limits) ?? [];
  return soft === undefined ? undefined : Number(soft);
}

/** The limits on this system. Warns if the process can accept fewer connections than usual. */
export function limitsOrWarn(role: NodeRole, warn: (line: string) => void): Limits {
  const openFiles = openFilesMax();
  const limits = limitsForOpenFiles(openFiles);
  const limitName = role === 'seed' ? 'seedConnectionsMax' : 'peerConnectionsMax';
  // Only warn if the difference can be noticed.
  if (limits[limitName] < Math.min(LIMITS[limitName], LIMITS.seedUnidentifiedMax)) {
    warn(
      `this process may open ${openFiles} files, ` +
        `so it takes ${limits[limitName]} connections instead of ${LIMITS[limitName]}: ` +
        'raise the limit with ulimit -n',
    );
  }
  const { refusalMs } = system;
  return { ...limits, dialMs: Math.max(limits.dialMs, refusalMs + refusalSpareMs) };
}
