import assert from 'node:assert/strict';
import { pruningMessages } from '../../../../src/aggregator/changes/checks/guards/backups/pruningMessages.ts';
import { exposedBackupMessages } from '../../../../src/domain/alarms/rules/exposedBackupMessages.ts';
import { local, localZfs, nfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { releaseOf } from '../../../../src/simulator/world/release.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { rootCommandFor } from '../../../support/alarmLifecycle/rootCommand.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs, hourMs, minuteMs } from '../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

describe('the protection of backups without a click', () => {
  const host = {
    nodes: 1,
    guests: 0,
    storage: 'local-zfs',
    spec: { storages: [local, localZfs, nfs] },
  } as const;
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  beforeEach(() => {
    site = new Site(host);
    admin = guestLives(site, site, 'local-zfs');
  });
  afterEach(() => site.dispose());

  const backUp = () => admin.backUp(300, { storage: 'nas' });
  const backupOf = (volid: string) =>
    site.actualState.volumes.find(site.node(0).name, volid)?.backup ?? assert.fail(volid);
  const protectedVolumes = () =>
    site.actualState.volumes
      .listByGuest(300)
      .flatMap(({ volid, backup }) => (backup?.isProtected ? volid : []));
  const alarm = () => site.aggregator.alarms.all().find(({ kind }) => kind === 'backupsExposed');
  const announcements = () => site.sent.filter(({ incident }) => incident.alarm.kind === 'backupsProtected');
  function setJob(retention = 'keep-last=1'): void {
    const nextRunMs = site.clock.now() + 30 * dayMs;
    site.actualState.backupJobs = [{ id: 'nightly', storage: 'nas', nextRunMs, retention }];
  }
  async function settle(): Promise<void> {
    site.clock.sleep(hourMs);
    await site.run(4 * minuteMs);
  }

  describe('of an earlier guest', () => {
    async function reuseVmid(end: 'lose' | 'destroy' = 'lose'): Promise<[string, string]> {
      await admin.create('lxc', 300, 'wiki');
      const backups: [string, string] = [await backUp(), await backUp()];
      await site.run(3 * minuteMs);
      await admin[end](300);
      await site.run(2 * minuteMs);
      await admin.create('lxc', 300, 'test');
      return backups;
    }

    const auditor = [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'Pool.Audit'] }];
    const upgrade = () => Object.assign(site.actualState, { release: releaseOf('9.3') });

    it('covers the newest, and is journaled and announced once', async () => {
      setJob();
      await watchSite(site);
      const [, newest] = await reuseVmid();
      await site.run(3 * minuteMs);
      assert.deepEqual(protectedVolumes(), [newest]);
      const { entries } = await site.store.audit.list({ action: 'operate_protect_backups' });
      assert.deepEqual(
        entries.map(({ actor, result }) => [actor, result]),
        [['proxbox', 'succeeded']],
      );
      await site.start();
      await settle();
      assert.equal(announcements().length, 1);
      assert.equal(alarm()?.severity, 'warning');
    });

    it('works in an aggregator that has not loaded its changes', async () => {
      setJob();
      site.loadsOnDemand = true;
      await watchSite(site);
      await site.start();
      assert.equal(site.aggregator.changes, null);
      const [, newest] = await reuseVmid();
      await site.run(3 * minuteMs);
      assert.deepEqual(protectedVolumes(), [newest]);
    });

    it('passes over a damaged backup', async () => {
      setJob();
      await watchSite(site);
      const [older, newest] = await reuseVmid();
      Object.assign(site.actualState.volumes.find(site.node(0).name, newest) ?? assert.fail(), {
        sizeBytes: 0,
      });
      await settle();
      assert.deepEqual(protectedVolumes(), [older]);
    });

    for (const [title, retention, end, canWrite] of [
      ['that was deleted', 'keep-last=1', 'destroy', true],
      ['under a job that keeps everything', 'keep-all=1', 'lose', true],
      ['while writes are off', 'keep-last=1', 'lose', false],
    ] as const)
      it(`leaves those of a guest alone ${title}`, async () => {
        setJob(retention);
        await (canWrite ? watchSite(site) : site.start());
        await reuseVmid(end);
        await settle();
        assert.deepEqual([protectedVolumes(), announcements()], [[], []]);
      });

    for (const [end, isRaised] of [
      ['lose', true],
      ['destroy', false],
    ] as const)
      it(`is replaced by ${isRaised ? 'an' : 'no'} alarm after "${end}" if the token cannot preview a retention`, async () => {
        setJob();
        site.setPermissions(auditor);
        upgrade();
        await site.start();
        await site.run(minuteMs);
        await reuseVmid(end);
        await settle();
        assert.equal(alarm()?.summary.includes('wiki') ?? false, isRaised);
      });

    it('keeps the alarm for a guest that lives on when the token loses the list, until the job is gone', async () => {
      setJob();
      upgrade();
      await site.start();
      await site.run(minuteMs);
      await admin.create('lxc', 300, 'wiki');
      const backup = await backUp();
      await site.run(3 * minuteMs);
      await admin.destroy(300);
      await admin.restore(backup, 301);
      await site.run(2 * minuteMs);
      await admin.create('lxc', 300, 'test');
      await settle();
      assert.match(alarm()?.summary ?? '', /wiki/);
      site.setPermissions(auditor);
      await settle();
      await settle();
      assert.equal(alarm()?.nextStep, exposedBackupMessages.noLongerListedNextStep());
      site.actualState.backupJobs = [];
      await settle();
      await settle();
      assert.equal(alarm(), undefined);
    });

    for (const [end, reason] of [
      ['lose', 'other_guest_backups'],
      ['destroy', null],
    ] as const)
      it(`lets root add the next guest to a job only with a caveat, or not at all, after "${end}"`, async () => {
        site.setPermissions(auditor);
        upgrade();
        await site.start();
        await site.run(minuteMs);
        await reuseVmid(end);
        await site.run(3 * minuteMs);
        const options = { storage: 'nas', schedule: '02:00', retention: 'keep-last=2' };
        const { command, results, unchecked } = await rootCommandFor(site, [
          { verb: 'create_backup_job', vmid: 300, options },
        ]);
        assert.deepEqual([results[0]?.reason, command === null], [reason, reason !== null]);
        if (reason === null)
          assert.ok(unchecked.some((text) => messagePattern(pruningMessages.previewLeftToRoot).test(text)));
      });

    it('raises a critical alarm while it fails, and tries again', async () => {
      const { configuration } = site.actualState.volumes.storage('nas') ?? assert.fail();
      const limit = (count: number) => Object.assign(configuration, { 'max-protected-backups': count });
      limit(0);
      setJob();
      await watchSite(site);
      const [, newest] = await reuseVmid();
      await site.run(4 * minuteMs);
      assert.equal(alarm()?.severity, 'critical');
      assert.match(alarm()?.explanation ?? '', /limited to 0/);
      limit(5);
      await settle();
      assert.deepEqual([protectedVolumes(), alarm()?.severity], [[newest], 'warning']);
    });
  });

  describe('on a share with another host', () => {
    let first: string;
    async function backUpElsewhere(): Promise<string> {
      const volid = await guestLives(site, site.spare, 'local-zfs').backUp(300, { storage: 'nas' });
      const volume = site.spare.actualState.volumes.find(site.spare.node(0).name, volid);
      site.actualState.volumes.put(structuredClone(volume ?? assert.fail()));
      return volid;
    }
    async function open(retention: string, start = watchSite): Promise<void> {
      site.addSpare(host);
      site.config.clusters.pop();
      setJob(retention);
      await start(site);
      await admin.create('lxc', 300, 'wiki');
      const net0 = 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:77:00:01';
      await guestLives(site, site.spare, 'local-zfs').create('lxc', 300, 'mail', { net0 });
      first = await backUp();
      await site.run(minuteMs);
    }

    it("covers the own guest first, and then the other host's", async () => {
      await open('keep-last=1');
      const foreign = await backUpElsewhere();
      await settle();
      assert.deepEqual(protectedVolumes(), [first, foreign]);
      const { entries } = await site.store.audit.list({ action: 'operate_protect_backups' });
      assert.ok(JSON.stringify(entries.at(-1)).includes(first));
    });

    it('moves forward without a further message, although no own job prunes', async () => {
      await open('keep-all=1');
      await backUpElsewhere();
      await settle();
      assert.deepEqual(protectedVolumes(), [first]);
      const count = site.messageCount;
      const second = await backUp();
      await settle();
      assert.deepEqual([protectedVolumes(), site.messageCount], [[second], count]);
    });

    for (const [way, protect] of [
      ['in Proxmox beforehand', () => Object.assign(backupOf(first), { isProtected: true })],
      [
        'in Proxbox afterward',
        async () => {
          await backUpElsewhere();
          await settle();
          await operate(site, [
            { verb: 'protect_backups', vmid: 300, options: { storage: 'nas', backup: first } },
          ]);
        },
      ],
    ] as const)
      it(`keeps a protection that a person has set ${way}`, async () => {
        await open('keep-all=1');
        await protect();
        await backUpElsewhere();
        await settle();
        const second = await backUp();
        await settle();
        assert.deepEqual(protectedVolumes(), [first, second]);
      });

    it('ends once a person has removed it', async () => {
      await open('keep-all=1');
      await backUpElsewhere();
      await settle();
      backupOf(first).isProtected = false;
      await backUp();
      await settle();
      assert.deepEqual([protectedVolumes(), alarm()?.severity], [[], 'warning']);
    });

    it('cannot be used to remove any other protection', async () => {
      await open('keep-all=1');
      const second = await backUp();
      for (const volid of [first, second]) backupOf(volid).isProtected = true;
      const options = { storage: 'nas', backup: first, successor: second };
      const { results } = await operate(site, [{ verb: 'protect_backups', vmid: 300, options }]);
      assert.deepEqual([results[0]?.reason, protectedVolumes()], ['protection_kept', [first, second]]);
    });

    it('is replaced by an alarm about the own guest while writes are off', async () => {
      await open('keep-all=1', (each) => each.start());
      await backUpElsewhere();
      await settle();
      assert.match(alarm()?.summary ?? '', /wiki/);
    });
  });
});
