import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import { isRecord } from '../../../base/parseJson.ts';
import { isBlank } from '../../../netbox/reconcile/ownership.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { listRows, nullIfUnavailable, optionalNumber, optionalText } from '../../netbox/read/listRows.ts';
import { userReference } from './netboxUsers.ts';

/** Reads the changes and apply jobs of a netbox-branching branch. */

const choice = z.union([z.string(), z.object({ value: z.string() }).transform(({ value }) => value)]);
const snapshot = z.record(z.string(), z.unknown()).nullable().catch(null);

const changeSchema = z.object({
  branch: z.object({ id: z.number() }),
  object_type: z.string(),
  object_id: z.number(),
  action: choice,
  original_data: snapshot,
  modified_data: snapshot,
  /** The object in the main schema. It is not updated by or after the merge. */
  current_data: snapshot,
});
type ChangeRow = z.infer<typeof changeSchema>;

export const applyJobsPath = '/plugins/proxbox/apply-jobs/';

const applyJobSchema = z.object({
  id: z.number(),
  run_uuid: z.string(),
  branch_id: optionalNumber,
  branch_name: optionalText,
  user: userReference,
  state: choice,
  per_vm_results: z.record(z.string(), z.unknown()).catch({}),
});

/** The plugin's record of applying one merged branch. */
export type ApplyJob = z.infer<typeof applyJobSchema>;

/** NetBox's names of the object types that a branch can apply. */
export const objectTypes = {
  vm: 'virtualization.virtualmachine',
  disk: 'virtualization.virtualdisk',
  interface: 'virtualization.vminterface',
  address: 'ipam.ipaddress',
  mac: 'dcim.macaddress',
  intent: 'netbox_proxbox.proxmoxvmintent',
} as const;
type ObjectKind = keyof typeof objectTypes;

/** One object that a branch creates, updates or deletes. */
export interface ObjectChange {
  readonly type: string;
  readonly id: number;
  readonly action: string;
  /** The object's values in the branch, or before its deletion. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The changed fields. A custom field is named `custom_fields.name`. */
  readonly fields: readonly string[];
}

/** Fields that NetBox, the plugin or the sync maintains. */
const internalFieldPattern =
  /^(?:_.*|id|created|last_updated|\w+_count|intent_state|last_apply_run_id|custom_fields\.proxbox(?:_owned)?)$/;

/** The changes in a netbox-branching branch. NetBox keeps these rows after the merge. */
export class BranchChanges {
  readonly #rows: readonly ChangeRow[];

  constructor(rows: readonly ChangeRow[]) {
    this.#rows = rows;
  }

  /** Returns the IDs of the VMs for which the plugin sends a change with this operation. */
  vmIds(op: string): number[] {
    const matching = this.#rows.filter((row) => row.object_type === objectTypes.vm);
    // The plugin treats a change of a VM's intent alone as an update of the VM.
    const byIntent = this.#rows
      .filter((row) => op === 'update' && row.object_type === objectTypes.intent)
      .map(parentVmId)
      .filter((id) => id !== null)
      .filter((id) => !matching.some((row) => row.object_id === id));
    return [
      ...new Set([...matching.filter((row) => row.action === op).map((row) => row.object_id), ...byIntent]),
    ];
  }

  /** Returns the name that a VM had before the branch. */
  previousName(vmId: number): string | null {
    const name = this.vmVersions(vmId).before.name;
    return typeof name === 'string' ? name : null;
  }

  /** Returns a VM's fields before the branch, in it, and in the main schema. All are empty if it was not edited. */
  vmVersions(vmId: number): Readonly<Record<'before' | 'after' | 'main', Readonly<Record<string, unknown>>>> {
    const row = this.#find(objectTypes.vm, vmId);
    const before = row?.original_data ?? {};
    return { before, after: row?.modified_data ?? {}, main: row?.current_data ?? before };
  }

  /** Whether the branch gives a field of an object a new value. Creating the object counts, unless the field is empty. */
  isChanged(kind: ObjectKind, id: number, field: string): boolean {
    const row = this.#find(objectTypes[kind], id);
    return row !== undefined && changedFields(row).includes(field);
  }

