import { isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { channelSettleTimeMs } from '../../../domain/alarms/alarmKinds.ts';
import { type Incident, incidentKey } from '../../store/records/incident.ts';
import type { Hold } from './notificationRules.ts';

/** Relates the alarms that report one event, such as the loss of a storage that several clusters use. */

/** A guest or a shared storage of a cluster. */
export interface ClusterObject {
  readonly type: 'guest' | 'storage';
  readonly cluster: string;
  /** The VMID, or the name of the storage. */
  readonly name: string;
}

/** Returns what other clusters know as the same object: a running copy of a guest, or a storage on the same share. */
export type FindCounterparts = (object: ClusterObject) => readonly ClusterObject[];

/** The kinds that can report one event, with the type of their objects. */
const objectTypes: Readonly<Record<string, ClusterObject['type'] | undefined>> = {
  originalReturned: 'guest',
  guestDuplicated: 'guest',
  storageUnavailable: 'storage',
};

/** An alarm that starts this long after a message is a new event, as when a stopped original is started later. */
const sameEventMs = 5 * 60_000;
/** How much later another cluster may notice the loss of a storage. Each node checks its storages every ten seconds. */
const sharedLossWaitMs = 30_000;
/** How long an all-clear waits for the rest of its event. */
const maxEndWaitMs = 60_000;
/** How long counterparts are remembered. An alarm about two copies of a guest outlasts the finding by a poll or two. */
const counterpartGraceMs = 60_000;

/** An alarm whose first message is due, and how long it has been pending. */
export interface DueStart {
  readonly alarm: FleetAlarm;
  readonly waitedMs: number;
}

/** An incident whose end is confirmed, and how long its alarm has been absent. */
export interface EndedIncident {
  readonly incident: Incident;
  readonly absentMs: number;
}

/**
 * Compares alarms for one channel. Alarms about the same guests repeat each other, so only the first is sent. Those about
 * a storage name different guests in each cluster, so they are sent together. Times are monotonic.
 */
export class RelatedAlarms {
  readonly #findCounterparts: FindCounterparts;
  readonly #incidents: () => readonly Incident[];
  readonly #known = new Map<string, { readonly objects: readonly ClusterObject[]; readonly atMs: number }>();
  #isWatched: (object: ClusterObject) => boolean = () => false;
  #nowMs = 0;

  /** @param incidents returns the incidents that the channel has announced. */
  constructor(findCounterparts: FindCounterparts, incidents: () => readonly Incident[]) {
    this.#findCounterparts = findCounterparts;
    this.#incidents = incidents;
  }

  /** Whether it remembers counterparts, which it forgets some time after their last evaluation. */
  get hasCounterparts(): boolean {
    return this.#known.size > 0;
  }

  /** Starts an evaluation. The clusters that the channel does not watch have no effect on it. */
  update(isWatched: (object: ClusterObject) => boolean, nowMs: number): void {
    this.#isWatched = isWatched;
    this.#nowMs = nowMs;
    for (const [key, { atMs }] of this.#known) if (nowMs - atMs > counterpartGraceMs) this.#known.delete(key);
  }

  /** Returns the incident whose last message has named all the guests of an alarm, for the same reason. */
  findCover(alarm: FleetAlarm): Incident | undefined {
    if (objectTypes[alarm.kind] !== 'guest' || alarm.guests.length === 0) return undefined;
    return this.#incidents().find(
      ({ key, alarm: sent, announcedAtMs = 0 }) =>
        key !== incidentKey(alarm) &&
        isAtLeast(sent.severity, alarm.severity) &&
        alarm.sinceMs <= announcedAtMs + sameEventMs &&
        objectsOf(alarm).every((object) => this.#isAbout(sent, object)),
    );
  }

  /**
   * Returns why a first message must not be sent now: one of this evaluation covers it, or another cluster with the same
   * storage may still report its loss.
   */
  findHold(
    start: DueStart,
    due: readonly DueStart[],
    alarms: readonly FleetAlarm[],
    holds: ReadonlyMap<string, Hold>,
  ): Hold | null {
    const { alarm } = start;
    const cause = this.findCover(alarm)?.alarm;
    if (cause !== undefined) return { reason: 'partOfOther', cause };
    if (objectTypes[alarm.kind] !== 'storage') return null;
    const storages = objectsOf(alarm).flatMap((object) => this.#counterpartsOf(object));
    const related = due.filter(
      (other) => other === start || storages.some((storage) => namesObject(other.alarm, storage)),
    );
    if (related.some(({ waitedMs }) => waitedMs >= channelSettleTimeMs(alarm.kind) + sharedLossWaitMs))
      return null;
    const mayFollow = (storage: ClusterObject): boolean => {
      if (related.some((other) => namesObject(other.alarm, storage))) return false;
      const raised = alarms.find((other) => namesObject(other, storage));
      return raised === undefined || holds.get(incidentKey(raised))?.reason === 'settling';
    };
    return storages.some(mayFollow) ? { reason: 'settling' } : null;
  }

  /** Returns the ends to send now, each with the active alarms of its event that it could not wait for. */
  selectEnds(
    ended: readonly EndedIncident[],
    alarms: readonly FleetAlarm[],
    holds: ReadonlyMap<string, Hold>,
  ): { readonly incident: Incident; readonly unfinished: readonly FleetAlarm[] }[] {
    const endedKeys = new Set(ended.map(({ incident }) => incident.key));
    return ended.flatMap(({ incident }) => {
      const openKeys = this.#incidents()
        .filter((other) => isSameEvent(other, incident) && !endedKeys.has(other.key))
        .map(({ key }) => key);
      const unfinished = alarms.filter(
        (alarm) =>
          openKeys.includes(incidentKey(alarm)) ||
          isAftermath(alarm, holds.get(incidentKey(alarm)), incident),
      );
      const isOverdue = ended.some(
        (end) => end.absentMs >= maxEndWaitMs && isSameEvent(end.incident, incident),
      );
      return isOverdue || openKeys.length + unfinished.length === 0 ? { incident, unfinished } : [];
    });
  }

  /** Returns the group for a new incident, or `undefined` if its kind has none. */
  groupOf(alarm: FleetAlarm): string | undefined {
    const objects = objectsOf(alarm);
    if (objects.length === 0) return undefined;
    const related = this.#incidents().find(({ alarm: sent }) =>
      objects.some((object) => this.#isAbout(sent, object)),
    );
    return related?.group ?? incidentKey(alarm);
  }

  #isAbout(alarm: FleetAlarm, object: ClusterObject): boolean {
    if (objectTypes[alarm.kind] !== object.type) return false;
    return [object, ...this.#counterpartsOf(object)].some((same) => namesObject(alarm, same));
  }

  #counterpartsOf(object: ClusterObject): ClusterObject[] {
    const key = `${object.type} ${object.cluster} ${object.name}`;
    const objects = this.#findCounterparts(object);
    if (objects.length > 0) this.#known.set(key, { objects, atMs: this.#nowMs });
    return this.#known.get(key)?.objects.filter(this.#isWatched) ?? [];
  }
}

function isSameEvent(a: Incident, b: Incident): boolean {
  return a.key === b.key || (a.group !== undefined && a.group === b.group);
}

/** Whether an active alarm without a message of its own belongs to an incident that has ended. */
function isAftermath(
  { kind, cluster }: FleetAlarm,
  hold: Hold | undefined,
  { key, alarm, group }: Incident,
): boolean {
  if (alarm.kind === 'unreachable') return kind === 'guestsStarting' && cluster === alarm.cluster;
  return group !== undefined && hold?.cause !== undefined && incidentKey(hold.cause) === key;
}

/** Whether an alarm of a kind that can have related alarms is about an object. */
function namesObject(alarm: FleetAlarm, { type, cluster, name }: ClusterObject): boolean {
  if (alarm.cluster !== cluster || objectTypes[alarm.kind] !== type) return false;
  if (type === 'storage') return objectsOf(alarm).some((own) => own.name === name);
  const vmid = Number(name);
  return alarm.guests.some((guest) => guest.vmid === vmid);
}

/** Puts the returned originals first, because only their message names the remedy for the whole event. */
export function withLeadsFirst(alarms: readonly FleetAlarm[]): FleetAlarm[] {
  const isLead = ({ kind }: FleetAlarm): boolean => kind === 'originalReturned';
  return [...alarms.filter(isLead), ...alarms.filter((alarm) => !isLead(alarm))];
}

function objectsOf({ id, kind, cluster, guests }: FleetAlarm): ClusterObject[] {
  const type = objectTypes[kind];
  if (type === undefined || cluster === null) return [];
  if (type === 'guest') return guests.map(({ vmid }) => ({ type, cluster, name: String(vmid) }));
  // The ID of a local storage also contains `@` and its node.
  const name = /\/([^/@ ]+)$/.exec(incidentKey({ id }))?.[1];
  return name === undefined ? [] : [{ type, cluster, name }];
}
