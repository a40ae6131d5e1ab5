import * as z from 'zod';
import { noParams, noQuery, route } from '../routeDefinition.ts';
import {
  approvalRequestListSchema,
  approvalRequestQuerySchema,
  approvalRequestSchema,
  confirmationSchema,
  newApprovalRequestSchema,
  newVolumeRequestSchema,
  requestComparisonSchema,
  requestExecutionSchema,
  requestPreviewSchema,
  requestRejectionSchema,
} from './approvalRequest.ts';
import { jobRequestSchema, retentionPreviewSchema, retentionSchema } from './jobChange.ts';
import { permissions } from './permissions.ts';
import { planReplySchema, planRequestSchema } from './plan.ts';
import { reclaimableSpaceSchema } from './reclaimableSpace.ts';
import { applyQuerySchema, applyRequestSchema, runListSchema, runSchema } from './run.ts';
import { taskLogSchema, upidSchema } from './taskLog.ts';

/** Route definitions for plans, runs and approval requests. */

const requestId = z.strictObject({ id: z.coerce.number().int().min(1) });
const runUuid = z.strictObject({ run_uuid: z.string().min(1).max(255) });

/** Enough for thousands of changes in one request. */
const maxDocumentBytes = 4 * 1024 * 1024;

const changePermissions = permissions.filter((permission) => permission.startsWith('intent_'));

/** Permissions for pausing, resuming and canceling a run. */
const runControl = {
  oneOf: [...changePermissions, 'operate_guests', 'operate_nodes', 'manage_ha', 'manage_jobs', 'admin'],
  permissionRule:
    'Requires admin, or every permission that the steps of the run require. The actor who started the run needs neither.',
} as const;

const requestPermissions = [
  'intent_delete_vm',
  'intent_delete_lxc',
  'intent_update_vm',
  'intent_update_lxc',
  'manage_jobs',
] as const;
const requestPermissionRule =
  'intent_delete_vm or intent_delete_lxc for a deletion or restore, intent_update_vm or intent_update_lxc for a rollback, and manage_jobs for a replica';

