import {
  type ApprovalRequest,
  approvalRequestSchema,
} from '../../../../src/contract/intent/approvalRequest.ts';
import { type Me, meSchema } from '../../../../src/contract/intent/identity.ts';
import type { ChangesSnapshot } from '../../../../src/ui/changes/changesPoller.ts';

/** Builders for the approval requests that UI tests use. */

export const nowMs = Date.UTC(2026, 0, 10, 12);

const allowedDecision = { allowed: true, code: null, message: null };
const denied = (message: string) => ({ allowed: false, code: 'x', message });

/** Builds a request that mira created two hours ago, as the server reports it to tom. */
export function requestWith(fields: Record<string, unknown> = {}): ApprovalRequest {
  return approvalRequestSchema.parse({
    id: 42,
    cluster: 'prod',
    vmid: 105,
    node: 'pve2',
    kind: 'qemu',
    name: 'db-01',
    state: 'pending',
    created_at: nowMs / 1000 - 7_200,
    updated_at: nowMs / 1000 - 7_200,
    expires_at: nowMs / 1000 + 6 * 86_400 + 3_600,
    requested_by: 'mira',
    reason: 'decommissioned',
    metadata_snapshot: {
      vmid: 105,
      kind: 'qemu',
      node: 'pve2',
      name: 'db-01',
      status: 'running',
      config: {
        scsi0: 'local-lvm:vm-105-disk-0,size=32G',
        scsi1: 'local-lvm:vm-105-disk-1,size=8G',
        ide2: 'none,media=cdrom',
        cores: '2',
      },
      ha: [{ subject: 'rule', id: 'keep-db', effect: 'removed', message: 'Rule keep-db goes with it.' }],
    },
    history: [{ at: nowMs / 1000 - 7_200, actor: 'mira', to_state: 'pending', note: 'decommissioned' }],
    allowedActions: {
      approve: allowedDecision,
      reject: allowedDecision,
      execute: denied('This request is pending.'),
    },
    ...fields,
  });
}

/** Builds the same request as the server reports it to mira. */
export function ownRequest(fields: Record<string, unknown> = {}): ApprovalRequest {
  return requestWith({
    allowedActions: {
      approve: denied('You asked for this, so somebody else decides.'),
      reject: allowedDecision,
      execute: denied('This request is pending.'),
    },
    ...fields,
  });
}

/** Builds the identity of tom, who can approve requests. */
export function meWith(fields: Record<string, unknown> = {}): Me {
  return meSchema.parse({
    actor: 'tom',
    permissions: ['view', 'authorize_deletion_request'],
    intent_available: true,
    four_eyes: true,
    self_approval_allowed: false,
    ...fields,
  });
}

/** Builds the polled data of a server that supports approvals. */
export function snapshotWith(fields: Partial<ChangesSnapshot> = {}): ChangesSnapshot {
  return {
    connectionId: 'api',
    connectionName: 'prod-api',
    clusterNameOf: (key: string) => key,
    me: meWith(),
    requests: [],
    runs: [],
    entries: [],
    readAtMs: nowMs,
    failure: null,
    supportsChanges: true,
    ...fields,
  };
}
