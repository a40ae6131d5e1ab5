/** Rules about disks that alarms use. They are apart from the schemas, which the extension must not load at activation. */

import type { DiskHealth, FlaggedDisk } from './diskHealth.ts';

/** Returns the part of an alarm's ID that identifies a disk. */
export function alarmKeyOf({ alarmKey, path }: FlaggedDisk): string {
  return alarmKey ?? path;
}

/** Whether the first read of a node's ZFS pools has yet to end. */
export function arePoolsPending(health: DiskHealth | null | undefined): boolean {
  return health?.zfsPools == null && !health?.readErrors.some(({ part }) => part === 'zfsPools');
}
