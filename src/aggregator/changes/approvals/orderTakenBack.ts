import type { DeletionPatch } from '../../store/deletionRepository.ts';

/** A request whose order did not reach Proxmox: what was approved still is, and can be executed again. */
export const orderTakenBack: DeletionPatch = {
  state: 'approved',
  executed_by: null,
  executed_at_ms: null,
  executor_run_uuid: null,
  destroy_sent_at_ms: null,
  audit_entry_id: null,
  lease_owner: null,
  lease_expires_at_ms: null,
};
