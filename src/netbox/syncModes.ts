import { type StageQuery, syncModes } from '../contract/plugin/stageRoutes.ts';
import { isRef } from './desired/desired.ts';
import type { NetBoxKind } from './kinds.ts';
import type { Change, NetBoxPlan } from './reconcile/plan.ts';
import { withDependencies } from './selection.ts';

/** Removes the changes that the NetBox plugin's sync modes disable from a plan. */

/** The sync modes that disable each kind of guest part, including the modes of its parent. */
const modesByPartKind: Partial<Record<NetBoxKind, readonly string[]>> = {
  vmInterface: ['sync_mode_vm_interface'],
  vmInterfaceState: ['sync_mode_vm_interface'],
  guestInterface: ['sync_mode_vm_interface'],
  guestAddress: ['sync_mode_vm_interface', 'sync_mode_ip_address'],
  diskState: ['sync_mode_storage'],
  macAddress: ['sync_mode_vm_interface', 'sync_mode_mac'],
  ipAddress: ['sync_mode_vm_interface', 'sync_mode_ip_address'],
};

/** The sync modes that disable a cluster's records. The cluster itself is always written, because VMs need it. */
const modesByRecordKind: Partial<Record<NetBoxKind, string>> = {
  pluginCluster: 'sync_mode_cluster',
  clusterState: 'sync_mode_cluster',
  pluginStorage: 'sync_mode_storage',
};

/** Returns the names of the sync modes that a request disables. */
export function disabledSyncModes(query: StageQuery): string[] {
  return Object.keys(syncModes.shape).filter((name) => query[name as keyof StageQuery] === 'disabled');
}

/**
 * Removes the disabled changes from a plan, along with references to objects that are then not created, and the tags
 * and types that only those changes need.
 *
 * @param disabledModesOf returns the disabled modes of a cluster
 * @param templates keys of the VMs (`vm:prod/900`) that are templates
 */
export function withoutDisabledModes(
  plan: NetBoxPlan,
  disabledModesOf: (cluster: string) => readonly string[],
  templates: ReadonlySet<string>,
): NetBoxPlan {
  const skipped = new Set(
    plan.changes.filter(
      (change) =>
        change.cluster !== null && isModeDisabled(change, disabledModesOf(change.cluster), templates),
    ),
  );
  if (skipped.size === 0) return plan;
  const skippedKeys = new Set([...skipped].filter(({ action }) => action === 'create').map(({ key }) => key));
  const rest = plan.changes
    .filter((change) => !skipped.has(change))
    .map((change) => ({
      ...change,
      fields: change.fields.filter(({ after }) => !isRef(after) || !skippedKeys.has(after.ref)),
    }))
    .filter(({ action, fields }) => action !== 'update' || fields.length > 0);
  const changes = withDependencies(
    rest,
    ({ action, cluster, kind }) => action !== 'create' || (cluster !== null && kind !== 'vlan'),
  );
  const addresses = new Set(changes.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
  return {
    ...plan,
    changes,
    primaryIpsToClear: plan.primaryIpsToClear.filter(({ addressId }) => addresses.has(addressId)),
  };
}

function isModeDisabled(
  { kind, subject }: Change,
  disabledModes: readonly string[],
  templates: ReadonlySet<string>,
): boolean {
  if (subject?.startsWith('device:') === true)
    return disabledModes.includes('sync_mode_node') || disabledModes.includes('sync_mode_cluster');
  if (subject?.startsWith('vm:') !== true) return disabledModes.includes(modesByRecordKind[kind] ?? '');
  const guestMode = templates.has(subject) ? 'sync_mode_vm_template' : 'sync_mode_vm';
  return [guestMode, ...(modesByPartKind[kind] ?? [])].some((name) => disabledModes.includes(name));
}
