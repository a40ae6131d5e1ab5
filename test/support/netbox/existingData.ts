import assert from 'node:assert/strict';
import type { FleetSource, GuestNic } from '../../../src/netbox/source.ts';
import { partsOf, type SyncResult, type UpdateOptions, update } from './netboxFleet.ts';
import type { Row } from './netboxRow.ts';
import type { NetBoxUnderTest } from './netboxUnderTest.ts';

/** Helpers for tests that sync into a NetBox that already contains data. */

export const paths = {
  vms: '/virtualization/virtual-machines/',
  interfaces: '/virtualization/interfaces/',
  disks: '/virtualization/virtual-disks/',
  clusters: '/virtualization/clusters/',
  addresses: '/ipam/ip-addresses/',
  services: '/ipam/services/',
  journal: '/extras/journal-entries/',
  macs: '/dcim/mac-addresses/',
  devices: '/dcim/devices/',
  tags: '/extras/tags/',
  tenants: '/tenancy/tenants/',
  customFields: '/extras/custom-fields/',
} as const;

/** Converts a field to the form in which it is written: the ID of a relation, or the value of a choice. */
export function writtenValue(value: unknown): unknown {
  return (value as Row | null)?.value ?? (value as Row | null)?.id ?? value;
}

/** The fields that assign a MAC or IP address to a VM interface. */
export function assignedToInterface(interfaceId: unknown): Row {
  return { assigned_object_type: 'virtualization.vminterface', assigned_object_id: interfaceId };
}

/** Returns the default interface of a guest with the given addresses. */
export function nicWith(vmid: number, ...addresses: string[]): GuestNic[] {
  return partsOf(vmid).nics.map((nic) => ({ ...nic, addresses }));
}

/** Runs an update that must not fail, and checks that a second one writes nothing. Returns the first. */
export async function syncAndAssertIdempotent(
  netbox: NetBoxUnderTest,
  fleet: FleetSource,
  options: UpdateOptions = {},
): Promise<SyncResult> {
  const first = await update(netbox, fleet, options);
  assert.deepEqual(
    first.outcome?.failed.map(({ change, message }) => `${change.label}: ${message}`),
    [],
  );
  assert.deepEqual(first.plan.problems, []);
  const { adopt: _adopt, adoptMappings: _answers, sweep: _sweep, ...persistentOptions } = options;
  const { plan, requestCounts: sent } = await update(netbox, fleet, persistentOptions);
  assert.deepEqual([plan.changes.map(({ key, fields }) => [key, fields]), sent.writes], [[], 0]);
  return first;
}

/**
 * Returns the labels of the objects that have notes in a plan. Omits the cluster, which gets a note about its missing
 * endpoint if the plugin is installed.
 */
export function noteLabels({ notes }: SyncResult['plan']): string[] {
  return notes.map(({ label }) => label).filter((label) => label !== 'prod');
}

/** The row with an ID; `undefined` when it was deleted. */
export async function rowOf(netbox: NetBoxUnderTest, path: string, id: unknown): Promise<Row | undefined> {
  return (await netbox.all(path)).find((row) => row.id === id);
}

/** Returns the given fields of a row, in the form in which they are written. */
export async function valuesOf(
  netbox: NetBoxUnderTest,
  path: string,
  id: unknown,
  ...names: string[]
): Promise<unknown[]> {
  const row = (await rowOf(netbox, path, id)) ?? assert.fail(`${path} has no object ${id}`);
  return names.map((name) => writtenValue(row[name]));
}

/** Creates an object that has only a name and a slug, unless it exists. */
export async function putNamed(netbox: NetBoxUnderTest, path: string, name: string): Promise<number> {
  const existing = (await netbox.all(path)).find((row) => row.name === name);
  return existing === undefined ? netbox.put(path, { name, slug: name.toLowerCase() }) : Number(existing.id);
}

/** Creates a device in a site. */
export async function putDevice(
  netbox: NetBoxUnderTest,
  name: string,
  site: string,
  fields: Row = {},
): Promise<number> {
  const manufacturer = await putNamed(netbox, '/dcim/manufacturers/', 'Dell');
  const type = (await netbox.all('/dcim/device-types/')).find(({ slug }) => slug === 'r650')?.id;
  return netbox.put(paths.devices, {
    name,
    site: await putNamed(netbox, '/dcim/sites/', site),
    device_type:
      type ?? (await netbox.put('/dcim/device-types/', { model: 'R650', slug: 'r650', manufacturer })),
    role: await putNamed(netbox, '/dcim/device-roles/', 'Server'),
    ...fields,
  });
}

export async function putCluster(netbox: NetBoxUnderTest, name: string, fields: Row = {}): Promise<number> {
  return netbox.put(paths.clusters, {
    name,
    type: await putNamed(netbox, '/virtualization/cluster-types/', 'KVM'),
    ...fields,
  });
}

/** Merges several single-cluster fleets. */
export function mergeFleets(...fleets: readonly FleetSource[]): FleetSource {
  const [first = assert.fail('no fleet')] = fleets;
  return {
    ...first,
    records: {
      ...first.records,
      clusters: fleets.flatMap(({ records }) => records.clusters),
      nodes: fleets.flatMap(({ records }) => records.nodes),
      guests: fleets.flatMap(({ records }) => records.guests),
    },
    guests: new Map(fleets.flatMap(({ guests }) => [...guests])),
    nodes: new Map(fleets.flatMap(({ nodes }) => [...nodes])),
  };
}
