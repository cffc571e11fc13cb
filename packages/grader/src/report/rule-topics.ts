/**
 * The rules of the assignment in a few words each, for students who do not know their numbers. All
 * editions share the numbers, so the words hold for each of them.
 */
import type { Rule } from '../judge/check.js';

const topics: Readonly<Partial<Record<Rule, string>>> = {
  A1: 'the config file lists the seeds',
  A2: 'seeds keep the list of peers and do not gossip',
  A3: 'peers register with a majority of the seeds',
  A4: 'peers join the lists of their seeds',
  A5: 'peers connect to some of the others',
  A6: 'all peers are connected, and some have many neighbors',
  A7: 'peers make gossip messages at an interval',
  A8: 'peers log new messages and forward them',
  A9: 'a message crosses a connection once',
  A10: 'peers ask their neighbors whether they live',
  A11: 'peers report dead neighbors to their seeds',
  A12: 'seeds remove dead peers from their lists',
  A13: 'what seeds log',
  A14: 'what peers log',
  A15: 'false reports of deaths',
  A16: 'no single node can add or remove a peer',
};

/** `rule A9 of the assignment: a message crosses a connection once` */
export function describeRule(rule: Rule): string {
  const topic = topics[rule];
  const name = `rule ${rule} of the assignment`;
  return topic === undefined ? name : `${name}: ${topic}`;
}
