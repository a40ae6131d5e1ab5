import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import { isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { isOutage } from '../../../domain/alarms/alarmCauses.ts';
import { backupIdWithoutStorage } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { stableAfterMs } from '../../../domain/model/nodeDepartures.ts';
import {
  type Incident,
  type IncidentEvent,
  incidentKey,
  isOpenAtReceiver,
  offlineTotals,
} from '../../store/records/incident.ts';
import { AdvisoryTracker } from './advisoryTracker.ts';
import { AlarmRateLimit, limitedIntervalMs } from './alarmRateLimit.ts';
import type { AlarmView } from './alarmView.ts';
import type { ChannelLedger } from './channelLedger.ts';
import { ColdStarts } from './coldStarts.ts';
import { describeEnd } from './describeEnd.ts';
import { HostFlaps, isBriefIsolation, isFlappingWarning, isRelapse, maxHostFlapMs } from './flapDetection.ts';
import { hasLostLastCopy, isFurtherLoss } from './furtherLosses.ts';
import { announcesEnd, isInterimStep, isSingleEvent, reportsLostData } from './noticeKinds.ts';
import {
  escalatesOnNewGuests,
  type Hold,
  hasSettled,
  meetsSeverity,
  suppressionOf,
} from './notificationRules.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';
import {
  continuesInOtherAlarm,
  findRepairedAlarm,
  hasGuestsDown,
  isPartOfOutage,
  Outages,
} from './outages.ts';
import { type DueStart, type EndedIncident, RelatedAlarms, withLeadsFirst } from './relatedAlarms.ts';
import { type ChannelFilter, coversCluster, groupsMessages } from './resolveNotifications.ts';

/** Compares the current alarms with those that a channel has announced, and decides what to send. */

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
/** How long to wait for the execution of an approved request, whose message names the approver too. */
const interimStepMs = 60_000;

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
  readonly #outages: Outages;
  readonly #coldStarts = new ColdStarts();
  readonly #rateLimit = new AlarmRateLimit();
  readonly #hostFlaps = new HostFlaps();
  readonly #advisories: AdvisoryTracker;
  readonly #related: RelatedAlarms;
  /** The alarms that another one explains, and until when, on the monotonic clock. */
  readonly #explained = new Map<string, { readonly cause: FleetAlarm; readonly untilMs: number }>();
  /** Why the last evaluation queued no message, by incident key. */
  #holds: ReadonlyMap<string, Hold> = new Map();
  #adopted: { readonly keys: ReadonlySet<string>; readonly untilMs: number } | null = null;
  /** The pending changes by incident key. Times are monotonic. */
  #pending = new Map<string, { readonly state: PendingChange; readonly sinceMs: number }>();
  /** Whether the last evaluation has left an incident open without its alarm. */
  #isAwaitingEnd = false;

  constructor(ledger: ChannelLedger, view: AlarmView, clock: Clock) {
    this.#ledger = ledger;
    this.#view = view;
    this.#clock = clock;
    this.#createdAtMs = clock.monotonicMs();
    this.#outages = new Outages(view);
    this.#related = new RelatedAlarms(view.findCounterparts, () =>
      this.#openIncidents().filter(isOpenAtReceiver),
    );
    this.#advisories = new AdvisoryTracker(ledger, view, clock);
  }

  /** Whether the time or the state of polling can change the next evaluation, although the alarms stay the same. */
  get isSettling(): boolean {
    return (
      this.#isAwaitingEnd ||
      this.#pending.size + this.#explained.size > 0 ||
      !this.#outages.isEmpty ||
      this.#related.hasCounterparts ||
      this.#advisories.isSettling ||
      [...this.#holds.values()].some(({ reason, cause }) => reason === 'unreachable' || cause !== undefined)
    );
  }

  /** Keeps stored incidents that are new to this process open, until their alarms could have been raised again. */
  willAdopt(stored: readonly Incident[]): void {
    const keys = new Set(stored.map(({ key }) => key).filter((key) => !this.#ledger.incidents.has(key)));
    this.#isAwaitingEnd = true;
    this.#adopted = { keys, untilMs: this.#clock.monotonicMs() + storeLoadMs };
  }

  /**
   * Updates the ledger's incidents and returns the events to send.
   *
   * @param missed outages that have already ended. They are passed only once, so they wait neither for a cluster
   * to load nor for a node to rejoin.
   */
  evaluate(
    all: readonly FleetAlarm[],
    missed: readonly FleetAlarm[],
    filter: ChannelFilter,
  ): IncidentEvent[] {
    const nowMs = this.#clock.monotonicMs();
    const holds = new Map<string, Hold>();
    this.#holds = holds;
    // The store can hold notices of a cluster that is no longer configured.
    const isWatched = ({ cluster }: Pick<FleetAlarm, 'cluster'>): boolean =>
      coversCluster(filter, cluster) && (cluster === null || this.#view.hasCluster(cluster));
    for (const alarm of all) if (!isWatched(alarm)) holds.set(incidentKey(alarm), { reason: 'cluster' });
    const watched = [...all, ...missed].filter(isWatched);
    const isGrouping = groupsMessages(filter);
    const related = this.#related;
    related.update(isWatched, nowMs);
    const regular = watched.filter(({ advisory }) => advisory === undefined);
    const alarms = (isGrouping ? withLeadsFirst(regular) : regular).map((alarm) =>
      this.#withAnnouncedId(alarm, all),
    );
    const activeByKey = new Map(alarms.map((alarm) => [incidentKey(alarm), alarm]));
    this.#rateLimit.prune(nowMs);
    const open = this.#openIncidents();
    this.#outages.update(
      alarms,
      open.filter((incident) => this.#canExplainOthers(incident, nowMs)).map(({ alarm }) => alarm),
      nowMs,
      this.#clock.now(),
    );

    // The evidence of a single host's restart needs that alarm's own message.
    const minNodes = isGrouping && !filter.evidence ? 1 : 2;
    this.#coldStarts.update(
      alarms,
      open.flatMap(({ alarm, isOnlyMentioned }) => (isOnlyMentioned ? [] : alarm)),
      nowMs,
      (cluster, epochMs) => this.#view.hasBootedSince(cluster, epochMs, minNodes),
    );
    for (const [id, { untilMs }] of this.#explained) if (untilMs <= nowMs) this.#explained.delete(id);
    for (const cause of alarms.filter((alarm) => meetsSeverity(alarm, filter.minSeverity)))
      for (const id of cause.explains ?? [])
        this.#explained.set(id, { cause, untilMs: nowMs + effectGraceMs });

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
    for (const { key, alarm } of open) this.#hostFlaps.observe(alarm, activeByKey.has(key), nowMs);
    const events: IncidentEvent[] = [];
    const announce = (alarm: FleetAlarm, change: IncidentEvent['change']): void => {
      events.push(this.#announce(alarm, change, alarms, isGrouping));
    };
    const starts: DueStart[] = [];
    for (const [key, current] of activeByKey) {
      // The node failure itself was suppressed as a flap, so send this alarm as critical instead.
      const alarm: FleetAlarm = this.#outages.isCrashDuringFlap(current)
        ? { ...current, severity: 'critical' }
        : current;
      const incident = this.#announcedIncident(key);
      const state = this.#compare(alarm, incident, filter);
      if (typeof state !== 'string') {
        if (state !== null) holds.set(key, state);
        continue;
      }
      const cause =
        this.#explained.get(alarm.id)?.cause ??
        (state === 'started' ? findRepairedAlarm(alarm, cleared) : undefined) ??
        (isGrouping && state !== 'improved' ? related.findCover(alarm)?.alarm : undefined);
      if (cause !== undefined) {
        holds.set(key, { reason: 'partOfOther', cause });
        continue;
      }
      const sinceMs = markPending(key, state);
      if (state === 'improved') {
        if (incident !== undefined && nowMs - sinceMs >= improvementSettleMs)
          this.#ledger.setIncident(key, { ...incident, baseline: toBaseline(alarm) });
        continue;
      }
      const isMissed = missed.includes(current);
      const isAwaitingLoad = state !== 'reminder' && this.#isLoading(alarm, nowMs - sinceMs) && !isMissed;
      const hold: Hold | null = isAwaitingLoad
        ? { reason: 'loading' }
        : (this.#findDelay(alarm, state, sinceMs, { isGrouping, isMissed }) ??
          this.#checkRateLimit(alarm, nowMs));
      if (hold !== null) holds.set(key, hold);
      else if (isGrouping && state === 'started') starts.push({ alarm, waitedMs: nowMs - sinceMs });
      else announce(alarm, state);
    }
    for (const start of starts) {
      const hold = related.findHold(start, starts, alarms, holds);
      if (hold === null) announce(start.alarm, 'started');
      else holds.set(incidentKey(start.alarm), hold);
    }

    this.#isAwaitingEnd = open.some(({ key }) => !activeByKey.has(key));
    const ended: EndedIncident[] = [];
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
      const isConfirmed = this.#view.canConfirmEnd(alarm) && this.#view.lostGuestsOf(alarm) !== null;
      if (!isConfirmed && before.get(key)?.state !== 'resolved') continue;
      const absentSinceMs = markPending(key, 'resolved');
      const delayMs = incident.isFlapping ? stableAfterMs : 0;
      if (isConfirmed && this.#hasEnded(key, absentSinceMs, nowMs) && nowMs - absentSinceMs >= delayMs)
        ended.push({ incident, absentMs: nowMs - absentSinceMs });
    }
    const ends = isGrouping
      ? related.selectEnds(ended, alarms, holds)
      : ended.map(({ incident }) => ({ incident, unfinished: [] }));
    for (const { incident, unfinished } of ends)
      events.push(describeEnd(this.#resolve(incident, alarms, unfinished), alarms, this.#view));
    for (const { incident } of events) this.#pending.delete(incident.key);
    const alarmEvents = events
      .filter(({ change, incident }) => change !== 'resolved' || announcesEnd(incident.alarm, filter))
      .map((event) => {
        this.#rateLimit.record(event, nowMs);
        return this.#rateLimit.isLimited(event.incident.key) ? { ...event, isRateLimited: true } : event;
      });
    const advisories = watched.filter(({ advisory }) => advisory !== undefined);
    const describeAdvisory = (event: IncidentEvent): IncidentEvent =>
      event.change === 'resolved' && !event.isUnmonitored ? describeEnd(event, watched, this.#view) : event;
    return [...alarmEvents, ...this.#advisories.evaluate(advisories, filter, holds).map(describeAdvisory)];
  }

  /** Returns why the last evaluation queued no message about an alarm. It has no reason if nothing was left to send. */
  holdOf(alarm: FleetAlarm): Hold | undefined {
    return this.#holds.get(this.keyOf(alarm));
  }

  /** Returns the key of the incident that an alarm has or would get. */
  keyOf(alarm: FleetAlarm): string {
    return incidentKey(this.#withAnnouncedId(alarm, this.#view.all()));
  }

  /** Returns the incidents, except for those of advisories. */
  #openIncidents(): Incident[] {
    return [...this.#ledger.incidents.values()].filter(({ advisory }) => advisory === undefined);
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
    return incident?.isOnlyMentioned || incident?.advisory ? undefined : incident;
  }

  /** An outage whose incident is open only because of the rate limit must not suppress other alarms. */
  #canExplainOthers({ key, isOnlyMentioned }: Incident, nowMs: number): boolean {
    const pending = this.#pending.get(key);
    const hasEnded = pending?.state === 'resolved' && nowMs - pending.sinceMs > maxResolveDelayMs;
    return !isOnlyMentioned && !(hasEnded && this.#rateLimit.isLimited(key));
  }

  /** A severity above that of the last message is never delayed. */
  #checkRateLimit(alarm: FleetAlarm, nowMs: number): Hold | null {
    const key = incidentKey(alarm);
    const { severity } = this.#announcedIncident(key)?.alarm ?? alarm;
    const isAllowed = !isAtLeast(severity, alarm.severity) || this.#rateLimit.allowsFiring(key, nowMs);
    return isAllowed ? null : { reason: 'rateLimit' };
  }

  /** Returns how a raised alarm differs from what was announced, why the channel ignores it, or `null` if that is still accurate. */
  #compare(
    alarm: FleetAlarm,
    incident: Incident | undefined,
    { minSeverity, notifyWhenUnreachable = true, evidence = false }: ChannelFilter,
  ): Exclude<PendingChange, 'resolved' | 'unmonitored'> | Hold | null {
    // Without its evidence, a node's return adds nothing to the all-clear of its outage.
    const isReturn = alarm.kind === 'nodeReturned';
    if (isReturn && !evidence) return { reason: 'evidence' };
    const meetsMinSeverity = isReturn ? minSeverity !== 'critical' : meetsSeverity(alarm, minSeverity);
    if (incident === undefined && !meetsMinSeverity) return { reason: 'severity' };
    const suppression = suppressionOf(alarm);
    if (suppression !== null) {
      if (incident?.wasAcknowledged === false)
        this.#ledger.setIncident(incident.key, { ...incident, wasAcknowledged: true });
      return suppression;
    }
    if (!notifyWhenUnreachable && this.#view.mayBeOffNetwork(alarm)) return { reason: 'unreachable' };
    if (incident === undefined) return 'started';
    if (isRelapse(alarm, incident) || isFurtherLoss(alarm, incident.alarm)) return 'worsened';
    const { severity, vmids } = this.#baselineOf(incident, alarm);
    // A message that an isolated node's guests are still running must not be the last one if they stop.
    const tracksGuests =
      escalatesOnNewGuests(alarm) || (alarm.kind === 'nodeLost' && incident.alarm.guests.length === 0);
    const known = new Set(vmids);
    const hasNewGuests =
      (tracksGuests || areAllDown(alarm)) && alarm.guests.some(({ vmid }) => !known.has(vmid));
    if (meetsMinSeverity && (!isAtLeast(severity, alarm.severity) || hasNewGuests)) return 'worsened';
    if (meetsMinSeverity && incident.wasAcknowledged) return 'reminder';
    if (severity !== alarm.severity || (tracksGuests && alarm.guests.length < known.size)) return 'improved';
    // The rate limit has kept the incident open, so the alarm's return has no message.
    const hasReturned = alarm.sinceMs > (incident.announcedAtMs ?? alarm.sinceMs);
    return hasReturned && this.#rateLimit.isLimited(incident.key) ? { reason: 'rateLimit' } : null;
  }

  /** Returns what was announced. An incident from before 0.10.0 may lack its guests, which are then no news. */
  #baselineOf(incident: Incident, current: FleetAlarm): Incident['baseline'] {
    const { key, alarm, baseline } = incident;
    if (baseline.vmids.length > 0 || !escalatesOnNewGuests(alarm)) return baseline;
    const { guests } = alarm.guests.length === 0 && alarm.summary === current.summary ? current : alarm;
    if (guests.length === 0) return baseline;
    const completed = { ...baseline, vmids: guests.map(({ vmid }) => vmid) };
    this.#ledger.setIncident(key, { ...incident, alarm: { ...alarm, guests }, baseline: completed });
    return completed;
  }

  #isLoading({ cluster }: FleetAlarm, waitedMs: number): boolean {
    return cluster !== null && this.#view.isIncomplete(cluster) && waitedMs < maxLoadWaitMs;
  }

  /** Returns why a change must wait, or `null` if it is due. */
  #findDelay(
    alarm: FleetAlarm,
    state: PendingChange,
    sinceMs: number,
    { isGrouping, isMissed }: { readonly isGrouping: boolean; readonly isMissed: boolean },
  ): Hold | null {
    const nowMs = this.#clock.monotonicMs();
    const observedMs = nowMs - sinceMs;
    const ageMs = this.#clock.now() - alarm.sinceMs;
    const unless = (isDue: boolean): Hold | null => (isDue ? null : { reason: 'settling' });
    if (state === 'reminder') return unless(observedMs >= reminderSettleMs);
    if (this.#view.isTooEarly(alarm)) return { reason: 'reconnecting' };
    if (this.#coldStarts.delays(alarm)) return { reason: 'clusterStart' };
    if (this.#outages.isCrashDuringFlap(alarm)) return null;
    const isHostFlap =
      isRelapse(alarm, this.#announcedIncident(incidentKey(alarm))) && observedMs < maxHostFlapMs;
    if (isHostFlap || this.#outages.isFlap(alarm)) return { reason: 'flapping' };
    const cause = this.#outages.findCause(alarm, sinceMs, nowMs);
    if (cause !== undefined) return { reason: 'partOfOther', cause };
    if (state === 'started' && !isMissed && isBriefIsolation(alarm, Math.max(observedMs, ageMs), this.#view))
      return { reason: 'settling' };
    if (this.#outages.isUnconfirmedPartition(alarm))
      return unless(observedMs >= partitionSettleMs + 2 * this.#view.pollIntervalMs());
    if (isGrouping && isInterimStep(alarm)) return unless(Math.max(observedMs, ageMs) >= interimStepMs);
    return unless(hasSettled(alarm.kind, observedMs, state === 'started' ? ageMs : 0));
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
    isGrouping: boolean,
  ): IncidentEvent {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#ledger.incidents.get(incidentKey(alarm));
    // It can be that of an advisory, whose alert at the receiver must be replaced.
    const previous = known !== undefined && isOpenAtReceiver(known) ? known : undefined;
    this.#hostFlaps.observe(alarm, true, nowMs);
    const isFlapping =
      change === 'started'
        ? this.#hostFlaps.isFlapping(alarm, nowMs)
        : previous?.isFlapping && !isRelapse(alarm, previous);
    const group = isGrouping ? (previous?.group ?? this.#related.groupOf(alarm)) : undefined;
    // A missed outage has ended, so its node responds for another reason.
    const wasIsolated =
      this.#view.isOnlyIsolated(alarm) && this.#view.all().some(({ id }) => id === alarm.id);
    const incident: Incident = {
      ...toIncident(alarm, previous),
      ...(wasIsolated && { wasIsolated }),
      ...(previous &&
        (previous.hasStopped || hasLostLastCopy(alarm, previous.alarm)) && { hasStopped: true }),
      announcedAtMs: this.#clock.now(),
      ...(previous?.sentAtMs !== undefined && { sentAtMs: previous.sentAtMs }),
      isUnconfirmed: true,
      ...(group !== undefined && { group }),
      ...(isGrouping && isFlapping && { isFlapping }),
    };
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

  /** @param unfinished the active alarms of the same event. */
  #resolve(
    incident: Incident,
    alarms: readonly FleetAlarm[],
    unfinished: readonly FleetAlarm[] = [],
  ): IncidentEvent {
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
    for (const { summary, cluster } of unfinished.filter((alarm) => !stillActive.includes(alarm)))
      remaining.push({
        summary: messages.clusterAlarm({ summary, cluster: cluster ?? '' }),
        isAnnounced: true,
      });
    const { kind, cluster, subject } = incident.alarm;
    const hasRestarted =
      kind === 'nodeLost' && this.#view.hasRestartedSince(cluster ?? '', subject, incident.startedAtMs);
    const restartedNodes = hasRestarted ? [subject] : this.#coldStarts.takeRestarts(incident.alarm, alarms);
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