/** Routes for plan, apply, runs and approval requests. */
export const intentRoutes = {
  plan: route({
    method: 'POST',
    path: '/intent/plan',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Previews a set of changes against the live cluster',
    params: noParams,
    query: noQuery,
    body: planRequestSchema,
    maxBodyBytes: maxDocumentBytes,
    reply: planReplySchema,
  }),
  apply: route({
    method: 'POST',
    path: '/intent/apply',
    isPublic: false,
    scope: 'filtered',
    summary: 'Applies a set of changes; deletions become approval requests',
    params: noParams,
    query: applyQuerySchema,
    body: applyRequestSchema,
    maxBodyBytes: maxDocumentBytes,
    oneOf: changePermissions,
    statuses: [200, 202],
    reply: runSchema,
  }),
  runs: route({
    method: 'GET',
    path: '/intent/runs',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists runs, newest first',
    params: noParams,
    query: z.strictObject({
      cluster: z.string().max(63).optional(),
      before: z.coerce.number().int().min(1).optional(),
      limit: z.coerce.number().int().min(1).max(500).optional(),
    }),
    reply: runListSchema,
  }),
  run: route({
    method: 'GET',
    path: '/intent/runs/{run_uuid}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns a run with its items',
    params: runUuid,
    query: noQuery,
    reply: runSchema,
  }),
  runEvents: route({
    method: 'GET',
    path: '/intent/runs/{run_uuid}/events',
    isPublic: false,
    scope: 'filtered',
    summary: 'Streams the events of a run as server-sent events; supports Last-Event-ID',
    params: runUuid,
    query: noQuery,
    mediaTypes: ['text/event-stream'],
    reply: z.unknown(),
  }),
  cancelRun: route({
    method: 'POST',
    path: '/intent/runs/{run_uuid}/cancel',
    isPublic: false,
    scope: 'filtered',
    summary: 'Cancels the steps of a run that have not started',
    params: runUuid,
    query: noQuery,
    body: z.strictObject({}).optional(),
    ...runControl,
    reply: runSchema,
  }),
  pauseRun: route({
    method: 'POST',
    path: '/intent/runs/{run_uuid}/pause',
    isPublic: false,
    scope: 'filtered',
    summary: 'Pauses a run; steps in progress continue until they finish',
    params: runUuid,
    query: noQuery,
    body: z.strictObject({}).optional(),
    ...runControl,
    reply: runSchema,
  }),
  resumeRun: route({
    method: 'POST',
    path: '/intent/runs/{run_uuid}/resume',
    isPublic: false,
    scope: 'filtered',
    summary: 'Resumes a paused run',
    params: runUuid,
    query: noQuery,
    body: z.strictObject({}).optional(),
    ...runControl,
    reply: runSchema,
  }),
  approvalRequests: route({
    method: 'GET',
    path: '/intent/deletion-requests',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists approval requests, newest first',
    params: noParams,
    query: approvalRequestQuerySchema,
    reply: approvalRequestListSchema,
  }),
  createApprovalRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests',
    isPublic: false,
    scope: 'filtered',
    summary: 'Requests the deletion or rollback of a guest, or a restore over it; nothing is changed yet',
    params: noParams,
    query: noQuery,
    body: newApprovalRequestSchema,
    oneOf: requestPermissions,
    permissionRule: `Requires ${requestPermissionRule}.`,
    reply: approvalRequestSchema,
  }),
  previewApprovalRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/preview',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary:
      'Checks a deletion, rollback or overwrite and lists what it would destroy; no request is created',
    params: noParams,
    query: noQuery,
    body: newApprovalRequestSchema,
    oneOf: requestPermissions,
    permissionRule: `Requires ${requestPermissionRule}.`,
    reply: requestPreviewSchema,
  }),
  reclaimableSpace: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/storages/{storage}/reclaimable',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists the volumes and snapshots that can be deleted from a storage',
    params: z.strictObject({ cluster: z.string().min(1).max(63), storage: z.string().min(1).max(100) }),
    query: z.strictObject({
      node: z.string().min(1).max(63).optional().describe('The node of a local storage.'),
      thin: retentionSchema
        .optional()
        .describe('Also lists the backups of existing guests that this retention would not keep.'),
      backup: z
        .string()
        .min(1)
        .max(400)
        .optional()
        .describe('Lists only the backup with this volume ID, even of an existing guest.'),
    }),
    reply: reclaimableSpaceSchema,
  }),
  createVolumeRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/volumes',
    isPublic: false,
    scope: 'filtered',
    summary: 'Requests the deletion of unused volumes of a storage; nothing is changed yet',
    params: noParams,
    query: noQuery,
    body: newVolumeRequestSchema,
    oneOf: ['delete_volumes'],
    reply: approvalRequestSchema,
  }),
  previewRetention: route({
    method: 'POST',
    path: '/intent/retention/preview',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Shows which backups a change of a backup job would remove; nothing is changed',
    params: noParams,
    query: noQuery,
    body: jobRequestSchema,
    oneOf: ['view'],
    reply: retentionPreviewSchema,
  }),
  createRetentionRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/retention',
    isPublic: false,
    scope: 'filtered',
    summary: 'Requests a change of a backup job that can remove backups; nothing is changed yet',
    params: noParams,
    query: noQuery,
    body: jobRequestSchema,
    oneOf: ['manage_jobs'],
    reply: approvalRequestSchema,
  }),
  approvalRequest: route({
    method: 'GET',
    path: '/intent/deletion-requests/{id}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns an approval request',
    params: requestId,
    query: noQuery,
    reply: approvalRequestSchema,
  }),
  compareRequest: route({
    method: 'GET',
    path: '/intent/deletion-requests/{id}/comparison',
    isPublic: false,
    scope: 'filtered',
    summary: 'Compares the current state of the guest with its state at the time of the request',
    params: requestId,
    query: noQuery,
    reply: requestComparisonSchema,
  }),
  approveRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/{id}/approve',
    isPublic: false,
    scope: 'filtered',
    summary: 'Approves a request without executing it',
    params: requestId,
    query: noQuery,
    body: confirmationSchema,
    oneOf: ['authorize_deletion_request'],
    reply: approvalRequestSchema,
  }),
  rejectRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/{id}/reject',
    isPublic: false,
    scope: 'filtered',
    summary: 'Rejects an approval request, with a reason',
    params: requestId,
    query: noQuery,
    body: requestRejectionSchema,
    oneOf: ['authorize_deletion_request'],
    permissionRule: 'Requires authorize_deletion_request, unless the requester withdraws their own request.',
    reply: approvalRequestSchema,
  }),
  executeRequest: route({
    method: 'POST',
    path: '/intent/deletion-requests/{id}/execute',
    isPublic: false,
    scope: 'filtered',
    summary: 'Starts the deletion, rollback or restore of an approved request',
    params: requestId,
    query: noQuery,
    body: confirmationSchema,
    oneOf: [...requestPermissions, 'delete_volumes', 'manage_jobs', 'authorize_deletion_request'],
    permissionRule: `Requires authorize_deletion_request, or else ${requestPermissionRule}, delete_volumes for volumes, or manage_jobs for a retention. With netbox_plugin, the ID refers to a deletion request in NetBox.`,
    reply: requestExecutionSchema,
  }),
  taskLog: route({
    method: 'GET',
    path: '/intent/clusters/{cluster}/tasks/{upid}/log',
    isPublic: false,
    scope: 'cluster',
    summary: 'Returns the log of a Proxmox task, with secrets removed',
    params: z.strictObject({ cluster: z.string().min(1).max(63), upid: upidSchema }),
    query: noQuery,
    reply: taskLogSchema,
  }),
} as const;
