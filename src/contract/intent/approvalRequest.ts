import * as z from 'zod';
import { backupVerdictSchema } from '../model/storage/backupAvailability.ts';
import { acceptRisksField, rankedFindingsField } from '../operate/finding.ts';
import { restoreValidationMessages } from '../operate/optionValidationMessages.ts';
import { backupVolumeSchema, storageNameSchema } from '../operate/restore.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { wireName } from '../wireNames.ts';
import { confirmationPreviewSchema } from './guestConfirmation.ts';
import { guestKindSchema, vmidSchema } from './guestPayload.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';
import { retentionSummarySchema } from './jobChange.ts';
import { listActions } from './listActions.ts';
import { outcomeSchema } from './outcome.ts';
import { clusterSelector, haConsequenceSchema } from './plan.ts';
import { maxRequestVolumes, requestVolumeSchema } from './reclaimableSpace.ts';
import { isReplicaAction, replicaActions } from './replicaActions.ts';

/** Schemas of approval requests: deletions, rollbacks and restores that a second person must approve. */

/**
 * Actions on a guest that need approval. `rollback` restores a snapshot and discards everything written since. `restore`
 * overwrites a guest with one of its backups. The others delete a replica that may be the only or the newest copy.
 */
export const requestActions = ['destroy', 'rollback', 'restore', ...replicaActions] as const;
export type RequestAction = (typeof requestActions)[number];

export const allRequestActions = [
  ...requestActions,
  ...listActions,
  'set_retention',
  'confirm_guest',
] as const;

export const approvalRequestStates = [
  'pending',
  'approved',
  'rejected',
  'executing',
  'succeeded',
  'failed',
] as const;
export const approvalRequestStateSchema = openEnum(approvalRequestStates);
export type ApprovalRequestState = z.infer<typeof approvalRequestStateSchema>;

/** The state of the guest at the time of the request. Secrets are removed from `config`. */
export const guestSnapshotSchema = lazyObject(() => ({
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']),
  node: lenientText,
  name: lenientText,
  /**
   * Distinguishes the guest from a later one with the same VMID: SMBIOS or VM generation ID, first MAC addresses,
   * creation time.
   */
  identity: lenientText,
  status: lenientText,
  config: z.record(z.string(), z.string()).catch({}).default({}),
  ha: lenientRows(haConsequenceSchema),
  /** Seconds since the epoch. */
  taken_at: lenientNumber,
}));
export type GuestSnapshot = z.infer<typeof guestSnapshotSchema>;

/** Whether the calling key may perform an action now. If not, `message` is shown beside the disabled button. */
export const actionPermissionSchema = z
  .object({ allowed: z.boolean().catch(false), code: lenientText, message: lenientText })
  .catch({ allowed: false, code: null, message: null });
export type ActionPermission = z.infer<typeof actionPermissionSchema>;

export const requestHistoryEntrySchema = lazyObject(() => ({
  at: lenientNumber,
  actor: lenientText,
  /**
   * Not in proxbox-api: the user who issued the API key of `actor`, and therefore may know it. `null` if the key was
   * not issued through the API.
   */
  key_made_by: lenientText,
  from_state: approvalRequestStateSchema.nullable().catch('unknown').default(null),
  to_state: approvalRequestStateSchema,
  note: lenientText,
}));

/** The backup that overwrites a guest, as it was at the time of the request. */
export const requestBackupSchema = lazyObject(() => ({
  volume: z.string(),
  /** Seconds since the epoch. */
  taken_at: lenientNumber,
  size_bytes: lenientNumber,
  /** `ok`; `null` if it was never verified. */
  verification: lenientText,
  /** Omitted by older servers, like the next field. */
  verdict: backupVerdictSchema.optional(),
  /** When it passed verification, in seconds since the epoch. */
  verified_at: z.number().optional().catch(undefined),
  /** The guest's name in the backup. */
  guest_name: lenientText,
  /** Whether the backup appears to come from a different guest that had the same VMID. */
  is_from_different_guest: lenientFlag,
  /** The storage for all disks; `null` if each disk returns to the storage that it was on. */
  target_storage: lenientText,
  /** Hash of its time, size and saved configuration. The request is executed only if these are unchanged. */
  fingerprint: lenientText,
}));
export type RequestBackup = z.infer<typeof requestBackupSchema>;

const optionalBackup = requestBackupSchema.optional().catch(undefined);

/** The snapshot that a rollback restores. */
const requestSnapshotSchema = lazyObject(() => ({
  name: z.string(),
  /** When it was taken, seconds since the epoch. */
  taken_at: lenientNumber,
  description: lenientText,
  /** Whether the snapshot includes RAM, so that the guest is running after the rollback. */
  with_memory: lenientFlag,
}));

