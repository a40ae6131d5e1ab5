import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { backupLimitPattern } from '../../../../domain/states/errorAdvice.ts';
import { type ChangeResult, changeResult } from '../../execution/changeResult.ts';
import type { CallResult } from '../../execution/tasks/taskJob.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { Operation } from './operation.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { formatProxmoxError } from './proxmoxErrorText.ts';
import type { Subject } from './subject.ts';

/** Builds the results of operations. */

/** The result of an operation whose subject is in the intended state. */
export function successResult(message: string, call: CallResult, wasOverruled = false): ChangeResult {
  if (call.state === 'failed' && call.isPartial) return changeResult('partial', 'error', call.message);
  if (call.state === 'ok' && call.warnings > 0)
    return changeResult(
      'all',
      'warnings',
      `${message} ${changeServiceMessages.taskWarnings({ count: call.warnings })}`,
    );
  if (call.state !== 'failed' && call.state !== 'abandoned') return changeResult('all', 'success', message);
  const text = wasOverruled
    ? operationStepMessages.shutdownInterrupted()
    : [message, operationStepMessages.taskReportedError(), formatProxmoxError(call.message)].join(' ');
  return changeResult('all', 'error', text, 'task_failed');
}

/** The result of an operation that had nothing to do. */
export function noOpResult<Target extends Subject, Options>(
  operation: Operation<Target, Options>,
  subject: Target,
  options: Options,
): ChangeResult {
  const message =
    operation.noOpMessage?.(options) ?? operationStepMessages.alreadyInState({ state: subject.state });
  return { outcome: null, status: 'skipped', reason: reasonCodes.alreadyInState, message };
}

/** The result of an operation that failed for a known reason. With a `recoveryHint`, it counts as partly done. */
export function failedResult(message: string, recoveryHint: string | null): ChangeResult {
  return recoveryHint === null
    ? rejectedResult(message)
    : changeResult('partial', 'error', `${message} ${recoveryHint}`);
}

/** The details of an operation that did not reach its intended state. */
export interface FailureDetails {
  readonly waitedMs: number;
  readonly isRecovery: boolean;
  readonly isRecorded: boolean | null;
  /** Whether success can be observed in the subject's state, rather than only in the task's result. */
  readonly hasVisibleEffect: boolean;
  readonly recoveryHint: string | null;
  readonly cancelHint: string | null;
}

/** The result of an operation whose subject is not in the intended state. */
export function unsuccessfulResult(
  { statusText }: Subject,
  call: Exclude<CallResult, { state: 'refused' }>,
  { waitedMs, isRecovery, isRecorded, hasVisibleEffect, recoveryHint, cancelHint }: FailureDetails,
): ChangeResult {
  switch (call.state) {
    case 'failed':
    case 'abandoned':
      // If another task's lock caused the failure, do not advise removing that lock.
      if (recoveryHint !== null && !/\bis locked \(/.test(call.message))
        return failedResult(
          `${operationStepMessages.failedPartway({ error: call.message })} ${statusText}`,
          recoveryHint,
        );
      if (call.isCancelled === true) {
        const message = [
          operationStepMessages.canceled(),
          statusText,
          ...(cancelHint === null ? [] : [cancelHint]),
        ].join(' ');
        return { outcome: 'refused', status: 'cancelled', reason: 'cancelled', message };
      }
      if (backupLimitPattern.test(call.message))
        return changeResult('none', 'error', formatProxmoxError(call.message), 'backup_limit');
      return call.state === 'abandoned' && !hasVisibleEffect
        ? unknownResult(operationStepMessages.cause({ reason: call.message }), statusText)
        : rejectedResult(`${formatProxmoxError(call.message)} ${statusText}`);
    case 'no_task':
      return notSentResult();
    case 'ok':
      return recoveryHint === null
        ? unknownResult(
            operationStepMessages.noEffectYet({ seconds: Math.round(waitedMs / 1000) }),
            statusText,
          )
        : failedResult(`${operationStepMessages.incomplete()} ${statusText}`, recoveryHint);
    case 'unknown':
      if (isRecorded !== false)
        return unknownResult(operationStepMessages.cause({ reason: call.message }), statusText);
      return isRecovery
        ? notSentResult()
        : rejectedResult(`${operationStepMessages.responseLost({ error: call.message })} ${statusText}`);
  }
}

/** The result of a step that was interrupted before Proxmox received it. It is safe to run the step again. */
export function notSentResult(): ChangeResult {
  const message = operationStepMessages.notSent();
  return changeResult('none', 'noReply', message, 'not_sent');
}

/** The result of an operation that changed nothing. */
export function rejectedResult(message: string): ChangeResult {
  return changeResult('none', 'error', message);
}

/** The result of an operation whose effect could not be determined. The arguments are whole sentences. */
export function unknownResult(...details: string[]): ChangeResult {
  return changeResult(
    'unknown',
    'noReply',
    [operationStepMessages.resultUnknown(), ...details, operationStepMessages.checkBeforeRetry()].join(' '),
  );
}
