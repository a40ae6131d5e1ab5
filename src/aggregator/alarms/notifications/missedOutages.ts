import type { Clock } from '../../../base/clock.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { outageRoleOf } from '../../../domain/alarms/alarmKinds.ts';
import type { HandledOutage, ObservedOutage } from '../../store/records/incident.ts';
import { maxMissedOutageAgeMs } from '../../store/records/outboxStore.ts';
import { isFlap, isFlappingWarning } from './flapDetection.ts';
import type { AlarmView } from './incidentTracker.ts';
import { isOutage } from './outages.ts';

/**
 * Finds the outages that ended before a channel's sender handled them. A valid lease does not prove that the sender has
 * seen an outage, because it may still be loading the cluster or its polls may be late.
 */

type Scope = Pick<HandledOutage, 'cluster' | 'node'>;

/** Exceeds the age of any observation that is compared with a handled outage. */
const handledRetentionMs = 2 * maxMissedOutageAgeMs;

/** The outages that this process has seen, and those that standbys have reported to it. Times are epoch milliseconds. */
export class ObservedOutages {
  readonly #view: AlarmView;
  readonly #clock: Clock;
  #active = new Map<string, ObservedOutage>();
  readonly #ended = new Map<string, ObservedOutage>();

  constructor(view: AlarmView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  /** Records the current alarms. */
  update(): void {
    const alarms = this.#view.all();
    const before = this.#active;
    this.#active = new Map();
    for (const alarm of alarms.filter(isDefiniteOutage)) {
      const key = keyOf(scopeOf(alarm));
      const lastReadMs = this.#readAtMs(alarm) ?? this.#clock.now();
      this.#active.set(key, { alarm, firstReadMs: before.get(key)?.firstReadMs ?? lastReadMs, lastReadMs });
    }
    for (const [key, outage] of before) {
      const { alarm, lastReadMs } = outage;
      if (
        !this.#active.has(key) &&
        !isFlap(alarm, lastReadMs - alarm.sinceMs, alarms.filter(isFlappingWarning))
      )
        this.addEnded(outage);
    }
  }

  /** Adds an outage that has ended, unless a later one of the same node is known. */
  addEnded(outage: ObservedOutage): void {
    const key = keyOf(scopeOf(outage.alarm));
    if (outage.firstReadMs >= (this.#ended.get(key)?.firstReadMs ?? 0)) this.#ended.set(key, outage);
  }

  /**
   * Returns the ended outages that no sender has handled, and forgets the others. An outage is withheld while the data of
   * this process is older, because a late poll could still raise it.
   */
  missed(handled: readonly HandledOutage[]): ObservedOutage[] {
    for (const [key, outage] of this.#ended) {
      const isExpired = Math.abs(this.#clock.now() - outage.lastReadMs) > maxMissedOutageAgeMs;
      if (isExpired || handled.some((entry) => covers(entry, outage))) this.#ended.delete(key);
    }
    return [...this.#ended]
      .filter(
        ([key, { alarm, lastReadMs }]) =>
          !this.#active.has(key) && (this.#readAtMs(alarm) ?? 0) >= lastReadMs,
      )
      .map(([, outage]) => outage);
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
