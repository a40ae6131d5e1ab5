import { randomUUID } from 'node:crypto';
import { backoffDelayMs } from '../../../base/backoff.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { isOpenAtReceiver } from '../../store/records/incident.ts';
import type { ChannelLease } from './channelLease.ts';
import type { ChannelLedger } from './channelLedger.ts';
import { type Channel, type DeliveryError, toDeliveryError } from './channels/channel.ts';
import { assignedMessage, MessageBatcher } from './messageBatcher.ts';

/** Sends the queued messages of one notification channel in order, with retries. */

export interface OutboxSenderOptions {
  readonly name: string;
  readonly channel: Channel;
  readonly lease: ChannelLease;
  /** Called after an attempt has failed. */
  readonly onDidFail: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
}

/** How often open incidents are resent to receivers on which they would otherwise expire. */
const resendIntervalMs = 30_000;
const firstRetryMs = 2_000;
/** The longest pause between attempts. A rejection usually lasts until the configuration is fixed. */
const maxRetryMs = { temporary: 15_000, rejected: 60_000, invalid: 15_000 } as const;
const maxRetryAfterMs = 15 * 60_000;
/** A channel raises an alarm after this many consecutive failures, or if they delay a message by this long. */
const failureAlarmThreshold = 3;
const delayAlarmThresholdMs = 10_000;
/** After this many attempts, an invalid message is dropped if it blocks another one. */
const maxInvalidAttempts = 3;
/** How long to wait at shutdown for a message to be confirmed, which prevents a duplicate after the restart. */
const maxStopWaitMs = 1_000;

/** Sends the outbox of one channel in order, one message at a time, and retries until the receiver confirms it. */
export class OutboxSender {
  readonly #options: OutboxSenderOptions;
  readonly #poller: Poller;
  readonly #batcher = new MessageBatcher();
  #failures: { readonly count: number; readonly sinceMs: number; readonly reason: string } | null = null;
  #invalidCount = 0;
  #lastSuccessMs: number | null = null;
  /** The earliest time of the next attempt, on the monotonic clock. */
  #retryAtMs = Number.NEGATIVE_INFINITY;
  #resendAtMs: number;

  constructor(options: OutboxSenderOptions) {
    this.#options = options;
    this.#resendAtMs = options.clock.monotonicMs() + resendIntervalMs;
    this.#poller = new Poller(options.clock, () => this.#sendNext());
    this.#poller.start();
  }

  /** When the receiver last confirmed a request, in epoch milliseconds. */
  get lastSuccessMs(): number | null {
    return this.#lastSuccessMs;
  }

  /** Why the last attempt failed, or `null` if it did not. */
  get lastError(): string | null {
    return this.#failures?.reason ?? null;
  }

  /** Sends new entries, unless a retry is pending. */
  wake(): void {
    void this.#poller.pollNow();
  }

  async dispose(): Promise<void> {
    const { inFlight } = this.#poller;
    this.#poller.dispose();
    if (inFlight !== null) await waitWithTimeout(inFlight, this.#options.clock, maxStopWaitMs);
    this.#options.channel.dispose();
  }

  /** Makes at most one attempt, and returns the delay until the next. */
  async #sendNext(): Promise<number> {
    const { lease, clock, channel, logger, name } = this.#options;
    const { ledger } = lease;
    if (ledger === null) return resendIntervalMs;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#retryAtMs) return this.#retryAtMs - nowMs;
    if (ledger.outbox.length === 0) return this.#resendIncidents(ledger);
    this.#dropBlockingMessage(ledger);
    if (assignedMessage(ledger.outbox) === null) {
      const batch = this.#batcher.next(ledger.outbox, nowMs);
      if ('waitMs' in batch) return batch.waitMs;
      ledger.assign(batch.entries, randomUUID());
    }
    await lease.save();
    const message = assignedMessage(ledger.outbox);
    if (lease.ledger !== ledger || message === null || this.#poller.isDisposed) return 0;
    const { id, status, events } = message.notification;
    const error = await this.#attempt(ledger, () => channel.send(message.notification));
    this.#invalidCount = error?.kind === 'invalid' ? this.#invalidCount + 1 : 0;
    if (error !== null) return 0;
    logger.info('sent a notification', { channel: name, id, status, alarms: events.length });
    ledger.confirm(message.entries, clock.now());
    await lease.save();
    return 0;
  }

  #dropBlockingMessage(ledger: ChannelLedger): void {
    const message = this.#invalidCount < maxInvalidAttempts ? null : assignedMessage(ledger.outbox);
    if (message === null || message.entries.length === ledger.outbox.length) return;
    const { logger, name: channel } = this.#options;
    logger.error('dropped a notification that the receiver rejected', {
      channel,
      id: message.notification.id,
    });
    this.#invalidCount = 0;
    ledger.remove(message.entries);
  }

  async #resendIncidents(ledger: ChannelLedger): Promise<number> {
    const { channel, clock } = this.#options;
    const announced = [...ledger.incidents.values()].filter(isOpenAtReceiver);
    const resend = channel.prepareResend?.(announced, ledger.failure !== null) ?? null;
    const nowMs = clock.monotonicMs();
    if (resend === null) return resendIntervalMs;
    if (nowMs < this.#resendAtMs) return this.#resendAtMs - nowMs;
    if ((await this.#attempt(ledger, resend)) === null) this.#resendAtMs = nowMs + resendIntervalMs;
    return 0;
  }

  /** Sends, and records the result in the channel's health and retry time. */
  async #attempt(ledger: ChannelLedger, send: () => Promise<void>): Promise<DeliveryError | null> {
    const { clock, logger, name, random } = this.#options;
    const startedAtMs = clock.now();
    const error = await send().then(() => null, toDeliveryError);
    if (error === null || error.kind === 'partial') {
      if (error !== null)
        logger.warn('a notification was not delivered to all recipients', {
          channel: name,
          cause: error.message,
        });
      this.#failures = null;
      this.#lastSuccessMs = clock.now();
      ledger.failure = null;
      return null;
    }
    if (this.#poller.isDisposed) return error;
    const count = (this.#failures?.count ?? 0) + 1;
    const sinceMs = ledger.failure?.sinceMs ?? this.#failures?.sinceMs ?? startedAtMs;
    this.#failures = { count, sinceMs, reason: error.message };
    const delayMs = Math.max(
      backoffDelayMs(count, { baseMs: firstRetryMs, maxMs: maxRetryMs[error.kind], random }),
      Math.min(error.retryAfterMs, maxRetryAfterMs),
    );
    this.#retryAtMs = clock.monotonicMs() + delayMs;
    if (count >= failureAlarmThreshold || clock.now() + delayMs - sinceMs >= delayAlarmThresholdMs)
      ledger.failure = { sinceMs, reason: error.message };
    logger[count <= failureAlarmThreshold ? 'warn' : 'debug']('cannot send a notification', {
      channel: name,
      cause: error.message,
      retryInMs: delayMs,
    });
    this.#options.onDidFail();
    return error;
  }
}
