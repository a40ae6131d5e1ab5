import { notificationLevel } from '../../../../store/records/incident.ts';
import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, truncateWithLink } from '../chatText.ts';
import { withApiPath } from '../httpReceiver.ts';
import type { JsonFormat } from '../jsonChannel.ts';

/** Gotify has no limit, but a MySQL database stores at most 64 KiB. */
const maxMessageLength = 16_000;

const priorities = { critical: 8, warning: 5, info: 2, resolved: 4 } as const;

/** An application on a Gotify server. */
export const gotifyFormat: JsonFormat = {
  url: ({ url }) => withApiPath(url, '/message'),
  sendsToken: true,
  headers: (_, { token }): Record<string, string> => (token === null ? {} : { 'x-gotify-key': token }),
  bodies(notification) {
    const { title, body } = notificationText(notification);
    const url = notificationLink(notification);
    return [
      {
        title: breakLinks(title),
        message: truncateWithLink(breakLinks(body), maxMessageLength, url),
        priority: priorities[notificationLevel(notification)],
        extras: {
          'client::display': { contentType: 'text/plain' },
          'client::notification': url && { click: { url } },
        },
      },
    ];
  },
  explain: ({ status }, error) =>
    status === 401 || status === 403 ? new DeliveryError('rejected', messages.gotifyToken()) : error,
};
