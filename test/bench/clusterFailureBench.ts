import { breakCluster, describeAnswers, type FailureResult } from '../support/clusterFailure/breakCluster.ts';
import type { Answer } from '../support/clusterFailure/judgeCluster.ts';
import { selectedSeeds } from '../support/hardwareLoss/loseHardware.ts';
import type { Figure } from './figure.ts';

/**
 * Scores the states and alarms of 500 seeded cluster failures. Each wrong answer is printed, or else those with the
 * verdicts in `PROXBOX_BENCH_VERDICTS`.
 */
export async function measureClusterFailures(): Promise<Figure[]> {
  const results: FailureResult[] = [];
  for (const seed of selectedSeeds(500)) {
    const result = await breakCluster(seed);
    const text = describeAnswers(result, process.env.PROXBOX_BENCH_VERDICTS?.split(','));
    if (text !== '') console.error(text);
    results.push(result);
  }
  const states = results
    .flatMap(({ answers }) => answers)
    .filter(({ topic }) => topic === 'node' || topic === 'guest');
  const share = (name: string, verdict: Answer['verdict'], among = states): Figure => ({
    name: `${among.length} states: ${name}`,
    value: (100 * among.filter((answer) => answer.verdict === verdict).length) / among.length,
    unit: '%',
  });
  return [
    ...[undefined, 'node', 'guest', 'count', 'message', 'advice'].map((only) => ({
      name: `${results.length} failures: wrong ${only ?? 'answer of any kind'}`,
      value: results.filter(({ answers }) =>
        answers.some(({ topic, verdict }) => verdict === 'wrong' && topic === (only ?? topic)),
      ).length,
      unit: '',
      goal: 0,
    })),
    share('right', 'right'),
    { ...share('unknown despite evidence', 'unknown'), goal: 10 },
    share('unknown, and no reply held evidence', 'unknowable'),
    share('wrong, but no reply held evidence', 'excused'),
    share(
      'right while an address responded',
      'right',
      states.filter(({ isReachable }) => isReachable),
    ),
  ];
}
