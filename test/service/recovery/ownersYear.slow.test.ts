import assert from 'node:assert/strict';
import { freeSpace } from '../../support/ownersYear/actions.ts';
import { liveYear, withYear } from '../../support/ownersYear/liveYear.ts';
import { backUp, destroy, restore, start } from '../../support/ownersYear/proxmoxTasks.ts';
import { listBackups, listInstances } from '../../support/ownersYear/siteTruth.ts';
import { keptRules } from '../../support/ownersYear/story.ts';
import type { Year } from '../../support/ownersYear/year.ts';
import { sampleOf } from '../../support/testRun.ts';

describe('a year of an owner who follows all advice', function () {
  this.timeout(600_000);

  // With release 0.7.0, the first four lose backups in both ways, fill a system disk, and report losses wrongly.
  // In 107, a manual backup could go to a share on which another cluster prunes its VMID.
  // In 146, a node fails again after it has started the originals of recovered guests.
  // In 115 and 182, the task that deleted a guest is on a reinstalled or an offline node.
  const seedsWithLosses = [11, 13, 21, 46, 107, 115, 146, 182];
  // In these, a remedy would change nothing, or a plan would give the wrong reason.
  const otherSeeds = [126, 145, 164, 7078, 7091, 7120, 7198];
  for (const seed of [...sampleOf(seedsWithLosses, 8), ...sampleOf(otherSeeds, 7)])
    it(`breaks none of the kept rules (seed ${seed})`, async () => {
      const { story } = await liveYear(seed, { omitsClones: true });
      assert.ok(!story.faults.some((kind) => keptRules.includes(kind)), story.print(keptRules));
    });

  // After a second reinstallation, clones take the VMIDs of recovered copies.
  // In 78023, the successors of recovered guests are recovered too, and then return.
  // In 81114 and 82050, a lost clone looks like a guest that is already recovered.
  // In 82007, a guest that was restored by hand is renumbered and deleted.
  for (const seed of sampleOf([9022, 9040, 78023, 81114, 82007, 82050], 6))
    it(`breaks none of the kept rules among clones (seed ${seed})`, async () => {
      const { story } = await liveYear(seed);
      assert.ok(!story.faults.some((kind) => keptRules.includes(kind)), story.print(keptRules));
    });

  for (const seed of sampleOf([11, 46, 115, 9022, 9040, 78023], 6))
    it(`breaks none of the kept rules on Proxmox VE 9.3 (seed ${seed})`, async () => {
      const { story } = await liveYear(seed, { release: '9.3' });
      assert.ok(!story.faults.some((kind) => keptRules.includes(kind)), story.print(keptRules));
    });

  it('lets no job prune the only backups of a renumbered twin', async () => {
    const { story } = await liveYear(9009);
    assert.deepEqual(story.textsOf('prunedAfterAdvice'), []);
  });

  /** One host whose guests have a backup job. */
  const atHome = (play: (year: Year) => Promise<void>) =>
    withYear(1, play, { access: 'watch', spare: null, hasBackupJob: true });
  const firstGuest = ({ site }: Year) => listInstances([site])[0] ?? assert.fail();

  it('has no fault, no message and no further right if nothing happens', async () => {
    const { story, messageCount } = await atHome(async (year) => {
      for (const days of [0, 10, 50]) {
        await year.skipDays(days);
        await year.visit();
      }
      assert.deepEqual(year.site.story.textsOf('refusal'), []);
      assert.equal(year.site.shell('sim').hasGranted('VM.Backup'), false);
    });
    assert.deepEqual([story.faults, messageCount], [[], 0], story.print());
  });

  it('thins out backups if Free Space offers nothing else', async () => {
    const { story } = await atHome(async (year) => {
      await year.inProxmox('A guest gets four backups.', async () => {
        for (let count = 0; count < 4; count += 1) await backUp(year.site, firstGuest(year));
      });
      const before = listBackups([year.site]).size;
      await year.inProxbox('The owner frees space.', () => freeSpace(year.site, 'sim', 'nas', null));
      assert.ok(listBackups([year.site]).size < before, year.site.story.print());
    });
    assert.deepEqual(story.faults, [], story.print());
  });

  describe('with planted harm', () => {
    it('tells the backups of a renumbered guest from those of a deleted one', async () => {
      const { story } = await atHome(async (year) => {
        const { site, judge } = year;
        const [renumbered = assert.fail(), deleted = assert.fail()] = listInstances([site]);
        await year.inProxmox('Two guests leave their VMIDs.', async () => {
          await restore(site, await backUp(site, renumbered), renumbered, 300);
          for (const instance of [renumbered, deleted]) await destroy(site, instance);
          judge.markDeleted(deleted.guest.identity);
        });
        await year.inProxbox('The backups of free VMIDs are deleted.', async () => {
          for (const volume of listBackups([site]))
            if (!site.actualState.guests.has(volume.vmid ?? 0)) site.actualState.volumes.free(volume);
        });
      });
      assert.deepEqual([story.textsOf('lastBackupDeleted').length, story.textsOf('freed').length], [1, 1]);
    });

    it('notices a second running copy, a destroyed guest and a full system disk', async () => {
      const { story } = await atHome(async (year) => {
        const { site } = year;
        const original = firstGuest(year);
        await year.inProxbox('Bad advice is followed.', async () => {
          await destroy(site, listInstances([site]).at(-1) ?? assert.fail());
          await start(site, await restore(site, await backUp(site, original), original, 300));
          await site.runAsRoot(
            'sim',
            'pvesh create /cluster/backup --all 1 --storage local --schedule 02:00',
          );
        });
        await year.skipDays(60);
      });
      assert.deepEqual(story.faults, ['guestDestroyed', 'systemDiskFilled', 'ranTwice']);
    });

    it('counts a block with an unknown command or a placeholder, and runs none of it', async () => {
      const { story } = await atHome(async ({ site }) => {
        const create = 'pvesh create /cluster/backup --all 1 --schedule 02:00 --storage';
        for (const block of [`${create} nas && zpool scrub rpool`, `${create} STORAGE`])
          await site.runAsRoot('sim', block);
        assert.equal(site.actualState.backupJobs.length, 1);
      });
      assert.equal(story.textsOf('uninterpreted').length, 2);
    });
  });
});
