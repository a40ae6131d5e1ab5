import type { ClusterView } from '../world/clusterView.ts';
import { guestLoadAt } from '../world/load.ts';
import type { SimGuest, SimNode } from '../world/model.ts';
import { smoothNoise } from '../world/random.ts';

/** Generates the historical metrics (RRD data) of guests, nodes and storages. */

export const timeframes = ['hour', 'day', 'week', 'month', 'year'] as const;
export type Timeframe = (typeof timeframes)[number];

/** The seconds per point and the number of points of each RRD archive. `old` is Proxmox VE 8, and `new` is 9. */
const archives: Readonly<
  Record<'old' | 'new', Readonly<Record<Timeframe, readonly [seconds: number, points: number]>>>
> = {
  old: { hour: [60, 70], day: [1800, 70], week: [10_800, 70], month: [43_200, 70], year: [604_800, 70] },
  new: { hour: [60, 60], day: [60, 1440], week: [1800, 336], month: [1800, 1440], year: [21_600, 1460] },
};

/**
 * Returns a guest's RRD series, computed by the same function as its current values. Points from before the guest
 * existed have only a time, and points while it was stopped have only sizes.
 */
export function guestSeries(
  guest: SimGuest,
  timeframe: Timeframe,
  view: ClusterView,
): Record<string, number>[] {
  return timesOf(timeframe, view).map((time) => pointAt(guest, time, view));
}

/** Returns a node's RRD series around its current values. Points from before its boot or after its loss have only a time. */
export function nodeSeries(node: SimNode, timeframe: Timeframe, view: ClusterView): Record<string, number>[] {
  return timesOf(timeframe, view).map((time) => {
    if (time * 1000 < node.bootedAtMs || time * 1000 > (node.lostAtMs ?? view.nowMs)) return { time };
    const factor = 0.8 + 0.4 * smoothNoise(node.loadSeed, time * 1000, 1_800_000);
    const point: Record<string, number> = {
      time,
      cpu: Math.min(1, node.cpu * factor),
      maxcpu: node.cores,
      iowait: node.cpu * factor * 0.02,
      loadavg: node.cpu * node.cores * factor,
      memtotal: node.memoryBytes,
      memused: Math.min(node.memoryBytes, node.usedMemoryBytes * factor),
      swaptotal: 8_589_930_496,
      swapused: 0,
      roottotal: node.rootBytes,
      rootused: node.usedRootBytes,
      netin: 260_000 * factor,
      netout: 410_000 * factor,
    };
    if (!view.cluster.release.memhost) return point;
    point.memavailable = node.memoryBytes - (point.memused ?? 0);
    point.arcsize = 0;
    for (const key of ['cpusome', 'iosome', 'iofull', 'memorysome', 'memoryfull'])
      point[`pressure${key}`] = 0;
    return point;
  });
}

/** Returns a storage's RRD series, in which usage grew by a tenth over the timeframe. */
export function storageSeries(
  used: number,
  total: number,
  timeframe: Timeframe,
  view: ClusterView,
): Record<string, number>[] {
  const times = timesOf(timeframe, view);
  return times.map((time, index) => ({
    time,
    total,
    used: Math.round(used * (0.9 + (0.1 * (index + 1)) / times.length)),
  }));
}

/** Returns the sample times of a timeframe in epoch seconds, oldest first. */
function timesOf(timeframe: Timeframe, view: ClusterView): number[] {
  const [seconds, points] = archives[view.cluster.release.memhost ? 'new' : 'old'][timeframe];
  const last = Math.floor(view.nowMs / 1000 / seconds) * seconds;
  return Array.from({ length: points }, (_, index) => last - (points - 1 - index) * seconds);
}

function pointAt(guest: SimGuest, time: number, view: ClusterView): Record<string, number> {
  const timeMs = time * 1000;
  if (timeMs < guest.createdAtMs) return { time };
  const point: Record<string, number> = {
    time,
    maxcpu: guest.cores,
    maxmem: guest.memoryBytes,
    maxdisk: guest.diskBytes,
    disk: guest.usedDiskBytes,
  };
  const wasRunning = guest.startedAtMs !== null && timeMs >= guest.startedAtMs - 59_000;
  const load = wasRunning ? guestLoadAt(guest, timeMs) : null;
  point.cpu = load?.cpu ?? 0;
  point.mem = load?.memoryBytes ?? 0;
  point.netin = load?.netInBytesPerSecond ?? 0;
  point.netout = load?.netOutBytesPerSecond ?? 0;
  point.diskread = load?.diskReadBytesPerSecond ?? 0;
  point.diskwrite = load?.diskWriteBytesPerSecond ?? 0;
  if (view.cluster.release.memhost) {
    point.memhost = load === null ? 0 : Math.floor(load.memoryBytes * 1.04) + 180_000_000;
    for (const key of [
      'pressurecpusome',
      'pressurecpufull',
      'pressureiosome',
      'pressureiofull',
      'pressurememorysome',
      'pressurememoryfull',
    ]) {
      point[key] = 0;
    }
  }
  return point;
}
