import assert from 'node:assert/strict';
import { runRandomFaults } from '../../../support/alarmSimulation/randomFaults.ts';
import { runRoutineWork } from '../../../support/alarmSimulation/routineWork.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';
import { sampleOf } from '../../../support/testRun.ts';

// These tests use a fake clock, so the limit only has to cover their CPU time on a slow machine.
const timeoutMs = 180_000;

describe('a random sequence of faults', () => {
  // Each of these seeds has found a false green. The benchmark runs many more.
  for (const seed of sampleOf([4, 16, 21, 35, 38, 55, 84, 87, 96], 3))
    it(`leaves no guest down without an alarm, and no alarm after the repair (seed ${seed})`, async () => {
      assert.equal(await runRandomFaults(seed), null);
    }).timeout(timeoutMs);

  for (const seed of sampleOf([101, 102, 103], 3))
    it(`is reported correctly on a cluster with a past (seed ${seed})`, async () => {
      assert.equal(await runRandomFaults(seed, { hasPast: true }), null);
    }).timeout(timeoutMs);
});

describe('routine work on a healthy cluster', () => {
  for (const options of [
    { seed: 1, ha: 4, release: '9.2', addressing: 'everyNode' },
    { seed: 2, ha: 0, release: '8.4', addressing: 'loadBalancer' },
    { seed: 4, ha: 3, release: '8.4', addressing: 'everyNode', hasPast: true },
  ] as const)
    it(`raises no warning and sends nothing with ${options.ha} HA guests`, async () => {
      const { alarms, notifications } = await runRoutineWork(options);
      assert.deepEqual({ alarms, notifications }, { alarms: [], notifications: 0 });
    }).timeout(timeoutMs);

  it('sends nothing when the only polled node returns from a shutdown with its old statistics', async () => {
    const cluster = new WatchedCluster({ seed: 3, nodes: 3, guests: 9, ha: 0, addressing: 'firstNode' });
    try {
      await cluster.startNotifying();
      // Different pauses shift the node's last report relative to the last poll.
      for (const pauseMs of [30_000, 33_000, 36_000, 39_000]) {
        await cluster.run(pauseMs);
        await cluster.post('aggregator', '/nodes/sim-n01/status', { command: 'shutdown' });
        await cluster.run(180_000);
        cluster.command((world, now) => world.setNodePower('sim-n01', true, now));
        await cluster.run(150_000);
      }
      assert.deepEqual(cluster.notifications, []);
    } finally {
      await cluster.dispose();
    }
  }).timeout(timeoutMs);
});
