import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, fieldOf, sourceInfoOf, textOf } from '../actual.ts';
import type { ObjectMatches } from '../matching/objectMatches.ts';
import { ownsField, recordedOwnership } from '../reconcile/ownership.ts';
import type { Ownership } from '../reconcile/ownershipRecord.ts';
import {
  authoritativeField,
  type DesiredObject,
  type DesiredObjects,
  fillIfEmptyField,
  isRef,
  ownedUntilEditedField,
  type Ref,
} from './desired.ts';

/** Compares and assigns the untagged VLANs of interfaces. */

/** Each interface kind with its owner field and the owner's kind. */
const interfaceKinds = [
  ['vmInterface', 'virtual_machine', 'vm'],
  ['deviceInterface', 'device', 'device'],
] as const;

/** Returns the desired VLAN of an interface, or `null` if it has none. */
export function desiredVlan(
  nic: DesiredObject,
  desired: DesiredObjects,
): { readonly ref: Ref; readonly vid: number } | null {
  const ref = nic.fields.untagged_vlan?.value;
  return isRef(ref) ? { ref, vid: Number(desired.get(ref.ref)?.fields.vid?.value) } : null;
}

/** Returns the VID of an interface's untagged VLAN in NetBox, or `null` if it has none. */
export function vidOf(nic: ActualObject | null): unknown {
  const vlan = nic?.row.untagged_vlan;
  return isRecord(vlan) ? vlan.vid : null;
}

/** Returns the VIDs to query. The list is empty if every interface already has its desired VID. */
export function vidsToQuery(
  desired: DesiredObjects,
  actual: ActualObjects,
  objectMatches: ObjectMatches,
): number[] {
  const vids = new Set(desired.listByKind('vlan').map(({ fields }) => Number(fields.vid?.value)));
  const isRequired = interfaceKinds.some(([kind, field, ownerKind]) => {
    const current = new Set(
      actual.all(kind).map((nic) => {
        const owner = actual.get(ownerKind, Number(fieldOf(nic, field)));
        const id = owner === undefined ? '' : sourceInfoOf(owner)?.id;
        const match = objectMatches.get(`${ownerKind}:${id}`);
        const name = recordedOwnership(nic)?.part ?? textOf(nic, 'name');
        return match.state === 'found' && match.object === owner ? `${kind}:${id}/${name} ${vidOf(nic)}` : '';
      }),
    );
    return desired.listByKind(kind).some((nic) => {
      const vlan = desiredVlan(nic, desired);
      return vlan !== null && !current.has(`${nic.key} ${vlan.vid}`);
    });
  });
  return isRequired ? [...vids] : [];
}

/**
 * Assigns an interface to a VLAN. A mode that a user chose is kept, because changing it makes NetBox drop the tagged
 * VLANs.
 */
export function withVlan(nic: DesiredObject, vlan: Ref): DesiredObject {
  return {
    ...nic,
    fields: { ...nic.fields, mode: fillIfEmptyField('access'), untagged_vlan: authoritativeField(vlan) },
  };
}

/** Returns the interface without its VLAN field, which leaves the value in NetBox unchanged. */
export function withoutVlan(nic: DesiredObject): DesiredObject {
  const { untagged_vlan: _vlan, ...fields } = nic.fields;
  return { ...nic, fields };
}

/** Clears the VLAN of an interface that has no tag in Proxmox, unless a user assigned that VLAN. */
export function withVlanCleared(
  nic: DesiredObject,
  actualNic: ActualObject,
  ownership: Ownership,
): DesiredObject {
  if (!ownsField(ownership, actualNic, 'untagged_vlan')) return nic;
  return {
    ...nic,
    fields: { ...nic.fields, mode: ownedUntilEditedField(null), untagged_vlan: ownedUntilEditedField(null) },
  };
}
