/** What the page of `lab review` and its server send each other, as JSON. */

export interface Decision {
  readonly points: number;
  readonly because: string;
  /** The points of a deduction are taken from the total. */
  readonly isDeduction?: true;
  /** The hash of the hand-in that staff saw. */
  readonly handIn?: string;
}

/** The page posts a list of these. With an empty list it only asks for the decisions. */
export interface DecisionChange {
  /** The index of the question. */
  readonly index: number;
  /** What the page shows. The change is refused if the file says something else. */
  readonly before: Decision | undefined;
  readonly after: Decision | undefined;
}

export interface ReviewAnswer {
  /** What the file of corrections says about each question; missing if that is not known. */
  readonly decisions?: readonly (Decision | null)[];
  /** The ruling for the course that counts for each question unless it has a decision. */
  readonly rulings?: readonly (Decision | null)[];
  /** For each question, whether its decision was made for an earlier hand-in. */
  readonly outdated?: readonly boolean[];
  /** Why nothing was changed. */
  readonly problem?: string | undefined;
}
