/**
 * Joins the limits of all owners. Plans and test clusters set any of them by its name alone, so no
 * name may occur in two tables.
 */
import { LIMITS, type LimitsOf } from '@hearsay/common/limits';
import { PEER_LIMITS } from '@hearsay/peer/limits';
import { FILE_LIMITS } from '@hearsay/peer/variants/files/limits';
import { MESH_LIMITS } from '@hearsay/peer/variants/mesh/limits';
import { SEEDLESS_LIMITS } from '@hearsay/peer/variants/seedless/limits';
import { UDP_LIMITS } from '@hearsay/peer/variants/udp/limits';
import { SEED_LIMITS } from '@hearsay/seed/limits';
import { SERVICE_LIMITS } from '@hearsay/service/limits';

export const ALL_LIMITS = {
  ...LIMITS,
  ...SEED_LIMITS,
  ...PEER_LIMITS,
  ...SEEDLESS_LIMITS,
  ...MESH_LIMITS,
  ...UDP_LIMITS,
  ...FILE_LIMITS,
  ...SERVICE_LIMITS,
};

export type AllLimits = LimitsOf<typeof ALL_LIMITS>;
