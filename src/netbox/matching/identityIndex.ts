import { isRecord } from '../../base/parseJson.ts';
import { mostGuestsMatch } from '../../contract/model/clusterFingerprint.ts';
import {
  type ActualObject,
  type ActualObjects,
  fieldOf,
  hasSyncTag,
  sourceInfoOf,
  textOf,
} from '../actual.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import { vmidField } from '../desired/sharedObjects.ts';
import { MultiMap } from '../multiMap.ts';

/** Maps NetBox objects to the Proxmox objects that they represent. */

/** The kinds whose NetBox objects store which Proxmox object they represent. */
export const trackedKinds = ['cluster', 'device', 'vm'] as const;
export type TrackedKind = (typeof trackedKinds)[number];

/** Appended to the source ID of an object that another one has replaced in Proxmox: `lab/110 (replaced)`. */
export const replacedSuffix = ' (replaced)';

/** Whether an object is marked as replaced. */
export function isReplaced(object: ActualObject): boolean {
  return sourceInfoOf(object)?.id.endsWith(replacedSuffix) === true;
}

/** Returns the last part of a source ID: a node's name, a guest's VMID or a cluster's key. */
export function localName(id: string): string {
  return id.slice(id.lastIndexOf('/') + 1).replace(replacedSuffix, '');
}

/** Maps NetBox objects to Proxmox objects, using the links stored by the sync, by another plugin backend or by users. */
export class IdentityIndex {
  readonly #actual: ActualObjects;
  readonly #desired: DesiredObjects;
  readonly #tracked = new MultiMap<string, ActualObject>();
  /** Local names by kind and ID. */
  readonly #names = new Map<string, string>();
  /** Devices and VMs by kind, NetBox cluster ID and local name. */
  readonly #members = new MultiMap<string, ActualObject>();

  constructor(desired: DesiredObjects, actual: ActualObjects) {
    this.#actual = actual;
    this.#desired = desired;
    const syncStateNames = new Map([
      ...namesInSyncStates('deviceState', 'device', 'proxmox_node_name', actual),
      ...namesInSyncStates('vmState', 'virtual_machine', 'proxmox_vm_id', actual),
    ]);
    for (const kind of trackedKinds)
      for (const object of actual.all(kind)) {
        const id = sourceInfoOf(object)?.id;
        if (id !== undefined) this.#tracked.add(`${kind}:${id}`, object);
        const name =
          id === undefined
            ? (syncStateNames.get(`${kind}:${object.id}`) ??
              (hasSyncTag(object) ? legacyVmidOf(object) : undefined))
            : localName(id);
        if (name === undefined) continue;
        this.#names.set(`${kind}:${object.id}`, name);
        const memberKey = `${kind}:${String(fieldOf(object, 'cluster'))}/${name}`;
        if (!isReplaced(object)) this.#members.add(memberKey, object);
      }
  }

  /** Returns the objects whose source info has this key, oldest first. */
  tracked(key: string): readonly ActualObject[] {
    return this.#tracked.get(key);
  }

  /**
   * Returns the devices or VMs with this local name in a NetBox cluster, regardless of which backend or configuration
   * synced them.
   */
  members(kind: TrackedKind, clusterId: number, name: string): readonly ActualObject[] {
    return this.#members.get(`${kind}:${clusterId}/${name}`);
  }

  /** Returns an object's {@link localName}, or `null` if none is stored. */
  nameOf(object: ActualObject): string | null {
    return this.#names.get(`${object.kind}:${object.id}`) ?? null;
  }

  /** Returns the cluster or device that a plugin record links to. Users can set these links too. */
  findLinked({ kind, sourceInfo }: DesiredObject): ActualObject | undefined {
    if (kind !== 'cluster' && kind !== 'device') return undefined;
    const id = linkedId(kind, sourceInfo?.id ?? '', this.#desired, this.#actual);
    return id === null ? undefined : this.#actual.get(kind, id);
  }

  /**
   * Whether a NetBox cluster that was synced under another key may be this cluster, because most of its guests match.
   * The key may have been renamed, or may come from another configuration.
   */
  mayBeSameCluster(cluster: DesiredObject, object: ActualObject): boolean {
    const actualGuests = this.#actual
      .all('vm')
      .filter((vm) => fieldOf(vm, 'cluster') === object.id)
      .map((vm) => ({ vmid: Number(this.nameOf(vm)), name: sourceInfoOf(vm)?.name ?? textOf(vm, 'name') }));
    const desiredGuests = this.#desired
      .listByKind('vm')
      .filter((vm) => vm.cluster === cluster.cluster)
      .map(({ sourceInfo, customFields }) => ({
        vmid: Number(customFields[vmidField]),
        name: sourceInfo?.name ?? '',
      }));
    return mostGuestsMatch(desiredGuests, actualGuests);
  }
}

/** Returns the ID of the object that a plugin record links to this cluster or node, or `null` if there is no link. */
export function linkedId(
  kind: 'cluster' | 'device',
  id: string,
  desired: DesiredObjects,
  actual: ActualObjects,
): number | null {
  const recordKind = kind === 'cluster' ? 'pluginCluster' : 'pluginNode';
  const fields = desired.get(`${recordKind}:${id}`)?.fields;
  if (fields === undefined) return null;
  const record = actual
    .all(recordKind)
    .find((row) => ['endpoint', 'name'].every((field) => fieldOf(row, field) === fields[field]?.value));
  const link =
    record === undefined ? null : fieldOf(record, kind === 'cluster' ? 'netbox_cluster' : 'netbox_device');
  return typeof link === 'number' ? link : null;
}

/** Returns the local names in the plugin's sync states, keyed by the kind and ID of their owner. */
function namesInSyncStates(
  kind: 'deviceState' | 'vmState',
  owner: 'device' | 'virtual_machine',
  field: string,
  actual: ActualObjects,
): [string, string][] {
  const ownerKind = owner === 'device' ? 'device' : 'vm';
  return actual.all(kind).flatMap((state): [string, string][] => {
    const name = String(fieldOf(state, field) ?? '');
    return name === '' ? [] : [[`${ownerKind}:${String(fieldOf(state, owner))}`, name]];
  });
}

/** Returns the VMID that earlier versions of the plugin stored in a custom field of the VM. */
function legacyVmidOf({ row }: ActualObject): string | undefined {
  const vmid = isRecord(row.custom_fields) ? row.custom_fields[vmidField] : null;
  return typeof vmid === 'number' ? String(vmid) : undefined;
}
