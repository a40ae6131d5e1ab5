import type { Clock } from '../../../base/clock.ts';
import { compareNatural, plainText } from '../../../base/text.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { NodePackage } from '../../../contract/model/nodeDetail.ts';
import type { NodeUpdates, PendingUpdate } from '../../../contract/model/updateStatus.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { PveNodeStatus } from '../../../pve/nodeDetail.ts';
import { kernelOfPackage } from '../../../pve/nodeDetail.ts';
import type { PveTask } from '../../../pve/tasks.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { toNodePackage } from '../nodes/nodeParts.ts';
import { readLastTask } from '../tasks/taskQueries.ts';
import { hasTaskSucceeded } from '../tasks/taskTypes.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads a node's package versions, pending updates and reboot state. */

/**
 * The request timeout. It is long because Proxmox loads APT's cache for each package list, which takes seconds on a
 * busy node.
 */
const requestTimeoutMs = 20_000;

/** The dpkg states of a package that is completely installed or removed. */
const settledStates = ['Installed', 'NotInstalled', 'ConfigFiles'];

type Result<T> =
  | { readonly data: T; readonly error: null }
  | { readonly data: null; readonly error: FleetError };

/** Returns the status of a node about which nothing is known. */
export function unknownNodeUpdates(node: string, error: FleetError | null): NodeUpdates {
  return {
    node,
    readAtMs: null,
    error,
    managerVersion: null,
    runningKernel: null,
    newestKernel: null,
    bootedAtMs: null,
    systemDiskFreeBytes: null,
    reboot: 'unknown',
    pendingScope: 'unknown',
    pending: [],
    pendingError: null,
    incompletePackages: [],
    refreshedAtMs: null,
    hasRefreshFailed: null,
  };
}

/**
 * Reads a node's versions and pending updates with four requests. Never rejects. Unreadable values are unknown.
 * `reboot` is never `pinned`, because detecting a pin requires two observations (see `withPinnedKernel`).
 */
export async function readNodeUpdates(
  get: ClusterApiClient['get'],
  node: string,
  clock: Pick<Clock, 'now'>,
): Promise<NodeUpdates> {
  const read = async <T>(request: (source: PveGet) => Promise<T>): Promise<Result<T>> => {
    try {
      return { data: await request((path) => get(path, requestTimeoutMs)), error: null };
    } catch (cause) {
      return { data: null, error: toFleetError(cause, clock.now(), null) };
    }
  };
  const [status, mainPackages, allUpdates, refresh] = await Promise.all([
    read(async (source) => describeStatus(await pveApi.nodeStatus.read(source, { node }), clock.now())),
    read(async (source) => (await pveApi.packages.readAll(source, { node })).map(toNodePackage)),
    read(async (source) => (await pveApi.updates.readAll(source, { node })).map(toNodePackage)),
    read(async (source) => describeRefresh(await readLastTask(source, node, 'aptupdate'))),
  ]);
  const packages = mainPackages.data ?? [];
  const kernels = packages.flatMap(({ name }) => kernelOfPackage(name) ?? []).sort(compareNatural);
  // `/apt/update` is cached and omits held packages, so merge in the updates from `/apt/versions`.
  const pending = new Map(
    [...packages.filter(hasUpdate), ...(allUpdates.data ?? [])].map((row) => [row.name, toPending(row)]),
  );
  return {
    ...unknownNodeUpdates(node, status.error ?? mainPackages.error),
    ...status.data,
    ...refresh.data,
    readAtMs: clock.now(),
    newestKernel: kernels.at(-1) ?? null,
    reboot: rebootState(status.data?.runningKernel ?? null, kernels),
    pendingScope: allUpdates.data !== null ? 'all' : packages.length > 0 ? 'main' : 'unknown',
    pending: [...pending.values()].sort((a, b) => compareNatural(a.name, b.name)),
    pendingError: allUpdates.error,
    incompletePackages: packages
      .filter(({ state }) => state !== null && !settledStates.includes(state))
      .map(({ name }) => name),
  };
}

function describeStatus(
  status: PveNodeStatus,
  nowMs: number,
): Pick<NodeUpdates, 'managerVersion' | 'runningKernel' | 'bootedAtMs' | 'systemDiskFreeBytes'> {
  const truncate = (text: string | undefined) =>
    text === undefined || text === '' ? null : plainText(text, 200);
  return {
    managerVersion: truncate(status.pveversion?.split('/')[1]),
    runningKernel: truncate(status.kversion?.split(' ')[1]),
    bootedAtMs: status.uptime === null ? null : nowMs - status.uptime * 1000,
    systemDiskFreeBytes: status.rootfs?.avail ?? null,
  };
}

function describeRefresh(
  task: PveTask | undefined,
): Pick<NodeUpdates, 'refreshedAtMs' | 'hasRefreshFailed'> | null {
  if (task?.starttime == null || task.status === null) return null;
  return { refreshedAtMs: task.starttime * 1000, hasRefreshFailed: !hasTaskSucceeded(task) };
}

function hasUpdate({ installedVersion, candidateVersion }: NodePackage): boolean {
  return installedVersion !== null && candidateVersion !== null && installedVersion !== candidateVersion;
}

function toPending({ name, installedVersion, candidateVersion }: NodePackage): PendingUpdate {
  return { name, installedVersion, candidateVersion };
}

/** @param installed the installed kernels, oldest first. Without a pin, Proxmox boots the last one. */
function rebootState(running: string | null, installed: readonly string[]): NodeUpdates['reboot'] {
  const newest = installed.at(-1);
  // A custom kernel cannot be compared with Proxmox's.
  if (running === null || newest === undefined || !running.endsWith('-pve')) return 'unknown';
  if (running === newest) return 'notNeeded';
  return compareNatural(newest, running) > 0 ? 'needed' : 'unknown';
}
