/** The elements that stay on the page; `screen.ts` fills them. */
import type { Catalog } from '../model/source.js';
import { h } from './dom.js';
import { speeds } from './player.js';

const keys = [
  ['Space', 'play or pause; a selected message plays in 4 s'],
  ['← →', 'previous or next event of the list'],
  ['/', 'filter the list'],
  ['L', 'return to live, or to the end'],
  ['Esc', 'select nothing'],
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
      speed < 1 ? `× 1/${1 / speed}` : `× ${speed}`,
    );
  const frame = {
    runs: h(
      'select',
      { 'aria-label': 'Scenario', hidden: runs.length < 2 },
      runs.map(({ id }) => h('option', { value: id }, id)),
    ),
    headline: h('h1', {}, 'Loading…'),
    notices: h('div', { class: 'notices' }),
    map: h('canvas', { role: 'img', 'aria-label': 'Map of the network' }),
    details: h('section', { class: 'details', 'aria-label': 'Selection', tabindex: 0 }),
    tabs: h('nav', { 'aria-label': 'Lists' }),
    filter: h('input', { type: 'search', placeholder: 'Filter (/)', 'aria-label': 'Filter' }),
    showsAll: h('input', { type: 'checkbox' }),
    panel: h('section', { class: 'panel', 'aria-label': 'List', tabindex: 0 }),
    play: button('play', 'Play'),
    speed: h('select', { 'aria-label': 'Speed' }, speeds.map(speedOption)),
    live: button('live', 'Live'),
    clock: h('span', { class: 'clock' }),
    slider: h('input', { type: 'range', 'aria-label': 'Time', step: 'any' }),
    timeline: h('canvas', { role: 'img', 'aria-label': 'Events over the density of gossip' }),
    spoken: h('p', { class: 'spoken', role: 'status' }),
    help: h(
      'dialog',
      { 'aria-label': 'Keys' },
      h('h2', {}, 'Keys'),
      h(
        'dl',
        {},
        keys.map(([key, does]) => [h('dt', {}, h('kbd', {}, key)), h('dd', {}, does)]),
      ),
      h(
        'p',
        { class: 'hint' },
        'The address of this page holds the moment and the selection: copy it to share them.',
      ),
      button('help', 'Close'),
    ),
  };
  document.title = `${title} · Hearsay`;
  document.body.append(
    h(
      'header',
      {},
      h(
        'div',
        { class: 'top' },
        h('span', { class: 'title' }, title),
        frame.runs,
        h(
          'span',
          { class: 'tools' },
          button('png', 'PNG', 'Save as PNG'),
          button('svg', 'SVG', 'Save as SVG'),
          button('help', '?', 'Help'),
        ),
      ),
      frame.headline,
      frame.notices,
    ),
    h(
      'main',
      {},
      h('div', { class: 'map' }, frame.map),
      h(
        'section',
        { class: 'timeline', 'aria-label': 'Timeline' },
        h(
          'div',
          { class: 'controls' },
          [
            frame.play,
            button('previous', '←', 'Previous event'),
            button('next', '→', 'Next event'),
          ],
          [frame.speed, frame.live, frame.clock],
        ),
        frame.slider,
        h('div', { class: 'strip' }, frame.timeline),
      ),
      h(
        'div',
        { class: 'side' },
        frame.details,
        frame.tabs,
        h('div', { class: 'filter' }, frame.filter, h('label', {}, frame.showsAll, ' all lines')),
        frame.panel,
      ),
      frame.spoken,
      frame.help,
    ),
  );
  return frame;
}
