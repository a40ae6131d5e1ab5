import type { FailedBackup } from './failedBackup.ts';

/** A failed thaw is no failed backup, but the cluster's record has one list for both. Only this file knows its format. */

/** A backup task that may have left the file systems of some VMs frozen. */
export interface FailedThaw
  extends Pick<FailedBackup, 'upid' | 'node' | 'vmid' | 'endMs' | 'status' | 'storage' | 'warnings'> {
  readonly unthawedVmids: number[];
}

interface ClusterFailures {
  readonly failedBackups: readonly FailedBackup[] | null;
}

/** Returns the `failedBackups` of a cluster's record. */
export function withFailedThaws(
  backups: readonly FailedBackup[],
  thaws: readonly FailedThaw[],
): FailedBackup[] {
  const entries = [...backups];
  for (const thaw of thaws) {
    const position = entries.findLastIndex(({ endMs }) => endMs <= thaw.endMs) + 1;
    entries.splice(position, 0, { ...thaw, hasFailed: false, guests: null, isUpperBound: false });
  }
  return entries;
}

/** Returns the failed thaws in a cluster's record. */
export function failedThawsOf(cluster: ClusterFailures | undefined): FailedThaw[] {
  return cluster?.failedBackups?.filter(isFailedThaw) ?? [];
}

/** Returns the backups in a cluster's record that failed or had warnings. */
export function failedBackupsOf({ failedBackups }: ClusterFailures): FailedBackup[] {
  return failedBackups?.filter((entry) => !isFailedThaw(entry)) ?? [];
}

/** Returns the VMs that may still be frozen after a failed thaw. */
export function unthawedVmidsOf(cluster: ClusterFailures | undefined): number[] {
  return failedThawsOf(cluster).flatMap(({ unthawedVmids }) => unthawedVmids);
}

function isFailedThaw(entry: FailedBackup): entry is FailedBackup & FailedThaw {
  return entry.unthawedVmids !== undefined;
}
