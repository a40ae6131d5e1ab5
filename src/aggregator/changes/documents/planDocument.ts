import type { IntentDiff } from '../../../contract/intent/diff.ts';
import type { Plan, PlanContext } from '../plan/makePlan.ts';
import { makePlan } from '../plan/makePlan.ts';
import { diffsHash, planHash } from '../plan/planHash.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { withConsequences } from './documentConsequences.ts';
import type { DocumentOperations } from './documentOperations.ts';
import { addOperations, guestDiffsOf } from './documentOperations.ts';

/** The plan of a whole document: the changes to its guests, followed by operations. */
export interface DocumentPlan extends Plan, DocumentOperations {}

/** Plans a document. Without HA settings and pools, the hashes are those of {@link makePlan}. */
export async function planDocument(
  diffs: readonly IntentDiff[],
  context: PlanContext,
  nowMs: number,
): Promise<DocumentPlan> {
  const probe = new ClusterProbe(context.cluster.api);
  const plan = await makePlan(guestDiffsOf(diffs), context, probe);
  const guestVerdicts = plan.changes.map(({ verdict }) => verdict);
  const prepared = plan.changes.map((change) => change.prepared);
  const operations = await addOperations(diffs, guestVerdicts, context, prepared);
  const { steps } = operations;
  const sources = context.previewSources;
  const verdicts = sources
    ? await withConsequences(operations, prepared, { probe, sources, nowMs })
    : operations.verdicts;
  if (operations.verdicts === guestVerdicts) return { ...plan, verdicts, steps };
  const digest = diffsHash(context.cluster.key, diffs);
  const seen = verdicts.map(({ verdict, changes }) => [verdict === 'blocked', changes]);
  return {
    ...plan,
    verdicts,
    steps,
    permitted: plan.permitted && verdicts.every(({ verdict }) => verdict !== 'blocked'),
    diffsHash: digest,
    hash: planHash(digest, [plan.hash, JSON.stringify([seen, steps])], plan.quorate),
  };
}
