import assert from 'node:assert/strict';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { toClusterOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

describe('more shutdowns at once than the cluster lists tasks', () => {
  it('reports only the guest that has crashed among them', async () => {
    const cluster = new WatchedCluster({
      ...toClusterOptions({ nodes: 1, guests: 40, ha: 0 }),
      startsIdle: true,
    });
    try {
      await cluster.startNotifying();
      await cluster.run(60_000);
      const [crashed = assert.fail(), ...others] = cluster.guests.filter(
        ({ status }) => status === 'running',
      );
      const { tasks } = cluster.actualState;
      const nowMs = cluster.clock.now();
      for (const { type, vmid } of others)
        tasks.finish(
          tasks.start('sim-n01', type === 'qemu' ? 'qmshutdown' : 'vzshutdown', String(vmid), nowMs),
          nowMs,
          'OK',
        );
      for (const guest of [crashed, ...others]) stopGuest(guest);
      const reported = new Set<number>();
      await cluster.run(120_000, () => {
        for (const { vmid } of cluster.alarms('guestStopped').flatMap(({ guests }) => guests))
          reported.add(vmid);
      });
      assert.deepEqual([...reported], [crashed.vmid]);
    } finally {
      await cluster.dispose();
    }
  });
});
