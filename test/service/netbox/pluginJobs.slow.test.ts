import assert from 'node:assert/strict';
import { syncStageMessages } from '../../../src/aggregator/plugin/stages/syncStageMessages.ts';
import { stageStreamMessages } from '../../../src/aggregator/serve/stream/stageStreamMessages.ts';
import { type StageName, stagePaths } from '../../../src/contract/plugin/stageRoutes.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { addPluginJob, registerClusters } from '../../support/netbox/netboxEndpoint.ts';
import type { NetBoxStandIn } from '../../support/netbox/netboxStandIn.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { syncOnce } from '../../support/netbox/syncOnce.ts';
import { type PluginClient, pushedNetBox, type StageResult } from '../../support/plugin/pluginClient.ts';
import { PluginFixture } from './pluginHarness.ts';

const netboxPlugin = { encryptionKey: 'what-encrypts-credentials-of-netbox-01' };
const vms = '/virtualization/virtual-machines/';
const endpoints = '/plugins/proxbox/endpoints/proxmox/';
const allStages = Object.keys(stagePaths) as StageName[];

describe("a plugin job that appears in NetBox's job list", () => {
  let fixture: PluginFixture;
  let netbox: NetBoxUnderTest;
  let standIn: NetBoxStandIn;
  let plugin: PluginClient;
  let ids: Record<string, number>;

  const start = async (names = ['lab', 'edge']): Promise<void> => {
    fixture = await PluginFixture.start(names);
    netbox = await startStandIn({ hasPlugin: true });
    standIn = netbox.standIn ?? assert.fail();
    ({ plugin } = await fixture.open(names, { netboxPlugin }));
    const { clusters } = fixture.simulator;
    const numbers = await registerClusters(netbox, clusters);
    ids = Object.fromEntries(clusters.map(({ name }, index) => [name, numbers[index] ?? 0]));
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
    for (const [name, id] of Object.entries(ids))
      await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint(name, id));
  };
  afterEach(async () => {
    await fixture.stop();
    await netbox.stop();
  });

  const stage = (name: string, which: StageName, query = {}): Promise<StageResult> =>
    plugin.stage(stagePaths[which], { proxmox_endpoint_ids: String(ids[name]), ...query });
  /** Runs a job and returns each stage's result, with keys such as `lab devices`. */
  const runJob = async (names = Object.keys(ids), stages = allStages): Promise<Map<string, StageResult>> => {
    const results = new Map<string, StageResult>();
    for (const name of names)
      for (const which of stages) results.set(`${name} ${which}`, await stage(name, which));
    return results;
  };
  const methodsOf = async (work: () => Promise<unknown>): Promise<string[]> => {
    const before = standIn.requests.length;
    await work();
    return standIn.requests.slice(before).map(({ method }) => method);
  };
  const clusterNames = async (): Promise<unknown[]> =>
    (await netbox.all('/virtualization/clusters/')).map(({ name }) => name).sort();
  const pendingChanges = async (): Promise<string[]> => {
    const { url, token } = netbox;
    const { changes } = await syncOnce(fixture.simulator.clusters, { url, token }, { isDryRun: true });
    return changes.map(({ kind, object }) => `${kind} ${object}`);
  };

  it('needs at most 65 requests for three clusters, and 25 when nothing has changed', async () => {
    await start(['prod', 'lab', 'edge']);
    addPluginJob(netbox);
    const first = await methodsOf(runJob);
    assert.ok(first.length <= 65, `${first.length} requests`);
    assert.deepEqual(await pendingChanges(), []);
    assert.deepEqual(await methodsOf(runJob), Array(25).fill('GET'));
    standIn.tables.jobs.length = 0;
    addPluginJob(netbox, { sync_types: ['storage'] });
    await runJob(Object.keys(ids), ['storage']);
    assert.deepEqual(await methodsOf(runJob), Array(25).fill('GET'));
  });

  describe('that starts like the previous full update', () => {
    const coresOf = async (name: string): Promise<unknown> => (await netbox.getByName(vms, name)).vcpus;
    /** The name of a VM in the last cluster that was edited in NetBox. */
    let changed: string;
    let first: string;

    beforeEach(async () => {
      await start();
      addPluginJob(netbox);
      await runJob();
      const [firstName = '', lastName] = Object.keys(ids);
      first = firstName;
      const vm = (await netbox.all(vms)).find((vm) =>
        JSON.stringify(vm.custom_fields).includes(`"${lastName}/`),
      );
      changed = String(vm?.name);
      await netbox.change(vms, Number(vm?.id), { vcpus: 99 });
    });

    it('is compared once and written', async () => {
      const before = standIn.requests.length;
      await runJob();
      const lists = standIn.requests.slice(before).filter(({ path }) => path === '/virtualization/clusters/');
      assert.equal(lists.length, 1);
      assert.notEqual(await coresOf(changed), 99);
    });

    it('leaves other clusters unchanged if it covers only the first', async () => {
      standIn.tables.jobs.length = 0;
      addPluginJob(netbox, { proxmox_endpoint_ids: [String(ids[first])] });
      assert.ok([...(await runJob([first])).values()].every(({ ok }) => ok));
      assert.equal(await coresOf(changed), 99);
    });

    it('skips the other stages if it covers only the first', async () => {
      standIn.tables.jobs.length = 0;
      addPluginJob(netbox, { sync_types: ['devices'] });
      await runJob(Object.keys(ids), ['devices']);
      assert.equal(await coresOf(changed), 99);
    });
  });

  it('reports the writes and rejections of each stage', async () => {
    await start();
    addPluginJob(netbox);
    standIn.intercept = ({ method, path, body }) => {
      const index = Array.isArray(body) ? body.findIndex(({ name }) => name === 'web-1') : -1;
      if (method !== 'POST' || path !== vms || index < 0) return null;
      const errors = [{ index, errors: { name: ['This name is not allowed here.'] } }];
      return { status: 400, body: JSON.stringify({ errors }) };
    };
    const objects = (): number => [...standIn.tables.rows.values()].reduce((sum, rows) => sum + rows.size, 0);
    const before = objects();
    const results = await runJob(['edge', 'lab']);
    assert.deepEqual(
      [...results.values()].filter(({ ok }) => !ok),
      [],
    );
    const created = (end: StageResult | undefined): number =>
      Number(messagePattern(stageStreamMessages.counts, { created: /(\d+)/ }).exec(end?.message ?? '')?.[1]);
    assert.equal(
      [...results.values()].reduce((sum, end) => sum + created(end), 0),
      objects() - before,
    );
    assert.ok(created(results.get('lab vm-disks')) > 0);
    assert.deepEqual(
      [...results]
        .filter(([, { warnings }]) => /is not allowed here/.test(warnings.join()))
        .map(([key]) => key),
      ['lab virtual-machines'],
    );
  });

  it('reports an orphaned VM in the stage of its own cluster', async () => {
    await start();
    addPluginJob(netbox);
    await runJob();
    fixture.simulator.world.clusters.get('lab')?.world.guests.delete(150);
    const warned = [...(await runJob(['edge', 'lab']))].filter(([, { warnings }]) => warnings.length > 0);
    assert.deepEqual(
      warned.map(([key]) => key),
      ['lab virtual-machines'],
    );
    assert.match(
      warned[0]?.[1].warnings.join() ?? '',
      messagePattern(syncStageMessages.orphansFound, {
        names: 'VMID 150 (scratch)',
        command: /.*--cluster lab --sweep.*/,
      }),
    );
  });

  describe('with Delete orphan VMs', () => {
    const destroy = (vmid: number): unknown =>
      fixture.simulator.world.clusters.get('lab')?.world.guests.delete(vmid);
    /** Runs a job and returns its log. */
    const job = async (id: string, query = {}): Promise<string> => {
      const lines: string[] = [];
      for (const name of Object.keys(ids))
        for (const which of allStages)
          lines.push(...(await stage(name, which, { run_id: id, ...query })).warnings);
      return lines.join('\n');
    };
    const marked = async (): Promise<unknown[]> =>
      (await netbox.all(vms))
        .filter(({ status }) => /decommissioning/.test(JSON.stringify(status)))
        .map(({ name }) => name)
        .sort();
    const setDeleteOrphans = (isOn: boolean) =>
      netbox.change('/plugins/proxbox/settings/', 1, { delete_orphans: isOn });

    beforeEach(async () => {
      await start();
      addPluginJob(netbox);
      await job('first');
      await setDeleteOrphans(true);
      destroy(150);
    });

    for (const isListed of [true, false])
      it(`marks a VM that the previous job reported, without deleting it (${isListed ? 'listed' : 'not listed'})`, async () => {
        if (!isListed) standIn.tables.jobs.length = 0;
        assert.match(
          await job('a'),
          messagePattern(syncStageMessages.orphansToMark, { names: 'VMID 150 (scratch)' }),
        );
        assert.deepEqual(await marked(), []);
        assert.equal(await job('b'), syncStageMessages.orphansMarked({ names: 'VMID 150 (scratch)' }));
        assert.deepEqual([await job('c'), await job('d'), await marked()], ['', '', ['scratch']]);
      });

    it('marks nothing for a repeated job, or if the setting or VM syncing is off', async () => {
      await job('a');
      await job('a');
      await job('b', { sync_mode_vm: 'disabled' });
      await setDeleteOrphans(false);
      assert.match(
        await job('c'),
        messagePattern(syncStageMessages.orphansFound, { command: /.*--sweep.*/ }),
      );
      assert.deepEqual(await marked(), []);
    });

    it('marks more orphans than one line of the log can name', async () => {
      const guests = fixture.simulator.world.clusters.get('lab')?.world.guests ?? assert.fail();
      const vmids = [...guests.keys()].slice(1);
      for (const vmid of vmids) destroy(vmid);
      assert.ok((await job('a')).split('\n').length > 1);
      await job('b');
      assert.equal((await marked()).length, vmids.length + 1);
    });

    it('marks each reported orphan although others follow, and reports it again if a user removed the mark', async () => {
      await job('a');
      destroy(102);
      assert.match(
        await job('b'),
        messagePattern(syncStageMessages.orphansToMark, { names: 'VMID 102 (web-2)' }),
      );
      assert.deepEqual(await marked(), ['scratch']);
      await job('c');
      assert.deepEqual(await marked(), ['scratch', 'web-2']);
      for (const name of ['scratch', 'web-2'])
        await netbox.change(vms, Number((await netbox.getByName(vms, name)).id), { status: 'active' });
      assert.match(await job('d'), messagePattern(syncStageMessages.orphansToMark));
      assert.deepEqual(await marked(), []);
    });
  });

  const narrow: [string, () => void][] = [
    [
      'the job covers only that cluster',
      () => addPluginJob(netbox, { proxmox_endpoint_ids: [String(ids.lab)] }),
    ],
    [
      'one of two running jobs covers only that cluster',
      () => {
        addPluginJob(netbox);
        addPluginJob(netbox, { proxmox_endpoint_ids: [String(ids.lab)] });
      },
    ],
    ['the job for all clusters has finished', () => addPluginJob(netbox, {}, 'completed')],
    ['the job for all clusters selects single VMs', () => addPluginJob(netbox, { netbox_vm_ids: ['7'] })],
    [
      'another job cannot be parsed',
      () => {
        addPluginJob(netbox);
        addPluginJob(netbox, { sync_types: 'devices' });
      },
    ],
    ...['/core/jobs/', '/plugins/proxbox/settings/'].map((rejected): [string, () => void] => [
      `the token cannot view ${rejected}`,
      () => {
        addPluginJob(netbox);
        standIn.intercept = ({ path }) =>
          path === rejected ? { status: 403, body: '{"detail":"You do not have permission."}' } : null;
      },
    ]),
  ];
  for (const [when, prepare] of narrow)
    it(`writes only the requested cluster when ${when}`, async () => {
      await start();
      prepare();
      assert.ok([...(await runJob(['lab'])).values()].every(({ ok }) => ok));
      assert.deepEqual(await clusterNames(), ['lab']);
      assert.ok((await netbox.getByName(vms, 'web-1')).primary_ip4);
    });

  it('writes only the stages that it covers', async () => {
    await start();
    addPluginJob(netbox, { sync_types: ['devices', 'storage'] });
    await stage('lab', 'devices');
    assert.deepEqual(await clusterNames(), ['edge-01', 'lab']);
    assert.ok((await netbox.all('/plugins/proxbox/storage/')).length > 0);
    assert.deepEqual(await netbox.all(vms), []);
  });

  it("respects an endpoint's overwrite flags before the plugin requests its cluster", async () => {
    await start();
    addPluginJob(netbox);
    await runJob();
    const vm = Number((await netbox.getByName(vms, 'web-1')).id);
    await netbox.change(vms, vm, { description: 'ours', vcpus: 99 });
    await netbox.change(endpoints, ids.lab ?? 0, { overwrite_vm_description: false });
    await stage('edge', 'devices');
    const { description, vcpus } = await netbox.getByName(vms, 'web-1');
    assert.deepEqual([description, vcpus === 99], ['ours', false]);
  });

  it('writes a cluster stage by stage if its endpoint is not visible in NetBox', async () => {
    await start();
    addPluginJob(netbox);
    await netbox.remove(endpoints, ids.lab ?? 0);
    await runJob(['edge']);
    assert.deepEqual(await clusterNames(), ['edge-01']);
    await runJob(['lab']);
    assert.deepEqual(await clusterNames(), ['edge-01', 'lab']);
  });

  it('fails only for an unreadable cluster, and writes it on a retry', async () => {
    await start();
    addPluginJob(netbox);
    fixture.simulator.faults.get('lab')?.set({ kind: '401' });
    const unread = await stage('lab', 'devices');
    assert.deepEqual([unread.ok, await clusterNames()], [false, ['edge-01']]);
    assert.match(unread.message, messagePattern(syncStageMessages.clusterUnavailable, { cluster: 'lab' }));
    fixture.simulator.faults.get('lab')?.set({ kind: 'none' });
    const results = await runJob(['lab', 'edge']);
    assert.match(
      results.get('edge virtual-machines')?.message ?? '',
      messagePattern(stageStreamMessages.counts, { created: /[1-9]\d*/ }),
    );
    assert.deepEqual(await pendingChanges(), []);
  });

  it('writes again when a failed stage is retried', async () => {
    await start();
    addPluginJob(netbox);
    standIn.intercept = ({ method, path }) =>
      method === 'POST' && path === vms ? { status: 403, body: '{"detail":"No permission."}' } : null;
    await runJob(['lab'], ['devices', 'storage']);
    assert.equal((await stage('lab', 'virtual-machines')).ok, false);
    standIn.intercept = () => null;
    const results = await runJob(['lab'], allStages.slice(2));
    assert.deepEqual(
      [...results.values()].filter(({ ok, warnings }) => !ok || warnings.length > 0),
      [],
    );
    assert.ok((await netbox.getByName(vms, 'web-1')).primary_ip4);
  });
});
