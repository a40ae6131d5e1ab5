import { compareNatural } from '../../base/text.ts';
import type { Line, ListBlock, ListColumn } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { alarmViewMessages } from '../alarms/alarmViewMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** Builds and sorts the cluster table of the Overview. */

const columns = {
  cluster: { title: commonMessages.cluster(), isWide: true },
  nodes: { title: commonMessages.nodes() },
  tolerance: { title: messages.tolerance(), hint: messages.toleranceHint(), priority: 3 },
  running: { title: messages.running(), align: 'end', priority: 2 },
  down: { title: messages.down(), hint: messages.downHint(), align: 'end' },
  cpu: { title: commonMessages.cpu() },
  memory: { title: commonMessages.memory() },
  storage: { title: messages.storage(), hint: messages.storageHint() },
  ceph: { title: messages.ceph(), priority: 3 },
  backups: { title: messages.backups(), hint: messages.backupsHint(), priority: 3 },
  alarms: { title: alarmViewMessages.title() },
} as const satisfies Record<string, ListColumn>;

export type ColumnId = keyof typeof columns;
export const columnIds = Object.keys(columns) as ColumnId[];

/** A cell and its sort key, which is `null` if the value is unknown. */
export interface SortableCell {
  readonly line: Line;
  readonly key: number | null;
}

export interface ClusterTableRow {
  readonly id: string;
  readonly name: string;
  readonly tone: Tone;
  /** The columns that do not apply to it. The table omits those that apply to no row. */
  readonly unusedColumns: readonly ColumnId[];
  /** Operations to hide from the row's context menu. */
  readonly menuTags: string;
  readonly cells: Readonly<Record<ColumnId, SortableCell>>;
}

export interface ClusterOrder {
  readonly column: ColumnId;
  readonly isDescending: boolean;
}

/** Clusters with problems come first, and the others by name. */
export const defaultOrder: ClusterOrder = { column: 'alarms', isDescending: true };

/**
 * Returns the order after a click on a heading. Numeric columns start descending. A second click reverses the order.
 */
export function nextOrder(current: ClusterOrder, column: ColumnId): ClusterOrder {
  return { column, isDescending: column === current.column ? !current.isDescending : column !== 'cluster' };
}

/** Builds the table with one row per cluster. Unknown values come last in both directions. */
export function clusterTable(
  rows: readonly ClusterTableRow[],
  { column, isDescending }: ClusterOrder,
): ListBlock {
  const sign = isDescending ? -1 : 1;
  const sorted = [...rows].sort((a, b) => {
    const byName = compareNatural(a.name, b.name);
    if (column === 'cluster') return sign * byName;
    // The rows arrive with the most urgent cluster first.
    if (column === 'alarms') return isDescending ? 0 : rows.indexOf(b) - rows.indexOf(a);
    const first = a.cells[column].key;
    const second = b.cells[column].key;
    if (first === null || second === null) return Number(first === null) - Number(second === null) || byName;
    return sign * (first - second) || byName;
  });
  const shownIds = columnIds.filter((id) => rows.some(({ unusedColumns }) => !unusedColumns.includes(id)));
  const order = isDescending ? 'descending' : 'ascending';
  return {
    kind: 'list',
    caption: messages.clusters(),
    isDense: true,
    columns: shownIds.map((id) => ({
      ...columns[id],
      isTitleRequired: id !== 'nodes',
      sort: { order: id === column ? order : null, action: { kind: 'input', name: 'sort', value: id } },
    })),
    rows: sorted.map((row) => ({
      id: row.id,
      ...(isProblemTone(row.tone) ? { tone: row.tone } : {}),
      record: row.id,
      // Getters defer building the cells until the row is sent. The first paint of a large fleet omits most rows.
      get menuTags() {
        return row.menuTags;
      },
      get cells() {
        return shownIds.map((columnId) => row.cells[columnId].line);
      },
    })),
  };
}
