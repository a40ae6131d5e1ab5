import {
  measureGateDelays,
  type RandomRunResult,
  runRandomRollingUpdate,
} from '../support/rollingSimulation/randomRollingUpdate.ts';
import type { Violation } from '../support/rollingSimulation/safetyMonitor.ts';
import type { Figure } from './figure.ts';

const violationNames: Readonly<Record<Violation['kind'], string>> = {
  secondNodeDown: 'two nodes down by our action',
  quorumLost: 'quorum lost by our action',
  migrationBroken: 'a migration broken by our action',
  cephBlocked: 'Ceph I/O blocked by our action',
  stepRepeated: 'a step done twice',
  flagUnnoticed: 'a flag left without notice',
  guestHarmed: 'a guest stopped or left without notice',
  stuck: 'a run that did not end',
};

/**
 * Runs rolling updates with random faults and kills in simulated time, and prints each violation.
 * `PROXBOX_BENCH_SEQUENCES` sets their number, and `PROXBOX_BENCH_FIRST_SEED` the first seed.
 */
export async function measureRollingUpdates(): Promise<Figure[]> {
  const count = Number(process.env.PROXBOX_BENCH_SEQUENCES ?? 200);
  const firstSeed = Number(process.env.PROXBOX_BENCH_FIRST_SEED ?? 1);
  const results: RandomRunResult[] = [];
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const result = await runRandomRollingUpdate(seed);
    for (const { kind, detail } of result.violations) console.error(`seed ${seed}: ${kind}: ${detail}`);
    results.push(result);
  }
  const delays: number[] = [];
  for (let seed = 1; seed <= 10; seed += 1) delays.push(...(await measureGateDelays(seed)));
  const total = (name: string, countOf: (result: RandomRunResult) => number): Figure => ({
    name: `${count} rolling updates: ${name}`,
    value: results.reduce((sum, result) => sum + countOf(result), 0),
    unit: '',
  });
  return [
    total('completed', ({ state }) => Number(state === 'succeeded')),
    total('reboots', ({ reboots }) => reboots),
    total('injected faults', ({ faults }) => faults),
    total('actions of a second administrator', ({ colleagueActions }) => colleagueActions),
    total('aggregator kills', ({ kills }) => kills),
    ...Object.entries(violationNames).map(([kind, name]) => ({
      ...total(name, ({ violations }) => violations.filter((violation) => violation.kind === kind).length),
      goal: 0,
    })),
    {
      name: `gate opening to next step, worst of ${delays.length}`,
      value: Math.max(...delays),
      unit: 'ms',
      goal: 5_000,
    },
  ];
}
