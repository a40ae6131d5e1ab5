import type { DurationEstimate, PlannedNode } from '../../../../contract/rolling/rollingPreview.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';

/** Assumed speeds. Proxmox reports neither the boot time of a node nor the bandwidth available to migrations. */
const fast = { checkSeconds: 30, rebootSeconds: 90, operationSeconds: 10, bytesPerSecond: 1e9 };
const slow = { checkSeconds: 90, rebootSeconds: 420, operationSeconds: 40, bytesPerSecond: 1e8 };

/** Estimates a rolling update, without its manual steps and the copying of local disks. `null` without nodes. */
export function estimateDuration(
  nodes: readonly Pick<PlannedNode, 'guests' | 'needs_reboot'>[],
  alwaysReboot: boolean,
  facts: ReadonlyMap<number, Pick<GuestFacts, 'memoryBytes' | 'memoryUsedBytes'>>,
): DurationEstimate | null {
  if (nodes.length === 0) return null;
  const guests = nodes.flatMap((node) => node.guests);
  // Only a live migration copies memory.
  const bytes = guests
    .flatMap(({ vmid, downtime }) => (downtime === 'none' ? (facts.get(vmid) ?? []) : []))
    .reduce((sum, guest) => sum + (guest.memoryUsedBytes || guest.memoryBytes || 0), 0);
  const estimate = (speed: typeof fast, reboots: number): number => {
    const oneWay = guests.length * speed.operationSeconds + bytes / speed.bytesPerSecond;
    const seconds = nodes.length * speed.checkSeconds + reboots * speed.rebootSeconds + 2 * oneWay;
    const precision = seconds < 600 ? 60 : 300;
    return Math.round(seconds / precision) * precision;
  };
  const certainReboots = nodes.filter((node) => alwaysReboot || node.needs_reboot === true).length;
  return { min: estimate(fast, certainReboots), max: estimate(slow, nodes.length) };
}
