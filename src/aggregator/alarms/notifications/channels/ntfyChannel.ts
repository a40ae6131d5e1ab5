import { notificationLevel } from '../../../store/records/incident.ts';
import { notificationLink } from '../notificationLink.ts';
import { notificationText } from '../notificationText.ts';
import type { Channel } from './channel.ts';
import type { HttpReceiver } from './httpReceiver.ts';

/** The notification channel that publishes to an ntfy topic. */

/** ntfy treats a body of 4,096 bytes or more as an attachment. */
const maxBodyBytes = 4_000;

/** The priority, and the tag that ntfy shows as an emoji. */
const styles = {
  critical: { priority: '5', tags: 'rotating_light' },
  warning: { priority: '4', tags: 'warning' },
  info: { priority: '3', tags: 'information_source' },
  resolved: { priority: '3', tags: 'white_check_mark' },
} as const;

/** Creates a channel that publishes plain text to the URL of an ntfy topic. */
export function createNtfyChannel(receiver: HttpReceiver): Channel {
  return {
    send(notification) {
      const { title, body } = notificationText(notification);
      const click = notificationLink(notification);
      return receiver.request({
        method: 'POST',
        headers: {
          'content-type': 'text/plain; charset=utf-8',
          title: encodeHeader(title),
          ...styles[notificationLevel(notification)],
          ...(click === undefined ? {} : { click }),
          // A resent message replaces the first copy on the user's devices.
          'x-sequence-id': notification.id,
        },
        body: truncate(body),
      });
    },
    dispose: () => receiver.dispose(),
  };
}

/** ntfy decodes RFC 2047 in headers. Text that only looks like that encoding must be encoded too. */
function encodeHeader(text: string): string {
  return /^[ -~]*$/.test(text) && !text.includes('=?')
    ? text
    : `=?UTF-8?B?${Buffer.from(text).toString('base64')}?=`;
}

function truncate(text: string): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(maxBodyBytes));
  return read === text.length ? text : `${text.slice(0, read)}…`;
}
