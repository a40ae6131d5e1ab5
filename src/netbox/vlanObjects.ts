import { markTag } from './sharedObjects.ts';
import { atFirst, fact, type Ref, type WantedField, type WantedObjects } from './wanted.ts';

/** A cluster, as far as its VLANs depend on it. */
export interface VlanPlace {
  readonly key: string;
  readonly ref: Ref;
  readonly site: Ref;
  /** What it and all in it are made with: their tenant. */
  readonly owner: Readonly<Record<string, WantedField>>;
}

/** Wants the VLAN of an interface; returns the field that names it, or none for an interface without a tag. */
export function addVlan(
  vid: number | null,
  place: VlanPlace,
  objects: WantedObjects,
): Readonly<Record<string, WantedField>> {
  if (vid === null) return {};
  const vlan = objects.add({
    kind: 'vlan',
    key: `vlan:${place.key}/${vid}`,
    cluster: place.key,
    parent: place.ref.ref,
    label: `VLAN ${vid}`,
    isSupport: true,
    tags: [markTag],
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
