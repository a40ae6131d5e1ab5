import type { NetBoxKind } from '../kinds.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import type { Change, DeletedVm, NetBoxPlan } from './plan.ts';

/** Adds the restoration of VMs that a merged NetBox branch deleted to a plan. */

/** The kinds that a restoration brings back, and the plugin's records that refer to them. */
const restoredKinds: readonly NetBoxKind[] = [
  'disk',
  'diskState',
  'vmInterface',
  'vmInterfaceState',
  'macAddress',
  'ipAddress',
  'guestInterface',
  'guestAddress',
];

/** A guest whose VM gets its data back. `id` is set if the VM exists, because an earlier run restored only a part. */
export interface Restoration extends Pick<Change, 'key' | 'id' | 'cluster' | 'label'> {
  readonly deletedVm: DeletedVm;
}

/** Returns a plan in which a new VM gets its former parts. The next sync compares these with Proxmox. */
export function withRestorations(plan: NetBoxPlan, restorations: readonly Restoration[]): NetBoxPlan {
  const created = new Map(
    restorations.flatMap(({ key, id, deletedVm }) => (id === null ? [[key, deletedVm]] : [])),
  );
  const reason = netboxChangeMessages.restored();
  const changes = plan.changes.flatMap((change): Change[] => {
    const deletedVm = created.get(change.subject ?? '');
    if (deletedVm === undefined) return [change];
    if (change.key !== change.subject) return restoredKinds.includes(change.kind) ? [] : [change];
    return [{ ...change, reason, deletedVm, fields: change.fields.filter(({ isDeferred }) => !isDeferred) }];
  });
  const resumed = restorations.flatMap((restoration): Change[] => {
    if (restoration.id === null) return [];
    const afterText = netboxChangeMessages.restoredObjects({ count: restoration.deletedVm.parts.length });
    const fields = [{ field: 'restored', before: null, after: null, afterText, isDeferred: false }];
    return [
      {
        ...restoration,
        action: 'update',
        kind: 'vm',
        key: `vm#${restoration.id}`,
        subject: restoration.key,
        reason,
        fields,
      },
    ];
  });
  const addresses = new Set(changes.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
  return {
    ...plan,
    changes: [...changes, ...resumed],
    primaryIpsToClear: plan.primaryIpsToClear.filter(({ addressId }) => addresses.has(addressId)),
  };
}
