/** The fingerprints of what a student wrote, without the starter, libraries and build output. */

import { basename, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { fingerprintsOf, isSourceFile } from '../course/fingerprints.js';
import { languages, starterFolder } from '../course/program-file.js';
import { isProductFolder } from '../program/submission/build-products.js';
import { filesBelow, isFile } from '../program/submission/program-folder.js';
import { readProject, textOf } from '../program/submission/project-text.js';
import { testReportFolder } from '../program/submission/submission-files.js';

/** A build may need these folders, but they usually hold libraries or generated code. */
const foreignPattern =
  /^(\..*|vendor|_?deps|external|third[-_]?party|site-packages|_?build|target|dist|out|obj)$/i;

/** The protocol's texts survive any renaming. Libraries may speak of seeds and peers too. */
const protocolPattern = /gossip|liveness|dead.?node|peer.?list|new connect request/i;
const rolePattern = /seed|peer|neighbo/i;
const licensePattern = /copyright|licen[sc]e|public domain|do not edit/i;

/** These limits bound the time and the size of a shard file. A solution has about 4,000 prints. */
const filesMax = 300;
const fingerprintsMax = 50_000;

let starterPrints: ReadonlySet<number> | undefined;

export function ownFingerprints(folder: string): number[] {
  starterPrints ??= new Set(
    languages
      .flatMap((language) => [...readProject(starterFolder(language))])
      .flatMap(([path, text]) => fingerprintsOf(path, text)),
  );
  const own = new Set<number>();
  for (const path of filesBelow(folder, isForeignFolder).filter(isSourceFile).slice(0, filesMax)) {
    if (own.size > fingerprintsMax) break;
    const text = attempt(() => textOf(folder, path)) ?? '';
    if (!isAboutAssignment(path, text)) continue;
    for (const print of fingerprintsOf(path, text)) if (!starterPrints.has(print)) own.add(print);
  }
  return [...own];
}

function isForeignFolder(folder: string): boolean {
  const name = basename(folder);
  const isKit = isFile(join(folder, 'hearsay.js')) && isFile(join(folder, 'course/handout.md'));
  return isKit || name === testReportFolder || foreignPattern.test(name) || isProductFolder(folder);
}

/** Students also put a library, such as one for SHA-256, beside their own files. */
function isAboutAssignment(path: string, text: string): boolean {
  if (protocolPattern.test(text)) return true;
  return rolePattern.test(basename(path) + text) && !licensePattern.test(text);
}
