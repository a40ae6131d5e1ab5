import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import { isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { isOutage } from '../../../domain/alarms/alarmCauses.ts';
import {
  backupIdWithoutStorage,
  hasLeftItsJob,
} from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import {
  type Incident,
  type IncidentEvent,
  incidentKey,
  offlineTotals,
} from '../../store/records/incident.ts';
import { AlarmRateLimit, limitedIntervalMs } from './alarmRateLimit.ts';
import type { ChannelLedger } from './channelLedger.ts';
import { ColdStarts } from './coldStarts.ts';
import { isFlappingWarning } from './flapDetection.ts';
import { announcesEnd, isSingleEvent, reportsLostData } from './noticeKinds.ts';
import { escalatesOnNewGuests, hasSettled, meetsSeverity } from './notificationRules.ts';
import {
  continuesInOtherAlarm,
  hasGuestsDown,
  isPartOfOutage,
  Outages,
  repeatsClearedAlarm,
} from './outages.ts';
import { type ChannelFilter, coversCluster } from './resolveNotifications.ts';

/** Compares the current alarms with those that a channel has announced, and decides what to send. */

/** A channel's view of the current alarms, and of the polling state needed to confirm that an alarm has ended. */
export interface AlarmView {
  /** Returns the current alarms. */
  all(): readonly FleetAlarm[];
  /** Whether the absence of an alarm proves that it has ended. */
  canConfirmEnd(alarm: FleetAlarm): boolean;
  /** Returns when a cluster's quorum and membership were read, in epoch milliseconds. */
  statusReadAtMs(cluster: string): number | null;
  /** Whether a cluster's alarms were evaluated before its guests, HA, votes and Ceph were first loaded. */
  isIncomplete(cluster: string): boolean;
  /** Whether the cluster is still configured. */
  hasCluster(key: string): boolean;
  /** Whether a guest of an ended alarm has left the backup job or storage that the alarm was about. */
  hasLeftBackupTarget(alarm: FleetAlarm): boolean;
  /** Whether a cluster has several nodes, and none is known to have been up since before a time. */
  hasBootedSince(cluster: string, epochMs: number): boolean;
  /** Returns the poll interval of the clusters. */
  pollIntervalMs(): number;
  /** Whether an alarm must wait, because this process has only just woken up or regained contact. */
  isTooEarly(alarm: FleetAlarm): boolean;
  /** Whether this machine would raise an alarm merely by leaving its network. */
  mayBeOffNetwork(alarm: FleetAlarm): boolean;
}

/** The upper limit on the delay between an alarm clearing and its resolved notification. */
const maxResolveDelayMs = 6_000;
/** How long an alarm must have improved before a relapse is sent as a worsened alarm. */
const improvementSettleMs = 5 * 60_000;
/**
 * How long an alarm must be unacknowledged before a reminder is sent. This covers the brief gap while an
 * acknowledgement is being replaced.
 */
const reminderSettleMs = 2_000;
/**
 * How long to delay the message about an unconfirmed partition, in addition to two poll intervals. This gives the
 * collector time to detect whether quorum was lost instead.
 */
const partitionSettleMs = 6_000;
/** How long to delay a message until its cluster has fully loaded, because a sent message cannot be corrected. */
const maxLoadWaitMs = 10_000;
/** How long the alarm rules and the list of clusters take to load their state from a store that has returned. */
const storeLoadMs = 30_000;

/** How long an alarm may outlast its cause, because a cluster notices a recovery later than the aggregator. */
const effectGraceMs = 60_000;

/** Returns how long an alarm must be absent before it is resolved, which covers two polls. */
export function resolveDelayMs(view: AlarmView): number {
  return Math.min(view.pollIntervalMs() + 1_000, maxResolveDelayMs);
}

/** A change of an alarm that must persist for a settle time before it takes effect. */
type PendingChange = 'started' | 'worsened' | 'reminder' | 'improved' | 'resolved' | 'unmonitored';

/** Compares the current alarms with the incidents of one channel, and decides what must be sent. */
export class IncidentTracker {
  readonly #ledger: ChannelLedger;
  readonly #view: AlarmView;
  readonly #clock: Clock;
  readonly #createdAtMs: number;
  readonly #outages = new Outages();
  readonly #coldStarts = new ColdStarts((cluster, epochMs) => this.#view.hasBootedSince(cluster, epochMs));
  readonly #rateLimit = new AlarmRateLimit();
  /** Until when each alarm is explained by another one, on the monotonic clock. */
  readonly #explainedUntilMs = new Map<string, number>();
  #adopted: { readonly keys: ReadonlySet<string>; readonly untilMs: number } | null = null;
  /** The pending changes by incident key. Times are monotonic. */
  #pending = new Map<string, { readonly state: PendingChange; readonly sinceMs: number }>();

  constructor(ledger: ChannelLedger, view: AlarmView, clock: Clock) {
    this.#ledger = ledger;
    this.#view = view;
    this.#clock = clock;
    this.#createdAtMs = clock.monotonicMs();
  }

  /** Keeps stored incidents that are new to this process open, until their alarms could have been raised again. */
  willAdopt(stored: readonly Incident[]): void {
    const keys = new Set(stored.map(({ key }) => key).filter((key) => !this.#ledger.incidents.has(key)));
    this.#adopted = { keys, untilMs: this.#clock.monotonicMs() + storeLoadMs };
  }

  /**
   * Updates the ledger's incidents and returns the events to send.
   *
   * @param missed outages that have already ended. They are passed only once, so they do not wait for a cluster to load.
   */
  evaluate(
    all: readonly FleetAlarm[],
    missed: readonly FleetAlarm[],
    filter: ChannelFilter,
  ): IncidentEvent[] {
    const nowMs = this.#clock.monotonicMs();
    // The store can hold notices of a cluster that is no longer configured.
    const isWatched = ({ cluster }: FleetAlarm): boolean =>
      coversCluster(filter, cluster) && (cluster === null || this.#view.hasCluster(cluster));
    const alarms = [...all, ...missed].filter(isWatched).map((alarm) => this.#withAnnouncedId(alarm, all));
    const activeByKey = new Map(alarms.map((alarm) => [incidentKey(alarm), alarm]));
    this.#rateLimit.prune(nowMs);
    const open = [...this.#ledger.incidents.values()];
    this.#outages.update(
      alarms,
      open.filter((incident) => this.#canExplainOthers(incident, nowMs)).map(({ alarm }) => alarm),
      nowMs,
      this.#clock.now(),
    );

    this.#coldStarts.update(
      alarms,
      open.flatMap(({ alarm, isOnlyMentioned }) => (isOnlyMentioned ? [] : alarm)),
      nowMs,
    );
    for (const [id, untilMs] of this.#explainedUntilMs)
      if (untilMs <= nowMs) this.#explainedUntilMs.delete(id);
    for (const cause of alarms.filter((alarm) => meetsSeverity(alarm, filter.minSeverity)))
      for (const id of cause.explains ?? []) this.#explainedUntilMs.set(id, nowMs + effectGraceMs);

    const before = this.#pending;
    this.#pending = new Map();
    const markPending = (key: string, state: PendingChange): number => {
      const known = before.get(key);
      const sinceMs = known?.state === state ? known.sinceMs : nowMs;
      this.#pending.set(key, { state, sinceMs });
      return sinceMs;
    };
    const cleared = open.flatMap(({ key, alarm, isOnlyMentioned }) =>
      isOnlyMentioned || activeByKey.has(key) ? [] : alarm,
    );
    const events: IncidentEvent[] = [];
    for (const [key, current] of activeByKey) {
      // The node failure itself was suppressed as a flap, so send this alarm as critical instead.
      const alarm: FleetAlarm = this.#outages.isCrashDuringFlap(current)
        ? { ...current, severity: 'critical' }
        : current;
      const incident = this.#announcedIncident(key);
      const state = this.#compare(alarm, incident, filter);
      if (state === null || this.#explainedUntilMs.has(alarm.id)) continue;
      if (state === 'started' && repeatsClearedAlarm(alarm, cleared)) continue;
      const sinceMs = markPending(key, state);
      const isAwaitingLoad =
        state !== 'reminder' && this.#isLoading(alarm, nowMs - sinceMs) && !missed.includes(current);
      if (state === 'improved') {
        if (incident !== undefined && nowMs - sinceMs >= improvementSettleMs)
          this.#ledger.setIncident(key, { ...incident, baseline: toBaseline(alarm) });
      } else if (
        !isAwaitingLoad &&
        this.#isDue(alarm, state, sinceMs, nowMs) &&
        this.#isWithinRateLimit(alarm, nowMs)
      )
        events.push(this.#announce(alarm, state, alarms));
    }
    for (const incident of open) {
      const { key, alarm } = incident;
      if (this.#adopted?.keys.has(key) && nowMs < this.#adopted.untilMs) continue;
      if (!isWatched(alarm)) {
        if (this.#hasEnded(key, markPending(key, 'unmonitored'), nowMs))
          events.push({ ...this.#resolve(incident, []), isUnmonitored: true });
        continue;
      }
      if (activeByKey.has(key) || this.#outages.supersedes(alarm) || continuesInOtherAlarm(alarm, alarms))
        continue;
      if (this.#coldStarts.delays(alarm)) continue;
      if (incident.isOnlyMentioned && alarms.some((other) => this.#delaysAllClear(other, alarm))) continue;
      const isConfirmed = this.#view.canConfirmEnd(alarm);
      if (!isConfirmed && before.get(key)?.state !== 'resolved') continue;
      if (!this.#hasEnded(key, markPending(key, 'resolved'), nowMs) || !isConfirmed) continue;
      const event = this.#resolve(incident, alarms);
      if (hasLeftItsJob(alarm, alarms)) events.push({ ...event, isUnmonitored: true, hasNoJob: true });
      else if (this.#view.hasLeftBackupTarget(alarm))
        events.push({ ...event, isUnmonitored: true, hasLeftTarget: true });
      else events.push(event);
    }
    for (const { incident } of events) this.#pending.delete(incident.key);
    return events
      .filter(({ change, incident }) => change !== 'resolved' || announcesEnd(incident.alarm, filter.type))
      .map((event) => {
        this.#rateLimit.record(event, nowMs);
        return this.#rateLimit.isLimited(event.incident.key) ? { ...event, isRateLimited: true } : event;
      });
  }

  /** A failed backup whose log has become unreadable continues its incident. */
  #withAnnouncedId(alarm: FleetAlarm, all: readonly FleetAlarm[]): FleetAlarm {
    if (alarm.kind !== 'backupFailed' || this.#ledger.incidents.has(alarm.id)) return alarm;
    const id = [...this.#ledger.incidents.keys()].find(
      (key) => backupIdWithoutStorage(key) === alarm.id && !all.some((other) => other.id === key),
    );
    return id === undefined ? alarm : { ...alarm, id };
  }

  /** Whether an active alarm has taken over guests from one that has ended, or is part of the same recovery. */
  #delaysAllClear(active: FleetAlarm, ended: FleetAlarm): boolean {
    if (active.cluster !== ended.cluster || !(isOutage(active) || hasGuestsDown(active))) return false;
    const isAwaitingMessage = this.#pending.get(incidentKey(active))?.state === 'started';
    return (
      isAwaitingMessage || active.guests.some(({ vmid }) => ended.guests.some((guest) => guest.vmid === vmid))
    );
  }

  #announcedIncident(key: string): Incident | undefined {
    const incident = this.#ledger.incidents.get(key);
    return incident?.isOnlyMentioned ? undefined : incident;
  }

  /** An outage whose incident is open only because of the rate limit must not suppress other alarms. */
  #canExplainOthers({ key, isOnlyMentioned }: Incident, nowMs: number): boolean {
    const pending = this.#pending.get(key);
    const hasEnded = pending?.state === 'resolved' && nowMs - pending.sinceMs > maxResolveDelayMs;
    return !isOnlyMentioned && !(hasEnded && this.#rateLimit.isLimited(key));
  }

  /** A severity above that of the last message is never delayed. */
  #isWithinRateLimit(alarm: FleetAlarm, nowMs: number): boolean {
    const key = incidentKey(alarm);
    const { severity } = this.#announcedIncident(key)?.alarm ?? alarm;
    return !isAtLeast(severity, alarm.severity) || this.#rateLimit.allowsFiring(key, nowMs);
  }

  /** Returns how a raised alarm differs from what was announced, or `null` if that is still accurate. */
  #compare(
    alarm: FleetAlarm,
    incident: Incident | undefined,
    { minSeverity, notifyWhenUnreachable = true }: ChannelFilter,
  ): Exclude<PendingChange, 'resolved' | 'unmonitored'> | null {
    if (alarm.acknowledgement !== null) {
      if (incident?.wasAcknowledged === false)
        this.#ledger.setIncident(incident.key, { ...incident, wasAcknowledged: true });
      return null;
    }
    if (!notifyWhenUnreachable && this.#view.mayBeOffNetwork(alarm)) return null;
    const meetsMinSeverity = meetsSeverity(alarm, minSeverity);
    if (incident === undefined) return meetsMinSeverity ? 'started' : null;
    const { severity, vmids } = incident.baseline;
    // A message that an isolated node's guests are still running must not be the last one if they stop.
    const tracksGuests =
      escalatesOnNewGuests(alarm) || (alarm.kind === 'nodeLost' && incident.alarm.guests.length === 0);
    const known = new Set(vmids);
    const hasNewGuests =
      (tracksGuests || areAllDown(alarm)) && alarm.guests.some(({ vmid }) => !known.has(vmid));
    if (meetsMinSeverity && (!isAtLeast(severity, alarm.severity) || hasNewGuests)) return 'worsened';
    if (meetsMinSeverity && incident.wasAcknowledged) return 'reminder';
    return severity !== alarm.severity || (tracksGuests && alarm.guests.length < known.size)
      ? 'improved'
      : null;
  }

  #isLoading({ cluster }: FleetAlarm, waitedMs: number): boolean {
    return cluster !== null && this.#view.isIncomplete(cluster) && waitedMs < maxLoadWaitMs;
  }

  #isDue(alarm: FleetAlarm, state: PendingChange, sinceMs: number, nowMs: number): boolean {
    if (state === 'reminder') return nowMs - sinceMs >= reminderSettleMs;
    if (this.#view.isTooEarly(alarm) || this.#coldStarts.delays(alarm)) return false;
    if (this.#outages.isCrashDuringFlap(alarm)) return true;
    if (this.#outages.isFlap(alarm) || this.#outages.explains(alarm, sinceMs, nowMs)) return false;
    if (this.#outages.isUnconfirmedPartition(alarm))
      return nowMs - sinceMs >= partitionSettleMs + 2 * this.#view.pollIntervalMs();
    return hasSettled(
      alarm.kind,
      nowMs - sinceMs,
      state === 'started' ? this.#clock.now() - alarm.sinceMs : 0,
    );
  }

  /**
   * Whether an alarm has been absent for two polls. After a takeover, this also waits for one poll, because the
   * previous sender may have had newer data.
   */
  #hasEnded(key: string, absentSinceMs: number, nowMs: number): boolean {
    const pollMs = this.#view.pollIntervalMs() + 1_000;
    const delayMs = this.#rateLimit.isLimited(key) ? limitedIntervalMs : resolveDelayMs(this.#view);
    return nowMs - absentSinceMs >= delayMs && nowMs - this.#createdAtMs >= pollMs;
  }

  #announce(
    alarm: FleetAlarm,
    change: IncidentEvent['change'],
    alarms: readonly FleetAlarm[],
  ): IncidentEvent {
    const previous = this.#announcedIncident(incidentKey(alarm));
    const incident = toIncident(alarm, previous);
    this.#ledger.setIncident(incident.key, incident);
    const offline =
      alarm.kind === 'nodeLost'
        ? offlineTotals(alarms.filter(({ cluster }) => cluster === alarm.cluster))
        : undefined;
    return {
      change,
      atMs: this.#clock.now(),
      incident,
      replaces: previous?.alarm ?? null,
      remaining: [],
      ...(offline && { offline }),
    };
  }

  #resolve(incident: Incident, alarms: readonly FleetAlarm[]): IncidentEvent {
    this.#ledger.setIncident(incident.key, null);
    const stillActive = (isPartOfOutage(incident.alarm) || incident.isOnlyMentioned ? alarms : [])
      .filter((alarm) => alarm.cluster === incident.alarm.cluster && !isSingleEvent(alarm))
      .filter(blocksAllClear);
    // Every alarm that the message lists must get an all-clear, even if it never gets a message of its own.
    for (const alarm of stillActive)
      if (!this.#ledger.incidents.has(incidentKey(alarm)))
        this.#ledger.setIncident(incidentKey(alarm), { ...toIncident(alarm), isOnlyMentioned: true });
    const remaining = stillActive.map((alarm) => ({
      summary: alarm.summary,
      isAnnounced: this.#pending.get(incidentKey(alarm))?.state !== 'started',
    }));
    const restartedNodes = this.#coldStarts.takeRestarts(incident.alarm, alarms);
    return {
      change: 'resolved',
      atMs: this.#clock.now(),
      incident,
      replaces: null,
      remaining,
      ...(restartedNodes.length > 0 && { restartedNodes }),
    };
  }
}

function toIncident(alarm: FleetAlarm, previous?: Incident): Incident {
  return {
    key: incidentKey(alarm),
    id: previous?.id ?? randomUUID(),
    alarm,
    startedAtMs: previous?.startedAtMs ?? alarm.sinceMs,
    baseline: toBaseline(alarm),
    wasAcknowledged: false,
  };
}

/** Whether the notification that an outage has ended must list this alarm as still active. */
function blocksAllClear(alarm: FleetAlarm): boolean {
  const { severity, kind } = alarm;
  return (
    severity === 'critical' ||
    kind === 'guestsStarting' ||
    kind === 'nodeRemoved' ||
    reportsLostData(alarm) ||
    isOutage(alarm) ||
    isFlappingWarning(alarm)
  );
}

function toBaseline(alarm: FleetAlarm): Incident['baseline'] {
  return {
    severity: alarm.severity,
    vmids: escalatesOnNewGuests(alarm) || areAllDown(alarm) ? alarm.guests.map(({ vmid }) => vmid) : [],
  };
}

/** Whether a risk has become a total outage. A single fenced node needs no message, because the first one predicts it. */
function areAllDown({ guests }: FleetAlarm): boolean {
  return guests.every(({ isDown }) => isDown);
}
