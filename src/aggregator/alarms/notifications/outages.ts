import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { attributionWindowMs, isOutage } from '../../../domain/alarms/alarmCauses.ts';
import { alarmKind, isAlarmKind, outageRoleOf } from '../../../domain/alarms/alarmKinds.ts';
import { mayBeSameBackupFailure } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { incidentKey } from '../../store/records/incident.ts';
import type { AlarmView } from './alarmView.ts';
import { isBriefIsolation, isFlap, isFlappingWarning } from './flapDetection.ts';

/** Decides which alarms belong to an outage, so that the outage causes one message instead of many. */

/** How long a cluster may take to return to normal after an outage. */
const recoveryMs = 60_000;
/** How long HA may take to restart guests or to elect a master. A critical alarm that lasts longer is sent. */
const failoverMs = 180_000;
/**
 * How long a planned outage suppresses related alarms. It is limited because a node that is intentionally off may never
 * return.
 */
const maxPlannedOutageMs = 30 * 60_000;

/** The maximum delay between detecting a partition and detecting that the isolated nodes are offline. */
const detectionSkewMs = 20_000;

/** Whether an alarm's events share a message with those of an outage in the same cluster. */
export function isPartOfOutage(alarm: FleetAlarm): boolean {
  return isOutage(alarm) || outageRoleOf(alarm.kind) === 'nodeSymptom' || alarm.kind === 'unreachable';
}

/** Whether an active alarm still reports the problem of this cleared alarm, or a worse form of it. */
export function continuesInOtherAlarm(alarm: FleetAlarm, activeAlarms: readonly FleetAlarm[]): boolean {
  if (isOutage(alarm)) return false;
  const { worsensInto = [] } = isAlarmKind(alarm.kind) ? alarmKind(alarm.kind) : {};
  const hasSameProblem = (other: FleetAlarm): boolean =>
    worsensInto.includes(other.kind) ||
    (hasGuestsDown(alarm) && hasGuestsDown(other)) ||
    mayBeSameBackupFailure(alarm, other);
  const vmids = new Set(alarm.guests.map(({ vmid }) => vmid));
  return activeAlarms.some(
    (other) =>
      other.cluster === alarm.cluster &&
      hasSameProblem(other) &&
      (vmids.size === 0
        ? worsensInto.includes(other.kind)
        : other.guests.some(({ vmid }) => vmids.has(vmid))),
  );
}

/** Returns the cleared alarm whose guests are being repaired by hand, if an alarm shows only that. */
export function findRepairedAlarm(
  { kind, cluster, guests }: FleetAlarm,
  cleared: readonly FleetAlarm[],
): FleetAlarm | undefined {
  return cleared.find(
    (other) =>
      other.cluster === cluster &&
      isAlarmKind(other.kind) &&
      alarmKind(other.kind).duringRepair === kind &&
      guests.every(({ vmid }) => includesGuest(other, vmid)),
  );
}

interface Outage {
  readonly alarm: FleetAlarm;
  /** All guests that the alarm has ever listed. The alarm itself drops guests once HA has recovered them. */
  readonly vmids: ReadonlySet<number>;
  readonly firstSeenMs: number;
  /** Whether an earlier evaluation has sent a message about it. */
  readonly wasAnnounced: boolean;
  /** Whether it is only a brief outage of a flapping node, for which no message is sent. */
  readonly isFlap: boolean;
  /** Whether it was still too brief for a message when it was last raised, as after a restart of Corosync. */
  readonly isBriefIsolation: boolean;
  /** When the alarm disappeared, or `null` while it is raised. */
  readonly absentSinceMs: number | null;
  /** The last time at which the alarm was raised or its incident was open. */
  readonly lastOpenMs: number;
}

/** The current and recent outages of all clusters, including acknowledged ones. Times are monotonic. */
export class Outages {
  readonly #view: AlarmView;
  readonly #byKey = new Map<string, Outage>();
  #byCluster = new Map<string | null, Outage[]>();

