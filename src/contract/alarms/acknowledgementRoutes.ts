import * as z from 'zod';
import { noParams, noQuery, route, segment, vmid } from '../http/routeDefinition.ts';
import {
  type IntentionallyOffMark,
  intentionallyOffMarkSchema,
  intentionallyOffTypes,
  objectNameSchema,
  sharedAcknowledgementSchema,
  silenceSchema,
} from '../model/alarms/acknowledgement.ts';
import { parseIntendedMark } from '../model/alarms/intendedAdvisory.ts';
import { silenceScheduleSchema } from '../model/alarms/silenceSchedule.ts';
import { parseMountMarkName } from '../model/alarms/suppressionScope.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientRows } from '../schemas/lenient.ts';

/**
 * Routes for acknowledgments, silences and "intentionally off" marks. They change nothing in Proxmox. An acknowledgment
 * suppresses one existing alarm, so it requires only `view`. Silences and marks also suppress future alarms, so they
 * require one of {@link silencePermissions}.
 */

/** The maximum length of a comment. */
export const maxCommentLength = 500;

/** Silences and marks require any one of these permissions. */
export const silencePermissions = ['operate_guests', 'operate_nodes', 'manage_ha', 'admin'] as const;

const alarm = z.string().min(1).max(600);
const time = z.number().int().min(0).max(Date.UTC(9999, 0));
const commentAndExpiryFields = {
  comment: z
    .string()
    .trim()
    .max(maxCommentLength)
    .regex(/^(?:[^\p{Cc}]|[\t\r\n])*$/u)
    .nullish(),
  /** Epoch milliseconds. It must be in the future. */
  expiresAtMs: time.nullish(),
};
const markNameTests: Readonly<Record<IntentionallyOffMark['type'], (name: string) => boolean>> = {
  node: (name) => objectNameSchema.safeParse(name).success,
  storage: (name) => objectNameSchema.safeParse(name).success,
  mount: (name) => parseMountMarkName(name) !== null,
  warning: (name) => /^\P{Cc}{1,200}$/u.test(name),
  advisory: (name) => parseIntendedMark({ type: 'advisory', name }) !== null,
};
const markedObject = z
  .strictObject({ type: z.enum(intentionallyOffTypes), name: z.string() })
  .refine(({ type, name }) => markNameTests[type](name), {
    path: ['name'],
    error:
      'expected the name of a node or a storage, VMID:PATH for a mount, up to 200 characters for a warning, or an advisory such as noBackup:VMID',
  });
const endedReplySchema = z.object({ ended: z.boolean() });
const clusterRouteDefaults = {
  isPublic: false,
  scope: 'cluster',
  params: z.strictObject({ cluster: segment }),
  query: noQuery,
} as const;
/** Alarms about the aggregator belong to no cluster, so keys that are limited to clusters do not see them. */
const aggregatorRouteDefaults = {
  isPublic: false,
  scope: 'fleet',
  params: noParams,
  query: noQuery,
} as const;
const acknowledgementList = z.object({ acknowledgements: lenientRows(sharedAcknowledgementSchema) });
const removeAcknowledgementRequestSchema = z.strictObject({
  alarm,
  atMs: z.number().int().min(0).optional(),
});

const acknowledgeRequestSchema = lazyStrictObject(() => ({
  /** The `id` from `GET /fleet/alarms`. */
  alarm,
  /** The affected guests that the user has seen. Default: all that are affected now. */
  guests: z.array(vmid).max(10_000).optional(),
  ...commentAndExpiryFields,
}));
export type AcknowledgeRequest = z.infer<typeof acknowledgeRequestSchema>;

const silenceRequestSchema = lazyStrictObject(() => ({
  node: objectNameSchema.nullish(),
  vmid: z.number().int().min(1).max(999_999_999).nullish(),
  storage: objectNameSchema.nullish(),
  kind: z.string().min(1).max(60).nullish(),
  /** Default: now. */
  startsAtMs: time.nullish(),
  /** Limits the silence to weekly windows between its start and its expiry. */
  repeat: z.strictObject(silenceScheduleSchema.shape).nullish(),
  ...commentAndExpiryFields,
}));
export type SilenceRequest = z.infer<typeof silenceRequestSchema>;

const backupServerSilenceRequestSchema = silenceRequestSchema
  .omit({ node: true, vmid: true, storage: true })
  .extend({ backupServer: objectNameSchema });
export type BackupServerSilenceRequest = z.infer<typeof backupServerSilenceRequestSchema>;

