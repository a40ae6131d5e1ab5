import {
  alarmKinds,
  isNotified,
  type NoticeKind,
  type NotificationRule,
  type NotifiedAlarmKind,
  notificationOf,
} from '../alarms/alarmKinds.ts';
import type { TaskAddress } from '../model/taskAddress.ts';

/** Notifications about the later course of an alarm. */
const followUps = {
  quorumRegained: { kind: 'quorum', settleMs: 5_000 },
  // HA places resources a round or two after fencing, and the notification says how many run again.
  nodeFenced: { kind: 'node', settleMs: 20_000 },
  disarmedLong: { kind: 'disarmed', settleMs: 0 },
} as const satisfies Record<string, NotificationRule>;

type FollowUp = keyof typeof followUps;

/** A transition that causes a notification: the start of an alarm, or a follow-up. */
export type EdgeName = NotifiedAlarmKind | FollowUp;

/** All transitions, in the order in which simultaneous ones are shown. */
export const edgeNames: readonly EdgeName[] = [
  ...alarmKinds.filter(isNotified),
  ...(Object.keys(followUps) as FollowUp[]),
];

/** Returns when a transition causes a notification. */
export function edgeRule(edge: EdgeName): NotificationRule {
  return isFollowUp(edge) ? followUps[edge] : notificationOf(edge);
}

function isFollowUp(edge: EdgeName): edge is FollowUp {
  return edge in followUps;
}

/** One notice per edge and cluster in this time; what comes meanwhile waits and is reported as one. */
export const quietMs = 10 * 60_000;

/** What the watch asks the settings at the moment it matters. */
export interface NoticeSettings {
  readonly isOn: (kind: NoticeKind) => boolean;
  /** After this long in recovery a resource is stuck, milliseconds. */
  readonly stuckAfterMs: number;
  /** After this long a disarmed stack is worth a reminder, milliseconds. */
  readonly disarmReminderMs: number;
}

/** What a notice leads to: one of our commands. */
export interface NoticeButton {
  readonly label: string;
  readonly command: string;
  readonly argument: string | TaskAddress;
}

/** A finished notice. */
export interface Notice {
  readonly kind: NoticeKind;
  readonly edge: EdgeName | 'deletion' | 'start';
  /** What happened and the next step. Names in it cannot form links. */
  readonly text: string;
  readonly buttons: readonly NoticeButton[];
  /** Whether it is still as the text says, and no page in sight says it. */
  readonly holds: () => boolean;
}
