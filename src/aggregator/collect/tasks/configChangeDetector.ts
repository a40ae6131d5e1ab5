import { toClusterTasks } from '../../store/records/taskEvents.ts';

/** Detects from a cluster's task list which guest configurations may have changed. */

/** Proxmox task types that can change a guest's configuration. */
const configChangingTask =
  /^(?:qm|vz)(?:config|create|restore|clone|template|move|rollback|suspend|resume|delsnapshot)$|^(?:resize|move_volume|imgdel|importovf)$/;

/** Detects from successive task lists which guest configurations may have changed. */
export class ConfigChangeDetector {
  #finished: ReadonlySet<string> | null = null;

  /**
   * Processes rows of `/cluster/tasks`. The first list reports nothing, because its tasks ended before or around the
   * first configuration read.
   *
   * @returns the VMIDs for which such a task has finished since the previous list.
   */
  detect(rows: readonly unknown[]): number[] {
    const before = this.#finished;
    const finished = toClusterTasks(rows).filter(
      ({ endMs, type }) => endMs !== null && configChangingTask.test(type),
    );
    this.#finished = new Set(finished.map(({ upid }) => upid));
    if (before === null) return [];
    return finished.flatMap(({ upid, vmid }) => (before.has(upid) || vmid === null ? [] : [vmid]));
  }
}
