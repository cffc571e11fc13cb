/**
 * The files of a simulated cluster: which peer has or wants which, and whether it arrives. Each
 * peer has a folder that outlives its processes. Files are fetched with `/get` as at a terminal,
 * and again after a failure.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { LogRecord, RecordOf } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import { wrongHashReason } from '@hearsay/peer/files/download';
import type { FileSharingOptions } from '@hearsay/peer/files/file-sharing';
import { sample } from '../distribution.js';
import { Histogram } from '../histogram.js';
import type { Plan } from '../plans/plan.js';
import type { UnmetProperty } from '../properties/properties.js';
import type { Member, PeerMember } from './cluster-member.js';
import { generateContent } from './generated-content.js';
import { InMemoryFileStore } from './in-memory-file-store.js';

/** Fetches that one process has not finished. */
interface PendingFetches {
  readonly processNumber: number;
  readonly names: Set<string>;
}

export class FileWorkload {
  /** From `/get` to the complete file, in ms of the peer's clock. */
  readonly fetchTimesMs = new Histogram();
  failedFetches = 0;
  /** By file name: the content of each version. */
  private readonly contents = new Map<string, readonly Uint8Array[]>();
  private readonly stores: ReadonlyMap<Member, InMemoryFileStore>;
  private readonly wantedFiles = new Map<PeerMember, Set<string>>();
  private readonly pendingFetches = new Map<Member, PendingFetches>();
  private readonly random: Random;

  /** @param peers all peers; each file is at one of them at first. */
  constructor(
    private readonly rng: number,
    files: NonNullable<Plan['files']>,
    peers: readonly PeerMember[],
  ) {
    this.random = new Random(rng ^ 0xf11e);
    this.stores = new Map(peers.map((peer) => [peer, new InMemoryFileStore()]));
    const stores = [...this.stores.values()];
    for (let n = 1; n <= files.count; n += 1) {
      const name = `file ${n}.bin`;
      const versions = Array.from({ length: files.versions }, (_, version) => {
        const length = Math.round(sample(files.bytes, this.random));
        return generateContent(`${rng} ${name} ${version}`, length);
      });
      this.contents.set(name, versions);
      for (const version of versions) {
        stores[this.random.below(stores.length)]?.put(name, version);
      }
    }
  }

  /** The number of distinct file names. */
  get size(): number {
    return this.contents.size;
  }

  storeOf(peer: Member): InMemoryFileStore {
    return this.stores.get(peer) as InMemoryFileStore;
  }

  fileNamesAt(peer: Member): string[] {
    const { files } = this.storeOf(peer).list();
    return files.map(({ name }) => name);
  }

  /** The file-sharing options of a new process. */
  optionsFor(peer: PeerMember): FileSharingOptions {
    const store = this.storeOf(peer);
    const secret = `${this.rng} ${peer.processNumber}`;
    return { store, downloadTarget: store, port: peer.address.port, namedPeers: [], secret };
  }

  /** Lets a random peer fetch a file that it lacks; a fetch may already be in progress. */
  startRandomFetch(running: readonly PeerMember[]): void {
    const candidates = running.flatMap((peer) =>
      [...this.contents.keys()].flatMap((name) =>
        this.hasFile(peer, name) ? [] : [{ peer, name }],
      ),
    );
    const choice = candidates[this.random.below(Math.max(1, candidates.length))];
    if (choice === undefined) return;
    const { peer, name } = choice;
    this.wantedFiles.set(peer, (this.wantedFiles.get(peer) ?? new Set()).add(name));
    this.requestFile(peer, name);
  }

  /** Handles the end of a fetch. Returns a description if the result is wrong. */
  recorded(member: Member, record: LogRecord): string | undefined {
    if (record.event !== 'file-got' && record.event !== 'file-missed') return undefined;
    this.pendingFetches.get(member)?.names.delete(record.file);
    if (record.event === 'file-got') return this.checkFetched(member, record);
    this.failedFetches += 1;
    return record.reason === wrongHashReason
      ? `${record.file} was put together from different files`
      : undefined;
  }

  /**
   * Peers that want a file which another peer of the component has. Starts the fetch again if it is
   * not in progress.
   */
  missingFiles(component: readonly PeerMember[]): UnmetProperty[] {
    return component.flatMap((peer) => {
      const names = [...(this.wantedFiles.get(peer) ?? [])].filter(
        (name) => !this.hasFile(peer, name) && component.some((other) => this.hasFile(other, name)),
      );
      if (names.length === 0) return [];
      for (const name of names) if (!this.isFetching(peer, name)) this.requestFile(peer, name);
      const found = `${names.join(', ')} has not arrived`;
      return [{ property: 'file-arrives', members: [peer], found } as const];
    });
  }

  private hasFile(peer: Member, name: string): boolean {
    return this.storeOf(peer).find(name) !== undefined;
  }

  private checkFetched(
    member: Member,
    { file, holders, ms }: RecordOf<'file-got'>,
  ): string | undefined {
    this.fetchTimesMs.add(ms);
    const fetched = this.storeOf(member).contentsOf(file);
    const isSame = (other: Uint8Array | undefined): boolean =>
      fetched !== undefined && other !== undefined && Buffer.compare(fetched, other) === 0;
    if (this.contents.get(file)?.some(isSame) !== true) return `${file} is another file`;
    const owners = [...this.stores].filter(([, store]) => isSame(store.contentsOf(file)));
    const ids = new Set(owners.map(([{ id }]) => id));
    const wrongSource = holders.find((id) => !ids.has(id));
    return wrongSource && `${file} came from ${wrongSource}, which does not have it`;
  }

  private isFetching(peer: PeerMember, name: string): boolean {
    const pending = this.pendingFetches.get(peer);
    return pending?.processNumber === peer.processNumber && pending.names.has(name);
  }

  private requestFile(peer: PeerMember, name: string): void {
    const before = this.pendingFetches.get(peer);
    const isSame = before?.processNumber === peer.processNumber;
    const pending = isSame
      ? before
      : { processNumber: peer.processNumber, names: new Set<string>() };
    this.pendingFetches.set(peer, pending);
    if (pending.names.size >= LIMITS.fetchesMax) return;
    pending.names.add(name);
    peer.instance?.type(`/get ${name}`);
  }
}
