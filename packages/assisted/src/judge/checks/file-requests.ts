/** How nodes that share files answer a client: here the lab's guests. */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { FileMessageSummary } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { allMustPass, failed, held, passed, unsure } from '../check-helpers.js';
import { eventualCheck, invariantCheck } from '../check-kinds.js';
import type { FileExchange, SentFileMessage } from '../projections/file-exchanges.js';
import type { Run } from '../run.js';

/**
 * The largest answer that may go to an unverified address. A larger one could be reflected at a
 * victim.
 */
const unverifiedAnswerBytesMax = 1_200;
/** Two larger answers should be a second apart, less the jitter of their way. */
const largeAnswerIntervalMs = 900;
/** On a busy machine the first of them may arrive late, so only a shorter interval fails. */
const largeAnswerIntervalMsMin = 500;

const asked = { about: 'the peers that are asked (default: all)' };

/** The guests' requests to the checked nodes. */
function guestRequestsOf(run: Run, what: FileMessageSummary['what']): FileExchange[] {
  const nodes = run.checked('peer');
  return run.files.all.filter(
    ({ request: { from, to, message, lost } }) =>
      message.what === what && !run.peers.includes(from) && nodes.includes(to) && !lost,
  );
}

function searchesOf(run: Run): SentFileMessage[] {
  return run.index.messages('files').filter(({ message }) => message.what === 'search');
}

/** Checks the answer to each request of one kind. */
function answerCheck(
  what: FileMessageSummary['what'],
  check: Pick<Check, 'expected' | 'takes'>,
  judge: (request: SentFileMessage, answer: SentFileMessage, run: Run) => CheckResult,
): Check {
  return eventualCheck({
    ...check,
    rules: [],
    judge(run) {
      const results = guestRequestsOf(run, what).map(({ request, answers: [answer] }) =>
        answer
          ? judge(request, answer, run)
          : failed(`${request.to} did not answer \`${what}\``, request),
      );
      return allMustPass(results, `no guest has sent \`${what}\``);
    },
  });
}

const pingsAnswered = answerCheck(
  'ping',
  { expected: 'A peer answers `ping` with `pong`.', takes: asked },
  (request, answer) => {
    const { from, message } = answer;
    if (message.what === 'pong') return passed(`${from} answered`, answer);
    return failed(`${from} answered \`ping\` with \`${message.what}\``, answer, request);
  },
);

const peersListed = answerCheck(
  'getpeerlist',
  {
    expected:
      'When a node asks a peer which peers it knows, the answer names them and leaves out the ' +
      'node that asked.',
    takes: { ...asked, count: 'the least number of peers in the answer (default: 1)' },
  },
  ({ from, to }, answer, { count = 1 }) => {
    const { peers = [] } = answer.message;
    if (peers.includes(from))
      return failed(`${to} listed ${from} in its answer to ${from}`, answer);
    const saw = `${to} listed ${formatNames(peers)}`;
    return new Set(peers).size >= count ? passed(saw, answer) : failed(saw, answer);
  },
);

const holderFound = answerCheck(
  'search',
  {
    expected:
      'A peer that is asked for a file names a node that has it, and asks other peers if necessary.',
    takes: asked,
  },
  (request, answer, run) => {
    const { file = '' } = request.message;
    const [provider = 'no node'] = answer.message.peers ?? [];
    const saw = `${request.to} said that ${provider} has ${file}`;
    const isRight = run.files.providersOf(file).includes(provider);
    return isRight ? passed(saw, answer) : failed(`${saw}, but it does not`, answer, request);
  },
);

const searchesPassedOn = eventualCheck({
  rules: [],
  expected:
    'A peer that does not have the file forwards the search, unless it knows a node that has it.',
  takes: asked,
  judge(run) {
    const results = guestRequestsOf(run, 'search').flatMap(({ request, answers: [answer] }) => {
      const [{ to }, { file = '' }] = [request, request.message];
      if (run.files.providersOf(file).includes(to)) return [];
      const forwarded = searchesOf(run).find((one) => one.from === to && one.message.file === file);
      if (forwarded) return passed(`${to} forwarded the search for ${file}`, forwarded);
      const [provider = ''] = answer?.message.peers ?? [];
      if (answer && run.files.providersOf(file).includes(provider))
        return passed(`${to} knew that ${provider} has ${file}`, answer);
      return failed(`${to} does not have ${file} and did not forward the search`, request);
    });
    return allMustPass(results, 'no guest has searched for a file at a peer without it');
  },
});

