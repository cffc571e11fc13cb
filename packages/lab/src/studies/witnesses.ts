/**
 * What indirect probes (A16) gain on bad networks, and how much later they remove dead peers. If
 * the witnesses reach the suspect, the peer waits up to 39 s longer. Then it reports anyway, so
 * that a lying witness cannot prevent a report. Under packet loss the witnesses lose packets too,
 * and the ranges of the runs overlap. A false removal by seeds that vote counts at all three seeds.
 */
import { detectionOf } from './measures.js';
import { numberAt } from './rows.js';
import { defineStudy } from './study.js';

const forMs = 420_000;
/** When the first fault happens, and the interval between two of a kind, in ms. */
const firstMs = 40_000;
const everyMs = 20_000;
/** Peers that die, and as many others whose paths break. */
const victims = 10;

const networks = {
  'no faults': { loss: 0, cutMs: 0 },
  '30 % loss': { loss: 0.3, cutMs: 0 },
  '40 % loss': { loss: 0.4, cutMs: 0 },
  'paths break for 1 min': { loss: 0, cutMs: 60_000 },
  'paths break for 3 min': { loss: 0, cutMs: 180_000 },
} as const;
const withVotes = 'on with voting seeds';

type Network = keyof typeof networks;

/** Repeatedly one peer dies, and another cannot reach a fifth of the peers and one seed. */
function faultsOf(peers: number, cutMs: number) {
  const names = Array.from({ length: peers }, (_, n) => `peer ${n + 1}`);
  return Array.from({ length: victims }, (_, n) => {
    const atMs = firstMs + n * everyMs;
    const [dead, cutOff] = names.slice(2 * n) as [string, string];
    const fifth = names.filter((name, index) => index % 5 === n % 5 && name !== cutOff);
    const to = [...fifth, `seed ${1 + (n % 3)}`];
    const crash = { kind: 'crash', death: 'silent', atMs, forMs: null, node: dead } as const;
    const cut = { kind: 'cut' as const, atMs, forMs: cutMs, from: [cutOff], to };
    return cutMs === 0 ? [crash] : [crash, cut];
  }).flat();
}

export const witnesses = defineStudy({
  question: 'Indirect probes on bad networks',
  setting: '60 simulated peers, probed every 13 s; 10 of them lose power.',
  sweep: {
    network: Object.keys(networks) as Network[],
    probes: ['off', 'on', withVotes],
  },
  quick: { network: ['no faults', '40 % loss', 'paths break for 1 min'] },
  repetitions: 5,
  columns: {
    network: { title: 'state of the network' },
    probes: { title: 'indirect probes' },
    falseReports: { title: 'false reports per live peer and hour' },
    falseRemovals: { title: 'false removals per live peer and hour, by 3 seeds' },
    detectionS: { title: 'seconds from failure to removal' },
  },
  plan: ({ network, probes }, isQuick) => {
    const peers = isQuick ? 20 : 60;
    const { loss, cutMs } = networks[network];
    return {
      peers,
      forMs,
      talkers: 0,
      peer: { indirectProbes: probes === 'off' ? 'off' : 'on' },
      seed: { decide: probes === withVotes ? 'majority' : 'alone' },
      network: { loss },
      faults: faultsOf(peers, cutMs),
    };
  },
  measure: (run) => [detectionOf(run, forMs)],
  conclude: (rows) => {
    const change = (column: string, network: Network) => {
      const at = (probes: string) => numberAt(rows, column, { network, probes }, 1);
      return `from ${at('off')} to ${at('on')}`;
    };
    return {
      answer:
        'The study counts how often per hour each live peer is falsely reported. If paths break ' +
        'for a minute, turning indirect probes on changes this count ' +
        `${change('falseReports', 'paths break for 1 min')}. If paths break for three minutes, ` +
        `it changes the count ${change('falseReports', 'paths break for 3 min')}. Indirect ` +
        `probes also change the time to remove a dead peer ${change('detectionS', 'no faults')} s.`,
      panels: [
        { title: 'By the state of the network', x: 'network', y: 'falseReports', series: 'probes' },
        { x: 'network', y: 'falseRemovals', series: 'probes' },
        { x: 'network', y: 'detectionS', series: 'probes' },
      ],
    };
  },
});
