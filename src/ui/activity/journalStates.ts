import * as z from 'zod';
import { plainText } from '../../base/text.ts';
import { type AuditEntry, auditedChangeSchema } from '../../contract/intent/audit.ts';
import { requestActions } from '../../contract/intent/deletionRequest.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { TaskAddress } from '../../domain/model/taskAddress.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { toSnapshot, wordsOf } from '../changes/requestWords.ts';
import { outcomeState } from '../changes/runStates.ts';
import { taskOfRequest } from '../changes/taskLogText.ts';

const requestDetails = z.object({
  action: z.enum(requestActions),
  snapshot: z
    .string()
    .transform((name) => ({ name }))
    .nullable()
    .default(null),
});

/** What was done to what: "deletion request execute lab/qemu/105". VMIDs repeat across clusters. */
export function journalDeed({ action, target, cluster, details }: AuditEntry): string {
  const what = [cluster, target].filter((part) => part !== null && part !== '').join('/');
  // The journal files everything that needs a second person under the name of the first such action.
  const { data: asked } = requestDetails.safeParse(details);
  const noun = asked === undefined ? 'deletion' : wordsOf(asked).noun;
  const deed = (action ?? 'unknown action').replace(/^deletion(?=_request_)/, noun);
  const parts = [plainText(deed.replaceAll('_', ' '), 60), plainText(what, 160)];
  return `${parts.filter((part) => part !== '').join(' ')}${asked === undefined ? '' : toSnapshot(asked)}`;
}

/** The task of Proxmox that an action began; `null` when it began none. */
export function taskOfEntry(connectionId: string, { cluster, outcome }: AuditEntry): TaskAddress | null {
  return taskOfRequest(connectionId, { cluster, upid: auditedChangeSchema.parse(outcome).upid });
}

/** How an action in the journal ended, in the words that runs and requests use for it. */
export function journalState({ result, outcome }: AuditEntry): StateView {
  const ended = outcomeState(auditedChangeSchema.parse(outcome).outcome);
  if (ended !== null) return ended;
  switch (result) {
    case 'succeeded':
      return stateView('done', 'calm', 'pass', 'It succeeded.');
    case 'failed':
      return stateView('failed', 'fail', 'error', 'It was tried and failed.');
    case 'blocked':
      return stateView('refused', 'off', 'circle-slash', 'The server refused it; nothing was done.');
    case 'skipped':
      return stateView('left out', 'off', 'circle-slash', 'There was nothing to do.');
    case 'outcome_unknown':
      return stateView('outcome unknown', 'unknown', 'question', 'It may have happened. Look at the guest.');
    case 'open':
      return stateView('not completed', 'unknown', 'question', 'It was started; its end was never recorded.');
    case 'unknown':
      return notReportedState('The server did not report how it ended.');
  }
}