/** A search without an ID is known by its file, so each new one may be forwarded again. */
function forwardsAllowed(run: Run, { search, file }: FileMessageSummary): number {
  if (search !== undefined) return 1;
  const ofGuests = searchesOf(run).filter(({ from }) => !run.peers.includes(from));
  const origins = [...ofGuests.map(({ message }) => message), ...run.index.of('wants-file')];
  return origins.filter((one) => one.file === file).length;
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
    const routes = Map.groupBy(
      searchesOf(run).filter(({ from }) => nodes.includes(from)),
      ({ from, to, message }) => JSON.stringify([from, to, message.search ?? message.file]),
    );
    const violations = [...routes.values()].flatMap((copies) => {
      const [first] = copies;
      if (first === undefined || copies.length <= forwardsAllowed(run, first.message)) return [];
      const times = pluralize(copies.length, 'time');
      const { from, to, message } = first;
      const saw = `${from} forwarded a search for ${message.file} to ${to} ${times}`;
      return failed(saw, ...copies);
    });
    const once = held('each search was forwarded once on each way', [...routes.values()].flat());
    return { results: [...violations, ...once], unknownMessage: 'no search was forwarded' };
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
  takes: asked,
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const attempts = guestRequestsOf(run, 'getfile').filter(({ request }) =>
      escapesFolder(request.message.file ?? ''),
    );
    const violations = attempts.flatMap(({ request, answers }) => {
      const sent = answers.find(({ message }) => (message.contentsBytes ?? 0) > 0);
      return sent ? failed(`${request.to} sent ${request.message.file}`, sent, request) : [];
    });
    const requests = attempts.map(({ request }) => request);
    const results = [
      ...violations,
      ...held('no file outside the shared folder was sent', requests),
    ];
    const unknownMessage = 'no guest has requested a file outside the shared folder';
    return { results, unknownMessage };
  },
});

/** Whether the receiver of an answer had proven its address, with a token that was sent there. */
function hasProvenAddress(run: Run, answer: SentFileMessage): boolean {
  return run.files.all.some(
    ({ request: { from, to, message, atMs } }) =>
      from === answer.to && to === answer.from && message.isKnown && atMs <= answer.atMs,
  );
}

const largeAnswersRare = invariantCheck({
  rules: [],
  expected:
    'A peer sends large answers (over 1,200 bytes) to an unverified address at most once per ' +
    'second. This prevents floods with a forged sender address.',
  takes: { about: 'the peers that answer (default: all)' },
  inspect(run) {
    const nodes = run.checked('peer');
    const large = run.files.answers.filter(
      (answer) =>
        nodes.includes(answer.from) &&
        answer.message.datagramBytes > unverifiedAnswerBytesMax &&
        !hasProvenAddress(run, answer),
    );
    const routes = Map.groupBy(large, ({ from, to }) => `${from} ${to}`);
    const results = [...routes.values()].flatMap((answers) => judgeLargeAnswers(run, answers));
    return { results, unknownMessage: 'no peer had reason to send large answers in a row' };
  },
});

/** @param answers those of one peer to one address. A single request puts no limit to the test. */
function judgeLargeAnswers(run: Run, answers: readonly SentFileMessage[]): CheckResult[] {
  const { from, to } = answers[0] as SentFileMessage;
  const hasty = answers.slice(1).flatMap((answer, index) => {
    const before = answers[index] as SentFileMessage;
    const apartMs = answer.atMs - before.atMs;
    // A peer counts its second from the request, however long it takes to answer.
    const { request = before } = run.files.all.find((one) => one.answers.includes(before)) ?? {};
    if (answer.atMs - request.atMs >= largeAnswerIntervalMs) return [];
    const bytes = `${answer.message.datagramBytes} bytes`;
    const saw = `${from} sent ${to} ${bytes}, ${formatSeconds(apartMs)} after another large answer`;
    return (apartMs < largeAnswerIntervalMsMin ? failed : unsure)(saw, answer, before);
  });
  const requests = run.files.all.filter(
    ({ request }) => request.from === to && request.to === from,
  );
  const sent = `${from} sent ${to} ${pluralize(answers.length, 'large answer')}`;
  const saw = `${sent} for ${pluralize(requests.length, 'request')}, at most one a second`;
  return [...hasty, ...held(saw, requests.length > 1 || answers.length > 1 ? answers : [])];
}

export const fileRequestChecks = {
  'pings-answered': pingsAnswered,
  'peers-listed': peersListed,
  'holder-found': holderFound,
  'searches-passed-on': searchesPassedOn,
  'searches-pass-once': searchesPassOnce,
  'only-shared-files-given': onlySharedGiven,
  'large-answers-rare': largeAnswersRare,
} as const satisfies Record<string, Check>;
