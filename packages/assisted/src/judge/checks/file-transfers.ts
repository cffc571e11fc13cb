/** Requested files arrive complete and unchanged. */

import { pluralize } from '@hearsay/common/pluralize';
import type { Check } from '../check.js';
import { failed, passed, unsure } from '../check-helpers.js';
import { eachCheck } from '../check-kinds.js';
import type { Run } from '../run.js';

/** The largest file that fits one datagram as base64. */
const datagramFileBytesMax = 48_000;

/**
 * Whether a missing large file may be the program's limit: classic programs have no blocks and
 * never send a file's size.
 */
function mayLackBlockSupport(run: Run, file: string): boolean {
  const isLarge = (run.files.sizeOf(file) ?? 0) > datagramFileBytesMax;
  return isLarge && run.files.answers.every(({ message }) => message.fileBytes === undefined);
}

const requestedFileCheck = eachCheck(
  'the nodes that fetch a file (default: all)',
  () => 'no node was to fetch a file',
  ({ index, about }) => index.of('wants-file').filter(({ node }) => about?.includes(node) ?? true),
);

const fileArrives = requestedFileCheck({
  rules: [],
  expected: 'A requested file arrives complete and unchanged.',
  takes: {
    count: 'the largest number of datagrams in which the file may arrive (default: any)',
  },
  judge(run, wanted) {
    const { count = Number.POSITIVE_INFINITY } = run;
    const { node, file, atMs } = wanted;
    const received = run.index
      .of('has-file')
      .findLast((one) => one.node === node && one.file === file && one.atMs >= atMs);
    if (received === undefined) {
      const missing = `${file} did not arrive at ${node}`;
      if (!mayLackBlockSupport(run, file)) return failed(missing, wanted);
      return unsure(`${missing}; the program may only support files that fit one datagram`, wanted);
    }
    if (!received.isRight) {
      return failed(
        `${node} got ${received.bytes} bytes for ${file}, but not its contents`,
        received,
      );
    }
    const { answers = 1 } = received;
    if (answers > count) {
      return failed(`${file} arrived at ${node} in ${pluralize(answers, 'answer')}`, received);
    }
    return passed(`${file} arrived at ${node}`, received);
  },
});

const fileHalfThere = requestedFileCheck({
  rules: [],
  expected: 'Half of a requested file has been sent. Use it with `wait-for`.',
  judge(run, wanted) {
    const { answers } = run.files;
    const { node, file, atMs } = wanted;
    const sent = answers.filter((one) => one.to === node && one.atMs >= atMs);
    const bytes = sent.reduce((sum, { message }) => sum + (message.contentsBytes ?? 0), 0);
    const saw = `${bytes} bytes of ${file} were sent to ${node}`;
    const half = (run.files.sizeOf(file) ?? Number.POSITIVE_INFINITY) / 2;
    const last = sent.at(-1) ?? wanted;
    return bytes >= half ? passed(saw, last) : failed(saw, last);
  },
});

export const fileTransferChecks = {
  'file-arrives': fileArrives,
  'file-half-there': fileHalfThere,
} as const satisfies Record<string, Check>;
