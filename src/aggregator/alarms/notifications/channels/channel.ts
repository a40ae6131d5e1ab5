import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Incident, Notification } from '../../../store/records/incident.ts';
import { deliveryMessages } from '../deliveryMessages.ts';

/** The interface that every notification channel implements, and its delivery errors. */

/** The time limit for one attempt to send a message, in milliseconds. */
export const sendTimeoutMs = 10_000;

/** Sends messages in the protocol of one kind of receiver. Disposing of it aborts a running attempt. */
export interface Channel extends Disposable {
  /** Resolves when the receiver has confirmed the message. Rejects with a {@link DeliveryError}. */
  send(notification: Notification): Promise<void>;
  /**
   * Returns a function that resends the open incidents, for receivers on which they would otherwise expire. It returns
   * `null` if there is nothing to send. A failing channel always sends a request, so that its recovery is detected.
   */
  prepareResend?(incidents: readonly Incident[], isFailing: boolean): (() => Promise<void>) | null;
}

/**
 * `temporary`: the receiver is down or busy. `rejected`: it accepts no messages with these settings. `invalid`: it
 * does not accept this message. `partial`: only some recipients got it, so a retry would send them a duplicate.
 */
export type DeliveryErrorKind = 'temporary' | 'rejected' | 'invalid' | 'partial';

/** A failed attempt. The message is shown to users, so it contains no part of the receiver's URL. */
export class DeliveryError extends Error {
  readonly kind: DeliveryErrorKind;
  /** The pause that the receiver asked for, or 0. */
  readonly retryAfterMs: number;

  constructor(kind: DeliveryErrorKind, message: string, retryAfterMs = 0) {
    super(message);
    this.kind = kind;
    this.retryAfterMs = retryAfterMs;
  }
}

/**
 * Converts any error to a {@link DeliveryError}. The text of an unknown error is discarded, because it may quote the
 * URL.
 */
export function toDeliveryError(error: unknown): DeliveryError {
  if (error instanceof DeliveryError) return error;
  const code = error instanceof Error ? ('code' in error ? String(error.code) : error.name) : typeof error;
  return new DeliveryError('temporary', deliveryMessages.unexpected({ code }));
}
