/** A file of lines that grows at its end, and is replaced when most lines are outdated. */

/** The methods return false if the file cannot be written, and never throw. */
export interface Journal {
  /** The lines survive the end of the process. */
  append(lines: string): boolean;
  /** All appended lines survive a power failure. */
  sync(): boolean;
  /** Replaces all lines after the header, or leaves the file as it is. Includes a sync. */
  replace(lines: string): boolean;
}
