import type { Clock } from '../../base/clock.ts';
import { fleetError } from '../../contract/model/createFleetError.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type {
  GuestDetail,
  GuestSnapshotRow,
  GuestTask,
  LoadPoint,
} from '../../contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { GuestAddress } from '../../pve/api/paths.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import type { PveGet } from '../../pve/api/reader.ts';
import type { PveRrdPoint } from '../../pve/guestDetail.ts';
import { redactedConfig } from '../../pve/guestDetail.ts';
import type { PveSnapshot } from '../../pve/guestSnapshots.ts';
import type { PveTask } from '../../pve/tasks.ts';
import type { PveRows } from '../../pve/values.ts';
import type { ClusterCollector } from './clusterCollector.ts';
import { collectMessages } from './collectMessages.ts';
import { readGuestPerformance } from './guests/guestPerformance.ts';
import { pendingSettings } from './model/pendingSettings.ts';
import { readTasksOfGuest } from './tasks/taskQueries.ts';
import { toFleetError } from './toFleetError.ts';

/** Reads the details that the guest page shows from Proxmox, on demand. */

/** How many of a guest's newest tasks are returned. */
const taskLimit = 25;

/** Reads the data that the guest page shows in addition to the fleet records. Each part can fail independently. */
export async function readGuestDetail(
  collector: ClusterCollector,
  vmid: number,
  timeframe: LoadTimeframe,
  clock: Clock,
): Promise<GuestDetail> {
  const { records, reader } = collector;
  const guest = records.guests.find((candidate) => candidate.vmid === vmid) ?? null;
  const resource = records.resources.find((candidate) => candidate.vmid === vmid) ?? null;
  const node = guest?.node ?? null;
  const nodes = new NodeClient(collector, clock);
  const readPart = <T>(request: (get: PveGet, guest: GuestAddress) => Promise<T>): Promise<PartResult<T>> =>
    guest === null || node === null
      ? Promise.resolve(emptyPart)
      : nodes.read(node, (get) => request(get, { node, kind: guest.kind === 'lxc' ? 'lxc' : 'qemu', vmid }));
  const ownParts = Promise.all([readPart(pveApi.guestPending.read), readPart(pveApi.guestStatus.read)]);
  const [[config, status], load, snapshots, tasks, performance] = await Promise.all([
    ownParts,
    readPart((get, address) => pveApi.guestLoad.read(get, { ...address, timeframe, cf: 'AVERAGE' })),
    readPart(pveApi.snapshots.read),
    node === null ? emptyPart : readTasks(nodes, vmid, node),
    guest?.status === 'running'
      ? readGuestPerformance(
          async (request) => (await readPart(request)).data,
          records,
          guest,
          ownParts.then(([pending, current]) => ({
            config: pending.data?.live ?? null,
            status: current.data,
          })),
        )
      : {},
  ]);
  const settings = config.data;
  return {
    serverTimeMs: clock.now(),
    cluster: reader.key,
    vmid,
    guest,
    resource,
    haError:
      records.clusters[0]?.sections.haResources.error ?? records.clusters[0]?.sections.haStatus.error ?? null,
    rules: resource === null ? [] : records.rules.filter((rule) => rule.resources.includes(resource.sid)),
    config: settings === null ? null : redactedConfig(settings.live),
    configError: config.error,
    pending: settings === null ? null : pendingSettings(settings),
    status:
      status.data !== null
        ? {
            status: status.data.status,
            uptimeSeconds: status.data.uptime,
            cpuRatio: status.data.cpu,
            maxCpu: status.data.cpus,
            memoryBytes: status.data.mem,
            maxMemoryBytes: status.data.maxmem,
            maxDiskBytes: status.data.maxdisk,
          }
        : null,
    statusError: status.error,
    ...performance,
    snapshots: toSnapshots(snapshots.data),
    snapshotsError: snapshots.error,
    tasks: toTasks(tasks.data ?? []),
    tasksError: tasks.error,
    load: toLoad(load.data?.rows ?? []),
    loadTimeframe: timeframe,
    loadError: load.error,
  };
}

