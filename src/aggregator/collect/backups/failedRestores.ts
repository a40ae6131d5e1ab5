import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { findDamageLine } from '../../../pve/commandFailure.ts';
import { findRestoredVolume, storageAliases } from '../../../pve/restoreLog.ts';
import { taskAddress } from '../../../pve/upid.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { describeTasks } from '../../store/records/taskEvents.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { parseBackupName } from './backupListing.ts';
import type { StoredEvidenceCache } from './storedEvidenceCache.ts';
import { backupNameOf } from './testedBackups.ts';

const restoreTypes = ['qmrestore', 'vzrestore'];
const maxAgeMs = 14 * 86_400_000;
/** New tasks normally arrive through `/cluster/tasks`. */
const historyIntervalMs = 30 * 60_000;
const maxTasks = 50;
/** A restore logs about a hundred lines per disk. */
const maxLogLines = 5_000;

export interface FailedRestoresOptions {
  readonly get: PveGet;
  readonly clock: Clock;
  readonly records: () => Pick<FleetRecords, 'storages'>;
  readonly stored: StoredEvidenceCache;
}

/** Finds the restores that failed on a damaged backup, also those that were started in Proxmox. */
export class FailedRestores {
  readonly #options: FailedRestoresOptions;
  /** The finished restores, by UPID. */
  readonly #tasks = new Map<string, ClusterTask>();
  readonly #histories: KeyedPoller<true>;
  readonly #logs: KeyedPoller<true>;

  constructor(options: FailedRestoresOptions) {
    this.#options = options;
    const common = { clock: options.clock, changed: () => undefined, maxRetryMs: historyIntervalMs };
    this.#histories = new KeyedPoller({
      ...common,
      read: (node) => this.#readHistory(node),
      intervalMs: () => historyIntervalMs,
    });
    this.#logs = new KeyedPoller({
      ...common,
      read: (upid) => this.#readLog(upid),
      intervalMs: () => Number.POSITIVE_INFINITY,
    });
  }

  recordTasks(tasks: readonly ClusterTask[]): void {
    for (const task of tasks)
      if (restoreTypes.includes(task.type) && task.endMs !== null) this.#tasks.set(task.upid, task);
  }

  /** Reads the histories and logs that are due on these nodes. Never rejects. */
  async poll(nodes: readonly string[]): Promise<void> {
    const { clock, stored } = this.#options;
    await this.#histories.readDue(nodes);
    for (const { upid, startMs } of this.#tasks.values())
      if (clock.now() - startMs > maxAgeMs) this.#tasks.delete(upid);
    const tasks = [...this.#tasks.values()].filter(({ node }) => nodes.includes(node ?? ''));
    await this.#logs.readDue(tasks.filter((task) => !hasSucceeded(task)).map(({ upid }) => upid));
    // A later success shows that the backup was repaired.
    const { firstDamageAtMs } = stored;
    const successes = tasks.filter((task) => hasSucceeded(task) && task.startMs >= firstDamageAtMs);
    await this.#logs.readDue(successes.map(({ upid }) => upid));
  }

  async #readHistory(node: string): Promise<true> {
    const { get, clock } = this.#options;
    const since = Math.floor((clock.now() - maxAgeMs) / 1000);
    for (const typefilter of restoreTypes) {
      const { rows } = await pveApi.nodeTasks.read(get, { node, typefilter, since, limit: maxTasks });
      this.recordTasks(describeTasks(rows));
    }
    return true;
  }

  async #readLog(upid: string): Promise<true> {
    const { get, records, stored } = this.#options;
    const task = this.#tasks.get(upid);
    if (task?.endMs == null) return true;
    const { rows: log } = await pveApi.taskLog.read(get, {
      ...taskAddress(upid),
      start: 0,
      limit: maxLogLines,
    });
    const result = hasSucceeded(task) ? 'intact' : 'damaged';
    if (result === 'damaged' && findDamageLine(log) === undefined) return true;
    const { rows: storages } = await pveApi.storages.read(get);
    const volume = findRestoredVolume(log, storages) ?? '';
    const vmid = parseBackupName(volume)?.vmid;
    if (vmid === undefined) return true;
    if (result === 'intact' && !stored.testsOf(vmid)?.some((test) => test.result === 'damaged')) return true;
    for (const storage of storageAliases(volume.slice(0, volume.indexOf(':')), storages)) {
      const local = records().storages.find(({ name, node }) => name === storage && node === task.node);
      await stored.add({
        vmid,
        storage,
        node: local?.node ?? '',
        name: backupNameOf(volume),
        result,
        atMs: task.endMs,
      });
    }
    return true;
  }
}

function hasSucceeded({ status }: ClusterTask): boolean {
  return /^(?:OK$|WARNINGS)/.test(status ?? '');
}
