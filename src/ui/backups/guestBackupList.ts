import { formatAge, formatDuration, formatNameList } from '../../base/format.ts';
import { formatDay } from '../../base/formatTime.ts';
import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { Line, ListColumn, ListRow, PageBlock, Span, StatusMarker } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import {
  backupHealthState,
  copyState,
  placeLabel,
  reportedHealth,
} from '../../domain/backups/backupHealth.ts';
import { restoreTestState } from '../../domain/backups/restoreTestState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { buttons, linkTo, pageButton, problemRowTone, text } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { GuestBackupRow } from './backupData.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';

/** The table of guests with their backups, for the Backups page and the cluster's Backups tab. */

/** The name of the input that shows more rows. */
export const moreInput = 'moreBackups';
/** How many rows are shown at first, and are added by {@link moreInput}. */
export const pageSize = 100;

interface Column extends ListColumn {
  readonly cell: (row: GuestBackupRow, model: FleetModel, isGrouped: boolean) => Line;
}

const columns: readonly Column[] = [
  { title: commonMessages.guest(), cell: guestCell },
  { title: messages.result(), isWide: true, cell: resultCell },
  { title: messages.newest(), isTitleRequired: true, cell: newestCell },
  { title: messages.days(), cell: daysCell },
  { title: messages.copies(), cell: copiesCell },
  { title: messages.lastTest(), isTitleRequired: true, cell: testCell },
];

/** Builds the table with its first `limit` rows, and the button for more. */
export function guestBackupBlocks(
  model: FleetModel,
  rows: readonly GuestBackupRow[],
  { limit, showsCluster }: { readonly limit: number; readonly showsCluster: boolean },
): PageBlock[] {
  if (rows.length === 0) return [{ id: 'guestBackups', ...text([{ muted: messages.noGuests() }]) }];
  const cluster: Column = {
    title: commonMessages.cluster(),
    cell: ({ entry, clusterName }) => [linkTo(entry.id, clusterName)],
  };
  const shown = showsCluster ? columns.toSpliced(1, 0, cluster) : columns;
  const count = Math.min(pageSize, rows.length - limit);
  return [
    {
      id: 'guestBackups',
      kind: 'list',
      caption: messages.title(),
      columns: shown.map(({ cell: _, ...column }) => column),
      rows: groupByReason(rows.slice(0, limit)).flatMap((group) =>
        group.map((row) => toListRow(model, row, group, shown)),
      ),
    },
    ...(count > 0
      ? [{ id: 'moreBackups', ...buttons(pageButton(moreInput, messages.showMore({ count }))) }]
      : []),
    { id: 'backupLegend', ...text([{ muted: messages.legend() }]) },
  ];
}

/** Returns the lowercase text that the filter searches. */
export function searchTextOf({ clusterName, guest }: GuestBackupRow): string {
  const copies = guest.copies?.flatMap((copy) => [placeLabel(copy), copyState(copy).label]) ?? [];
  return [
    guestLabel(guest),
    clusterName,
    backupHealthState(guest).label,
    excludedText(guest) && `${messages.excludedDisks()} ${excludedText(guest)}`,
    guest.lastTest === undefined ? messages.notTested() : restoreTestState(guest.lastTest).label,
    ...copies,
  ]
    .join('\n')
    .toLowerCase();
}

function excludedText({ excludedDisks }: GuestCoverage): string {
  const keys = excludedDisks?.map(({ key }) => plainText(key, 20)) ?? [];
  return keys.length === 0 ? '' : messages.excludes({ disks: formatNameList(keys, 3) });
}

/** Returns why a guest is not backed up, unless its result says so. */
function reasonOf({ guest }: GuestBackupRow): string | null {
  const health = reportedHealth(guest);
  return health === 'ok' || health === 'awaitingFirst'
    ? null
    : plainText(backupHealthState(guest).explanation, 400);
}

function groupByReason(rows: readonly GuestBackupRow[]): (readonly GuestBackupRow[])[] {
  const keyOf = (row: GuestBackupRow) =>
    reasonOf(row) === null || row.guest.isTemplate ? row : `${reportedHealth(row.guest)} ${reasonOf(row)}`;
  return [...groupBy(rows, keyOf).values()];
}

