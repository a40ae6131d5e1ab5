import type { ClusterNode, Lrm } from '../contract/model/node.ts';
import type { HaStatusItem } from '../contract/wire/ha.ts';
import { parseHaStatusText } from '../contract/wire/haStatusText.ts';
import type { FleetStore } from '../domain/store/fleetStore.ts';
import { type ProxboxApiSections, rowsOrEmpty } from './proxboxApiSections.ts';

/** Converts proxbox-api responses to node records. */

/** The texts with which Proxmox marks a master or LRM status whose timestamp is too old or in the future. */
export const badTimestampStates: ReadonlyMap<string, 'unresponsive' | 'clockDrift'> = new Map([
  ['old timestamp - dead?', 'unresponsive'],
  ['detected time drift!', 'clockDrift'],
]);

const lrmStates: ReadonlyMap<string, Lrm['state']> = new Map<string, Lrm['state']>([
  ['active', 'active'],
  ['idle', 'idle'],
  ['wait_for_agent_lock', 'waitingForLock'],
  ['lost_agent_lock', 'lostLock'],
  ['maintenance', 'maintenance'],
  ['maintenance mode', 'maintenance'],
  ['restart mode', 'restarting'],
  ['shutdown mode', 'shuttingDown'],
  ['disarm mode', 'disarmed'],
  ['unable to read lrm status', 'unreadable'],
  ...badTimestampStates,
]);

function toLrm(row: HaStatusItem | undefined): Lrm | null {
  if (row === undefined) return null;
  const text = parseHaStatusText(row.status ?? '');
  const watchdog = text?.watchdog ?? null;
  return {
    state: lrmStates.get(text?.state ?? '') ?? 'unknown',
    watchdog:
      watchdog === null || watchdog === 'active' || watchdog === 'standby' || watchdog === 'released'
        ? watchdog
        : 'unknown',
    timestampSeconds: row.timestamp,
    rawStatus: row.status,
  };
}

/**
 * Builds a cluster's nodes from the member list, the resource rows and the LRM rows. If the resource or LRM rows
 * failed to load, the previous values are kept.
 */
export function toNodes(
  cluster: string,
  sections: ProxboxApiSections,
  store: FleetStore,
  nowMs: number,
): ClusterNode[] {
  const { status, haStatus, resources } = sections;
  if (status.state !== 'read') return [];
  const rows = rowsOrEmpty(resources);
  const ha = rowsOrEmpty(haStatus);
  const metrics = new Map(rows.filter((row) => row.type === 'node').map((row) => [row.node, row]));
  const readMs = store.list('clusters').get(`cluster:${cluster}`)?.sections.status.readAtMs ?? null;
  return status.value.node_list.flatMap((member): ClusterNode[] => {
    if (member.name === null) return [];
    const row = metrics.get(member.name);
    const id = `node:${cluster}/${member.name}`;
    const previous = store.list('nodes').get(id);
    const fallback = resources.state === 'failed' ? previous : undefined;
    return [
      {
        id,
        cluster,
        name: member.name,
        nodeId: member.nodeid,
        ip: member.ip === '' ? null : member.ip,
        online: member.online,
        local: member.local,
        status: row?.status ?? fallback?.status ?? null,
        haState: row?.hastate ?? fallback?.haState ?? null,
        lrm:
          haStatus.state === 'failed'
            ? (previous?.lrm ?? null)
            : toLrm(ha.find((item) => item.type === 'lrm' && item.node === member.name)),
        cpuRatio: row?.cpu ?? null,
        maxCpu: row?.maxcpu ?? null,
        memoryBytes: row?.mem ?? null,
        maxMemoryBytes: row?.maxmem ?? null,
        diskBytes: row?.disk ?? null,
        maxDiskBytes: row?.maxdisk ?? null,
        uptimeSeconds: row?.uptime ?? null,
        votes: null,
        level: member.level,
        sslFingerprint: null,
        zfsCacheBytes: null,
        diskHealth: null,
        offlineSinceMs: member.online === false ? (previous?.offlineSinceMs ?? nowMs) : null,
        shutdownSinceMs: null,
        lastOnlineMs:
          member.online === false
            ? previous?.online === true
              ? readMs
              : (previous?.lastOnlineMs ?? null)
            : null,
        storages: null,
      },
    ];
  });
}

/**
 * Returns the previous nodes while the member list is unavailable. They are updated from the resource rows if
 * possible, because the guests of a node that has since failed would otherwise look healthy.
 */
export function lastKnownNodes(
  previous: readonly ClusterNode[],
  { resources }: ProxboxApiSections,
  nowMs: number,
): ClusterNode[] {
  const rows = new Map(
    rowsOrEmpty(resources).flatMap((row) => (row.type === 'node' ? [[row.node, row]] : [])),
  );
  return previous.map((node) => {
    const row = rows.get(node.name);
    if (row === undefined) return node;
    return {
      ...node,
      online: null,
      status: row.status,
      haState: row.hastate,
      offlineSinceMs: row.status === 'offline' ? (node.offlineSinceMs ?? nowMs) : null,
    };
  });
}
