import type { StateView } from '../../contract/stateView.ts';
import { guestStateMessages as messages } from './guestStateMessages.ts';
import { stateView } from './states.ts';

/** QEMU's less common run states. A VM passes through some of them during a task, but executes in none. */
const reasons = {
  'guest-panicked': messages.haltedByPanic,
  watchdog: messages.haltedByWatchdog,
  shutdown: messages.haltedAfterShutdown,
  debug: messages.haltedByDebugger,
  inmigrate: messages.haltedByTransfer,
  'finish-migrate': messages.haltedByTransfer,
  postmigrate: messages.haltedByTransfer,
  'save-vm': messages.haltedByTransfer,
  'restore-vm': messages.haltedByTransfer,
} as const;

export type HaltedStatus = keyof typeof reasons;

/** Whether a VM is halted if it stays in this run state. */
export function isHaltedStatus(status: string | null | undefined): status is HaltedStatus {
  return Object.hasOwn(reasons, status ?? '');
}

/**
 * Returns the state of a VM that is not executing.
 *
 * @param isHeld whether a task may be working on it, which explains everything but a crash.
 */
export function haltedState(status: HaltedStatus, isHeld: boolean): StateView {
  const explanation = reasons[status]();
  if (isHeld && status !== 'guest-panicked' && status !== 'watchdog')
    return stateView(messages.heldByTask, 'busy', 'sync', explanation);
  const nextStep =
    reasons[status] === messages.haltedByTransfer
      ? messages.haltedByTransferNextStep()
      : messages.internalErrorNextStep();
  return stateView(messages.halted, 'fail', 'error', explanation, nextStep);
}