const silenceList = z.object({ silences: lenientRows(silenceSchema) });
const removeSilenceRequestSchema = z.strictObject({ id: z.uuid() });

const intentionallyOffRequestSchema = markedObject.safeExtend(commentAndExpiryFields);
export type IntentionallyOffRequest = z.infer<typeof intentionallyOffRequestSchema>;

export const acknowledgementRoutes = {
  listAcknowledgements: route({
    ...clusterRouteDefaults,
    method: 'GET',
    path: '/fleet/clusters/{cluster}/acknowledgements',
    summary: 'Lists the acknowledgments of a cluster',
    reply: acknowledgementList,
  }),
  acknowledge: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/acknowledgements',
    summary: 'Stops the notifications of an alarm until it ends or gets worse',
    body: acknowledgeRequestSchema,
    reply: sharedAcknowledgementSchema,
  }),
  removeAcknowledgement: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/acknowledgements/end',
    summary: 'Removes the acknowledgment of an alarm; with atMs, only if it was made at that time',
    body: removeAcknowledgementRequestSchema,
    reply: endedReplySchema,
  }),
  listAggregatorAcknowledgements: route({
    ...aggregatorRouteDefaults,
    method: 'GET',
    path: '/fleet/acknowledgements',
    summary: 'Lists the acknowledgments of alarms about the aggregator',
    reply: acknowledgementList,
  }),
  acknowledgeAggregatorAlarm: route({
    ...aggregatorRouteDefaults,
    method: 'POST',
    path: '/fleet/acknowledgements',
    summary: 'Stops the notifications of an alarm about the aggregator until it ends or gets worse',
    body: acknowledgeRequestSchema,
    reply: sharedAcknowledgementSchema,
  }),
  removeAggregatorAcknowledgement: route({
    ...aggregatorRouteDefaults,
    method: 'POST',
    path: '/fleet/acknowledgements/end',
    summary: 'Removes the acknowledgment of an alarm about the aggregator',
    body: removeAcknowledgementRequestSchema,
    reply: endedReplySchema,
  }),
  listSilences: route({
    ...clusterRouteDefaults,
    method: 'GET',
    path: '/fleet/clusters/{cluster}/silences',
    summary: 'Lists the active and scheduled silences of a cluster',
    reply: silenceList,
  }),
  silence: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/silences',
    oneOf: silencePermissions,
    summary: 'Stops the notifications of all matching alarms, including future ones',
    body: silenceRequestSchema,
    reply: silenceSchema,
  }),
  removeSilence: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/silences/end',
    oneOf: silencePermissions,
    summary: 'Removes a silence',
    body: removeSilenceRequestSchema,
    reply: endedReplySchema,
  }),
  listBackupServerSilences: route({
    ...aggregatorRouteDefaults,
    method: 'GET',
    path: '/fleet/silences',
    summary: 'Lists the active and scheduled silences of backup servers',
    reply: silenceList,
  }),
  silenceBackupServer: route({
    ...aggregatorRouteDefaults,
    method: 'POST',
    path: '/fleet/silences',
    oneOf: silencePermissions,
    summary: 'Stops the notifications of the matching alarms of a backup server, including future ones',
    body: backupServerSilenceRequestSchema,
    reply: silenceSchema,
  }),
  removeBackupServerSilence: route({
    ...aggregatorRouteDefaults,
    method: 'POST',
    path: '/fleet/silences/end',
    oneOf: silencePermissions,
    summary: 'Removes a silence of a backup server',
    body: removeSilenceRequestSchema,
    reply: endedReplySchema,
  }),
  listIntentionallyOff: route({
    ...clusterRouteDefaults,
    method: 'GET',
    path: '/fleet/clusters/{cluster}/intentionally-off',
    summary:
      'Lists the nodes and storages that are marked as intentionally off, and the ignored mount points',
    reply: z.object({ intentionallyOff: lenientRows(intentionallyOffMarkSchema) }),
  }),
  markIntentionallyOff: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/intentionally-off',
    oneOf: silencePermissions,
    summary:
      'Marks a node or a storage as intentionally off, ignores a mount point, or marks an advisory as intended',
    body: intentionallyOffRequestSchema,
    reply: intentionallyOffMarkSchema,
  }),
  unmarkIntentionallyOff: route({
    ...clusterRouteDefaults,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/intentionally-off/end',
    oneOf: silencePermissions,
    summary: 'Removes a mark',
    body: markedObject,
    reply: endedReplySchema,
  }),
} as const;
