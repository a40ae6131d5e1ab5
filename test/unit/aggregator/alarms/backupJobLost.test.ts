import assert from 'node:assert/strict';
import {
  observeMembership,
  recentlyLostVmids,
} from '../../../../src/aggregator/collect/backups/jobMembership.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

const minuteMs = 60_000;

describe('a guest that loses its last backup job', () => {
  it('is reported to channels until it is in a job again, unlike one that never had a job', async () => {
    const cluster = new WatchedCluster({ pollIntervalMs: 30_000 });
    const [never = 0, leaving = 0] = cluster.guests.map(({ vmid }) => vmid);
    const exclude = async (...excludedVmids: number[]) => {
      cluster.actualState.backupJobs = cluster.actualState.backupJobs.map((job) => ({
        ...job,
        excludedVmids,
      }));
      await cluster.run(8 * minuteMs);
      return cluster.alarms('backupJobLost').flatMap(({ guests }) => guests.map(({ vmid }) => vmid));
    };
    try {
      assert.deepEqual(await exclude(never), []);
      await cluster.startNotifying();
      assert.deepEqual(await exclude(never, leaving), [leaving]);
      assert.match(JSON.stringify(cluster.notifications), /backupJobLost/);
      assert.deepEqual(await exclude(never), []);
    } finally {
      await cluster.dispose();
    }
  });

  const membership = { covered: [100], lost: [{ vmid: 101, sinceMs: 0 }] };

  it('keeps its state while the jobs are unknown', () => {
    assert.deepEqual(
      observeMembership(membership, new Map([100, 101].map((vmid) => [vmid, null])), 5),
      membership,
    );
  });

  it('is no longer reported after its deletion, or after a week', () => {
    assert.deepEqual(observeMembership(membership, new Map(), 5).lost, []);
    assert.deepEqual(recentlyLostVmids(membership, 7 * 24 * 60 * minuteMs), []);
  });
});