  constructor(view: AlarmView) {
    this.#view = view;
  }

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  /**
   * @param activeAlarms the current alarms.
   * @param announcedAlarms the alarms of the open incidents, which may not be raised while a cluster is unreachable.
   * @param epochMs the current wall-clock time, for comparison with the alarms' start times.
   */
  update(
    activeAlarms: readonly FleetAlarm[],
    announcedAlarms: readonly FleetAlarm[],
    nowMs: number,
    epochMs: number,
  ): void {
    const warnings = [...announcedAlarms, ...activeAlarms].filter(isFlappingWarning);
    const open = new Map(
      [...announcedAlarms, ...activeAlarms].filter(isOutage).map((alarm) => [incidentKey(alarm), alarm]),
    );
    const activeKeys = new Set(activeAlarms.filter(isOutage).map(incidentKey));
    const announcedKeys = new Set(announcedAlarms.map(incidentKey));
    for (const [key, alarm] of open) {
      const previous = this.#byKey.get(key);
      const known = announcedKeys.has(key) || previous?.absentSinceMs === null ? previous : undefined;
      const firstSeenMs = known?.firstSeenMs ?? nowMs;
      // The outage may have begun before this process started to send.
      const durationMs = Math.max(nowMs - firstSeenMs, epochMs - alarm.sinceMs);
      this.#byKey.set(key, {
        alarm,
        vmids: new Set([...(known?.vmids ?? []), ...alarm.guests.map(({ vmid }) => vmid)]),
        firstSeenMs,
        wasAnnounced: announcedKeys.has(key),
        isFlap: !announcedKeys.has(key) && isFlap(alarm, durationMs, warnings),
        isBriefIsolation: !announcedKeys.has(key) && isBriefIsolation(alarm, durationMs, this.#view),
        absentSinceMs: activeKeys.has(key) ? null : (known?.absentSinceMs ?? nowMs),
        lastOpenMs: nowMs,
      });
    }
    for (const [key, outage] of this.#byKey) {
      if (open.has(key)) continue;
      if (nowMs - outage.lastOpenMs > recoveryMs) this.#byKey.delete(key);
      else this.#byKey.set(key, { ...outage, absentSinceMs: outage.absentSinceMs ?? nowMs });
    }
    this.#byCluster = new Map();
    for (const outage of this.#byKey.values())
      this.#byCluster.set(outage.alarm.cluster, [...this.#outagesInCluster(outage.alarm), outage]);
  }

  /** Returns the outage that explains a new alarm, so that the alarm needs no message of its own for now. */
  findCause(alarm: FleetAlarm, firstSeenMs: number, nowMs: number): FleetAlarm | undefined {
    return this.#outagesInCluster(alarm).find((outage) => isConsequence(alarm, outage, firstSeenMs, nowMs))
      ?.alarm;
  }

  /** Whether an alarm reports an outage of a flapping node that is still too brief for a message. */
  isFlap(alarm: FleetAlarm): boolean {
    return this.#byKey.get(incidentKey(alarm))?.isFlap === true;
  }

  /** Whether an alarm shows that an outage that was suppressed as a flap actually took the node's guests down. */
  isCrashDuringFlap(alarm: FleetAlarm): boolean {
    return (
      alarm.kind === 'guestsStarting' &&
      alarm.guests.every(({ isStatusUnknown }) => !isStatusUnknown) &&
      this.#outagesInCluster(alarm).some((outage) => outage.isFlap && isAboutOutageNode(alarm, outage.alarm))
    );
  }

  /** Whether an alarm reports a partition although no node is offline. It may be the start of a loss of quorum. */
  isUnconfirmedPartition(alarm: FleetAlarm): boolean {
    return (
      alarm.kind === 'partitioned' &&
      !this.#outagesInCluster(alarm).some(
        (outage) => outage.alarm.kind === 'nodeLost' && outage.absentSinceMs === null,
      )
    );
  }

  /** Whether an alarm may have disappeared only because an outage has replaced it. It is not resolved then. */
  supersedes(alarm: FleetAlarm): boolean {
    return this.#outagesInCluster(alarm).some(({ alarm: outage, absentSinceMs }) => {
      if (absentSinceMs !== null) return false;
      if (alarm.kind === 'nodeLost') return false;
      // An isolated node self-fences, and then only appears offline.
      if (alarm.kind === 'partitioned') return outage.kind !== 'plannedOutage';
      if (alarm.kind === 'quorumLost' || alarm.kind === 'unreachable')
        return outageRoleOf(outage.kind) === 'clusterOutage';
      if (isPartOfOutage(alarm)) return isAboutOutageNode(alarm, outage);
      return hasGuestsDown(alarm) && alarm.guests.some(({ vmid }) => includesGuest(outage, vmid));
    });
  }

  #outagesInCluster({ cluster }: FleetAlarm): readonly Outage[] {
    return this.#byCluster.get(cluster) ?? [];
  }
}

