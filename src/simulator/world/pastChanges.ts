import type { SimCluster } from './model.ts';

/** A change that a user made to a VM before the simulation began. */
export interface PastChange {
  readonly vmid: number;
  readonly user: string;
  readonly ageHours: number;
  /** The settings that were changed to their current values. */
  readonly keys: readonly string[];
}

/** Writes the lines for past changes to the cluster log. */
export function logPastChanges(cluster: SimCluster, changes: readonly PastChange[], nowMs: number): void {
  for (const { vmid, user, ageHours, keys } of changes) {
    const guest = cluster.guests.get(vmid);
    const node = cluster.store.guestNodes.get(vmid);
    if (guest === undefined || node === undefined) continue;
    const parameters = keys.toSorted().map((key) => `-${key} ${guest.config.get(key)}`);
    cluster.tasks.writeLog(
      { node, user },
      `update VM ${vmid}: ${parameters.join(' ')}`,
      nowMs - ageHours * 3_600_000,
    );
  }
}
