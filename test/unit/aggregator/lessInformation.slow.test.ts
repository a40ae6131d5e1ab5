import assert from 'node:assert/strict';
import { orNull } from '../../../src/http/orNull.ts';
import type { WatchedClusterOptions } from '../../support/alarmSimulation/watchedCluster.ts';
import { WatchedCluster } from '../../support/alarmSimulation/watchedCluster.ts';
import { Degrader, reducedTokens } from '../../support/degradedResponses/degrader.ts';
import { liveVerdicts } from '../../support/degradedResponses/liveVerdicts.ts';
import { subjectsOf } from '../../support/degradedResponses/subjects.ts';

const minuteMs = 60_000;
const seed = Number(process.env.PROXBOX_TEST_SEED ?? 1);

function openCluster(degrader: Degrader, options: WatchedClusterOptions = {}): WatchedCluster {
  const cluster = new WatchedCluster({
    seed,
    guests: 9,
    ha: 2,
    addressing: 'firstNode',
    intercept: degrader.intercept,
    ...options,
  });
  subjectsOf(cluster).vm.config.set('agent', '1');
  return cluster;
}

function tokensFor(cluster: WatchedCluster) {
  const { vm, otherVm, container, node } = subjectsOf(cluster);
  return reducedTokens([
    ...[vm, otherVm, container].map(({ vmid }) => `/vms/${vmid}`),
    `/nodes/${node.name}`,
    '/storage/backups',
    '/storage/thin',
  ]);
}

describe('less information from Proxmox', function () {
  this.timeout(30 * minuteMs);

  it('leaves an alarm in replies until its end is confirmed', async () => {
    const degrader = new Degrader();
    const cluster = openCluster(degrader);
    const { node } = subjectsOf(cluster);
    const readKinds = async () => {
      await cluster.run(minuteMs);
      return (await cluster.engine.read()).flatMap(({ kind, severity, advisory }) =>
        severity === 'info' || advisory ? [] : kind,
      );
    };
    try {
      node.diskFaults = { systemDiskRatio: 0.97 };
      assert.deepEqual(await readKinds(), ['systemDiskFull']);
      degrader.current = { reader: 'resources', mode: 'missingField', field: 'disk' };
      node.diskFaults = {};
      assert.deepEqual(await readKinds(), ['systemDiskFull']);
      degrader.current = null;
      assert.deepEqual(await readKinds(), []);
    } finally {
      await cluster.dispose();
    }
  });

  for (const [title, verdict] of Object.entries(liveVerdicts))
    it(`never approves of ${title}`, async () => {
      const degrader = new Degrader();
      const cluster = openCluster(degrader, { ...verdict.options, startsIdle: true });
      const isFavorable = () => orNull(verdict.isFavorable(cluster));
      try {
        await verdict.prepare?.(cluster);
        await cluster.run(30_000);
        assert.equal(await isFavorable(), true);
        await verdict.stage(cluster);
        await cluster.run(30_000);
        assert.equal(await isFavorable(), false);
        const violations: string[] = [];
        for (const degradation of degrader.degradations()) {
          degrader.current = degradation;
          if (await isFavorable()) violations.push(Object.values(degradation).join(' '));
          degrader.current = null;
          await isFavorable();
        }
        for (const [name, permissions] of tokensFor(cluster)) {
          cluster.setPermissions(permissions);
          if (await isFavorable()) violations.push(name);
        }
        assert.deepEqual(violations, []);
      } finally {
        await cluster.dispose();
      }
    });
});
