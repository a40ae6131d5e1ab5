import { joinSentences } from '../../../base/text.ts';
import { readCopyRequests, reviewCopies } from '../../approvals/testCopyCleanup.ts';
import { testCopyMessages as messages } from '../../approvals/testCopyMessages.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { startExecution, watchExecution } from './requestExecution.ts';
import { callAggregator, type SelectedRequest } from './selectRequest.ts';

/** Offers to delete all copies of a request's test run. Resolves to `false` if the request is to be handled on its own. */
export async function offerTestCleanup(
  context: FlowContext,
  { request, reference }: SelectedRequest,
): Promise<boolean> {
  const { host } = context;
  if (request.is_test_copy !== true) return false;
  const copies = await callAggregator(context, reference, (intent) => readCopyRequests(intent, request));
  const isOnlyCopy = copies.length <= 1;
  const scope = isOnlyCopy
    ? { isWholeRun: true }
    : await host.pick(
        [
          { label: messages.wholeRun(), detail: messages.wholeRunDetail(), isWholeRun: true },
          { label: messages.onlyThis(), isWholeRun: false },
        ],
        { placeHolder: messages.selectScope() },
      );
  if (scope?.isWholeRun !== true) return scope === undefined;
  const { requests, skipped, confirmation } = await host.progress(messages.checking(), () =>
    callAggregator(context, reference, (intent) => reviewCopies(intent, request)),
  );
  // A copy that has changed needs the review of an ordinary request.
  if (requests.length === 0 && isOnlyCopy) return false;
  if (requests.length === 0) throw new UserFacingError(joinSentences(messages.noneLeft(), ...skipped));
  if (!(await host.confirm(confirmation))) return true;
  const failures: string[] = [];
  await host.progress(messages.deleting(), async (report) => {
    for (const copy of requests) {
      const guest = formatGuestLabel(copy);
      report(guest, 100 / requests.length);
      const reason = await deleteCopy(context, {
        request: copy,
        reference: { ...reference, requestId: copy.id },
      });
      if (reason !== null) failures.push(messages.notDeleted({ guest, reason }));
    }
  });
  void host.notify(
    failures.length + skipped.length === 0 ? 'info' : 'warning',
    joinSentences(messages.deleted({ count: requests.length - failures.length }), ...failures, ...skipped),
  );
  return true;
}

/** Returns why the copy may still exist; `null` if it was deleted. */
async function deleteCopy(context: FlowContext, chosen: SelectedRequest): Promise<string | null> {
  const { reference } = chosen;
  try {
    await startExecution(context, chosen);
    await watchExecution(context, reference).ended;
    const { state, error } = await callAggregator(context, reference, (intent) =>
      intent.approvalRequest(reference.requestId),
    );
    return state === 'succeeded' ? null : (error ?? '');
  } catch (error) {
    if (error instanceof UserFacingError) return error.message;
    throw error;
  }
}
