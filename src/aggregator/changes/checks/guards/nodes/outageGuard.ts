import type { Clock } from '../../../../../base/clock.ts';
import type { OutageRisk } from '../../../../../contract/model/nodeOutage.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import type { RiskKind } from '../../../../../contract/operate/risks.ts';
import { checkOutage } from '../../../../../ha/prediction/checkOutage.ts';
import type { RunItemRecord, RunStore } from '../../../../store/repositories/runRepository.ts';
import type { RetryOnStoreOutage } from '../../../execution/runs/storeRetry.ts';
import type { IntentCluster, WorkInProgress } from '../../../facts/clusterAccess.ts';
import { toRiskFinding } from '../../findings/outageRiskFindings.ts';
import { refuseRisks } from '../refuseRisks.ts';
import type { Refusal } from '../rules.ts';
import { readOutageInputs, withWorkInProgress } from './readOutageInputs.ts';

/** Decides whether a step may power off a node, and keeps two such steps from relying on each other's node. */

export interface OutageRequest {
  readonly node: string;
  readonly acceptedRisks: readonly RiskKind[];
}

export interface OutageGuardOptions {
  readonly cluster: IntentCluster;
  readonly clock: Clock;
  readonly withStoreRetry: RetryOnStoreOutage;
}

export interface OutageDecision {
  readonly risks: OutageRisk[];
  /** Why the step must not be sent, or `null` if it may. */
  readonly refusal: Refusal | null;
  /** Returns whether the decision is too old to act on, for example because the store was unavailable since. */
  isOutdated(): boolean;
}

const maxDecisionAgeMs = 10_000;

/** Returns what must be decided for a change with these effects, if it takes its node away. */
export function outageOf(
  effects: readonly Effect[],
  node: string | null,
  acceptedRisks: readonly RiskKind[],
): OutageRequest | undefined {
  return node !== null && effects.some(({ kind }) => kind === 'takeNodeAway')
    ? { node, acceptedRisks }
    : undefined;
}

/** Returns the decision that a step would get now. */
export async function decideOutage(
  request: OutageRequest,
  options: OutageGuardOptions,
): Promise<OutageDecision> {
  return (await prepareDecision(request, options))(null);
}

/**
 * Decides on a step and, unless it is refused, records in the store that its node is going down. If another step was
 * recorded during the check, the check is repeated, so that each step has seen all earlier ones.
 */
export async function claimOutage(
  request: OutageRequest,
  item: RunItemRecord,
  runs: Pick<RunStore, 'lastOutageSeq' | 'claimOutage'>,
  options: OutageGuardOptions,
): Promise<OutageDecision> {
  const { cluster, withStoreRetry } = options;
  for (;;) {
    const lastSeq = await withStoreRetry(() => runs.lastOutageSeq(cluster.key));
    const decide = await prepareDecision(request, options);
    const decision = decide(null);
    if (decision.refusal !== null) return decision;
    // A migration also stores its claim before it checks its target, so at least one of the two sees the other.
    if (await withStoreRetry(() => runs.claimOutage(cluster.key, lastSeq, item)))
      return decide(await withStoreRetry(async () => cluster.api.readWorkInProgress?.()));
  }
}

/** Reads the cluster, and returns a function that decides with any work that has started since. */
async function prepareDecision(
  { node, acceptedRisks }: OutageRequest,
  { cluster, clock }: OutageGuardOptions,
): Promise<(work: WorkInProgress | null | undefined) => OutageDecision> {
  const inputs = await readOutageInputs(cluster, clock);
  const readAtMs = clock.monotonicMs();
  return (work) => {
    const { risks } = checkOutage(withWorkInProgress(inputs, work), node);
    return {
      risks,
      refusal: refuseRisks(risks.map(toRiskFinding), acceptedRisks),
      isOutdated: () => clock.monotonicMs() - readAtMs > maxDecisionAgeMs,
    };
  };
}
