/** The `hearsay members` command: the member list as a table or as JSON. */

import type { MemberInfo } from '@hearsay/common/api';
import { repeatable } from '@hearsay/common/options/builders';
import { asList, oneOf } from '@hearsay/common/options/parsers';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip } from '@hearsay/runtime/cli/printable';
import { type Columns, formatTable, type Variant } from '@hearsay/runtime/cli/text-table';
import { hasTags } from '../members/member-entry.js';
import { type MemberStatus, memberStatuses } from '../wire/agent-message.js';
import { controlCommand, exitCodes, tagFilter, tagTexts, valuesByKey } from './control-command.js';

export const members = controlCommand(
  {
    name: 'hearsay members',
    summary: 'Lists the members of the network, as a running peer knows them.',
    incomplete: 'no member matches',
    examples: {
      'hearsay members': 'all members',
      'hearsay members --tag role=web --status alive --json': 'the live web servers, for a program',
    },
    options: {
      tags: tagFilter('only members with this tag'),
      statuses: repeatable('--status STATUS', asList(oneOf(memberStatuses)), {
        help: 'only members that are alive, suspect, dead or left',
      }),
    },
  },
  async ({ tags, statuses, json }, { cli, connect, tell }) => {
    const all = await (await connect()).members();
    const filter = [...valuesByKey(tags)];
    const matches = (member: MemberInfo) =>
      filter.every(([key, values]) => values.some((one) => hasTags(member.tags, { [key]: one })));
    const shown = all
      .filter(matches)
      .filter(({ status }) => statuses.length === 0 || statuses.includes(status))
      .sort((a, b) => sortKey(a).localeCompare(sortKey(b)));
    if (shown.length === 0) {
      tell(`no member matches (known: ${all.length})`);
      return exitCodes.incomplete;
    }
    if (json) for (const member of shown) cli.printJson(member);
    else cli.print(table(shown, cli.style));
    return exitCodes.done;
  },
);

/** Puts web-2 before web-10. */
function sortKey({ name, address }: MemberInfo): string {
  return `${name} ${address}`.replace(/\d+/g, (digits) => digits.padStart(10, '0'));
}

function table(
  members: readonly MemberInfo[],
  { columns: width, colors }: TerminalStyle,
): string[] {
  const rtt = ({ rttMs }: MemberInfo) => (rttMs === undefined ? '-' : `${rttMs.toFixed(1)}ms`);
  const tags = (member: MemberInfo) => tagTexts(member.tags).join(',') || '-';
  // One member with long tags must not hide the other columns.
  const shortTags = [80, 60, 45, 33, 24, 12].map(
    (widthMax): Variant<MemberInfo> => ['TAGS', (member) => clip(tags(member), widthMax)],
  );
  const columns: Columns<MemberInfo> = {
    name: [
      ['NAME', ({ name }) => name || '-'],
      ['NAME', ({ name }) => clip(name, 21) || '-'],
    ],
    // The addresses of members without a name stay in the first column.
    address: [['ADDRESS', ({ address }) => address || '-'], undefined],
    status: [['STATUS', ({ status }) => status]],
    rtt: [['RTT', rtt, 'right'], undefined],
    version: [['VERSION', ({ version }) => version || '-'], undefined],
    tags: [['TAGS', tags], ...shortTags],
  };
  const paints: Record<MemberStatus, (text: string) => string> = {
    alive: colors.green,
    suspect: colors.yellow,
    dead: colors.red,
    left: colors.dim,
  };
  const paint = (text: string, column: string, row: number) => {
    const member = members[row];
    if (member === undefined) return colors.bold(column === 'tags' ? text.trimEnd() : text);
    return column === 'status' ? paints[member.status](text) : text;
  };
  const shrinkOrder = 'tags tags tags tags tags version name rtt tags address';
  return formatTable(members, columns, shrinkOrder, width, paint).map((line) => line.trimEnd());
}
