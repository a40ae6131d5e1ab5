import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { cephPredictionSchema, frozenGuestSchema } from './ceph.ts';
import { resourceOutcomeSchema, targetNodeSchema } from './whatIf.ts';

/** The request and response of the maintenance readiness check. */

/** A guest that stays on the node and stops when the node is powered off. */
export const remainingGuestSchema = z.object({
  /** `vm:101` or `ct:201`. */
  sid: z.string(),
  name: lenientText,
  /** Why HA does not move it, as a sentence. */
  reason: wireName('why', lenientText),
});
export type RemainingGuest = z.infer<typeof remainingGuestSchema>;

/** The drain progress of a node in maintenance. The numbers count HA resources. */
export const drainProgressSchema = z.object({
  /**
   * `inUse`: not in maintenance. `draining`: running resources remain. `drained`: none remain. `poweredOff`: drained
   * and offline. `failed`: went offline before it was drained.
   */
  state: openEnum(['inUse', 'draining', 'drained', 'poweredOff', 'failed'], { failed: 'lost' }),
  /** Running resources that remain, including those being migrated. */
  remainingCount: wireName('left', lenientNumber),
  /** The remaining resources that are being migrated. */
  migratingCount: wireName('underway', lenientNumber),
  /** The remaining resources that have no eligible node. */
  stuckCount: wireName('stuck', lenientNumber),
  /** Resources that have left and will return after maintenance. `null` if the manager status was not loaded. */
  movedCount: wireName('moved', lenientNumber),
});
export type DrainProgress = z.infer<typeof drainProgressSchema>;

/**
 * Response of `POST /fleet/maintenance-readiness`: the predicted effect of putting a node in maintenance and powering
 * it off.
 */
export const maintenanceReadinessSchema = z.object({
  cluster: z.string(),
  node: z.string(),
  /**
   * `ready`: all running guests move and quorum holds. `attention`: possible, but guests will stop or capacity is
   * tight. `blocked`: the node cannot be drained, or quorum needs it. `unknown`: an input is missing.
   */
  verdict: wireName('answer', openEnum(['ready', 'attention', 'blocked'])),
  /** Sentences that explain a verdict other than `ready`, most severe first. */
  reasons: lenientRows(z.string()),
  /** True if HA uses the basic or static scheduler and every input was reported. */
  isExact: z.boolean().catch(false).default(false),
  /** One sentence for each missing input. */
  missingInputs: wireName('unknowns', lenientRows(z.string())),
  drain: drainProgressSchema,
  /** The votes before and after the node is powered off. */
  quorum: z
    .object({
      votesBefore: lenientNumber,
      votesAfter: lenientNumber,
      neededVotes: lenientNumber,
      /** How many more voters can fail while the node is off. */
      marginAfter: lenientNumber,
      /** Whether the cluster keeps quorum; `null` if unknown. */
      remainsQuorate: wireName('holds', lenientFlag),
    })
    .catch({
      votesBefore: null,
      votesAfter: null,
      neededVotes: null,
      marginAfter: null,
      remainsQuorate: null,
    }),
  /** The HA resources that are affected. `from` is a different node for those that move because of a rule. */
  resources: lenientRows(resourceOutcomeSchema),
  /** Running guests that stay and stop with the node. */
  remainingGuests: wireName('staying', lenientRows(remainingGuestSchema)),
  /** The I/O on Ceph afterward. `null` if no running guest uses Ceph. */
  ceph: cephPredictionSchema.nullable().catch(null).default(null),
  /** Guests that hang because their Ceph storage blocks, including those that a drain migrates off the node. */
  frozen: lenientRows(frozenGuestSchema),
  targets: lenientRows(targetNodeSchema),
  /** One sentence for each rule that will be violated. */
  brokenRules: lenientRows(z.string()),
});
export type MaintenanceReadiness = z.infer<typeof maintenanceReadinessSchema>;

export const maintenanceRequestSchema = z.strictObject({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  node: z.string().min(1).max(63),
});