interface PartResult<T> {
  readonly data: T | null;
  readonly error: FleetError | null;
}

const emptyPart: PartResult<never> = { data: null, error: null };

/** Sends requests that a specific node must handle. */
class NodeClient {
  readonly #collector: ClusterCollector;
  readonly #clock: Clock;

  constructor(collector: ClusterCollector, clock: Clock) {
    this.#collector = collector;
    this.#clock = clock;
  }

  /** Nodes that are not known to be offline. */
  get online(): readonly string[] {
    return this.#collector.records.nodes.filter(({ online }) => online !== false).map(({ name }) => name);
  }

  /** Never rejects. Offline nodes are skipped, because pveproxy would wait 30 seconds for them. */
  async read<T>(node: string, request: (get: PveGet) => Promise<T>): Promise<PartResult<T>> {
    const { records, reader } = this.#collector;
    const sinceMs = records.nodes.find(
      ({ name, online }) => name === node && online === false,
    )?.offlineSinceMs;
    if (sinceMs !== undefined)
      return {
        data: null,
        error: fleetError('nodeUnreachable', collectMessages.nodeOffline({ node }), { sinceMs }),
      };
    try {
      return { data: await request((path) => reader.endpoints.get(path)), error: null };
    } catch (error) {
      return { data: null, error: attributeToNode(node, toFleetError(error, this.#clock.now(), null)) };
    }
  }
}

/** Adds the node name to a timeout, because the proxying endpoint does not report it. */
function attributeToNode(node: string, error: FleetError): FleetError {
  if (error.code !== 'timeout' && error.code !== 'nodeUnreachable') return error;
  return fleetError('nodeUnreachable', collectMessages.nodeNotResponding({ node, reason: error.message }), {
    httpStatus: error.httpStatus,
    endpoint: error.endpoint,
    sinceMs: error.sinceMs,
  });
}

/**
 * Reads a guest's tasks from all nodes, because tasks stay on the node that ran them. Offline nodes are skipped
 * without an error, unless the guest is on one.
 */
async function readTasks(nodes: NodeClient, vmid: number, guestNode: string): Promise<PartResult<PveTask[]>> {
  const parts = await Promise.all(
    [...new Set([guestNode, ...nodes.online])].map((node) =>
      nodes.read(node, (get) => readTasksOfGuest(get, node, vmid, taskLimit)),
    ),
  );
  return {
    data: parts.flatMap(({ data }) => data ?? []),
    error: parts.find(({ error }) => error !== null)?.error ?? null,
  };
}

function toSnapshots(list: PveRows<PveSnapshot> | null): GuestSnapshotRow[] | null {
  const rows = list?.rows.map(({ name, snaptime, description, vmstate }) => ({
    name,
    takenAtSeconds: snaptime,
    description,
    includesMemory: vmstate,
  }));
  return rows?.sort((a, b) => (a.takenAtSeconds ?? 0) - (b.takenAtSeconds ?? 0)) ?? null;
}

function toTasks(rows: readonly PveTask[]): GuestTask[] {
  return rows
    .map((row) => ({
      upid: row.upid,
      node: row.node,
      type: row.type,
      user: row.user,
      startSeconds: row.starttime,
      endSeconds: row.endtime,
      // For a running task, Proxmox reports "RUNNING" in place of the result.
      status: row.endtime === null ? null : row.status,
    }))
    .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0))
    .slice(0, taskLimit);
}

function toLoad(rows: readonly PveRrdPoint[]): LoadPoint[] {
  return rows.map((row) => ({
    timeSeconds: row.time,
    cpuRatio: row.cpu,
    memoryBytes: row.mem,
    maxMemoryBytes: row.maxmem,
    netInBytesPerSecond: row.netin,
    netOutBytesPerSecond: row.netout,
    diskReadBytesPerSecond: row.diskread,
    diskWriteBytesPerSecond: row.diskwrite,
  }));
}
