import type { ClusterNode } from '../../../contract/model/node.ts';
import type { ClusterParts } from '../model/clusterParts.ts';

/** pvestatd reports every 10s, but each unreachable storage delays it by several seconds. */
const maxAgeMs = 60_000;
/** An older report of a node that has just rejoined is from before its outage. */
const maxAgeAfterOutageMs = 15_000;

/** Proxmox drops a report after this long. */
const reportLifetimeSeconds = 300;

interface Report {
  readonly uptimeSeconds: number | null;
  /** When the node sent this report, in epoch milliseconds. */
  readonly sentMs: number;
  readonly state: 'current' | 'unconfirmed' | 'stale' | 'offline';
}

/**
 * Detects nodes whose statistics Proxmox only repeats. The cluster serves the last report of pvestatd for five minutes,
 * also after its node has rebooted, and only the uptime in it shows its age.
 */
export class StaleStatisticsDetector {
  #reports = new Map<string, Report>();
  #guestUptimes: ClusterParts['guestUptimes'] = new Map();
  /** The nodes that have reported themselves since they booted, but not their guests, which pvestatd reports later. */
  readonly #awaitingGuests = new Set<string>();

  /** Processes the latest lists. */
  observe({ status, nodeRows, guestUptimes, sections }: ClusterParts): void {
    const { readAtMs } = sections.resources;
    if (readAtMs === null) return;
    const uptimes = new Map(nodeRows?.map(({ node, uptime }) => [node, uptime]));
    const previous = this.#reports;
    this.#reports = new Map();
    for (const { type, name, online } of status ?? []) {
      if (type !== 'node' || name === null) continue;
      const before = previous.get(name) ?? { uptimeSeconds: null, sentMs: readAtMs, state: 'unconfirmed' };
      this.#reports.set(
        name,
        online === false
          ? { ...before, state: 'offline' }
          : nextReport(before, uptimes.get(name) ?? null, readAtMs),
      );
      const uptime = uptimes.get(name) ?? null;
      if (online === false || uptime === null) continue;
      if (this.#hasOldGuests(name, before, uptime, guestUptimes.get(name) ?? 0))
        this.#awaitingGuests.add(name);
      else this.#awaitingGuests.delete(name);
    }
    this.#guestUptimes = guestUptimes;
  }

  /** Returns `undefined` if an online node's statistics are current, or the token may not read its uptime. */
  of(node: string): ClusterNode['statistics'] {
    const report = this.#reports.get(node);
    if (report !== undefined && this.#awaitingGuests.has(node))
      return { state: 'stale', sinceMs: report.sentMs };
    if (report?.uptimeSeconds == null || report.state === 'current') return undefined;
    return { state: report.state === 'unconfirmed' ? 'unconfirmed' : 'stale', sinceMs: report.sentMs };
  }

  /** Shifts the stored timestamps after the system clock was changed. */
  shift(byMs: number): void {
    for (const [node, report] of this.#reports)
      this.#reports.set(node, { ...report, sentMs: report.sentMs + byMs });
  }

  /**
   * Whether a node's guests are listed as they were before it booted. Only the first reports after a boot are checked,
   * because a guest that has just been migrated can also look older than its node.
   */
  #hasOldGuests(node: string, before: Report, uptime: number, guestUptime: number): boolean {
    if (guestUptime === 0 || uptime >= reportLifetimeSeconds) return false;
    const lastGuestUptime = this.#guestUptimes.get(node) ?? 0;
    const looksOld = guestUptime === lastGuestUptime || guestUptime > uptime;
    const mayHaveBooted =
      before.state === 'offline' ||
      before.state === 'stale' ||
      before.uptimeSeconds === null ||
      uptime < before.uptimeSeconds;
    return looksOld && (mayHaveBooted || (this.#awaitingGuests.has(node) && guestUptime <= lastGuestUptime));
  }
}

function nextReport(before: Report, uptimeSeconds: number | null, readAtMs: number): Report {
  if (uptimeSeconds === null) return before;
  const wasOffline = before.state === 'offline';
  if (before.uptimeSeconds === null)
    return { uptimeSeconds, sentMs: readAtMs, state: wasOffline ? 'stale' : 'unconfirmed' };
  const advanceMs = (uptimeSeconds - before.uptimeSeconds) * 1000;
  if (advanceMs === 0)
    return wasOffline || readAtMs - before.sentMs >= maxAgeMs ? { ...before, state: 'stale' } : before;
  // After an outage or a gap in polling, even an uptime that has advanced can be old.
  const sentMs = before.sentMs + advanceMs;
  const isOld =
    advanceMs > 0 &&
    before.state !== 'stale' &&
    readAtMs - sentMs >= (wasOffline ? maxAgeAfterOutageMs : maxAgeMs);
  return isOld
    ? { uptimeSeconds, sentMs, state: 'stale' }
    : { uptimeSeconds, sentMs: readAtMs, state: 'current' };
}
