import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { PreviewSources } from '../../checks/consequences/proposal.ts';
import { diffsHash, planHash } from '../../checks/documentEntries/planHash.ts';
import type { Plan, PlanContext } from '../guestPlans/makePlan.ts';
import { makePlan } from '../guestPlans/makePlan.ts';
import { findConsequenceRisks, withConsequences } from './documentConsequences.ts';
import type { DocumentOperations } from './documentOperations.ts';
import { addOperations, guestDiffsOf } from './documentOperations.ts';
import { DocumentProbe } from './documentProbe.ts';
import { withNewGuestAdvice } from './newGuestAdvice.ts';
import { planPreparations } from './planPreparations.ts';
import type { ResolvedNames } from './resolveNames.ts';
import { resolveNames, withWrittenFields } from './resolveNames.ts';

/** The plan of a whole document: the changes to its guests, followed by operations. */
export interface DocumentPlan extends Plan, DocumentOperations, Pick<ResolvedNames, 'allocated'> {
  /** The operations that precede the changes to the guests. */
  readonly preparations: readonly OperationStep[];
  /** Reads the risks that only the entries together have. A plan with a preview already has them in its verdicts. */
  findJointRisks(sources: PreviewSources): Promise<Finding[]>;
}

/** Plans a document. Without HA settings and pools, the hashes are those of {@link makePlan}. */
export async function planDocument(
  requested: readonly IntentDiff[],
  context: PlanContext,
  nowMs: number,
): Promise<DocumentPlan> {
  const probe = new DocumentProbe(context.cluster.api);
  const {
    others,
    steps: preparations,
    verdicts: lastVerdicts,
  } = await planPreparations(requested, probe, context);
  const names = await resolveNames(others, probe);
  const { diffs, problems, pinned, allocated } = names;
  const plan = await makePlan(guestDiffsOf(diffs), { ...context, problems, pinned }, probe);
  const guestVerdicts = plan.changes.map(({ verdict }) => verdict);
  const prepared = plan.changes.map((change) => change.prepared);
  const operations = await addOperations(
    diffs,
    guestVerdicts,
    { ...context, newPools: probe.newPools },
    prepared,
  );
  const { steps } = operations;
  const sources = context.previewSources;
  const previewed = sources
    ? await withConsequences(operations, prepared, { probe, sources, nowMs })
    : operations.verdicts;
  const verdicts = [
    ...(await withNewGuestAdvice(withWrittenFields(previewed, names), names, prepared, probe)),
    ...lastVerdicts,
  ];
  const findJointRisks: DocumentPlan['findJointRisks'] = (given) =>
    findConsequenceRisks(operations, prepared, { probe, sources: given, nowMs });
  const result = { ...plan, verdicts, steps, preparations, allocated, findJointRisks };
  if (operations.verdicts === guestVerdicts && requested.every((diff, index) => diff === diffs[index]))
    return result;
  const digest = diffsHash(context.cluster.key, requested);
  const seen = verdicts.map(({ verdict, changes }) => [verdict === 'blocked', changes]);
  return {
    ...result,
    permitted: plan.permitted && verdicts.every(({ verdict }) => verdict !== 'blocked'),
    diffsHash: digest,
    hash: planHash(digest, [plan.hash, JSON.stringify([seen, steps])], plan.quorate),
  };
}
