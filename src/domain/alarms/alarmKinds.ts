import type { AlarmSeverity } from '../../contract/model/alarmSeverity.ts';

/** Defines every kind of alarm, with its order and its notification settings. */

/** Kinds of notifications. Each has its own setting. `margin` is for a cluster without spare votes. */
export const notificationKinds = [
  'quorum',
  'margin',
  'quorumDevice',
  'node',
  'resource',
  'manager',
  'capacity',
  'backup',
  'disarmed',
  'connectivity',
  'approval',
  'startup',
] as const;
export type NotificationKind = (typeof notificationKinds)[number];

/** The setting that enables a notification, and the delay before it is shown. */
export interface NotificationRule {
  readonly kind: NotificationKind;
  /** How long the condition must last first. */
  readonly settleMs: number;
}

/** The properties of an alarm kind. All flags default to `false`. */
export interface AlarmKindDefinition {
  /** The alarm has no impact yet, and matters only if something else fails. */
  readonly isRisk?: boolean;
  /**
   * The alarm describes the cluster's configuration, not an event. It is listed, but never shown in a row or the
   * status bar.
   */
  readonly isPersistent?: boolean;
  /**
   * The alarm has the severity `info`, unless it escalates. It needs no action, and changes its cluster's status color
   * only if `hasGuestsDown` is set.
   */
  readonly isInformational?: boolean;
  /**
   * The alarm starts as a warning. When it turns critical, it becomes a new alarm that an earlier acknowledgment
   * does not cover.
   */
  readonly escalates?: boolean;
  /** Proxmox reports no start time, so the time it was first seen is shown. */
  readonly usesFirstSeenTime?: boolean;
  /** The alarm turns the status bar yellow even if it is only a warning. */
  readonly isUrgentWarning?: boolean;
  /** The severity by which the alarm is sorted. Default: its own. */
  readonly sortSeverity?: AlarmSeverity;
  /** The alarm's guests are down. */
  readonly hasGuestsDown?: boolean;
  /**
   * `cluster`: it affects every guest. `guests`: it applies to each of its guests separately. Default: its subject
   * only.
   */
  readonly scope?: 'cluster' | 'guests';
  /** Omitted if it causes no notification. */
  readonly notification?: NotificationRule;
  /** How long the alarm must last before channels are notified. Defaults to `notification.settleMs`. */
  readonly channelSettleMs?: number;
}

const storageProblem = {
  isUrgentWarning: true,
  notification: { kind: 'capacity', settleMs: 5_000 },
} as const;
const dataProtectionProblem = {
  isUrgentWarning: true,
  notification: { kind: 'backup', settleMs: 5_000 },
} as const;
const guestDown = { usesFirstSeenTime: true, hasGuestsDown: true, scope: 'guests' } as const;

