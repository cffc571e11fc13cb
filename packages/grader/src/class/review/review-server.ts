/**
 * Serves the review page on loopback and writes its decisions. Other users and programs of the
 * machine can reach loopback too, so each request needs the random token in the page's address. A
 * change must also come from the page's own origin.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { hashOf, pageFile } from '@hearsay/web/page-document';
import type { ReviewAnswer } from '@hearsay/web/review-messages';
import { listen, send, type WebServer } from '@hearsay/web/server';
import * as z from 'zod';
import { rulingsKey } from '../../grade/corrections.js';
import type { HandInRecord } from '../hand-in-record.js';
import type { CorrectionsFile } from './corrections-file.js';
import type { Question } from './questions.js';
import { sendReportFile } from './report-files.js';
import { type ReviewTexts, reviewPage } from './review-page.js';

/** This is enough to decide a group of several thousand items at once. */
const requestMegabytesMax = 2;
const reasonCharactersMax = 10_000;

const decision = z
  .object({
    points: z.number().min(0),
    because: z.string().min(1),
    isDeduction: z.literal(true).exactOptional(),
    handIn: z.string().min(1).exactOptional(),
  })
  .optional();
const changesSchema = z.array(z.object({ index: z.int(), before: decision, after: decision }));

/** Throws a `UsageError` if it cannot listen. The address of the result contains the token. */
export async function serveReview(
  questions: readonly Question[],
  file: CorrectionsFile,
  texts: ReviewTexts,
  webPort: number | undefined,
  record?: HandInRecord,
): Promise<WebServer> {
  const script = pageFile('review.js');
  const policy =
    `default-src 'none'; script-src ${hashOf(script)}; style-src 'unsafe-inline'; img-src data:; ` +
    "connect-src 'self'; base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'";
  const newToken = () => randomBytes(16).toString('hex');
  const path = `/?token=${newToken()}`;
  // The address of a report must not give the right to change corrections.
  const files = `/reports/${newToken()}/`;
  const page = reviewPage(questions, texts, { script, policy, files });
  const server = await listen(
    policy,
    { webHost: '127.0.0.1', webPort },
    async (request, response) => {
      const refuse = (status: number, text: string) =>
        send(response, status, 'text/plain', `${text}\n`);
      const { method, headers, url = '' } = request;
      if (method === 'GET' && isSecret(url.slice(0, files.length), files))
        return sendReportFile(response, questions, url.slice(files.length));
      if (!isSecret(url, path))
        return refuse(403, 'Open the whole address that `lab review` has printed.');
      if (method === 'GET') return send(response, 200, 'text/html', page);
      if (method !== 'POST' || headers.origin !== `http://${headers.host}`)
        return refuse(403, 'Only the review page may change corrections.');
      const body = await bodyOf(request);
      if (body === undefined) {
        const fix = 'Shorten the reason, or decide fewer items at once.';
        return refuse(
          413,
          `Nothing was saved: the request is over ${requestMegabytesMax} MB. ${fix}`,
        );
      }
      const changes = changesSchema.safeParse(await json(body).catch(() => undefined)).data;
      if (changes === undefined || changes.some(({ index }) => questions[index] === undefined))
        return refuse(400, 'This is not a list of decisions.');
      send(
        response,
        200,
        'application/json',
        JSON.stringify(decide(changes, questions, file, record)),
      );
    },
  );
  return { ...server, url: new URL(path, server.url).href };
}

function isSecret(given: string, secret: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(secret)];
  return one.length === other.length && timingSafeEqual(one, other);
}

/** Undefined if it is too large. The excess is read and dropped, so that the answer arrives. */
async function bodyOf(request: IncomingMessage): Promise<Readable | undefined> {
  const pieces: Buffer[] = [];
  let room = requestMegabytesMax * 1_000_000;
  for await (const piece of request) {
    room -= piece.length;
    if (room >= 0) pieces.push(piece);
  }
  return room >= 0 ? Readable.from(pieces) : undefined;
}

/** Writes the changes, and answers with what the file says then. */
function decide(
  changes: z.output<typeof changesSchema>,
  questions: readonly Question[],
  file: CorrectionsFile,
  record: HandInRecord | undefined,
): ReviewAnswer {
  const wanted = changes.map(({ index, before, after }) => {
    return { ...(questions[index] as Question), before, after };
  });
  const excess = wanted.find(({ item, after }) => after && after.points > item.points)?.item;
  if (excess) return { problem: `"${excess.item}" is worth ${excess.points} points at most.` };
  if (wanted.some(({ after }) => after && after.because.length > reasonCharactersMax))
    return {
      problem: `Nothing was saved: shorten the reason to ${reasonCharactersMax} characters.`,
    };
  try {
    const problem = wanted.length > 0 ? file.write(wanted) : undefined;
    const read = file.read();
    if (!read.ok) return { problem: read.error };
    const decisions = questions.map(
      ({ student, item }) => read.value.get(student)?.get(item.item) ?? null,
    );
    const rulings = questions.map(
      ({ item, takesRuling }) =>
        (takesRuling && read.value.get(rulingsKey)?.get(item.item)) || null,
    );
    const outdated = questions.map(({ student, item }, index) => {
      const made = decisions[index];
      return Boolean(made && record?.isOutdated(student, item.item, made));
    });
    return { decisions, rulings, outdated, problem };
  } catch (error) {
    return { problem: `${file.path} cannot be changed: ${(error as Error).message}` };
  }
}
