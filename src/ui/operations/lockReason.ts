import { availabilityMessages } from './availabilityMessages.ts';

/** Explains the locks that Proxmox puts on guests. */

/** Explanations for the values of the `lock` setting in a guest's configuration. */
const reasons: Readonly<Record<string, () => string>> = {
  backup: availabilityMessages.lockBackup,
  clone: availabilityMessages.lockClone,
  create: availabilityMessages.lockCreate,
  migrate: availabilityMessages.lockMigrate,
  rollback: availabilityMessages.lockRollback,
  snapshot: availabilityMessages.lockSnapshot,
  'snapshot-delete': availabilityMessages.lockSnapshotDelete,
  suspending: availabilityMessages.lockSuspending,
  suspended: availabilityMessages.lockSuspended,
  disk: availabilityMessages.lockDisk,
  mounted: availabilityMessages.lockMounted,
  fstrim: availabilityMessages.lockTrim,
  destroyed: availabilityMessages.lockDestroyed,
};

/** Explains why a guest is locked. */
export function lockReason(lock: string): string {
  return reasons[lock]?.() ?? availabilityMessages.lockOther();
}
