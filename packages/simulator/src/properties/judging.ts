/** What a monitor needs to judge an event, and to give its verdict. */
import type { UsedExcuses } from './excuses.js';
import type { ReportBreach } from './properties.js';
import type { Routes } from './routes.js';
import type { Troubles } from './troubles.js';

export interface Judging {
  readonly troubles: Troubles;
  readonly routes: Routes;
  readonly excuses: UsedExcuses;
  readonly report: ReportBreach;
}