const requestReplicaSchema = lazyObject(() => ({
  job: z.string().describe('The ID of its replication job.'),
  target: z.string().describe('The node that holds it.'),
  volumes: z.array(z.string()).describe('Its volumes on that node.'),
  risk: lenientText.describe('Why it may be the only or the newest copy.'),
  settings: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .optional()
    .describe('The settings with which a repair creates the job again.'),
}));
/** A replica that a request deletes, as it was at the time of the request. */
export type RequestReplica = z.infer<typeof requestReplicaSchema>;

const optionalReplicas = z
  .array(requestReplicaSchema)
  .optional()
  .catch(undefined)
  .describe('The replicas that the request deletes.');

const keepReplicas = z
  .boolean()
  .optional()
  .describe("Not in proxbox-api: whether a deletion keeps all of the guest's replicas.");

/** The stored target of a request: a snapshot, a backup whose volume ID is the `name`, or replicas without a name. */
export const requestTargetSchema = requestSnapshotSchema.extend({
  backup: optionalBackup,
  replicas: optionalReplicas,
  keep_replicas: keepReplicas,
});
export type RequestTarget = z.infer<typeof requestTargetSchema>;

export const approvalRequestSchema = lazyObject(() => ({
  id: z.number(),
  /** Not in proxbox-api: the requested action. Aggregators that omit it support only deletions. */
  action: openEnum(allRequestActions).default('destroy'),
  subject: openEnum(['guest', 'storage', 'drill', 'job', 'vmid'])
    .optional()
    .describe(
      'What the request is about. Any subject but a guest is identified by `name`. Omitted by older servers.',
    ),
  /** Not in proxbox-api: the snapshot of a rollback. */
  snapshot: requestSnapshotSchema.nullable().catch(null).default(null),
  /** Not in proxbox-api: the backup of a restore. */
  backup: optionalBackup,
  replicas: optionalReplicas,
  keep_replicas: keepReplicas,
  volumes: z
    .array(requestVolumeSchema)
    .optional()
    .catch(undefined)
    .describe(
      'Only for `delete_volumes`, and for `delete_copies`, where each row is a guest. Such a request has the storage or the drill as its `name`, and 0 as its `vmid`.',
    ),
  retention: retentionSummarySchema
    .optional()
    .catch(undefined)
    .describe('Only for `set_retention`: the preview at the time of the request.'),
  confirmation: confirmationPreviewSchema
    .optional()
    .catch(undefined)
    .describe(
      'Only for `confirm_guest`: its preview. Such a request has the VMID as its `name`, and 0 as its `vmid`.',
    ),
  endpoint_id: lenientNumber,
  cluster: lenientText,
  vmid: z.number(),
  node: lenientText,
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  state: approvalRequestStateSchema,
  /** Seconds since the epoch, here and below. */
  created_at: lenientNumber,
  updated_at: lenientNumber,
  /** When a pending or approved request is rejected automatically, or its approval lapses. `null` in all other states. */
  expires_at: lenientNumber,
  requested_by: lenientText,
  requester_key_issued_by: z
    .string()
    .optional()
    .catch(undefined)
    .describe("Present if another person issued or last rotated the requester's key through the API."),
  at_once: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if the requester has finished the request at once, or is the caller and still can.'),
  reason: lenientText,
  authorizer: lenientText,
  approved_at: lenientNumber,
  /** `TTL` when the request expired. */
  reject_reason: lenientText,
  executed_by: lenientText,
  executed_at: lenientNumber,
  run_uuid: lenientText,
  /** Not in proxbox-api: set if a test restore created the request for its copy. */
  is_test_copy: z.boolean().optional().catch(undefined),
  executor_run_uuid: lenientText,
  upid: lenientText,
  /** Why the request failed, or what blocked the last attempt to execute an approved request. */
  error: lenientText,
  /** Not in proxbox-api: the verified outcome. */
  outcome: outcomeSchema,
  /** Not in proxbox-api: a problem that needs attention although the request succeeded. */
  warning: lenientText,
  /** Whether the guest has the tag `proxbox-pending-deletion`; `null` when unknown. */
  tagged: z.boolean().nullable().catch(null).default(null),
  metadata_snapshot: guestSnapshotSchema.nullable().catch(null).default(null),
  history: lenientRows(requestHistoryEntrySchema),
  /** The actions that the calling key may perform on this request now. */
  allowedActions: wireName(
    'may',
    z
      .object({
        approve: actionPermissionSchema,
        reject: actionPermissionSchema,
        execute: actionPermissionSchema,
      })
      .nullable()
      .catch(null)
      .default(null),
  ),
}));
export type ApprovalRequest = z.infer<typeof approvalRequestSchema>;

