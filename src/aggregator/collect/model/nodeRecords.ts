import { roundWithHysteresis } from '../../../base/hysteresis.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { NodeStorage } from '../../../contract/model/guests/guestLocalResources.ts';
import type { ClusterNode, Lrm } from '../../../contract/model/node.ts';
import type { PveNodeRow } from '../../../pve/clusterResources.ts';
import { lrmState, parseHaStatusText } from '../../../pve/haStatus.ts';
import type { ClusterParts } from './clusterParts.ts';
import { type KnownCapabilities, unknownCapabilities } from './knownCapabilities.ts';
import { storagesByNode } from './localResourceRecords.ts';
import { isConfigCurrent } from './quorumInput.ts';
import type { RecordInputs } from './recordInputs.ts';

/** Builds the node records of a cluster. */
export function buildNodes(
  parts: ClusterParts,
  context: RecordInputs,
  previous: FleetRecords,
): ClusterNode[] {
  const before = new Map(previous.nodes.map((node) => [node.name, node]));
  const rowsByNode = new Map(parts.nodeRows?.map((row) => [row.node, row]));
  const storages = storagesByNode(parts.storages);
  const { capabilities } = context.localResources;
  const votes = new Map(
    (isConfigCurrent(parts) ? (parts.configNodes ?? []) : []).map((row) => [
      row.name,
      row.votes === 'unreadable' ? null : row.votes,
    ]),
  );
  // A map, because a node name can collide with an `Object.prototype` property.
  const managerNodes = new Map(Object.entries(parts.managerNodes ?? {}));
  const { resources, managerStatus } = parts.sections;
  // Both lists report the HA state of nodes. The resource list may be late or failing while the manager status is
  // current.
  const isManagerNewer =
    managerStatus.state === 'read' && (managerStatus.readAtMs ?? 0) > (resources.readAtMs ?? 0);
  const wereMembersKnown = before.size > 0 && previous.clusters[0]?.sections.status.droppedRows === 0;
  const members = (parts.status ?? []).filter((row) => row.type === 'node' && row.name !== null);
  return members.map((member): ClusterNode => {
    const name = member.name ?? '';
    const row = rowsByNode.get(name);
    const known = before.get(name);
    const disks = context.disks?.get(name);
    // `pvecm add` lists a node before it starts Corosync there, and refuses a node that has guests.
    const isNew =
      known === undefined
        ? wereMembersKnown && !parts.guests?.some(({ node }) => node === name)
        : known.isJoining;
    const { statistics, ...history } = context.nodeHistory?.(name) ?? { shutdownSinceMs: null };
    return {
      id: `node:${context.key}/${name}`,
      cluster: context.key,
      name,
      nodeId: member.nodeid,
      ip: member.ip,
      online: member.online,
      local: member.local,
      status: row?.status ?? null,
      haState:
        (isManagerNewer ? managerNodes.get(name) : null) ?? row?.hastate ?? managerNodes.get(name) ?? null,
      lrm: buildLrm(parts, name),
      cpuRatio: roundWithHysteresis(row?.cpu ?? null, known?.cpuRatio, 0.01),
      maxCpu: row?.maxcpu ?? null,
      memoryBytes: roundWithHysteresis(row?.mem ?? null, known?.memoryBytes, (row?.maxmem ?? 0) / 100),
      maxMemoryBytes: row?.maxmem ?? null,
      zfsCacheBytes: member.online === false ? null : (disks?.zfsCacheBytes ?? null),
      diskBytes: row?.disk ?? null,
      maxDiskBytes: row?.maxdisk ?? null,
      uptimeSeconds: row?.uptime ?? null,
      ...(statistics && member.online !== false && { statistics }),
      votes: votes.get(name) ?? null,
      level: member.level ?? row?.level ?? null,
      sslFingerprint: row?.ssl_fingerprint ?? context.metadata.certificates?.byNode.get(name) ?? null,
      offlineSinceMs: member.online === false ? (known?.offlineSinceMs ?? context.nowMs) : null,
      lastOnlineMs: member.online === false ? lastOnlineMs(known, previous) : null,
      ...(isNew && member.online === false && { isJoining: true }),
      ...history,
      storages: storages === null ? null : withKnownAvailability(storages.get(name) ?? [], row, capabilities),
      ...(capabilities && { capabilities: capabilities.byNode.get(name) ?? unknownCapabilities }),
      diskHealth: disks?.health ?? null,
    };
  });
}

/**
 * Returns a node's storages with their availability. `pvestatd` reports both node metrics and storage status. If it has
 * stopped reporting, it may be stuck on a storage, so the availability of all storages is unknown.
 */
function withKnownAvailability(
  storages: NodeStorage[],
  row: PveNodeRow | undefined,
  known: KnownCapabilities | undefined,
): NodeStorage[] {
  if (row?.status === 'unknown') return storages.map((storage) => ({ ...storage, available: null }));
  return storages.map((storage) =>
    storage.available === null && known?.inactiveStorages.has(`${row?.node}/${storage.name}`)
      ? { ...storage, available: false }
      : storage,
  );
}

/** Returns the time of the last poll that saw the node online. `null` if it was never seen online. */
function lastOnlineMs(known: ClusterNode | undefined, previous: FleetRecords): number | null {
  if (known?.online !== true) return known?.lastOnlineMs ?? null;
  return previous.clusters[0]?.sections.status.readAtMs ?? null;
}

function buildLrm(parts: ClusterParts, node: string): Lrm | null {
  const row = parts.haStatus?.find((candidate) => candidate.type === 'lrm' && candidate.node === node);
  if (row === undefined) return null;
  const text = parseHaStatusText(row.status ?? '');
  const { watchdog } = text ?? { watchdog: null };
  return {
    state: lrmState(text),
    watchdog:
      watchdog === null || watchdog === 'active' || watchdog === 'standby' || watchdog === 'released'
        ? watchdog
        : 'unknown',
    timestampSeconds: row.timestamp,
    rawStatus: row.status,
  };
}