function isConsequence(alarm: FleetAlarm, outage: Outage, firstSeenMs: number, nowMs: number): boolean {
  const { alarm: cause, absentSinceMs } = outage;
  // Nodes without quorum self-fence, and then the cluster is unreachable.
  if (alarm.kind === 'unreachable') return cause.kind === 'quorumLost' && firstSeenMs <= outage.lastOpenMs;
  const isFailingOver = nowMs - firstSeenMs < failoverMs;
  // The guests affected by a flap were never reported, and repeated flaps must not hide a lasting problem.
  if (outage.isFlap && (hasGuestsDown(alarm) || !isFailingOver)) return false;
  if (isOutage(alarm)) return isSameOutage(alarm, outage, firstSeenMs, isFailingOver);
  if (outageRoleOf(alarm.kind) === 'guestOutage') {
    if (alarm.guests.length === 0) return false;
    if (absentSinceMs === null && alarm.guests.every(({ vmid }) => includesGuest(cause, vmid))) return true;
    return isFailingOver && alarm.guests.every(({ vmid }) => outage.vmids.has(vmid));
  }
  const isTransient = outageRoleOf(alarm.kind) === 'transientEffect';
  if (outageRoleOf(alarm.kind) === 'independent') return false;
  if (isAboutOutageNode(alarm, cause)) return true;
  if (
    outageRoleOf(alarm.kind) === 'nodeSymptom' &&
    outageRoleOf(cause.kind) === 'nodeOutage' &&
    alarm.id.includes(' node:')
  )
    return false;
  if ((isTransient || alarm.severity === 'critical') && !isFailingOver) return false;
  if (cause.severity === 'info' && nowMs - outage.firstSeenMs > maxPlannedOutageMs) return false;
  // A restart of Corosync that got no message must not hide what fails after it.
  if (outage.isBriefIsolation && firstSeenMs > (absentSinceMs ?? nowMs)) return false;
  return absentSinceMs !== null || alarm.sinceMs <= cause.sinceMs + attributionWindowMs;
}

/** Whether an outage alarm describes the same outage as an earlier alarm. */
function isSameOutage(
  alarm: FleetAlarm,
  outage: Outage,
  firstSeenMs: number,
  isFailingOver: boolean,
): boolean {
  if (outage.isBriefIsolation && outage.absentSinceMs !== null) return false;
  const cause = outage.alarm.kind;
  // When quorum returns, nodes that are still offline raise their own alarms. These belong to the same outage.
  if (cause === 'quorumLost')
    return alarm.kind !== cause && outage.wasAnnounced && firstSeenMs <= outage.lastOpenMs;
  const hasSameGuests = alarm.guests.every(({ vmid }) => outage.vmids.has(vmid));
  if (cause === 'partitioned') {
    const isSoonAfter = firstSeenMs <= Math.min(outage.lastOpenMs, outage.firstSeenMs + detectionSkewMs);
    return alarm.kind === 'nodeLost' && outage.wasAnnounced && isSoonAfter && hasSameGuests;
  }
  // A node that is booting has no quorum until it has joined.
  const isEarlier = outage.wasAnnounced || outage.firstSeenMs < firstSeenMs;
  return (
    alarm.kind === 'partitioned' &&
    isEarlier &&
    (isFailingOver || (hasSameGuests && outage.absentSinceMs === null))
  );
}

/** Whether an alarm is about the node of an outage, or about a storage on it. IDs look like `kind node:prod/pve1`. */
function isAboutOutageNode({ id }: FleetAlarm, outage: FleetAlarm): boolean {
  return outageRoleOf(outage.kind) === 'nodeOutage' && id.split(' ')[1]?.split('/')[1] === outage.subject;
}

/** Whether an alarm reports that its guests are down. */
export function hasGuestsDown({ kind }: FleetAlarm): boolean {
  return isAlarmKind(kind) && alarmKind(kind).hasGuestsDown === true;
}

function includesGuest({ guests }: FleetAlarm, vmid: number): boolean {
  return guests.some((guest) => guest.vmid === vmid);
}
