/** Only the methods `checkInvariants` use this, and only the simulator calls those. */
export function invariant(holds: boolean, rule: string): void {
  if (!holds) throw new Error(`an invariant is broken: ${rule}`);
}
