import { cephMonitorFailure, cephOsdFailure } from './cephFailures.ts';
import { groupMigration } from './groupMigration.ts';
import { networkPartition } from './networkPartition.ts';
import { nodeFailure } from './nodeFailure.ts';
import { outOfMemory } from './outOfMemory.ts';
import { rollingReboot } from './rollingReboot.ts';
import { ruleConflict } from './ruleConflict.ts';
import type { Scenario } from './scenario.ts';
import { backupFailure, diskFailure, replicationFailure } from './storageFailures.ts';

/** All scenarios, in the order in which they are offered. */
export const scenarios: readonly Scenario[] = [
  nodeFailure,
  networkPartition,
  rollingReboot,
  ruleConflict,
  groupMigration,
  backupFailure,
  replicationFailure,
  diskFailure,
  outOfMemory,
  cephOsdFailure,
  cephMonitorFailure,
];
