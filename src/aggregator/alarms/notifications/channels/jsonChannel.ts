import type { Clock } from '../../../../base/clock.ts';
import type { Notification } from '../../../store/records/incident.ts';
import type { HttpTarget } from '../resolveNotifications.ts';
import type { Channel } from './channel.ts';
import { type ExplainReply, HttpReceiver } from './httpReceiver.ts';

/** Describes a service that accepts messages as JSON. */
export interface JsonFormat {
  /** Returns the URL to post to. Default: the configured one. */
  readonly url?: (target: HttpTarget) => string;
  /** Whether the format sends the token itself. Otherwise, it is sent as a bearer token. */
  readonly sendsToken?: true;
  readonly headers?: (notification: Notification, target: HttpTarget) => Record<string, string>;
  /** Returns the body of each request that a message takes. */
  readonly bodies: (notification: Notification, target: HttpTarget) => readonly object[];
  readonly explain?: ExplainReply;
}

/** Creates a channel that posts messages in a service's format. */
export function createJsonChannel(format: JsonFormat, target: HttpTarget, clock: Clock): Channel {
  const receiver = new HttpReceiver(
    { ...target, url: format.url?.(target) ?? target.url, token: format.sendsToken ? null : target.token },
    clock,
  );
  // A retry continues with the request that failed. Otherwise, a long digest would never get past a rate limit.
  let progress: { readonly id: string; sentCount: number } | null = null;
  return {
    async send(notification) {
      const current = progress?.id === notification.id ? progress : { id: notification.id, sentCount: 0 };
      progress = current;
      const headers = { 'content-type': 'application/json', ...format.headers?.(notification, target) };
      for (const body of format.bodies(notification, target).slice(current.sentCount)) {
        await receiver.request({
          method: 'POST',
          headers,
          body: JSON.stringify(body),
          explain: format.explain,
        });
        current.sentCount += 1;
      }
      progress = null;
    },
    dispose: () => receiver.dispose(),
  };
}
