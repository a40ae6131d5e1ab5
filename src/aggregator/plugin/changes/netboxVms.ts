import * as z from 'zod';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { parseRows } from '../../../contract/schemas/lenient.ts';
import { sourceInfoOf } from '../../../netbox/actual.ts';
import { recordedOwnership } from '../../../netbox/reconcile/ownership.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import {
  listRows,
  listRowsByIds,
  nullIfUnavailable,
  optionalNumber,
  optionalText,
  relationId,
} from '../../netbox/read/listRows.ts';
import { readMergedDeletionAuthors } from './deletionAuthors.ts';
import { readUserName, userReference } from './netboxUsers.ts';

/** Reads virtual machines and their links to Proxmox guests from NetBox. */

const vmsPath = '/virtualization/virtual-machines/';
export const syncStatesPath = '/plugins/proxbox/sync-state/virtual-machines/';

const namedObjectSchema = z
  .object({ id: z.number(), name: optionalText, slug: optionalText })
  .nullable()
  .catch(null);

const choiceSchema = z
  .object({ value: z.string() })
  .transform(({ value }) => value)
  .nullable()
  .catch(null);

const vmSchema = z.object({
  id: z.number(),
  name: z.string(),
  cluster: namedObjectSchema,
  device: namedObjectSchema,
  role: namedObjectSchema,
  virtual_machine_type: namedObjectSchema,
  status: choiceSchema,
  start_on_boot: choiceSchema,
  primary_ip4: relationId,
  primary_ip6: relationId,
  vcpus: optionalNumber,
  memory: optionalNumber,
  disk: optionalNumber,
  description: optionalText,
  tags: z.array(z.object({ name: z.string(), slug: optionalText })).catch([]),
  custom_fields: z.record(z.string(), z.unknown()).catch({}),
});

const syncStateSchema = z.object({
  id: z.number(),
  virtual_machine: relationId,
  endpoint: relationId,
  proxmox_vm_id: optionalNumber,
  proxmox_vm_type: optionalText,
  proxmox_vm_name: optionalText,
});

/** The guest that the sync recorded in a VM's hidden custom field. */
export interface SyncedGuest {
  /** Key of the cluster in the configuration that ran the sync. */
  readonly cluster: string;
  readonly vmid: number;
  readonly name: string;
  /** SMBIOS UUID; containers have none. */
  readonly uuid: string | undefined;
}

/** A NetBox VM with both of its links to a guest: the plugin's and the sync's. */
export interface NetBoxVm extends z.infer<typeof vmSchema> {
  /** The plugin's sync state, or `null` if the VM has none or the token cannot view it. */
  readonly state: z.infer<typeof syncStateSchema> | null;
  readonly synced: SyncedGuest | null;
}

/** Reads virtual machines by their NetBox IDs. IDs that the token cannot see are left out. */
export async function readVms(client: NetBoxClient, ids: readonly number[]): Promise<NetBoxVm[]> {
  const rows = await listRowsByIds(client, vmsPath, vmSchema, 'id', ids);
  return withGuestLinks(
    client,
    rows.filter(({ id }) => ids.includes(id)),
  );
}

/** Reads the virtual machines that have exactly this name, in any cluster. */
export async function readVmsNamed(client: NetBoxClient, name: string): Promise<NetBoxVm[]> {
  const rows = await listRows(client, vmsPath, vmSchema, [['name', name]]);
  return withGuestLinks(
    client,
    rows.filter((row) => row.name === name),
  );
}

/** Reads the virtual machines that the plugin's sync state links to this VMID, in any cluster. */
export async function readVmsWithVmid(client: NetBoxClient, vmid: number): Promise<NetBoxVm[]> {
  const states = await listRows(client, syncStatesPath, syncStateSchema, [['proxmox_vm_id', vmid]]);
  return readVms(
    client,
    states.flatMap((state) => (state.proxmox_vm_id === vmid ? (state.virtual_machine ?? []) : [])),
  );
}

const deletionRequestsPath = '/plugins/proxbox/deletion-requests/';

const deletionRequestSchema = z.object({
  id: z.number(),
  name: optionalText,
  state: optionalText,
  vmid: z.number(),
  node: z.string(),
  kind: z.string(),
  branch_id: optionalNumber,
  requested_by: userReference,
  authorizer: userReference,
  metadata_snapshot: z.object({ custom_field_data: z.unknown() }).nullable().catch(null),
});

