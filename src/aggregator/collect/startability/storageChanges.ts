import { deepEqual } from '../../../base/deepEqual.ts';
import type { PveStorageRow } from '../../../pve/clusterResources.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { ListedStorage } from '../startMonitor.ts';

/** Detects from the resource list and the task list which storages have changed. Their disks are awake then. */
export class StorageChanges {
  /** The storages of all nodes. It stays the same array while they are unchanged. */
  listed: readonly ListedStorage[] = [];
  #rows: readonly PveStorageRow[] | null = null;
  #finishedTasks: ReadonlySet<string> | null = null;
  #touched = new Set<string>();
  #hasDeletedFile = false;
  #hasAddedFile = false;

  recordRows(rows: readonly PveStorageRow[] | null): void {
    if (rows === null || rows === this.#rows) return;
    const before = new Map(this.#rows?.map((row) => [`${row.node} ${row.storage}`, row]));
    for (const { node, storage, usedRatio } of rows)
      if (before.size > 0 && before.get(`${node} ${storage}`)?.usedRatio !== usedRatio)
        this.#touched.add(storage);
    this.#rows = rows;
    const listed = rows
      .map(({ storage, node, type, shared, status, content }) => ({
        storage,
        node,
        type,
        shared,
        available: status === 'available',
        content: content?.split(',').sort() ?? [],
      }))
      .sort((a, b) => (`${a.node} ${a.storage}` < `${b.node} ${b.storage}` ? -1 : 1));
    if (!deepEqual(listed, this.listed)) this.listed = listed;
  }

  recordTasks(tasks: readonly ClusterTask[]): void {
    const before = this.#finishedTasks;
    const finished = tasks.filter(
      ({ type, endMs }) => endMs !== null && (type === 'imgdel' || type === 'imgcopy' || type === 'download'),
    );
    this.#finishedTasks = new Set(finished.map(({ upid }) => upid));
    for (const { upid, type } of finished) {
      if (before?.has(upid) !== false) continue;
      // The ID of a deletion is `STORAGE` for a file, and `VMID@STORAGE` for a disk or a backup.
      const id = upid.split(':')[6] ?? '';
      if (type === 'imgdel') this.#touched.add(id.slice(id.indexOf('@') + 1));
      this.#hasDeletedFile ||= type === 'imgdel' && !id.includes('@');
      this.#hasAddedFile ||= type !== 'imgdel';
    }
  }

  /** Returns what has happened since the last call. */
  take(): {
    readonly touched: ReadonlySet<string>;
    readonly hasDeletedFile: boolean;
    readonly hasAddedFile: boolean;
  } {
    const changes = {
      touched: this.#touched,
      hasDeletedFile: this.#hasDeletedFile,
      hasAddedFile: this.#hasAddedFile,
    };
    this.#touched = new Set();
    this.#hasDeletedFile = false;
    this.#hasAddedFile = false;
    return changes;
  }
}