export const approvalRequestListSchema = z.object({
  requests: lenientRows(approvalRequestSchema),
  next_before: lenientNumber,
});

export const approvalRequestQuerySchema = lazyStrictObject(() => ({
  /** Comma-separated list of states. */
  state: z
    .string()
    .max(255)
    .transform((text) => text.split(',').map((word) => word.trim()))
    .pipe(z.array(z.enum(approvalRequestStates)))
    .optional(),
  /** Not in proxbox-api. `any` and `all` select every action, which is the default. */
  action: z.enum([...allRequestActions, 'any', 'all']).optional(),
  cluster: z.string().max(63).optional(),
  vmid: z.coerce.number().int().optional(),
  before: z.coerce.number().int().min(1).optional(),
  limit: z.coerce.number().int().min(1).max(500).optional(),
}));

const snapshotName = z
  .string()
  .max(40)
  .regex(/^[A-Za-z][A-Za-z0-9_-]+$/, intentValidationMessages.invalidSnapshotName());

/** Body of `POST /intent/deletion-requests`, which requests a rollback, a restore, or a deletion outside a run. */
export const newApprovalRequestSchema = z
  .strictObject({
    /** Not in proxbox-api. Default: `destroy`. */
    action: z.enum(requestActions).optional(),
    /** Not in proxbox-api: the snapshot to restore; only for `rollback`. */
    snapshot: snapshotName.optional(),
    /** Not in proxbox-api: the volume ID of the backup; only for `restore`. */
    backup: backupVolumeSchema.optional(),
    /** Not in proxbox-api: the storage for all disks of a `restore`. Default: the storages that the backup names. */
    storage: storageNameSchema.optional(),
    /** Not in proxbox-api: the node of the replica; only for `remove_replication` and `repair_replication`. */
    target: z.string().min(1).max(63).optional(),
    keep_replicas: keepReplicas,
    ...clusterSelector,
    vmid: vmidSchema,
    node: z.string().min(1).max(63),
    kind: guestKindSchema,
    reason: z.string().trim().max(255).pipe(plainLine).optional(),
  })
  .refine(({ action, snapshot }) => (action === 'rollback') === (snapshot !== undefined), {
    path: ['snapshot'],
    error: intentValidationMessages.snapshotOnlyForRollback(),
  })
  .refine(({ action, backup }) => (action === 'restore') === (backup !== undefined), {
    path: ['backup'],
    error: restoreValidationMessages.backupOnlyForRestore(),
  })
  .refine(({ action, target }) => isReplicaAction(action) === (target !== undefined), {
    path: ['target'],
    error: intentValidationMessages.targetOnlyForReplica(),
  })
  .refine(({ action = 'destroy', keep_replicas }) => action === 'destroy' || keep_replicas === undefined, {
    path: ['keep_replicas'],
    error: intentValidationMessages.onlyForDeletion(),
  })
  .refine(({ action, storage }) => action === 'restore' || storage === undefined, {
    path: ['storage'],
    error: restoreValidationMessages.storageOnlyForRestore(),
  });

export type ApprovalRequestInput = z.input<typeof newApprovalRequestSchema>;

/** Body of approve and execute. It repeats the target of the request, and a mismatch returns 409. */
export const confirmedTargetSchema = lazyStrictObject(() => ({
  /** Not in proxbox-api: required for any action other than a deletion. */
  action: z.enum(requestActions).optional(),
  snapshot: snapshotName.optional(),
  backup: backupVolumeSchema.optional(),
  vmid: z.number().int(),
  node: z.string().min(1).max(63),
  kind: guestKindSchema,
  /** Not in proxbox-api. Only an approval reads it. */
  accept_risks: acceptRisksField(),
}));
export type ConfirmedTarget = z.infer<typeof confirmedTargetSchema>;

/** The confirmed target of a request for a guest, for volumes, for the copies of a drill, for a job, or for a VMID. */
export const confirmationSchema = z.discriminatedUnion('action', [
  confirmedTargetSchema,
  lazyStrictObject(() => ({ action: z.literal('delete_volumes'), storage: storageNameSchema })),
  lazyStrictObject(() => ({ action: z.literal('delete_copies'), drill: z.string().max(63) })),
  lazyStrictObject(() => ({ action: z.literal('set_retention'), job: z.string().max(64) })),
  lazyStrictObject(() => ({ action: z.literal('confirm_guest'), guest: z.string().max(9) })),
]);
export type RequestConfirmation = z.infer<typeof confirmationSchema>;

