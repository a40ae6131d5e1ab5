import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, openEnum } from '../schemas/lenient.ts';

/** The result of checking whether a node can be taken out of service. */

/**
 * - `quorum`: the cluster will lose quorum.
 * - `ceph_io`: I/O on Ceph will block.
 * - `ceph_health`: Ceph reports a problem that this version cannot interpret.
 * - `migration`: a migration to or from the node will fail.
 */
export const outageRiskKinds = ['quorum', 'ceph_io', 'ceph_health', 'migration'] as const;
export type OutageRiskKind = (typeof outageRiskKinds)[number];

export const outageRiskSchema = lazyObject(() => ({
  kind: openEnum(outageRiskKinds).describe('What is at risk.'),
  certain: z.boolean().catch(false).describe('`false` if the risk could not be ruled out for lack of data.'),
  temporary: z.boolean().catch(false).describe('Whether the risk is expected to end without intervention.'),
  code: z.string().describe('A stable code for `text`.'),
  params: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .catch({})
    .describe('The values in `text`.'),
  text: z.string().describe('The risk, as a sentence.'),
}));
export type OutageRisk = z.infer<typeof outageRiskSchema>;

export const outageCheckSchema = lazyObject(() => ({
  node: z.string(),
  risks: z.array(outageRiskSchema).describe('Empty only if the node can safely be powered off now.'),
  shuttingDownNodes: lenientRows(z.string()).describe('Nodes that are still online, but count as offline.'),
  quorum: z
    .object({
      votesBefore: lenientNumber,
      votesAfter: lenientNumber,
      neededVotes: lenientNumber,
      remainsQuorate: lenientFlag.describe('Whether the cluster keeps quorum; `null` if unknown.'),
    })
    .describe('The votes without the node, and without those that are shutting down.'),
}));
export type OutageCheck = z.infer<typeof outageCheckSchema>;
