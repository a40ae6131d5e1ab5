import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { ClusterSnapshot } from '../../src/ha/prediction/clusterSnapshot.ts';
import { explainPlacement } from '../../src/ha/prediction/explainPlacement.ts';
import { maintenanceReadiness } from '../../src/ha/prediction/maintenance.ts';
import { whatIf } from '../../src/ha/prediction/whatIf.ts';
import type { Figure } from './figure.ts';
import { largeSnapshot, nodeCount, nodeNames, resourceCount } from './largeSnapshot.ts';

/** Returns the duration of the first prediction in a new process, in milliseconds. */
function timeFirstPrediction(): number {
  const script = fileURLToPath(new URL('firstWhatIf.ts', import.meta.url));
  return Number(execFileSync(process.execPath, [script], { encoding: 'utf8' }));
}

/** Measures predictions for a large cluster: the failure of one node, and of each node in turn. */
export async function measurePredictions(): Promise<Figure[]> {
  const names = nodeNames;
  const snapshot = largeSnapshot('basic');
  const byLoad = largeSnapshot('static');
  const time = (failedNodes: readonly string[], reported = snapshot): number => {
    const start = performance.now();
    const { resources } = whatIf(reported, failedNodes);
    if (resources.length === 0) throw new Error('nothing was predicted');
    return performance.now() - start;
  };
  const timeEachNode = (reported: ClusterSnapshot): number =>
    names.reduce((sum, name) => sum + time([name], reported), 0);
  const first = names[0] ?? '';
  const median = (reported: ClusterSnapshot): number => {
    time([first], reported);
    const times = Array.from({ length: 7 }, () => time([first], reported)).sort((a, b) => a - b);
    return times[3] ?? 0;
  };
  const timeAfterWarmUp = (act: () => unknown): number => {
    act();
    const times = Array.from({ length: 7 }, () => {
      const start = performance.now();
      act();
      return performance.now() - start;
    });
    return times.sort((a, b) => a - b)[3] ?? 0;
  };
  return [
    {
      name: `what-if for one of ${nodeCount} nodes with ${resourceCount} HA resources`,
      value: median(snapshot),
      unit: 'ms',
      goal: 100,
    },
    {
      name: '  by static load, first prediction in a new process',
      value: Math.max(...Array.from({ length: 3 }, timeFirstPrediction)),
      unit: 'ms',
      goal: 100,
    },
    {
      name: `what-if for each of ${nodeCount} nodes in turn`,
      value: timeEachNode(snapshot),
      unit: 'ms',
      goal: 3_000,
    },
    {
      name: `what-if for one of ${nodeCount} nodes with ${resourceCount} HA resources, by static load`,
      value: median(byLoad),
      unit: 'ms',
      goal: 100,
    },
    {
      name: `what-if for each of ${nodeCount} nodes in turn, by static load`,
      value: timeEachNode(byLoad),
      unit: 'ms',
      goal: 3_000,
    },
    {
      name: `maintenance readiness of one of ${nodeCount} nodes with ${resourceCount} HA resources`,
      value: timeAfterWarmUp(() => maintenanceReadiness(snapshot, first)),
      unit: 'ms',
      goal: 250,
    },
    {
      name: `explaining one placement among ${resourceCount} HA resources`,
      value: timeAfterWarmUp(() => explainPlacement(snapshot, 'vm:100')),
      unit: 'ms',
      goal: 250,
    },
  ];
}
