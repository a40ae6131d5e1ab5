import type { Alarm } from '../alarms/alarm.ts';
import { alarmKind, isNotified } from '../alarms/alarmKinds.ts';
import type { EdgeName, NoticeSettings } from './noticeKinds.ts';

/** Something that is bad now and worth a notice once it has stood for a while. */
export interface Sign {
  readonly edge: EdgeName;
  /** What it is about: the alarm, or one of the guests that share it. */
  readonly subject: string;
  readonly alarm: Alarm;
}

/** What of a cluster's alarms is worth a notice. Who acknowledged one does not want to hear of it. */
export function signsOf(
  alarms: readonly Alarm[],
  settings: Pick<NoticeSettings, 'stuckAfterMs' | 'disarmReminderMs'>,
  nowMs: number,
): Sign[] {
  return alarms.flatMap((alarm): Sign[] => {
    const edge = alarm.kind;
    if (!isNotified(edge) || alarm.acknowledged !== null) return [];
    const ageMs = alarm.sinceMs === null ? null : nowMs - alarm.sinceMs;
    if (edge === 'resourceStuck' && ageMs !== null && ageMs < settings.stuckAfterMs) return [];
    const own =
      alarmKind(edge).scope === 'guests'
        ? alarm.guests.map(({ id }) => ({ edge, subject: id, alarm }))
        : [{ edge, subject: alarm.id, alarm }];
    const isLong = edge === 'haOff' && ageMs !== null && ageMs >= settings.disarmReminderMs;
    return [
      ...own,
      ...(alarm.haIsDone ? [{ edge: 'nodeFenced', subject: alarm.id, alarm } as const] : []),
      ...(isLong ? [{ edge: 'disarmedLong', subject: alarm.id, alarm } as const] : []),
    ];
  });
}
