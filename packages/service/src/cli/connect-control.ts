/** Finds a running peer of this user by its port, address or name, and connects to it. */
import { formatAddress } from '@hearsay/common/address';
import { quote } from '@hearsay/common/control-characters';
import {
  folderProblem,
  folderVariable,
  isSocketOf,
  likelySockets,
  portOrAddress,
  removeIfStale,
  type SocketFile,
  searchedFolders,
  socketsIn,
} from '@hearsay/runtime/control/socket-files';
import { realTime, type Timer } from '@hearsay/runtime/system/real-time';
import { system } from '@hearsay/runtime/system/system';
import type { Greeting } from '../control/protocol.js';
import { ControlClient, ControlError } from './control-client.js';

export const defaultSilenceMs = 5_000;

export interface ConnectOptions {
  /** A port, `IP:PORT` or name. Not needed if one peer runs. */
  readonly peer?: string | undefined;
  /** How long the peer may be silent while a request waits. */
  readonly silenceMs?: number | undefined;
}

interface Candidate extends SocketFile {
  readonly client: ControlClient;
  readonly outcome: Greeting | ControlError;
}

/** The wait for a second peer of the same name. A suspended one must not cost more. */
const namesakeMs = 1_000;
/** Peers that an error lists. */
const listedMax = 20;

/** Rejects with a {@link ControlError}. */
export async function connectControl({
  peer,
  silenceMs = defaultSilenceMs,
}: ConnectOptions = {}): Promise<ControlClient> {
  const wanted = portOrAddress(peer ?? '');
  const { files, problems } = findSockets(wanted);
  const sockets = files.filter(({ alias }) => alias === undefined);
  const isWanted = ({ name }: Greeting) => peer === undefined || name === peer;
  const greetWanted = (among: readonly SocketFile[]) =>
    greet(
      among.filter((one) => wanted !== undefined && isSocketOf(one, wanted)),
      silenceMs,
    );
  // The peer that listens at a port or address comes before one that has it as an alias.
  let running = await greetWanted(sockets);
  if (running.length === 0) running = await greetWanted(files);
  let matching = running;
  if (wanted === undefined) {
    // Only a peer knows its name. For a port or an address, no other peer is asked.
    running = await greet(sockets, silenceMs, peer === undefined ? undefined : isWanted);
    matching = running.filter(({ outcome }) =>
      outcome instanceof ControlError ? peer === undefined : isWanted(outcome),
    );
  }
  const chosen = matching.length === 1 ? matching[0] : undefined;
  for (const other of running) if (other !== chosen) other.client.close();
  if (chosen !== undefined) {
    const { outcome, client } = chosen;
    if (outcome instanceof ControlError) throw outcome;
    if (outcome.error === undefined) return client;
    throw await client.closed;
  }
  if (matching.length > 1) {
    const cause = `${matching.length} peers ${peer === undefined ? 'run' : `match ${quote(peer)}`}`;
    throw new ControlError('SEVERAL_PEERS', `${cause}; ${choices(matching.map(describe))}`);
  }
  const others =
    wanted === undefined
      ? running.map(describe)
      : sockets.filter((one) => !isSocketOf(one, wanted)).map((one) => formatAddress(one.listen));
  if (others.length > 0) {
    throw new ControlError('NO_PEER', `no peer matches ${quote(peer ?? '')}; ${choices(others)}`);
  }
  const places = problems.length > 0 ? problems : [`no socket in ${searchedFolders().join(', ')}`];
  const fix = system.usesPipes
    ? 'give its port with --peer'
    : `set ${folderVariable} as it is set for the peer`;
  throw new ControlError(
    'NO_PEER',
    `no peer of this user runs here (${places.join('; ')}): start one with "hearsay peer", ` +
      `or ${fix} and run this command as the peer's ` +
      "user. A peer of the library needs the option control: 'on'",
  );
}

function findSockets(wanted: string | undefined): { files: SocketFile[]; problems: string[] } {
  const files: SocketFile[] = [];
  const problems: string[] = [];
  for (const folder of searchedFolders()) {
    try {
      // In a folder of another user, a socket may belong to an impostor.
      const problem = folderProblem(folder);
      if (problem === undefined) files.push(...socketsIn(folder));
      else problems.push(problem);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (system.usesPipes && wanted !== undefined) files.push(...likelySockets(folder, wanted));
      else if (code !== 'ENOENT') problems.push(`${folder} cannot be read (${code})`);
    }
  }
  return { files: files.sort((a, b) => a.listen.port - b.listen.port), problems };
}

/** Connects to each socket. Leaves out and removes those without a peer. */
async function greet(
  files: readonly SocketFile[],
  silenceMs: number,
  isWanted: (greeting: Greeting) => boolean = () => false,
): Promise<Candidate[]> {
  const silent = new Set<ControlClient>();
  let grace: Timer | undefined;
  const candidates = files.map(async (file) => {
    const client = new ControlClient(file.path, formatAddress(file.listen), silenceMs);
    silent.add(client);
    const outcome = await client.greeting.catch((error: ControlError) => error);
    silent.delete(client);
    if (outcome instanceof ControlError && outcome.code === 'NO_PEER') {
      await removeIfStale(file.path);
      return [];
    }
    if (!(outcome instanceof ControlError) && isWanted(outcome)) {
      grace ??= realTime.setTimeout(() => {
        for (const other of silent) other.close();
      }, namesakeMs);
    }
    return [{ ...file, client, outcome }];
  });
  const all = await Promise.all(candidates);
  realTime.clearTimeout(grace);
  return all.flat();
}

function describe({ client: { address }, outcome }: Candidate): string {
  if (outcome instanceof ControlError) return `${address} (does not answer)`;
  return outcome.name === address ? address : `${address} (${outcome.name})`;
}

function choices(peers: readonly string[]): string {
  const more = peers.length > listedMax ? `, and ${peers.length - listedMax} more` : '';
  return `choose one with --peer: ${peers.slice(0, listedMax).join(', ')}${more}`;
}
