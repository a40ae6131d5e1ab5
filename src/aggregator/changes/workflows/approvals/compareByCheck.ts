import {
  type RequestComparison,
  requestComparisonSchema,
} from '../../../../contract/intent/approvalRequest.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';

interface Outcomes {
  /** The message if the check passes. */
  readonly unchanged: string;
  /** The refusals that mean that the subject has changed. Any other leaves its state unknown. */
  readonly changeCodes: readonly string[];
}

/** Reports whether an open request could be executed now, by running the check of its execution. */
export async function compareByCheck(
  { state }: Pick<AnyRequestRecord, 'state'>,
  check: () => Promise<{ readonly preview: Pick<RequestComparison, 'ranked_findings'> }>,
  { unchanged, changeCodes }: Outcomes,
): Promise<RequestComparison> {
  const unknown = requestComparisonSchema.parse({ liveState: 'unknown', sideEffects: [] });
  if (state !== 'pending' && state !== 'approved') return unknown;
  try {
    const { preview } = await check();
    return {
      ...unknown,
      liveState: 'same',
      isSignificant: false,
      message: unchanged,
      ranked_findings: preview.ranked_findings,
    };
  } catch (error) {
    if (!(error instanceof ChangeRejectedError)) throw error;
    return {
      ...unknown,
      message: error.detail,
      ...(changeCodes.includes(error.reason) && { liveState: 'changed', isSignificant: true }),
    };
  }
}
