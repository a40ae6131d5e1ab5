import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import { alarmSeverities, isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { channelSettleTimeMs } from '../../../domain/alarms/alarmKinds.ts';
import { type Incident, type IncidentEvent, incidentKey } from '../../store/records/incident.ts';
import type { AlarmView } from './alarmView.ts';
import type { ChannelLedger } from './channelLedger.ts';
import { type Hold, meetsSeverity, suppressionOf } from './notificationRules.ts';
import { type ChannelFilter, coversCluster, tracksIncidents } from './resolveNotifications.ts';

type Memory = NonNullable<Incident['advisory']>;

/** How long an advisory that is due waits for later ones, which are computed one cluster and one list at a time. */
const maxWaitMs = 2 * 60_000;
/** How long a subject or a severity must have been absent before it is sent again. */
const memoryMs = 7 * 86_400_000;
/** How long an advisory must have been absent before its end is sent. */
const endDelayMs = 60_000;
/** The same for one that has already returned once. It covers a forecast that follows the nightly backups. */
const recurringEndDelayMs = 86_400_000;

/** Decides which advisories a channel gets: each one once, and again only if it gets worse. */
export class AdvisoryTracker {
  readonly #ledger: ChannelLedger;
  readonly #view: AlarmView;
  readonly #clock: Clock;
  /** Since when each advisory has had something to send, by incident key, on the monotonic clock. */
  #pendingSinceMs = new Map<string, number>();
  #isAwaitingEnd = false;

  constructor(ledger: ChannelLedger, view: AlarmView, clock: Clock) {
    this.#ledger = ledger;
    this.#view = view;
    this.#clock = clock;
  }

  /** Whether the last evaluation has left a message to be sent later. */
  get isSettling(): boolean {
    return this.#pendingSinceMs.size > 0 || this.#isAwaitingEnd;
  }

  /**
   * Updates the ledger's advisories and returns the events to send.
   *
   * @param advisories those of the channel's clusters.
   * @param holds receives the reason for each advisory that is not sent.
   */
  evaluate(
    advisories: readonly FleetAlarm[],
    filter: ChannelFilter,
    holds: Map<string, Hold>,
  ): IncidentEvent[] {
    const nowMs = this.#clock.monotonicMs();
    const active = new Map(advisories.map((alarm) => [incidentKey(alarm), alarm]));
    this.#isAwaitingEnd = false;
    const ends = [...this.#ledger.incidents.values()].flatMap((incident) =>
      incident.advisory === undefined
        ? []
        : this.#follow(incident, incident.advisory, active.get(incident.key), filter),
    );
    const pending = [...active].filter(([key, alarm]) => {
      const hold = findExclusion(alarm, filter);
      if (hold !== null) holds.set(key, hold);
      return hold === null && this.#hasNews(alarm, filter);
    });
    this.#pendingSinceMs = new Map(pending.map(([key]) => [key, this.#pendingSinceMs.get(key) ?? nowMs]));
    const overdueMs = pending.map(
      ([key, { kind }]) => nowMs - (this.#pendingSinceMs.get(key) ?? nowMs) - channelSettleTimeMs(kind),
    );
    const longestMs = Math.max(...overdueMs);
    const awaitsOthers = overdueMs.some((ms) => ms < 0 && longestMs - ms <= maxWaitMs);
    const starts = pending.flatMap(([key, alarm], index) => {
      const known = this.#ledger.incidents.get(key);
      // An alarm that has become an advisory must first end its own incident, which has the same key.
      const isFree = known === undefined || known.advisory !== undefined;
      if (isFree && !awaitsOthers && (overdueMs[index] ?? 0) >= 0) {
        this.#pendingSinceMs.delete(key);
        return this.#announce(alarm);
      }
      holds.set(key, { reason: 'settling' });
      return [];
    });
    return [...ends, ...starts];
  }

  #hasNews(alarm: FleetAlarm, filter: ChannelFilter): boolean {
    const memory = this.#ledger.incidents.get(incidentKey(alarm))?.advisory;
    if (memory === undefined || (memory.isClosed && tracksIncidents(filter))) return true;
    const sent = new Set(memory.facts.map(({ name }) => name));
    return factsOf(alarm).some((name) => !sent.has(name));
  }

  /** Records what is absent from an advisory that was sent, and returns its end if that is due. */
  #follow(
    incident: Incident,
    memory: Memory,
    alarm: FleetAlarm | undefined,
    filter: ChannelFilter,
  ): IncidentEvent[] {
    const { cluster } = incident.alarm;
    const isWatched =
      isSelected(incident.alarm, filter) &&
      coversCluster(filter, cluster) &&
      (cluster === null || this.#view.hasCluster(cluster));
    const current = isWatched ? alarm : undefined;
    this.#isAwaitingEnd ||= current === undefined && !memory.isClosed && tracksIncidents(filter);
    if (isWatched && current === undefined && !this.#view.canConfirmEnd(incident.alarm)) return [];
    const atMs = this.#clock.now();
    const present = new Set(current === undefined ? [] : factsOf(current));
    const facts = memory.facts
      .map((fact) => {
        const absentSinceMs = present.has(fact.name) ? null : Math.min(fact.absentSinceMs ?? atMs, atMs);
        return absentSinceMs === fact.absentSinceMs ? fact : { ...fact, absentSinceMs };
      })
      .filter(({ absentSinceMs }) => atMs - (absentSinceMs ?? atMs) < memoryMs);
    const delayMs = memory.isRecurring && isWatched ? recurringEndDelayMs : endDelayMs;
    const sendsEnd =
      tracksIncidents(filter) &&
      !memory.isClosed &&
      facts.every(({ absentSinceMs }) => atMs - (absentSinceMs ?? atMs) >= delayMs);
    if (sendsEnd || memory.facts.some((fact, index) => fact !== facts[index])) {
      const advisory = { ...memory, facts, ...(sendsEnd && { isClosed: true }) };
      this.#ledger.setIncident(incident.key, facts.length === 0 ? null : { ...incident, advisory });
    }
    if (!sendsEnd) return [];
    return [
      {
        change: 'resolved',
        atMs,
        incident,
        replaces: null,
        remaining: [],
        ...(!isWatched && { isUnmonitored: true }),
      },
    ];
  }

  #announce(alarm: FleetAlarm): IncidentEvent {
    const key = incidentKey(alarm);
    const atMs = this.#clock.now();
    const known = this.#ledger.incidents.get(key);
    const previous = known?.advisory?.isClosed ? undefined : known;
    const names = new Set(factsOf(alarm));
    const incident: Incident = {
      key,
      id: previous?.id ?? randomUUID(),
      alarm,
      startedAtMs: previous?.startedAtMs ?? alarm.sinceMs,
      baseline: { severity: alarm.severity, vmids: [] },
      wasAcknowledged: false,
      announcedAtMs: atMs,
      ...(previous?.sentAtMs !== undefined && { sentAtMs: previous.sentAtMs }),
      isUnconfirmed: true,
      advisory: {
        facts: [
          ...(known?.advisory?.facts.filter(({ name }) => !names.has(name)) ?? []),
          ...[...names].map((name) => ({ name, absentSinceMs: null })),
        ],
        ...((known?.advisory?.isRecurring || known?.advisory?.isClosed) && { isRecurring: true }),
      },
    };
    this.#ledger.setIncident(key, incident);
    const change = previous === undefined ? 'started' : 'worsened';
    return { change, atMs, incident, replaces: previous?.alarm ?? null, remaining: [] };
  }
}

function isSelected({ severity }: FleetAlarm, { advisories }: ChannelFilter): boolean {
  return severity !== 'info' || advisories === true;
}

function findExclusion(alarm: FleetAlarm, filter: ChannelFilter): Hold | null {
  if (!isSelected(alarm, filter)) return { reason: 'advisory' };
  if (alarm.advisory?.isImplied) return { reason: 'partOfOther' };
  return meetsSeverity(alarm, filter.minSeverity) ? suppressionOf(alarm) : { reason: 'severity' };
}

/** Returns an advisory's subjects, and every severity that it has reached. A new entry makes it worse. */
function factsOf({ advisory, severity }: FleetAlarm): string[] {
  return [
    ...alarmSeverities.filter((level) => isAtLeast(severity, level)).map((level) => `severity ${level}`),
    ...(advisory?.subjects ?? []).map((subject) => `subject ${subject}`),
  ];
}
