import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, replaceMarkup, truncateWithLink } from '../chatText.ts';
import type { JsonFormat } from '../jsonChannel.ts';

/** Well within the 32,000 bytes that a message may have. */
const maxTextLength = 4_000;

/** A webhook of a Google Chat space, which rejects unknown fields. */
export const googleChatFormat: JsonFormat = {
  bodies(notification) {
    const { title, body } = notificationText(notification);
    const [heading, details] = [title, body].map((text) => replaceMarkup(breakLinks(text)));
    return [
      { text: truncateWithLink(`*${heading}*\n${details}`, maxTextLength, notificationLink(notification)) },
    ];
  },
  explain: ({ status, body }, error) =>
    [401, 403, 404].includes(status) || (status === 400 && /API key|token/i.test(body))
      ? new DeliveryError('rejected', messages.googleChatWebhook({ status }))
      : error,
};
