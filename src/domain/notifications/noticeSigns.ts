import type { Alarm } from '../alarms/alarm.ts';
import { alarmKind, isNotified } from '../alarms/alarmKinds.ts';
import type { EdgeName, NoticeSettings } from './noticeKinds.ts';

/** An active condition that causes a notification once it has lasted long enough. */
export interface Sign {
  readonly edge: EdgeName;
  /** The id of the alarm, or of one of its guests. */
  readonly subject: string;
  readonly alarm: Alarm;
}

/** Returns the conditions among a cluster's alarms that can cause a notification. Acknowledged alarms cause none. */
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
