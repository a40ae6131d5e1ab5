import assert from 'node:assert/strict';
import { disableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  deleteBackups,
  hourMs,
  migrate,
  minuteMs,
  runBackups,
} from '../../../support/alarmLifecycle/steps.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

async function backupAlarms(site: Site): Promise<string[]> {
  await site.run(10 * minuteMs);
  return site.aggregator.alarms.all().flatMap(({ kind }) => (kind.startsWith('backup') ? kind : []));
}

describe('a VMID whose guest was deleted before the aggregator started', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  let ownBackup: string;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 0, ha: 0, storage: 'local-lvm' });
    admin = guestLives(site);
    await admin.create('lxc', 300, 'old');
    ownBackup = await admin.backUp(300);
    await admin.destroy(300);
  });
  afterEach(() => site.dispose());

  /** Starts the aggregator once only the node's own task list has the deletion. */
  async function watchLater(): Promise<void> {
    for (let count = 0; count < 60; count += 1) {
      const { tasks } = site.actualState;
      tasks.finish(tasks.start(site.node(0).name, 'aptupdate', '', site.clock.now()), site.clock.now(), 'OK');
    }
    await watchSite(site);
  }

  it("does not miss that guest's backups after another guest is restored to it", async () => {
    await perform(site, deleteBackups(300));
    await admin.create('lxc', 301, 'wiki');
    const backup = await admin.backUp(301);
    await watchLater();
    await admin.restore(backup, 300, { unique: 1 });
    assert.deepEqual(await backupAlarms(site), []);

    await admin.backUp(300);
    await perform(site, deleteBackups(300));
    assert.deepEqual(await backupAlarms(site), ['backupMissing']);
  });

  it("keeps that guest's backup usable after the guest is restored", async () => {
    await admin.restore(ownBackup, 300);
    await watchLater();
    assert.deepEqual(await backupAlarms(site), []);
    assert.match(JSON.stringify(await site.request('GET', '/fleet/backups')), /"verdict":"usable"/);
  });

  it("misses that guest's backups if they vanish after it is restored", async () => {
    await admin.restore(ownBackup, 300);
    await watchLater();
    assert.deepEqual(await backupAlarms(site), []);
    await perform(site, deleteBackups(300));
    site.clock.sleep(7 * hourMs);
    assert.deepEqual(await backupAlarms(site), ['backupMissing']);
  });

  for (const isWatched of [false, true])
    it(`keeps a failed backup after another deletion and restore, ${isWatched ? 'while' : 'before it is'} watched`, async () => {
      await admin.restore(ownBackup, 300);
      if (isWatched) await watchLater();
      await perform(site, runBackups({ errors: new Map([[300, 'Input/output error']]) }));
      if (isWatched) assert.deepEqual(await backupAlarms(site), ['backupFailed']);
      else site.clock.sleep(minuteMs);
      await admin.destroy(300);
      await admin.restore(ownBackup, 300);
      if (!isWatched) await watchLater();
      assert.deepEqual(await backupAlarms(site), ['backupFailed']);
    });
});

describe('a guest that was deleted and restored', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  let ownBackup: string;
  beforeEach(async () => {
    site = new Site({ nodes: 3, guests: 0, ha: 0 });
    admin = guestLives(site);
    await admin.create('qemu', 300, 'old');
    ownBackup = await admin.backUp(300);
    site.clock.sleep(minuteMs);
  });
  afterEach(() => site.dispose());

  async function failAndDestroy(): Promise<void> {
    await perform(site, runBackups({ errors: new Map([[300, 'Input/output error']]) }));
    site.clock.sleep(minuteMs);
    await admin.destroy(300);
  }
  async function assertAlarmSurvivesRestart(kind: string): Promise<void> {
    assert.deepEqual(await backupAlarms(site), [kind]);
    const sentCount = site.sent.length;
    await watchSite(site);
    assert.deepEqual(await backupAlarms(site), [kind]);
    assert.deepEqual(
      site.sent.slice(sentCount).filter(({ incident }) => incident.alarm.kind === kind),
      [],
    );
  }

  it('keeps its failed backup', async () => {
    await watchSite(site);
    await failAndDestroy();
    await admin.restore(ownBackup, 300);
    await assertAlarmSurvivesRestart('backupFailed');
  });

  it('keeps its failed backup on another node', async () => {
    await failAndDestroy();
    await admin.restore(ownBackup, 300);
    await perform(site, migrate(300, 1));
    await watchSite(site);
    await assertAlarmSurvivesRestart('backupFailed');
  });

  it('keeps its failed backup if another guest was backed up under its VMID in between', async () => {
    await watchSite(site);
    await failAndDestroy();
    await admin.create('qemu', 300, 'interim');
    await admin.backUp(300);
    assert.deepEqual(await backupAlarms(site), []);
    await admin.destroy(300);
    await admin.restore(ownBackup, 300);
    await assertAlarmSurvivesRestart('backupFailed');
  });

  it('keeps its failed backup if that other guest was created with warnings', async () => {
    await failAndDestroy();
    const earlier = new Set(site.actualState.tasks.all);
    await admin.create('qemu', 300, 'interim');
    for (const task of site.actualState.tasks.all) if (!earlier.has(task)) task.status = 'WARNINGS: 1';
    await admin.backUp(300);
    await admin.destroy(300);
    await admin.restore(ownBackup, 300);
    await watchSite(site);
    assert.deepEqual(await backupAlarms(site), ['backupFailed']);
  });

  it('keeps its failed backup if it overwrites that other guest', async () => {
    await watchSite(site);
    await disableWrites(site);
    await failAndDestroy();
    await admin.create('qemu', 300, 'interim');
    await admin.backUp(300);
    site.clock.sleep(minuteMs);
    await admin.restore(ownBackup, 300, { force: 1 });
    assert.deepEqual(await backupAlarms(site), ['backupsExposed', 'backupFailed']);
  });

  it('does not inherit the failure of an earlier guest', async () => {
    await watchSite(site);
    await failAndDestroy();
    await perform(site, deleteBackups(300));
    site.clock.sleep(minuteMs);
    await admin.create('lxc', 300, 'new');
    site.clock.sleep(minuteMs);
    const backup = await admin.backUp(300, { storage: 'local' });
    assert.deepEqual(await backupAlarms(site), []);
    await admin.destroy(300);
    site.clock.sleep(minuteMs);
    await admin.restore(backup, 300);
    assert.deepEqual(await backupAlarms(site), []);
  });

  it('misses its vanished backups', async () => {
    await watchSite(site);
    await admin.destroy(300);
    await admin.restore(ownBackup, 300);
    assert.deepEqual(await backupAlarms(site), []);
    await perform(site, deleteBackups(300));
    site.clock.sleep(7 * hourMs);
    await assertAlarmSurvivesRestart('backupMissing');
  });

  it('does not pass its failure to a guest that replaces it while the aggregator is stopped', async () => {
    await watchSite(site);
    await failAndDestroy();
    await admin.restore(ownBackup, 300);
    assert.deepEqual(await backupAlarms(site), ['backupFailed']);
    await site.stop();
    await admin.destroy(300);
    await admin.create('lxc', 300, 'new');
    await watchSite(site);
    assert.deepEqual(await backupAlarms(site), []);
  });
});
