/** The elements that stay on the page; `screen.tsx` fills them. */
import type { Catalog } from '../model/source.js';
import { h } from './dom.js';
import { term } from './parts.js';
import { speeds } from './player.js';

const keys = [
  ['Space', 'play or pause, or replay the selected message'],
  ['← →', 'previous or next event of the list'],
  ['/', 'filter the list'],
  ['L', 'return to live, or to the end'],
  ['Esc', 'clear the selection'],
  ['Tab, Enter', 'select a node, line or verdict in the lists'],
  ['?', 'this help'],
] as const;

export type Frame = ReturnType<typeof buildFrame>;

export function buildFrame({ title, runs }: Catalog) {
  const button = (action: string, text: string, label?: string) =>
    h('button', { 'data-action': action, 'aria-label': label, title: label }, text);
  const speedOption = (speed: number) =>
    h(
      'option',
      { value: speed, selected: speed === 1 },
      `× ${speed < 1 ? `1/${1 / speed}` : speed}`,
    );
  const runOptions = runs.map(({ id }) => <option value={id}>{id}</option>);
  // Unlike JSX, a call of `h` has the type of its element, which the users of the frame need.
  const frame = {
    runs: h('select', { 'aria-label': 'Scenario', hidden: runs.length < 2 }, runOptions),
    headline: <h1>Loading…</h1>,
    notices: <div class="notices" />,
    map: h('canvas', { role: 'img', 'aria-label': 'Map of the network' }),
    dots: h('canvas', { class: 'dots', 'aria-hidden': true }),
    narration: <p class="narration" />,
    caption: <p class="caption soft" />,
    details: <section class="details" aria-label="Selection" tabindex={0} />,
    tabs: <nav aria-label="Lists" />,
    filter: h('input', { type: 'search', placeholder: 'Filter (/)', 'aria-label': 'Filter' }),
    showsAll: h('input', { type: 'checkbox' }),
    panel: <section class="panel" aria-label="List" tabindex={0} />,
    play: button('play', 'Play'),
    speed: h('select', { 'aria-label': 'Speed' }, speeds.map(speedOption)),
    live: button('live', 'Live'),
    clock: <span class="clock" />,
    slider: h('input', { type: 'range', 'aria-label': 'Time', step: 'any' }),
    timeline: h('canvas', { role: 'img', 'aria-label': 'Timeline of events and gossip' }),
    spoken: <p class="spoken" role="status" />,
    help: h('dialog', { 'aria-label': 'Keys' }),
  };
  frame.help.append(
    <h2>Keys</h2>,
    <dl>{keys.map(([key, does]) => term(<kbd>{key}</kbd>, does))}</dl>,
    <p class="hint">
      The address of this page holds the moment and the selection: copy it to share them.
    </p>,
    button('help', 'Close'),
  );
  document.title = `${title} · Hearsay`;
  document.body.append(
    <header>
      <div class="top">
        <span class="title">{title}</span>
        {frame.runs}
        <span class="tools">
          {button('png', 'PNG', 'Save as PNG')}
          {button('svg', 'SVG', 'Save as SVG')}
          {button('help', '?', 'Help')}
        </span>
      </div>
      {frame.headline}
      {frame.notices}
    </header>,
    <main>
      <div class="map">
        {frame.narration}
        <div class="stage">{[frame.map, frame.dots]}</div>
        {frame.caption}
      </div>
      <section class="timeline" aria-label="Timeline">
        <div class="controls">
          {frame.play}
          {button('previous', '←', 'Previous event')}
          {button('next', '→', 'Next event')}
          {[frame.speed, frame.live, frame.clock]}
        </div>
        {frame.slider}
        <div class="strip">{frame.timeline}</div>
      </section>
      <div class="side">
        {frame.details}
        {frame.tabs}
        <div class="filter">
          {frame.filter}
          <label>{frame.showsAll} all lines</label>
        </div>
        {frame.panel}
      </div>
      {frame.spoken}
      {frame.help}
    </main>,
  );
  return frame;
}
