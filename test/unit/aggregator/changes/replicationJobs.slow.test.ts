import assert from 'node:assert/strict';
import { routePath } from '../../../../src/contract/http/routeDefinition.ts';
import type { ApprovalRequest } from '../../../../src/contract/intent/approvalRequest.ts';
import type { Preview } from '../../../../src/contract/operate/consequences.ts';
import type { DrainPlan } from '../../../../src/contract/operate/drain.ts';
import { operationRoutes } from '../../../../src/contract/operate/operationRoutes.ts';
import { describeRemedies } from '../../../../src/domain/alarms/remedies.ts';
import { replicateButton } from '../../../../src/domain/fixes/replicationFix.ts';
import { commonBaseError } from '../../../../src/simulator/world/replication.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import {
  approveDeletion,
  executeDeletion,
  finishDeletion,
  listReclaimable,
  requestsPath,
} from '../../../support/alarmLifecycle/freeSpace.ts';
import { beginRun, finishRun, operate } from '../../../support/alarmLifecycle/operate.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import {
  command,
  migrate,
  minuteMs,
  powerOff,
  powerOn,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../support/alarmSimulation/simulatedCluster.ts';
import { putDisk } from '../../../support/putGuest.ts';
import { checkStep } from '../../../support/refusals/attempts.ts';
import { failRead } from '../../../support/refusals/withholdings.ts';

const vmid = 101;
const source = 'sim-n02';
const target = 'sim-n03';

