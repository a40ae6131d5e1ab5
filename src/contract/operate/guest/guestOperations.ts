import type { OptionsOf } from '../optionDeclarations.ts';
import { backup } from './backup.ts';
import { addToBackupJob, createBackupJob, enableBackupJob } from './backupJobs.ts';
import { clone } from './clone.ts';
import { growDisk } from './growDisk.ts';
import type { GuestOperationDeclaration } from './guestOperationDeclaration.ts';
import { migrate } from './migrate.ts';
import { moveDisk } from './moveDisk.ts';
import { reboot, reset, resume, shutdown, start, stop, suspend } from './power.ts';
import { protectBackups } from './protectBackups.ts';
import {
  disableReplication,
  enableReplication,
  removeReplication,
  repairReplication,
  replicate,
  scheduleReplication,
  syncReplication,
} from './replication.ts';
import { revert } from './revert.ts';
import { setPool } from './setPool.ts';
import { deleteSnapshot, snapshot } from './snapshots.ts';

/** All guest operations, keyed by their name in requests, in button order. */
export const guestOperations = {
  start,
  resume,
  shutdown,
  reboot,
  stop,
  suspend,
  reset,
  migrate,
  snapshot,
  delete_snapshot: deleteSnapshot,
  revert,
  set_pool: setPool,
  backup,
  clone,
  move_disk: moveDisk,
  grow_disk: growDisk,
  replicate,
  sync_replication: syncReplication,
  schedule_replication: scheduleReplication,
  enable_replication: enableReplication,
  disable_replication: disableReplication,
  repair_replication: repairReplication,
  remove_replication: removeReplication,
  add_to_backup_job: addToBackupJob,
  create_backup_job: createBackupJob,
  enable_backup_job: enableBackupJob,
  protect_backups: protectBackups,
} as const satisfies Readonly<Record<string, GuestOperationDeclaration>>;

export type GuestOperation = keyof typeof guestOperations;

export type GuestOperationOptions<Name extends GuestOperation> = OptionsOf<
  (typeof guestOperations)[Name]['options']
>;

export const guestOperationNames = Object.keys(guestOperations) as readonly GuestOperation[];

export function isGuestOperation(operation: string): operation is GuestOperation {
  return Object.hasOwn(guestOperations, operation);
}

/** Returns the declaration of an operation whose name is known only at run time. */
export function declarationOf(operation: GuestOperation): GuestOperationDeclaration {
  return guestOperations[operation];
}
