import assert from 'node:assert/strict';
import { withStoppedJobs } from '../../../../../src/aggregator/collect/backups/backupPlaces.ts';
import { guestBackupJobSchema } from '../../../../../src/contract/model/storage/backupCoverage.ts';
import { buildCopy, buildCoverage } from '../../../../support/backupFixtures.ts';
import { builtAtMs } from '../../../../support/fleetBuilders.ts';
import { hourMs, ServerFleet } from './serverFleet.ts';

describe('a copy whose job is off', () => {
  it('stays a source after its sync job is removed, also after a restart', async () => {
    const fleet = new ServerFleet();
    fleet.backUp();
    fleet.offsite.run(fleet.addPull());
    await fleet.poll();
    fleet.offsite.jobs.length = 0;
    await fleet.poll();
    await fleet.restart();
    await fleet.poll();
    assert.partialDeepStrictEqual(fleet.copies(), [{ server: 'offsite', verdict: 'usable', isJobOff: true }]);
  });

  for (const [traces, hasTask, hasOriginal, verdicts] of [
    ['its task and the original', true, true, ['usable']],
    ['only its task', true, false, ['unknown']],
    ['only a backup of the same second', false, true, ['unknown']],
    ['nothing', false, false, []],
  ] as const)
    it(`is ${verdicts[0] ?? 'no source'} if its job was never seen, and ${traces} can be found`, async () => {
      const fleet = new ServerFleet();
      fleet.backUp();
      fleet.offsite.run(fleet.addPull());
      fleet.offsite.jobs.length = 0;
      if (!hasTask) fleet.offsite.tasks.length = 0;
      if (!hasOriginal) fleet.main.group('store', 'vm/100').snapshots.length = 0;
      fleet.backUp();
      assert.deepEqual(await fleet.poll(), []);
      assert.deepEqual(
        fleet.copies().map(({ verdict }) => verdict),
        verdicts,
      );
    });

  for (const [state, days, health] of [
    ['disabled', 60, 'atRisk'],
    ['disabled', 5, 'ok'],
    ['ok', 25, 'ok'],
  ] as const)
    it(`leaves its guest ${health} at an age of ${days} days if its backup job is ${state}`, () => {
      const timeMs = builtAtMs - days * 24 * hourMs;
      const places = [buildCopy('pbs'), buildCopy('nas', { newestMs: timeMs, usableMs: timeMs })].map(
        (copy) => ({ copy, backups: [] }),
      );
      const jobs = [guestBackupJobSchema.parse({ id: 'second', storage: 'nas', state })];
      const copies = withStoppedJobs(places, jobs, () => false).map(({ copy }) => copy);
      assert.equal(buildCoverage(100, { copies }).health, health);
      assert.equal(withStoppedJobs(places, jobs, () => true)[1]?.copy.behindSinceMs, null);
    });
});
