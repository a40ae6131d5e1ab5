import type {
  NewRequestRecord,
  RequestHistoryEntry,
} from '../../../src/aggregator/store/repositories/approvalRequestRepository.ts';

/** The first step in the history of a request. */
export const firstStep: RequestHistoryEntry = {
  actor: 'anna',
  note: 'decommissioned',
  audit_entry_id: 'e-1',
  key_made_by: 'zoe',
};

/** Builds a new deletion request, from anna by default. */
export function request(fields: Partial<NewRequestRecord> = {}): NewRequestRecord {
  return {
    action: 'destroy',
    target: null,
    endpoint_id: 1,
    cluster: 'prod',
    vmid: 105,
    node: 'pve1',
    kind: 'qemu',
    name: 'db-01',
    state: 'pending',
    created_at_ms: 1,
    updated_at_ms: 1,
    expires_at_ms: 24 * 3600_000,
    requested_by: 'anna',
    reason: 'decommissioned',
    snapshot: {
      vmid: 105,
      kind: 'qemu',
      node: 'pve1',
      name: 'db-01',
      identity: 'a-105',
      status: 'stopped',
      config: { cores: '2' },
      ha: [],
      taken_at: 1,
    },
    ...fields,
  };
}
