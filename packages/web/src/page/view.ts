/**
 * What the user has chosen to see, and its form in the URL, after `#`:
 *
 * - `t=12.3` is the moment, in seconds since the start.
 * - `node=127.0.0.1:6003` selects a node, and `line=peerlog_6001.txt:41` a line and its message.
 * - `run=killed-peer&verdict=removed&evidence=2` selects a scenario, a verdict and its evidence.
 * - `tab=seeds` and `filter=strike` choose the list and its filter.
 * - `all=1` lists routine lines too, and `aligned=1` aligns the clocks.
 */

export const tabs = ['verdicts', 'nodes', 'events', 'messages', 'seeds'] as const;
export type Tab = (typeof tabs)[number];

/** An empty text selects nothing. */
export interface View {
  run: string;
  node: string;
  line: string;
  verdict: string;
  filter: string;
  /** Undefined: the verdicts if there are any, or else the nodes. */
  tab: Tab | undefined;
  isAligned: boolean;
  /** Whether the list of events includes gossip, liveness and status lines. */
  showsAll: boolean;
}

export interface Link {
  readonly view: View;
  /** Since the start; undefined for the end, or for the time of what is selected. */
  readonly seconds: number | undefined;
  /** Which piece of the verdict's evidence to select, from 1. Reports link to it. */
  readonly evidence: number | undefined;
}

const textKeys = ['run', 'verdict', 'node', 'line', 'filter'] as const;

export function parseLink(hash: string): Link {
  const values = new URLSearchParams(hash.slice(1));
  const text = (key: (typeof textKeys)[number]) => values.get(key) ?? '';
  const seconds = Number.parseFloat(values.get('t') ?? '');
  return {
    view: {
      run: text('run'),
      node: text('node'),
      line: text('line'),
      verdict: text('verdict'),
      filter: text('filter'),
      tab: tabs.find((tab) => tab === values.get('tab')),
      isAligned: values.has('aligned'),
      showsAll: values.has('all'),
    },
    seconds: Number.isFinite(seconds) ? seconds : undefined,
    evidence: Number(values.get('evidence')) || undefined,
  };
}

export function formatLink(view: View, seconds: number | undefined): string {
  const values = new URLSearchParams();
  if (seconds !== undefined) values.set('t', seconds.toFixed(4).replace(/\.?0+$/, ''));
  for (const key of textKeys) if (view[key] !== '') values.set(key, view[key]);
  if (view.tab !== undefined) values.set('tab', view.tab);
  if (view.isAligned) values.set('aligned', '1');
  if (view.showsAll) values.set('all', '1');
  return `#${values.toString().replaceAll('%3A', ':')}`;
}
