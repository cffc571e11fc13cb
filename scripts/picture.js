// `npm run picture`: draws docs/pictures/network.svg. It runs `npm start` in a terminal, kills a
// peer, and turns a screen with its replacement into SVG. Each text has its own place and
// length, so that columns stay aligned in any font. Needs `script` (util-linux).
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const [columns, rows, seconds] = [80, 30, 20];
/** Pixels: of a character, between two lines, and around all. */
const [cell, lineHeight, margin, barHeight] = [7.8, 18, 16, 36];
const grey = '#8b949e';
/** The styles of `styleText`, as attributes of SVG; any other number ends the style. */
const styles = {
  1: ' font-weight="bold"',
  2: ` fill="${grey}"`,
  31: ' fill="#ff7b72"',
  32: ' fill="#7ee787"',
  33: ' fill="#e3b341"',
};

const lab = fileURLToPath(new URL('lab.js', import.meta.url));
const network = `'${process.execPath}' '${lab}' start --kill-one`;
const limited = `timeout --foreground -s INT ${seconds} ${network}`;
const terminal = `stty cols ${columns} rows ${rows}; ${limited}`;
const { stdout, stderr, error } = spawnSync('script', ['-qc', terminal, '/dev/null'], {
  encoding: 'utf8',
  maxBuffer: 2 ** 28,
  env: { ...process.env, TERM: 'xterm-256color' },
});
// Each screen begins with the cursor's way home.
const screens = stdout?.split('\x1b[H').map((text) => text.replace('\x1b[J', ''));
const screen = screens?.findLast(
  (text) => / removed .* connected to /s.test(text) && !text.includes('\x1b[?1049l'),
);
if (screen === undefined) {
  process.stderr.write(`picture: no peer was replaced in ${seconds} s\n${error ?? stderr}`);
  process.exit(1);
}

/** One line of the terminal: a text for each stretch of one style without two spaces in it. */
function textsOf(line, y) {
  let at = 0;
  let style = '';
  // biome-ignore lint/suspicious/noControlCharactersInRegex: terminals are told colours so.
  return line.split(/(\x1b\[\d*[mK]| {2,})/).map((part) => {
    if (part.startsWith('\x1b')) {
      style = styles[Number.parseInt(part.slice(2), 10)] ?? '';
      return '';
    }
    const text = part.trim();
    const x = margin + cell * (at + part.length - part.trimStart().length);
    at += part.length;
    if (text === '') return '';
    const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
    const place = `x="${x.toFixed(1)}" y="${y}" textLength="${(cell * text.length).toFixed(1)}"`;
    return `<text ${place}${style}>${escaped}</text>\n`;
  });
}

const lines = screen.split('\r\n');
const width = 2 * margin + cell * columns;
const height = barHeight + lineHeight * lines.length + margin;
const texts = lines.flatMap((line, n) => textsOf(line, barHeight + lineHeight * n + 14));
const font = 'ui-monospace,SFMono-Regular,Menlo,Consolas,monospace';
const title =
  'npm start: three seeds and five peers; one was killed, reported, removed and replaced';
const size = `viewBox="0 0 ${width} ${height}" width="${width}" height="${height}"`;
const svg = `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img" aria-label="${title}">
<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>
<g fill="${grey}"><circle cx="20" cy="16" r="5"/><circle cx="38" cy="16" r="5"/>\
<circle cx="56" cy="16" r="5"/></g>
<g font-family="${font}" font-size="13" fill="#e6edf3">
${texts.join('')}</g>
</svg>
`;
writeFileSync(new URL('../docs/pictures/network.svg', import.meta.url), svg);
