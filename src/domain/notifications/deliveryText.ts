import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { ChannelDelivery } from '../../contract/alarms/notificationRoutes.ts';
import { deliveryTextMessages as messages } from './deliveryTextMessages.ts';

const maxLineLength = 1_000;

/** Formats what each channel has done with an alarm, one line per channel. */
export function deliveryLines(channels: readonly ChannelDelivery[]): string[] {
  if (channels.length === 0) return [messages.noChannels()];
  return channels.map(({ name, type, status, sentAtMs, explanation }) => {
    const time = sentAtMs === null ? null : formatDayAndTime(sentAtMs);
    const result =
      status === 'sent' && time !== null
        ? joinSentences(messages.sentAt({ time }), explanation)
        : joinSentences(messages[status](), explanation, time && messages.earlierMessage({ time }));
    return plainText(messages.channel({ name, type, result }), maxLineLength);
  });
}
