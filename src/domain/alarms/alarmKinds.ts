/** Kinds of notifications. Each has its own setting, `proxbox.notifications.<kind>`. */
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
  'reading',
  'deletion',
  'start',
] as const;
export type NotificationKind = (typeof notificationKinds)[number];

/** When a notification is shown. */
export interface NotificationRule {
  readonly kind: NotificationKind;
  /** How long the condition must last first. */
  readonly settleMs: number;
}

/** The properties of an alarm kind. All flags default to `false`. */
export interface AlarmKindDefinition {
  /** Nothing is lost yet: it matters only once something else fails. */
  readonly isRisk?: boolean;
  /** It describes the cluster's set-up, not an event. It is listed, but never leads a row or the status bar. */
  readonly isPersistent?: boolean;
  /** It starts as a warning. Turning critical makes it a new alarm, which an earlier acknowledgement does not cover. */
  readonly escalates?: boolean;
  /** Proxmox reports no start time, so the time it was first seen is shown. */
  readonly isTimedLocally?: boolean;
  /** As a warning, it turns the status bar yellow. */
  readonly isUrgentWarning?: boolean;
  /** Its guests are down. */
  readonly hasGuestsDown?: boolean;
  /** `cluster`: it affects every guest. `guests`: it applies to each of its guests separately. Default: its subject only. */
  readonly scope?: 'cluster' | 'guests';
  /** Omitted if it causes no notification. */
  readonly notification?: NotificationRule;
}

const guestDown = { isTimedLocally: true, hasGuestsDown: true, scope: 'guests' } as const;

/** Every kind of alarm, in the order in which all screens list them: most severe first. */
const definitions = {
  quorumLost: { isTimedLocally: true, scope: 'cluster', notification: { kind: 'quorum', settleMs: 2_000 } },
  // What happens to the guests is known only once the node behind the split counts as lost.
  splitView: { isTimedLocally: true, scope: 'cluster', notification: { kind: 'quorum', settleMs: 15_000 } },
  nodeLost: { hasGuestsDown: true, notification: { kind: 'node', settleMs: 5_000 } },
  nodeFailing: { isTimedLocally: true, notification: { kind: 'node', settleMs: 15_000 } },
  unreachable: {
    isTimedLocally: true,
    scope: 'cluster',
    notification: { kind: 'reading', settleMs: 60_000 },
  },
  resourceError: { ...guestDown, notification: { kind: 'resource', settleMs: 2_000 } },
  resourceStuck: { ...guestDown, notification: { kind: 'resource', settleMs: 0 } },
  guestHalted: { ...guestDown, notification: { kind: 'resource', settleMs: 2_000 } },
  guestOff: { ...guestDown, notification: { kind: 'resource', settleMs: 60_000 } },
  plannedOutage: { escalates: true, hasGuestsDown: true },
  storageFull: {
    escalates: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  storageAway: { isUrgentWarning: true, notification: { kind: 'capacity', settleMs: 15_000 } },
  nodeExhausted: { escalates: true, notification: { kind: 'capacity', settleMs: 0 } },
  nodeSilent: {},
  partUnread: {},
  backupFailed: { isUrgentWarning: true, notification: { kind: 'backup', settleMs: 5_000 } },
  replicationFailed: { isUrgentWarning: true, notification: { kind: 'backup', settleMs: 5_000 } },
  haOff: { isRisk: true, isUrgentWarning: true, notification: { kind: 'disarmed', settleMs: 2_000 } },
  managerSilent: { isRisk: true, notification: { kind: 'manager', settleMs: 15_000 } },
  deviceLost: {
    isRisk: true,
    isUrgentWarning: true,
    notification: { kind: 'quorumDevice', settleMs: 5_000 },
  },
  marginGone: { isRisk: true, isUrgentWarning: true, notification: { kind: 'margin', settleMs: 5_000 } },
  nodeTrouble: { isRisk: true },
  certificateEnds: { isRisk: true, escalates: true },
  ruleBroken: { isRisk: true },
  backupWarned: { isRisk: true, isPersistent: true },
  guestPaused: { isRisk: true, isPersistent: true, scope: 'guests' },
  finding: { isRisk: true, isPersistent: true },
  noSpare: { isRisk: true, isPersistent: true },
  connection: { isRisk: true, isUrgentWarning: true, scope: 'cluster' },
} as const satisfies Record<string, AlarmKindDefinition>;

export type AlarmKind = keyof typeof definitions;

/** The kinds that cause a notification. */
export type NotifiedAlarmKind = {
  [Kind in AlarmKind]: (typeof definitions)[Kind] extends { notification: object } ? Kind : never;
}[AlarmKind];

/** All kinds, most severe first. */
export const alarmKinds = Object.keys(definitions) as readonly AlarmKind[];

/** Returns the properties of a kind. */
export function alarmKind(kind: AlarmKind): AlarmKindDefinition {
  return definitions[kind];
}

/** Whether a kind causes a notification. */
export function isNotified(kind: AlarmKind): kind is NotifiedAlarmKind {
  return 'notification' in definitions[kind];
}

/** Returns when a kind causes a notification. */
export function notificationOf(kind: NotifiedAlarmKind): NotificationRule {
  return definitions[kind].notification;
}
