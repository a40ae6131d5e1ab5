import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { guestRecoveryMessages } from '../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import { hasCopySettings } from '../../../src/aggregator/collect/testCopies/copyMark.ts';
import { routes } from '../../../src/contract/fleet/routes.ts';
import { routePath } from '../../../src/contract/http/routeDefinition.ts';
import type { GuestCoverage } from '../../../src/contract/model/storage/backupCoverage.ts';
import type { DataLoss } from '../../../src/contract/model/storage/dataLoss.ts';
import type { Originals, RecoveryPlan, RecoveryProgress } from '../../../src/contract/operate/recovery.ts';
import type { RestorePreview } from '../../../src/contract/operate/restore.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { selectionOfJob } from '../../../src/pve/backupSelection.ts';
import { type PveParams, sendDestroy } from '../../../src/pve/pveClient.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { backupServer, local, localZfs, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { attachBackups, reinstall } from '../../../src/simulator/world/disasters.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import { toPlanFile } from '../../../src/ui/recovery/planFile.ts';
import { operate } from '../../support/alarmLifecycle/operate.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../support/alarmLifecycle/siteOptions.ts';
import { putDisk, putGuest } from '../../support/putGuest.ts';
import {
  enableAllWrites,
  finishRecovery,
  planFor,
  recover,
  retire,
  returnReadOnly,
  setPower,
  startPlan,
  watchSite,
} from '../../support/recovery/recover.ts';

const toSpare = { source: 'sim', target: 'spare' };
const inPlace = { source: 'sim', target: 'sim' };