/** A deletion request in NetBox, with its copy of the deleted VM. */
export interface NetBoxDeletionRequest {
  readonly name: string | null;
  /** `pending`, `approved`, `rejected`, `executing`, `succeeded` or `failed`. */
  readonly state: string | null;
  readonly synced: SyncedGuest | null;
  /** `null` if the user was deleted. */
  readonly requesterId: number | null;
  /** The user name, or `null` if NetBox does not reveal it. */
  readonly requester: string | null;
  /** The users who deleted the VM in its branch. */
  readonly authors: readonly string[];
  /** The user who approved or rejected the request. */
  readonly authorizerId: number | null;
  readonly authorizer: string | null;
}

/**
 * Reads a guest's deletion request, or returns `null` if the token sees none. A `null` ID selects the newest one. The
 * plugin's list ignores all filters.
 */
export async function readDeletionRequest(
  client: NetBoxClient,
  { vmid, node, kind }: { readonly vmid: number; readonly node: string; readonly kind: string },
  requestId: number | null,
): Promise<NetBoxDeletionRequest | null> {
  const rows = await nullIfUnavailable(
    requestId === null
      ? listRows(client, deletionRequestsPath, deletionRequestSchema)
      : client
          .get(`${deletionRequestsPath}${requestId}/`)
          .then((body) => parseRows(deletionRequestSchema, [body]).rows),
  );
  const [row] = (rows ?? [])
    .filter((candidate) => candidate.vmid === vmid && candidate.node === node && candidate.kind === kind)
    .sort((a, b) => b.id - a.id);
  return row === undefined
    ? null
    : {
        name: row.name,
        state: row.state,
        synced: syncedGuestOf(row.metadata_snapshot?.custom_field_data),
        requesterId: row.requested_by?.id ?? null,
        requester: await readUserName(client, row.requested_by, row.branch_id),
        authors: await readMergedDeletionAuthors(client, row.branch_id, [row.name]),
        authorizerId: row.authorizer?.id ?? null,
        authorizer: await readUserName(client, row.authorizer, row.branch_id),
      };
}

async function withGuestLinks(
  client: NetBoxClient,
  rows: readonly z.infer<typeof vmSchema>[],
): Promise<NetBoxVm[]> {
  const ids = rows.map(({ id }) => id);
  const states = await nullIfUnavailable(
    listRowsByIds(client, syncStatesPath, syncStateSchema, 'virtual_machine_id', ids),
  );
  return rows.map((row) => ({
    ...row,
    state: states?.find((state) => state.virtual_machine === row.id) ?? null,
    synced: syncedGuestOf(row.custom_fields),
  }));
}

/** Returns the guest that the sync recorded among a VM's custom fields. */
function syncedGuestOf(customFields: unknown): SyncedGuest | null {
  const vm = { kind: 'vm', id: 0, row: { custom_fields: customFields } } as const;
  const sourceInfo = sourceInfoOf(vm);
  const [, cluster, vmid] = /^(.+)\/(\d+)$/.exec(sourceInfo?.id ?? '') ?? [];
  return sourceInfo === null || cluster === undefined
    ? null
    : { cluster, vmid: Number(vmid), name: sourceInfo.name, uuid: recordedOwnership(vm)?.uuid };
}

/** Returns a VM's _Start on boot_, or `null` for _Last State_, which Proxmox does not have. */
export function startsOnBoot({ start_on_boot: value }: NetBoxVm): boolean | null {
  return value === 'on' || value === 'off' ? value === 'on' : null;
}

/** Returns the VMID that NetBox records for a VM. */
export function vmidOf({ state, synced }: NetBoxVm): number | null {
  return state?.proxmox_vm_id ?? synced?.vmid ?? null;
}

/** Returns the kind of guest by the same rule as the plugin: the sync state, then the VM's type, then its role. */
export function kindOf({ state, virtual_machine_type: type, role }: NetBoxVm): GuestKind {
  const recorded = state?.proxmox_vm_type?.toLowerCase();
  if (recorded === 'qemu' || recorded === 'lxc') return recorded;
  if (type?.slug?.includes('qemu') === true) return 'qemu';
  return /lxc|container/i.test([type?.slug, type?.name, role?.slug, role?.name].join()) ? 'lxc' : 'qemu';
}
