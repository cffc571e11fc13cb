/**
 * Reads the lines that a person types, without taking over the terminal as a prompt does. Seeds
 * often share a terminal with a script or with each other, so Ctrl-C and Ctrl-Z must still reach
 * all of these programs, and a seed must go on running in the background and after Ctrl-D.
 */
import { createInterface } from 'node:readline';
import { isatty, ReadStream } from 'node:tty';
import { attempt } from '@hearsay/common/result';
import { system } from '../system/system.js';
import { mayReadTerminal } from './terminal.js';

/** A shell's `fg` sends no signal to a process that is running, so the process has to look. */
const checkMs = 1_000;

/** Does nothing unless input and output are a terminal: in `seed | less`, less owns the keys. */
export function readTypedLines(lineEntered: (line: string) => void): void {
  if (!isatty(0) || !isatty(1)) return;
  let input: ReadStream | undefined;
  const followForeground = () => {
    if (!mayReadTerminal()) input?.destroy();
    else if (input?.destroyed !== false) input = attempt(() => openInput(lineEntered));
  };
  followForeground();
  process.on('SIGCONT', followForeground);
  // On other systems, each look would start a process.
  if (system.hasProc) setInterval(followForeground, checkMs).unref();
}

/** Ctrl-D destroys the stream, and so does an error, which means that the terminal is gone. */
function openInput(lineEntered: (line: string) => void): ReadStream {
  const input = new ReadStream(0);
  input.on('end', () => input.destroy());
  createInterface({ input, terminal: false })
    .on('line', lineEntered)
    .on('error', () => {});
  return input;
}
