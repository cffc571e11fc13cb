/** Shows a session in the frame: the headline, the two pictures, the details and a list. */
import { headlineOf } from '../model/headline.js';
import { gossipSentenceOf, Narrator, sentenceOf } from '../model/narration.js';
import type { Network } from '../model/network.js';
import { clockText, details } from './details.js';
import { type Child, h, update } from './dom.js';
import type { Frame } from './frame.js';
import { mapPicture } from './map-picture.js';
import { panels } from './panels.js';
import type { Player } from './player.js';
import { ringPicture } from './ring-picture.js';
import type { Session } from './session.js';
import { currentColors, type Picture, paint, type Size, svgOf } from './shapes.js';
import type { MapPicture } from './symbols.js';
import { type TimelinePicture, timelinePicture } from './timeline-picture.js';
import type { Traffic } from './traffic.js';
import { type Tab, tabs } from './view.js';

export class Screen {
  map: MapPicture | undefined;
  timeline: TimelinePicture | undefined;
  private readonly narrator = new Narrator();
  private listKey = '';

  constructor(
    private readonly frame: Frame,
    private readonly session: Session,
    private readonly player: Player,
    private readonly traffic: Traffic,
  ) {}

  /** Draws the selected message, or else the network. */
  pictureOf(network: Network, size: Size, state = network.stateAt(this.session.atMs)): MapPicture {
    const { spread, selected: line, view, atMs } = this.session;
    const selected = line === undefined ? [view.node] : [line.node, line.other];
    if (spread !== undefined) return ringPicture({ network, spread, atMs, selected }, size);
    return mapPicture({ network, state, selected }, size);
  }

  render(): void {
    const { frame, session } = this;
    const { network, atMs } = session;
    update(frame.notices, this.notices());
    if (network === undefined) return;
    const state = network.stateAt(atMs);
    const headline = headlineOf(network, state);
    update(frame.headline, headline);
    update(frame.narration, this.narration(network));
    this.renderControls(network);
    update(frame.details, details(session, network, state));
    update(frame.panel, panels[session.tab](session, network, state));
    this.scrollToMoment();
    this.map = this.pictureOf(network, sizeOf(frame.map), state);
    this.traffic.map = this.map;
    update(frame.caption, this.traffic.caption);
    this.timeline = timelinePicture(network, atMs, sizeOf(frame.timeline));
    paint(frame.map, [this.map], currentColors());
    paint(frame.timeline, [this.timeline], currentColors());
    const subject = session.spread === undefined ? 'the network' : 'the hops of the message';
    frame.map.ariaLabel = `Map of ${subject}. The lists beside it give the same facts as text.`;
    // A screen reader would never finish while the moment moves.
    const line = session.selected;
    const spoken =
      line === undefined ? headline : `${network.timeOf(atMs)}, ${line.place} ${line.text}`;
    if (!this.player.isPlaying) update(frame.spoken, spoken);
  }

  /** Tells the selected message or event, or else what is happening at the moment. */
  private narration(network: Network): Child {
    const { episodes, atMs, spread, view } = this.session;
    const { isMoving } = this.player;
    const story = { network, episodes, atMs, gossip: this.traffic.latest };
    let sentence = this.narrator.tell(story, isMoving ? performance.now() : undefined);
    if (!isMoving && view.line !== '') {
      const mark = episodes.flat().find((one) => one.line === view.line && one.atMs === atMs);
      if (mark !== undefined) sentence = sentenceOf(network, [mark], atMs);
      if (spread !== undefined) sentence = gossipSentenceOf(network, spread);
    }
    if (sentence === undefined) return undefined;
    const { text, kind } = sentence;
    return [
      <i>{network.timeOf(sentence.atMs)}</i>,
      ' ',
      h(kind === 'send' ? 'span' : 'b', {}, `${text.charAt(0).toUpperCase()}${text.slice(1)}.`),
    ];
  }

