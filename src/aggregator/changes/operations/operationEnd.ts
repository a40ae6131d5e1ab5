import { changeServiceMessages } from '../changeServiceMessages.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import type { CallResult } from '../tasks/taskJob.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { backupLimit, proxmoxSays } from './proxmoxSays.ts';
import type { Subject } from './subject.ts';
import type { Operation } from './verb.ts';

/** Builds the results of operations. */

/** The result of an operation whose subject is in the intended state. */
export function reached(message: string, call: CallResult, wasOverruled = false): ChangeEnd {
  if (call.state === 'ok' && call.warnings > 0)
    return endWith(
      'all',
      'warnings',
      `${message} ${changeServiceMessages.taskWarnings({ count: call.warnings })}`,
    );
  if (call.state !== 'failed' && call.state !== 'abandoned') return endWith('all', 'well', message);
  const text = wasOverruled
    ? operationStepMessages.shutdownOverruled()
    : [message, operationStepMessages.taskReportedError(), proxmoxSays(call.message)].join(' ');
  return endWith('all', 'error', text, 'task_failed');
}

/** The result of an operation that had nothing to do. */
export function alreadySo<Of extends Subject, Options>(
  operation: Operation<Of, Options>,
  subject: Of,
  options: Options,
): ChangeEnd {
  const message = operation.already?.(options) ?? operationStepMessages.alreadyInState({ state: subject.state });
  return { outcome: null, status: 'skipped', reason: 'already_so', message };
}

/** The result of an operation that failed for a known reason. Recovery advice means that it was partly done. */
export function gaveUp(message: string, wayOut: string | null): ChangeEnd {
  return wayOut === null ? rejectedResult(message) : endWith('part', 'error', `${message} ${wayOut}`);
}

/** The details of an operation that did not reach its intended state. */
export interface Unreached {
  readonly waitedMs: number;
  readonly isRecovery: boolean;
  readonly isNoted: boolean | null;
  /** Whether its effect would show in the subject. */
  readonly isVisible: boolean;
  readonly wayOut: string | null;
  readonly afterCancel: string | null;
}

/** The result of an operation whose subject is not in the intended state. */
export function notReached(
  { statusText: state }: Subject,
  call: Exclude<CallResult, { state: 'refused' }>,
  { waitedMs, isRecovery, isNoted, isVisible, wayOut, afterCancel }: Unreached,
): ChangeEnd {
  switch (call.state) {
    case 'failed':
    case 'abandoned':
      // If another task's lock was the reason, that lock is not ours to remove.
      if (wayOut !== null && !/\bis locked \(/.test(call.message))
        return gaveUp(`${operationStepMessages.failedPartway({ error: call.message })} ${state}`, wayOut);
      if (call.isCancelled === true) {
        const message = [
          operationStepMessages.canceled(),
          state,
          ...(afterCancel === null ? [] : [afterCancel]),
        ].join(' ');
        return { outcome: 'refused', status: 'cancelled', reason: 'cancelled', message };
      }
      if (backupLimit.test(call.message))
        return endWith('none', 'error', proxmoxSays(call.message), 'backup_limit');
      return call.state === 'abandoned' && !isVisible
        ? unknown(operationStepMessages.cause({ reason: call.message }), state)
        : rejectedResult(`${proxmoxSays(call.message)} ${state}`);
    case 'no_task':
      return notSent();
    case 'ok':
      return wayOut === null
        ? unknown(operationStepMessages.noEffectYet({ seconds: Math.round(waitedMs / 1000) }), state)
        : gaveUp(`${operationStepMessages.incomplete()} ${state}`, wayOut);
    case 'unknown':
      if (isNoted !== false) return unknown(operationStepMessages.cause({ reason: call.message }), state);
      return isRecovery
        ? notSent()
        : rejectedResult(`${operationStepMessages.responseLost({ error: call.message })} ${state}`);
  }
}

/** The result of a step that was interrupted before Proxmox received it. It is safe to run the step again. */
export function notSent(): ChangeEnd {
  const message = operationStepMessages.notSent();
  return endWith('none', 'nothing', message, 'not_sent');
}

/** The result of an operation that changed nothing. */
export function rejectedResult(message: string): ChangeEnd {
  return endWith('none', 'error', message);
}

/** The result of an operation whose effect could not be determined. The arguments are whole sentences. */
export function unknown(...details: string[]): ChangeEnd {
  return endWith(
    'unclear',
    'nothing',
    [operationStepMessages.resultUnknown(), ...details, operationStepMessages.checkBeforeRetry()].join(' '),
  );
}
