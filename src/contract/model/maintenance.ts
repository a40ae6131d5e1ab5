import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { exactnessFields } from './exactnessFields.ts';
import { cephPredictionSchema, frozenGuestSchema } from './storage/ceph.ts';
import { resourceOutcomeSchema, targetNodeSchema } from './whatIf.ts';

/** The request and response of the maintenance readiness check. */

/** A guest that stays on the node and stops when the node is powered off. */
export const remainingGuestSchema = z.object({
  sid: z.string().describe('`vm:101` or `ct:201`.'),
  name: lenientText,
  reason: wireName('why', lenientText).describe('Why HA does not move it, as a sentence.'),
});
export type RemainingGuest = z.infer<typeof remainingGuestSchema>;

/** The drain progress of a node in maintenance. The numbers count HA resources. */
export const drainProgressSchema = lazyObject(() => ({
  state: openEnum(['inUse', 'draining', 'drained', 'poweredOff', 'failed'], { failed: 'lost' }).describe(
    '`inUse`: not in maintenance. `draining`: running resources remain. `drained`: none remain. ' +
      '`poweredOff`: drained and offline. `lost`: went offline before it was drained.',
  ),
  remainingCount: wireName('left', lenientNumber).describe(
    'Running resources that remain, including those being migrated.',
  ),
  migratingCount: wireName('underway', lenientNumber).describe(
    'The remaining resources that are being migrated.',
  ),
  stuckCount: wireName('stuck', lenientNumber).describe(
    'The remaining resources that have no eligible node.',
  ),
  movedCount: wireName('moved', lenientNumber).describe(
    'Resources that have left and will return after maintenance. `null` if the manager status was not loaded.',
  ),
}));
export type DrainProgress = z.infer<typeof drainProgressSchema>;

/**
 * Response of `POST /fleet/maintenance-readiness`: the predicted effect of putting a node in maintenance and powering
 * it off.
 */
export const maintenanceReadinessSchema = lazyObject(() => ({
  cluster: z.string(),
  node: z.string(),
  verdict: wireName('answer', openEnum(['ready', 'attention', 'blocked'])).describe(
    '`ready`: all running guests move and quorum holds. `attention`: possible, but guests will stop or ' +
      'capacity is tight. `blocked`: the node cannot be drained, or quorum needs it. `unknown`: an input is' +
      ' missing.',
  ),
  reasons: lenientRows(z.string()).describe(
    'Sentences that explain a verdict other than `ready`, most severe first.',
  ),
  ...exactnessFields(),
  drain: drainProgressSchema.describe('The progress of HA maintenance mode.'),
  quorum: z
    .object({
      votesBefore: lenientNumber,
      votesAfter: lenientNumber,
      neededVotes: lenientNumber,
      marginAfter: lenientNumber.describe('How many more voters can fail while the node is off.'),
      remainsQuorate: wireName('holds', lenientFlag).describe(
        'Whether the cluster keeps quorum; `null` if unknown.',
      ),
    })
    .catch({
      votesBefore: null,
      votesAfter: null,
      neededVotes: null,
      marginAfter: null,
      remainsQuorate: null,
    })
    .describe('The votes before and after the node is powered off.'),
  resources: lenientRows(resourceOutcomeSchema).describe(
    'The HA resources that are affected. `from` is a different node for those that move because of a rule.',
  ),
  remainingGuests: wireName('staying', lenientRows(remainingGuestSchema)).describe(
    'Running guests that stay and stop with the node.',
  ),
  ceph: cephPredictionSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('The I/O on Ceph afterward. `null` if no running guest uses Ceph.'),
  frozen: lenientRows(frozenGuestSchema).describe(
    'Guests that hang because their Ceph storage blocks, including those that a drain migrates off the node.',
  ),
  targets: lenientRows(targetNodeSchema).describe('The remaining nodes with their predicted load.'),
  brokenRules: lenientRows(z.string()).describe('One sentence for each rule that will be violated.'),
}));
export type MaintenanceReadiness = z.infer<typeof maintenanceReadinessSchema>;

export const maintenanceRequestSchema = z.strictObject({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  node: z.string().min(1).max(63),
});
