import { comparedCpuFeatures } from '../../../base/cpuModels.ts';
import { isOlderMachine, machineVersionOf } from '../../../base/machineVersion.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { compareNatural } from '../../../base/text.ts';
import type {
  MappingKind,
  NodeCapabilities,
  NodeCpu,
  NodeMapping,
} from '../../../contract/model/nodeCapabilities.ts';
import type { Replica } from '../../../contract/model/storage/replication.ts';
import { firstVersionWith } from '../../../contract/proxmoxVersions.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { splitBridges } from '../../../pve/bridgeCapabilities.ts';
import type { PveNodeStatus } from '../../../pve/nodeDetail.ts';
import type { PveNodeStorage } from '../../../pve/storageRecords.ts';
import { toReplica } from '../replication/replicationState.ts';

/**
 * Reads the bridges, CPUs, QEMU versions, storages and device mappings of nodes, for the background cache and for live checks. Each
 * function resolves to `null` if the request fails or the response is malformed.
 */

export type NodeBridges = Pick<NodeCapabilities, 'inactiveBridges'> & { readonly bridges: string[] };

/** Reads a node's bridges and SDN vnets. The list includes changes that have not been applied. */
export async function readBridges(get: PveSource, node: string): Promise<NodeBridges | null> {
  const rows = await orNull(pveApi.network.readAll(get, { node, type: 'any_bridge' }));
  return rows && splitBridges(rows);
}

/** Reads the capabilities in a node's status. Returns `null` if it has no CPU. */
export async function readPlatform(
  get: PveSource,
  node: string,
): Promise<Pick<NodeCapabilities, 'cpu' | 'keepsGuestUids'> | null> {
  const status = await orNull(pveApi.nodeStatus.read(get, { node }));
  if (status?.cpuinfo == null) return null;
  const version = status.pveversion?.split('/')[1];
  return {
    cpu: toCpu(status.cpuinfo),
    ...(version && { keepsGuestUids: compareNatural(version, firstVersionWith.guestIdentity) >= 0 }),
  };
}

/** Proxmox VE 8 reports no vendor, so the model name is used instead. */
function toCpu(info: NonNullable<PveNodeStatus['cpuinfo']>): NodeCpu {
  const vendor = info.vendor === 'unknown' ? null : info.vendor;
  const flags = new Set(info.flags?.split(' '));
  return {
    vendor: /Intel|AMD/.exec(vendor ?? info.model ?? '')?.[0] ?? vendor,
    features: info.flags ? comparedCpuFeatures.filter((feature) => flags.has(feature)).join(' ') : null,
  };
}

/** Reads the newest machine version that a node's QEMU supports. */
export async function readNewestMachineVersion(get: PveSource, node: string): Promise<string | null> {
  const rows = await orNull(pveApi.machines.readAll(get, { node }));
  const versions = rows?.flatMap(({ id }) => machineVersionOf(id) ?? []) ?? [];
  return versions.length === 0 ? null : versions.reduce((a, b) => (isOlderMachine(a, b) ? b : a));
}

/** Reads the machine and QEMU versions of a running VM. */
export async function readRunningVersions(get: PveSource, node: string, vmid: number) {
  const data = await orNull(pveApi.guestStatus.read(get, { node, kind: 'qemu', vmid }));
  if (data === null) return null;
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
  get: PveSource,
  node: string,
  storage: string,
): Promise<PveNodeStorage | null> {
  const rows = await orNull(pveApi.nodeStorages.readAll(get, { node, storage }));
  return rows?.find((row) => row.storage === storage) ?? null;
}

/** Reads the replicas of the guests on a node, by VMID. */
export async function readReplicaStates(
  get: PveSource,
  node: string,
): Promise<Map<number, Replica[]> | null> {
  const states = await orNull(pveApi.replicationStates.readAll(get, { node }));
  if (states === null) return null;
  const byVmid = new Map<number, Replica[]>();
  const isSyncing = states.some(({ pid }) => pid !== null);
  const clock = isSyncing ? await orNull(pveApi.nodeTime.read(get, { node })) : null;
  const nowMs = clock?.time ? clock.time * 1000 : null;
  for (const state of states)
    byVmid.set(state.guest, [...(byVmid.get(state.guest) ?? []), toReplica(state, nowMs)]);
  return byVmid;
}

/** Reads the resource mappings of one kind, grouped by node. */
export async function readMappings(
  get: PveSource,
  kind: MappingKind,
): Promise<Map<string, NodeMapping[]> | null> {
  const rows = await orNull(pveApi.mappings.readAll(get, { type: kind }));
  if (rows === null) return null;
  const byNode = new Map<string, NodeMapping[]>();
  for (const row of rows.toSorted((a, b) => (a.id < b.id ? -1 : 1))) {
    const mapping = { id: `${kind}/${row.id}`, isLiveMigratable: row['live-migration-capable'] === true };
    for (const node of new Set(
      row.map.flatMap((entry) => parsePropertyString(entry).pairs.get('node') ?? []),
    ))
      byNode.set(node, [...(byNode.get(node) ?? []), mapping]);
  }
  return byNode;
}
