import { syncTag } from './sharedObjects.ts';
import { atFirst, fact, type Ref, type DesiredField, type DesiredObjects } from './wanted.ts';

/** The properties of a cluster that its VLANs depend on. */
export interface VlanPlace {
  readonly key: string;
  readonly ref: Ref;
  readonly site: Ref;
  /** The tenant field for new objects in the cluster. */
  readonly owner: Readonly<Record<string, DesiredField>>;
}

/** Adds the desired VLAN of an interface. Returns the field that refers to it, or no field for an untagged interface. */
export function addVlan(
  vid: number | null,
  place: VlanPlace,
  objects: DesiredObjects,
): Readonly<Record<string, DesiredField>> {
  if (vid === null) return {};
  const vlan = objects.add({
    kind: 'vlan',
    key: `vlan:${place.key}/${vid}`,
    cluster: place.key,
    parent: place.ref.ref,
    label: `VLAN ${vid}`,
    isSupport: true,
    tags: [syncTag],
    tagUpkeep: 'once',
    fields: {
      vid: atFirst(vid),
      name: atFirst(`VLAN ${vid}`),
      status: atFirst('active'),
      site: atFirst(place.site),
      ...place.owner,
    },
  });
  return { untagged_vlan: fact(vlan) };
}
