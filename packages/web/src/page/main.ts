/** Starts the page, and connects the keyboard, the mouse and the URL to its session. */
import { type PageData, packedSource } from '../model/packed-run.js';
import type { Source } from '../model/source.js';
import type { Spread } from '../model/spread.js';
import { buildFrame } from './frame.js';
import type { Point } from './layout.js';
import { Player } from './player.js';
import { Screen, savePicture } from './screen.js';
import { Session } from './session.js';
import { darkMode } from './shapes.js';
import { reducedMotion, Traffic } from './traffic.js';
import { parseLink, type Tab } from './view.js';

/** The page waits this long after each answer, so a slow page asks less often. */
const pollMs = 500;
const retryMs = 5_000;
/** Browsers limit how often a page may change its URL. */
const linkMs = 350;
const typingMs = 150;

const data = JSON.parse(document.getElementById('data')?.textContent ?? '') as PageData;
const isServed = data.packedRuns === undefined;
const frame = buildFrame(data);
const session = new Session(data, isServed ? serverSource() : packedSource(data), changed);
const player = new Player(session, changed);
const traffic = new Traffic(frame.dots, session, player);
const screen = new Screen(frame, session, player, traffic);
let isRenderDue = false;
let isLinkDue = false;

function changed(): void {
  if (!isRenderDue) {
    requestAnimationFrame(() => {
      isRenderDue = false;
      screen.render();
      if (session.network === undefined) return;
      void session.refreshLines();
      void traffic.refresh();
    });
  }
  if (!isLinkDue && session.network !== undefined) {
    isLinkDue = true;
    setTimeout(() => {
      isLinkDue = false;
      history.replaceState(null, '', session.link);
    }, linkMs);
  }
  isRenderDue = true;
}

function serverSource(): Source {
  const ask = async (path: string, query: object) => {
    const values = new URLSearchParams(Object.entries(query));
    const response = await fetch(`${path}?${values}`).catch(() => undefined);
    if (response?.ok) return response.json();
    throw new Error(
      response === undefined
        ? 'Hearsay no longer serves this page. “lab watch FOLDER” shows the logs again.'
        : 'The server shows another folder now: reload this page.',
    );
  };
  return {
    overview: (query) => ask('overview', query),
    lines: (query) => ask('lines', query),
    line: (query) => ask('line', query),
    messages: (query) => ask('messages', query),
  };
}

/** Runs an action that moves the moment. */
function paused(action: () => unknown): () => void {
  return () => {
    if (session.network === undefined) return;
    player.pause();
    action();
  };
}

/** A selected message is replayed, unless it is evidence, which is shown at its own moment. */
async function selectLine(id: string): Promise<void> {
  await session.selectLine(id);
  const { spread, selected, verdict } = session;
  if (spread !== undefined && selected?.kind === 'send' && verdict === undefined) replay(spread);
}

function replay(spread: Spread): void {
  session.moveTo(spread.hops.at(-1)?.shownMs ?? session.atMs);
  traffic.replay(spread);
}

const actions: Readonly<Record<string, () => unknown>> = {
  play: () => (session.spread === undefined ? player.toggle() : replay(session.spread)),
  previous: paused(() => session.step(-1)),
  next: paused(() => session.step(1)),
  live: paused(() => session.follow()),
  align: paused(() => session.align(!session.view.isAligned)),
  clear: paused(() => session.selectNode('')),
  filter: () => frame.filter.select(),
  help: () => (frame.help.open ? frame.help.close() : frame.help.showModal()),
  png: () => savePicture('png', screen, session),
  svg: () => savePicture('svg', screen, session),
};

const keyActions: Readonly<Record<string, string>> = {
  ' ': 'play',
  ArrowLeft: 'previous',
  ArrowRight: 'next',
  l: 'live',
  L: 'live',
  Escape: 'clear',
  '/': 'filter',
  '?': 'help',
};

