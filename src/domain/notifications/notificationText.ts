import { formatAge, formatDuration, formatNameList } from '../../base/format.ts';
import type { PageAction } from '../../contract/pageElements.ts';
import type { Alarm, AlarmGuest } from '../alarms/alarm.ts';
import { severityOf } from '../alarms/alarm.ts';
import { alarmMessages } from '../alarms/alarmMessages.ts';
import { combinedImpact, headlineWithAge, staticHeadline } from '../alarms/alarmText.ts';
import { allClusters, clusterDisplayName } from '../fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { toTaskReference } from '../model/taskReference.ts';
import { marginText } from '../states/quorumStates.ts';
import type { DueTransition } from './clusterTransitions.ts';
import { recoveryTransitions } from './notificationDismissal.ts';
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

/** Formats a notification: the cluster, what happened, the impact on guests and the next step. */
export function notificationText(transition: TransitionName, content: NotificationContent): string {
  return escapeLinks(buildText(transition, content)).trimEnd();
}

/** Returns the highest severity of the alarms that a notification reports. */
export function notificationSeverity(
  transition: TransitionName,
  transitions: readonly DueTransition[],
): Pick<Notification, 'severity'> {
  if (recoveryTransitions.has(transition)) return {};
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
  const { explanation, nextStep } = alarm;
  const subjects = listText(transitions.flatMap((item) => item.alarm.subject ?? []));
  if (transition === 'quorumRegained') return quorumRegainedText(cluster, content, first);
  if (transition === 'recoveryFinished')
    return messages.recoveryFinished({ cluster, nodes: subjects, details: joinExplanations(transitions) });
  if (transition === 'disarmedTooLong') {
    const headline =
      alarm.sinceMs === null
        ? staticHeadline(alarm)
        : headlineWithAge(alarm, formatAge(nowMs - alarm.sinceMs));
    return messages.reminder({ cluster, headline, nextStep });
  }
  const guests = transitions.flatMap((item) => item.alarm.guests.filter(({ id }) => id === item.subject));
  if (guests.length > 0 || rest.length === 0) {
    const headline = guests.length > 0 ? guestsHeadline(guests, alarm) : staticHeadline(alarm);
    return messages.alarm({ cluster, headline, details: `${explanation} ${nextStep}` });
  }
  // The guests of storage and backup alarms are not down and may overlap, so they are not added up.
  if (alarm.kind !== 'nodeLost' && alarm.subject !== null)
    return messages.alarm({
      cluster,
      headline: listText(transitions.map((item) => listItem(item.alarm))),
      details: nextStep,
    });
  const impact = alarm.kind === 'nodeLost' ? combinedImpact(transitions.map((item) => item.alarm)) : null;
  const headline = staticHeadline({
    ...alarm,
    subject: subjects === '' ? null : subjects,
    impact: impact?.text ?? null,
  });
  return messages.alarm({ cluster, headline, details: `${joinExplanations(transitions)} ${nextStep}` });
}

function guestsHeadline(guests: readonly AlarmGuest[], { condition }: Alarm): string {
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

/** Joins the distinct explanations of several alarms. If any of them affect guests, the others are omitted. */
function joinExplanations(transitions: readonly DueTransition[]): string {
  const affectingGuests = transitions.filter(({ alarm }) => alarm.guests.length > 0);
  const reported = (affectingGuests.length === 0 ? transitions : affectingGuests).slice(0, maxNames);
  return [...new Set(reported.map(({ alarm }) => alarm.explanation))].join(' ');
}

function quorumRegainedText(
  cluster: string,
  { entries }: NotificationContent,
  { state }: DueTransition,
): string {
  const { votes = null, expectedVotes: expected = null, margin = null } = entries[0]?.record.quorum ?? {};
  const regained =
    votes === null || expected === null
      ? messages.quorumRegained({ cluster })
      : messages.quorumRegainedWithVotes({ cluster, votes, expected, margin: marginText(margin) });
  if (state.previousDurationMs === null) return regained;
  return `${regained} ${messages.quorumOutageDuration({ duration: formatDuration(state.previousDurationMs) })}`;
}

/** Replaces square brackets, so that a name cannot form a "[text](target)" link in a VS Code notification. */
export function escapeLinks(text: string): string {
  return text.replaceAll('[', '(').replaceAll(']', ')');
}

function listText(names: readonly string[]): string {
  return formatNameList(names, maxNames);
}

/**
 * Returns the buttons of a notification: the cluster's alarms, and an action if it covers a single alarm. The
 * caller adds the mute button.
 */
export function notificationButtons({
  model,
  entries,
  transitions,
}: NotificationContent): readonly NotificationButton[] {
  const [entry] = entries;
  const scope = entry !== undefined && entries.length === 1 ? entry.id : allClusters;
  const status = [{ label: messages.showAlarms(), command: 'proxbox.showAlarms', argument: scope }];
  const [first, ...rest] = transitions;
  if (first === undefined) return status;
  const guest =
    rest.length === 0 && first.subject.startsWith('guest:') ? model.guest(first.subject) : undefined;
  if (guest !== undefined)
    return [
      { label: alarmMessages.openGuest(), command: 'proxbox.guest.open', argument: first.subject },
      ...status,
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
