import { plainText } from '../../base/text.ts';
import type { Allowance, DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { nameOf } from '../../domain/text/actorName.ts';
import { guestLabel } from './guestLabel.ts';
import { wordsOf } from './requestWords.ts';

/** How a deletion request stands, for the person whose key asked. */
export function deletionState(request: DeletionRequest): StateView {
  const { doing, done, ends } = wordsOf(request);
  switch (request.state) {
    case 'pending':
      return needsMyDecision(request)
        ? stateView('needs your decision', 'warn', 'inbox', 'You may decide.', 'Review the request.')
        : stateView(
            'waiting for a second person',
            'held',
            'person',
            'Somebody else decides: you asked, or you may not.',
          );
    case 'approved':
      if (request.error !== null)
        return stateView(
          `approved by ${nameOf(request.authorizer)}, held up`,
          'warn',
          'verified',
          `Approved, but something blocked it, and nothing is ${done} yet.`,
          'Read the reason.',
        );
      return stateView(
        `approved by ${nameOf(request.authorizer)}`,
        'busy',
        'verified',
        `Approved; nothing is ${done} yet.`,
        'Execute',
      );
    case 'executing':
      return stateView(doing, 'busy', 'sync', 'Proxmox is working on it.');
    case 'succeeded':
      return request.outcome === 'done_with_warnings'
        ? stateView(`${done} with warnings`, 'warn', 'warning', ends.warned, 'Read the task log.')
        : stateView(done, 'off', 'pass', ends.well);
    case 'failed':
      if (request.outcome === 'partly_done')
        return stateView(
          `partly ${done}`,
          'fail',
          'error',
          ends.partly,
          'Read the reason, and finish it in Proxmox.',
        );
      if (request.outcome === 'unknown')
        return stateView(
          'outcome unknown',
          'unknown',
          'question',
          `Whether the guest was ${done} is not known.`,
          'Look at the guest in Proxmox before you ask again.',
        );
      return stateView(
        'failed, guest state unclear',
        'fail',
        'error',
        'Stopped partway.',
        'Compare with the live guest.',
      );
    case 'rejected':
      return request.reject_reason === 'TTL'
        ? stateView('expired', 'off', 'history', 'Nobody decided or executed it in time.')
        : stateView(
            `rejected: ${plainText(request.reject_reason ?? 'no reason given', 80)}`,
            'off',
            'circle-slash',
            'Somebody rejected it.',
          );
    case 'unknown':
      return notReportedState('The server did not report the state of this request.');
  }
}

/** How a request ended, for a notice: "vm 105 db-01: destroyed. The guest and its disks are gone." */
export function endSentence(request: DeletionRequest): string {
  const { label, explanation } = deletionState(request);
  const said = request.error ?? request.warning;
  return `${guestLabel(request)}: ${label}. ${said === null ? explanation : plainText(said, 300)}`;
}

/** Whether the person whose key asked may decide a request that waits. Not reported reads as no. */
export function needsMyDecision(request: DeletionRequest): boolean {
  return request.state === 'pending' && request.may?.approve.allowed === true;
}

/**
 * Whether the person whose key asked may do this now; `undefined` when the server did not report. The server takes a second
 * approval or rejection as a repetition of the first; nobody is asked for one.
 */
export function allowanceOf(
  request: DeletionRequest,
  verb: 'approve' | 'reject' | 'execute',
): Allowance | undefined {
  const isRepeated =
    (verb === 'approve' && request.state === 'approved') ||
    (verb === 'reject' && request.state === 'rejected');
  if (!isRepeated) return request.may?.[verb];
  const by = verb === 'approve' ? ` by ${nameOf(request.authorizer)}` : '';
  return { allowed: false, code: request.state, message: `It was ${request.state}${by} already.` };
}
