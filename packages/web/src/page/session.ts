/** The data on display and what changes it. Actions run one after another, in the order asked. */
import { type Accusation, accusationsIn } from '../model/accusation.js';
import { type Episode, episodesIn } from '../model/narration.js';
import { Network } from '../model/network.js';
import {
  type Catalog,
  type Line,
  type LinesQuery,
  type RunInfo,
  type SelectedLine,
  type Source,
  type Verdict,
  verdictsByWeight,
} from '../model/source.js';
import { firstWaveOf, type Spread, spreadOf } from '../model/spread.js';
import { formatLink, type Link, parseLink, type Tab, type View } from './view.js';

export class Session {
  view: View = parseLink('').view;
  /** Undefined until the first answer. */
  network: Network | undefined;
  /** The ID of the run that `network` shows. */
  loadedRun = '';
  accusations: readonly Accusation[] = [];
  episodes: readonly Episode[] = [];
  atMs = 0;
  /** Whether the moment is the latest one, and moves with new lines. */
  isFollowing = true;
  selected: SelectedLine | undefined;
  spread: Spread | undefined;
  /** The lines of the selected verdict. */
  evidence: readonly Line[] = [];
  /** The lines around the moment. */
  lines: readonly Line[] = [];
  /** Why the last action failed. */
  problem: string | undefined;
  private queue = Promise.resolve();
  private linesKey = '';
  private isLoadingLines = false;

  constructor(
    readonly catalog: Catalog,
    private readonly source: Source,
    private readonly onChange: () => void,
  ) {}

  get run(): RunInfo {
    const { runs } = this.catalog;
    const named = runs.find(({ id }) => id === this.view.run);
    return named ?? verdictsByWeight(this.catalog)[0]?.run ?? (runs[0] as RunInfo);
  }

  get verdict(): Verdict | undefined {
    return this.run.verdicts.find(({ name }) => name === this.view.verdict);
  }

  get tab(): Tab {
    return this.view.tab ?? (this.run.verdicts.length > 0 ? 'verdicts' : 'nodes');
  }

  get isLive(): boolean {
    return this.network?.overview.isLive === true && this.problem === undefined;
  }

  get link(): string {
    const sinceStartMs = this.atMs - (this.network?.overview.startMs ?? 0);
    return formatLink(this.view, this.isFollowing ? undefined : sinceStartMs / 1_000);
  }

  open({ view, seconds, evidence }: Link): Promise<void> {
    return this.act(async () => {
      this.view = view;
      this.isFollowing = true;
      await this.load(undefined);
      const ids = this.verdict?.evidence ?? [];
      const lines = await Promise.all(ids.map((id) => this.fetchLine(id)));
      this.evidence = lines.filter((line) => line !== undefined);
      const cited = ids[(evidence ?? 0) - 1] ?? this.decisiveEvidence?.id ?? '';
      await this.select(view.line || (view.node === '' ? cited : ''));
      const { startMs } = (this.network as Network).overview;
      if (seconds !== undefined) this.moveTo(startMs + Math.round(10_000 * seconds) / 10);
    });
  }

  /** Opens another run, or a verdict, and keeps the rest of the view. */
  openRun(run: string, verdict = ''): Promise<void> {
    const view = { ...this.view, run, verdict, node: '', line: '' };
    return this.open({ view, seconds: undefined, evidence: undefined });
  }

  /** Asks for what has changed. */
  poll(): Promise<void> {
    return this.act(async () => {
      const before = this.network;
      await this.load(before);
      if (this.network !== before && this.view.line !== '') await this.loadSelected();
    });
  }

  moveTo(atMs: number): void {
    const { startMs, endMs } = (this.network as Network).overview;
    // Hops are shown a little after their parents, also at the very end.
    this.atMs = Math.min(
      Math.max(atMs, startMs),
      Math.max(endMs, this.spread?.hops.at(-1)?.shownMs ?? 0),
    );
    this.isFollowing = false;
    this.onChange();
  }

  follow(): Promise<void> {
    return this.act(async () => {
      await this.select('');
      this.isFollowing = true;
      this.atMs = (this.network as Network).lastMomentMs;
    });
  }

  selectLine(id: string): Promise<void> {
    return this.act(() => this.select(id));
  }

  /** @param node empty to select nothing at all. */
  selectNode(node: string): Promise<void> {
    return this.act(async () => {
      await this.select('');
      Object.assign(this.view, { node, verdict: '' });
    });
  }

