import type { Message } from '../../../../base/messageCatalog.ts';

/** The reason why a rolling update cannot proceed with its current step. */
export interface WaitReason {
  /**
   * `wait`: a known condition, for which the run waits without a time limit. `pauseIfPersistent`: unknown health
   * or a new problem, which pauses the run unless it clears quickly.
   */
  readonly kind: 'wait' | 'pauseIfPersistent';
  readonly message: Message;
  /** The keys that are added to `plan.accepted` if the user resumes the run. Unknown health cannot be accepted. */
  readonly accepts?: readonly string[];
}

export function waitFor(message: Message): WaitReason {
  return { kind: 'wait', message };
}

export function pauseIfPersistent(message: Message, ...accepts: readonly string[]): WaitReason {
  return { kind: 'pauseIfPersistent', message, accepts };
}