function toListRow(
  model: FleetModel,
  row: GuestBackupRow,
  group: readonly GuestBackupRow[],
  shown: readonly Column[],
): ListRow {
  const id = model.guestId(row.entry.id, row.guest.vmid);
  return {
    id,
    ...(model.guest(id) !== undefined && { record: id, menuTags: menuTags(model, id) }),
    ...((excludedText(row.guest) !== '' || row.guest.lastTest?.hasFailed === true) && { tone: 'warn' }),
    ...problemRowTone(backupHealthState(row.guest)),
    ...(group.length > 1 &&
      row === group[0] && {
        groupHeading: messages.sharedReason({ count: group.length, reason: reasonOf(row) ?? '' }),
      }),
    cells: shown.map(({ cell }) => cell(row, model, group.length > 1)),
  };
}

function guestCell({ entry, guest }: GuestBackupRow, model: FleetModel): Line {
  const id = model.guestId(entry.id, guest.vmid);
  return [
    ...guestNameLine(guest, model.guest(id) && id, 'backups'),
    ...(guest.isTemplate === true ? [{ note: messages.templateNotCounted() }] : []),
  ];
}

function resultCell(row: GuestBackupRow, _model: FleetModel, isGrouped: boolean): Line {
  const state = backupHealthState(row.guest);
  const note = isGrouped ? null : reasonOf(row);
  const excluded = excludedText(row.guest);
  return [
    { state },
    ...(excluded === ''
      ? []
      : [' ', { badge: excluded, tone: 'warn', hint: messages.excludesExplanation() } as const]),
    ...(note === null ? [] : [{ note }]),
  ];
}

function newestCell({ guest, serverTimeMs }: GuestBackupRow): Line {
  if (guest.usableMs != null) return commonMessages.ago({ age: formatAge(serverTimeMs - guest.usableMs) });
  const isKnown = guest.usableMs === null && reportedHealth(guest) !== 'unknown';
  return [{ muted: isKnown ? commonMessages.none() : commonMessages.unknown() }];
}

const dayLooks: Readonly<Record<string, readonly [Tone, (params: { day: string }) => string]>> = {
  v: ['ok', messages.dayVerified],
  u: ['neutral', messages.dayUsable],
  x: ['fail', messages.dayUnusable],
  '-': ['off', messages.dayEmpty],
};

function daysCell({ guest: { days }, serverTimeMs }: GuestBackupRow): Line {
  if (days === undefined) return [{ muted: commonMessages.unknown() }];
  const marks = [...days.slice(-30)];
  const strip = marks.map((mark, index): StatusMarker => {
    const [tone, describe] = dayLooks[mark] ?? ['unknown', messages.dayUnknown];
    return {
      tone,
      hint: describe({ day: formatDay(serverTimeMs - (marks.length - 1 - index) * 86_400_000) }),
    };
  });
  const count = marks.filter((mark) => mark === 'v' || mark === 'u').length;
  return [{ statusMarkers: strip, isStrip: true, label: messages.daysLabel({ count, total: marks.length }) }];
}

function copiesCell({ guest: { copies = [] } }: GuestBackupRow): Line {
  return copies.map((copy): Span => {
    const state = copyState(copy);
    return {
      state: { ...state, label: messages.copyLine({ place: placeLabel(copy), state: state.label }) },
      isOwnLine: true,
    };
  });
}

function testCell({ guest: { lastTest }, serverTimeMs }: GuestBackupRow): Line {
  if (lastTest === undefined) return [{ muted: messages.notTested() }];
  const age = commonMessages.ago({ age: formatAge(serverTimeMs - lastTest.endedAtMs) });
  const duration =
    lastTest.durationMs === null
      ? []
      : [messages.testDuration({ duration: formatDuration(lastTest.durationMs) })];
  return [{ state: restoreTestState(lastTest) }, { note: [age, ...duration].join(', ') }];
}
