import type { Line, PageBlock } from '../../contract/pages/page.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { backupJobTable } from '../capacity/backupJobTable.ts';

const columnIds = ['job', 'cluster', 'schedule', 'storage', 'retention', 'state', 'lastRun'];

/** Lists the backup jobs of clusters on the Backups page; nothing if there are none. */
export function jobListBlocks(model: FleetModel, entries: readonly ClusterEntry[]): PageBlock[] {
  const { title, columns, rows } = backupJobTable(model, entries, entries.length > 1);
  if (rows.length === 0) return [];
  const shown = columnIds.flatMap((id) => columns.find((column) => column.id === id) ?? []);
  return [
    {
      id: 'jobs',
      kind: 'list',
      caption: title,
      columns: shown.map((column, index) => ({ title: column.title, isTitleRequired: index > 0 })),
      rows: rows.map(({ id, cells }) => ({ id, cells: shown.map((column) => toLine(cells[column.id])) })),
    },
  ];
}

function toLine({ text, icon, tone = 'neutral', action }: Cell = { text: '' }): Line {
  if (action !== undefined) return [{ link: text, action }];
  return icon === undefined ? text : [{ icon, tone, label: '' }, ' ', text];
}
