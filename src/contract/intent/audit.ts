import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { outcomeSchema } from './outcome.ts';

/** Schemas and routes of the audit log. */

/** Results of an audited action. `open`: started but never completed, as after a crash, so its effect is unknown. */
export const auditResults = ['succeeded', 'failed', 'blocked', 'skipped', 'outcome_unknown', 'open'] as const;
export const auditResultSchema = openEnum(auditResults);

/** One audit log entry, which combines the start record and the completion record of an action. */
export const auditEntrySchema = lazyObject(() => ({
  /** Sequence number of the start record in the hash chain. */
  seq: z.number(),
  entry_id: z.string(),
  /** Seconds since the epoch, here and below. */
  at: lenientNumber,
  actor: lenientText,
  key_id: lenientText,
  /** Action name, such as `key_create` or `intent_update_qemu`. */
  action: lenientText,
  /** Target of the action, such as `vm:prod/105`. */
  target: lenientText,
  cluster: lenientText,
  result: auditResultSchema,
  message: lenientText,
  /** Details, with secrets removed. */
  details: z.unknown().default(null),
  /** Details recorded at completion, with secrets removed; `null` while open. */
  outcome: z.unknown().default(null),
  completed_at: lenientNumber,
  hash: lenientText,
}));
export type AuditEntry = z.infer<typeof auditEntrySchema>;

/** The `outcome` field of an entry for a Proxmox change: the verified outcome and the task that made the change. */
export const auditedChangeSchema = z
  .object({ outcome: outcomeSchema, upid: lenientText })
  .catch({ outcome: null, upid: null });

/** Times are seconds since the epoch. */
const auditFilter = {
  actor: z.string().max(80).optional(),
  action: z.string().max(80).optional(),
  target: z.string().max(255).optional(),
  cluster: z.string().max(63).optional(),
  result: z.enum(auditResults).optional(),
  from: z.coerce.number().min(0).optional(),
  to: z.coerce.number().min(0).optional(),
};

export const auditQuerySchema = lazyStrictObject(() => ({
  ...auditFilter,
  /** Only entries older than this `seq`. */
  before: z.coerce.number().int().min(1).optional(),
  limit: z.coerce.number().int().min(1).max(500).optional(),
}));
export type AuditQuery = z.output<typeof auditQuerySchema>;

export const auditListSchema = z.object({
  entries: lenientRows(auditEntrySchema),
  /** Pass as `before` for the next page; `null` at the end. */
  next_before: lenientNumber,
});

export const auditVerificationSchema = lazyObject(() => ({
  /** Defaults to false. */
  intact: z.boolean().catch(false).default(false),
  /** Number of rows checked. */
  rows: lenientNumber,
  /** First row that fails verification; `null` when the chain is intact. */
  broken_at: lenientNumber,
  message: lenientText,
  /** Last row and its hash. Store them elsewhere to detect later truncation of the log. */
  head_seq: lenientNumber,
  head_hash: lenientText,
}));
export type AuditVerification = z.infer<typeof auditVerificationSchema>;

/** Routes of the audit log. Reading requires `view`. */
export const auditRoutes = {
  audit: route({
    method: 'GET',
    path: '/audit',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists audit log entries, newest first',
    params: noParams,
    query: auditQuerySchema,
    reply: auditListSchema,
  }),
  auditVerify: route({
    method: 'GET',
    path: '/audit/verify',
    isPublic: false,
    isCostly: true,
    scope: 'none',
    summary: 'Verifies the hash chain of the audit log',
    params: noParams,
    query: noQuery,
    reply: auditVerificationSchema,
  }),
  auditExport: route({
    method: 'GET',
    path: '/audit/export',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Exports the audit log as JSON or CSV, oldest first',
    params: noParams,
    query: z.strictObject({ ...auditFilter, format: z.enum(['json', 'csv']) }),
    mediaTypes: ['application/json', 'text/csv'],
    reply: z.unknown(),
  }),
} as const;
