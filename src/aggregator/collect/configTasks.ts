import { toSeenTasks } from '../history/taskEvents.ts';

/** Proxmox task types that can change a guest's configuration. */
const changesConfig =
  /^(?:qm|vz)(?:config|create|restore|clone|template|move|rollback|suspend|resume|delsnapshot)$|^(?:resize|move_volume|imgdel|importovf)$/;

/** Detects from successive task lists which guest configurations may have changed. */
export class ConfigTasks {
  #ended: ReadonlySet<string> | null = null;

  /**
   * Processes rows of `/cluster/tasks`. The first list reports nothing, because its tasks ended before or around the
   * first configuration read.
   *
   * @returns the VMIDs for which such a task has finished since the previous list.
   */
  take(rows: readonly unknown[]): number[] {
    const before = this.#ended;
    const ended = toSeenTasks(rows).filter(({ endMs, type }) => endMs !== null && changesConfig.test(type));
    this.#ended = new Set(ended.map(({ upid }) => upid));
    if (before === null) return [];
    return ended.flatMap(({ upid, vmid }) => (before.has(upid) || vmid === null ? [] : [vmid]));
  }
}