/** Body of `POST /intent/deletion-requests/volumes`. */
export const newVolumeRequestSchema = lazyStrictObject(() => ({
  ...clusterSelector,
  storage: storageNameSchema,
  /** Required if several nodes have a local storage of this name. */
  node: z.string().min(1).max(63).optional(),
  volumes: z.array(z.string().min(1).max(400)).min(1).max(maxRequestVolumes),
  old_backups: z.boolean().optional().describe('Also accepts older backups of existing guests.'),
  unknown_owner: z
    .boolean()
    .optional()
    .describe('Also accepts backups whose guest is unknown or marked as not needed. Each gets a `doubt`.'),
  reason: z.string().trim().max(255).pipe(plainLine).optional(),
}));
export type VolumeRequestInput = z.infer<typeof newVolumeRequestSchema>;

export const requestRejectionSchema = z.strictObject({
  reason: z.string().trim().min(3).max(255).pipe(plainLine),
});

/** Returns whether the server accepts a text as the reason of a rejection. */
export const isRejectReason = (reason: string): boolean =>
  requestRejectionSchema.safeParse({ reason }).success;

/** A side effect: something that Proxmox removes or changes along with the guest. */
export const sideEffectSchema = z.object({
  subject: openEnum(['replication', 'backup_job', 'data', 'state', 'setting']),
  id: lenientText,
  message: z.string(),
});
export type SideEffect = z.infer<typeof sideEffectSchema>;

/** The blocker, and the ID of the side effect, for a volume that another guest uses. */
export const volumeInUse = 'volume_in_use';

/** Like {@link volumeInUse}, if some guests could not be checked. */
export const volumeUseUnknown = 'volume_use_unknown';

/** The latest usable backup of a guest. `none_visible`: all storages were read, and the token sees no usable backup. */
export const latestBackupSchema = lazyObject(() => ({
  state: openEnum(['found', 'none_visible']),
  /** Time of the latest backup, in seconds since the epoch. */
  at: lenientNumber,
  storage: lenientText,
  /** Why the newest listed backup does not count. */
  reason: z.string().optional().catch(undefined),
  /** The guest's current disks that the backup lacks. Omitted if its content is unknown. */
  missing_disks: z.array(z.string()).optional().catch(undefined),
}));
export type LatestBackup = z.infer<typeof latestBackupSchema>;

/** What a request would destroy, according to the live guest. */
export const requestPreviewSchema = approvalRequestSchema
  .pick({
    action: true,
    cluster: true,
    vmid: true,
    kind: true,
    name: true,
    snapshot: true,
    backup: true,
    volumes: true,
    retention: true,
    confirmation: true,
    replicas: true,
    keep_replicas: true,
    metadata_snapshot: true,
  })
  .extend({
    /** `null` when they could not be read. */
    side_effects: lenientRows(sideEffectSchema).nullable().catch(null).default(null),
    last_backup: latestBackupSchema.nullable().catch(null).default(null),
    ranked_findings: rankedFindingsField(),
    /** What would prevent the execution now, such as `guest_not_stopped`. */
    blocker: z.object({ code: z.string(), message: z.string() }).nullable(),
  });
export type RequestPreview = z.infer<typeof requestPreviewSchema>;

/** The fields that a request shares with its preview. */
export type RequestSubject = Omit<
  RequestPreview,
  'side_effects' | 'last_backup' | 'ranked_findings' | 'blocker'
>;

/** Compares the current state of a guest with its state at the time of the request. */
export const requestComparisonSchema = lazyObject(() => ({
  /**
   * `deleted`: the guest no longer exists; `replaced`: another guest has its VMID; `unknown`: the cluster did not
   * respond.
   */
  liveState: wireName('live', openEnum(['same', 'changed', 'replaced', 'deleted'], { deleted: 'gone' })),
  message: lenientText,
  /** The differing settings. `requestedValue` is the value at the time of the request. */
  changes: lenientRows(
    z.object({
      key: z.string(),
      requestedValue: wireName('when_asked', lenientText),
      currentValue: wireName('now', lenientText),
    }),
  ),
  /** Not in proxbox-api: whether the changes are significant enough that the request can no longer be approved. */
  isSignificant: wireName('material', z.boolean().nullable().catch(null).default(null)),
  status: lenientText,
  node: lenientText,
  ha: lenientRows(haConsequenceSchema),
  ranked_findings: rankedFindingsField(),
  /** Not in proxbox-api: side effects other than those on HA; `null` when they could not be read. */
  sideEffects: wireName('along', lenientRows(sideEffectSchema).nullable().catch(null).default(null)),
  /** Not in proxbox-api. */
  last_backup: latestBackupSchema.nullable().catch(null).default(null),
}));
export type RequestComparison = z.infer<typeof requestComparisonSchema>;

/** Reply of execute: the job that was started. Its result appears in the request. */
export const requestExecutionSchema = z.object({
  upid: lenientText,
  run_uuid: z.string(),
});
export type RequestExecution = z.infer<typeof requestExecutionSchema>;
