import type { ClusterNode } from '../../../contract/model/node.ts';
import { reportLifetimeMs } from './nodeBoots.ts';

/** pvestatd reports every 10s, but each unreachable storage delays it by several seconds. */
const maxAgeMs = 60_000;
/** An older report of a node that has just rejoined is from before its outage. */
const maxAgeAfterOutageMs = 15_000;

/** The uptimes that the resource list has for a node. */
export interface ListedUptimes {
  readonly nodeSeconds: number | null;
  /** The longest uptime of a guest on it. */
  readonly guestSeconds: number;
  readonly readAtMs: number;
}

interface Report {
  readonly uptimeSeconds: number | null;
  /** When the node sent this report, in epoch milliseconds. */
  readonly sentMs: number;
  readonly state: 'current' | 'unconfirmed' | 'stale' | 'offline';
}

/**
 * Detects when Proxmox only repeats a node's statistics. The cluster serves the last report of pvestatd for five minutes,
 * also after its node has rebooted, and only the uptime in it shows its age.
 */
export class NodeStatistics {
  #report: Report | null = null;
  #guestSeconds = 0;
  /** Whether the node has reported itself since it booted, but not its guests, which pvestatd reports later. */
  #isAwaitingGuests = false;

  /** Processes the latest lists. */
  observe({ nodeSeconds, guestSeconds, readAtMs }: ListedUptimes, isOffline: boolean): void {
    const before = this.#report ?? { uptimeSeconds: null, sentMs: readAtMs, state: 'unconfirmed' };
    this.#report = isOffline ? { ...before, state: 'offline' } : nextReport(before, nodeSeconds, readAtMs);
    if (!isOffline && nodeSeconds !== null)
      this.#isAwaitingGuests = this.#hasOldGuests(before, nodeSeconds, guestSeconds);
    this.#guestSeconds = guestSeconds;
  }

  /** Whether the listed uptime may be from before an outage. */
  get isUptimeOld(): boolean {
    return this.#report?.state === 'stale' || this.#report?.state === 'offline';
  }

  /** `undefined` if an online node's statistics are current, or the token may not read its uptime. */
  get record(): ClusterNode['statistics'] {
    const report = this.#report;
    if (report !== null && this.#isAwaitingGuests) return { state: 'stale', sinceMs: report.sentMs };
    if (report?.uptimeSeconds == null || report.state === 'current') return undefined;
    return { state: report.state === 'unconfirmed' ? 'unconfirmed' : 'stale', sinceMs: report.sentMs };
  }

  /** Shifts the stored timestamp after the system clock was changed. */
  shift(byMs: number): void {
    this.#report &&= { ...this.#report, sentMs: this.#report.sentMs + byMs };
  }

  /**
   * Whether a node's guests are listed as they were before it booted. Only the first reports after a boot are checked,
   * because a guest that has just been migrated can also look older than its node.
   */
  #hasOldGuests(before: Report, uptime: number, guestUptime: number): boolean {
    if (guestUptime === 0 || uptime * 1000 >= reportLifetimeMs) return false;
    const lastGuestUptime = this.#guestSeconds;
    const looksOld = guestUptime === lastGuestUptime || guestUptime > uptime;
    const mayHaveBooted =
      before.state === 'offline' ||
      before.state === 'stale' ||
      before.uptimeSeconds === null ||
      uptime < before.uptimeSeconds;
    return looksOld && (mayHaveBooted || (this.#isAwaitingGuests && guestUptime <= lastGuestUptime));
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
