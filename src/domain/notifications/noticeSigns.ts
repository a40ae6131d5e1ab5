import type { Alarm, AlarmKind } from '../alarms/alarm.ts';
import type { EdgeName, NoticeSettings } from './noticeKinds.ts';

/** Something that is bad now and worth a notice once it has stood for a while. */
export interface Sign {
  readonly edge: EdgeName;
  /** What it is about: the alarm, or one of the guests that share it. */
  readonly subject: string;
  readonly alarm: Alarm;
}

/** Alarms that are reported when they begin. What only may go wrong is none of it. */
const edges: Readonly<Partial<Record<AlarmKind, EdgeName>>> = {
  quorumLost: 'quorumLost',
  splitView: 'splitView',
  nodeLost: 'nodeLost',
  nodeFailing: 'nodeFailing',
  unreachable: 'notReadable',
  resourceError: 'resourceError',
  resourceStuck: 'resourceStuck',
  guestHalted: 'guestHalted',
  guestOff: 'guestOff',
  storageFull: 'storageFull',
  storageAway: 'storageAway',
  nodeExhausted: 'nodeExhausted',
  backupFailed: 'backupFailed',
  replicationFailed: 'replicationFailed',
  haOff: 'disarmed',
  managerSilent: 'managerSilent',
  deviceLost: 'deviceLost',
  marginGone: 'marginGone',
};

/** Guests share these alarms, and each is news of its own. */
const shared: ReadonlySet<EdgeName> = new Set(['resourceError', 'resourceStuck', 'guestHalted', 'guestOff']);

/** What of a cluster's alarms is worth a notice. Who acknowledged one does not want to hear of it. */
export function signsOf(
  alarms: readonly Alarm[],
  settings: Pick<NoticeSettings, 'stuckAfterMs' | 'disarmReminderMs'>,
  nowMs: number,
): Sign[] {
  return alarms.flatMap((alarm): Sign[] => {
    const edge = edges[alarm.kind];
    if (edge === undefined || alarm.acknowledged !== null) return [];
    const ageMs = alarm.sinceMs === null ? null : nowMs - alarm.sinceMs;
    if (edge === 'resourceStuck' && ageMs !== null && ageMs < settings.stuckAfterMs) return [];
    const own = shared.has(edge)
      ? alarm.guests.map(({ id }) => ({ edge, subject: id, alarm }))
      : [{ edge, subject: alarm.id, alarm }];
    const isLong = edge === 'disarmed' && ageMs !== null && ageMs >= settings.disarmReminderMs;
    return [
      ...own,
      ...(alarm.haIsDone ? [{ edge: 'nodeFenced', subject: alarm.id, alarm } as const] : []),
      ...(isLong ? [{ edge: 'disarmedLong', subject: alarm.id, alarm } as const] : []),
    ];
  });
}