describe('the operations on replication jobs', () => {
  let site: Site;
  afterEach(() => site.dispose());

  async function open(options: SiteOptions = {}): Promise<void> {
    site = new Site({ storage: 'local-zfs', ...options });
    Object.assign(site.node(1), { wakeOnLanMac: '02:00:00:00:00:02' });
    await site.start();
    await site.run(minuteMs);
    await enableWrites(site);
  }
  const openWithJob = () => open({ replications: [{ guest: vmid, target }] });
  const jobs = () => site.actualState.replications;
  const job = () => jobs()[0] ?? assert.fail('no job');
  const volumesOn = (node: string) =>
    site.actualState.volumes
      .listByGuest(vmid)
      .filter((volume) => volume.node === node && volume.storage === 'local-zfs');
  const step = (verb: string, options: object = {}) => ({ verb, vmid, options: { target, ...options } });
  async function run(verb: string, options: object = {}) {
    const { results } = await operate(site, [step(verb, options)]);
    return results[0] ?? assert.fail('no result');
  }
  async function succeed(verb: string, options: object = {}): Promise<void> {
    const { status, message } = await run(verb, options);
    assert.equal(status, 'succeeded', message ?? '');
  }
  /** Returns the code of a refusal, and checks that no job and no replica has changed. */
  async function refusalOf(verb: string, options: object = {}): Promise<string | null | undefined> {
    const state = () =>
      JSON.stringify([
        jobs().map(({ removal, isDisabled, settings }) => [removal, isDisabled, settings]),
        volumesOn(target),
      ]);
    const before = state();
    const { status, reason } = await run(verb, options);
    assert.notEqual(status, 'succeeded');
    assert.equal(state(), before);
    return reason;
  }

  it('give way to a command for root if the token lacks the privilege', async () => {
    await openWithJob();
    site.setPermissions([
      { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'VM.PowerMgmt'] },
    ]);
    await site.refresh();
    await site.run(minuteMs);
    const { model } = site.aggregator.alarms;
    const id = `guest:self.${clusterKey}/${vmid}`;
    const [remedy] = describeRemedies(model.entryOf(id) ?? assert.fail(), [
      replicateButton(model, id, 'sim-n01'),
    ]);
    assert.partialDeepStrictEqual(remedy, {
      type: 'rootCommand',
      verb: null,
      command: 'proxbox replicate --cluster sim 101 --target sim-n01 --as-root',
    });
    assert.match((await run('remove_replication')).message ?? '', /proxbox remove-replication.*--as-root/);
  });

  describe('replicate', () => {
    for (const release of ['8.4', '9.2'] as const)
      it(`succeeds once the replica exists on ${release}, and changes nothing when repeated`, async () => {
        await open({ release });
        await succeed('replicate', { schedule: '*/5' });
        assert.equal(volumesOn(target).length, volumesOn(source).length);
        assert.equal(job().settings?.schedule, '*/5');
        await run('replicate', { schedule: '*/5' });
        assert.equal(jobs().length, 1);
      });

    it('is suggested for a guest without HA only if its disks are on ZFS', async () => {
      const suggestion = async () => {
        const body = {
          cluster: clusterKey,
          steps: [{ verb: 'add_to_ha', vmid, options: {} }],
          failed_nodes: [source],
        };
        const { consequences } = await site.request<Preview>('POST', operationRoutes.preview.path, body);
        return consequences.find(({ topic }) => topic === 'failover')?.replica_target;
      };
      await open({ storage: 'local-lvm' });
      assert.equal(await suggestion(), undefined);
      await site.dispose();
      await open();
      await succeed('replicate', { target: (await suggestion()) ?? assert.fail('no suggestion') });
      await site.run(minuteMs);
      assert.equal(await suggestion(), undefined);
    });

    for (const owner of [vmid, 150])
      it(`counts a disk that is named after VMID ${owner} only if Proxmox copies it`, async () => {
        await open();
        const { volid } = putDisk(site.actualState, owner, 'local-zfs', { node: source });
        site.guest(vmid).config.set('scsi5', `${volid},size=1G`);
        const { warnings = [] } = await checkStep(step('replicate'))(site);
        const { message } = await run('replicate');
        await succeed('repair_replication');
        await succeed('replicate', { target: 'sim-n01' });
        await site.refresh();
        await site.run(minuteMs);
        const steps = [{ verb: 'add_to_ha', vmid, options: {} }];
        const { consequences } = await site.request<Preview>('POST', operationRoutes.preview.path, {
          cluster: clusterKey,
          steps,
        });
        await operate(site, steps);
        await site.run(2 * minuteMs);
        const isOmitted = [
          site.actualState.volumes.find(target, volid) === undefined,
          message?.includes('scsi5'),
          warnings.some((text) => text.includes('scsi5')),
          consequences.some(({ topic, verdict }) => topic === 'failover' && verdict === 'warning'),
          site.aggregator.alarms.all().some((alarm) => JSON.stringify(alarm).includes('replicate=0')),
        ];
        assert.deepEqual(isOmitted, Array(5).fill(owner !== vmid), JSON.stringify([isOmitted, consequences]));
      });

    it('fails with the cause if the first sync fails', async () => {
      await open();
      const read = beginRun(site, [step('replicate')]);
      await read();
      while (jobs().length === 0) await site.clock.advance(100);
      job().fault = 'cannot receive new filesystem stream: out of space';
      const [result] = (await finishRun(site, read)).results;
      assert.equal(result?.status, 'failed');
      assert.match(result?.message ?? '', /out of space/);
    });

    it('refuses a target that is offline, unknown or the own node', async () => {
      await open();
      await perform(site, [powerOff(2), wait(minuteMs)]);
      assert.equal(await refusalOf('replicate'), 'target_offline');
      assert.equal(await refusalOf('replicate', { target: 'other' }), 'target_unknown');
      assert.equal(await refusalOf('replicate', { target: source }), 'target_is_source');
    });

    it('refuses a guest whose disks are not on ZFS', async () => {
      await open({ storage: 'local-lvm' });
      assert.equal(await refusalOf('replicate'), 'disk_not_replicable');
    });

    it('keeps the volumes that an earlier job has left on the target', async () => {
      await openWithJob();
      jobs().splice(0);
      assert.equal(await refusalOf('replicate'), 'replica_exists');
    });
  });

  it('changes only the named setting of a job', async () => {
    await openWithJob();
    job().settings = { schedule: '*/15', rate: '10', comment: 'kept' };
    await succeed('schedule_replication', { schedule: '*/30' });
    await succeed('disable_replication');
    assert.deepEqual(
      [job().settings, job().isDisabled],
      [{ schedule: '*/30', rate: '10', comment: 'kept' }, true],
    );
    assert.equal(await refusalOf('sync_replication'), 'job_disabled');
    await succeed('enable_replication');
    assert.equal(job().isDisabled, false);
  });

  it('runs a job now, and shows its log', async () => {
    await openWithJob();
    const before = job().lastSync;
    await succeed('sync_replication');
    assert.ok(job().lastSync > before);
    const url = `/operate/clusters/${clusterKey}/guests/${vmid}/replication`;
    const { lines } = await site.request<{ lines: string[] }>('GET', `${url}/${target}/log`);
    assert.deepEqual(lines, job().logs?.[source]);
    assert.equal((await site.send('GET', `${url}/sim-n01/log`)).statusCode, 404);
  });

  it('reports a scheduler that does not run the job', async () => {
    await openWithJob();
    job().isStalled = true;
    assert.match((await run('sync_replication')).message ?? '', /pvescheduler/);
  });

  it('removes a job with its replica, and keeps the original', async () => {
    await openWithJob();
    const originals = volumesOn(source);
    await succeed('remove_replication');
    assert.deepEqual([jobs(), volumesOn(target), volumesOn(source)], [[], [], originals]);
  });

  it('repairs a job without a common snapshot, and keeps its settings', async () => {
    await open({ release: '9.3', replications: [{ guest: vmid, target }] });
    const settings = { schedule: '*/30', rate: '10', comment: 'kept', 'skip-freeze-fs': '1' };
    job().settings = settings;
    for (const volume of volumesOn(target))
      site.actualState.volumes.put({ ...volume, ctime: volume.ctime - 1 });
    assert.equal((await run('sync_replication')).status, 'failed');
    await succeed('repair_replication');
    assert.deepEqual([job().settings, job().failCount], [settings, 0]);
    assert.equal(commonBaseError(site.actualState, job(), site.guest(vmid)), null);
  });

  describe('a repair that a restart interrupts', () => {
    const settings = { schedule: '*/30', rate: '10', comment: 'kept' };
    const isMarked = () => jobs()[0]?.removal !== undefined;

    async function interrupt(phases: readonly (() => boolean)[], meanwhile?: () => unknown) {
      await openWithJob();
      job().settings = settings;
      const read = beginRun(site, [step('repair_replication')]);
      const { run_uuid: uuid } = await read();
      for (const isReached of phases) while (!isReached()) await site.clock.advance(250);
      await meanwhile?.();
      await site.start();
      return (await finishRun(site, () => site.request('GET', `/intent/runs/${uuid}`))).results[0];
    }

    for (const [phase, phases] of [
      ['removal', [isMarked]],
      ['full sync', [isMarked, () => jobs().length === 1 && !isMarked()]],
    ] as const)
      it(`is finished from its ${phase}`, async () => {
        const result = await interrupt(phases);
        assert.equal(result?.status, 'succeeded', result?.message ?? '');
        assert.deepEqual([jobs().length, job().settings], [1, settings]);
        assert.equal(volumesOn(target).length, volumesOn(source).length);
      });

    for (const [cause, change] of Object.entries({
      'its key has lost the permission': () => {
        site.config.apiKeys = [{ key: site.apiKey, roles: ['operator'] }];
      },
      'the target has volumes of the guest': () => {
        job().hasLostTargetSnapshots = true;
      },
    }))
      it(`creates no job if ${cause}`, async () => {
        assert.deepEqual([(await interrupt([isMarked], change))?.status, jobs()], ['failed', []]);
      });
  });

  for (const [verb, jobCount] of [
    ['remove_replication', 0],
    ['repair_replication', 1],
  ] as const)
    it(`names the volume that Proxmox keeps in ${verb}`, async () => {
      await openWithJob();
      job().hasLostTargetSnapshots = true;
      const { status, message } = await run(verb);
      assert.deepEqual([status, jobs().length], ['failed', jobCount]);
      assert.ok(message?.includes(volumesOn(target)[0]?.volid ?? assert.fail('no leftover')));
    });

  it('keeps a replica that is the only copy', async () => {
    await openWithJob();
    for (const volume of volumesOn(source)) site.actualState.volumes.free(volume);
    assert.equal(await refusalOf('remove_replication'), 'approval_required');
    assert.equal(await refusalOf('repair_replication'), 'approval_required');
  });

  it('keeps the replica of a disk that was deleted since the last sync', async () => {
    await openWithJob();
    putDisk(site.actualState, vmid, 'local-zfs', { node: target });
    assert.equal(await refusalOf('remove_replication'), 'approval_required');
  });

  it('refuses the migration with which Proxmox deletes the replica of a disabled job', async () => {
    await openWithJob();
    job().isDisabled = true;
    const { volid } = putDisk(site.actualState, vmid, 'local-zfs', { node: target });
    assert.equal(await refusalOf('migrate'), 'approval_required');
    await perform(site, migrate(vmid, 2));
    assert.equal(site.actualState.volumes.find(target, volid), undefined);
  });

  it('plans the rest of a drain if a disabled job cannot be read', async () => {
    await openWithJob();
    job().isDisabled = true;
    await perform(site, failRead('replicationStates'));
    const path = routePath(operationRoutes.drainPlan.path, { cluster: clusterKey, node: source });
    const { steps } = await site.request<DrainPlan>('GET', path);
    assert.deepEqual(steps.map((each) => [each.vmid, each.target !== null]).sort(), [
      [vmid, false],
      [104, true],
    ]);
  });

  it('syncs again once the volume that a repair has left is deleted', async () => {
    await openWithJob();
    const offered = () => listReclaimable(site, 'local-zfs', target);
    assert.deepEqual((await offered()).volumes, []);
    job().hasLostTargetSnapshots = true;
    await run('repair_replication');
    await executeDeletion(site, await approveDeletion(site, await offered()));
    await succeed('sync_replication');
  });

  it('refuses an invalid schedule before any call', async () => {
    await openWithJob();
    assert.equal(await refusalOf('schedule_replication', { schedule: 'every day' }), 'invalid_schedule');
    assert.equal(
      await refusalOf('replicate', { target: 'sim-n01', schedule: 'every day' }),
      'invalid_schedule',
    );
  });

  it('keeps a replica that a guest on its node has attached', async () => {
    await openWithJob();
    site.guest(102).config.set('scsi5', volumesOn(target)[0]?.volid ?? '');
    assert.equal(await refusalOf('remove_replication'), 'volume_in_use');
  });

  describe('an approved request for a replica that may be newer', () => {
    const settings = { schedule: '*/30', rate: '10', comment: 'kept' };

    async function approve(action: string) {
      await openWithJob();
      Object.assign(job(), { settings, lastSync: 0, isDisabled: true });
      await site.request('PATCH', '/intent/settings', {
        intent_apply_authorization_self_approve_allowed: true,
      });
      const subject = { action, vmid, node: source, kind: 'qemu' };
      const request = await site.request<ApprovalRequest>('POST', requestsPath, {
        ...subject,
        target,
        cluster: clusterKey,
      });
      const execute = () => site.send('POST', `${requestsPath}/${request.id}/execute`, subject);
      assert.equal((await execute()).statusCode, 409);
      await site.request('POST', `${requestsPath}/${request.id}/approve`, subject);
      return { execute, finish: () => finishDeletion(site, request) };
    }

    it('removes the job with its replica', async () => {
      const { execute, finish } = await approve('remove_replication');
      await execute();
      assert.deepEqual([(await finish()).outcome, jobs(), volumesOn(target)], ['done', [], []]);
      assert.notDeepEqual(volumesOn(source), []);
    });

    it('repairs the job with its settings, and waits for the sync', async () => {
      const { execute, finish } = await approve('repair_replication');
      await execute();
      assert.deepEqual(
        [(await finish()).outcome, job().settings, job().lastSync > 0],
        ['done', settings, true],
      );
    });

    it('finishes a repair after a restart', async () => {
      const { execute, finish } = await approve('repair_replication');
      await execute();
      await Promise.all([site.start(), site.clock.advance(10_000)]);
      assert.deepEqual([(await finish()).outcome, job().settings], ['done', settings]);
    });

    it('creates no job after a restart if the target has volumes of the guest', async () => {
      const { execute, finish } = await approve('repair_replication');
      await execute();
      job().hasLostTargetSnapshots = true;
      await Promise.all([site.start(), site.clock.advance(10_000)]);
      assert.deepEqual([(await finish()).state, jobs()], ['failed', []]);
    });

    it('is refused once the replica has become the only copy', async () => {
      const { execute } = await approve('remove_replication');
      for (const volume of volumesOn(source)) site.actualState.volumes.free(volume);
      assert.match((await execute()).body, /replica_changed/);
      assert.equal(job().removal, undefined);
    });
  });

  it('keeps the newer data that a failover has left behind, unless told to overwrite it', async () => {
    await open({ nodes: 2, guests: 2, ha: 2, replications: [{ guest: vmid, target: 'sim-n01' }] });
    await perform(site, [
      command((world, nowMs) => world.setQdevice('connected', nowMs)),
      powerOff(1),
      wait(4 * minuteMs),
    ]);
    const formerNode = { target: source };
    const offered = () =>
      site.aggregator.alarms
        .all()
        .find(({ kind }) => kind === 'nodeLost')
        ?.remedies?.flatMap(({ verb }) => verb ?? []);
    assert.deepEqual(offered(), ['disable_replication']);
    await succeed('disable_replication', formerNode);
    await site.run(minuteMs);
    assert.deepEqual(offered(), ['wake_node']);
    await perform(site, [powerOn(1), wait(3 * minuteMs)]);
    const newer = JSON.stringify(volumesOn(source));
    assert.equal(await refusalOf('remove_replication', formerNode), 'approval_required');
    assert.equal(await refusalOf('enable_replication', formerNode), 'replica_may_be_newer');
    assert.equal(JSON.stringify(volumesOn(source)), newer);
    await succeed('enable_replication', { ...formerNode, newer_data: 'overwrite' });
  });
});
