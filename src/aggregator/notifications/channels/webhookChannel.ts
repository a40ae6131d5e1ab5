import type { Notification } from '../incident.ts';
import { notificationText } from '../notificationText.ts';
import type { Channel } from './channel.ts';
import type { HttpReceiver } from './httpReceiver.ts';

/** The notification channel that posts JSON to a webhook, including those of Slack and Mattermost. */

/** Mattermost rejects longer posts. */
const maxTextLength = 16_000;

/** Slack has no escape character for formatting, so these are replaced with characters that look alike. */
const replacements: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '@': '@\u200b',
  '*': '\u2217',
  '`': '\u02cb',
  '~': '\u223c',
  '[': '\uff3b',
  ']': '\uff3d',
  _: '\uff3f',
};

/** Prevents mentions, links and formatting in Slack and Mattermost. An underscore inside a word has no effect there. */
export function escapeChatMarkup(text: string): string {
  return text.replace(
    /[&<>@*`~[\]]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu,
    (character) => replacements[character] ?? character,
  );
}

/** Returns the JSON body of a webhook. `alarm` is the most severe of `alarms`. */
export function webhookBody(notification: Notification) {
  const { id, status, events } = notification;
  const { title, body } = notificationText(notification);
  return {
    status,
    text: escapeChatMarkup(`${title}\n${body}`).slice(0, maxTextLength),
    alarm: events[0].incident.alarm,
    id,
    alarms: events.map(({ incident }) => incident.alarm),
  };
}

/** Creates a channel that posts JSON, in a form that Slack and Mattermost also accept. */
export function createWebhookChannel(receiver: HttpReceiver): Channel {
  return {
    send: (notification) =>
      receiver.request({
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': notification.id },
        body: JSON.stringify(webhookBody(notification)),
      }),
    dispose: () => receiver.dispose(),
  };
}
