import { type Notification, notificationLevel } from '../../../../store/records/incident.ts';
import { deliveryMessages as messages } from '../../deliveryMessages.ts';
import { notificationLink } from '../../notificationLink.ts';
import { notificationText } from '../../notificationText.ts';
import { notificationTextMessages } from '../../notificationTextMessages.ts';
import { DeliveryError } from '../channel.ts';
import { breakLinks, replaceMarkup, truncate } from '../chatText.ts';
import type { JsonFormat } from '../jsonChannel.ts';

/** Teams accepts 28 KB, and may count two bytes for each character of the JSON. */
const maxBodyLength = 4_000;
const maxLines = 50;

const colors = { critical: 'Attention', warning: 'Warning', info: 'Default', resolved: 'Good' } as const;

/** Returns a message with one Adaptive Card. */
export function teamsMessage(notification: Notification) {
  const { title, body } = notificationText(notification);
  const lines = truncate(inertText(body), maxBodyLength).split(/\n+/);
  const url = notificationLink(notification);
  const content = {
    type: 'AdaptiveCard',
    version: '1.2',
    msteams: { width: 'Full' },
    actions: url && [{ type: 'Action.OpenUrl', title: notificationTextMessages.openLink(), url }],
    body: [
      paragraph(inertText(title), { weight: 'Bolder', color: colors[notificationLevel(notification)] }),
      ...[...lines.slice(0, maxLines), lines.slice(maxLines).join(' ')]
        .filter((line) => line !== '')
        .map((line) => paragraph(line)),
    ],
  };
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
  };
}

/** A webhook of the Workflows app in Microsoft Teams. */
export const teamsFormat: JsonFormat = {
  bodies: (notification) => [teamsMessage(notification)],
  explain({ status, body }, error) {
    // The older connectors report a failure in the body of a 200.
    const reported = /endpoint returned HTTP error (\d{3})/.exec(body)?.[1];
    if (reported !== undefined)
      return new DeliveryError(
        reported === '413' ? 'invalid' : 'temporary',
        messages.httpError({ status: reported }),
      );
    return error !== null && [400, 401, 403, 404].includes(status)
      ? new DeliveryError(error.kind, messages.teamsWorkflow({ status }))
      : error;
  },
};

/** Unlike a TextBlock, a TextRun does not interpret Markdown. */
function paragraph(text: string, style: object = {}): object {
  return { type: 'RichTextBlock', spacing: 'Small', inlines: [{ type: 'TextRun', text, ...style }] };
}

/** Also disables `<at>` mentions and `{{DATE()}}` functions. */
function inertText(text: string): string {
  return replaceMarkup(breakLinks(text)).replace(/\{(?=\{)/g, '{\u200b');
}
