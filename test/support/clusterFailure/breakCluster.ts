import { createTruthCheck } from '../alarmSimulation/truthChecks.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';
import { readTruth } from './clusterTruth.ts';
import { breakNode, buildCluster, type FailurePlan, planFailure, repairNode } from './failurePlan.ts';
import { type Answer, judgeCluster, wrongIf } from './judgeCluster.ts';
import { ReplicaJudge } from './judgeReplicas.ts';

/** Breaks and repairs a seeded cluster while the product watches it. */

const syncIntervalMs = 15 * 60_000;
const sampleMs = 15_000;
/** The product is judged once the truth has not changed for this long. */
const detectionMs = 30_000;

export interface FailureResult {
  readonly plan: FailurePlan;
  readonly answers: readonly Answer[];
}

/** Watches the failures of a seed for four minutes, and their repair for three. */
export async function breakCluster(seed: number): Promise<FailureResult> {
  const plan = planFailure(seed);
  const cluster = buildCluster(plan);
  const replicas = new ReplicaJudge(cluster);
  const watch = createWatcher(cluster, replicas, plan);
  try {
    if (plan.hasReplicas && plan.lastChange === 'sync')
      cluster.clock.sleep(2 * syncIntervalMs - (cluster.clock.now() % syncIntervalMs) - 20_000);
    if (!plan.isColdStart) await cluster.startNotifying();
    await cluster.run(30_000);
    if (plan.hasReplicas && plan.lastChange === 'addedDisk') await addDisks(cluster);
    replicas.observe();
    for (const { node, kind } of plan.failures) breakNode(cluster, node, kind);
    if (plan.isColdStart) {
      await cluster.run(6 * 60_000);
      await cluster.startNotifying();
    }
    const answers = await watch(4 * 60_000);
    for (const { node } of plan.failures) repairNode(cluster, node);
    // The many right answers about a repaired cluster would inflate the score.
    answers.push(...(await watch(3 * 60_000)).filter(({ verdict }) => verdict === 'wrong'));
    answers.push(...wrongIf(cluster.errors.length > 0, 'message', JSON.stringify(cluster.errors)));
    return { plan, answers };
  } finally {
    await cluster.dispose();
  }
}

async function addDisks(cluster: WatchedCluster): Promise<void> {
  for (const { vmid, type } of cluster.guests)
    if (type === 'qemu')
      await cluster.operatorApi.write(
        'POST',
        `/nodes/${cluster.actualState.store.guestNodes.get(vmid)}/qemu/${vmid}/config`,
        { scsi5: 'local-zfs:1' },
      );
  await cluster.run(30_000);
}

function createWatcher(
  cluster: WatchedCluster,
  replicas: ReplicaJudge,
  plan: FailurePlan,
): (durationMs: number) => Promise<Answer[]> {
  const findFalseGoodNews = createTruthCheck(cluster);
  return async (durationMs) => {
    const answers: Answer[] = [];
    let last = { signature: '', sinceMs: 0 };
    for (let elapsedMs = sampleMs; elapsedMs <= durationMs; elapsedMs += sampleMs) {
      await cluster.run(sampleMs, () =>
        answers.push(...findFalseGoodNews().flatMap((text) => wrongIf(true, 'message', text))),
      );
      replicas.observe();
      const truth = await readTruth(cluster);
      const signature = JSON.stringify(truth);
      if (signature !== last.signature) last = { signature, sinceMs: elapsedMs };
      if (elapsedMs - last.sinceMs >= detectionMs)
        answers.push(...judgeCluster(cluster, truth), ...replicas.judge(truth, !plan.isColdStart));
    }
    return answers;
  };
}

/** Lists the answers with these verdicts below their plan. Returns an empty text if there are none. */
export function describeAnswers(
  { plan, answers }: FailureResult,
  verdicts: readonly string[] = ['wrong'],
): string {
  const lines = answers.flatMap(({ topic, verdict, text }) =>
    verdicts.includes(verdict) ? `  ${verdict} ${topic}: ${text}` : [],
  );
  return lines.length === 0 ? '' : [JSON.stringify(plan), ...new Set(lines)].join('\n');
}
