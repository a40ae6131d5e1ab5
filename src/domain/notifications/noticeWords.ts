import { firstNames, formatAge, formatDuration, plural } from '../../base/format.ts';
import type { PageAction } from '../../contract/panels.ts';
import type { Alarm, AlarmGuest } from '../alarms/alarm.ts';
import { steadyNews } from '../alarms/alarmText.ts';
import { clusterDisplayName } from '../fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { taskAt } from '../model/taskAddress.ts';
import { marginText } from '../states/quorumStates.ts';
import type { DueEdge } from './clusterEdges.ts';
import type { EdgeName, NoticeButton } from './noticeKinds.ts';

/** Edges of one kind that are reported as one. */
export interface NoticeSubject {
  readonly model: FleetModel;
  /** Clusters concerned, by name. */
  readonly entries: readonly ClusterEntry[];
  readonly edges: readonly DueEdge[];
  readonly nowMs: number;
}

/** Subjects named one by one before the rest is only counted. */
const namedAtMost = 3;

/** Which cluster, what happened, what it means for guests and the next step. */
export function noticeText(edge: EdgeName, subject: NoticeSubject): string {
  return linkFree(sentencesOf(edge, subject)).trimEnd();
}

function sentencesOf(edge: EdgeName, subject: NoticeSubject): string {
  const { model, entries, edges, nowMs } = subject;
  const name = listText(entries.map((entry) => clusterDisplayName(model, entry)));
  const [first, ...rest] = edges;
  if (first === undefined) return name;
  const { alarm } = first;
  if (edge === 'quorumRegained') return regainedText(name, subject, first);
  if (edge === 'nodeFenced')
    return `${name}: HA is done with ${listText(edges.map((one) => one.alarm.subject ?? ''))}. ${meaningOf(edges)}`;
  if (edge === 'disarmedLong') {
    const age = alarm.sinceMs === null ? '' : ` for ${formatAge(nowMs - alarm.sinceMs)}`;
    return `${name}: still ${alarm.what}${age}${costText(alarm.cost)}. ${alarm.nextStep}`;
  }
  const guests = edges.flatMap((one) => one.alarm.guests.filter(({ id }) => id === one.subject));
  if (guests.length > 0) return `${name}: ${guestsText(guests, alarm)}`;
  if (rest.length === 0)
    return `${name}: ${steadyNews(alarm).replace(' · ', ', ')}. ${alarm.meaning} ${alarm.nextStep}`;
  // Guests of storages and backups are not down, and may be the same ones.
  if (alarm.kind !== 'nodeLost' && alarm.subject !== null) {
    const news = edges.map(
      ({ alarm: { subject: about, what, cost } }) => `${about} ${what}${cost === null ? '' : ` (${cost})`}`,
    );
    return `${name}: ${listText(news)}. ${alarm.nextStep}`;
  }
  const down = alarm.kind !== 'nodeLost' ? 0 : edges.reduce((sum, one) => sum + one.alarm.guests.length, 0);
  const subjects = edges.flatMap((one) => one.alarm.subject ?? []);
  const who = subjects.length === 0 ? '' : `${listText(subjects)} `;
  return `${name}: ${who}${alarm.what}${down === 0 ? '' : `, ${plural(down, 'guest')} down`}. ${meaningOf(edges)} ${alarm.nextStep}`;
}

function guestsText(guests: readonly AlarmGuest[], { what, meaning, nextStep }: Alarm): string {
  const labels = listText(guests.map(({ label }) => label));
  const news =
    guests.length === 1 ? `${labels} ${what}` : `${plural(guests.length, 'guest')} ${what}: ${labels}`;
  return `${news}. ${meaning} ${nextStep}`;
}

/** What several alarms mean, each sentence once; those that concern no guest say nothing beside others. */
function meaningOf(edges: readonly DueEdge[]): string {
  const costly = edges.filter(({ alarm }) => alarm.guests.length > 0);
  const reported = (costly.length === 0 ? edges : costly).slice(0, namedAtMost);
  return [...new Set(reported.map(({ alarm }) => alarm.meaning))].join(' ');
}

function costText(cost: string | null): string {
  return cost === null ? '' : `; ${cost}`;
}

function regainedText(name: string, { entries }: NoticeSubject, { cell }: DueEdge): string {
  const { votes = null, expectedVotes = null, margin = null } = entries[0]?.record.quorum ?? {};
  const figures =
    votes === null || expectedVotes === null ? '' : `: ${votes} of ${expectedVotes}, ${marginText(margin)}`;
  const without =
    cell.previousMs === null ? '' : ` It was without quorum for ${formatDuration(cell.previousMs)}.`;
  return `${name} is quorate again${figures}.${without}`;
}

/** The editor makes links of "[text](target)" in messages; names must not be able to. */
export function linkFree(text: string): string {
  return text.replaceAll('[', '(').replaceAll(']', ')');
}

function listText(names: readonly string[]): string {
  return firstNames(names, namedAtMost);
}

/** The page of the cluster, and what helps with one alarm; the button that mutes the kind is added by whoever shows them. */
export function noticeButtons({ model, entries, edges }: NoticeSubject): readonly NoticeButton[] {
  const [entry] = entries;
  const status: readonly NoticeButton[] =
    entry === undefined
      ? []
      : [{ label: 'Open HA Status', command: 'proxbox.cluster.openHaStatus', argument: entry.id }];
  const [first, ...rest] = edges;
  if (first === undefined) return status;
  const guest =
    rest.length === 0 && first.subject.startsWith('guest:') ? model.guest(first.subject) : undefined;
  if (guest !== undefined)
    return [{ label: 'Open Guest', command: 'proxbox.guest.open', argument: first.subject }, ...status];
  const help = first.alarm.actions.flatMap(({ label, action }) => buttonOf(label, action));
  return rest.length === 0 || first.edge === 'unreachable' ? [...status, ...help.slice(0, 1)] : status;
}

function buttonOf(label: string, action: PageAction): NoticeButton[] {
  if (action.kind === 'whatIf') return [{ label, command: 'proxbox.cluster.whatIf', argument: action.id }];
  if (action.kind === 'open' && action.id.startsWith('storage:'))
    return [{ label, command: 'proxbox.cluster.capacity', argument: action.id }];
  const task = action.kind === 'taskLog' ? taskAt(action.id, action.upid) : null;
  if (task !== null) return [{ label, command: 'proxbox.intent.openTaskLog', argument: task }];
  if (action.kind === 'connection' && action.verb === 'test')
    return [{ label, command: 'proxbox.connection.test', argument: action.connectionId }];
  return [];
}
