import { type StageQuery, syncModes } from '../../../contract/plugin/stageRoutes.ts';
import type { NetBoxKind } from '../../../netbox/kinds.ts';
import type { Change } from '../../../netbox/plan.ts';
import { isRef } from '../../../netbox/wanted.ts';

/** Parts of guests by what switches them off, each with what belongs to it. */
const modesOfParts: Partial<Record<NetBoxKind, readonly string[]>> = {
  vmInterface: ['sync_mode_vm_interface'],
  macAddress: ['sync_mode_vm_interface', 'sync_mode_mac'],
  ipAddress: ['sync_mode_vm_interface', 'sync_mode_ip_address'],
};

/** Records of a cluster. The cluster itself is written in any case: NetBox takes no machine without a place. */
const modesOfRecords: Partial<Record<NetBoxKind, string>> = {
  pluginCluster: 'sync_mode_cluster',
  clusterState: 'sync_mode_cluster',
  pluginStorage: 'sync_mode_storage',
};

/** What people have switched off in the plugin, by the names of its parameters. */
export function switchedOff(query: StageQuery): string[] {
  return Object.keys(syncModes.shape).filter((name) => query[name as keyof StageQuery] === 'disabled');
}

/**
 * The changes without what is switched off, and without the fields that name an object which is not made then.
 *
 * @param templates keys of the machines (`vm:prod/900`) that are templates
 */
export function withoutSwitchedOff(
  changes: readonly Change[],
  off: readonly string[],
  templates: ReadonlySet<string>,
): Change[] {
  const isOff = (change: Change): boolean => isSwitchedOff(change, off, templates);
  const unmade = new Set(
    changes.filter((change) => change.action === 'create' && isOff(change)).map(({ key }) => key),
  );
  return changes
    .filter((change) => !isOff(change))
    .map((change) => ({
      ...change,
      fields: change.fields.filter(({ after }) => !isRef(after) || !unmade.has(after.ref)),
    }));
}

function isSwitchedOff(
  { kind, subject }: Change,
  off: readonly string[],
  templates: ReadonlySet<string>,
): boolean {
  if (subject?.startsWith('device:') === true)
    return off.includes('sync_mode_node') || off.includes('sync_mode_cluster');
  if (subject?.startsWith('vm:') !== true) return off.includes(modesOfRecords[kind] ?? '');
  const whole = templates.has(subject) ? 'sync_mode_vm_template' : 'sync_mode_vm';
  return [whole, ...(modesOfParts[kind] ?? [])].some((name) => off.includes(name));
}
