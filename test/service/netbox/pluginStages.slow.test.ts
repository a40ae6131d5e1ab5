import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { syncStageMessages } from '../../../src/aggregator/plugin/stages/syncStageMessages.ts';
import { stageStreamMessages } from '../../../src/aggregator/serve/stream/stageStreamMessages.ts';
import { stagePaths } from '../../../src/contract/plugin/stageRoutes.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { registerClusters } from '../../support/netbox/netboxEndpoint.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { syncOnce } from '../../support/netbox/syncOnce.ts';
import { type PluginClient, pushedNetBox, type StageResult } from '../../support/plugin/pluginClient.ts';
import { aggregatorBundle } from '../../support/processes.ts';
import { configFor } from '../harness.ts';
import { PluginFixture } from './pluginHarness.ts';

const netboxPlugin = { encryptionKey: 'what-encrypts-credentials-of-netbox-01' };
const vms = '/virtualization/virtual-machines/';

describe("the stages of the NetBox plugin's sync job", () => {
  let fixture: PluginFixture;
  let netbox: NetBoxUnderTest;
  let plugin: PluginClient;
  let admin: PluginClient;

  beforeEach(async () => {
    fixture = await PluginFixture.start();
    netbox = await startStandIn();
    ({ plugin, admin } = await fixture.open(['lab'], { netboxPlugin }));
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 4));
  });
  afterEach(async () => {
    await fixture.stop();
    await netbox.stop();
  });

  /** Runs all stages of a job for one endpoint, in order. */
  const runJob = async (query: Readonly<Record<string, string>> = {}): Promise<StageResult[]> => {
    const results: StageResult[] = [];
    for (const path of Object.values(stagePaths))
      results.push(await plugin.stage(path, { proxmox_endpoint_ids: '4', ...query }));
    return results;
  };
  /** Runs the aggregator's command line over the same store. */
  const runCommand = async (args: readonly string[]): Promise<void> => {
    const file = path.join(fixture.folder, 'config.json');
    const lab = fixture.simulator.clusters.filter(({ name }) => name === 'lab');
    const store = { sqlite: path.join(fixture.folder, 'store.db') };
    writeFileSync(file, JSON.stringify(configFor(lab, { store, netboxPlugin, callDeadlineMs: 20_000 })));
    await promisify(execFile)(process.execPath, [aggregatorBundle, ...args, '--config', file]);
  };
  const writes = (): number =>
    netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length ?? assert.fail();

  it('write their parts from one comparison, and nothing when nothing has changed', async () => {
    assert.deepEqual(
      (await runJob()).filter(({ ok }) => !ok),
      [],
    );
    const vm = await netbox.getByName(vms, 'web-1');
    assert.ok(vm.primary_ip4, 'the primary address is set after the VM was created');
    assert.equal((await netbox.all('/dcim/devices/')).length, 3);
    const requests = netbox.standIn?.requests.length ?? 0;
    assert.ok(requests <= 90, `${requests} requests`);

    const before = writes();
    await runJob();
    assert.equal(writes(), before);
  });

  it('are aborted when their key is revoked', async () => {
    const created = await admin.call('POST', '/auth/keys', {
      actor: 'job',
      permissions: ['view', 'netbox_plugin'],
    });
    const { id, raw_key: key } = created.body as { id: string; raw_key: string };
    plugin.key = key;
    fixture.simulator.faults.get('lab')?.set({ kind: 'hang' });
    const response = await plugin.openStage(stagePaths.devices, { proxmox_endpoint_ids: '4' });
    assert.equal(response.status, 200);
    const aborted = assert.rejects(response.text(), TypeError);
    assert.equal((await admin.call('DELETE', `/auth/keys/${id}`)).status, 204);
    await aborted;
  });

  it('write later changes, except for fields that an overwrite flag protects', async () => {
    await runJob();
    const vm = await netbox.getByName(vms, 'web-1');
    await netbox.change(vms, Number(vm.id), { description: 'ours' });
    const guest = fixture.simulator.world.clusters.get('lab')?.world.guests.get(101) ?? assert.fail();
    guest.config.set('onboot', '0');
    guest.config.set('description', 'as Proxmox has it');
    await runJob({ overwrite_vm_description: 'false' });
    const { start_on_boot: start, description } = await netbox.getByName(vms, 'web-1');
    assert.notDeepEqual(start, vm.start_on_boot);
    assert.equal(description, 'ours');
  });

  it('skip disabled sync modes, with a separate mode for templates', async () => {
    const names = async (): Promise<unknown[]> => (await netbox.all(vms)).map(({ name }) => name).sort();
    const none = await runJob({ sync_mode_vm: 'disabled', sync_mode_mac: 'disabled' });
    assert.deepEqual(
      none.filter(({ ok }) => !ok),
      [],
    );
    assert.deepEqual(await names(), ['debian-12-template', 'ubuntu-24.04-template']);
    await runJob({ sync_mode_vm_template: 'disabled', sync_mode_mac: 'disabled' });
    assert.ok((await names()).includes('web-1'));
    assert.ok((await netbox.getByName(vms, 'web-1')).primary_ip4);
    assert.deepEqual(await netbox.all('/dcim/mac-addresses/'), []);
    await runJob();
    assert.ok((await netbox.all('/dcim/mac-addresses/')).length > 1);
  });

  it('create VMs without devices if node syncing is disabled', async () => {
    assert.ok((await runJob({ sync_mode_node: 'disabled' })).every(({ ok }) => ok));
    assert.deepEqual(await netbox.all('/dcim/devices/'), []);
    assert.equal((await netbox.getByName(vms, 'web-1')).device, null);
  });

  it('let the sync command use a cluster and a NetBox that only the plugin registered', async () => {
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', 5));
    await runCommand(['sync']);
    assert.deepEqual((await netbox.all('/virtualization/clusters/')).map(({ name }) => name).sort(), [
      'edge-01',
      'lab',
    ]);
  });

  it('report an orphaned VM with the command that marks it, without changing it', async () => {
    await runJob();
    fixture.simulator.world.clusters.get('lab')?.world.guests.delete(150);
    const [warning, ...others] = (await runJob()).flatMap(({ warnings }) => warnings);
    assert.deepEqual(others, []);
    const [, command = ''] =
      messagePattern(syncStageMessages.orphansFound, {
        names: 'VMID 150 (scratch)',
        command: /proxbox-aggregator (sync --cluster \S+ --sweep \w+)/,
      }).exec(warning ?? '') ?? assert.fail(warning);
    const isMarked = async (): Promise<boolean> =>
      JSON.stringify((await netbox.getByName(vms, 'scratch')).status).includes('decommissioning');
    assert.equal(await isMarked(), false);
    await runCommand(command.split(' '));
    assert.equal(await isMarked(), true);
    assert.deepEqual(
      (await runJob()).flatMap(({ warnings }) => warnings),
      [],
    );
  });

  it('write a single VM with all of its objects', async () => {
    await plugin.stage(stagePaths.devices, { proxmox_endpoint_ids: '4' });
    await plugin.stage(stagePaths['virtual-machines'], { proxmox_endpoint_ids: '4' });
    const { id } = await netbox.getByName(vms, 'web-1');
    const end = await plugin.stage(`${vms}${id}/create`, { proxmox_endpoint_ids: '4' });
    assert.equal(end.ok, true, end.message);
    assert.ok((await netbox.getByName(vms, 'web-1')).primary_ip4);
    assert.equal((await netbox.getByName(vms, 'web-2')).primary_ip4, null);
  });

  it('sync a single object on request, or return an error', async () => {
    const sync = async (kind: string, query: string): Promise<[number, unknown]> => {
      const path = `/sync/individual/${kind}?proxmox_endpoint_ids=4&cluster_name=lab&${query}`;
      const { status, body } = await plugin.call('GET', path);
      return [status, (body as { action?: string }).action];
    };
    assert.deepEqual(await sync('node', 'node_name=pve1'), [200, 'created']);
    assert.deepEqual(
      (await netbox.all('/dcim/devices/')).map(({ name }) => name),
      ['pve1'],
    );
    assert.deepEqual(await sync('node', 'node_name=pve1'), [200, 'unchanged']);
    assert.deepEqual(await sync('vm', 'node=pve1&type=qemu&vmid=101'), [200, 'created']);
    assert.ok((await netbox.getByName(vms, 'web-1')).primary_ip4);
    assert.deepEqual(await sync('vm', 'node=pve1&type=qemu&vmid=9999'), [502, undefined]);
    const cluster = (await netbox.getByName('/virtualization/clusters/', 'lab')).id;
    await netbox.put(vms, { name: 'web-2', cluster });
    assert.deepEqual(await sync('vm', 'node=pve1&type=qemu&vmid=102'), [502, undefined]);
    fixture.simulator.faults.get('lab')?.set({ kind: '401' });
    assert.deepEqual(await sync('cluster', ''), [502, undefined]);
  });

  it("read and write the job's branch", async () => {
    const before = netbox.standIn?.requests.length ?? 0;
    const end = await plugin.stage(stagePaths.devices, {
      proxmox_endpoint_ids: '4',
      netbox_branch_schema_id: 'abcd1234',
    });
    assert.equal(end.ok, true, end.message);
    const sent = netbox.standIn?.requests.slice(before) ?? [];
    assert.ok(sent.some(({ method }) => method === 'POST'));
    assert.deepEqual([...new Set(sent.map(({ branch }) => branch))], ['abcd1234']);
  });

  it('fail with the reason if the cluster or NetBox is unavailable', async () => {
    fixture.simulator.faults.get('lab')?.set({ kind: '401' });
    const unread = await plugin.stage(stagePaths.devices, { proxmox_endpoint_ids: '4' });
    assert.equal(unread.ok, false);
    assert.match(unread.message, messagePattern(syncStageMessages.clusterUnavailable, { cluster: 'lab' }));
    assert.equal(writes(), 0);
    fixture.simulator.faults.get('lab')?.set({ kind: 'none' });
    await netbox.stop();
    const away = await plugin.stage(stagePaths.devices, { proxmox_endpoint_ids: '4' });
    assert.equal(away.ok, false);
    assert.match(away.message, /127\.0\.0\.1:\d+/);
  });

  it('report an unavailable cluster and continue with the others', async () => {
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', 5));
    const both = { proxmox_endpoint_ids: '4,5' };
    for (const name of ['lab', 'edge']) {
      fixture.simulator.faults.get(name)?.set({ kind: '401' });
      const end = await plugin.stage(stagePaths.devices, both);
      assert.equal(end.ok, true, end.message);
      assert.match(end.message, messagePattern(stageStreamMessages.skippedClusters, { count: 1 }));
      assert.match(
        end.warnings[0] ?? '',
        messagePattern(syncStageMessages.clusterUnavailable, {
          cluster: name === 'lab' ? 'lab' : 'cluster-5',
        }),
      );
      fixture.simulator.faults.get(name)?.set({ kind: 'none' });
    }
    const clusters = await netbox.all('/virtualization/clusters/');
    assert.deepEqual(clusters.map(({ name }) => name).sort(), ['edge-01', 'lab']);
    for (const name of ['lab', 'edge']) fixture.simulator.faults.get(name)?.set({ kind: '401' });
    assert.equal((await plugin.stage(stagePaths.devices, both)).ok, false, 'no cluster is available');
  });

  it('succeed with warnings if NetBox rejects a few objects', async () => {
    assert.ok(netbox.standIn);
    netbox.standIn.intercept = ({ method, path, body }) => {
      const rows = Array.isArray(body) ? (body as { name?: string }[]) : [];
      const index = rows.findIndex(({ name }) => name === 'web-1');
      if (method !== 'POST' || path !== vms || index < 0) return null;
      const errors = [{ index, errors: { name: ['This name is not allowed here.'] } }];
      return { status: 400, body: JSON.stringify({ detail: '1 object could not be created.', errors }) };
    };
    await plugin.stage(stagePaths.devices, { proxmox_endpoint_ids: '4' });
    const end = await plugin.stage(stagePaths['virtual-machines'], { proxmox_endpoint_ids: '4' });
    assert.equal(end.ok, true);
    assert.ok(
      end.warnings.some((text) => /web-1.*This name is not allowed here/.test(text)),
      end.warnings.join(),
    );
    assert.equal((await netbox.getByName(vms, 'web-2')).name, 'web-2');
    const next = (await runJob()).filter(({ ok }) => !ok);
    assert.deepEqual(next, [], 'the next job succeeds too, although it has nothing else to write');
  });

  it('fail if the token cannot write any of their objects', async () => {
    await runJob();
    const guest = fixture.simulator.world.clusters.get('lab')?.world.guests.get(101) ?? assert.fail();
    guest.config.set('onboot', '0');
    assert.ok(netbox.standIn);
    netbox.standIn.intercept = ({ method }) =>
      method === 'GET' ? null : { status: 403, body: '{"detail":"You do not have permission."}' };
    const failed = (await runJob()).filter(({ ok }) => !ok);
    assert.deepEqual(
      failed.map(({ message }) => message),
      [
        stageStreamMessages.allRejected({
          stage: 'virtual-machines',
          errors: 'virtual machine web-1: You do not have permission.',
        }),
      ],
    );
  });

  it('are rejected for unregistered endpoints', async () => {
    const end = await plugin.stage(stagePaths.devices, { proxmox_endpoint_ids: '1,2' });
    assert.deepEqual([end.status, writes()], [422, 0]);
  });
});

