import {
  declarationOf,
  type GuestOperation,
  isGuestOperation,
} from '../../../../contract/operate/guest/guestOperations.ts';
import type { OperationName, OperationOptions } from '../../../../contract/operate/operations.ts';
import { addToBackupJob } from './definitions/addToBackupJob.ts';
import { awaitMove } from './definitions/awaitMove.ts';
import { backup } from './definitions/backup.ts';
import {
  disableReplication,
  enableReplication,
  scheduleReplication,
  syncReplication,
} from './definitions/changeReplication.ts';
import { clone } from './definitions/clone.ts';
import { configure } from './definitions/configure.ts';
import { createBackupJob } from './definitions/createBackupJob.ts';
import { downloadOperation } from './definitions/download.ts';
import { enableBackupJob } from './definitions/enableBackupJob.ts';
import { ensurePool } from './definitions/ensurePool.ts';
import { growDisk } from './definitions/growDisk.ts';
import {
  addToHa,
  changeHaResource,
  migrateWithHa,
  relocateWithHa,
  removeFromHa,
  setHaState,
} from './definitions/haResource.ts';
import { groupOperations, ruleOperations } from './definitions/haSections.ts';
import { armHa, disarmHa } from './definitions/haStack.ts';
import { enterMaintenance, leaveMaintenance } from './definitions/maintenance.ts';
import { migrate } from './definitions/migrate.ts';
import { moveDisk } from './definitions/moveDisk.ts';
import { rebootNode, shutDownNode, wakeNode } from './definitions/nodePower.ts';
import { reboot, resume, shutdown, start, stop, suspend } from './definitions/power.ts';
import { protectBackups } from './definitions/protectBackups.ts';
import { removeFromBackupJob, setBoot } from './definitions/recoverySteps.ts';
import { removeReplication, repairReplication } from './definitions/removeReplication.ts';
import { replicate } from './definitions/replicate.ts';
import { restore } from './definitions/restore.ts';
import { revert } from './definitions/revert.ts';
import { setPool } from './definitions/setPool.ts';
import { setRetention } from './definitions/setRetention.ts';
import { deleteSnapshot, snapshot } from './definitions/snapshots.ts';
import { startService } from './definitions/startService.ts';
import { testRestore } from './definitions/testRestore.ts';
import { unfreeze } from './definitions/unfreeze.ts';
import { guestOperation } from './guestOperation.ts';
import type { Operation } from './operation.ts';
import type { Subject } from './subject.ts';

/** Each implementation must accept the options of its declaration. A guest operation without one runs as declared. */
type Implementations = {
  readonly [Name in OperationName]: Pick<Operation<never, OperationOptions<Name>>, 'successMessage'>;
};

const implementations: Partial<Implementations> & Omit<Implementations, GuestOperation> = {
  start,
  resume,
  shutdown,
  reboot,
  stop,
  suspend,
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
  set_retention: setRetention,
  reboot_node: rebootNode,
  shut_down_node: shutDownNode,
  wake_node: wakeNode,
  add_to_ha: addToHa,
  remove_from_ha: removeFromHa,
  set_ha_state: setHaState,
  change_ha_resource: changeHaResource,
  migrate_with_ha: migrateWithHa,
  relocate_with_ha: relocateWithHa,
  arm_ha: armHa,
  disarm_ha: disarmHa,
  create_ha_group: groupOperations.create,
  change_ha_group: groupOperations.change,
  delete_ha_group: groupOperations.remove,
  create_ha_rule: ruleOperations.create,
  change_ha_rule: ruleOperations.change,
  delete_ha_rule: ruleOperations.remove,
  restore,
  configure,
  await_move: awaitMove,
  start_moved: start,
  unfreeze,
  set_boot: setBoot,
  remove_from_backup_job: removeFromBackupJob,
  enter_maintenance: enterMaintenance,
  leave_maintenance: leaveMaintenance,
  start_service: startService,
  test_restore: testRestore,
  ensure_pool: ensurePool,
  download_image: downloadOperation('download_image'),
  download_iso: downloadOperation('download_iso'),
  download_template: downloadOperation('download_template'),
};

/**
 * Returns the operation with this name. The cast is safe, because an
 * operation reads its own subject and its options were parsed with its own schema.
 */
export function operationByName(name: OperationName): Operation<Subject, unknown> {
  return (
    isGuestOperation(name)
      ? (implementations[name] ?? guestOperation(declarationOf(name)))
      : implementations[name]
  ) as Operation<Subject, unknown>;
}
