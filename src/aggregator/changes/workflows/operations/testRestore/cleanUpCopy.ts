import { deepEqual } from '../../../../../base/deepEqual.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { parseUpid } from '../../../../../pve/upid.ts';
import { hasCopySettings } from '../../../../collect/testCopies/copyMark.ts';
import { testRestoreMessages as messages } from '../../../checks/restore/testRestoreMessages.ts';
import { listRecentTasks } from '../../../execution/tasks/listTasks.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { useTypes } from '../../approvals/volumes/drillCopies.ts';
import type { FollowUpContext } from '../operation.ts';
import type { TestProgress } from './bootCopy.ts';
import type { CopyState } from './testCopy.ts';

/** Requests the deletion of a stopped test copy, and finishes that request if the user has agreed to it. */

/** A console counts too, because no person reviews the copy before its deletion. */
const activityTypes = [...useTypes, 'qmreboot', 'vzreboot', 'vncproxy', 'termproxy', 'spiceproxy'];

interface Cleanup {
  /** The label of the tested guest. */
  readonly original: string;
  readonly progress: TestProgress;
  readonly isDeletionAgreed: boolean;
}

/** Only an approved request deletes the copy. Returns the sentences that say what became of it. */
export async function cleanUpCopy(
  state: CopyState,
  { original, progress, isDeletionAgreed }: Cleanup,
  context: FollowUpContext,
): Promise<string> {
  const { live } = context;
  const { vmid, kind, node } = state.guest;
  const copy = guestLabel({ kind, vmid });
  if (!hasCopySettings(vmid, state.settings)) return messages.notTheCopy({ guest: copy });
  const reason = messages.deletionReason({ guest: original }).slice(0, 255);
  // The user may lack the permission to request a deletion.
  const id = await live?.requestDeletion({ vmid, kind, node }, reason).catch(toRejection);
  if (live === null || typeof id !== 'number') return messages.deleteCopy({ copy });
  const waiting = messages.deletionRequested({ id, copy });
  if (!isDeletionAgreed) return waiting;
  const obstacle = await findReasonToKeep(state, progress, context);
  if (obstacle !== null) return joinSentences(obstacle, waiting);
  const result = await live.finishDeletion(id, { vmid, kind, node }).catch(toRejection);
  if (result instanceof ChangeRejectedError)
    return joinSentences(messages.copyKept({ reason: result.detail }), waiting);
  return result.state === 'succeeded'
    ? joinSentences(messages.copyDeleted({ copy }), result.warning)
    : joinSentences(messages.deletionUnconfirmed({ copy, id }), result.error);
}

function toRejection(error: unknown): ChangeRejectedError {
  if (error instanceof ChangeRejectedError) return error;
  throw error;
}

/** The user agreed to delete a copy that has passed, and with which nothing but its test has worked. */
async function findReasonToKeep(
  { guest: { node, vmid }, settings }: CopyState,
  { stage, problem, testedWith }: TestProgress,
  { cluster, item }: FollowUpContext,
): Promise<string | null> {
  if (problem !== null || item.upid === null) return messages.copyKeptForReview();
  if (node !== item.node || !deepEqual(settings, testedWith)) return messages.copyUsed();
  const tasks = await orNull(listRecentTasks(cluster.api, { node, vmid, types: activityTypes }));
  if (tasks === null) return messages.copyUseUnknown();
  const restoredAt = parseUpid(item.upid).startSeconds ?? 0;
  const sinceRestore = tasks.filter(({ startSeconds }) => (startSeconds ?? restoredAt) >= restoredAt);
  const ownStarts = stage === 'restored' ? 0 : 1;
  return sinceRestore.length > ownStarts ? messages.copyUsed() : null;
}
