import type { Clock } from '../../../base/clock.ts';
import type { ResolvedChannel } from '../resolveNotifications.ts';
import { alertsUrl, createAlertmanagerChannel } from './alertmanagerChannel.ts';
import type { Channel } from './channel.ts';
import { createEmailChannel } from './emailChannel.ts';
import { HttpReceiver } from './httpReceiver.ts';
import { createNtfyChannel } from './ntfyChannel.ts';
import { createWebhookChannel } from './webhookChannel.ts';

/** Creates the channel for a configuration. It connects only to send a message. */
export function openChannel({ type, target }: ResolvedChannel, clock: Clock): Channel {
  switch (type) {
    case 'webhook':
      return createWebhookChannel(new HttpReceiver(target, clock));
    case 'alertmanager':
      return createAlertmanagerChannel(
        new HttpReceiver({ ...target, url: alertsUrl(target.url) }, clock),
        clock,
      );
    case 'ntfy':
      return createNtfyChannel(new HttpReceiver(target, clock));
    case 'email':
      return createEmailChannel(target, clock);
  }
}
