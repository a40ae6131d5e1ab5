import type {
  Channel,
  DeliveryError,
} from '../../../src/aggregator/alarms/notifications/channels/channel.ts';
import type { ResolvedChannel } from '../../../src/aggregator/alarms/notifications/resolveNotifications.ts';
import type { Notification } from '../../../src/aggregator/store/records/incident.ts';
import type { Clock } from '../../../src/base/clock.ts';

/** One attempt to send a message. */
export interface Attempt {
  readonly notification: Notification;
  /** On the monotonic clock. */
  readonly atMs: number;
  readonly isConfirmed: boolean;
}

/** A channel without a network that records what it is asked to send. */
export class RecordingChannel implements Channel {
  readonly attempts: Attempt[] = [];
  /** How the receiver responds. `hang` never responds. */
  response: 'confirm' | 'hang' | DeliveryError = 'confirm';
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The confirmed messages. */
  get messages(): Notification[] {
    return this.attempts.filter(({ isConfirmed }) => isConfirmed).map(({ notification }) => notification);
  }

  /** The confirmed messages as "change kind subject", with " + " between the events of one message. */
  get lines(): string[] {
    return this.messages.map(({ events }) =>
      events.map(({ change, incident: { alarm } }) => `${change} ${alarm.kind} ${alarm.subject}`).join(' + '),
    );
  }

  send(notification: Notification): Promise<void> {
    const { response } = this;
    this.attempts.push({
      notification,
      atMs: this.#clock.monotonicMs(),
      isConfirmed: response === 'confirm',
    });
    if (response === 'hang') return new Promise(() => undefined);
    return response === 'confirm' ? Promise.resolve() : Promise.reject(response);
  }

  dispose(): void {
    // There is no connection to close.
  }
}

/** Builds the settings of a channel that is replaced with a {@link RecordingChannel}. */
export function channelConfig(
  name: string,
  {
    url = 'http://receiver.invalid',
    ...filter
  }: Partial<Pick<ResolvedChannel, 'minSeverity' | 'clusters'>> & {
    url?: string;
    type?: 'ntfy' | 'webhook';
  } = {},
): ResolvedChannel {
  const target = { url, token: null, verifyTls: true, caFile: null };
  return { name, type: 'webhook', minSeverity: 'warning', clusters: null, target, ...filter };
}
