import type { Clock } from '../../../base/clock.ts';
import { Stopwatch } from '../../../base/stopwatch.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';

/** Recognizes the alarms that come from this machine's sleep or from its network, rather than from a cluster. */

/** A longer gap between two updates means that the process was suspended. */
const maxGapMs = 15_000;

/** How long the network may take to return after a sleep, and the data to be read again after the network has returned. */
const graceMs = 60_000;

/** The kinds that report that a cluster or a receiver cannot be reached. */
const contactKinds: readonly string[] = [
  'unreachable',
  'connection',
  'backupServerUnreachable',
  'channelFailing',
  'heartbeatFailing',
];

/** The kinds that report one missing list. Their start time can be that of an earlier loss of the whole cluster. */
const missingDataKinds: readonly string[] = ['statusUnavailable', 'haStatusIncomplete', 'tasksUnavailable'];

/** The state of polling that {@link OwnConnectivity} reads. */
export interface ClusterContact {
  /** Returns the keys of all clusters. */
  clusters(): readonly string[];
  /** Whether the last poll of a cluster did not reach Proxmox, as opposed to being rejected by it. */
  isCutOff(cluster: string): boolean;
}

/** Tracks when this process woke up, and when it was last cut off from each cluster. */
export class OwnConnectivity {
  readonly #contact: ClusterContact;
  /** All times are from this stopwatch, which also counts a sleep. */
  readonly #elapsed: Stopwatch;
  #updatedAtMs = 0;
  #wokeAtMs = Number.NEGATIVE_INFINITY;
  readonly #cutOffAtMs = new Map<string, number>();

  constructor(contact: ClusterContact, clock: Clock) {
    this.#contact = contact;
    this.#elapsed = new Stopwatch(clock);
  }

  /** Marks the start of regular updates, so that the time before it does not count as a sleep. */
  start(): void {
    this.#updatedAtMs = this.#elapsed.ms;
  }

  /** Must be called every few seconds. */
  update(): void {
    const nowMs = this.#elapsed.ms;
    if (nowMs - this.#updatedAtMs > maxGapMs) this.#wokeAtMs = nowMs;
    this.#updatedAtMs = nowMs;
    for (const cluster of this.#contact.clusters())
      if (this.#contact.isCutOff(cluster)) this.#cutOffAtMs.set(cluster, nowMs);
  }

  /** Whether it is too early to send an alarm, because this process has only just woken up or regained contact. */
  isTooEarly({ kind, cluster }: FleetAlarm): boolean {
    const isMissingData = missingDataKinds.includes(kind);
    if (!isMissingData && !contactKinds.includes(kind)) return false;
    const nowMs = this.#elapsed.ms;
    if (nowMs - this.#updatedAtMs > maxGapMs || nowMs - this.#wokeAtMs < graceMs) return true;
    const cutOffAtMs = isMissingData && cluster !== null ? this.#cutOffAtMs.get(cluster) : undefined;
    return cutOffAtMs !== undefined && nowMs - cutOffAtMs < graceMs;
  }

  /** Whether this machine would raise an alarm merely by leaving its network. */
  mayBeOffNetwork({ kind, cluster }: FleetAlarm): boolean {
    return contactKinds.includes(kind) && (cluster === null || this.#contact.isCutOff(cluster));
  }
}
