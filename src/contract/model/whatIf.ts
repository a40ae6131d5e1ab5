import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { cephPredictionSchema, frozenGuestSchema } from './ceph.ts';

/** The request and response of the node failure prediction. */

/** The predicted outcome for one HA resource. */
export const resourceOutcomeSchema = z.object({
  /** `vm:101`. */
  sid: z.string(),
  name: lenientText,
  from: lenientText,
  /**
   * The outcome:
   * - `recovers`: started on another node
   * - `reassigned`: assigned to another node without being started
   * - `moves`: migrated because of a rule
   * - `stuck`: no node is eligible
   * - `waits`: not moved, because quorum is lost or HA is disarmed
   * - `fails`: placed on a node where it cannot start
   * - `down`: stops with its node and is not recovered
   * - `stays`: unaffected
   * - `unknown`: an input is missing (`to` is set if only the start on that node is uncertain)
   */
  outcome: wireName(
    'fate',
    openEnum(['recovers', 'reassigned', 'moves', 'stuck', 'waits', 'fails', 'down', 'stays'], {
      reassigned: 'takenOver',
    }),
  ),
  to: lenientText,
  /** The reason for the outcome, as a sentence. */
  reason: wireName('why', lenientText),
  /** For a guest that starts from a replica, the age of that replica in seconds. Data written since then is lost. */
  dataLossSeconds: z.number().optional().catch(undefined),
});
export type ResourceOutcome = z.infer<typeof resourceOutcomeSchema>;

/**
 * A remaining node with its predicted load. The reclaimable ZFS cache is not counted. An incoming VM counts with its
 * full memory, and a container with its usage.
 */
export const targetNodeSchema = z.object({
  node: z.string(),
  /** The number of HA resources that move to it and run there. */
  incomingCount: wireName('arriving', lenientNumber),
  beforeBytes: lenientNumber,
  afterBytes: lenientNumber,
  maxBytes: lenientNumber,
  /** CPU usage from 0 to 1. */
  cpuBefore: lenientNumber,
  cpuAfter: lenientNumber,
});
export type TargetNode = z.infer<typeof targetNodeSchema>;

/** Response of `POST /fleet/what-if`: the predicted effect of node failures. Times are seconds after the failure. */
export const whatIfSchema = z.object({
  cluster: z.string(),
  /** Names of the nodes whose failure is simulated. */
  failedNodes: wireName('lost', z.array(z.string()).catch([]).default([])),
  /** Names of the nodes that are already offline. The prediction includes them and their guests. */
  alreadyOffline: z.array(z.string()).catch([]).default([]),
  /** True if HA uses the basic or static scheduler and every input was reported. */
  isExact: z.boolean().catch(false).default(false),
  /** One sentence for each missing input. */
  missingInputs: wireName('unknowns', lenientRows(z.string())),
  quorum: z
    .object({
      votesBefore: lenientNumber,
      votesAfter: lenientNumber,
      neededVotes: lenientNumber,
      /** Whether the cluster keeps quorum; `null` if unknown. */
      remainsQuorate: wireName('holds', lenientFlag),
    })
    .catch({ votesBefore: null, votesAfter: null, neededVotes: null, remainsQuorate: null }),
  /** Nodes that self-fence because they lose quorum. */
  watchdogResets: wireName(
    'resets',
    lenientRows(z.object({ node: z.string(), atSeconds: wireName('atS', lenientNumber) })),
  ),
  /** The affected HA resources. */
  resources: lenientRows(resourceOutcomeSchema),
  /** The number of unaffected HA resources. */
  unaffectedCount: wireName('staying', lenientNumber),
  /** Guests that will stay down because HA does not manage them, including those of the offline nodes. */
  unmanaged: lenientRows(
    z.object({ vmid: z.number(), name: lenientText, node: lenientText, kind: openEnum(['qemu', 'lxc']) }),
  ),
  /** The I/O on Ceph afterward. `null` if no running guest uses Ceph. */
  ceph: cephPredictionSchema.nullable().catch(null).default(null),
  /** Guests on the remaining nodes that hang, because their Ceph storage blocks. */
  frozen: lenientRows(frozenGuestSchema),
  targets: lenientRows(targetNodeSchema),
  /** One sentence for each rule that will be violated. */
  brokenRules: lenientRows(z.string()),
  timeline: lenientRows(z.object({ atSeconds: wireName('atS', z.number()), text: z.string() })),
});
export type WhatIf = z.infer<typeof whatIfSchema>;

export const whatIfRequestSchema = z.strictObject({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  /** Names of the nodes that fail. */
  nodes: z.array(z.string().min(1).max(63)).min(1).max(64),
});
