import { plural } from '../../../base/format.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import type { CallResult } from '../tasks/taskJob.ts';
import { backupLimit, proxmoxSays } from './proxmoxSays.ts';
import type { Subject } from './subject.ts';
import type { Verb } from './verb.ts';

/** The result of an operation whose subject is in the intended state. */
export function reached(message: string, call: CallResult, wasOverruled = false): ChangeEnd {
  if (call.state === 'ok' && call.warnings > 0) {
    const warnings = plural(call.warnings, 'warning');
    return endWith('all', 'warnings', `${message} Its task ended with ${warnings}: read the task's log.`);
  }
  if (call.state !== 'failed' && call.state !== 'abandoned') return endWith('all', 'well', message);
  const text = wasOverruled
    ? 'A Stop interrupted the shutdown. The guest is off, but it did not shut down cleanly.'
    : `${message} Its task reported an error. ${proxmoxSays(call.message)}`;
  return endWith('all', 'error', text, 'task_failed');
}

/** The result of an operation that had nothing to do. */
export function alreadySo<Of extends Subject, Options>(
  verb: Verb<Of, Options>,
  subject: Of,
  options: Options,
): ChangeEnd {
  const message = verb.already?.(options) ?? `Already ${subject.state}.`;
  return { outcome: null, status: 'skipped', reason: 'already_so', message };
}

/** The result of an operation that failed for a known reason. With a `wayOut`, it left its subject halfway. */
export function gaveUp(message: string, wayOut: string | null): ChangeEnd {
  return wayOut === null ? refused(message) : endWith('part', 'error', `${message} ${wayOut}`);
}

/** What is known about an operation that did not reach its intended state. */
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
  { standing: state }: Subject,
  call: Exclude<CallResult, { state: 'refused' }>,
  { waitedMs, isRecovery, isNoted, isVisible, wayOut, afterCancel }: Unreached,
): ChangeEnd {
  const stateClause = state.slice(0, -1);
  switch (call.state) {
    case 'failed':
    case 'abandoned':
      // If another task's lock was the reason, that lock is not ours to remove.
      if (wayOut !== null && !/\bis locked \(/.test(call.message))
        return gaveUp(`Proxmox stopped in the middle of it: ${call.message}. ${state}`, wayOut);
      if (call.isCancelled === true) {
        const message = ['Cancelled.', state, ...(afterCancel === null ? [] : [afterCancel])].join(' ');
        return { outcome: 'refused', status: 'cancelled', reason: 'cancelled', message };
      }
      if (backupLimit.test(call.message))
        return endWith('none', 'error', proxmoxSays(call.message), 'backup_limit');
      return call.state === 'abandoned' && !isVisible
        ? unknown(`${call.message}. ${stateClause}`)
        : refused(`${proxmoxSays(call.message)} ${state}`);
    case 'no_task':
      return notSent();
    case 'ok':
      return wayOut === null
        ? unknown(
            `Proxmox took it ${Math.round(waitedMs / 1000)} s ago and nothing has followed yet. ${stateClause}`,
          )
        : gaveUp(`Proxmox reported success, but the operation is incomplete. ${state}`, wayOut);
    case 'unknown':
      if (isNoted !== false) return unknown(`${call.message}. ${stateClause}`);
      return isRecovery
        ? notSent()
        : refused(`The answer was lost (${call.message}), and Proxmox has noted nothing. ${state}`);
  }
}

/** The result of a step that was interrupted before Proxmox received it. It is safe to run the step again. */
export function notSent(): ChangeEnd {
  const message = 'The aggregator stopped before Proxmox received this step. Nothing was done.';
  return endWith('none', 'nothing', message, 'not_sent');
}

/** The result of an operation that changed nothing. */
export function refused(message: string): ChangeEnd {
  return endWith('none', 'error', message);
}

/** The result of an operation whose effect could not be determined. */
export function unknown(reason: string): ChangeEnd {
  const next = 'Look at it and its tasks before you try again.';
  return endWith('unclear', 'nothing', `Whether this was done is not known: ${reason}. ${next}`);
}
