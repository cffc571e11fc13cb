/**
 * A step that could not be done. `program`: the program did not start, so later expectations fail.
 * `lab`: the lab cannot do this with such a program, so they are unknown. `few`: some peers did
 * not start, and the scenario goes on with the others.
 */
export class StepError extends Error {
  /** @param message a sentence for the report. */
  constructor(
    readonly kind: 'program' | 'lab' | 'few',
    message: string,
  ) {
    super(message);
  }
}
