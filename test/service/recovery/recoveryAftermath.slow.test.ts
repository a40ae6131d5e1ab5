import assert from 'node:assert/strict';
import { guestRecoveryMessages } from '../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import type { Attention } from '../../../src/contract/alarms/attentionRoutes.ts';
import type { Originals, RecoveryPlan } from '../../../src/contract/operate/recovery.ts';
import { bootOffCommand } from '../../../src/domain/backups/guestCommands.ts';
import { countGuestStates } from '../../../src/domain/effective/effectiveState.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { backupServer, local, localZfs, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { attachBackups, reinstall } from '../../../src/simulator/world/disasters.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../support/alarmLifecycle/siteOptions.ts';
import { putDisk, putGuest } from '../../support/putGuest.ts';
import {
  planFor,
  recover,
  retire,
  returnReadOnly,
  setPower,
  watchSite,
} from '../../support/recovery/recover.ts';

const inPlace = { source: 'sim', target: 'sim' };

describe('what a recovery leaves behind', function () {
  this.timeout(300_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function open(options: SiteOptions, prepare?: () => unknown): Promise<void> {
    site = new Site({ nodes: 1, guests: 2, ha: 0, storage: 'local-zfs', ...options });
    await prepare?.();
    await watchSite(site);
  }
  async function loseHost(): Promise<void> {
    await site.run(60_000);
    reinstall(site.actualState);
    await site.run(90_000);
  }
  const alarmOf = (kind: string) => site.aggregator.alarms.all().find((alarm) => alarm.kind === kind);
  const countWith = ({ guests }: RecoveryPlan, code: string) =>
    guests.filter(({ findings }) => findings.some((found) => found.code === code)).length;

  it('counts an original as down only until its copy runs, and offers to keep it off', async () => {
    await open({ nodes: 3, guests: 3 });
    const counts = () => {
      const { alarms } = site.aggregator;
      const { down, unknown } = countGuestStates(alarms.model, alarms.entries()[0]?.id ?? '');
      return [down, unknown, alarmOf('nodeLost')?.guests.length];
    };
    await setPower(site, false, ['sim-n02']);
    assert.deepEqual(counts(), [1, 0, 1]);
    await recover(site, { ...inPlace, source_node: 'sim-n02' });
    await site.run(60_000);
    assert.deepEqual(counts(), [0, 0, 0]);
    const [remedy] = alarmOf('nodeLost')?.remedies ?? [];
    assert.equal(remedy?.node, 'sim-n01');
    assert.match(remedy?.command ?? '', /onboot.*sim-n02\/qemu-server\/101\.conf$/);
    await site.start();
    await site.run(30_000);
    assert.deepEqual(counts(), [0, 0, 0]);
    await returnReadOnly(site, ['sim-n02'], 200_000);
    assert.ok(alarmOf('originalReturned'));
  });

  describe('an original that has returned', () => {
    const remedies = () =>
      ((alarmOf('originalReturned') ?? assert.fail('no alarm')).remedies ?? []).map(
        ({ command }) => command?.split(' --')[0],
      );
    beforeEach(async () => {
      await open({ nodes: 3, guests: 3 });
      await setPower(site, false, ['sim-n02']);
      await recover(site, { ...inPlace, source_node: 'sim-n02', guests: [{ vmid: 101, node: 'sim-n03' }] });
      await returnReadOnly(site, ['sim-n02'], 200_000);
    });

    it('keeps running while the node of its copy is offline, and can be retired afterward', async () => {
      await setPower(site, false, ['sim-n03'], 120_000);
      assert.deepEqual(remedies(), []);
      const found = await site.request<Originals>('GET', '/operate/clusters/sim/originals');
      assert.deepEqual(
        [found.summary, found.unchecked_count, found.originals[0]?.actions],
        [guestRecoveryMessages.unknownCopyCount({ count: 1 }), 1, []],
      );
      await setPower(site, true, ['sim-n03'], 200_000);
      assert.deepEqual(remedies(), ['proxbox retire-originals']);
      await retire(site);
      await site.run(90_000);
      assert.equal(alarmOf('originalReturned'), undefined);
    });

    it('is not resolved while its copy waits to start after a reset of its node', async () => {
      const { vmid } = site.guests.find(({ vmid }) => vmid > 102) ?? assert.fail();
      site.guest(vmid).config.delete('onboot');
      site.guest(vmid).onboot = false;
      await setPower(site, false, ['sim-n03'], 60_000);
      await setPower(site, true, ['sim-n03'], 200_000);
      assert.deepEqual(remedies(), []);
      const sent = site.sent.filter(({ incident }) => incident.alarm.kind === 'originalReturned');
      assert.deepEqual(
        sent.map(({ change }) => change),
        ['started'],
      );
      await site.run(300_000);
      assert.equal(alarmOf('originalReturned'), undefined);
    });

    it('has the command that keeps it off as its remedy if its node fails again', async () => {
      await setPower(site, false, ['sim-n02'], 120_000);
      assert.deepEqual(remedies(), [bootOffCommand([{ kind: 'qemu', vmid: 101 }], 'sim-n02')]);
    });
  });

  it('lets an original run after a failback, although the spare host is off', async () => {
    await open({ guests: 1 }, () => {
      site.addSpare({ nodes: 1, guests: 0 });
      attachBackups(site.spare.actualState, site.actualState, 'pbs');
    });
    await setPower(site, false);
    await recover(site, { source: 'sim', target: 'spare' });
    await returnReadOnly(site, site.nodes, 200_000);
    assert.ok(alarmOf('originalReturned'));
    await site.spare.operatorApi.write('POST', '/nodes/spare-n01/qemu/100/status/stop', {});
    await site.run(60_000);
    site.spare.command((world, nowMs) => world.setNodePower('spare-n01', false, nowMs));
    await site.run(90_000);
    assert.equal(alarmOf('originalReturned'), undefined);
    await site.start();
    await site.run(90_000);
    assert.equal(alarmOf('originalReturned'), undefined);
  });

  for (const isFirewallEnabled of [true, false])
    it(`${isFirewallEnabled ? 'warns' : 'is quiet'} if the firewall was ${isFirewallEnabled ? 'on' : 'off'}`, async () => {
      await open({}, () => Object.assign(site.actualState, { isFirewallEnabled }));
      await loseHost();
      const plan = await planFor(site, inPlace);
      assert.equal(countWith(plan, 'firewall_off'), isFirewallEnabled ? 2 : 0);
      assert.doesNotMatch(plan.warnings.join(), /firewall/);
      site.actualState.isFirewallEnabled = true;
      assert.equal(countWith(await planFor(site, inPlace), 'firewall_off'), 0);
    });

  it('leaves a guest off while its firewall is off, unless the choices start it', async () => {
    await open({}, () => Object.assign(site.actualState, { isFirewallEnabled: true }));
    await loseHost();
    const areRunning = () => [100, 101].map((vmid) => site.guest(vmid).startedAtMs !== null);
    const run = await recover(site, { ...inPlace, guests: [{ vmid: 101, start: true }] });
    assert.deepEqual([...areRunning(), site.guest(100).onboot], [false, true, false]);
    assert.match(run.guests.find(({ vmid }) => vmid === 100)?.messages.join() ?? '', /cluster\.fw/);
    site.actualState.isFirewallEnabled = true;
    await recover(site, inPlace);
    assert.deepEqual(areRunning(), [true, true]);
  });

  it('warns of the firewall from backups alone, and with the command for surviving disks', async () => {
    await open({ guests: 1, storage: 'nas' }, () => reinstall(site.actualState));
    const plan = await planFor(site, { ...inPlace, from_storage: 'pbs' });
    assert.match(plan.warnings.join(), /cluster\.fw/);
    assert.match(plan.guests[0]?.findings[0]?.message ?? '', /extractconfig.*100\.fw/);
  });

  it('remembers that a former job kept everything because of its node', async () => {
    await open({ guests: 1 }, () => {
      Object.assign(site.actualState.backupJobs[0] ?? {}, { retention: 'keep-last=3' });
      for (const node of site.actualState.nodes.values()) node.backupRemove = 0;
    });
    await loseHost();
    assert.match((await planFor(site, inPlace)).former_jobs.join(), /keep-all=1/);
  });

  describe('a former backup job', () => {
    const jobsOf = async ({ operatorApi }: Site['spare']) =>
      (await pveApi.backupJobs.readAll(operatorApi)).map((job) => [
        job.storage,
        job.schedule,
        job['prune-backups'],
        job.all,
        job.exclude,
      ]);
    beforeEach(async () => {
      await open(
        { guests: 3, spec: { storages: [local, localZfs, { ...nfs, content: 'backup' }, backupServer] } },
        () =>
          Object.assign(site.actualState.backupJobs[0] ?? {}, {
            schedule: '03:30',
            retention: 'keep-last=3',
            excludedVmids: [102],
          }),
      );
      await loseHost();
    });

    it('is only offered by default', async () => {
      assert.match((await planFor(site, inPlace)).former_jobs.join(), /03:30.*keep-last=3/);
      await recover(site, inPlace);
      assert.deepEqual(await jobsOf(site), [['pbs', '02:00', 'keep-all=1', false, null]]);
    });

    it('leaves its retention to a request where old backups exist, also those of a guest that is still lost', async () => {
      const result = await recover(site, { ...inPlace, former_jobs: true, only: [100, 102] });
      assert.equal(result.state, 'succeeded');
      assert.deepEqual(await jobsOf(site), [['pbs', '03:30', 'keep-all=1', true, '102']]);
      assert.match(result.guests[0]?.messages.join() ?? '', /keep-last=3/);
    });

    it('gets its retention on a storage without backups', async () => {
      const result = await recover(site, { ...inPlace, former_jobs: true, backup_storage: 'nas' });
      assert.equal(result.state, 'succeeded', JSON.stringify(result));
      assert.deepEqual(await jobsOf(site), [['nas', '03:30', 'keep-last=3', true, '102']]);
    });
  });

  for (const [settings, retention] of [
    [{ maxfiles: '9' }, 'keep-last=9'],
    [{ maxfiles: '0' }, 'keep-all=1'],
    [{ remove: '0' }, 'keep-all=1'],
    [{}, 'keep-last=2'],
  ] as const)
    it(`puts back a former job with ${JSON.stringify(settings)} as ${retention}`, async () => {
      const storages = [local, localZfs, { ...nfs, content: 'backup' }, backupServer];
      await open({ guests: 1, spec: { storages } }, () => {
        const { backupJobs, volumes } = site.actualState;
        Object.assign(backupJobs[0] ?? {}, { settings });
        Object.assign(volumes.storage('pbs')?.configuration ?? assert.fail(), {
          'prune-backups': 'keep-last=2',
        });
      });
      await loseHost();
      await recover(site, { ...inPlace, former_jobs: true, backup_storage: 'nas' });
      assert.partialDeepStrictEqual(site.actualState.backupJobs, [{ retention }]);
    });

  it("prefers a storage's own former job to one that has to move there", async () => {
    await open({ guests: 1 }, () => {
      const { backupJobs } = site.actualState;
      const [own] = backupJobs;
      assert.ok(own);
      Object.assign(own, { schedule: '03:30' });
      backupJobs.unshift({ ...own, id: 'a-local', storage: 'local', schedule: '05:00' });
    });
    await loseHost();
    const choices = { ...inPlace, former_jobs: true };
    assert.equal(countWith(await planFor(site, choices), 'job_merged'), 1);
    await recover(site, choices);
    assert.deepEqual(
      site.actualState.backupJobs.map(({ storage, schedule }) => [storage, schedule]),
      [['pbs', '03:30']],
    );
  });

  it("backs up to the chosen storage of the old backups if the target's own job uses it", async () => {
    await open({ guests: 1 }, () => {
      site.addSpare({ nodes: 1, guests: 0 });
      attachBackups(site.spare.actualState, site.actualState, 'pbs');
      Object.assign(site.spare.actualState.backupJobs[0] ?? {}, { storage: 'old-pbs', vmids: [500] });
    });
    await setPower(site, false);
    const { state } = await recover(site, { source: 'sim', target: 'spare', backup_storage: 'old-pbs' });
    assert.deepEqual([state, site.spare.actualState.backupJobs.length], ['succeeded', 2]);
  });

  it('finds a surviving disk although a new guest has its VMID', async () => {
    await open({ guests: 1, storage: 'nas' });
    await loseHost();
    putGuest(site.actualState, { vmid: 100, node: 'sim-n01', type: 'lxc', storage: 'local' });
    await site.run(30_000);
    assert.equal(countWith(await planFor(site, inPlace), 'disks_survive'), 1);
  });

  it('reports disks under another VMID, unless that is deliberate, and renames no shared one', async () => {
    await open({ guests: 7, storage: 'nas' }, () => {
      const volumeOf = (owner: number) => putDisk(site.actualState, owner, 'nas').volid;
      const orphan = volumeOf(151);
      const owned = volumeOf(103);
      const volumes = [volumeOf(150), orphan, orphan, owned, owned, volumeOf(9999), 'san:0.0.1.scsi-3600'];
      for (const [index, volume] of volumes.entries()) site.guest(100 + index).config.set('scsi1', volume);
    });
    const { items } = await site.request<Attention>('GET', '/fleet/attention');
    assert.deepEqual(
      items
        .filter(({ kind }) => kind === 'misnamedDisks')
        .map(({ vmids, remedies }) => [...vmids, remedies?.[0]?.type]),
      [
        [100, 'command'],
        [101, 'operation'],
        [102, 'operation'],
      ],
    );
  });

  it('predicts no restart from a replica that lacks a disk under another VMID', async () => {
    const replications = [
      { guest: 100, target: 'sim-n02' },
      { guest: 100, target: 'sim-n03' },
    ];
    await open({ nodes: 3, guests: 1, ha: 1, replications }, () =>
      site
        .guest(100)
        .config.set('scsi1', putDisk(site.actualState, 150, 'local-zfs', { node: 'sim-n01' }).volid),
    );
    await site.run(120_000);
    const { body } = await site.send('POST', '/fleet/what-if', { cluster: 'sim', nodes: ['sim-n01'] });
    assert.match(body, /"fate":"fails"/);
    assert.ok(alarmOf('noFailureTolerance'));
  });
});
