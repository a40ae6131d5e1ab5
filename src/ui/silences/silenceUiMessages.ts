import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the commands that acknowledge or silence alarms, or mark a node or storage as intentionally off. */
export const silenceUiMessages = defineMessages('silenceUi', {
  selectAlarm: 'Select the alarm to acknowledge',
  noAlarmToAcknowledge: 'There are no alarms to acknowledge.',
  acknowledgeTitle: 'Acknowledge {alarm}',
  untilAlarmEnds: 'Until the alarm clears or escalates',
  alarmChanged:
    'The alarm was not acknowledged because it has cleared or escalated. Review the current alarms.',
  acknowledgedLocally:
    "The aggregator cannot store the acknowledgment, so it applies only here and does not affect the aggregator's notification channels.",
  acknowledgeFailed: 'The acknowledgment was not confirmed, so notifications may continue. {reason}',
  acknowledgeLocally: 'Acknowledge Only Here',

  selectDuration: 'Select a duration',
  untilRemoved: 'Until removed',
  hours: '{count} {count:hour|hours}',
  days: '{count} {count:day|days}',
  commentPrompt: 'Enter a comment for other operators (optional).',
  commentTooLong: 'The comment is too long. Use at most {limit} characters.',

  selectClusterToSilence: 'Select the cluster whose alarms you want to silence',
  selectScope: 'Select what to silence',
  wholeCluster: 'Entire cluster',
  silenceTitle: 'Silence {scope}',
  selectKind: 'Select the kind of alarm to silence',
  allKinds: 'All alarms',
  selectStart: 'Select when the silence starts',
  startNow: 'Now',
  startLater: 'Later…',
  startOnSchedule: 'On a schedule…',
  schedulePrompt:
    'Enter the days and times, such as Mon-Fri 22:00-06:00. Times are local unless you add a time zone.',
  invalidSchedule:
    'Enter a schedule such as 22:00-06:00, Sat,Sun 00:00-24:00 or Mon-Fri 01:00-03:00 Europe/Vienna.',
  startPrompt: 'Enter the local start time as HH:MM or YYYY-MM-DD HH:MM.',
  invalidStart: 'Enter a future time, such as 22:00 or 2030-01-31 22:00.',
  silenced: 'The silence for {scope} was saved. Notifications are suppressed, but the alarms remain visible.',

  selectClusterToMark: 'Select the cluster that contains the node or storage',
  selectObjectToMark: 'Select the node or storage to mark as intentionally off',
  markTitle: 'Mark {scope} as Intentionally Off',
  marked:
    '{scope} is marked as intentionally off. Any guests that are down as a result will still raise an alarm.',
  selectMarkToRemove: 'Select the node or storage to unmark',
  noMarks: 'No node or storage is marked as intentionally off.',
  configuredMark:
    "This object is marked as intentionally off in the aggregator's configuration file, so it cannot be unmarked here. Remove it from that file.",

  selectEntryToRemove: 'Select an entry to remove',
  noEntries: 'Nothing is silenced or ignored.',
  confirmRemove: 'Remove this entry?',
  remove: 'Remove',

  node: 'node {name}',
  storage: 'storage {name}',
  backupServer: 'backup server {name}',
  allAlarms: 'all alarms',
  scope: '{cluster}: {criteria}',
  acknowledgementType: 'Acknowledgment',
  localAcknowledgementType: 'Local acknowledgment',
  dismissalType: 'Silenced until it gets worse',
  silenceType: 'Silence',
  scheduledSilenceType: 'Silence starting {time}',
  repeatingSilenceType: 'Repeating silence ({schedule}), next starting {time}',
  activeRepeatingSilenceType: 'Repeating silence ({schedule}), active now',
  mount: '{scope}, mount point {mountPoint}',
  ignoreTitle: 'Ignore {scope}',
  ignored: '{scope} will raise no alarm. To undo this, remove the entry from the silences.',
  warning: '{cluster}, backup warning "{text}"',
  warningType: 'Ignored backup warning',
  mountType: 'Ignored mount point',
  markType: 'Intentionally off',
  markedBy: 'Marked by {user} on {time}.',
  markedByUntil: 'Marked by {user} on {time}. Expires {until}.',
  markedInConfiguration: "Set in the aggregator's configuration file.",

  notConnected: 'The change was not saved because {connection} is not connected. Reconnect and try again.',
  notSupported:
    'The change was not saved because {connection} does not support this feature. Connect to an up-to-date aggregator with a store configured.',
  occurrenceScope: 'This Alarm',
  occurrenceDetail: 'It notifies again if it gets worse. Other operators see that you have acknowledged it.',
  kindScope: 'This Alarm, Also If It Returns',
  kindDetail: 'It sends no notifications, even if it gets worse.',
  objectScope: 'All Alarms About {object}',
  objectDetail: 'Use this for planned work.',
  mountScope: 'The File System {mountPoint}',
  warningsScope: '{count:This Warning|These Warnings} in All Backups',
  ignoreDetail: 'It is ignored, and raises no alarm.',
  offScope: 'A Node or Storage That Is Intentionally Off…',
  markScope: 'Mark {object} as Intentionally Off',
  unmarkScope: 'Unmark {object} as Intentionally Off',
  offDetail: 'Being off then raises no alarm, unless guests are down.',
  customSilence: 'Other Alarms or Times…',
  customSilenceDetail:
    'Silence a cluster, node, storage, guest or backup server, now or later, with a comment.',
  alarmCleared: 'There is nothing to silence because the alarm has cleared.',
});
