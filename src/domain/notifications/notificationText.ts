import { formatAge, formatDuration, formatNameList } from '../../base/format.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import type { Alarm, AlarmGuest } from '../alarms/alarm.ts';
import { severityOf } from '../alarms/alarm.ts';
import { alarmMessages } from '../alarms/alarmMessages.ts';
import { combinedImpact, headlineWithAge, staticHeadline } from '../alarms/alarmText.ts';
import { allClusters, clusterDisplayName } from '../fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { toTaskReference } from '../model/taskReference.ts';
import type { DueTransition } from './clusterTransitions.ts';
import { notificationMessages as messages } from './notificationMessages.ts';
import type { Notification, NotificationButton, TransitionName } from './notificationTypes.ts';

/** Formats the text and the buttons of a notification in the editor. */

/** Transitions of one kind that share a notification. */
export interface NotificationContent {
  readonly model: FleetModel;
  /** The affected clusters, sorted by name. */
  readonly entries: readonly ClusterEntry[];
  readonly transitions: readonly DueTransition[];
  readonly nowMs: number;
}

/** The number of subjects that a notification names. The rest are counted. */
const maxNames = 3;

/** Formats a notification as one sentence: the cluster, what happened and the impact on guests. */
export function notificationText(transition: TransitionName, content: NotificationContent): string {
  return escapeLinks(withNameFirst(buildText(transition, content))).trimEnd();
}

/** Returns the highest severity of the alarms that a notification reports. */
export function notificationSeverity(
  transition: TransitionName,
  transitions: readonly DueTransition[],
): Pick<Notification, 'severity'> {
  if (transition === 'quorumRegained' || transition === 'recoveryFinished') return {};
  const severities = transitions.map(({ alarm }) => severityOf(alarm));
  const severity = (['critical', 'warning'] as const).find((candidate) => severities.includes(candidate));
  return severity === undefined ? {} : { severity };
}

function buildText(transition: TransitionName, content: NotificationContent): string {
  const { model, entries, transitions, nowMs } = content;
  const cluster = listText(entries.map((entry) => clusterDisplayName(model, entry)));
  const [first, ...rest] = transitions;
  if (first === undefined) return cluster;
  const { alarm } = first;
  const subjects = listText(transitions.flatMap((item) => item.alarm.subject ?? []));
  if (transition === 'quorumRegained') return quorumRegainedText(cluster, first);
  if (transition === 'recoveryFinished') return messages.recoveryFinished({ cluster, nodes: subjects });
  if (transition === 'disarmedTooLong') {
    const headline =
      alarm.sinceMs === null
        ? staticHeadline(alarm)
        : headlineWithAge(alarm, formatAge(nowMs - alarm.sinceMs));
    return messages.reminder({ cluster, headline });
  }
  const guests = transitions.flatMap((item) => item.alarm.guests.filter(({ id }) => id === item.subject));
  if (guests.length > 0 || rest.length === 0) {
    const headline = guests.length > 0 ? guestsHeadline(guests, alarm) : staticHeadline(alarm);
    return messages.alarm({ cluster, headline });
  }
  // The guests of storage and backup alarms are not down and may overlap, so they are not added up.
  if (alarm.kind !== 'nodeLost' && alarm.subject !== null)
    return messages.alarm({
      cluster,
      headline: listText(transitions.map((item) => listItem(item.alarm))),
    });
  const impact = alarm.kind === 'nodeLost' ? combinedImpact(transitions.map((item) => item.alarm)) : null;
  const headline = staticHeadline({
    ...alarm,
    subject: subjects === '' ? null : subjects,
    impact: impact?.text ?? null,
  });
  return messages.alarm({ cluster, headline });
}

function guestsHeadline(guests: readonly AlarmGuest[], alarm: Alarm): string {
  // That alarm's own condition includes the number of guests.
  const condition = alarm.kind === 'guestsLost' ? messages.lost() : alarm.condition;
  const names = listText(guests.map(({ label }) => label));
  return guests.length === 1
    ? alarmMessages.withSubject({ subject: names, condition })
    : messages.severalGuests({ count: guests.length, condition, names });
}

/** Formats a headline for a comma-separated list, with the impact in parentheses. */
function listItem(alarm: Alarm): string {
  const headline = staticHeadline({ ...alarm, impact: null });
  return alarm.impact === null ? headline : messages.withImpact({ headline, impact: alarm.impact });
}

function quorumRegainedText(cluster: string, { state: { previousDurationMs } }: DueTransition): string {
  return previousDurationMs === null
    ? messages.quorumRegained({ cluster })
    : messages.quorumRegainedAfter({ cluster, duration: formatDuration(previousDurationMs) });
}

/** Replaces square brackets, so that a name cannot form a "[text](target)" link in a VS Code notification. */
export function escapeLinks(text: string): string {
  return text.replaceAll('[', '(').replaceAll(']', ')');
}

function listText(names: readonly string[]): string {
  return formatNameList(names, maxNames);
}

/**
 * Returns the buttons of a notification: the cluster's alarms, and an action if it covers a single alarm.
 */
export function notificationButtons({
  model,
  entries,
  transitions,
}: NotificationContent): readonly NotificationButton[] {
  const [entry] = entries;
  const scope = entry !== undefined && entries.length === 1 ? entry.id : allClusters;
  const status: NotificationButton[] = [
    { label: messages.showAlarms(), command: 'proxbox.showAlarms', argument: scope },
  ];
  const [first, ...rest] = transitions;
  if (first === undefined) return status;
  const guest =
    rest.length === 0 && first.subject.startsWith('guest:') ? model.guest(first.subject) : undefined;
  if (guest !== undefined)
    return [
      ...status,
      { label: alarmMessages.openGuest(), command: 'proxbox.guest.open', argument: first.subject },
    ];
  const actions = first.alarm.actions.flatMap(({ label, action }) => toNotificationButtons(label, action));
  return rest.length === 0 || first.transition === 'unreachable'
    ? [...status, ...actions.slice(0, 1)]
    : status;
}

function toNotificationButtons(label: string, action: PageAction): NotificationButton[] {
  if (action.kind === 'whatIf') return [{ label, command: 'proxbox.cluster.whatIf', argument: action.id }];
  if (action.kind === 'rollingUpdate')
    return [{ label, command: 'proxbox.rollingUpdate.open', argument: action.id }];
  if (action.kind === 'open' && action.id.startsWith('storage:'))
    return [{ label, command: 'proxbox.cluster.capacity', argument: action.id }];
  const task = action.kind === 'taskLog' ? toTaskReference(action.id, action.upid) : null;
  if (task !== null) return [{ label, command: 'proxbox.intent.openTaskLog', argument: task }];
  if (action.kind === 'connection' && action.command === 'test')
    return [{ label, command: 'proxbox.connection.test', argument: action.connectionId }];
  return [];
}