describe('recovering many guests', function () {
  this.timeout(300_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function open(
    source: SiteOptions = {},
    spare: SiteOptions = {},
    prepare?: () => void,
  ): Promise<void> {
    site = new Site({ nodes: 1, guests: 4, ...source });
    site.addSpare({ nodes: 1, guests: 0, ...spare });
    prepare?.();
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    await watchSite(site);
  }
  const backUp = (vmid: number, ageDays = 0, changes = {}) =>
    storeBackup(site.actualState, {
      guest: { ...site.guest(vmid), ...changes },
      node: site.node(0).name,
      storage: 'pbs',
      startedMs: site.clock.now() - 60_000 - ageDays * 86_400_000,
      sizeBytes: 1024 ** 3,
      notes: null,
      isProtected: false,
    });
  const statusesOf = ({ guests }: RecoveryPlan | RecoveryProgress) =>
    guests.toSorted((a, b) => a.vmid - b.vmid).map(({ status }) => status);
  const guestOf = ({ guests }: RecoveryPlan, vmid: number) =>
    guests.find((guest) => guest.vmid === vmid) ?? assert.fail();
  const codesOf = (plan: RecoveryPlan, vmid: number) => guestOf(plan, vmid).findings.map(({ code }) => code);
  const refusalOf = async (body: object) =>
    JSON.parse(
      (await site.send('POST', '/operate/recoveries', { run_uuid: 'run', choices: toSpare, ...body })).body,
    ).reason;
  const hasAlarm = async () => (await site.send('GET', '/fleet/alarms')).body.includes('originalReturned');

  it('saves the guests without a client or a channel, and misses them although new guests have their VMIDs', async () => {
    site = new Site({ nodes: 1, guests: 2, storage: 'local-zfs' });
    site.config.notifications = undefined;
    site.isServer = true;
    await site.start();
    await site.clock.advance(180_000);
    reinstall(site.actualState);
    await site.clock.advance(180_000);
    const { config } = putGuest(site.actualState, {
      vmid: 100,
      node: site.node(0).name,
      storage: 'local-zfs',
    });
    // The simulator derives a MAC address from the VMID, but Proxmox generates a random one.
    config.set('net0', 'virtio=BC:24:11:AB:CD:EF,bridge=vmbr0');
    await site.clock.advance(60_000);
    assert.match((await site.send('GET', '/fleet/attention')).body, /guestsLost/);
    await enableAllWrites(site);
    assert.deepEqual(statusesOf(await planFor(site, inPlace)), ['ready', 'ready']);
  });

  it('stays reachable during a recovery in place, and counts the guests that already run', async () => {
    await open({ guests: 6, storage: 'local-zfs' });
    reinstall(site.actualState);
    await site.run(30_000);
    let progress = await startPlan(site, await planFor(site, inPlace));
    const counts = new Set<number>();
    while (progress.state === 'running') {
      const count = progress.guests.filter((guest) => guest.up_after_seconds !== null).length;
      counts.add(count);
      assert.ok(
        progress.summary.startsWith(guestRecoveryMessages.result({ count, total: 6, target: 'sim' })),
        progress.summary,
      );
      assert.equal(site.aggregator.collector.records('sim')?.clusters[0]?.freshness.error, null);
      await site.clock.advance(1_000);
      progress = await site.request('GET', `/operate/recoveries/${progress.run_uuid}`);
    }
    assert.ok(counts.size > 1);
  });

  it('does not report renamed guests as lost', async () => {
    await open({ guests: 2 });
    for (const { vmid } of site.guests)
      await site.operatorApi.write('PUT', `/nodes/sim-n01/qemu/${vmid}/config`, { name: `new-${vmid}` });
    await site.run(300_000);
    assert.doesNotMatch((await site.send('GET', '/fleet/attention')).body, /guestsLost/);
  });

  it('answers for a healthy source, and runs only once a person has confirmed its loss', async () => {
    await open();
    const plan = await planFor(site, toSpare);
    assert.deepEqual([plan.is_complete, statusesOf(plan)], [true, Array(4).fill('standby')]);
    assert.equal(await refusalOf({ confirmation: 'sim is off' }), 'nothing_to_recover');
    await setPower(site, false);
    assert.equal(await refusalOf({}), 'confirmation_required');
    assert.equal(await refusalOf({ confirmation: 'yes' }), 'confirmation_required');
    assert.equal(site.spare.guests.length, 0);
    assert.equal(await refusalOf({ confirmation: 'sim is off' }), undefined);
    assert.equal(await refusalOf({ confirmation: 'sim is off' }), undefined);
    assert.equal(await refusalOf({ confirmation: 'sim is off', run_uuid: 'other' }), 'recovery_running');
  });

  it('gives the commands for access, and does not take the backups of other guests with the same VMIDs', async () => {
    site = new Site({ nodes: 1, guests: 2 });
    site.addSpare({
      nodes: 1,
      spec: { guests: [{ vmid: 100, name: 'other', node: 'spare-n01', storage: 'nas' }] },
    });
    await watchSite(site);
    const plan = await planFor(site, toSpare);
    assert.deepEqual(statusesOf(plan), ['blocked', 'blocked']);
    assert.match(
      plan.attach.flatMap(({ commands }) => commands).join('\n'),
      /DatastoreReader.*pvesm add pbs old-pbs/s,
    );
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    const next = await planFor(site, toSpare);
    assert.deepEqual([next.attach, guestOf(next, 100).new_vmid, guestOf(next, 101).new_vmid], [[], 102, 101]);
  });

  it('starts in order despite a failure, and repeats only what is left', async () => {
    await open({}, {}, () => {
      for (const guest of site.guests) guest.config.set('startup', `order=${104 - guest.vmid},up=40`);
      Object.assign(backUp(102).backup ?? {}, { damage: 'data' });
    });
    await setPower(site, false);
    const first = await recover(site, toSpare);
    assert.deepEqual(
      [first.state, first.all_up_after_seconds, statusesOf(first)],
      ['partial', null, ['succeeded', 'succeeded', 'failed', 'succeeded']],
    );
    const startOf = (vmid: number) => site.spare.guest(vmid).startedAtMs ?? assert.fail();
    assert.ok(startOf(103) + 40_000 <= startOf(101) && startOf(101) + 40_000 <= startOf(100));
    const second = await recover(site, toSpare);
    assert.deepEqual(
      second.guests.map(({ vmid, status }) => [vmid, status]),
      [[102, 'succeeded']],
    );
  });

  it('puts back HA with its rules and a job that prunes nothing, and retires the originals that return', async () => {
    const rules = [
      { type: 'resource-affinity', rule: 'apart', resources: ['vm:100', 'vm:101'], affinity: 'negative' },
    ] as const;
    await open({ nodes: 3, ha: 2, rules }, { nodes: 3, spec: { hasBackupJob: false } }, () =>
      Object.assign(site.spare.storage('pbs').configuration, { namespace: 'spare' }),
    );
    await setPower(site, false);
    const result = await recover(site, toSpare);
    assert.equal(result.state, 'succeeded', JSON.stringify(result));
    const { store } = site.spare.actualState;
    assert.deepEqual(store.rules.get('apart')?.resources.toSorted(), ['vm:100', 'vm:101']);
    const jobs = await pveApi.backupJobs.readAll(site.spare.operatorApi);
    assert.deepEqual(
      jobs.map((job) => [job.storage, job['prune-backups'], selectionOfJob(job).vmids]),
      [['pbs', 'keep-all=1', [100, 101, 102, 103]]],
    );
    await site.run(60_000);
    const list = await site.request<DataLoss>('GET', routePath(routes.dataLoss.path, { cluster: 'sim' }));
    assert.deepEqual(
      list.guests.map(({ recoveredAs }) => recoveredAs?.cluster),
      Array(4).fill('spare'),
    );
    assert.equal(await hasAlarm(), false);

    await returnReadOnly(site);
    assert.equal(await hasAlarm(), true);
    assert.equal((await retire(site)).overall, 'succeeded');
    await site.run(90_000);
    assert.deepEqual(
      site.guests.map(({ status, onboot }) => [status, onboot]),
      Array(4).fill(['stopped', false]),
    );
    const [job] = await pveApi.backupJobs.readAll(site.operatorApi);
    assert.deepEqual(
      [site.actualState.store.resources.size, job && selectionOfJob(job).exclude, await hasAlarm()],
      [0, [100, 101, 102, 103], false],
    );
    assert.equal(
      (await operate(site, [{ verb: 'start', vmid: 102 }])).results[0]?.reason,
      'other_copy_active',
    );
  });

  it('says which steps of a retirement will fail', async () => {
    const key = 'key-of-an-administrator-0123456789';
    await open({ guests: 1 }, {}, () => site.config.apiKeys?.push({ key, roles: ['administrator'] }));
    await setPower(site, false);
    await recover(site, toSpare);
    await returnReadOnly(site);
    const failing = async (caller?: string) => {
      const { originals } = await site.request<Originals>(
        'GET',
        '/operate/clusters/sim/originals',
        undefined,
        caller,
      );
      return originals[0]?.actions.map((label) => label.includes('will fail'));
    };
    assert.deepEqual(await failing(), [false, false, false]);
    assert.deepEqual(await failing(key), [false, false, true]);
    site.responseEdits.set('backupJobs', (jobs) =>
      (jobs as object[]).map((job) => ({ ...job, dumpdir: '/mnt' })),
    );
    assert.deepEqual(await failing(), [false, false, true]);
  });

  it('does not ask to start or back up an original while its copy runs', async () => {
    await open({ guests: 2 }, {}, () => {
      site.guest(100).config.delete('onboot');
      site.guest(100).onboot = false;
    });
    await setPower(site, false);
    await recover(site, toSpare);
    await setPower(site, true, site.nodes, 300_000);
    await retire(site);
    await site.run(300_000);
    const kinds = () =>
      site.aggregator.alarms.all().flatMap(({ cluster, kind }) => (cluster === 'sim' ? kind : []));
    assert.doesNotMatch(kinds().join(), /guest|backup|original/i);
    const { guests } = await site.request<{ guests: GuestCoverage[] }>('GET', '/fleet/backups?cluster=sim');
    assert.deepEqual(
      guests.map(({ health }) => health),
      ['ok', 'ok'],
    );
    await site.spare.operatorApi.write('POST', '/nodes/spare-n01/qemu/100/status/stop', {});
    await site.run(180_000);
    assert.ok(kinds().includes('noBackupJob'));
  });

  it('waits longer for a target that is slow to reply, also after a restart', async () => {
    await open({ guests: 2 });
    await setPower(site, false);
    const endpoint = site.spare.endpoints[0] ?? assert.fail();
    const get = endpoint.get.bind(endpoint);
    endpoint.get = (path, timeoutMs = 0) =>
      path.startsWith('/cluster/nextid') && timeoutMs < 20_000
        ? Promise.reject(new HttpFailure('timeout', endpoint.endpoint, 'timeout'))
        : get(path);
    const started = await startPlan(site, await planFor(site, { ...toSpare, at_once: 1 }));
    await site.start();
    assert.deepEqual(statusesOf(await finishRecovery(site, started)), ['succeeded', 'succeeded']);
  });

  it('neither starts nor enables a copy whose original returns during the run', async () => {
    await open({ nodes: 3, ha: 1, guests: 1 }, { nodes: 3 });
    await setPower(site, false);
    const started = await startPlan(site, await planFor(site, toSpare));
    await site.request('POST', `/intent/runs/${started.run_uuid}/pause`);
    await setPower(site, true, site.nodes, 200_000);
    await site.request('POST', `/intent/runs/${started.run_uuid}/resume`);
    assert.equal((await finishRecovery(site, started)).state, 'failed');
    const { status, onboot } = site.spare.guest(100);
    assert.deepEqual([status, onboot, site.spare.actualState.store.resources.size], ['stopped', false, 0]);
    const { originals } = await site.request<Originals>('GET', '/operate/clusters/sim/originals');
    assert.deepEqual(
      originals.map(({ actions }) => actions),
      [[]],
    );
  });

  it('leaves the guests of a lost node to HA, or to their disks on shared storage', async () => {
    await open({ nodes: 3, guests: 6, ha: 2 });
    await setPower(site, false, ['sim-n02'], 40_000);
    const plan = await planFor(site, { ...inPlace, source_node: 'sim-n02' });
    assert.deepEqual([statusesOf(plan), codesOf(plan, 104)[0]], [['standby', 'blocked'], 'disks_survive']);
  });

  for (const [name, isDisabled, status, code] of [
    ['blocks a guest whose replica may have synced after its backup', false, 'blocked', 'disks_survive'],
    ['names a replica that is older than the backup', true, 'ready', 'disks_may_survive'],
  ] as const)
    it(name, async () => {
      await open(
        {
          nodes: 3,
          guests: 3,
          ha: 0,
          storage: 'local-zfs',
          replications: [{ guest: 101, target: 'sim-n03' }],
        },
        {},
        () => Object.assign(site.actualState.replications[0] ?? {}, { isDisabled }),
      );
      await setPower(site, false, ['sim-n02'], 20 * 60_000);
      // Stands for a backup from a time when the job's state was not being read.
      backUp(101);
      const plan = await planFor(site, { ...inPlace, source_node: 'sim-n02' });
      assert.equal(guestOf(plan, 101).status, status, JSON.stringify(plan.guests));
      assert.ok(codesOf(plan, 101).includes(code));
    });

  it('names the replica on the last of two nodes, with and without contact to it', async () => {
    await open({
      nodes: 2,
      guests: 2,
      ha: 0,
      storage: 'local-zfs',
      replications: [{ guest: 101, target: 'sim-n01' }],
    });
    await setPower(site, false, ['sim-n02'], 120_000);
    const plan = await planFor(site, { ...toSpare, source_node: 'sim-n02' });
    assert.equal(guestOf(plan, 101).status, 'blocked');
    assert.ok(codesOf(plan, 101).includes('disks_survive'));
    await setPower(site, false);
    const { status, findings } = guestOf(await planFor(site, toSpare), 101);
    assert.equal(status, 'ready');
    assert.ok(
      findings.some(({ code, message }) => code === 'disks_may_survive' && message.includes('sim-n01')),
    );
    await site.start();
    await site.run(60_000);
    assert.ok(codesOf(await planFor(site, toSpare), 101).includes('disks_may_survive'));
  });

  it('names the guests that fit nowhere or need root, and follows the choices that resolve that', async () => {
    await open({}, { spec: { nodes: [{ name: 'small', ip: '127.201.9.1', memoryGib: 16 }] } }, () => {
      site.guest(103).config.set('mp0', '/srv/media,mp=/media');
      site.guest(100).config.set('memory', '32768');
      backUp(103);
      backUp(100);
    });
    await setPower(site, false);
    const plan = await planFor(site, toSpare);
    assert.deepEqual(
      [plan.is_complete, codesOf(plan, 100)[0], codesOf(plan, 103)[0]],
      [false, 'memory_short', 'root_only'],
    );
    const [newest, earlier] = guestOf(plan, 100).backups;
    const single = await site.request<RestorePreview>('POST', '/operate/restore-preview', {
      cluster: 'spare',
      backup: newest?.volume,
    });
    assert.ok(single.findings.some(({ code }) => code === 'memory_short'));
    const guests = [
      { vmid: 100, backup: earlier?.volume, new_vmid: 101 },
      { vmid: 102, skip: true },
      { vmid: 103, skip_bind_mounts: true },
    ];
    assert.equal((await recover(site, { ...toSpare, guests })).state, 'succeeded');
    assert.deepEqual([site.spare.guest(101).name, site.spare.guests.length], [site.guest(100).name, 3]);
  });

  it('asks before it uses a stopped copy that it has not restored itself', async () => {
    await open({ guests: 1 });
    await setPower(site, false);
    const archive = guestOf(await planFor(site, toSpare), 100).backup ?? '';
    await site.spare.operatorApi.write('POST', '/nodes/spare-n01/qemu', { vmid: 500, archive });
    await site.run(180_000);
    assert.equal(codesOf(await planFor(site, toSpare), 100)[0], 'copy_exists');
    await recover(site, { ...toSpare, guests: [{ vmid: 100, use_existing: true }] });
    assert.deepEqual(
      site.spare.guests.map(({ vmid, status }) => [vmid, status]),
      [[500, 'running']],
    );
  });

  it('recovers a host of which nothing was saved from its backups', async () => {
    await open({ guests: 2, storage: 'local-zfs' }, {}, () => reinstall(site.actualState));
    assert.equal((await planFor(site, inPlace)).is_complete, false);
    await recover(site, { ...inPlace, from_storage: 'pbs' });
    assert.deepEqual(site.guests.map(({ vmid }) => vmid).sort(), [100, 101]);
  });

  it('reads nothing without a client or a channel if it is not a server', async () => {
    site = new Site({ nodes: 1, guests: 2, storage: 'local-zfs' });
    site.config.notifications = undefined;
    await site.start();
    await site.clock.advance(180_000);
    site.requests.length = 0;
    await site.clock.advance(180_000);
    assert.deepEqual(site.requests, []);
  });

  it('saves the guests without a client if a channel is configured', async () => {
    site = new Site({ nodes: 1, guests: 2, storage: 'local-zfs' });
    await site.start();
    await site.run(300_000);
    await reinstallHost();
    assert.deepEqual(statusesOf(await planFor(site, inPlace)), ['ready', 'ready']);
  });

  it('does not offer a guest that was deleted on purpose', async () => {
    await open({ guests: 1 });
    await operate(site, [{ verb: 'stop', vmid: 100 }]);
    await site.operatorApi[sendDestroy]('/nodes/sim-n01/qemu/100');
    await site.run(180_000);
    assert.deepEqual((await planFor(site, inPlace)).guests, []);
  });

  it('drills with disconnected copies beside the running originals, in their order and all up together', async () => {
    await open({}, {}, () => {
      for (const guest of site.guests) guest.config.set('startup', `order=${104 - guest.vmid},up=90`);
    });
    let starts: number[] = [];
    const started = await startPlan(site, await planFor(site, { ...toSpare, at_once: 1 }, true), true);
    const endpoint = site.spare.endpoints[0] ?? assert.fail();
    const write = endpoint.write.bind(endpoint);
    endpoint.write = (...call) => {
      if (runningCopies() === 4)
        starts = started.guests.map(({ new_vmid: vmid }) => site.spare.guest(vmid ?? 0).startedAtMs ?? 0);
      return write(...call);
    };
    const report = await finishRecovery(site, started);
    assert.deepEqual(
      report.guests.map(({ vmid }) => vmid),
      [103, 102, 101, 100],
    );
    assert.deepEqual(
      starts.map((atMs, index) => atMs - (starts[index - 1] ?? 0) >= 90_000),
      Array(4).fill(true),
    );
    assert.equal(report.state, 'succeeded', JSON.stringify(report));
    assert.ok((report.all_up_after_seconds ?? 0) > 270 && report.deletion_request_id !== null);
    assert.deepEqual(
      site.spare.guests.map(({ vmid, status, config }) => [
        status,
        hasCopySettings(vmid, Object.fromEntries(config)),
      ]),
      Array(4).fill(['stopped', true]),
    );
    assert.deepEqual(await site.store.restoreTests.list('spare'), []);
    assert.deepEqual(statusesOf(await planFor(site, toSpare)), Array(4).fill('standby'));
  });

  const runningCopies = () => site.spare.guests.filter(({ status }) => status === 'running').length;

  for (const interruption of ['restart', 'cancellation'])
    it(`stops the waiting copies of a drill after a ${interruption}, and requests their deletion`, async () => {
      await open({ guests: 2 }, {}, () => site.guest(100).config.set('startup', 'order=1,up=3000'));
      const started = await startPlan(site, await planFor(site, toSpare, true), true);
      await site.run(180_000);
      assert.equal(runningCopies(), 1);
      await (interruption === 'restart'
        ? site.start()
        : site.request('POST', `/intent/runs/${started.run_uuid}/cancel`));
      const report = await finishRecovery(site, started);
      const requests = await site.store.approvalRequests.listOpen();
      assert.deepEqual(
        [
          runningCopies(),
          report.all_up_after_seconds,
          requests.map(({ id, volumes }) => [id, volumes?.length]),
        ],
        [0, null, [[report.deletion_request_id, 2]]],
      );
    });

  it('keeps a copy that was changed after its own test, while the drill continued', async () => {
    await open({ guests: 3 }, {}, () => site.guest(100).config.set('startup', 'order=1,up=300'));
    const plan = await planFor(site, { ...toSpare, guests: [{ vmid: 102, start: false }] }, true);
    const started = await startPlan(site, plan, true);
    await site.run(180_000);
    const changed = guestOf(plan, 102).new_vmid;
    const { operatorApi, nodes } = site.spare;
    await operatorApi.write('PUT', `/nodes/${nodes[0]}/qemu/${changed}/config`, { name: 'in-use' });
    await finishRecovery(site, started);
    const [request] = await site.store.approvalRequests.listOpen();
    assert.deepEqual(
      request?.volumes?.map(({ vmid }) => vmid),
      [100, 101].map((vmid) => guestOf(plan, vmid).new_vmid),
    );
  });

  for (const isRestarted of [false, true])
    it(`keeps the copies that got a disk or a snapshot while they waited${isRestarted ? ', after a restart' : ''}`, async () => {
      await open({ guests: 3 }, { storage: 'local-zfs' }, () =>
        site.guest(100).config.set('startup', 'order=1,up=300'),
      );
      const plan = await planFor(site, toSpare, true);
      const started = await startPlan(site, plan, true);
      await site.run(180_000);
      const pathOf = (vmid: number) => `/nodes/spare-n01/qemu/${guestOf(plan, vmid).new_vmid}`;
      await site.spare.operatorApi.write('PUT', `${pathOf(100)}/config`, { scsi5: 'local-zfs:1' });
      await site.spare.operatorApi.write('POST', `${pathOf(101)}/snapshot`, { snapname: 'keep' });
      await site.run(30_000);
      if (isRestarted) await site.start();
      await finishRecovery(site, started);
      const [request] = await site.store.approvalRequests.listOpen();
      assert.deepEqual(
        request?.volumes?.map(({ vmid }) => vmid),
        [guestOf(plan, 102).new_vmid],
      );
    });

  it('leaves a guest out of a pool whose job would remove the backups of another job', async () => {
    const pools = { web: '' };
    const guests = [{ vmid: 100, name: 'web-1', node: 'sim-n01', storage: 'nas', pool: 'web' }];
    await open({ spec: { pools, guests } }, { spec: { pools } });
    const job = {
      id: 'short',
      pool: 'web',
      storage: 'pbs',
      schedule: '03:00',
      'prune-backups': 'keep-last=1',
    };
    await site.spare.operatorApi.write('POST', '/cluster/backup', job);
    await setPower(site, false);
    assert.ok(codesOf(await planFor(site, toSpare), 100).includes('setting_omitted'));
    const { run_uuid: id } = await recover(site, toSpare);
    assert.deepEqual(
      (await site.store.runs.find(id))?.items.filter(
        ({ op, status }) => op === 'set_pool' || status === 'failed',
      ),
      [],
    );
  });

  it('warns that a stopped original may be newer than its backup', async () => {
    await open({ guests: 1 });
    await stop(site, 100);
    assert.ok(codesOf(await planFor(site, toSpare), 100).includes('original_may_be_newer'));
  });

  it('puts guests back into the HA groups of Proxmox VE 8 that the target has', async () => {
    await open({ nodes: 3, guests: 2, ha: 2, release: '8.4' }, { nodes: 3, release: '8.4' });
    for (const [sid, group] of [
      ['vm:100', 'both'],
      ['vm:101', 'only-old'],
    ] as const) {
      await site.operatorApi.write('POST', '/cluster/ha/groups', { group, nodes: site.nodes.join() });
      await site.operatorApi.write('PUT', `/cluster/ha/resources/${sid}`, { group });
    }
    await site.spare.operatorApi.write('POST', '/cluster/ha/groups', {
      group: 'both',
      nodes: 'spare-n03:2,spare-n01',
    });
    await site.refresh();
    await site.run(120_000);
    await setPower(site, false);
    assert.deepEqual(statusesOf(await recover(site, toSpare)), ['succeeded', 'incomplete']);
    const { resources } = site.spare.actualState.store;
    assert.deepEqual([resources.size, resources.get('vm:100')?.group], [2, 'both']);
  });

  for (const [memoryGib, last] of [
    [16, 'ready'],
    [8, 'blocked'],
  ] as const)
    it(`leaves the last guest of an overcommitted host with 16 GiB ${last} after a reinstallation with ${memoryGib} GiB`, async () => {
      const node = { name: 'sim-n01', ip: '127.200.9.1', memoryGib: 16 };
      const guests = [100, 101, 102].map((vmid) => ({
        vmid,
        name: `app-${vmid}`,
        node: node.name,
        storage: 'local-zfs',
        memoryGib: 6,
        diskGib: 2_000,
      }));
      await open({ storage: 'local-zfs', spec: { nodes: [node], guests } });
      await setPower(site, false);
      Object.assign(site.node(0), { memoryBytes: memoryGib * 1024 ** 3 });
      await reinstallHost();
      const plan = await planFor(site, inPlace);
      assert.equal(guestOf(plan, 102).status, last, JSON.stringify(plan.guests));
      assert.ok(codesOf(plan, 102).includes('memory_short'));
      if (last === 'ready') assert.equal((await recover(site, inPlace)).all_up_after_seconds !== null, true);
    });

  async function reinstallHost(): Promise<void> {
    await setPower(site, false);
    reinstall(site.actualState);
    await setPower(site, true, site.nodes, 200_000);
  }
  async function stop({ operatorApi, nodes }: Site | Site['spare'], vmid: number): Promise<void> {
    await operatorApi.write('POST', `/nodes/${nodes[0]}/qemu/${vmid}/status/stop`, {});
    await site.run(30_000);
  }

  describe('with a past', () => {
    it('points to the disks that survive a reinstallation, and never restores onto their VMID', async () => {
      await open({ guests: 1 });
      await reinstallHost();
      const plan = await planFor(site, inPlace);
      assert.deepEqual([statusesOf(plan), codesOf(plan, 100)[0]], [['blocked'], 'disks_survive']);
      assert.match(guestOf(plan, 100).findings[0]?.message ?? '', /extractconfig/);
      const chosen = { vmid: 100, backup: guestOf(plan, 100).backups[0]?.volume };
      assert.equal(guestOf(await planFor(site, { ...inPlace, guests: [chosen] }), 100).new_vmid, 101);
      const forced = await planFor(site, { ...inPlace, guests: [{ ...chosen, new_vmid: 100 }] });
      assert.deepEqual([statusesOf(forced), codesOf(forced, 100)[0]], [['blocked'], 'vmid_has_volumes']);
    });

    it('names a surviving disk that neither the backup nor the saved guest has', async () => {
      await open({
        guests: 1,
        spec: { storages: [local, localZfs, nfs, backupServer] },
        storage: 'local-zfs',
      });
      const { volumes } = site.actualState;
      const disk = [...volumes.all].find(({ content }) => content === 'images') ?? assert.fail();
      await reinstallHost();
      const isNamed = async (name: string): Promise<boolean> => {
        const volid = `nas:100/vm-100-${name}.raw`;
        volumes.put({ ...disk, node: '', storage: 'nas', volid });
        return guestOf(await planFor(site, inPlace), 100).findings.some(({ message }) =>
          message.includes(volid),
        );
      };
      assert.deepEqual([await isNamed('cloudinit'), await isNamed('disk-0')], [false, true]);
    });

    const withDataDisks = (node: string): SiteOptions['spec'] => ({
      storages: [local, localZfs, nfs, backupServer],
      guests: [100, 101].map((vmid) => ({
        vmid,
        name: `files-${vmid}`,
        node,
        storage: 'local-zfs',
        isNew: vmid === 101,
        foreignDisk: { storage: 'nas', owner: vmid, suffix: 'disk-0' },
      })),
    });
    for (const loss of ['host', 'node'])
      it(`attaches only the data disk that survives a lost ${loss}, even without a backup`, async () => {
        await open(
          loss === 'host' ? { spec: withDataDisks('sim-n01') } : { nodes: 3, spec: withDataDisks('sim-n02') },
        );
        await (loss === 'host' ? reinstallHost() : setPower(site, false, ['sim-n02']));
        const plan = await planFor(site, inPlace);
        assert.deepEqual(statusesOf(plan), ['blocked', 'blocked']);
        assert.equal(JSON.stringify(plan).includes('100.conf /root/'), loss === 'node');
        for (const { findings } of plan.guests)
          assert.match(
            findings.map(({ message }) => message).join(),
            /qm set NEW_VMID --scsi1 '?nas:\S+ && .* scsi1 --target-vmid NEW_VMID/,
          );
      });

    it('keeps the protection of a restored VM while its surviving disk is attached', async () => {
      await open({ spec: withDataDisks('sim-n01') }, {}, () => {
        site.guest(100).config.set('protection', '1');
        backUp(100);
      });
      await reinstallHost();
      const backup = guestOf(await planFor(site, inPlace), 100).backups[0]?.volume;
      const { findings } = guestOf(await planFor(site, { ...inPlace, guests: [{ vmid: 100, backup }] }), 100);
      const advice = findings.map(({ message }) => message).join();
      assert.match(advice, /qm set 102 --scsi1 /);
      assert.doesNotMatch(advice, /qm set 102 --protection/);
    });

    it('attaches a surviving EFI disk that was renamed after the backup', async () => {
      await open({ guests: 1, storage: 'nas' }, {}, () => {
        const { config } = site.guest(100);
        config.set('bios', 'ovmf');
        config.set('efidisk0', 'nas:150/vm-150-disk-0.raw,efitype=4m');
        backUp(100);
        config.set('efidisk0', `${putDisk(site.actualState, 100, 'nas').volid},efitype=4m`);
      });
      await reinstallHost();
      const { findings } = guestOf(await planFor(site, inPlace), 100);
      assert.match(findings.map(({ message }) => message).join(), /--efidisk0 \S+vm-100-\S+,efitype=4m/);
    });

    it('attaches a surviving TPM that no backup describes as version 2.0', async () => {
      await open({ guests: 1, storage: 'nas' }, {}, () => {
        site
          .guest(100)
          .config.set('tpmstate0', `${putDisk(site.actualState, 100, 'nas').volid},version=v2.0`);
      });
      await reinstallHost();
      const { findings } = guestOf(await planFor(site, inPlace), 100);
      assert.match(findings.map(({ message }) => message).join(), /--tpmstate0 \S+,version=v2\.0/);
    });

    it('is not ready if the backup server runs on the source', async () => {
      await open({ guests: 1 }, {}, () => {
        const pbs = site.storage('pbs');
        Object.assign(pbs, { configuration: { ...pbs.configuration, server: site.node(0).ip } });
      });
      const plan = await planFor(site, toSpare);
      assert.deepEqual([plan.is_complete, codesOf(plan, 100)[0]], [false, 'backup_on_source']);
      assert.deepEqual(statusesOf(await planFor(site, inPlace, true)), ['ready']);
    });

    it('recovers a renumbered guest only once', async () => {
      await open({ guests: 1, storage: 'local-zfs' }, {}, () => {
        backUp(100, 20, { vmid: 50_000 });
        reinstall(site.actualState);
      });
      await recover(site, { ...inPlace, from_storage: 'pbs' });
      assert.deepEqual(
        site.guests.map(({ vmid }) => vmid),
        [100],
      );
    });

    it('prefers the copy from a lost node to its original when the cluster is lost', async () => {
      await open({ nodes: 3, guests: 3, storage: 'local-zfs' });
      await setPower(site, false, ['sim-n02']);
      await recover(site, { ...inPlace, source_node: 'sim-n02' });
      await site.run(120_000);
      backUp(103);
      attachBackups(site.spare.actualState, site.actualState, 'pbs');
      await site.refresh();
      await site.run(90_000);
      await setPower(site, false, ['sim-n01', 'sim-n03']);
      assert.deepEqual(statusesOf(await planFor(site, toSpare)), ['ready', 'skipped', 'ready', 'ready']);
    });

    it('does not move a guest back from the backup before its recovery', async () => {
      await open({ guests: 1 });
      await setPower(site, false);
      await recover(site, toSpare);
      await reinstallHost();
      await stop(site.spare, 100);
      assert.equal(codesOf(await planFor(site, inPlace), 100)[0], 'copy_is_newer');
    });

    it('asks before it uses a copy whose original has run since', async () => {
      await open({ guests: 1 });
      await setPower(site, false);
      await recover(site, toSpare);
      await stop(site.spare, 100);
      await setPower(site, true, site.nodes, 400_000);
      await setPower(site, false);
      assert.equal(codesOf(await planFor(site, toSpare), 100)[0], 'copy_exists');
    });

    it('leaves a recovered guest stopped until the next loss, and a deleted one out of that too', async () => {
      await open({ guests: 3, storage: 'local-zfs' });
      await reinstallHost();
      await recover(site, inPlace);
      await stop(site, 100);
      await stop(site, 101);
      await site.operatorApi[sendDestroy]('/nodes/sim-n01/qemu/101');
      await site.run(120_000);
      assert.deepEqual(statusesOf(await planFor(site, inPlace)), ['skipped', 'skipped', 'recovered']);
      assert.deepEqual(statusesOf(await planFor(site, { ...inPlace, only: [101] })), ['ready']);
      await reinstallHost();
      assert.deepEqual(statusesOf(await planFor(site, inPlace)), ['ready', 'ready']);
    });

    it('leaves out a recovered guest that was deleted as the last one of its host', async () => {
      await open({ guests: 1, storage: 'local-zfs' });
      await reinstallHost();
      await recover(site, inPlace);
      await stop(site, 100);
      await site.operatorApi[sendDestroy]('/nodes/sim-n01/qemu/100');
      await site.run(120_000);
      for (const choices of [inPlace, { ...inPlace, from_backups: true }]) {
        assert.deepEqual(statusesOf(await planFor(site, choices)), ['skipped']);
        assert.deepEqual(statusesOf(await planFor(site, { ...choices, only: [100] })), ['ready']);
      }
    });

    describe('a recovered guest that is lost again while the aggregator is stopped', () => {
      const guestsPath = '/nodes/sim-n01/qemu';
      const write = async (path: string, params: PveParams) => {
        await site.operatorApi.write('POST', `${guestsPath}${path}`, params);
        await site.run(60_000);
      };
      const destroy = async () => {
        await site.operatorApi[sendDestroy](`${guestsPath}/100`);
        await site.run(60_000);
      };
      const statuses = async () => {
        await site.start();
        await site.run(60_000);
        return statusesOf(await planFor(site, inPlace));
      };
      beforeEach(async () => {
        await open({ guests: 1, storage: 'local-zfs' });
        await reinstallHost();
        await recover(site, inPlace);
        await site.stop();
      });

      it('is recovered although a new guest has its VMID', async () => {
        await reinstallHost();
        await write('', { vmid: 100, name: 'new', net0: 'virtio=BC:24:11:AB:CD:EF,bridge=vmbr0' });
        assert.deepEqual(await statuses(), ['ready']);
      });

      it('is recovered although a clone with its VMID was deleted', async () => {
        await reinstallHost();
        await write('', { vmid: 200, name: 'new' });
        await write('/200/clone', { newid: 100 });
        await destroy();
        assert.deepEqual(await statuses(), ['ready']);
      });

      it('is recovered if it was restored after its deletion', async () => {
        const archive = [...site.actualState.volumes.all].findLast(({ backup }) => backup)?.volid ?? '';
        await stop(site, 100);
        await destroy();
        await write('', { vmid: 100, archive, storage: 'local-zfs' });
        const { volumes } = site.actualState;
        for (const volume of volumes.listByGuest(100)) if (!volume.backup) volumes.free(volume);
        removeGuest(site.actualState, site.guest(100));
        assert.deepEqual(await statuses(), ['ready']);
      });
    });

    it('leaves out a recovered guest that was deleted, although a new guest has its VMID', async () => {
      await open({ guests: 1, storage: 'local-zfs' });
      await reinstallHost();
      await recover(site, inPlace);
      await stop(site, 100);
      await site.operatorApi[sendDestroy]('/nodes/sim-n01/qemu/100');
      await site.run(120_000);
      await site.operatorApi.write('POST', '/nodes/sim-n01/qemu', { vmid: 100, name: 'new' });
      await site.run(120_000);
      assert.deepEqual(statusesOf(await planFor(site, inPlace)), ['skipped']);
    });

    it('warns of an outdated backup, and adds no job to the old backups', async () => {
      await open({ guests: 1 }, { spec: { hasBackupJob: false } }, () => {
        const { volumes } = site.actualState;
        for (const volume of [...volumes.all]) if (volume.backup) volumes.free(volume);
        backUp(100, 40);
        const { config } = site.guest(100);
        config.set('net0', `${config.get('net0')},tag=30`);
      });
      await setPower(site, false);
      const choices = { ...toSpare, backup_storage: 'old-pbs' };
      const plan = await planFor(site, choices);
      assert.deepEqual(codesOf(plan, 100), [
        'backup_old',
        'network_changed',
        'disks_may_survive',
        'setting_omitted',
      ]);
      assert.ok(!plan.backup_storages.includes('old-pbs'));
      assert.deepEqual(parse(toPlanFile(plan, choices)), { ...choices, guests: [{ vmid: 100 }] });
      await recover(site, choices);
      assert.deepEqual(
        [site.spare.actualState.backupJobs, (await planFor(site, choices)).is_complete],
        [[], false],
      );
    });
  });

  it('needs rights on both places', async () => {
    const keyOf = (name: string) => `key-that-is-limited-to-${name}-0123456789`;
    await open({ guests: 1 }, {}, () => {
      for (const name of ['sim', 'spare'])
        site.config.apiKeys?.push({ key: keyOf(name), roles: ['operator'], clusters: [name] });
      site.config.apiKeys?.push({ key: keyOf('viewing'), roles: ['viewer'] });
    });
    const { run_uuid: id } = await startPlan(site, await planFor(site, toSpare, true), true);
    for (const name of ['sim', 'spare', 'viewing']) {
      const replies = [
        await site.send('POST', '/operate/recovery-plan', { choices: toSpare }, keyOf(name)),
        await site.send('POST', '/operate/recoveries', { choices: toSpare, run_uuid: name }, keyOf(name)),
        await site.send('GET', `/operate/recoveries/${id}`, undefined, keyOf(name)),
      ];
      assert.deepEqual(
        replies.map(({ statusCode }) => statusCode),
        [403, 403, name === 'viewing' ? 200 : 404],
      );
    }
  });
});
