import type { NetBoxKind } from './kinds.ts';
import type { Matching } from './matching.ts';
import type { Change } from './plan.ts';
import { fieldOf, isMarked, type PresentObject, type PresentObjects, tagsOf, textOf } from './present.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** Parts that can be left over, children first, and what names their owner. */
const parts = {
  ipAddress: { owner: 'assigned_object_id', reason: 'the guest no longer reports it' },
  disk: { owner: 'virtual_machine', reason: 'is no longer in the configuration of the guest' },
  vmInterface: { owner: 'virtual_machine', reason: 'is no longer in the configuration of the guest' },
} as const satisfies Partial<Record<NetBoxKind, { readonly owner: string; readonly reason: string }>>;

/**
 * Parts of guests that we made and that Proxmox has no more. Only where the whole of what there should be is known, and
 * nothing that people added would go with them.
 */
export function findLeftovers(wanted: WantedObjects, present: PresentObjects, matching: Matching): Change[] {
  const removals: Change[] = [];
  for (const kind of ['ipAddress', 'disk', 'vmInterface'] as const) {
    const { owner: ownerField, reason } = parts[kind];
    for (const object of present.all(kind)) {
      if (!isMarked(object) || matching.keyOf(kind, object.id) !== null) continue;
      const owner = ownerOf(kind, Number(fieldOf(object, ownerField)), object, wanted, matching);
      if (owner === null || !owner.whole.includes(kind)) continue;
      if (isPeoplesToo(kind, object, present)) continue;
      const name = kind === 'ipAddress' ? textOf(object, 'address') : textOf(object, 'name');
      removals.push({
        action: 'remove',
        kind,
        key: `${kind}#${object.id}`,
        id: object.id,
        cluster: owner.cluster,
        subject: wanted.subjectOf(owner.key),
        label: kind === 'ipAddress' ? `${name} on ${owner.label}` : `${owner.label} ${name}`,
        reason,
        fields: [],
      });
    }
  }
  return removals;
}

function ownerOf(
  kind: keyof typeof parts,
  id: number,
  object: PresentObject,
  wanted: WantedObjects,
  matching: Matching,
): WantedObject | null {
  if (kind === 'ipAddress' && fieldOf(object, 'assigned_object_type') !== 'virtualization.vminterface')
    return null;
  const key = matching.keyOf(kind === 'ipAddress' ? 'vmInterface' : 'vm', id);
  return key === null ? null : (wanted.get(key) ?? null);
}

/** Whether people wrote something on the object, or put something of theirs on it. */
function isPeoplesToo(kind: keyof typeof parts, object: PresentObject, present: PresentObjects): boolean {
  if (tagsOf(object).length > 1) return true;
  if (kind === 'disk') return false;
  if (kind === 'ipAddress')
    return (
      ['description', 'comments'].some((field) => textOf(object, field) !== '') ||
      ['role', 'tenant', 'vrf', 'nat_inside', 'nat_outside'].some((field) =>
        [fieldOf(object, field)].flat().some((value) => value !== null && value !== ''),
      )
    );
  // NetBox deletes the addresses of an interface with it.
  const ours = present
    .all('ipAddress')
    .filter(
      (address) =>
        fieldOf(address, 'assigned_object_type') === 'virtualization.vminterface' &&
        fieldOf(address, 'assigned_object_id') === object.id &&
        isMarked(address) &&
        !isPeoplesToo('ipAddress', address, present),
    );
  const count = fieldOf(object, 'count_ipaddresses');
  return typeof count !== 'number' || count > ours.length;
}
