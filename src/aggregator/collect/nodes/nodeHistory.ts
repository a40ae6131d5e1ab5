import {
  type BootReading,
  hasBootedBetween,
  type NodeBoot,
  reportIntervalMs,
  uptimeMarginMs,
  uptimeOf,
} from './nodeBoots.ts';
import { NodeShutdown } from './nodeShutdown.ts';
import { type ListedUptimes, NodeStatistics } from './nodeStatistics.ts';

/** A node's row in the responding node's member list. */
export interface Membership {
  readonly online: boolean | null;
  readonly isQuorate: boolean;
  /** Whether the previous attempt to read the list failed, or there was none. */
  readonly isAfterGap: boolean;
}

/** A boot that has not been checked for a shutdown before it. */
export interface UnreportedBoot {
  readonly previous: NodeBoot;
  /** Whether the cluster was found without quorum after a loss of contact, as after a power cut. */
  readonly isAfterClusterOutage: boolean;
  /** Whether it ended an outage that had an alarm. */
  readonly isAfterReportedOutage: boolean;
}

/** The one record of a node's boots, shutdowns, departures and returns. Times are epoch milliseconds. */
export class NodeHistory {
  readonly shutdown = new NodeShutdown();
  readonly statistics = new NodeStatistics();
  /** The last known boot. Unlike a time that is computed from the uptime, it does not drift between rounds. */
  bootedAtMs: number | null = null;
  /** When it last rejoined after it was listed as offline. */
  returnedAtMs: number | null = null;
  /** The restart check clears it. */
  unreportedBoot: UnreportedBoot | null = null;
  #reading: BootReading | null = null;
  #isOffline = false;
  #isQuorateMember = true;
  /** Lasts from a departure or a loss of quorum until a current uptime shows whether the node has booted meanwhile. */
  #absence: 'reported' | 'unreported' | null = null;

  /** The last reading of the uptime. `null` during a reported outage, whose boot needs no message of its own. */
  get boot(): NodeBoot | null {
    if (this.#reading === null || this.#absence === 'reported') return null;
    return { bootMs: this.#reading.bootMs, seenMs: this.#reading.seenMs };
  }

  /** Continues from a saved {@link boot}. */
  restore(boot: NodeBoot): void {
    this.#reading = boot;
  }

  /** Processes a current member list. */
  recordMembership({ online, isQuorate, isAfterGap }: Membership, nowMs: number): void {
    if (this.#isOffline && online === true) {
      this.returnedAtMs = nowMs;
      if (this.shutdown.sinceMs !== null) this.shutdown.recordUp(nowMs, nowMs);
    } else if (!this.#isOffline) this.shutdown.recordUp(0, nowMs);
    if (online !== null) this.#isOffline = !online;
    this.#isQuorateMember = online === true && isQuorate;
    if (!this.#isQuorateMember) this.#absence ??= isAfterGap && !isQuorate ? 'unreported' : 'reported';
  }

  /** Processes the node's row in the resource list. */
  recordUptimes(listed: ListedUptimes, nowMs: number, monotonicMs: number): void {
    this.statistics.observe(listed, this.#isOffline);
    const uptimeMs = (listed.nodeSeconds ?? 0) * 1000;
    const last = this.#reading;
    if (uptimeMs === 0 || this.statistics.isUptimeOld) return;
    if (last !== null && uptimeMs === uptimeOf(last)) {
      this.bootedAtMs ??= last.bootMs;
      return;
    }
    const bootMs = listed.readAtMs - uptimeMs;
    const reading = { bootMs, seenMs: listed.readAtMs, monotonicBootMs: monotonicMs - uptimeMs };
    const hasBooted = last !== null && hasBootedBetween(last, reading);
    this.#reading = reading;
    if (hasBooted) this.bootedAtMs = bootMs;
    else this.recordBootTime(bootMs);
    if (hasBooted)
      this.unreportedBoot = {
        previous: last,
        isAfterClusterOutage: this.#absence === 'unreported',
        isAfterReportedOutage: this.#absence === 'reported',
      };
    if (this.#isQuorateMember) this.#absence = null;
    // A node can reboot between two rounds, and is then never seen offline.
    const endsShutdown =
      hasBooted && bootMs + reportIntervalMs > (this.shutdown.sinceMs ?? Number.POSITIVE_INFINITY);
    this.shutdown.recordUp(endsShutdown ? nowMs : bootMs - reportIntervalMs, nowMs);
  }

  /** Records a boot time that was computed from a current uptime. */
  recordBootTime(bootMs: number): void {
    if (Math.abs(bootMs - (this.bootedAtMs ?? 0)) > uptimeMarginMs) this.bootedAtMs = bootMs;
  }

  /** Shifts the stored timestamps after the system clock was changed. */
  shift(byMs: number): void {
    this.statistics.shift(byMs);
    this.bootedAtMs &&= this.bootedAtMs + byMs;
    this.returnedAtMs &&= this.returnedAtMs + byMs;
    this.#reading &&= {
      ...this.#reading,
      bootMs: this.#reading.bootMs + byMs,
      seenMs: this.#reading.seenMs + byMs,
    };
  }
}
