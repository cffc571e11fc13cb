/** The limits of the commands that `--on` runs. */
export const HANDLER_LIMITS = {
  /** Events that wait for one handler: a `join` for each member of the largest network. */
  waitingEventsMax: 4_096,
  /** Bytes of the messages that wait for one handler: two of the largest. */
  waitingBytesMax: 33_554_432,
  /** Bytes of a variable. Windows allows 32,767 characters, and Linux 128 kB. */
  variableBytesMax: 16_384,
  /** What is logged of one run, for each of its two streams. */
  outputBytesMax: 65_536,
  outputLinesMax: 200,
  lineCharactersMax: 1_000,
} as const;
