import * as z from 'zod';
import { rankedFindingsField } from '../operate/finding.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';

/** Schemas of the preview of a rolling update. */

/** `update` waits for packages to be installed on each node. `reboot` only reboots. */
export const rollingModes = ['update', 'reboot'] as const;
export type RollingMode = (typeof rollingModes)[number];

/** A text with the code and parameters that it was built from. Show `text`, and branch on `code`. */
export const rollingMessageSchema = z.object({
  code: z.string(),
  params: z.record(z.string(), z.union([z.string(), z.number()])).catch({}),
  text: z.string(),
});
export type RollingMessage = z.infer<typeof rollingMessageSchema>;

/** The steps for one node, in their order. A node has only the steps that apply to it. */
export const rollingStepKinds = [
  'check',
  'drain',
  'enter_maintenance',
  'set_noout',
  'update',
  'stop_guests',
  'reboot',
  'recover',
  'clear_noout',
  'leave_maintenance',
  'return_guests',
] as const;
export type RollingStepKind = (typeof rollingStepKinds)[number];

export const plannedStepSchema = z.object({
  kind: openEnum(rollingStepKinds),
  /** Whether the run waits for a user to enter a command on the node. */
  is_manual: z.boolean().catch(false),
});
export type PlannedStep = z.infer<typeof plannedStepSchema>;

/**
 * - `migrate`: the run migrates the guest to `target`, and back afterward.
 * - `ha`: HA moves the guest and brings it back, in maintenance mode or because of `shutdown_policy=migrate`.
 * - `shutdown`: the guest is shut down for the reboot and started afterward. This requires consent.
 */
export const rollingGuestActions = ['migrate', 'ha', 'shutdown'] as const;

export const plannedGuestSchema = lazyObject(() => ({
  vmid: z.number(),
  name: lenientText,
  kind: openEnum(['qemu', 'lxc']),
  action: openEnum(rollingGuestActions),
  /** Where the guest runs meanwhile. `null` for a shutdown, or if HA's choice cannot be predicted. */
  target: lenientText,
  /** `restart`: a container restarts on each of its two migrations. `reboot`: down until its node is back. */
  downtime: openEnum(['none', 'restart', 'reboot']),
  /** Why the guest is not simply migrated, or what could not be checked on the target. */
  reason: lenientText,
}));
export type PlannedGuest = z.infer<typeof plannedGuestSchema>;

export const plannedNodeSchema = lazyObject(() => ({
  node: z.string(),
  steps: lenientRows(plannedStepSchema),
  /** The running guests. */
  guests: lenientRows(plannedGuestSchema),
  /** Number of stopped guests, which stay on the node. */
  /** The guests whose storage is served by a guest that will be shut down. Omitted if there are none. */
  storage_users: z.array(z.number()).optional().catch(undefined),
  stopped_guests: lenientNumber,
  /** The votes while the node is down. `remains_quorate` is whether the cluster keeps quorum, or `null` if unknown. */
  quorum: z.object({ remains_quorate: lenientFlag, votes_after: lenientNumber, needed_votes: lenientNumber }),
  /** Whether Ceph serves I/O while the node is down. */
  ceph: openEnum(['not_used', 'available', 'blocked']),
  /** `null` if unknown, and in the mode `reboot`. */
  pending_updates: lenientNumber,
  /** Whether the node needs a reboot even before the update; `null` if unknown. */
  needs_reboot: lenientFlag,
}));
export type PlannedNode = z.infer<typeof plannedNodeSchema>;

const durationEstimateSchema = z.object({ min: z.number(), max: z.number() });
export type DurationEstimate = z.infer<typeof durationEstimateSchema>;

export const rollingPreviewSchema = lazyObject(() => ({
  /** Pass it to `POST /rolling-updates` before `expires_at`. */
  preview_id: z.string(),
  expires_at: lenientNumber,
  cluster: z.string(),
  mode: openEnum(rollingModes),
  /** `false`: a node is rebooted only if it needs a reboot after its update, or if that is unknown. */
  always_reboot: z.boolean().catch(true),
  /** The cluster's HA `shutdown_policy`; `null` if it could not be read. */
  shutdown_policy: lenientText,
  /** In the order of the run. */
  nodes: lenientRows(plannedNodeSchema),
  /** The nodes that are left out because they need no update. Listing them in the request's `nodes` includes them. */
  up_to_date_nodes: lenientRows(z.string()),
  estimated_seconds: durationEstimateSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('A rough range for the duration, without manual steps and the copying of local disks.'),
  /** Whether there are no blockers. */
  can_start: z.boolean().catch(false),
  blockers: lenientRows(rollingMessageSchema),
  warnings: lenientRows(rollingMessageSchema),
  ranked_findings: rankedFindingsField(),
  /** The guests that the run must shut down. Starting requires all of them in `allow_shutdown`. */
  shutdown_vmids: lenientRows(z.number()),
  /** The unfinished rolling update of this cluster, which is also a blocker. */
  active_run_uuid: lenientText,
}));
export type RollingPreview = z.infer<typeof rollingPreviewSchema>;
