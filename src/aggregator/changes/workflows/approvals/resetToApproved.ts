import type { ApprovalRequestPatch } from '../../../store/repositories/approvalRequestRepository.ts';

/** The patch that returns a request to `approved` when its execution had no effect, so that it can be executed again. */
export const resetToApproved: ApprovalRequestPatch = {
  state: 'approved',
  executed_by: null,
  executed_at_ms: null,
  executor_run_uuid: null,
  destroy_sent_at_ms: null,
  audit_entry_id: null,
  lease_owner: null,
  lease_expires_at_ms: null,
};