/** Every kind of alarm in display order, most severe first. Renaming one requires an entry in `alarmIds.ts`. */
const definitions = {
  quorumLost: {
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'quorum', settleMs: 2_000 },
    channelSettleMs: 0,
  },
  // A network partition. The effect on guests is known only once the isolated nodes are reported as offline.
  partitioned: {
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'quorum', settleMs: 15_000 },
    channelSettleMs: 0,
  },
  nodeLost: { hasGuestsDown: true, notification: { kind: 'node', settleMs: 5_000 }, channelSettleMs: 0 },
  nodeFailing: { usesFirstSeenTime: true, notification: { kind: 'node', settleMs: 15_000 } },
  unreachable: {
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'connectivity', settleMs: 60_000 },
  },
  // The list of guests and storages cannot be read, or lacks the status of some guests.
  statusUnavailable: { scope: 'cluster', notification: { kind: 'connectivity', settleMs: 0 } },
  // I/O on Ceph hangs, so its guests are frozen.
  cephBlocked: { usesFirstSeenTime: true, notification: { kind: 'capacity', settleMs: 2_000 } },
  resourceError: { ...guestDown, notification: { kind: 'resource', settleMs: 2_000 } },
  resourceStuck: { ...guestDown, notification: { kind: 'resource', settleMs: 0 } },
  // A guest is paused by a storage error or an internal error.
  guestHalted: { ...guestDown, notification: { kind: 'resource', settleMs: 2_000 } },
  // A guest is stopped although it should be running.
  guestStopped: { ...guestDown, notification: { kind: 'resource', settleMs: 60_000 } },
  // A node is rebooting, shut down cleanly, or off for maintenance.
  plannedOutage: { isInformational: true, escalates: true, hasGuestsDown: true },
  // A node is back, but some of its guests have not started yet.
  guestsStarting: { isInformational: true, hasGuestsDown: true },
  // A node keeps leaving and rejoining its cluster.
  nodeFlapping: { isUrgentWarning: true, notification: { kind: 'node', settleMs: 0 } },
  // A ZFS pool is degraded or not working.
  zfsPoolUnhealthy: { ...storageProblem, escalates: true },
  // The metadata of an LVM thin pool is nearly full.
  thinMetadataFull: { ...storageProblem, escalates: true },
  storageFull: {
    escalates: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  // Ceph has raised a health check with the severity `HEALTH_ERR`.
  cephError: { notification: { kind: 'capacity', settleMs: 15_000 } },
  // OSDs or monitors are down, or recovery has not finished.
  cephDegraded: { isRisk: true, isUrgentWarning: true, notification: { kind: 'capacity', settleMs: 30_000 } },
  // Ceph has all its daemons, but the failure of one node would freeze HA guests on all nodes.
  cephNoRedundancy: { isRisk: true, channelSettleMs: 60_000 },
  cephWarning: { isRisk: true, channelSettleMs: 60_000 },
  // Ceph does not respond, or has no manager.
  cephUnknown: { notification: { kind: 'connectivity', settleMs: 60_000 } },
  // A storage is unavailable.
  storageUnavailable: { isUrgentWarning: true, notification: { kind: 'capacity', settleMs: 15_000 } },
  // A node is out of memory or CPU.
  nodeExhausted: { escalates: true, notification: { kind: 'capacity', settleMs: 0 } },
  // An online node reports no statistics or no LRM status.
  nodeUnresponsive: { channelSettleMs: 60_000 },
  // A rolling update is paused, or has been waiting for a long time.
  rollingUpdatePaused: { isUrgentWarning: true, notification: { kind: 'node', settleMs: 0 } },
  // A bug in a rule or a prediction prevented part of the cluster's evaluation.
  evaluationFailed: { isUrgentWarning: true },
  // An alarm that a server raised about itself, or one of a kind that only a newer server knows.
  aggregator: { isUrgentWarning: true },
  // Part of the HA status could not be loaded.
  haStatusIncomplete: { channelSettleMs: 60_000 },
  // The task list cannot be read.
  tasksUnavailable: { channelSettleMs: 0 },
  backupFailed: { isUrgentWarning: true, notification: { kind: 'backup', settleMs: 5_000 } },
  replicationFailed: { isUrgentWarning: true, notification: { kind: 'backup', settleMs: 5_000 } },
  backupStalled: dataProtectionProblem,
  // A scheduled run of a backup job did not start.
  backupMissed: dataProtectionProblem,
  // A job's storage has no backup of a guest that the job has backed up.
  backupMissing: dataProtectionProblem,
  // The last backup of a guest exceeds the `backupAgeHours` threshold.
  backupTooOld: dataProtectionProblem,
  replicationStalled: dataProtectionProblem,
  replicationStale: dataProtectionProblem,
  // Neither Proxmox nor the schedule of a replication job gives a time for the next sync.
  replicationUnknown: dataProtectionProblem,
  // The replication job of an HA guest is disabled. Jobs are often disabled briefly for maintenance.
  replicationDisabled: {
    isRisk: true,
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
  },
  // A replication job has no copy yet. That is normal for a new job until its first sync completes.
  replicationIncomplete: {
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
    channelSettleMs: 30 * 60_000,
  },
  // A disk failed its SMART check.
  diskFailing: { ...storageProblem, isRisk: true },
  diskWornOut: { isRisk: true, notification: storageProblem.notification },
  // HA is disarmed or on standby.
  haInactive: { isRisk: true, isUrgentWarning: true, notification: { kind: 'disarmed', settleMs: 2_000 } },
  // The HA master is not responding.
  masterUnresponsive: { isRisk: true, notification: { kind: 'manager', settleMs: 15_000 } },
  // The quorum device is disconnected.
  quorumDeviceLost: {
    isRisk: true,
    isUrgentWarning: true,
    notification: { kind: 'quorumDevice', settleMs: 5_000 },
  },
  // The cluster has no spare votes although all are present, which is normal with two nodes.
  noVoteMargin: {
    isRisk: true,
    isInformational: true,
    isUrgentWarning: true,
    notification: { kind: 'margin', settleMs: 5_000 },
  },
  // A node has a warning, such as clock drift or a blocked drain.
  nodeWarning: { isRisk: true, channelSettleMs: 60_000 },
  // A node's certificate has expired or will expire soon.
  certificateExpiry: { isRisk: true, escalates: true },
  // An HA rule is violated. That is normal while the guests of a rule migrate one after another.
  ruleViolated: { isRisk: true, channelSettleMs: 10 * 60_000 },
  // Proxmox ignores an HA rule because it is infeasible.
  ruleIgnored: { isRisk: true, isInformational: true },
  backupWarning: { isRisk: true, isPersistent: true, isInformational: true },
  // Guests are in no enabled backup job.
  noBackupJob: { isRisk: true, isPersistent: true, isInformational: true },
  guestPaused: { isRisk: true, isPersistent: true, isInformational: true, scope: 'guests' },
  finding: { isRisk: true, isPersistent: true, isInformational: true },
  // A harmless or expected Ceph condition, or a Ceph cluster whose health Proxmox does not report.
  cephNotice: { isRisk: true, isPersistent: true, isInformational: true },
  // The cluster cannot tolerate a node failure.
  noFailureTolerance: { isRisk: true, isPersistent: true, isInformational: true },
  // A failed connection can last until its settings are fixed, and must not hide new problems elsewhere.
  connection: {
    sortSeverity: 'warning',
    isRisk: true,
    isUrgentWarning: true,
    scope: 'cluster',
    channelSettleMs: 30_000,
  },
} as const satisfies Record<string, AlarmKindDefinition>;

