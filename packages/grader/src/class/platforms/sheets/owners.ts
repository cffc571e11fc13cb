/**
 * Decides whose rows of a sheet a hand-in belongs to. The platform's id counts wherever a file has
 * one, and the name beside it must agree. A team's hand-in has other names and ids:
 *
 * - Moodle gives it the group's name and number. That number is no participant's, so the members
 *   are found by the worksheet's column of groups.
 * - Moodle before 4.1 exports a copy for each member, with the group before the member's name.
 * - Canvas gives it the group's name and the id of one member, whose grade it passes to the others.
 * - If the members are graded individually, Canvas exports a copy for each.
 */

import type { NamedSubmission } from '../../../grade/student-lookup.js';
import type { CsvRow } from './csv-table.js';
import { nameKey, namesAgree, teamKey } from './same-name.js';

/** The students of a sheet, and how the platform names their files. */
export interface Roster {
  readonly students: readonly StudentRow[];
  /** It finds the groups `name` and `id` in the name of a downloaded submission. */
  readonly uploadPattern: RegExp;
  /** Whether the platform gives the grade of one member to the whole team. */
  readonly passesGradesToTeams: boolean;
}

export interface StudentRow extends CsvRow {
  readonly id: string;
  readonly name: string;
  /** The cells of which one may name the student's team. */
  readonly details: readonly string[];
  /** The platform's words, if it calls the student's hand-in late. */
  readonly late?: string | undefined;
}

/** What the names of a hand-in's files say about its owner. */
export interface Claim {
  readonly student: string;
  readonly ids: readonly string[];
  /** The names that stand beside the ids. */
  readonly names?: readonly string[];
}

export interface Owners {
  /** There are none if no row is clearly that of the hand-in. */
  readonly rows: readonly StudentRow[];
  /** The name of the team, if the sheet has it. */
  readonly team?: string | undefined;
  /** The row is that of one member, and stands for a team that the sheet does not list. */
  readonly isForTeam?: true;
  /** The row that has the hand-in's id, but another name. */
  readonly contradicted?: StudentRow;
}

export function claimOf({ student, aliases }: NamedSubmission, sheet: Roster): Claim {
  const found = aliases.map((alias) => sheet.uploadPattern.exec(alias)?.groups);
  const partsOf = (key: string) => [...new Set(found.flatMap((groups) => groups?.[key] ?? []))];
  return { student, ids: partsOf('id'), names: partsOf('name') };
}

/** The result has the order of the claims. If two lead to one row, staff must choose. */
export function ownersOf(claims: readonly Claim[], sheet: Roster): Owners[] {
  const column = teamColumn(claims, sheet.students);
  const found = claims.map((claim) => findOwners(claim, sheet.students, column));
  const claimed = found.flatMap(({ rows, contradicted }) => contradicted ?? rows);
  const hasPartners = sheet.students.some((row) => !claimed.includes(row));
  const withTeams = found.map((owners, index): Owners => {
    const { contradicted } = owners;
    const isOfAnother = (name: string) => sheet.students.some((row) => namesAgree(name, row.name));
    if (!contradicted || !sheet.passesGradesToTeams || !hasPartners) return owners;
    return claims[index]?.names?.some(isOfAnother)
      ? owners
      : { rows: [contradicted], isForTeam: true };
  });
  const counts = Map.groupBy(
    withTeams.flatMap(({ rows }) => rows),
    (row) => row,
  );
  const isContested = (row: StudentRow) => counts.get(row)?.length !== 1;
  return withTeams.map((owners) => (owners.rows.some(isContested) ? { rows: [] } : owners));
}

function findOwners(claim: Claim, rows: readonly StudentRow[], column?: number): Owners {
  const { student, ids, names = [] } = claim;
  const teamOf = (row: StudentRow) => (column === undefined ? undefined : row.details[column]);
  const members = column === undefined ? [] : membersIn(column, claim, rows);
  const teams = new Set(members.map(teamOf));
  if (teams.size > 0)
    return teams.size === 1 ? { rows: members, team: [...teams][0] } : { rows: [] };
  if (ids.length === 0) {
    const sameName = rows.filter(({ name }) => nameKey(name) === nameKey(student));
    return { rows: sameName.length === 1 ? sameName : [] };
  }
  const row = rows.find(({ id }) => ids.includes(id));
  if (row === undefined) return { rows: [] };
  // In an anonymous assignment, Moodle calls everyone what its first column does.
  const label = row.cells[0]?.replace(/\d+\s*$/, '') ?? '';
  const agrees = (name: string) => namesAgree(name, row.name) || namesAgree(name, label);
  if (!names.every(agrees)) return { rows: [], contradicted: row };
  const isCopyOfTeam = column !== undefined && isMemberCopy(column, claim, row);
  return { rows: [row], team: isCopyOfTeam ? teamOf(row) : undefined };
}

/** Moodle translates the titles, so this is the column whose cells name the most hand-ins. */
function teamColumn(claims: readonly Claim[], rows: readonly StudentRow[]): number | undefined {
  const counts = (rows[0]?.details ?? []).map(
    (_, column) =>
      claims.filter(
        (claim) =>
          membersIn(column, claim, rows).length > 0 ||
          rows.some((row) => isMemberCopy(column, claim, row)),
      ).length,
  );
  const most = Math.max(0, ...counts);
  return most > 0 ? counts.lastIndexOf(most) : undefined;
}

function membersIn(column: number, { names = [] }: Claim, rows: readonly StudentRow[]) {
  const keys = names.map(teamKey).filter(Boolean);
  return rows.filter(({ details }) => keys.includes(teamKey(details[column] ?? '')));
}

function isMemberCopy(column: number, { ids, names = [] }: Claim, row: StudentRow): boolean {
  if (!ids.includes(row.id)) return false;
  return names.map(teamKey).includes(teamKey(`${row.details[column]}-${row.name}`));
}
