import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';

type RequiredKeys = 'run_uuid' | 'item_index' | 'op' | 'vmid' | 'name' | 'node';

/** Creates a run item in the `queued` state. */
export function queuedItem(item: Pick<RunItemRecord, RequiredKeys> & Partial<RunItemRecord>): RunItemRecord {
  return {
    netbox_id: null,
    kind: null,
    options_json: null,
    sent_json: null,
    status: 'queued',
    reason: null,
    message: null,
    outcome: null,
    upid: null,
    deletion_request_id: null,
    audit_entry_id: null,
    progress: null,
    started_at_ms: null,
    ended_at_ms: null,
    dependencies_json: null,
    ...item,
  };
}