export type AlarmKind = keyof typeof definitions;

/** The kinds that cause a notification. */
export type NotifyingAlarmKind = {
  [Kind in AlarmKind]: (typeof definitions)[Kind] extends { notification: object } ? Kind : never;
}[AlarmKind];

/** All kinds, most severe first. */
export const alarmKinds = Object.keys(definitions) as readonly AlarmKind[];

/** Whether this version defines a kind. */
export function isAlarmKind(kind: string): kind is AlarmKind {
  return Object.hasOwn(definitions, kind);
}

/** Returns the properties of a kind. */
export function alarmKind(kind: AlarmKind): AlarmKindDefinition {
  return definitions[kind];
}

/** The settle time of kinds that define none. */
const defaultSettleMs = 15_000;

/**
 * Returns how long an alarm must last before channels are notified. It accepts any kind, because the aggregator also
 * raises alarms about itself.
 */
export function channelSettleTimeMs(kind: string): number {
  const definition = isAlarmKind(kind) ? alarmKind(kind) : {};
  return definition.channelSettleMs ?? definition.notification?.settleMs ?? defaultSettleMs;
}

/** Whether a kind causes a notification. */
export function causesNotification(kind: AlarmKind): kind is NotifyingAlarmKind {
  return 'notification' in definitions[kind];
}

/** Returns the notification rule of a kind. */
export function notificationRuleOf(kind: NotifyingAlarmKind): NotificationRule {
  return definitions[kind].notification;
}
