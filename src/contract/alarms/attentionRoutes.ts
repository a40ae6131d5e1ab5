import * as z from 'zod';
import { safeLinePattern } from '../../base/shellLine.ts';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { remediesField } from '../model/alarms/remedy.ts';
import { storageForecastSchema } from '../model/storage/storageForecast.ts';
import { whatIfRequestSchema } from '../model/whatIf.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';

/** Routes for the problems that are coming. Their items are a view of the advisories among the alarms. */

export const attentionKinds = [
  'guestsLost',
  'emptyHost',
  'storageFilling',
  'jobKeepsAll',
  'noBackup',
  'backupOnSameHardware',
  'survivingDisks',
  'misnamedDisks',
  'stoppedCopies',
  'failureTolerance',
  'rebootPending',
  'backupLocationUnknown',
  'unsavedDisks',
  'excludedDisks',
  'testCopies',
  'expiredSnapshots',
  'oldSnapshots',
  'untestedVersion',
] as const;
export type AttentionKind = (typeof attentionKinds)[number];

const attentionItemSchema = lazyObject(() => ({
  id: z.string().describe('Identifies the item within its cluster.'),
  cluster: z.string(),
  kind: openEnum(attentionKinds),
  severity: openEnum(['warning', 'info']),
  text: z.string().describe('The problem, as a sentence.'),
  detail: lenientText.describe('The evidence or the consequence.'),
  vmids: lenientRows(z.number()).describe('The guests that it is about.'),
  nodes: lenientRows(z.string()).describe('The nodes that it is about.'),
  storage: lenientText.describe('The storage that it is about. A local storage has its node in `nodes`.'),
  query: lenientText.describe('A search that finds the guests.'),
  command: z
    .string()
    .regex(safeLinePattern)
    .optional()
    .catch(undefined)
    .describe("The command for `root` that fixes it, on its guest's node."),
  remedies: remediesField(),
  dismissed: z
    .object({ by: z.string(), untilMs: z.number() })
    .nullable()
    .catch(null)
    .default(null)
    .describe('Set if a user has dismissed it, and it has not become worse since.'),
}));
export type AttentionItem = z.infer<typeof attentionItemSchema>;

/** The reply of `/fleet/attention`. */
export const attentionSchema = lazyObject(() => ({
  items: lenientRows(attentionItemSchema).describe('The most urgent first, and dismissed ones last.'),
  notChecked: lenientRows(
    z.object({ cluster: z.string(), reason: z.string().describe('What could not be read.') }),
  ).describe('What could not be checked. While it is not empty, the list may be incomplete.'),
  isLoading: z.boolean().catch(false).describe('Whether data is still being read. Repeat the request.'),
}));
export type Attention = z.infer<typeof attentionSchema>;

const storageForecastsSchema = lazyObject(() => ({
  storages: lenientRows(
    storageForecastSchema.extend({ cluster: z.string(), name: z.string(), node: lenientText }),
  ),
  isLoading: z.boolean().catch(false).describe('Whether data is still being read. Repeat the request.'),
}));
export type StorageForecasts = z.infer<typeof storageForecastsSchema>;

const cluster = segment.optional().describe('Only the cluster with this key.');
const dismissal = {
  method: 'POST',
  isPublic: false,
  scope: 'cluster',
  params: z.strictObject({ cluster: segment }),
  query: noQuery,
  body: z.strictObject({ id: z.string().min(1).max(300) }),
} as const;

export const attentionRoutes = {
  whatIfFixes: route({
    method: 'POST',
    path: '/fleet/what-if/fixes',
    isPublic: false,
    isReadOnly: true,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists the changes that would let guests survive node failures, without making them',
    params: noParams,
    query: noQuery,
    body: whatIfRequestSchema,
    reply: z.object({
      fixes: lenientRows(
        z.object({ text: z.string().describe('The problem.'), remedies: remediesField() }),
      ).describe('The problems of guests and of memory. Empty if quorum would be lost.'),
    }),
  }),
  attention: route({
    method: 'GET',
    path: '/fleet/attention',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Lists what needs attention before it becomes an alarm',
    params: noParams,
    query: z.strictObject({
      cluster,
      maxAgeSeconds: z.coerce
        .number()
        .int()
        .min(0)
        .max(3_600)
        .optional()
        .describe('The snapshots and disks of guests are read again if they are older. Default: 300.'),
      cached: z
        .enum(['true', 'false'])
        .optional()
        .describe(
          'Without `maxAgeSeconds`, returns what is known, and reads guests and nodes only at a limited rate.',
        ),
    }),
    reply: attentionSchema,
  }),
  dismissAttention: route({
    ...dismissal,
    path: '/fleet/clusters/{cluster}/attention/dismissals',
    summary: 'Hides an item for all users for 30 days, or until it gets worse',
    body: dismissal.body.extend({
      untilMs: z
        .number()
        .int()

        .optional()
        .describe('When it expires, in epoch milliseconds. Default: in 30 days. Maximum: in a year.'),
    }),
    reply: z.object({ untilMs: z.number() }),
  }),
  restoreAttention: route({
    ...dismissal,
    path: '/fleet/clusters/{cluster}/attention/dismissals/end',
    summary: 'Shows a dismissed item again',
    reply: z.object({ ended: z.boolean() }),
  }),
  storageForecasts: route({
    method: 'GET',
    path: '/fleet/storage-forecasts',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Predicts when each storage will be full',
    params: noParams,
    query: z.strictObject({ cluster }),
    reply: storageForecastsSchema,
  }),
} as const;