document.addEventListener('keydown', (event) => {
  const target = event.target as HTMLElement;
  const action = keyActions[event.key];
  if (target === frame.filter && (event.key === 'Enter' || event.key === 'Escape'))
    frame.panel.focus();
  // These elements need their keys for themselves.
  const owners =
    event.key === ' ' ? 'select, button, input:not([type=range])' : 'select, [type=search]';
  const isTaken = target.matches(owners) || (frame.help.open && action !== 'help');
  if (action === undefined || isTaken || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  actions[action]?.();
});

document.addEventListener('click', (event) => {
  const button = (event.target as HTMLElement).closest('button');
  if (button === null) return;
  // After a click with the mouse, Space should play and not click again.
  if (event.detail > 0) button.blur();
  // The next selection removes this button, so the focus moves to the section around it.
  else if (frame.details.contains(button) && !button.matches('li *')) frame.details.focus();
  const { action, tab, node, line, run, verdict } = button.dataset;
  if (action !== undefined) return void actions[action]?.();
  if (tab !== undefined) return session.change({ tab: tab as Tab });
  player.pause();
  if (node !== undefined) void session.selectNode(node);
  else if (line !== undefined) void selectLine(line);
  else if (run !== undefined) void session.openRun(run, verdict);
});

/** The item of a canvas under the pointer. */
function itemAt<T>(places: ReadonlyMap<T, Point> | undefined, event: MouseEvent, radius: number) {
  let [found, distanceMax]: [T | undefined, number] = [undefined, radius];
  for (const [item, { x, y }] of places ?? []) {
    const distance = Math.hypot(x - event.offsetX, y - event.offsetY);
    if (distance < distanceMax) [found, distanceMax] = [item, distance];
  }
  return found;
}

frame.map.onmousemove = (event) => {
  const node = itemAt(screen.map?.places, event, 18);
  frame.map.title = node === undefined ? '' : (session.network?.titleOf(node) ?? '');
};
frame.map.onclick = (event) => {
  const node = itemAt(screen.map?.places, event, 18) ?? '';
  const line = session.spread?.hops.find((hop) => hop.node === node)?.receipt?.line;
  player.pause();
  void (line === undefined ? session.selectNode(node) : selectLine(line));
};
frame.timeline.onmousemove = (event) => {
  const mark = itemAt(screen.timeline?.places, event, 8);
  const titles = [mark?.node, mark?.other].map((name) => name && session.network?.titleOf(name));
  const what = mark?.line === '' ? 'falls silent' : mark?.kind;
  frame.timeline.title = [titles[0], what, titles[1], mark?.reason].filter(Boolean).join(' · ');
};
frame.timeline.onclick = async (event) => {
  const mark = itemAt(screen.timeline?.places, event, 8);
  player.pause();
  if (mark === undefined)
    return screen.timeline && session.moveTo(screen.timeline.timeAt(event.offsetX));
  if (mark.line !== '') return selectLine(mark.line);
  await session.selectNode(mark.node);
  session.moveTo(mark.atMs);
};
frame.slider.oninput = paused(() =>
  session.moveTo((session.network?.overview.startMs ?? 0) + Math.round(frame.slider.valueAsNumber)),
);
frame.speed.onchange = () => {
  player.speed = Number(frame.speed.value);
};
frame.runs.onchange = paused(() => session.openRun(frame.runs.value));
frame.showsAll.onchange = () => session.change({ showsAll: frame.showsAll.checked });
let typing: ReturnType<typeof setTimeout> | undefined;
const applyFilter = () => session.change({ filter: frame.filter.value });
frame.filter.onblur = applyFilter;
frame.filter.oninput = () => {
  clearTimeout(typing);
  typing = setTimeout(applyFilter, typingMs);
};
addEventListener(
  'hashchange',
  paused(() => session.open(parseLink(location.hash))),
);
for (const preference of [darkMode, reducedMotion]) preference.addEventListener('change', changed);
new ResizeObserver(changed).observe(frame.map);

async function start(): Promise<void> {
  await session.open(parseLink(location.hash));
  while (isServed) {
    await new Promise((resolve) => setTimeout(resolve, session.problem ? retryMs : pollMs));
    if (!document.hidden) await session.poll();
  }
}

void start();