  private renderControls(network: Network): void {
    const { frame, session } = this;
    const { startMs, endMs } = network.overview;
    const { atMs, view, isFollowing } = session;
    const shown = tabs.filter(
      (tab) =>
        (tab !== 'verdicts' || session.catalog.runs.some(({ verdicts }) => verdicts.length > 0)) &&
        (tab !== 'seeds' || network.hasSeeds),
    );
    const tabButton = (tab: Tab) =>
      h('button', { 'data-tab': tab, 'aria-pressed': tab === session.tab }, tab);
    update(frame.tabs, shown.map(tabButton));
    update(frame.play, this.player.isMoving ? 'Pause' : 'Play');
    update(frame.live, session.isLive ? 'Live' : 'End');
    frame.live.ariaPressed = String(isFollowing);
    frame.runs.value = session.run.id;
    frame.showsAll.checked = view.showsAll;
    (frame.showsAll.parentElement as HTMLElement).hidden = session.tab !== 'events';
    if (document.activeElement !== frame.filter) frame.filter.value = view.filter;
    Object.assign(frame.slider, { max: endMs - startMs, value: atMs - startMs });
    frame.slider.ariaValueText = network.timeOf(atMs, 3);
    // A run of the grader counts its time from 0, so it has no date.
    const date = startMs > 0 && new Date(atMs).toISOString().replace('T', ' ').replace('Z', ' UTC');
    update(frame.clock, <b>{network.timeOf(atMs, 3)}</b>, date && ` ${date}`);
  }

  private notices(): Child {
    const { network, problem, view } = this.session;
    const { notes = [], clocks = [] } = network?.overview ?? {};
    const worst = clocks.toSorted((a, b) => Math.abs(b.aheadMs) - Math.abs(a.aheadMs)).slice(0, 3);
    const offsets = worst.map((clock) => `${network?.titleOf(clock.node)} is ${clockText(clock)}`);
    const more = clocks.length > worst.length ? `, and ${clocks.length - worst.length} more` : '';
    const times = view.isAligned ? 'aligned' : 'raw';
    return [
      problem !== undefined && h('p', { class: 'fail', role: 'alert' }, problem),
      clocks.length > 0 && (
        <p>
          {`Clocks differ: ${offsets.join(', ')}${more}. Times are ${times}. `}
          <button data-action="align">{view.isAligned ? 'Show raw times' : 'Align clocks'}</button>
        </p>
      ),
      notes.length > 0 && <div class="soft">{notes.join(' ')}</div>,
    ];
  }

  /**
   * Keeps the moment or the verdict in the middle of its list, and the focus on the selected line.
   */
  private scrollToMoment(): void {
    const { panel } = this.frame;
    const { tab, lines, view } = this.session;
    const isOfLines = tab === 'events' || tab === 'messages';
    const last = lines.findLastIndex(({ isLater }) => !isLater);
    const key = isOfLines
      ? `${tab} ${lines[0]?.id} ${lines[last]?.id} ${view.line}`
      : `${tab} ${view.run} ${view.verdict}`;
    if (key === this.listKey) return;
    this.listKey = key;
    const item = isOfLines
      ? panel.querySelectorAll('li')[last]
      : panel.querySelector<HTMLElement>('li:has([aria-current=true])');
    panel.scrollTop = item ? item.offsetTop - (panel.clientHeight - item.offsetHeight) / 2 : 0;
    if (document.activeElement?.matches('.panel [data-line]'))
      panel.querySelector<HTMLElement>('[aria-current=true]')?.focus({ preventScroll: true });
  }
}

function sizeOf(canvas: HTMLCanvasElement): Size {
  return { width: canvas.clientWidth, height: canvas.clientHeight };
}

/** A saved picture has the same size on every screen. */
const savedWidth = 960;
const pngScale = 2;

/** Saves the headline, the map and the timeline as one PNG or SVG file. */
export async function savePicture(
  format: 'png' | 'svg',
  screen: Screen,
  { network, atMs }: Session,
) {
  if (network === undefined) return;
  const width = savedWidth;
  const headline = `At ${network.timeOf(atMs, 3)}: ${headlineOf(network, network.stateAt(atMs))}`;
  const lines = headline.match(/\S.{0,104}(?=\s|$)|\S{105}/g) ?? [];
  const style = { x: 12, fill: 'ink', anchor: 'start', size: 16 } as const;
  const shapes = lines.map((text, row) => ({ text, y: 26 + 22 * row, ...style }));
  const pictures: Picture[] = [
    { width, height: 16 + 22 * lines.length, shapes },
    screen.pictureOf(network, { width, height: 600 }),
    timelinePicture(network, atMs, { width, height: 130 }),
  ];
  const file =
    format === 'svg'
      ? new Blob([svgOf(pictures, currentColors())], { type: 'image/svg+xml' })
      : await new Promise((resolve) =>
          paint(h('canvas'), pictures, currentColors(), pngScale).toBlob(resolve),
        );
  const href = URL.createObjectURL(file as Blob);
  const download = `network-${network.timeOf(atMs, 3).replace(' ', '')}.${format}`;
  h('a', { href, download }).click();
  URL.revokeObjectURL(href);
}
