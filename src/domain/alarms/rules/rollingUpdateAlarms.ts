import { plainText } from '../../../base/text.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { rollingUpdateAlarmMessages as messages } from './nodeAlarmMessages.ts';

/** Returns the alarm for a rolling update that is paused or has been waiting too long. It needs no Proxmox data. */
export function rollingUpdateAlarms({ source, entry }: AlarmContext): Alarm[] {
  const run = entry.record.blockedRollingUpdate;
  if (run === undefined) return [];
  return [
    clusterAlarm(entry, {
      kind: 'rollingUpdatePaused',
      tone: 'warn',
      icon: 'debug-pause',
      condition: (run.isPaused ? messages.paused : messages.waiting).message({ node: nameText(run.node) }),
      sinceMs: source.toLocalTime(entry.connection.id, run.sinceMs),
      explanation: plainText(run.reason, 600),
      nextStep: run.isPaused ? messages.pausedNextStep() : messages.waitingNextStep(),
      actions: [{ label: messages.open(), action: { kind: 'rollingUpdate', id: entry.id } }],
    }),
  ];
}
