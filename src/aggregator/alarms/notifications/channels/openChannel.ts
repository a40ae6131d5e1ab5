import type { Clock } from '../../../../base/clock.ts';
import type { ResolvedChannel } from '../resolveNotifications.ts';
import { alertsPath, createAlertmanagerChannel } from './alertmanagerChannel.ts';
import type { Channel } from './channel.ts';
import { createEmailChannel } from './emailChannel.ts';
import { discordFormat } from './formats/discord.ts';
import { googleChatFormat } from './formats/googleChat.ts';
import { gotifyFormat } from './formats/gotify.ts';
import { pagerDutyFormat } from './formats/pagerDuty.ts';
import { pushoverFormat } from './formats/pushover.ts';
import { teamsFormat } from './formats/teams.ts';
import { telegramFormat } from './formats/telegram.ts';
import { webhookFormat } from './formats/webhook.ts';
import { HttpReceiver, withApiPath } from './httpReceiver.ts';
import { createJsonChannel } from './jsonChannel.ts';
import { createNtfyChannel } from './ntfyChannel.ts';

const formats = {
  discord: discordFormat,
  teams: teamsFormat,
  telegram: telegramFormat,
  googlechat: googleChatFormat,
  gotify: gotifyFormat,
  pushover: pushoverFormat,
  pagerduty: pagerDutyFormat,
};

/** Creates the channel for a configuration. It connects only to send a message. */
export function openChannel(config: ResolvedChannel, clock: Clock): Channel {
  const channel = createChannel(config, clock);
  return {
    ...channel,
    send: (notification) => channel.send({ ...notification, publicUrl: config.publicUrl }),
  };
}

function createChannel({ type, target, publicUrl }: ResolvedChannel, clock: Clock): Channel {
  switch (type) {
    case 'webhook':
      return createJsonChannel(webhookFormat(target.url), target, clock);
    case 'alertmanager':
      return createAlertmanagerChannel(
        new HttpReceiver({ ...target, url: withApiPath(target.url, alertsPath) }, clock),
        clock,
        publicUrl,
      );
    case 'ntfy':
      return createNtfyChannel(new HttpReceiver(target, clock));
    case 'email':
      return createEmailChannel(target, clock);
    default:
      return createJsonChannel(formats[type], target, clock);
  }
}
