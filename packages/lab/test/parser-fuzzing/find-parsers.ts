/** Finds the parsers in the sources, by their names and by what they call. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageNames } from '../../../../test/kit/packages.js';

export const packages = fileURLToPath(new URL('../../../', import.meta.url));

const declaration = /^(?:export )?(?:async )?(function\*?|class|const) (\w+)/;

/** One of these makes a function or class a parser. */
const signs = [
  /^[\w ]*(function\*?|const) (parse|decode|unpickle|unwrap)\w*(<.*>)?( = )?\(/,
  /^[\w ]*class \w*(Parser|Decoder|Splitter|Codec|pickler)\b/,
  // It reads a text or bytes that it is given, and not a file by its name.
  /^[\w ]*function\*? (read|split|eventOf)\w*\(\s*(text|line|bytes|whole|piece|start): /,
  /^[\w ]*class \w*Reader\b.*\n {2}read\(/s,
  /\b(JSON\.parse|readYamlFile|parseYaml|createGunzip|gunzipSync|new X509Certificate)\(/,
];

interface FoundParser {
  readonly name: string;
  /** The function itself, or the methods of a class. */
  readonly functions: readonly string[];
}

/** The functions and classes of a source file that parse. */
export function parsersIn(source: string): FoundParser[] {
  const code = source.replace(/^\s*(\/\*[\s\S]*?\*\/|\/\/.*)/gm, '');
  return code
    .split(/^(?=[a-z])/m)
    .filter((part) => signs.some((sign) => sign.test(part)))
    .flatMap((part) => {
      const [, kind, name] = declaration.exec(part) ?? [];
      if (name === undefined) return [];
      const methods = part.match(/(?<=^ {2}(private )?\*?)\w+(?=\()/gm) ?? [];
      return { name, functions: kind === 'class' ? methods : [name] };
    });
}

/** All parsers, with paths from `packages`. The benchmarks read only their own output. */
export function findParsers(): (FoundParser & { readonly path: string })[] {
  const paths = packageNames
    .filter((name) => name !== 'bench')
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' }).map(
        (path) => `${name}/src/${path.replaceAll(sep, '/')}`,
      ),
    );
  return paths
    .filter((path) => /\.tsx?$/.test(path) && !path.includes('/parser-fuzzing/'))
    .flatMap((path) =>
      parsersIn(readFileSync(join(packages, path), 'utf8')).map((found) => ({ ...found, path })),
    );
}