describe("the stages of a sync job with the plugin's records", () => {
  it('leave nothing unwritten, including VLANs, tag colors and a removed NIC', async () => {
    const fixture = await PluginFixture.start(['prod']);
    const netbox = await startStandIn({ hasPlugin: true });
    try {
      const prod = fixture.simulator.clusters.filter(({ name }) => name === 'prod');
      await registerClusters(netbox, prod);
      await netbox.put('/extras/tags/', { name: 'web', slug: 'web' });
      const { plugin } = await fixture.open(['prod'], { netboxPlugin });
      await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
      await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('prod', 4));
      const pendingAfterJob = async (): Promise<unknown[]> => {
        for (const path of Object.values(stagePaths)) await plugin.stage(path, { proxmox_endpoint_ids: '4' });
        const { changes } = await syncOnce(
          prod,
          { url: netbox.url, token: netbox.token },
          { isDryRun: true },
        );
        return changes.map(({ kind, object }) => `${kind} ${object}`);
      };
      assert.deepEqual(await pendingAfterJob(), []);
      const links = async (): Promise<number> =>
        (await netbox.all('/plugins/proxbox/guest-vm-interface-addresses/')).length;
      const before = await links();
      fixture.simulator.world.clusters.get('prod')?.world.guests.get(1001)?.config.delete('net0');
      assert.deepEqual([await pendingAfterJob(), await links()], [[], before - 1]);
    } finally {
      await fixture.stop();
      await netbox.stop();
    }
  });
});
