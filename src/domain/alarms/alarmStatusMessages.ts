import { defineMessages } from '../../base/messageCatalog.ts';

/** Counts of alarms, and who acknowledged or silenced one. */
export const alarmStatusMessages = defineMessages('alarmStatus', {
  critical: '{count} critical',
  warning: '{count} {count:warning|warnings}',
  info: '{count} info',
  acknowledgedCount: '{count} acknowledged',

  acknowledged: 'Acknowledged by {user} on {time}.',
  acknowledgedUntil: 'Acknowledged by {user} on {time}. Expires {until}.',
  silenced: 'Silenced by {user} on {time}.',
  silencedUntil: 'Silenced by {user} on {time}. Expires {until}.',
  comment: 'Comment: {comment}',
});
