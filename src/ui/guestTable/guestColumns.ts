import { type ColumnPriority, priorityWidthsEm } from '../../contract/pages/columnPriority.ts';
import type { GridColumn } from '../../contract/pages/grid.ts';
import type { GridCell } from '../../contract/pages/page.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { hasUsableBackup } from '../../domain/states/backupStates.ts';
import { isClustered, showsOnlyGuests, usesHa } from '../../domain/summary/fleetShape.ts';
import type { SortKey } from '../table/sortPositions.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { backupOf, lastBackupMsOf } from './backupSummary.ts';
import * as cells from './guestCells.ts';
import type { GuestRow } from './guestRow.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** Defines the columns of the guest table. */

export interface GuestColumn extends Omit<GridColumn, 'order' | 'priority'> {
  readonly cell: (row: GuestRow, nowMs: number) => GridCell;
  readonly sortKey: (row: GuestRow) => SortKey;
  /** Whether the first click sorts in descending order. */
  readonly startsDescending?: true;
  /** The data that must be loaded for every cluster to sort by this column. */
  readonly requiredDetails?: 'backupSummaries' | 'addresses';
}

const stateKeys = new WeakMap<StateView, string>();

/** Sorts the most severe states first, and stopped guests last. */
function stateKey(state: StateView): string {
  const key = stateKeys.get(state) ?? `${state.tone === 'off' ? 9 : 8 - toneRank[state.tone]}${state.label}`;
  stateKeys.set(state, key);
  return key;
}

/** The columns of the guest table, in display order. */
export const guestColumns: readonly GuestColumn[] = [
  {
    id: 'name',
    title: commonMessages.guest(),
    widthEm: 13,
    cell: cells.nameCell,
    sortKey: (row) => row.nameKey,
  },
  {
    id: 'cluster',
    title: commonMessages.cluster(),
    widthEm: 5.4,
    truncatesStart: true,
    cell: cells.clusterCell,
    sortKey: (row) => row.owner.rank,
  },
  {
    id: 'node',
    title: commonMessages.node(),
    widthEm: 5.4,
    truncatesStart: true,
    cell: cells.nodeCell,
    sortKey: (row) => row.nodeKey,
  },
  {
    id: 'status',
    title: messages.status(),
    widthEm: 9.4,
    cell: cells.statusCell,
    sortKey: (row) => stateKey(row.state),
  },
  {
    id: 'cpu',
    title: commonMessages.cpu(),
    widthEm: 5.5,
    align: 'end',
    cell: cells.cpuCell,
    sortKey: (row) => cells.usageOf(row, 'cpuRatio'),
    startsDescending: true,
  },
  {
    id: 'memory',
    title: commonMessages.memory(),
    widthEm: 5.5,
    align: 'end',
    cell: cells.memoryCell,
    sortKey: (row) => cells.usageOf(row, 'memoryBytes'),
    startsDescending: true,
  },
  {
    id: 'disk',
    title: messages.disk(),
    widthEm: 5.4,
    align: 'end',
    cell: cells.diskCell,
    sortKey: (row) => cells.polledUsageOf(row, 'diskRatio'),
    startsDescending: true,
  },
  {
    id: 'uptime',
    title: messages.uptime(),
    widthEm: 5.4,
    align: 'end',
    cell: cells.uptimeCell,
    sortKey: (row) => cells.polledUsageOf(row, 'uptimeSeconds'),
  },
  {
    id: 'address',
    title: messages.address(),
    widthEm: 8.4,
    cell: cells.addressCell,
    sortKey: (row) => row.addresses?.sortKey ?? null,
    requiredDetails: 'addresses',
  },
  { id: 'tags', title: messages.tags(), widthEm: 6.3, cell: cells.tagsCell, sortKey: (row) => row.tagsKey },
  {
    id: 'ha',
    title: messages.ha(),
    widthEm: 7.2,
    cell: cells.haCell,
    sortKey: ({ guest, haState }) => (guest.haManaged === 'notManaged' ? null : stateKey(haState)),
  },
  {
    id: 'backup',
    title: messages.lastBackup(),
    widthEm: 7.6,
    cell: cells.backupCell,
    sortKey: (row) => (hasUsableBackup(backupOf(row)) === false ? 0 : lastBackupMsOf(row)),
    requiredDetails: 'backupSummaries',
  },
  {
    id: 'snapshot',
    title: messages.oldestSnapshot(),
    widthEm: 9.2,
    cell: cells.snapshotCell,
    sortKey: (row) => row.backupSummary?.oldestSnapshotMs ?? null,
    requiredDetails: 'backupSummaries',
  },
];

const widthsWithBarEm: Readonly<Record<string, number>> = { cpu: 7.3, memory: 9.2, disk: 7.3 };

/** Returns the columns that say something about these clusters. Disk and uptime use the room that the others leave. */
export function columnsFor(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  {
    isOneNode,
    hasSnapshots,
    hasBackups,
  }: Readonly<Record<'isOneNode' | 'hasSnapshots' | 'hasBackups', boolean>>,
): GuestColumn[] {
  const cluster = clusters.length > 1;
  const node = !isOneNode && clusters.some(isClustered);
  const ha = clusters.some((entry) => usesHa(model, entry));
  const disk = showsUsage(clusters);
  const isShown: Readonly<Record<string, boolean>> = {
    cluster,
    node,
    ha,
    disk,
    uptime: disk && !(node && ha),
    backup: hasBackups && !showsOnlyGuests(clusters),
    address: !hasSnapshots,
    snapshot: hasSnapshots,
  };
  return guestColumns
    .filter(({ id }) => isShown[id] !== false)
    .map((column) =>
      !cluster && !node && !ha && Object.hasOwn(widthsWithBarEm, column.id)
        ? { ...column, hasRoomForBar: true, widthEm: widthsWithBarEm[column.id] ?? column.widthEm }
        : column,
    );
}

/** Whether a table of these clusters has room for the disk usage, and a server that reports it. */
export function showsUsage(clusters: readonly ClusterEntry[]): boolean {
  return (
    (clusters.length === 1 || !clusters.some(isClustered)) &&
    clusters.some(({ connection }) => connection.connection.capabilities?.fleet !== false)
  );
}

/** The columns that a narrow page hides, starting with the last. */
const byImportance = [
  'snapshot',
  'cluster',
  'node',
  'backup',
  'cpu',
  'memory',
  'address',
  'disk',
  'ha',
  'uptime',
  'tags',
];
/** The checkbox, two buttons and the scrollbar. */
const controlsEm = 6.7;

/** Returns the priority at which a column fits next to the more important ones. The sorted column is always shown. */
export function priorityOf(
  id: string,
  columns: readonly GuestColumn[],
  sortedId: string | undefined,
): ColumnPriority {
  const rankOf = (other: string): number => (other === sortedId ? -1 : byImportance.indexOf(other));
  if (rankOf(id) === -1) return 1;
  const widthEm = columns
    .filter((column) => rankOf(column.id) <= rankOf(id))
    .reduce((sum, column) => sum + column.widthEm, controlsEm);
  return ([2, 3] as const).find((priority) => widthEm <= priorityWidthsEm[priority]) ?? 4;
}
