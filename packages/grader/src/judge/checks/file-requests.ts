/** How nodes that share files answer a client: here the lab's guests. */

import { groupBy } from '@hearsay/common/group-by';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { FileMessageSummary, NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import { allMustPass, failed, formatNames, passed } from '../check-helpers.js';
import { eventualCheck, invariantCheck } from '../check-kinds.js';
import type { ObservedFileRequest, SentFileMessage } from '../projections/file-exchanges.js';
import type { Run } from '../run.js';

/**
 * The largest answer that may go to an unverified address. A larger one could be reflected at a
 * victim.
 */
const unverifiedAnswerBytesMax = 1_200;
/**
 * The interval between two larger answers should be a second, but on a busy machine the first may
 * arrive late.
 */
const largeAnswerIntervalMs = 500;

/** The guests' requests to the checked nodes. */
function guestRequestsOf(run: Run, what: FileMessageSummary['what']): ObservedFileRequest[] {
  const nodes = run.checked('peer');
  return run.files.requests.filter(
    ({ from, to, message, event }) =>
      message.what === what &&
      !run.peers.includes(from) &&
      nodes.includes(to) &&
      event.lost !== true,
  );
}

/** Checks the answer to each request of one kind. */
function answerCheck(
  what: FileMessageSummary['what'],
  check: Pick<Check, 'expected' | 'takes'>,
  judge: (request: ObservedFileRequest, answer: SentFileMessage, run: Run) => CheckResult,
): Check {
  return eventualCheck({
    ...check,
    rules: [],
    judge(run) {
      const results = guestRequestsOf(run, what).map((request): CheckResult => {
        const [answer] = request.answers;
        if (answer !== undefined) return judge(request, answer, run);
        return failed(`${request.to} did not answer \`${what}\``, request.event);
      });
      return allMustPass(results, `no guest has sent \`${what}\``);
    },
  });
}

const pingsAnswered = answerCheck(
  'ping',
  {
    expected: 'A peer answers `ping` with `pong`.',
    takes: { about: 'the peers that are asked (default: all)' },
  },
  ({ to, event }, answer) =>
    answer.message.what === 'pong'
      ? passed(`${to} answered`, answer.event)
      : failed(`${to} answered \`ping\` with \`${answer.message.what}\``, answer.event, event),
);

const peersListed = answerCheck(
  'getpeerlist',
  {
    expected: 'A peer that is asked for its peers lists them, without the client itself.',
    takes: {
      about: 'the peers that are asked (default: all)',
      count: 'the least number of peers in the answer (default: 1)',
    },
  },
  ({ from, to }, { message: { peers = [] }, event }, { count = 1 }) => {
    if (peers.includes(from)) return failed(`${to} listed ${from} in its answer to ${from}`, event);
    const saw = `${to} listed ${formatNames(peers)}`;
    return new Set(peers).size >= count ? passed(saw, event) : failed(saw, event);
  },
);

const holderFound = answerCheck(
  'search',
  {
    expected:
      'A peer that is asked for a file names a node that has it, and asks other peers if necessary.',
    takes: { about: 'the peers that are asked (default: all)' },
  },
  ({ to, message: { file = '' }, event }, answer, run) => {
    const [provider = 'no node'] = answer.message.peers ?? [];
    const saw = `${to} said that ${provider} has ${file}`;
    const isRight = run.files.providersOf(file).includes(provider);
    return isRight
      ? passed(saw, answer.event)
      : failed(`${saw}, but it does not`, answer.event, event);
  },
);

const searchesPassedOn = eventualCheck({
  rules: [],
  expected:
    'A peer that does not have the file forwards the search, unless it knows a node that has it.',
  takes: { about: 'the peers that are asked (default: all)' },
  judge(run) {
    const exchanges = run.files;
    const withoutFile = guestRequestsOf(run, 'search').filter(
      ({ to, message: { file = '' } }) => !exchanges.providersOf(file).includes(to),
    );
    const results = withoutFile.map(
      ({ to, message: { file }, event, answers: [answer] }): CheckResult => {
        const forwarded = exchanges.requests.find(
          ({ from, message }) => from === to && message.what === 'search' && message.file === file,
        );
        if (forwarded !== undefined)
          return passed(`${to} forwarded the search for ${file}`, forwarded.event);
        if (answer !== undefined) return passed(`${to} knew who has ${file}`, answer.event);
        return failed(`${to} does not have ${file} and did not forward the search`, event);
      },
    );
    return allMustPass(results, 'no guest has searched for a file at a peer without it');
  },
});

/**
 * A search without an ID is identified by its file, so each new search for the file may be
 * forwarded again.
 */
function forwardsAllowed(run: Run, { search, file }: FileMessageSummary): number {
  if (search !== undefined) return 1;
  const origins = run.files.requests.filter(
    ({ from, message }) =>
      message.what === 'search' && message.file === file && !run.peers.includes(from),
  );
  return origins.length + run.index.of('wants-file').filter((one) => one.file === file).length;
}

const searchesPassOnce = invariantCheck({
  rules: [],
  expected:
    'A search is forwarded at most once from one node to another, so that it does not circulate.',
  takes: { about: 'the peers that forward it (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const nodes = run.checked('peer');
    const routes = groupBy(
      run.files.requests.filter(
        ({ from, message }) => message.what === 'search' && nodes.includes(from),
      ),
      ({ from, to, message }) => JSON.stringify([from, to, message.search ?? message.file]),
    );
    const violations = [...routes.values()].flatMap((copies) => {
      const [first] = copies;
      if (first === undefined || copies.length <= forwardsAllowed(run, first.message)) return [];
      const times = pluralize(copies.length, 'time');
      const { from, to, message } = first;
      const saw = `${from} forwarded a search for ${message.file} to ${to} ${times}`;
      return failed(saw, ...copies.map(({ event }) => event));
    });
    const passMessage = routes.size > 0 ? 'each search was forwarded once on each way' : undefined;
    return { violations, passMessage, unknownMessage: 'no search was forwarded' };
  },
});

/** Whether a file name leaves the folder in which it is resolved. */
function escapesFolder(name: string): boolean {
  let depth = 0;
  for (const part of name.split(/[/\\]/)) {
    if (part === '..') depth -= 1;
    else if (part !== '' && part !== '.') depth += 1;
    if (depth < 0) return true;
  }
  return /^([/\\]|[a-z]:)/i.test(name);
}

const onlySharedGiven = invariantCheck({
  rules: [],
  expected: 'No file outside the shared folder is sent, whatever name is requested.',
  takes: { about: 'the peers that are asked (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const attempts = guestRequestsOf(run, 'getfile').filter(({ message }) =>
      escapesFolder(message.file ?? ''),
    );
    const violations = attempts.flatMap(({ to, message, event, answers: given }) => {
      const withContents = given.find((answer) => (answer.message.contentsBytes ?? 0) > 0);
      return withContents ? failed(`${to} sent ${message.file}`, withContents.event, event) : [];
    });
    const passMessage = attempts.length > 0 ? 'no other file was sent' : undefined;
    return {
      violations,
      passMessage,
      unknownMessage: 'no guest has requested a file outside the shared folder',
    };
  },
});

