import { hash } from 'node:crypto';
import type { AuditRow } from '../database/schema.ts';

/** Computes the hash chain that makes changes to the audit log detectable. */

/** The previous hash of the first row in the audit journal's hash chain. */
export const genesisHash = '0'.repeat(64);

/**
 * Returns the SHA-256 of a row's fields and the previous hash. The fields are encoded as a JSON array, so their
 * boundaries are unambiguous. Changing, removing, inserting or reordering rows breaks the chain at that point. Anyone
 * with write access to the database can still recompute or truncate the chain. To detect that, keep the head hash
 * from `GET /audit/verify` elsewhere.
 */
export function hashRow(row: Omit<AuditRow, 'hash'>): string {
  const fields = [
    'proxbox-audit-1',
    row.seq,
    row.entry_id,
    row.phase,
    row.at_ms,
    row.actor,
    row.key_id,
    row.action,
    row.target,
    row.cluster,
    row.result,
    row.message,
    row.details_json,
    row.prev_hash,
  ];
  return hash('sha256', JSON.stringify(fields), 'hex');
}
