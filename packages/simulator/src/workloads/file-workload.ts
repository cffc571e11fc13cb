/**
 * The files of a simulated cluster: which peer has or wants which, and whether it arrives. Each
 * peer has a folder that outlives its processes. Files are fetched with `/get` as at a terminal,
 * and again after a failure.
 */
import type { LogRecord, RecordOf } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import { wrongHashReason } from '@hearsay/peer/variants/files/download';
import type { Member, PeerMember } from '../cluster/cluster-member.js';
import { generateContent } from '../cluster/generated-content.js';
import { InMemoryFileStore } from '../cluster/in-memory-file-store.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { sample } from '../distribution.js';
import { Histogram } from '../histogram.js';
import type { Plan } from '../plans/plan.js';
import type { ReportBreach, UnmetProperty } from '../properties/properties.js';

export class FileWorkload {
  /** From `/get` to the complete file, in ms of the peer's clock. */
  readonly fetchTimesMs = new Histogram();
  failedFetches = 0;
  /** By file name: the content of each version. */
  private readonly contents = new Map<string, readonly Uint8Array[]>();
  private readonly wantedFiles = new Map<PeerMember, Set<string>>();
  /** The names of the files that each process is fetching, by the number of the process. */
  private readonly pendingFetches = new Map<number, Set<string>>();
  private readonly random: Random;

  /** Gives each peer a folder, and puts each file into one of them. */
  constructor(
    private readonly cluster: SimulatedCluster,
    files: NonNullable<Plan['files']>,
    private readonly report: ReportBreach,
  ) {
    const { peers } = cluster;
    const { rng } = cluster.plan;
    this.random = new Random(rng ^ 0xf11e);
    for (const peer of peers) peer.folder = new InMemoryFileStore();
    for (let n = 1; n <= files.count; n += 1) {
      const name = `file ${n}.bin`;
      const versions = Array.from({ length: files.versions }, (_, version) => {
        const length = Math.round(sample(files.bytes, this.random));
        return generateContent(`${rng} ${name} ${version}`, length);
      });
      this.contents.set(name, versions);
      for (const version of versions) {
        peers[this.random.below(peers.length)]?.folder?.put(name, version);
      }
    }
  }

  /** The number of distinct file names. */
  get size(): number {
    return this.contents.size;
  }

  /** Lets a random peer fetch a file that it lacks; a fetch may already be in progress. */
  startRandomFetch(): void {
    const candidates = this.cluster
      .running(this.cluster.peers)
      .flatMap((peer) =>
        [...this.contents.keys()].flatMap((name) =>
          this.hasFile(peer, name) ? [] : [{ peer, name }],
        ),
      );
    const choice = this.random.pick(candidates);
    if (choice === undefined) return;
    const { peer, name } = choice;
    this.wantedFiles.getOrInsert(peer, new Set()).add(name);
    this.requestFile(peer, name);
  }

  /** Checks the result of each fetch that ends. */
  recorded(member: Member, record: LogRecord): void {
    if (record.event !== 'file-got' && record.event !== 'file-missed') return;
    this.pendingFetches.get(member.processNumber)?.delete(record.file);
    if (record.event === 'file-got') return this.checkFetched(member, record);
    this.failedFetches += 1;
    if (record.reason !== wrongHashReason) return;
    this.report('file-as-given', [member], `${record.file} was put together from different files`);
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
      for (const name of names) if (!this.fetchesOf(peer).has(name)) this.requestFile(peer, name);
      const found = `${names.join(', ')} has not arrived`;
      return [{ property: 'file-arrives', members: [peer], found } as const];
    });
  }

  private hasFile({ folder }: Member, name: string): boolean {
    return folder?.find(name) !== undefined;
  }

  private checkFetched(member: Member, { file, holders, ms }: RecordOf<'file-got'>): void {
    this.fetchTimesMs.add(ms);
    const fetched = member.folder?.contentsOf(file);
    const isSame = (other: Uint8Array | undefined): boolean =>
      fetched !== undefined && other !== undefined && Buffer.compare(fetched, other) === 0;
    if (this.contents.get(file)?.some(isSame) !== true) {
      return this.report('file-as-given', [member], `${file} is another file`);
    }
    const wrong = holders.find(
      (id) => !isSame(this.cluster.memberAt(id)?.folder?.contentsOf(file)),
    );
    if (wrong === undefined) return;
    this.report('file-as-given', [member], `${file} came from ${wrong}, which does not have it`);
  }

  private fetchesOf({ processNumber }: PeerMember): Set<string> {
    return this.pendingFetches.getOrInsertComputed(processNumber, () => new Set());
  }

  private requestFile(peer: PeerMember, name: string): void {
    const pending = this.fetchesOf(peer);
    if (pending.size >= this.cluster.limits.fetchesMax) return;
    pending.add(name);
    peer.instance?.type(`/get ${name}`);
  }
}
