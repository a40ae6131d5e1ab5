import { joinSentences, plainText } from '../../base/text.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import { baseAlarmId } from '../../contract/model/alarms/suppressionScope.ts';
import { maxHistoryGuests } from '../../contract/model/history.ts';
import type { Block, Line, ListBlock, PageInput, Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { type AlarmGroup, isOutage, worstOf } from '../../domain/alarms/alarmCauses.ts';
import { alarmTone } from '../../domain/alarms/alarmProminence.ts';
import { acknowledgementText } from '../../domain/alarms/alarmStatus.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { provenCause, splitTitle } from '../../domain/alarms/evidence/evidenceText.ts';
import { evidenceScopeOf } from '../../domain/alarms/kinds/evidenceScopes.ts';
import { listProblems } from '../../domain/alarms/listProblems.ts';
import { procedures } from '../../domain/alarms/procedures.ts';
import { isRemedy } from '../../domain/alarms/remedies.ts';
import { serverAlarmId } from '../../domain/alarms/reportedAlarms.ts';
import type { Acknowledgement } from '../../domain/alarms/suppression/acknowledgement.ts';
import { toSharedAlarm } from '../../domain/alarms/suppression/sharedAcknowledgements.ts';
import { canBeSilenced } from '../../domain/alarms/suppression/silences.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmSourceName, headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { deliveryTextMessages } from '../../domain/notifications/deliveryTextMessages.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { buttons } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { alarmFacts, recordLink, severitySpan } from './alarmCells.ts';
import { AlarmTrends } from './alarmTrends.ts';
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

/** The table of active alarms, with one row for each cause. A row expands to the guests, the next step and the actions. */
export class AlarmList {
  readonly #services: PageServices;
  readonly #expanded = new ExpandedRows();

  readonly #trends: AlarmTrends;

  constructor(services: PageServices, onChange: () => void) {
    this.#services = services;
    this.#trends = new AlarmTrends(services, onChange);
  }

  expand({ id }: Alarm): void {
    this.#expanded.expand(baseAlarmId(id));
  }

  build(alarms: readonly Alarm[], { isCompact }: AlarmListOptions): ListBlock {
    return problemTable(
      messages.title(),
      listProblems(this.#services.model, alarms).map((group) => this.row(group)),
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

  /** Builds the row of an alarm. The alarms that it explains are named below its headline, and listed in its details. */
  row(group: AlarmGroup): ProblemRow {
    const { model } = this.#services;
    const { alarm, effects } = group;
    const { clusterId, recordId, acknowledged } = alarm;
    const worst = worstOf(group);
    const subject = alarm.subject && withNameFirst(alarm.subject);
    // An alarm that escalates keeps its row.
    const id = baseAlarmId(alarm.id);
    const headline = withNameFirst(staticHeadline(alarm));
    const title = headlineWithCluster(model, alarm, headline);
    const cause = splitTitle(alarm.evidence).title;
    const object = recordLink(model, recordId, subject ?? '');
    const summary =
      cause !== null
        ? [withNameFirst(cause)]
        : subject !== null && headline.startsWith(subject)
          ? [object, headline.slice(subject.length)]
          : [headline];
    // A cause that names the guest already says that it is down.
    const impact = alarm.evidence?.subjects[0]?.vmid === null ? alarm.impact : null;
    const reason = cause === null ? (alarm.advisory?.detail ?? provenCause(alarm.evidence)) : impact;
    const detail = reason === null ? [] : ['. ', { muted: plainText(reason, 300) }];
    const { fix, others, menu } = arrangeButtons(model, alarm);
    const expander = this.#expanded.expander(id, title, () => [
      this.details(alarm),
      buttons(...others),
      ...(effects.length === 0
        ? []
        : [
            problemTable(
              messages.effects(),
              effects.map((effect) => {
                const { cluster: _same, ...row } = this.row({ alarm: effect, effects: [] });
                return row;
              }),
            ),
          ]),
    ]);
    const isCollapsed = expander.details === null;
    return {
      id,
      // An acknowledged alarm and an advisory keep their severity, but their rows are not highlighted.
      ...(acknowledged === null && alarm.advisory === undefined ? { tone: alarmTone(worst) } : {}),
      expander,
      subject: title,
      severity: [severitySpan(severityOf(worst))],
      ...(singleNodeOf(model) === undefined && {
        cluster: [recordLink(model, clusterId, alarmSourceName(model, alarm))],
      }),
      summary: [...summary, ...(isCollapsed ? [...detail, ...this.#notes(group)] : [])],
      age: ageCell(alarm),
      ...(acknowledged !== null && { acknowledgment: [acknowledgmentSpan(acknowledged)] }),
      fix: isCollapsed ? fix : fix && { ...fix, isPrimary: true },
      menu,
    };
  }

  /** Returns the details of an alarm, beside its chart if it has one. */
  details(alarm: Alarm): Block {
    const facts = alarmDetails(this.#services.model, alarm);
    const chart = this.#trends.chartOf(alarm);
    return chart === null ? facts : { kind: 'columns', blocks: [facts, chart] };
  }

  /** An outage also says what will happen next. */
  #notes({ alarm, effects }: AlarmGroup): Span[] {
    const problems = joinSentences(...effects.map((effect) => `${withNameFirst(staticHeadline(effect))}.`));
    return [
      ...(isOutage(alarm) ? [{ note: alarm.explanation }] : []),
      ...(problems === '' ? [] : [{ note: messages.related({ problems }) }]),
    ];
  }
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
  return {
    coloredText: messages.silencedBy({ user: acknowledged.by }),
    tone: 'unknown',
    hint: acknowledgementText(acknowledged),
  };
}

/** Returns the next step, the explanation, the guests and the evidence of an alarm, without a cause that is its title. */
export function alarmDetails(model: FleetModel, alarm: Alarm): Block {
  const { acknowledged } = alarm;
  const start = startOf(alarm);
  const shown = alarm.kind === 'guestStopped' ? withoutGuesses(alarm, alarm.evidence) : alarm;
  const facts = [
    ...alarmFacts(model, shown),
    ...evidenceFacts(model, alarm.clusterId, splitTitle(alarm.evidence).rest, shown.explanation),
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
  return { kind: 'facts', facts };
}

/** Returns the first fix of an alarm, at most two buttons to show beside it, and a menu with all but the first. */
export function arrangeButtons(model: FleetModel, alarm: Alarm) {
  const list = alarmButtons(model, alarm);
  const own = list.slice(0, ownButtons(alarm).length);
  const fix = chooseFix(own);
  const rest = own.filter((button) => button !== fix);
  const second = rest.find((button) => isRemedy(button) && button.action.kind !== 'nodeCommand') ?? rest[0];
  const history = recentChangesButton(alarm);
  return {
    fix,
    others: [...(second === undefined ? [] : [second]), ...list.slice(-1)],
    menu: [...rest, ...(history === null ? [] : [history]), ...list.slice(own.length)],
  };
}

/** Returns the buttons of an alarm for a page without its row. */
export function outageButtons(model: FleetModel, alarm: Alarm): Block {
  const { fix, others } = arrangeButtons(model, alarm);
  return buttons(fix ? { ...fix, isPrimary: true } : null, ...others);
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
