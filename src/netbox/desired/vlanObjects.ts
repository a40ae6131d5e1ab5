import {
  authoritativeField,
  createOnlyField,
  type DesiredField,
  type DesiredObjects,
  type Ref,
} from './desired.ts';
import { syncTag } from './sharedObjects.ts';

/** Builds the desired NetBox VLANs of interfaces. */

/** The properties of a cluster that its VLANs depend on. */
export interface VlanScope {
  readonly key: string;
  readonly ref: Ref;
  readonly site: Ref;
  /** The tenant field for new objects in the cluster. */
  readonly tenantField: Readonly<Record<string, DesiredField>>;
}

/** Adds the desired VLAN of an interface. Returns the field that refers to it, or no field for an untagged interface. */
export function addVlan(
  vid: number | null,
  scope: VlanScope,
  objects: DesiredObjects,
): Readonly<Record<string, DesiredField>> {
  if (vid === null) return {};
  const vlan = objects.add({
    kind: 'vlan',
    key: `vlan:${scope.key}/${vid}`,
    cluster: scope.key,
    parent: scope.ref.ref,
    label: `VLAN ${vid}`,
    isCreatedOnDemand: true,
    tags: [syncTag],
    tagUpdatePolicy: 'once',
    fields: {
      vid: createOnlyField(vid),
      name: createOnlyField(`VLAN ${vid}`),
      status: createOnlyField('active'),
      site: createOnlyField(scope.site),
      ...scope.tenantField,
    },
  });
  return { untagged_vlan: authoritativeField(vlan) };
}
