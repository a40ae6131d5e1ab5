import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { WorkInProgress } from '../../facts/clusterAccess.ts';
import { guardMessages as messages } from './guardMessages.ts';
import { type Rules, refuse } from './rules.ts';

/** The rules that protect unfinished work of the aggregator. */

/** The rules for taking a node away. */
export const nodeWorkRules = {
  updateOfOtherNode: ({ node, update }) =>
    update !== undefined &&
    update.node !== node &&
    refuse('rolling_update_active', messages.otherNodeUpdating(update), messages.pauseUpdate()),
} satisfies Rules<{ readonly node: string | null; readonly update: WorkInProgress['runningUpdate'] }>;

/** The rules for removing a snapshot. */
export const snapshotWorkRules = {
  rollbackNeedsSnapshot: ({ name, request }) =>
    request?.target?.name === name &&
    refuse(
      'snapshot_in_use',
      messages.snapshotNeeded({ snapshot: name, id: request.id, requester: request.requested_by }),
      request.state === 'executing' ? messages.awaitRollback() : messages.closeRequest(),
    ),
} satisfies Rules<{ readonly name: string; readonly request: ApprovalRequestRecord | null | undefined }>;
