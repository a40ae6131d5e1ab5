import { plainText } from '../../base/text.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import { guestLabel, guestTitle } from '../../contract/guestName.ts';
import { baseAlarmId } from '../../contract/model/alarms/suppressionScope.ts';
import { maxHistoryGuests } from '../../contract/model/history.ts';
import type { Block, Line, ListBlock, PageInput, Span } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { alarmTone } from '../../domain/alarms/alarmProminence.ts';
import { acknowledgementText } from '../../domain/alarms/alarmStatus.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { provenCause } from '../../domain/alarms/evidence/evidenceText.ts';
import { evidenceScopeOf } from '../../domain/alarms/kinds/evidenceScopes.ts';
import { procedures } from '../../domain/alarms/procedures.ts';
import { serverAlarmId } from '../../domain/alarms/reportedAlarms.ts';
import type { Acknowledgement } from '../../domain/alarms/suppression/acknowledgement.ts';
import { toSharedAlarm } from '../../domain/alarms/suppression/sharedAcknowledgements.ts';
import { canBeSilenced } from '../../domain/alarms/suppression/silences.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmSourceName, headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { deliveryTextMessages } from '../../domain/notifications/deliveryTextMessages.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { buttons, text } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { alarmFacts, recordLink, severitySpan } from './alarmCells.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';
import { evidenceFacts, reportButton, withoutGuesses } from './evidenceFacts.ts';
import { ExpandedRows } from './expandedRows.ts';
import type { ProblemRow } from './problemTable.ts';
import { problemTable } from './problemTable.ts';
import { chooseFix, prepareButtons } from './remedyButtons.ts';

/** Builds the table of active alarms with their details and actions. */

const commands: ReadonlyMap<string, CommandId> = new Map<string, CommandId>([
  ['alarm.silence', 'proxbox.alarm.silence'],
  ['alarm.unsilence', 'proxbox.alarm.manageSilences'],
]);

export interface AlarmListOptions {
  /** Omits the header row, for a table that is embedded in another page. */
  readonly isCompact: boolean;
}

/** The table of active alarms. A row expands to the guests, the next step and the actions. */
export class AlarmList {
  readonly #services: PageServices;
  readonly #expanded = new ExpandedRows();

  constructor(services: PageServices) {
    this.#services = services;
  }

  expand({ id }: Alarm): void {
    this.#expanded.expand(baseAlarmId(id));
  }

  build(alarms: readonly Alarm[], { isCompact }: AlarmListOptions): ListBlock {
    return problemTable(
      messages.title(),
      alarms.map((alarm) => this.row(alarm)),
      isCompact,
    );
  }

  /** Whether an input comes from the table's own controls. */
  handles(input: PageInput): boolean {
    return commands.has(input.name) || this.#expanded.handles(input);
  }

  /** Handles the inputs of the table's own controls, and ignores all others. Resolves to whether it ran a command. */
  async handle(input: PageInput): Promise<boolean> {
    this.#expanded.handle(input);
    const command = commands.get(input.name);
    if (command !== undefined) await this.#services.run(command, { alarm: input.value });
    return command !== undefined;
  }

  /**
   * Builds the row of an alarm.
   *
   * @param notes shown below the headline while the row is collapsed.
   * @param effects the alarms whose details follow its own.
   */
  row(alarm: Alarm, notes: readonly string[] = [], effects: readonly Alarm[] = []): ProblemRow {
    const { model } = this.#services;
    const { clusterId, recordId, acknowledged } = alarm;
    const subject = alarm.subject && withNameFirst(model, alarm, alarm.subject);
    // An alarm that escalates keeps its row.
    const id = baseAlarmId(alarm.id);
    const headline = withNameFirst(model, alarm, staticHeadline(alarm));
    const title = headlineWithCluster(model, alarm, headline);
    const object = recordLink(model, recordId, subject ?? '');
    const summary =
      subject !== null && headline.startsWith(subject)
        ? [object, headline.slice(subject.length)]
        : [headline];
    const reason = alarm.advisory?.detail ?? provenCause(alarm.evidence);
    const detail = reason === null ? [] : ['. ', { muted: plainText(reason, 300) }];
    const expander = this.#expanded.expander(id, title, () => [
      ...alarmDetails(model, alarm),
      ...effects.flatMap((effect) => [
        text([{ strong: staticHeadline(effect) }]),
        ...alarmDetails(model, effect),
      ]),
    ]);
    const actions = alarmButtons(model, alarm);
    const fix = chooseFix(actions.slice(0, ownButtons(alarm).length));
    return {
      id,
      // An acknowledged alarm and an advisory keep their severity, but their rows are not highlighted.
      ...(acknowledged === null && alarm.advisory === undefined ? { tone: alarmTone(alarm) } : {}),
      expander,
      subject: title,
      severity: [severitySpan(severityOf(alarm))],
      ...(singleNodeOf(model) === undefined && {
        cluster: [recordLink(model, clusterId, alarmSourceName(model, alarm))],
      }),
      summary: [
        ...summary,
        ...(expander.details === null ? [...detail, ...notes.map((note) => ({ note }))] : []),
      ],
      age: ageCell(alarm),
      ...(acknowledged !== null && { acknowledgment: [acknowledgmentSpan(acknowledged)] }),
      fix,
      menu: actions.filter((button) => button !== fix),
    };
  }
}

