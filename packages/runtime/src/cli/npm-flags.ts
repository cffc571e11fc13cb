/**
 * Restores the flags that npm has taken for its own. PowerShell can drop the `--` of
 * `npm start -- --web --peers 8`. npm then sets `npm_config_web` and `npm_config_peers` to `true`,
 * and passes on only the `8`.
 */
import type { Option } from '@hearsay/common/options/builders';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Program } from './command-line.js';

/** The words as the user has typed them. The error says how to type them unambiguously. */
export function withNpmFlags(
  { options, args }: Pick<Program, 'options' | 'args'>,
  words: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Result<readonly string[], string> {
  // The scripts of other projects may have npm settings of the same names.
  const isOwnScript = /^exec node scripts\/(lab|bench)\.js/.test(env.npm_lifecycle_script ?? '');
  if (!isOwnScript) return success(words);
  const restored: string[] = [];
  const withoutValue: Option[] = [];
  for (const option of Object.values(options)) {
    const text = env[`npm_config_${option.flag.slice(2).replaceAll('-', '_')}`];
    if (!text || words.includes(option.flag)) continue;
    if (option.kind === 'switch') restored.push(option.flag);
    else if (text !== 'true') restored.push(option.flag, text);
    else withoutValue.push(option);
  }
  if (withoutValue.length === 0) return success([...words, ...restored]);
  const [only, other] = args === undefined ? pairings(withoutValue, words) : [];
  if (only !== undefined && other === undefined) return success([...only, ...restored]);
  const flags = withoutValue.map(({ flag }) => flag).join(', ');
  return failure(`npm has taken ${flags} for itself: put "--", with the quotes, before the flags`);
}

/** Each way of giving every option a word that it accepts. The order of the flags is lost. */
function pairings([option, ...others]: readonly Option[], words: readonly string[]): string[][] {
  if (option === undefined) return words.length === 0 ? [[]] : [];
  const accepted = [...new Set(words)].filter((word) => option.parse(word).ok);
  return accepted.flatMap((word) => {
    const rest = pairings(others, words.toSpliced(words.indexOf(word), 1));
    return rest.map((paired) => [option.flag, word, ...paired]);
  });
}