  /** Returns the changes of a VM and of all objects that belong to it or to its interfaces. */
  listRelated(vmId: number, interfaceIds: readonly unknown[]): ObjectChange[] {
    const isRelated = (row: ChangeRow): boolean => {
      if (row.object_type === objectTypes.vm) return row.object_id === vmId;
      const isAddress = row.object_type === objectTypes.address || row.object_type === objectTypes.mac;
      return [row.original_data, row.modified_data].some(
        (data) =>
          data?.virtual_machine === vmId ||
          interfaceIds.includes(isAddress ? data?.assigned_object_id : data?.vm_interface),
      );
    };
    return this.#rows.filter(isRelated).map(toObjectChange);
  }

  /** Returns the changed disks and interfaces of the VMs for which the plugin sends no change. */
  listUnsent(): ObjectChange[] {
    const sent = new Set<unknown>(['create', 'update', 'delete'].flatMap((op) => this.vmIds(op)));
    return this.#rows
      .filter(({ object_type: type }) => type === objectTypes.disk || type === objectTypes.interface)
      .filter((row) => !sent.has(parentVmId(row)))
      .map(toObjectChange);
  }

  /** Returns the changed objects of one kind that belong to a VM. */
  listByVm(kind: ObjectKind, vmId: number): { readonly id: number; readonly action: string }[] {
    return this.#rows
      .filter((row) => row.object_type === objectTypes[kind] && parentVmId(row) === vmId)
      .map((row) => ({ id: row.object_id, action: row.action }));
  }

  #find(type: string, id: number): ChangeRow | undefined {
    return this.#rows.find((row) => row.object_type === type && row.object_id === id);
  }
}

function toObjectChange(row: ChangeRow): ObjectChange {
  return {
    type: row.object_type,
    id: row.object_id,
    action: row.action,
    values: row.modified_data ?? row.original_data ?? {},
    fields: changedFields(row),
  };
}

function changedFields(row: ChangeRow): string[] {
  if (row.modified_data === null) return [];
  const after = filledValues(row.modified_data);
  const before = filledValues(row.original_data);
  // Syncing a branch copies the main schema's values into it.
  const main = filledValues(row.current_data ?? row.original_data);
  return [...new Set([...after.keys(), ...before.keys()])].filter(
    (field) =>
      !internalFieldPattern.test(field) &&
      [before, main].every((values) => !deepEqual(values.get(field), after.get(field))),
  );
}

function filledValues(data: ChangeRow['original_data']): Map<string, unknown> {
  const { custom_fields: custom, ...fields } = data ?? {};
  const customEntries = Object.entries(isRecord(custom) ? custom : {}).map(
    ([name, value]) => [`custom_fields.${name}`, value] as const,
  );
  return new Map([...Object.entries(fields), ...customEntries].filter(([, value]) => !isBlank(value)));
}

function parentVmId({ original_data: before, modified_data: after }: ChangeRow): number | null {
  const id = (after ?? before)?.virtual_machine;
  return typeof id === 'number' ? id : null;
}

/** Reads the changes of a branch. Returns `null` if the token cannot view them. */
export async function readBranchChanges(
  client: NetBoxClient,
  branchId: number,
): Promise<BranchChanges | null> {
  const rows = await nullIfUnavailable(
    listRows(client, '/plugins/branching/changes/', changeSchema, [['branch_id', branchId]]),
  );
  return rows === null ? null : new BranchChanges(rows.filter(({ branch }) => branch.id === branchId));
}

/** Returns the schema ID under which a branch can be read, or `null` when it is not ready (for example, merged). */
export async function readBranchSchema(client: NetBoxClient, branchId: number): Promise<string | null> {
  const schema = z.object({ id: z.number(), schema_id: z.string(), status: choice });
  const rows = await listRows(client, '/plugins/branching/branches/', schema, [['id', branchId]]);
  return rows.find(({ id, status }) => id === branchId && status === 'ready')?.schema_id ?? null;
}

/** Reads the plugin's apply jobs for one run or one branch. Returns `null` if the token cannot view them. */
export async function readApplyJobs(
  client: NetBoxClient,
  field: 'run_uuid' | 'branch_id',
  value: string | number,
): Promise<ApplyJob[] | null> {
  const rows = await nullIfUnavailable(listRows(client, applyJobsPath, applyJobSchema, [[field, value]]));
  return rows?.filter((row) => row[field] === value) ?? null;
}
