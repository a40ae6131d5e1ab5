import { notificationLevel } from '../../../../store/records/incident.ts';
import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, truncate } from '../chatText.ts';
import { withApiPath } from '../httpReceiver.ts';
import type { JsonFormat } from '../jsonChannel.ts';

const maxTitleLength = 250;
const maxMessageLength = 1_024;
/** Pushover asks for a pause after a server error, and blocks addresses that keep sending rejected requests. */
const minRetryMs = { failed: 5_000, rejected: 300_000 };

/** Priority 1 bypasses quiet hours, and -1 makes no sound. */
const priorities = { critical: 1, warning: 0, info: 0, resolved: -1 } as const;

/** A Pushover application. */
export const pushoverFormat: JsonFormat = {
  url: ({ url }) => withApiPath(url, '/1/messages.json'),
  sendsToken: true,
  bodies(notification, { token, recipient }) {
    const { title, body } = notificationText(notification);
    return [
      {
        token,
        user: recipient,
        title: truncate(breakLinks(title), maxTitleLength),
        message: truncate(breakLinks(body), maxMessageLength),
        url: notificationLink(notification),
        priority: priorities[notificationLevel(notification)],
      },
    ];
  },
  explain({ status, body }, error) {
    if (error === null) return null;
    const rejection = (text: string): DeliveryError =>
      new DeliveryError('rejected', text, error.retryAfterMs || minRetryMs.rejected);
    if (status === 429) return rejection(messages.pushoverQuota());
    if (/"token"\s*:/.test(body)) return rejection(messages.pushoverToken());
    if (/"user"\s*:/.test(body)) return rejection(messages.pushoverUser());
    return new DeliveryError(error.kind, error.message, Math.max(error.retryAfterMs, minRetryMs.failed));
  },
};
