import type { Clock } from '../../../base/clock.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { isOutage } from '../../../domain/alarms/alarmCauses.ts';
import { outageRoleOf } from '../../../domain/alarms/alarmKinds.ts';
import type { HandledOutage, ObservedOutage } from '../../store/records/incident.ts';
import { leaseMs, maxMissedOutageAgeMs } from '../../store/records/outboxStore.ts';
import type { AlarmView } from './alarmView.ts';
import { isBriefIsolation, isFlap, isFlappingWarning } from './flapDetection.ts';

/**
 * Finds the outages that ended before a channel's sender handled them. A valid lease does not prove that the sender has
 * seen an outage, because it may still be loading the cluster or its polls may be late.
 */

type Scope = Pick<HandledOutage, 'cluster' | 'node'>;

/** Exceeds the age of any observation that is compared with a handled outage. */
const handledRetentionMs = 2 * maxMissedOutageAgeMs;

/** The outages that this process has seen, and those that others have stored. Times are epoch milliseconds. */
export class ObservedOutages {
  readonly #view: AlarmView;
  readonly #clock: Clock;
  /** The latest outage of each node, and of each cluster as a whole. */
  readonly #own = new Map<string, ObservedOutage>();
  /** Whether the last update has skipped an isolation that may still become an outage. */
  #isAwaitingRejoin = false;
  /** The outages in the store, as of the sender's last read. */
  stored: readonly ObservedOutage[] = [];

  constructor(view: AlarmView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  /** Whether further updates are needed, even if the alarms stay the same. */
  get isSettling(): boolean {
    return this.#isAwaitingRejoin || this.#own.size + this.stored.length > 0;
  }

  /** Whether a current alarm has been recorded as an outage. */
  isOngoing(alarm: FleetAlarm): boolean {
    return this.#own.get(keyOf(scopeOf(alarm)))?.hasEnded === false;
  }

  /** Records the current alarms. Returns whether an outage has begun. */
  update(): boolean {
    const alarms = this.#view.all();
    const warnings = alarms.filter(isFlappingWarning);
    const active = new Map(alarms.filter(isDefiniteOutage).map((alarm) => [keyOf(scopeOf(alarm)), alarm]));
    for (const [key, outage] of this.#own) {
      if (active.has(key)) continue;
      if (this.#isExpired(outage)) this.#own.delete(key);
      else if (!outage.hasEnded) this.#own.set(key, { ...outage, hasEnded: true });
    }
    let hasBegun = false;
    this.#isAwaitingRejoin = false;
    for (const [key, alarm] of active) {
      const lastReadMs = this.#readAtMs(alarm) ?? this.#clock.now();
      const previous = this.#own.get(key);
      const isNew = previous === undefined || previous.hasEnded;
      if (isNew && isFlap(alarm, lastReadMs - alarm.sinceMs, warnings)) continue;
      if (isNew && isBriefIsolation(alarm, this.#clock.now() - alarm.sinceMs, this.#view)) {
        this.#isAwaitingRejoin = true;
        continue;
      }
      hasBegun ||= isNew;
      this.#own.set(key, {
        alarm,
        firstReadMs: isNew ? lastReadMs : previous.firstReadMs,
        lastReadMs,
        hasEnded: false,
      });
    }
    return hasBegun;
  }

  /** Returns the outages to store. It includes ongoing ones, because this process may stop before they end. */
  unhandled(handled: readonly HandledOutage[]): ObservedOutage[] {
    return [...this.#own.values()].filter((outage) => this.#isUnhandled(outage, handled));
  }

  /** Returns the alarms of the outages that are over, and that no sender has handled. */
  missed(handled: readonly HandledOutage[]): FleetAlarm[] {
    const outages = [...this.stored, ...this.#own.values()].sort((a, b) => a.lastReadMs - b.lastReadMs);
    const latest = new Map(outages.map((outage) => [keyOf(scopeOf(outage.alarm)), outage]));
    return [...latest.values()]
      .filter(
        (outage) =>
          !this.isOngoing(outage.alarm) && this.#isOver(outage) && this.#isUnhandled(outage, handled),
      )
      .map(({ alarm }) => alarm);
  }

  /** Whether no late poll of this process can raise an outage, and its observer no longer reports it. */
  #isOver({ alarm, lastReadMs, hasEnded }: ObservedOutage): boolean {
    const silenceMs = hasEnded ? 0 : this.#view.pollIntervalMs() + leaseMs;
    return (this.#readAtMs(alarm) ?? 0) >= lastReadMs + silenceMs;
  }

  #isUnhandled(outage: ObservedOutage, handled: readonly HandledOutage[]): boolean {
    return !this.#isExpired(outage) && !handled.some((entry) => covers(entry, outage));
  }

  #isExpired({ lastReadMs }: ObservedOutage): boolean {
    return Math.abs(this.#clock.now() - lastReadMs) > maxMissedOutageAgeMs;
  }

  #readAtMs({ cluster }: FleetAlarm): number | null {
    return cluster === null ? null : this.#view.statusReadAtMs(cluster);
  }
}

/** Whether an alarm is an outage by itself. A partition is only one once a node is offline or it has been announced. */
export function isDefiniteOutage(alarm: FleetAlarm): boolean {
  return isOutage(alarm) && alarm.kind !== 'partitioned';
}

/** Adds outages that are being handled now. Only the latest entry of each node is kept, and old ones are dropped. */
export function withHandledOutages(
  handled: readonly HandledOutage[],
  outages: readonly FleetAlarm[],
  nowMs: number,
): HandledOutage[] {
  const recent = handled.filter(({ untilMs }) => Math.abs(nowMs - untilMs) < handledRetentionMs);
  const entries = [...recent, ...outages.map((alarm) => ({ ...scopeOf(alarm), untilMs: nowMs }))];
  entries.sort((a, b) => a.untilMs - b.untilMs);
  return [...new Map(entries.map((entry) => [keyOf(entry), entry])).values()];
}

/** One aggregator can see an offline node where another, which polls that node, sees a loss of quorum. */
function covers(handled: HandledOutage, { alarm, firstReadMs }: ObservedOutage): boolean {
  const { cluster, node } = scopeOf(alarm);
  const overlaps = (a: string | null, b: string | null): boolean => a === null || b === null || a === b;
  return firstReadMs <= handled.untilMs && overlaps(handled.cluster, cluster) && overlaps(handled.node, node);
}

function scopeOf({ cluster, kind, subject }: FleetAlarm): Scope {
  return { cluster, node: outageRoleOf(kind) === 'nodeOutage' ? subject : null };
}

function keyOf({ cluster, node }: Scope): string {
  return JSON.stringify([cluster, node]);
}
