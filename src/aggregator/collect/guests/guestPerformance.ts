import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { GuestDetail } from '../../../contract/model/guests/guestDetail.ts';
import { guestConditions } from '../../../domain/states/guestConditions.ts';
import { explainSlowness } from '../../../domain/states/slowness.ts';
import type { DiskTraffic, SlownessEvidence } from '../../../domain/states/slownessEvidence.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { PveGuestStatus } from '../../../pve/guestDetail.ts';
import { readRunningTasks } from '../tasks/taskQueries.ts';

/** Reads the evidence for "Why is it slow?". */

/** Proxmox reports disk traffic only for one guest at a time, so only the likeliest neighbors are read. */
const maxNeighbors = 12;

/** Sends a request about the guest's node. Resolves to `null` if it fails. */
type Read = <T>(request: (get: PveGet) => Promise<T>) => Promise<T | null>;

/**
 * Explains the performance of a running guest. Never rejects.
 *
 * @param own the guest's status and active configuration, which the caller is already reading.
 */
export async function readGuestPerformance(
  read: Read,
  records: FleetRecords,
  guest: Guest,
  own: Promise<{ readonly status: PveGuestStatus | null; readonly config: SlownessEvidence['config'] }>,
): Promise<Pick<GuestDetail, 'contention' | 'performance'>> {
  const node = records.nodes.find(({ name }) => name === guest.node);
  if (node === undefined) return {};
  const neighbors = records.guests.filter((other) => other.node === node.name);
  const [{ status, config }, nodeLoad, nodeTasks, clusterTasks, traffic] = await Promise.all([
    own,
    read((get) => pveApi.nodeLoad.read(get, { node: node.name, timeframe: 'hour', cf: 'AVERAGE' })),
    read((get) => readRunningTasks(get, node.name)),
    read((get) => pveApi.clusterTasks.read(get)),
    selectNeighbors(read, node.name, guest, neighbors).then((others) =>
      readTraffic(read, node.name, [guest, ...others]),
    ),
  ]);
  const nodePoint = latestPoint(nodeLoad?.rows, 'iowait');
  const contention = {
    cpuPressure: toRatio(status?.pressurecpusome),
    ioPressure: toRatio(status?.pressureiosome),
    memoryPressure: toRatio(status?.pressurememorysome),
    nodeIoDelay: nodePoint?.iowait ?? null,
    nodeSwapBytes: nodePoint?.swapused ?? null,
    isNodeBackingUp: nodeTasks?.some(({ type }) => type === 'vzdump') ?? null,
  };
  // The cluster's list keeps the unfinished tasks of a failed node.
  const tasks = [...(nodeTasks ?? []), ...(clusterTasks?.rows ?? [])]
    .filter(
      (task) =>
        task.endtime === null && records.nodes.some(({ name, online }) => online && name === task.node),
    )
    .map((task) => ({ type: task.type, node: task.node, vmid: Number.parseInt(task.id ?? '', 10) || null }));
  const ceph = records.clusters[0]?.ceph ?? null;
  const performance = explainSlowness({
    ...contention,
    guest,
    config,
    node,
    neighbors,
    ceph,
    tasks,
    traffic,
    conditions: guestConditions(records.clusters[0], records.nodes, records.storages),
    balloonBytes: status?.balloon ?? null,
    qemuVersion: status?.['running-qemu'] ?? null,
  });
  return { contention, performance };
}

/** Heavy disk traffic causes I/O pressure or CPU load in the guest that sends it. */
async function selectNeighbors(
  read: Read,
  node: string,
  guest: Guest,
  neighbors: readonly Guest[],
): Promise<Guest[]> {
  const running = neighbors.filter(({ vmid, status }) => vmid !== guest.vmid && status === 'running');
  if (running.length <= maxNeighbors) return running;
  const lists = await Promise.all(
    (['qemu', 'lxc'] as const).map((kind) => read((get) => pveApi.nodeGuests.read(get, { node, kind }))),
  );
  const pressures = new Map(
    lists.flatMap((list) => list?.rows ?? []).map((row) => [row.vmid, row.pressureiosome]),
  );
  const activityOf = ({ vmid, cpuRatio }: Guest): number =>
    (toRatio(pressures.get(vmid)) ?? 0) + (cpuRatio ?? 0);
  return running.sort((a, b) => activityOf(b) - activityOf(a)).slice(0, maxNeighbors);
}

async function readTraffic(
  read: Read,
  node: string,
  guests: readonly Guest[],
): Promise<Map<number, DiskTraffic>> {
  const traffic = new Map<number, DiskTraffic>();
  await Promise.all(
    guests.map(async ({ vmid, kind }) => {
      if (kind === 'unknown') return;
      const load = await read((get) =>
        pveApi.guestLoad.read(get, { node, kind, vmid, timeframe: 'hour', cf: 'AVERAGE' }),
      );
      const point = latestPoint(load?.rows, 'diskread');
      if (point?.diskread != null && point.diskwrite !== null)
        traffic.set(vmid, { read: point.diskread, write: point.diskwrite });
    }),
  );
  return traffic;
}

/** The newest minutes can still be empty. */
function latestPoint<Point>(points: readonly Point[] | undefined, field: keyof Point): Point | undefined {
  return points?.slice(-3).findLast((point) => point[field] !== null);
}

function toRatio(percent: number | null | undefined): number | null {
  return percent == null ? null : percent / 100;
}
