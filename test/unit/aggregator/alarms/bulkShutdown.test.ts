import assert from 'node:assert/strict';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import type { SimGuest } from '../../../../src/simulator/world/model.ts';
import { toClusterOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

describe('more shutdowns than the cluster lists tasks', () => {
  let cluster: WatchedCluster;
  let first: SimGuest;
  let others: SimGuest[];
  beforeEach(async () => {
    cluster = new WatchedCluster({ ...toClusterOptions({ nodes: 1, guests: 40, ha: 0 }), startsIdle: true });
    await cluster.startNotifying();
    await cluster.run(60_000);
    [first = assert.fail(), ...others] = cluster.guests.filter(({ status }) => status === 'running');
  });
  afterEach(() => cluster.dispose());

  function shutDown(guest: SimGuest): void {
    const { tasks } = cluster.actualState;
    const type = guest.type === 'qemu' ? 'qmshutdown' : 'vzshutdown';
    tasks.finish(
      tasks.start('sim-n01', type, String(guest.vmid), cluster.clock.now()),
      cluster.clock.now(),
      'OK',
    );
    stopGuest(guest);
  }

  async function reportedVmids(): Promise<number[]> {
    const reported = new Set<number>();
    await cluster.run(120_000, () => {
      for (const { vmid } of cluster.alarms('guestStopped').flatMap(({ guests }) => guests))
        reported.add(vmid);
    });
    return [...reported];
  }

  it('reports only the guest that has crashed among them', async () => {
    for (const guest of others) shutDown(guest);
    stopGuest(first);
    assert.deepEqual(await reportedVmids(), [first.vmid]);
  });

  it('stays quiet about a slow shutdown that began before the others', async () => {
    const { tasks } = cluster.actualState;
    const slow = tasks.start('sim-n01', 'qmshutdown', String(first.vmid), cluster.clock.now());
    for (const guest of others) {
      await cluster.run(2_000);
      shutDown(guest);
    }
    await cluster.run(30_000);
    tasks.finish(slow, cluster.clock.now(), 'OK');
    stopGuest(first);
    assert.deepEqual(await reportedVmids(), []);
  });
});
