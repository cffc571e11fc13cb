/**
 * The colors of the page and of the lab's reports. Seeds are orange and peers blue, which people
 * with each kind of color blindness tell apart; a test simulates that.
 */
export const lightColors = {
  paper: '#fbfaf8',
  sheet: '#ffffff',
  ink: '#23262b',
  soft: '#666b73',
  line: '#e4e1db',
  code: '#f5f3ef',
  seed: '#c97f00',
  peer: '#1f66b0',
  pass: '#2c7a52',
  fail: '#b4382b',
  open: '#875b06',
  refusal: '#b0268a',
  'pass-tint': '#e5f1ea',
  'fail-tint': '#f9e7e4',
  'open-tint': '#f8eed8',
};

export type ColorName = keyof typeof lightColors;
export type Colors = Readonly<Record<ColorName, string>>;

export const darkColors: Colors = {
  paper: '#16181b',
  sheet: '#1d2024',
  ink: '#e4e3df',
  soft: '#9ba0a8',
  line: '#32363c',
  code: '#24282d',
  seed: '#f2c230',
  peer: '#62a9ea',
  pass: '#6cc296',
  fail: '#f08a7c',
  open: '#dfb15b',
  refusal: '#ee82cf',
  'pass-tint': '#1f3329',
  'fail-tint': '#3c2522',
  'open-tint': '#372d19',
};

/** As CSS variables: `--paper: #fbfaf8; …`. */
export function cssVariables(colors: Colors): string {
  return Object.entries(colors)
    .map(([name, color]) => `--${name}: ${color};`)
    .join(' ');
}
