import type { Notification } from '../../../../store/records/incident.ts';
import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { DeliveryError } from '../channel.ts';
import { replaceMarkup, truncateWithLink } from '../chatText.ts';
import { detectService } from '../detectService.ts';
import type { JsonFormat } from '../jsonChannel.ts';
import { teamsMessage } from './teams.ts';

/** Mattermost rejects longer posts. */
const maxTextLength = 16_000;

/** Prevents mentions, links and formatting in Slack and Mattermost. Host names stay intact, because scripts also read the text. */
function escapeChatMarkup(text: string): string {
  return replaceMarkup(
    text
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      .replaceAll('://', ':\u200b//'),
  );
}

/** Returns the JSON body of a webhook. `alarm` is the most severe of `alarms`. */
export function webhookBody(notification: Notification) {
  const { id, status, events } = notification;
  const { title, body } = notificationText(notification);
  const unmonitored = events
    .filter(({ isUnmonitored }) => isUnmonitored)
    .map(({ incident }) => incident.alarm.id);
  const harms = events.flatMap(({ harm, incident }) =>
    harm === undefined ? [] : { id: incident.alarm.id, summary: harm },
  );
  return {
    status,
    text: truncateWithLink(
      escapeChatMarkup(`${title}\n${body}`),
      maxTextLength,
      notificationLink(notification),
    ),
    alarm: events[0].incident.alarm,
    id,
    url: notificationLink(notification),
    alarms: events.map(({ incident }) => incident.alarm),
    ...(unmonitored.length > 0 && { unmonitored }),
    ...(harms.length > 0 && { harms }),
  };
}

/** Returns the format of a plain webhook, which Slack and Mattermost also accept. */
export function webhookFormat(url: string): JsonFormat {
  // A Teams workflow confirms any request, and then fails unless it contains a card.
  const needsCard = detectService(url) === 'teams';
  return {
    headers: ({ id }) => ({ 'idempotency-key': id }),
    bodies: (notification) => [
      { ...webhookBody(notification), ...(needsCard ? teamsMessage(notification) : {}) },
    ],
    explain({ status, body }, error) {
      if (error === null || error.kind === 'temporary') return error;
      const type = detectService(url, body);
      return type === null ? error : new DeliveryError(error.kind, messages.wrongType({ status, type }));
    },
  };
}
