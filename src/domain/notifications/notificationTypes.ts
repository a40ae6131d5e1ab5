import type { CommandId } from '../../contract/commandIds.ts';
import {
  alarmKinds,
  causesNotification,
  type NotificationKind,
  type NotificationRule,
  type NotifyingAlarmKind,
  notificationRuleOf,
} from '../alarms/alarmKinds.ts';
import type { TaskReference } from '../model/taskReference.ts';

/** The types of the editor's alarm notifications, and the rule for each alarm transition. */

/** Follow-up notifications for an alarm that has already been reported. */
const followUps = {
  quorumRegained: { kind: 'quorum', settleMs: 5_000 },
  // HA has finished recovering a node's guests. The delay lets HA place them, which takes a round or two after
  // fencing.
  recoveryFinished: { kind: 'node', settleMs: 20_000 },
  // A reminder that HA has been disarmed for too long.
  disarmedTooLong: { kind: 'disarmed', settleMs: 0 },
} as const satisfies Record<string, NotificationRule>;

type FollowUp = keyof typeof followUps;

/** A transition that causes a notification: the start of an alarm, or a follow-up. */
export type TransitionName = NotifyingAlarmKind | FollowUp;

/** All transitions, in the order in which simultaneous ones are shown. */
export const transitionNames: readonly TransitionName[] = [
  ...alarmKinds.filter(causesNotification),
  ...(Object.keys(followUps) as FollowUp[]),
];

/** Returns the notification rule of a transition. */
export function transitionRule(transition: TransitionName): NotificationRule {
  return isFollowUp(transition) ? followUps[transition] : notificationRuleOf(transition);
}

function isFollowUp(transition: TransitionName): transition is FollowUp {
  return transition in followUps;
}

/**
 * The minimum interval between notifications of one transition and cluster. Transitions within it are reported
 * together afterward. For a critical alarm, it applies to each subject separately.
 */
export const cooldownMs = 10 * 60_000;

/** The notification settings. They are read each time they are needed, so changes apply immediately. */
export interface NotificationSettings {
  readonly isEnabled: (kind: NotificationKind) => boolean;
  /** How long a resource must be in recovery before it counts as stuck. */
  readonly stuckAfterMs: number;
  /** How long HA must be disarmed before a reminder is shown. */
  readonly disarmReminderMs: number;
}

/** A notification button that runs one of the extension's commands. */
export interface NotificationButton {
  readonly label: string;
  readonly command: CommandId;
  readonly argument: string | TaskReference;
}

/** A notification that is ready to be shown. */
export interface Notification {
  readonly kind: NotificationKind;
  readonly transition: TransitionName | 'deletion' | 'start';
  /** Identifies the event. It is the same in every window, unlike the text, which can contain an age. */
  readonly eventId: string;
  /** The severity of the problem. A notification about a recovery or a request has none. */
  readonly severity?: 'critical' | 'warning';
  /** The event, in one sentence. Names in it cannot form links. */
  readonly text: string;
  readonly buttons: readonly NotificationButton[];
  /** Returns whether the notification still applies. */
  readonly isRelevant: () => boolean;
}
