import * as z from 'zod';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { vmidSchema } from '../intent/guestPayload.ts';
import { restoreTestSchema } from '../model/storage/restoreTest.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { rankedFindingsField } from './finding.ts';
import { backupVolumeSchema, bridgeMapSchema, storageNameSchema } from './restore.ts';

/** Schemas and routes of test restores. */

export const defaultAgentTimeoutSeconds = 180;
export const maxAgentTimeoutSeconds = 3_600;

/** The maximum number of guests in one test. */
export const maxTestedGuests = 100;

export const testRestoreOptionsSchema = lazyStrictObject(() => ({
  backup: backupVolumeSchema,
  /** Storage for all disks. Default: the storages that the guest used when it was backed up. */
  storage: storageNameSchema.optional(),
  /** A container needs existing bridges even with its links down. */
  bridges: bridgeMapSchema.optional(),
  /** The backup is of another cluster's guest, so the result is not stored for the local guest with its VMID. */
  foreign: z.boolean().optional(),
  /** The run's copies with this option start in order, keep running until all are up, and share one deletion request. */
  drill: z
    .strictObject({ start: z.boolean(), order: z.number(), delay_seconds: z.number().min(0) })
    .optional(),
  start: z.boolean().optional().describe('With `false`, the copy is only restored. Default: `true`.'),
  delete_copy: z
    .boolean()
    .optional()
    .describe(
      "If the test passes and its copy is unused, approves and executes the copy's deletion request in the caller's name. That needs self-approval; otherwise the request waits.",
    ),
  agent_timeout_seconds: z.number().int().min(1).max(maxAgentTimeoutSeconds).optional(),
}));
export type TestRestoreOptions = z.output<typeof testRestoreOptionsSchema>;

const planRequestSchema = lazyStrictObject(() => ({
  cluster: z.string().min(1).max(63),
  vmids: z.array(vmidSchema).min(1).max(maxTestedGuests),
  node: z
    .string()
    .min(1)
    .max(63)
    .optional()
    .describe("Default: the guest's node, or another with enough memory."),
  storage: storageNameSchema
    .optional()
    .describe("Default: the guest's storage, or another with enough space."),
}));
export type TestRestorePlanRequest = z.output<typeof planRequestSchema>;

const plannedTestSchema = lazyObject(() => ({
  vmid: z.number().describe('The guest to test.'),
  refusal: lenientText.describe('Why it cannot be tested. If this is set, `copy` is `null`.'),
  ranked_findings: rankedFindingsField(),
  copy: z
    .object({
      vmid: z.number(),
      node: z.string(),
      storage: lenientText.describe('`null` if each disk returns to the storage that it was on.'),
      backup: z.string().describe("The guest's newest usable backup."),
      takenAtSeconds: lenientNumber,
      notStartedReason: lenientText.describe('Why the copy will only be restored.'),
      omissions: z
        .array(z.string())
        .optional()
        .catch(undefined)
        .describe('What the copy will lack, as one sentence each.'),
    })
    .nullable()
    .catch(null),
}));
export type PlannedTest = z.infer<typeof plannedTestSchema>;

const leftoverSchema = lazyObject(() => ({
  cluster: z.string(),
  vmid: z.number(),
  name: lenientText,
  node: lenientText,
  status: lenientText,
}));

export const testRestoreRoutes = {
  testRestorePlan: route({
    method: 'POST',
    path: '/operate/test-restore-plan',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    permission: 'operate_guests',
    summary:
      'Chooses the backup, VMID, node and storage for a test restore of each guest, without changing anything',
    params: noParams,
    query: noQuery,
    body: planRequestSchema,
    reply: z.object({ tests: lenientRows(plannedTestSchema) }),
  }),
  restoreTests: route({
    method: 'GET',
    path: '/fleet/restore-tests',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the last test restore of each guest, and the copies that have not been deleted',
    params: noParams,
    query: z.strictObject({ cluster: segment.optional() }),
    reply: z.object({
      tests: lenientRows(restoreTestSchema.extend({ cluster: z.string() })),
      leftovers: lenientRows(leftoverSchema),
    }),
  }),
} as const;
