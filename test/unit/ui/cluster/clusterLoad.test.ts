import assert from 'node:assert/strict';
import { clusterLoadTiles, type NodeHistory } from '../../../../src/ui/cluster/clusterLoad.ts';
import { clusterPageMessages } from '../../../../src/ui/cluster/clusterPageMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

function node(cores: number, ...cpu: (number | null)[]): NodeHistory {
  return {
    cores,
    points: cpu.map((cpuRatio, minute) => ({
      timeSeconds: minute * 60,
      cpuRatio,
      ioWaitRatio: null,
      memoryBytes: null,
      maxMemoryBytes: null,
      netInBytesPerSecond: null,
      netOutBytesPerSecond: null,
    })),
  };
}

describe("a cluster's load charts", () => {
  it('weight nodes by their size, and never count a missing value as idle', () => {
    const [cpu, memory] = clusterLoadTiles([node(24, 0.2, 0.2, null), node(8, 1, null, null)], 5_000);
    assert.deepEqual(
      cpu?.chart?.series.map(({ values }) => values),
      [
        [40, 20, null],
        [100, 20, null],
      ],
    );
    assert.deepEqual([cpu?.chart?.timesSeconds, memory], [[5, 65, 125], undefined]);
  });

  it('say how many nodes they cover if one has no history', () => {
    const [cpu] = clusterLoadTiles([node(8, 0.5), node(8)], 0);
    assert.match(
      cpu?.label ?? '',
      messagePattern(clusterPageMessages.partialLoadTitle, { count: 1, total: 2 }),
    );
  });
});
