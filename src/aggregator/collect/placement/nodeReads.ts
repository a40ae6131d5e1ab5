import * as z from 'zod';
import { isOlderMachine, machineVersionOf } from '../../../base/machineVersion.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import {
  comparedCpuFeatures,
  type MappingKind,
  type NodeCapabilities,
  type NodeCpu,
  type NodeMapping,
} from '../../../contract/model/nodeCapabilities.ts';
import type { Replica } from '../../../contract/model/storage/replication.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { readReplicationStates } from '../../../pve/clusterRecords.ts';
import { parsePveRows, pveFlag, pveNumber, pveText } from '../../../pve/values.ts';

/**
 * Reads the bridges, CPUs, QEMU versions, storages and device mappings of nodes, for the background cache and for live checks. Each
 * function resolves to `null` if the request fails or the response is malformed.
 */

/** Sends a GET request and returns `data`. */
export type GetRequest = (path: string) => Promise<unknown>;

export type NodeBridges = Pick<NodeCapabilities, 'inactiveBridges'> & { readonly bridges: string[] };

const bridgeRow = z.object({ iface: z.string().min(1), active: pveFlag });
const statusResponse = z.object({ cpuinfo: z.object({ vendor: pveText, model: pveText, flags: pveText }) });
const storageRow = z.object({
  storage: z.string(),
  active: pveFlag,
  total: pveNumber,
  used: pveNumber,
  avail: pveNumber,
});
const machineRow = z.object({ id: z.string() });
const runningResponse = z.object({ 'running-machine': pveText, 'running-qemu': pveText });
const mappingRow = z.object({
  id: z.string().min(1),
  map: z.array(z.string()).default([]),
  'live-migration-capable': pveFlag,
});

/** Reads a node's bridges and SDN vnets. The list includes changes that have not been applied. */
export async function readBridges(get: GetRequest, node: string): Promise<NodeBridges | null> {
  const rows = await readRows(get, `${nodePath(node)}/network?type=any_bridge`, bridgeRow);
  if (rows === null) return null;
  // Proxmox omits the flag for an inactive interface.
  const hasFlags = rows.some(({ active }) => active !== null);
  const names = (isActive: boolean): string[] =>
    rows.flatMap(({ iface, active }) => ((active ?? !hasFlags) === isActive ? [iface] : [])).sort();
  return { bridges: names(true), inactiveBridges: names(false) };
}

/** Reads a node's CPU. Proxmox VE 8 reports no vendor, so the model name is used instead. */
export async function readCpu(get: GetRequest, node: string): Promise<NodeCpu | null> {
  const info = statusResponse.safeParse(await tryGet(get, `${nodePath(node)}/status`)).data?.cpuinfo;
  if (info === undefined) return null;
  const vendor = info.vendor === 'unknown' ? null : info.vendor;
  const flags = new Set(info.flags?.split(' '));
  return {
    vendor: /Intel|AMD/.exec(vendor ?? info.model ?? '')?.[0] ?? vendor,
    features: info.flags ? comparedCpuFeatures.filter((feature) => flags.has(feature)).join(' ') : null,
  };
}

/** Reads the newest machine version that a node's QEMU supports. */
export async function readNewestMachineVersion(get: GetRequest, node: string): Promise<string | null> {
  const rows = await readRows(get, `${nodePath(node)}/capabilities/qemu/machines`, machineRow);
  const versions = rows?.flatMap(({ id }) => machineVersionOf(id) ?? []) ?? [];
  return versions.length === 0 ? null : versions.reduce((a, b) => (isOlderMachine(a, b) ? b : a));
}

/** Reads the machine and QEMU versions of a running VM. */
export async function readRunningVersions(get: GetRequest, node: string, vmid: number) {
  const { data } = runningResponse.safeParse(
    await tryGet(get, `${nodePath(node)}/qemu/${vmid}/status/current`),
  );
  if (data === undefined) return null;
  return {
    machineVersion: machineVersionOf(data['running-machine']),
    qemuVersion: machineVersionOf(data['running-qemu']),
  };
}

/**
 * Reads the state and the space of a storage on a node. The resource list lacks `avail`, and shows the same state for
 * an unreachable storage as for one that was not checked recently.
 */
export async function readStorageStatus(
  get: GetRequest,
  node: string,
  storage: string,
): Promise<z.infer<typeof storageRow> | null> {
  const rows = await readRows(
    get,
    `${nodePath(node)}/storage?storage=${encodeURIComponent(storage)}`,
    storageRow,
  );
  return rows?.find((row) => row.storage === storage) ?? null;
}

/** Reads the replicas of the guests on a node, by VMID. */
export async function readReplicaStates(
  get: GetRequest,
  node: string,
): Promise<Map<number, Replica[]> | null> {
  const states = readReplicationStates(await tryGet(get, `${nodePath(node)}/replication`));
  if (states === null) return null;
  const byVmid = new Map<number, Replica[]>();
  for (const { id, guest, target, disable, last_sync: lastSyncSeconds, fail_count: failCount } of states) {
    // Proxmox uses zero for "never".
    const sync = {
      isReported: lastSyncSeconds !== null,
      lastSyncMs: lastSyncSeconds ? lastSyncSeconds * 1000 : null,
    };
    const replica = { jobId: id, target, isEnabled: disable !== true, failCount, ...sync };
    byVmid.set(guest, [...(byVmid.get(guest) ?? []), replica]);
  }
  return byVmid;
}

/** Reads the resource mappings of one kind, grouped by node. */
export async function readMappings(
  get: GetRequest,
  kind: MappingKind,
): Promise<Map<string, NodeMapping[]> | null> {
  const rows = await readRows(get, `/cluster/mapping/${kind}`, mappingRow);
  if (rows === null) return null;
  const byNode = new Map<string, NodeMapping[]>();
  for (const row of rows.sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const mapping = { id: `${kind}/${row.id}`, isLiveMigratable: row['live-migration-capable'] === true };
    for (const node of new Set(
      row.map.flatMap((entry) => parsePropertyString(entry).pairs.get('node') ?? []),
    ))
      byNode.set(node, [...(byNode.get(node) ?? []), mapping]);
  }
  return byNode;
}

/** Rejects the whole list if a row is malformed, because the omitted object would look absent. */
async function readRows<T>(get: GetRequest, path: string, schema: z.ZodType<T>): Promise<T[] | null> {
  const data = await tryGet(get, path);
  if (!Array.isArray(data)) return null;
  const { rows } = parsePveRows(schema, data);
  return rows.length === data.length ? [...rows] : null;
}

/** Sends a GET request, and returns `null` if it fails. */
export async function tryGet(get: GetRequest, path: string): Promise<unknown> {
  try {
    return await get(path);
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}

function nodePath(node: string): string {
  return `/nodes/${encodeURIComponent(node)}`;
}
