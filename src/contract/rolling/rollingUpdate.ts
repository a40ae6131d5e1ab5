import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import {
  plannedGuestSchema,
  plannedStepSchema,
  rollingMessageSchema,
  rollingModes,
  rollingStepKinds,
} from './rollingPreview.ts';

/** Schemas of a rolling update that has been started. Times are in epoch seconds. */

/**
 * - `waiting`: a precondition is not met. The run continues automatically once it is.
 * - `waiting_for_user`: see `manual_step`.
 * - `paused`: the run continues only when a user resumes it. Operations in progress still finish.
 * - `cancelling`: operations in progress are finishing.
 */
export const rollingStates = [
  'running',
  'waiting',
  'waiting_for_user',
  'paused',
  'cancelling',
  'succeeded',
  'cancelled',
] as const;
export type RollingState = (typeof rollingStates)[number];

/** States of a node and of a step. `cancelled`: the run ended before it was done. */
export const rollingProgressStates = ['pending', 'active', 'done', 'skipped', 'cancelled'] as const;

const optionalMessage = rollingMessageSchema.nullable().catch(null).default(null);

export const rollingStepSchema = plannedStepSchema.extend({
  state: openEnum(rollingProgressStates),
  /** What an active step is doing or waiting for, or the result of a finished one. */
  message: optionalMessage,
  started_at: lenientNumber,
  ended_at: lenientNumber,
});
export type RollingStep = z.infer<typeof rollingStepSchema>;

export const rollingGuestSchema = plannedGuestSchema.extend({
  /** `evacuated`: on another node, or shut down. `not_returned`: the run did not bring the guest back. */
  state: openEnum(['pending', 'evacuating', 'evacuated', 'returning', 'returned', 'not_returned']),
  /** The run of the guest's latest operation, for `GET /intent/runs/{run_uuid}`. */
  operation_run_uuid: lenientText,
});
export type RollingGuest = z.infer<typeof rollingGuestSchema>;

export const rollingNodeSchema = lazyObject(() => ({
  node: z.string(),
  state: openEnum(rollingProgressStates),
  steps: lenientRows(rollingStepSchema),
  guests: lenientRows(rollingGuestSchema),
}));
export type RollingNode = z.infer<typeof rollingNodeSchema>;

/** A command that a user must enter in a root shell on a node. */
export const manualStepSchema = lazyObject(() => ({
  node: z.string(),
  step: openEnum(rollingStepKinds),
  command: z.string(),
  instruction: rollingMessageSchema,
  /** `true`: the run verifies the result after `confirm`. `false`: the run detects the result by itself. */
  needs_confirmation: z.boolean().catch(true),
}));
export type ManualStep = z.infer<typeof manualStepSchema>;

/** A temporary change that the run has not reverted, or another difference from the start of the run. */
export const leftoverSchema = lazyObject(() => ({
  kind: openEnum([
    'ceph_flag',
    'maintenance',
    'node_down',
    'guest_moved',
    'guest_stopped',
    'guest_started',
    'guest_removed',
    'ceph_daemons',
    'unchecked',
  ]),
  /** For a guest, the node that it came from. */
  node: lenientText,
  vmid: lenientNumber,
  message: rollingMessageSchema,
  /** The shell command that restores the normal state, if Proxmox's API or this product cannot. */
  command: lenientText,
}));
export type Leftover = z.infer<typeof leftoverSchema>;

export const rollingUpdateSchema = lazyObject(() => ({
  run_uuid: z.string(),
  cluster: z.string(),
  actor: lenientText,
  mode: openEnum(rollingModes),
  always_reboot: z.boolean().catch(true),
  state: openEnum(rollingStates),
  /** Why the run is waiting or paused. */
  reason: optionalMessage,
  /** The step in progress; `null` once the run has ended. */
  current: z
    .object({ node: z.string(), step: openEnum(rollingStepKinds), can_skip: z.boolean().catch(false) })
    .nullable()
    .catch(null)
    .default(null),
  manual_step: manualStepSchema.nullable().catch(null).default(null),
  nodes: lenientRows(rollingNodeSchema),
  /** Results that deserve attention, such as a node that did not boot its newest kernel. */
  warnings: lenientRows(rollingMessageSchema),
  /** Listed while the run is paused, and once it has ended. */
  leftovers: lenientRows(leftoverSchema),
  created_at: lenientNumber,
  /** `null` until the run has ended. */
  ended_at: lenientNumber,
}));
export type RollingUpdate = z.infer<typeof rollingUpdateSchema>;
