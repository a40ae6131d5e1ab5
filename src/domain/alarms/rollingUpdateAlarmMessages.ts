import { defineMessages } from '../../base/messageCatalog.ts';

/** The alarm for a rolling update that needs the user's attention. */
export const rollingUpdateAlarmMessages = defineMessages('rollingUpdateAlarm', {
  paused: 'Rolling update paused at {node}',
  waiting: 'Rolling update waiting at {node}',
  open: 'Show Rolling Update',
  pausedNextStep:
    'Open the rolling update, review the changes that are still in effect, then resume or cancel it.',
  waitingNextStep:
    'Open the rolling update for details. It will continue automatically once the issue is resolved.',
});
