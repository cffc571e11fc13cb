/** Shows a session in the frame: the headline, the two pictures, the details and a list. */
import { type Colors, darkColors, lightColors } from '../colors.js';
import { headlineOf } from '../model/headline.js';
import type { Network } from '../model/network.js';
import { clockText, details } from './details.js';
import { type Child, h, update } from './dom.js';
import type { Frame } from './frame.js';
import { Layout } from './layout.js';
import { mapPicture } from './map-picture.js';
import { panels } from './panels.js';
import type { Player } from './player.js';
import { ringPicture } from './ring-picture.js';
import type { Session } from './session.js';
import { type Picture, paint, type Size, svgOf } from './shapes.js';
import type { MapPicture } from './symbols.js';
import { type TimelinePicture, timelinePicture } from './timeline-picture.js';
import { type Tab, tabs } from './view.js';

export const darkMode = matchMedia('(prefers-color-scheme: dark)');

function currentColors(): Colors {
  return darkMode.matches ? darkColors : lightColors;
}

export class Screen {
  map: MapPicture | undefined;
  timeline: TimelinePicture | undefined;
  /** Each run has its own layout. */
  private readonly layouts = new Map<string, Layout>();
  private listKey = '';

  constructor(
    private readonly frame: Frame,
    private readonly session: Session,
    private readonly player: Player,
  ) {}

  /** Draws the selected message, or else the network. */
  pictureOf(network: Network, size: Size, state = network.stateAt(this.session.atMs)): MapPicture {
    const { spread, selected: line, view, atMs, loadedRun } = this.session;
    const selected = line === undefined ? [view.node] : [line.node, line.other];
    if (spread !== undefined) return ringPicture({ network, spread, atMs, selected }, size);
    const layout = this.layouts.get(loadedRun) ?? new Layout();
    this.layouts.set(loadedRun, layout);
    return mapPicture({ network, state, selected, layout: layout.placesIn(network) }, size);
  }

  render(): void {
    const { frame, session } = this;
    const { network, atMs } = session;
    update(frame.notices, this.notices());
    if (network === undefined) return;
    const state = network.stateAt(atMs);
    const headline = headlineOf(network, state);
    update(frame.headline, headline);
    this.renderControls(network);
    update(frame.details, details(session, network, state));
    update(frame.panel, panels[session.tab](session, network, state));
    this.scrollToMoment();
    this.map = this.pictureOf(network, sizeOf(frame.map), state);
    this.timeline = timelinePicture(network, atMs, sizeOf(frame.timeline));
    paint(frame.map, [this.map], currentColors());
    paint(frame.timeline, [this.timeline], currentColors());
    const subject = session.spread === undefined ? 'the network' : 'the hops of the message';
    frame.map.ariaLabel = `Map of ${subject}. The selection and the lists have it as text.`;
    // A screen reader would never finish while the moment moves.
    const line = session.selected;
    const spoken =
      line === undefined ? headline : `${network.timeOf(atMs)}, ${line.place} ${line.text}`;
    if (!this.player.isPlaying) update(frame.spoken, spoken);
  }

  private renderControls(network: Network): void {
    const { frame, session } = this;
    const { startMs, endMs, isLive } = network.overview;
    const { atMs, view, isFollowing } = session;
    const shown = tabs.filter(
      (tab) =>
        (tab !== 'verdicts' || session.catalog.runs.some(({ verdicts }) => verdicts.length > 0)) &&
        (tab !== 'seeds' || network.hasSeeds),
    );
    const tabButton = (tab: Tab) =>
      h('button', { 'data-tab': tab, 'aria-pressed': tab === session.tab }, tab);
    update(frame.tabs, shown.map(tabButton));
    update(frame.play, this.player.isPlaying ? 'Pause' : 'Play');
    update(frame.live, isLive && session.problem === undefined ? 'Live' : 'End');
    frame.live.ariaPressed = String(isFollowing);
    frame.runs.value = session.run.id;
    frame.speed.disabled = session.spread !== undefined;
    frame.showsAll.checked = view.showsAll;
    (frame.showsAll.parentElement as HTMLElement).hidden = session.tab !== 'events';
    if (document.activeElement !== frame.filter) frame.filter.value = view.filter;
    Object.assign(frame.slider, { max: endMs - startMs, value: atMs - startMs });
    frame.slider.ariaValueText = network.timeOf(atMs, 3);
    // A run of the lab counts its time from 0, so it has no date.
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
