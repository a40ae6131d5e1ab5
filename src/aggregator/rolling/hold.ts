import type { Message } from '../../base/messageCatalog.ts';

/** A closed gate. */
export interface Hold {
  /**
   * `wait`: a known condition, for which the run waits without a time limit. `concern`: unknown health or a new
   * problem, which pauses the run unless it passes quickly.
   */
  readonly kind: 'wait' | 'concern';
  readonly message: Message;
  /** The keys under which a user can accept the concern by resuming the run. Unknown health has none. */
  readonly accepts?: readonly string[];
  /** Whether the answer is unknown, rather than negative. Only the prediction for Ceph sets it. */
  readonly isUnknown?: boolean;
}

export function waitFor(message: Message): Hold {
  return { kind: 'wait', message };
}

export function concern(message: Message, ...accepts: readonly string[]): Hold {
  return { kind: 'concern', message, accepts };
}