/** Names the guest of a headline as lists do. Messages and the API keep their released form, with the VMID first. */
function withNameFirst(model: FleetModel, { guests: [first] }: Alarm, headline: string): string {
  const guest = first && model.guest(first.id);
  return guest === undefined ? headline : headline.replace(guestLabel(guest), () => guestTitle(guest));
}

/** Returns when an alarm started or, failing that, when it was first observed. */
function startOf({
  sinceMs,
  firstSeenMs,
  mayHaveStartedEarlier,
}: Alarm): { atMs: number; isExact: boolean } | null {
  if (sinceMs !== null) return { atMs: sinceMs, isExact: mayHaveStartedEarlier !== true };
  return firstSeenMs === undefined ? null : { atMs: firstSeenMs, isExact: false };
}

function ageCell(alarm: Alarm): Line {
  const start = startOf(alarm);
  if (start === null) return [{ coloredText: '–', tone: 'unknown', hint: messages.startUnknown() }];
  const age = { ageSinceMs: start.atMs };
  return start.isExact
    ? [age]
    : [age, { coloredText: '+', tone: 'neutral', hint: messages.mayHaveStartedEarlier() }];
}

function acknowledgmentSpan(acknowledged: Acknowledgement): Span {
  const format =
    acknowledged.silenceId === undefined && !acknowledged.isDismissal
      ? messages.acknowledgedBy
      : messages.silencedBy;
  return {
    coloredText: format({ user: acknowledged.by }),
    tone: 'unknown',
    hint: acknowledgementText(acknowledged),
  };
}

/** Returns the explanation, the guests, the next step and the actions of an alarm. */
export function alarmDetails(model: FleetModel, alarm: Alarm): Block[] {
  const { acknowledged } = alarm;
  const start = startOf(alarm);
  const shown = alarm.kind === 'guestStopped' ? withoutGuesses(alarm, alarm.evidence) : alarm;
  const facts = [
    ...alarmFacts(model, shown),
    ...evidenceFacts(model, alarm.clusterId, alarm.evidence, shown.explanation),
  ];
  for (const { action } of alarm.actions)
    if (action.kind === 'nodeCommand')
      facts.push({
        label: messages.commandOn({ node: nameText(model.node(action.id)?.name ?? '') }),
        line: [
          { code: action.command },
          ' ',
          { link: messages.copy(), action: { kind: 'copy', text: action.command } },
        ],
      });
  if (start !== null)
    facts.push({
      label: start.isExact ? messages.started() : messages.firstSeen(),
      line: [{ atMs: start.atMs }],
    });
  if (acknowledged !== null)
    facts.push({ label: messages.acknowledgment(), line: acknowledgementText(acknowledged) });
  const list = alarmButtons(model, alarm);
  const count = ownButtons(alarm).length;
  return [
    { kind: 'facts', facts },
    buttons(...list.slice(0, count), recentChangesButton(alarm), ...list.slice(count)),
  ];
}

/** Opens the history of an alarm's node or guest. For other objects, it shows the affected guests or else the cluster. */
function recentChangesButton({ clusterId, recordId, guests, actions }: Alarm): ActionButton | null {
  if (clusterId === null || actions.some(({ action }) => action.kind === 'timeline')) return null;
  const vmids = guests.length > maxHistoryGuests ? [] : guests.map(({ id }) => Number(id.split('/').at(-1)));
  const action = { kind: 'timeline', id: recordId, ...(vmids.length > 0 && { vmids }) } as const;
  return { label: messages.recentChanges(), action };
}

/** Ignoring a problem is a scope of Silence, and no button of its own. */
function ownButtons({ actions }: Alarm): ActionButton[] {
  return actions.filter(({ action }) => action.kind !== 'ignoreMount' && action.kind !== 'ignoreWarnings');
}

/** Returns the actions of an alarm, followed by Silence. */
export function alarmButtons(model: FleetModel, alarm: Alarm): ActionButton[] {
  const { id, acknowledged } = alarm;
  const list = prepareButtons(model, ownButtons(alarm), alarm.nextStep);
  // An alarm about the aggregator itself has its exact kind only in its ID.
  const procedure = procedures.get(serverAlarmId(alarm)?.split(' ')[0] ?? alarm.kind);
  if (procedure !== undefined)
    list.push({ label: messages.openProcedure(), action: { kind: 'manual', id: procedure } });
  if (evidenceScopeOf(alarm.kind) !== null && alarm.clusterId !== null)
    list.push(reportButton(alarm.connectionId, toSharedAlarm(alarm).alarm));
  // No server has the alarm about a failed connection to it.
  if (alarm.clusterId !== null || serverAlarmId(alarm) !== null)
    list.push({ label: deliveryTextMessages.button(), action: { kind: 'alarmDelivery', id } });
  if (acknowledged === null || canBeSilenced(alarm))
    list.push({ label: messages.silence(), action: { kind: 'input', name: 'alarm.silence', value: id } });
  if (acknowledged !== null)
    list.push({ label: messages.unsilence(), action: { kind: 'input', name: 'alarm.unsilence', value: id } });
  return list;
}
