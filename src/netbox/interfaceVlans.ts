import { ownsField, recordedOwnership } from './ownership.ts';
import type { Ownership } from './ownershipRecord.ts';
import { fieldOf, isRecord, memoryOf, type PresentObject, type PresentObjects, textOf } from './present.ts';
import type { SubjectMatching } from './subjectMatching.ts';
import { fact, isRef, owned, type Ref, type WantedObject, type WantedObjects, whereEmpty } from './wanted.ts';

/** Kinds of interfaces, with the field that names their owner and the kind of that. */
const interfaceKinds = [
  ['vmInterface', 'virtual_machine', 'vm'],
  ['deviceInterface', 'device', 'device'],
] as const;

/** Key of the VLAN that an interface is to be in, with its number; `null` for none. */
export function wantedVlan(
  card: WantedObject,
  wanted: WantedObjects,
): { readonly ref: Ref; readonly vid: number } | null {
  const ref = card.fields.untagged_vlan?.value;
  return isRef(ref) ? { ref, vid: Number(wanted.get(ref.ref)?.fields.vid?.value) } : null;
}

/** Number of the VLAN that an interface has in NetBox; `null` for none. */
export function vidOf(card: PresentObject | null): unknown {
  const vlan = card?.row.untagged_vlan;
  return isRecord(vlan) ? vlan.vid : null;
}

/** Numbers of the VLANs that are to be looked for: none as long as every interface is in one of the wanted number. */
export function vidsToLookFor(
  wanted: WantedObjects,
  present: PresentObjects,
  subjects: SubjectMatching,
): number[] {
  const vids = new Set(wanted.ofKind('vlan').map(({ fields }) => Number(fields.vid?.value)));
  const isDue = interfaceKinds.some(([kind, field, ownerKind]) => {
    const standing = new Set(
      present.all(kind).map((card) => {
        const owner = present.get(ownerKind, Number(fieldOf(card, field)));
        const id = owner === undefined ? '' : memoryOf(owner)?.id;
        const match = subjects.of(`${ownerKind}:${id}`);
        const name = recordedOwnership(card)?.part ?? textOf(card, 'name');
        return match.state === 'found' && match.object === owner
          ? `${kind}:${id}/${name} ${vidOf(card)}`
          : '';
      }),
    );
    return wanted.ofKind(kind).some((card) => {
      const vlan = wantedVlan(card, wanted);
      return vlan !== null && !standing.has(`${card.key} ${vlan.vid}`);
    });
  });
  return isDue ? [...vids] : [];
}

/** An interface in a VLAN. A mode that a user chose stays, because NetBox drops tagged VLANs with it. */
export function inVlan(card: WantedObject, vlan: Ref): WantedObject {
  return { ...card, fields: { ...card.fields, mode: whereEmpty('access'), untagged_vlan: fact(vlan) } };
}

/** An interface whose VLAN is left as it is. */
export function withoutVlan(card: WantedObject): WantedObject {
  const { untagged_vlan: _vlan, ...fields } = card.fields;
  return { ...card, fields };
}

/** An interface that has no tag in Proxmox. It leaves a VLAN that it had from there, and stays in one that people put it in. */
export function untagged(card: WantedObject, found: PresentObject, ownership: Ownership): WantedObject {
  if (!ownsField(ownership, found, 'untagged_vlan')) return card;
  return { ...card, fields: { ...card.fields, mode: owned(null), untagged_vlan: owned(null) } };
}
