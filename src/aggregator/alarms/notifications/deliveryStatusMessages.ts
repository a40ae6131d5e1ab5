import { defineMessages } from '../../../base/messageCatalog.ts';

/** Why a channel has not sent an alarm. No text names a cluster, because the caller may not be allowed to see it. */
export const deliveryStatusMessages = defineMessages('deliveryStatus', {
  cluster: 'The channel is limited to clusters that the alarm is not about.',
  severity: 'The channel gets only alarms with at least the severity {severity}.',
  advisory:
    'The channel does not get informational advisories. To change that, set "advisories: true" and "minSeverity: info" for it.',
  evidence: 'The alarm only adds evidence to an outage. To get it, set "evidence: true" for the channel.',
  unreachable: 'The channel does not report clusters and receivers that cannot be reached.',
  ownFailure: 'A channel does not get the alarm about its own failure.',
  acknowledged: 'The alarm is acknowledged.',
  silenced: 'A silence covers the alarm.',
  partOfOther: 'The alarm belongs to another alarm, and has no message of its own for now.',
  partOfAlarm: 'The alarm belongs to "{summary}", and has no message of its own for now.',
  flapping: 'The node or cluster keeps failing, so this outage will be sent only if it lasts.',
  rateLimit: 'The alarm keeps changing, so its messages are limited.',
  settling: 'The alarm will be sent once it has lasted for its delay.',
  loading: 'The alarm will be sent once its cluster has been read completely.',
  reconnecting: 'The aggregator has just woken up or regained contact. The alarm will be sent if it lasts.',
  clusterStart: 'The whole cluster has restarted, and the message about that covers the alarm.',
  unconfirmed: 'The alarm has not been confirmed yet.',
  queued: 'The message is in the outbox.',
  retrying: 'The last attempt failed, and the channel will try again.',
  retryingWithError: 'The last attempt failed, and the channel will try again. {error}',
  dropped: 'The message was dropped, because the receiver kept rejecting it or the outbox was full.',
  otherSender: 'Another aggregator sends the messages of this channel, and has not sent this one yet.',
  storeFailed: 'The state of the channel cannot be read from the store.',
});
