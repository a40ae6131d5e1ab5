import { type Clock, delay } from '../../base/clock.ts';
import { csvCell } from '../../base/csv.ts';
import { hasUsableBackup } from '../../domain/states/backupStates.ts';
import { backupOf, lastBackupMsOf } from './backupSummary.ts';
import { usageOf } from './guestCells.ts';
import type { GuestRow } from './guestRow.ts';

/** Formats the rows of the guest table for export. */

/** The number of rows that are formatted before the event loop gets a turn. */
const rowsPerBatch = 500;

/** The exported fields. An unknown value is `null`, which is an empty cell in CSV. */
const fields: Readonly<Record<string, (row: GuestRow) => string | number | null>> = {
  cluster: ({ owner }) => owner.name,
  vmid: ({ guest }) => guest.vmid,
  name: ({ guest }) => guest.name,
  type: ({ guest }) => guest.kind,
  status: ({ state }) => state.label,
  node: ({ guest }) => guest.node,
  cpu_percent: (row) => {
    const ratio = usageOf(row, 'cpuRatio');
    return ratio === null ? null : Math.round(ratio * 100);
  },
  cores: ({ guest }) => guest.maxCpu,
  memory_bytes: (row) => usageOf(row, 'memoryBytes'),
  max_memory_bytes: ({ guest }) => guest.maxMemoryBytes,
  addresses: ({ addresses }) => addresses?.ips.join(' ') ?? null,
  tags: ({ guest }) => guest.tags.join(' '),
  pool: ({ guest }) => guest.pool,
  ha: ({ haState }) => haState.label,
  backup: (row) => {
    const result = backupOf(row);
    const isUsable = hasUsableBackup(result);
    return isUsable === null ? (result.backup?.state ?? 'unknown') : isUsable ? 'found' : 'none';
  },
  last_backup: (row) => isoTime(lastBackupMsOf(row)),
  backup_job: ({ backupSummary }) => backupSummary?.jobState ?? 'unknown',
  snapshots: ({ backupSummary }) => backupSummary?.snapshotNames?.length ?? null,
  oldest_snapshot: ({ backupSummary }) => backupSummary?.oldestSnapshotName ?? null,
  oldest_snapshot_time: ({ backupSummary }) => isoTime(backupSummary?.oldestSnapshotMs),
};

/** The rows of a guest table, as the argument of the export command. */
export class GuestExport {
  readonly #loadRows: () => Promise<readonly GuestRow[]>;
  readonly #clock: Clock;

  constructor(loadRows: () => Promise<readonly GuestRow[]>, clock: Clock) {
    this.#loadRows = loadRows;
    this.#clock = clock;
  }

  /** Returns the file's content. CSV starts with a byte order mark, without which Excel misreads non-ASCII text. */
  async read(format: 'csv' | 'json'): Promise<string> {
    const entries = Object.entries(fields);
    const lineOf = (row: GuestRow): string =>
      format === 'csv'
        ? entries.map(([, read]) => csvCell(read(row))).join(',')
        : JSON.stringify(Object.fromEntries(entries.map(([name, read]) => [name, read(row)])));
    const separator = format === 'csv' ? '\r\n' : ',\n';
    const rows = await this.#loadRows();
    const batches: string[] = [];
    for (let start = 0; start < rows.length; start += rowsPerBatch) {
      if (start > 0) await delay(this.#clock, 0);
      batches.push(
        rows
          .slice(start, start + rowsPerBatch)
          .map(lineOf)
          .join(separator),
      );
    }
    return format === 'csv'
      ? `\ufeff${[Object.keys(fields).join(','), ...batches].join(separator)}\r\n`
      : `[\n${batches.join(separator)}\n]\n`;
  }
}

function isoTime(timeMs: number | null | undefined): string | null {
  const date = new Date(timeMs ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}
