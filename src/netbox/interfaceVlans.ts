import { ownsField, recordedOwnership } from './ownership.ts';
import type { Ownership } from './ownershipRecord.ts';
import { fieldOf, isRecord, memoryOf, type ActualObject, type ActualObjects, textOf } from './present.ts';
import type { SubjectMatching } from './subjectMatching.ts';
import { fact, isRef, owned, type Ref, type DesiredObject, type DesiredObjects, whereEmpty } from './wanted.ts';

/** Each interface kind with its owner field and the owner's kind. */
const interfaceKinds = [
  ['vmInterface', 'virtual_machine', 'vm'],
  ['deviceInterface', 'device', 'device'],
] as const;

/** Returns the desired VLAN of an interface, or `null` if it has none. */
export function desiredVlan(
  card: DesiredObject,
  desired: DesiredObjects,
): { readonly ref: Ref; readonly vid: number } | null {
  const ref = card.fields.untagged_vlan?.value;
  return isRef(ref) ? { ref, vid: Number(desired.get(ref.ref)?.fields.vid?.value) } : null;
}

/** Returns the VID of an interface's untagged VLAN in NetBox, or `null` if it has none. */
export function vidOf(card: ActualObject | null): unknown {
  const vlan = card?.row.untagged_vlan;
  return isRecord(vlan) ? vlan.vid : null;
}

/** Returns the VIDs to query. The list is empty if every interface already has its desired VID. */
export function vidsToQuery(
  desired: DesiredObjects,
  actual: ActualObjects,
  subjects: SubjectMatching,
): number[] {
  const vids = new Set(desired.ofKind('vlan').map(({ fields }) => Number(fields.vid?.value)));
  const isDue = interfaceKinds.some(([kind, field, ownerKind]) => {
    const current = new Set(
      actual.all(kind).map((card) => {
        const owner = actual.get(ownerKind, Number(fieldOf(card, field)));
        const id = owner === undefined ? '' : memoryOf(owner)?.id;
        const match = subjects.of(`${ownerKind}:${id}`);
        const name = recordedOwnership(card)?.part ?? textOf(card, 'name');
        return match.state === 'found' && match.object === owner
          ? `${kind}:${id}/${name} ${vidOf(card)}`
          : '';
      }),
    );
    return desired.ofKind(kind).some((card) => {
      const vlan = desiredVlan(card, desired);
      return vlan !== null && !current.has(`${card.key} ${vlan.vid}`);
    });
  });
  return isDue ? [...vids] : [];
}

/**
 * Assigns an interface to a VLAN. A mode that a user chose is kept, because changing it makes NetBox drop the tagged
 * VLANs.
 */
export function inVlan(card: DesiredObject, vlan: Ref): DesiredObject {
  return { ...card, fields: { ...card.fields, mode: whereEmpty('access'), untagged_vlan: fact(vlan) } };
}

/** Returns the interface without its VLAN field, which leaves the value in NetBox unchanged. */
export function withoutVlan(card: DesiredObject): DesiredObject {
  const { untagged_vlan: _vlan, ...fields } = card.fields;
  return { ...card, fields };
}

/** Clears the VLAN of an interface that has no tag in Proxmox, unless a user assigned that VLAN. */
export function untagged(card: DesiredObject, found: ActualObject, ownership: Ownership): DesiredObject {
  if (!ownsField(ownership, found, 'untagged_vlan')) return card;
  return { ...card, fields: { ...card.fields, mode: owned(null), untagged_vlan: owned(null) } };
}
