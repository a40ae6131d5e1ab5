import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { exactnessFields } from './exactnessFields.ts';
import { cephPredictionSchema, frozenGuestSchema } from './storage/ceph.ts';

/** The request and response of the node failure prediction. */

/** The predicted outcome for one HA resource. */
export const resourceOutcomeSchema = lazyObject(() => ({
  sid: z.string().describe('`vm:101`.'),
  name: lenientText,
  from: lenientText.describe('Its current node.'),
  outcome: wireName(
    'fate',
    openEnum(['recovers', 'reassigned', 'moves', 'stuck', 'waits', 'fails', 'down', 'stays'], {
      reassigned: 'takenOver',
    }),
  ).describe(
    'The outcome:\n' +
      '- `recovers`: started on another node\n' +
      '- `takenOver`: assigned to another node without being started\n' +
      '- `moves`: migrated because of a rule\n' +
      '- `stuck`: no node is eligible\n' +
      '- `waits`: not moved, because quorum is lost or HA is disarmed\n' +
      '- `fails`: placed on a node where it cannot start\n' +
      '- `down`: stops with its node and is not recovered\n' +
      '- `stays`: unaffected\n' +
      '- `unknown`: an input is missing (`to` is set if only the start on that node is uncertain)',
  ),
  to: lenientText.describe('Its predicted node, if any.'),
  reason: wireName('why', lenientText).describe('The reason for the outcome, as a sentence.'),
  dataLossSeconds: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      'For a guest that starts from a replica, the age of that replica in seconds. Data written since then is lost.',
    ),
}));
export type ResourceOutcome = z.infer<typeof resourceOutcomeSchema>;

/**
 * A remaining node with its predicted load. The reclaimable ZFS cache is not counted. An incoming VM counts with its
 * full memory, and a container with its usage.
 */
export const targetNodeSchema = lazyObject(() => ({
  node: z.string(),
  incomingCount: wireName('arriving', lenientNumber).describe(
    'The number of HA resources that move to it and run there.',
  ),
  beforeBytes: lenientNumber.describe('The memory in use now.'),
  afterBytes: lenientNumber.describe('The predicted memory in use.'),
  maxBytes: lenientNumber.describe('The total memory.'),
  cpuBefore: lenientNumber.describe('CPU usage from 0 to 1.'),
  cpuAfter: lenientNumber.describe('The predicted CPU usage.'),
}));
export type TargetNode = z.infer<typeof targetNodeSchema>;

/** Response of `POST /fleet/what-if`: the predicted effect of node failures. Times are seconds after the failure. */
export const whatIfSchema = lazyObject(() => ({
  cluster: z.string(),
  failedNodes: wireName('lost', z.array(z.string()).catch([]).default([])).describe(
    'Names of the nodes whose failure is simulated.',
  ),
  alreadyOffline: z
    .array(z.string())
    .catch([])
    .default([])
    .describe('Names of the nodes that are already offline. The prediction includes them and their guests.'),
  ...exactnessFields(),
  quorum: z
    .object({
      votesBefore: lenientNumber,
      votesAfter: lenientNumber,
      neededVotes: lenientNumber,
      remainsQuorate: wireName('holds', lenientFlag).describe(
        'Whether the cluster keeps quorum; `null` if unknown.',
      ),
    })
    .catch({ votesBefore: null, votesAfter: null, neededVotes: null, remainsQuorate: null })
    .describe('The votes before and after the failure.'),
  watchdogResets: wireName(
    'resets',
    lenientRows(
      z.object({
        node: z.string(),
        atSeconds: wireName('atS', lenientNumber).describe('The time after the failure.'),
      }),
    ),
  ).describe('Nodes that self-fence because they lose quorum.'),
  resources: lenientRows(resourceOutcomeSchema).describe('The affected HA resources.'),
  unaffectedCount: wireName('staying', lenientNumber).describe('The number of unaffected HA resources.'),
  unmanaged: lenientRows(
    z.object({
      vmid: z.number(),
      name: lenientText,
      node: lenientText,
      kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
    }),
  ).describe(
    'Guests that will stay down because HA does not manage them, including those of the offline nodes.',
  ),
  ceph: cephPredictionSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('The I/O on Ceph afterward. `null` if no running guest uses Ceph.'),
  frozen: lenientRows(frozenGuestSchema).describe(
    'Guests on the remaining nodes that hang, because their Ceph storage blocks, or the guest that serves their storage stays down.',
  ),
  targets: lenientRows(targetNodeSchema).describe('The remaining nodes with their predicted load.'),
  brokenRules: lenientRows(z.string()).describe('One sentence for each rule that will be violated.'),
  timeline: lenientRows(
    z.object({
      atSeconds: wireName('atS', z.number()).describe('The time after the failure.'),
      text: z.string().describe('What will happen.'),
    }),
  ).describe('The expected sequence of events.'),
}));
export type WhatIf = z.infer<typeof whatIfSchema>;

export const whatIfRequestSchema = lazyStrictObject(() => ({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  /** Names of the nodes that fail. */
  nodes: z.array(z.string().min(1).max(63)).min(1).max(64),
}));
