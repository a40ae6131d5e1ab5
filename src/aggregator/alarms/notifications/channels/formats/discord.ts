import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, truncateWithLink } from '../chatText.ts';
import type { JsonFormat } from '../jsonChannel.ts';

const maxContentLength = 2_000;
const suppressEmbedsFlag = 4;

/** A webhook of a Discord channel. */
export const discordFormat: JsonFormat = {
  url(target) {
    const url = new URL(target.url);
    url.pathname = url.pathname.replace(/\/slack\/?$/, '');
    // Without this, Discord confirms a message even if it does not save it.
    url.searchParams.set('wait', 'true');
    return url.href;
  },
  bodies(notification) {
    const { title, body } = notificationText(notification);
    const content = truncateWithLink(
      `**${escapeMarkdown(title)}**\n${escapeMarkdown(body)}`,
      maxContentLength,
      notificationLink(notification),
    );
    return [{ content, allowed_mentions: { parse: [] }, flags: suppressEmbedsFlag }];
  },
  explain({ status, body }, error) {
    if (status === 400 && body.includes('thread_id'))
      return new DeliveryError('rejected', messages.discordThread());
    return status === 401 || status === 404
      ? new DeliveryError('rejected', messages.discordWebhook({ status }))
      : error;
  },
};

function escapeMarkdown(text: string): string {
  return breakLinks(text).replace(/[\\*_~`|<>[\]#]|:(?=[a-z_]+:)/g, '\\$&');
}
