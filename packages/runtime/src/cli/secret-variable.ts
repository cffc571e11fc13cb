/** The variable `HEARSAY_SECRET`, which is the only option of a node that has no flag. */
import type { SecretValue } from '@hearsay/common/options/node-options';

/** Reads the variable and removes it, so that no process that the node starts inherits it. */
export function secretFromEnvironment(): SecretValue {
  // An empty value is kept: it is a failed substitution, and must not open the network in silence.
  const secret = process.env.HEARSAY_SECRET;
  delete process.env.HEARSAY_SECRET;
  return secret === undefined ? {} : { secret };
}
