import * as z from 'zod';
import { plainText } from '../../base/text.ts';
import { allRequestActions } from '../../contract/intent/approvalRequest.ts';
import { type AuditEntry, auditedChangeSchema } from '../../contract/intent/audit.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { outcomeState } from '../changes/runStates.ts';
import { taskOfRequest } from '../changes/taskLogText.ts';
import { activityMessages } from './activityMessages.ts';

/** Formats the actions and results of audit log entries. */

const requestDetailsSchema = z.object({
  action: z.enum(allRequestActions),
  snapshot: z.string().nullable().default(null),
});

/**
 * Formats the action and target of an audit entry: "deletion request execute lab/qemu/105". The cluster is included
 * because VMIDs are not unique across clusters.
 */
export function journalActionLabel({ action, target, cluster, details }: AuditEntry): string {
  const path = [cluster, target].filter((part) => part !== null && part !== '').join('/');
  // The journal records every approval request as `deletion_request_*`, including rollbacks and restores.
  const { data: request } = requestDetailsSchema.safeParse(details);
  const code =
    request === undefined || request.action === 'destroy'
      ? action
      : action?.replace(/^deletion(?=_request_)/, request.action);
  const name = code?.replaceAll('_', ' ') ?? activityMessages.unknownAction();
  const label = [plainText(name, 60), plainText(path, 160)].filter((part) => part !== '').join(' ');
  return request?.snapshot == null
    ? label
    : activityMessages.actionWithSnapshot({ action: label, snapshot: plainText(request.snapshot, 40) });
}

/** Returns the Proxmox task that an action started, or `null` if it started none. */
export function taskOfEntry(connectionId: string, { cluster, outcome }: AuditEntry): TaskReference | null {
  return taskOfRequest(connectionId, { cluster, upid: auditedChangeSchema.parse(outcome).upid });
}

/** Returns the result of an audit entry, using the same states as runs and approval requests. */
export function journalState({ result, outcome }: Pick<AuditEntry, 'result' | 'outcome'>): StateView {
  const finalState = outcomeState(auditedChangeSchema.parse(outcome).outcome);
  if (finalState !== null) return finalState;
  switch (result) {
    case 'succeeded':
      return stateView(
        activityMessages.succeeded,
        'neutral',
        'pass',
        activityMessages.succeededExplanation(),
      );
    case 'failed':
      return stateView(activityMessages.failed, 'fail', 'error', activityMessages.failedExplanation());
    case 'blocked':
      return stateView(
        activityMessages.rejected,
        'off',
        'circle-slash',
        activityMessages.rejectedExplanation(),
      );
    case 'skipped':
      return stateView(
        activityMessages.skipped,
        'off',
        'circle-slash',
        activityMessages.skippedExplanation(),
      );
    case 'outcome_unknown':
      return stateView(
        activityMessages.outcomeUnknown,
        'unknown',
        'question',
        activityMessages.outcomeUnknownExplanation(),
      );
    case 'open':
      return stateView(
        activityMessages.incomplete,
        'unknown',
        'question',
        activityMessages.incompleteExplanation(),
      );
    case 'unknown':
      return notReportedState(activityMessages.resultNotReported());
  }
}
