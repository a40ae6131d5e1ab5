import type { Tone } from '../../contract/stateView.ts';
import { type Alarm, isPersistent, severityOf } from './alarm.ts';
import { alarmKind } from './alarmKinds.ts';

/** Decides how prominently alarms are shown. Acknowledging an alarm does not make it less prominent. */

/**
 * Whether an alarm affects its cluster's status color. Informational alarms do so only if guests are down, as in a
 * planned outage, because the cluster must not be green then.
 */
export function needsAttention(alarm: Alarm): boolean {
  return severityOf(alarm) !== 'info' || alarmKind(alarm.kind).hasGuestsDown === true;
}

/** Whether an alarm reports a present problem that needs attention, rather than a coming one. */
export function isPresentProblem(alarm: Alarm): boolean {
  return alarm.advisory === undefined && needsAttention(alarm);
}

/** Returns the color of an alarm. Informational alarms never have the color of a problem. */
export function alarmTone(alarm: Alarm): Tone {
  if (severityOf(alarm) !== 'info') return alarm.tone;
  return needsAttention(alarm) ? 'notice' : 'neutral';
}

/** Whether an alarm can be the headline of a row, a page or the status bar. */
export function canBeHeadline(alarm: Alarm): boolean {
  return needsAttention(alarm) && !isPersistent(alarm);
}

/** Returns the alarms that every count and badge includes: the critical ones and the warnings. */
export function countedAlarms(alarms: readonly Alarm[]): Alarm[] {
  return alarms.filter((alarm) => severityOf(alarm) !== 'info' && !alarm.isPlaceholder);
}

/** Whether views list an alarm. They show a check without a result as missing data instead. */
export function isListedAlarm({ kind }: { readonly kind: string }): boolean {
  return kind !== 'notChecked';
}
