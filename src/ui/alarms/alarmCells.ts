import type { AlarmSeverity } from '../../contract/model/alarms/alarmSeverity.ts';
import type { Line, LineFact, ListBlock, ListColumn, Span } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { AlarmGuest } from '../../domain/alarms/alarm.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateView } from '../../domain/states/states.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { linkTo } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/** Columns and cells shared by the tables of active and past alarms. */

/** The maximum number of guests listed by name in an alarm's details. The rest are only counted. */
const maxNamedGuests = 50;

const severityStyles: Readonly<Record<AlarmSeverity, readonly [Tone, icon: string]>> = {
  critical: ['fail', 'error'],
  warning: ['warn', 'warning'],
  info: ['neutral', 'info'],
};

export const alarmColumns = {
  severity: { title: messages.severity() },
  cluster: { title: commonMessages.cluster() },
  object: { title: messages.object(), priority: 3 },
  summary: { title: messages.summary(), isWide: true },
} as const satisfies Record<string, ListColumn>;

/** Removes the Cluster column from a list of alarms if the fleet is a single node. */
export function fitToFleet<List extends ListBlock>(model: FleetModel, list: List): List {
  if (singleNodeOf(model) === undefined) return list;
  const index = list.columns.indexOf(alarmColumns.cluster);
  return {
    ...list,
    columns: list.columns.toSpliced(index, 1),
    rows: list.rows.map((row) => ({ ...row, cells: row.cells.toSpliced(index, 1) })),
  };
}

/** Returns a severity as an icon and a word. */
export function severitySpan(severity: AlarmSeverity): Span {
  return { state: stateView(messages[severity], ...severityStyles[severity], '') };
}

/** Returns a link to a record, or only its label if it does not exist. */
export function recordLink(model: FleetModel, id: string | null, label: string): Span {
  return id !== null && model.record(id) !== undefined ? linkTo(id, label) : label;
}

/** Returns the next step, the explanation and the guests of an alarm. Empty parts are omitted. */
export function alarmFacts(
  model: FleetModel,
  alarm: {
    readonly explanation: string;
    readonly guests: readonly Pick<AlarmGuest, 'id' | 'label'>[];
    readonly nextStep: string;
  },
): LineFact[] {
  const { explanation, guests, nextStep } = alarm;
  const links = guests.slice(0, maxNamedGuests).map(({ id, label }) => recordLink(model, id, label));
  const omittedCount = guests.length - links.length;
  const guestLine: Line = [
    ...links.flatMap((link, index) => (index === 0 ? [link] : [', ', link])),
    ...(omittedCount > 0 ? [' ', commonMessages.andMore({ count: omittedCount })] : []),
  ];
  const facts: LineFact[] = [
    { label: messages.nextStep(), line: nextStep === '' ? '' : [{ strong: nextStep }] },
    { label: messages.details(), line: explanation },
    { label: commonMessages.guests(), line: guestLine },
  ];
  return facts.filter(({ line }) => line.length > 0);
}
