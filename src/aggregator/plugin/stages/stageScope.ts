import { type StageName, stagePaths } from '../../../contract/plugin/stageRoutes.ts';
import type { NetBoxKind } from '../../../netbox/kinds.ts';
import type { Change } from '../../../netbox/reconcile/plan.ts';

/** Assigns the changes of a NetBox plan to the stages of the plugin's sync job. */

/** The stages in the order in which a job requests them. */
export const stageOrder = Object.keys(stagePaths) as readonly StageName[];

/** Objects of guests, by the stage that writes them. */
const guestStages: Partial<Record<NetBoxKind, StageName>> = {
  vm: 'virtual-machines',
  disk: 'vm-disks',
  vmInterface: 'vm-interfaces',
  macAddress: 'vm-interfaces',
  ipAddress: 'ip-addresses',
};

/** Objects of clusters and nodes, by the stage that writes them. */
const nodeStages: Partial<Record<NetBoxKind, StageName>> = {
  cluster: 'devices',
  device: 'devices',
  deviceInterface: 'network-interfaces',
  macAddress: 'network-interfaces',
  ipAddress: 'network-interfaces',
};

/** The plugin's own records, by the stage that writes them. */
const recordStages: Partial<Record<NetBoxKind, StageName>> = {
  pluginCluster: 'devices',
  clusterState: 'devices',
  pluginNode: 'devices',
  deviceState: 'devices',
  pluginStorage: 'storage',
  vmState: 'virtual-machines',
  cloudInit: 'virtual-machines',
  diskState: 'vm-disks',
  vmInterfaceState: 'vm-interfaces',
  guestInterface: 'vm-interfaces',
  guestAddress: 'ip-addresses',
  task: 'task-history',
  backup: 'vm-backups',
  snapshot: 'vm-snapshots',
  replication: 'replications',
  backupJob: 'backup-routines',
};

/** Returns the stage of a change, or `null` for a shared object that is written with the change that refers to it. */
export function stageOf({ action, kind, subject }: Change): StageName | null {
  if (kind === 'tag' && action === 'update') return 'virtual-machines';
  // Remove this record early, or it would block the removal of the address and its interface.
  if (kind === 'guestAddress' && action === 'remove') return 'vm-interfaces';
  const stages = subject?.startsWith('vm:') === true ? guestStages : nodeStages;
  return recordStages[kind] ?? stages[kind] ?? null;
}