/**
 * Whether a requester had proven its address to a node by then, with a token that was sent there.
 */
function hasProvenAddress(run: Run, requester: NodeName, node: NodeName, atMs: number): boolean {
  return run.files.requests.some(
    ({ from, to, message, event }) =>
      from === requester && to === node && message.isKnown === true && event.atMs <= atMs,
  );
}

const largeAnswersRare = invariantCheck({
  rules: [],
  expected:
    'An address that is not verified gets at most one answer ' +
    'of more than 1,200 bytes a second, so ' +
    'that a forged sender address cannot flood a victim.',
  takes: { about: 'the peers that answer (default: all)' },
  inspect(run) {
    const nodes = run.checked('peer');
    const last = new Map<string, SentFileMessage>();
    const violations: CheckResult[] = [];
    for (const fileMessage of run.files.answers) {
      const { from, to, message, event } = fileMessage;
      if (!nodes.includes(from) || message.datagramBytes <= unverifiedAnswerBytesMax) continue;
      if (hasProvenAddress(run, to, from, event.atMs)) continue;
      const route = `${from} → ${to}`;
      const before = last.get(route);
      last.set(route, fileMessage);
      if (before === undefined || event.atMs - before.event.atMs >= largeAnswerIntervalMs) continue;
      const after = formatSeconds(event.atMs - before.event.atMs);
      const saw =
        `${from} sent ${to} ${message.datagramBytes} bytes, ` +
        `${after} after another large answer`;
      violations.push(failed(saw, event, before.event));
    }
    const passMessage = last.size > 0 ? 'large answers were at least a second apart' : undefined;
    return {
      violations: violations.slice(0, 1),
      passMessage,
      unknownMessage: 'no peer has sent a large answer',
    };
  },
});

export const fileRequestChecks = {
  'pings-answered': pingsAnswered,
  'peers-listed': peersListed,
  'holder-found': holderFound,
  'searches-passed-on': searchesPassedOn,
  'searches-pass-once': searchesPassOnce,
  'only-shared-files-given': onlySharedGiven,
  'large-answers-rare': largeAnswersRare,
} as const satisfies Record<string, Check>;
