import type { Message } from '../../base/messageCatalog.ts';

/** The reason why a rolling update cannot proceed with its current step. */
export interface WaitReason {
  /**
   * `wait`: a known condition, for which the run waits without a time limit. `concern`: unknown health or a new
   * problem, which pauses the run unless it clears quickly.
   */
  readonly kind: 'wait' | 'concern';
  readonly message: Message;
  /** The keys under which a user can accept the concern by resuming the run. Unknown health has none. */
  readonly accepts?: readonly string[];
  /** Whether the answer is unknown, rather than negative. Only the prediction for Ceph sets it. */
  readonly isUnknown?: boolean;
}

export function waitFor(message: Message): WaitReason {
  return { kind: 'wait', message };
}

export function pauseIfPersistent(message: Message, ...accepts: readonly string[]): WaitReason {
  return { kind: 'concern', message, accepts };
}