  /** Selects the next or the previous line of the list. */
  step(direction: 1 | -1): Promise<void> {
    return this.act(async () => {
      const lines = await this.source.lines(this.linesQuery());
      const line =
        direction > 0
          ? lines.find(({ isLater }) => isLater)
          : lines.findLast(({ isLater, id }) => !isLater && id !== this.view.line);
      if (line !== undefined) await this.select(line.id);
    });
  }

  align(isAligned: boolean): Promise<void> {
    return this.act(async () => {
      this.view.isAligned = isAligned;
      await this.load(undefined);
      if (this.view.line !== '') await this.select(this.view.line);
      else if (!this.isFollowing) this.moveTo(this.atMs);
    });
  }

  change(changes: Partial<Pick<View, 'tab' | 'filter' | 'showsAll'>>): void {
    Object.assign(this.view, changes);
    this.onChange();
  }

  /** Loads the lines if they are out of date. There is one request at a time, however slow. */
  async refreshLines(): Promise<void> {
    const query = this.linesQuery();
    const key = JSON.stringify([query, this.network?.overview.cursor]);
    const isShown = this.tab === 'events' || this.tab === 'messages';
    if (!isShown || this.isLoadingLines || key === this.linesKey) return;
    this.isLoadingLines = true;
    await this.act(async () => {
      this.linesKey = key;
      this.lines = await this.source.lines(query);
    });
    this.isLoadingLines = false;
  }

  /** Counts the messages of a period, and follows the latest of them. */
  async messagesBetween(fromMs: number, toMs: number, limit: number) {
    const result = { sent: 0, spreads: [] as Spread[] };
    await this.act(async () => {
      const query = { run: this.run.id, isAligned: this.view.isAligned, fromMs, toMs, limit };
      const { sent, latest } = await this.source.messages(query);
      result.sent = sent;
      result.spreads = latest.flatMap((one) => firstWaveOf(this.network as Network, one) ?? []);
    });
    return result;
  }

  /** A failure has its cause first. What is met holds once all its evidence has happened. */
  private get decisiveEvidence(): Line | undefined {
    const isMet = this.verdict?.verdict === 'pass';
    return isMet ? this.evidence.toSorted((a, b) => a.atMs - b.atMs).at(-1) : this.evidence[0];
  }

  private linesQuery(): LinesQuery {
    const { isAligned, node, line, filter, showsAll } = this.view;
    const isAll = this.tab === 'events' && (showsAll || filter.trim() !== '');
    const show = this.tab === 'messages' ? 'messages' : isAll ? 'all' : 'notable';
    return { run: this.run.id, isAligned, atMs: this.atMs, line, show, node, filter };
  }

  private act(action: () => Promise<void>): Promise<void> {
    this.queue = this.queue
      .then(action)
      .then(
        () => undefined,
        (error: Error) => error.message,
      )
      .then((problem) => {
        this.problem = problem;
        this.onChange();
      });
    return this.queue;
  }

  private async load(before: Network | undefined): Promise<void> {
    const { isAligned } = this.view;
    const cursor = before?.overview.cursor ?? '';
    const overview = await this.source.overview({ run: this.run.id, isAligned, cursor });
    const summaryOf = ({ cursor, isLive, notes }: typeof overview) =>
      `${cursor} ${isLive} ${notes}`;
    if (before !== undefined && summaryOf(before.overview) === summaryOf(overview)) return;
    this.network = new Network(overview, before);
    this.loadedRun = this.run.id;
    this.accusations = accusationsIn(this.network);
    this.episodes = episodesIn(this.network);
    if (this.isFollowing) this.atMs = this.network.lastMomentMs;
  }

  private async select(id: string): Promise<void> {
    this.view.line = id;
    await this.loadSelected();
    if (this.selected !== undefined) this.moveTo(this.selected.atMs);
  }

  private async loadSelected(): Promise<void> {
    this.selected = this.view.line === '' ? undefined : await this.fetchLine(this.view.line);
    this.spread = spreadOf(this.network as Network, this.selected?.receiptLines ?? []);
  }

  private async fetchLine(line: string): Promise<SelectedLine | undefined> {
    const { isAligned } = this.view;
    return (await this.source.line({ run: this.run.id, isAligned, line })) ?? undefined;
  }
}
