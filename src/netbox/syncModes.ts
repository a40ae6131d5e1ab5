import { isRef } from './desired/desired.ts';
import type { NetBoxKind } from './kinds.ts';
import type { Change, NetBoxPlan } from './reconcile/plan.ts';
import { withDependencies } from './selection.ts';
import type { SyncModes } from './settings.ts';

/** Applies the NetBox plugin's sync modes, which disable kinds of objects or protect the existing ones. */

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

const guestKinds: readonly NetBoxKind[] = ['vm', 'disk', 'cloudInit'];
const nicKindsByMode = {
  sync_mode_vm_interface: ['vmInterface'],
  sync_mode_mac: ['macAddress'],
  sync_mode_ip_address: ['ipAddress'],
} as const;

/** The kinds that each mode governs. A guest's sync state is not among them, because the plugin's buttons need its node. */
const kindsByMode: Readonly<
  Record<'cluster' | 'node' | 'vm' | 'template', Readonly<Record<string, readonly NetBoxKind[]>>>
> = {
  cluster: {
    sync_mode_cluster: ['cluster', 'pluginCluster', 'clusterState'],
    sync_mode_storage: ['pluginStorage'],
  },
  node: { sync_mode_node: ['device', 'deviceInterface', 'ipAddress', 'pluginNode', 'deviceState'] },
  vm: { sync_mode_vm: guestKinds, ...nicKindsByMode },
  template: { sync_mode_vm_template: guestKinds, ...nicKindsByMode },
};

/** Whether a mode forbids changing and deleting existing objects. */
export function isProtectiveMode(mode: string | undefined): boolean {
  return mode === 'bootstrap_only' || mode === 'disabled';
}

/** Returns the kinds of objects of a cluster, node or guest that must stay as they are once they exist. */
export function protectedKinds(subject: keyof typeof kindsByMode, modes: SyncModes): NetBoxKind[] {
  return Object.entries(kindsByMode[subject]).flatMap(([name, kinds]) =>
    isProtectiveMode(modes[name]) ? kinds : [],
  );
}

/**
 * Removes the disabled changes from a plan, along with references to objects that are then not created, and the tags
 * and types that only those changes need.
 *
 * @param modesOf returns the modes of a cluster
 * @param templates keys of the VMs (`vm:prod/900`) that are templates
 */
export function withoutDisabledModes(
  plan: NetBoxPlan,
  modesOf: (cluster: string) => SyncModes,
  templates: ReadonlySet<string>,
): NetBoxPlan {
  const skipped = new Set(
    plan.changes.filter(
      (change) => change.cluster !== null && isModeDisabled(change, modesOf(change.cluster), templates),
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
  modes: SyncModes,
  templates: ReadonlySet<string>,
): boolean {
  const isDisabled = (name: string): boolean => modes[name] === 'disabled';
  if (subject?.startsWith('device:') === true)
    return ['sync_mode_node', 'sync_mode_cluster'].some(isDisabled);
  if (subject?.startsWith('vm:') !== true) return isDisabled(modesByRecordKind[kind] ?? '');
  const guestMode = templates.has(subject) ? 'sync_mode_vm_template' : 'sync_mode_vm';
  return [guestMode, ...(modesByPartKind[kind] ?? [])].some(isDisabled);
}
