import assert from 'node:assert/strict';
import { netboxChangeMessages } from '../../../../src/netbox/netboxChangeMessages.ts';
import { buildCluster } from '../../../support/fleetBuilders.ts';
import { putLinkedCluster } from '../../../support/netbox/netboxEndpoint.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import {
  type NetBoxUnderTest,
  netboxTargets,
  netboxTargetsWithPlugin,
} from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';
const clusters = '/virtualization/clusters/';
const devices = '/dcim/devices/';
const pluginPath = '/plugins/proxbox';

const namesOf = async (netbox: NetBoxUnderTest, path: string): Promise<string[]> =>
  (await netbox.all(path)).map(({ name }) => String(name)).sort();

for (const [target, start] of netboxTargets())
  describe(`a cluster that another configuration synced under another key, in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    it('is adopted with all of its members after a question, without duplicates', async () => {
      const guests = { 101: { name: 'web' }, 102: { name: 'web' }, 103: { name: 'db' } };
      await update(netbox, fleetOf({ guests }));
      const { 103: _gone, ...left } = guests;
      const renamed = fleetOf({ key: 'production', guests: left });
      const prompted = await update(netbox, renamed);
      assert.deepEqual(prompted.plan.changes, []);
      assert.deepEqual(
        prompted.plan.possibleMatches.map(({ key, origin }) => [key, origin]),
        [['cluster:production', netboxChangeMessages.originOtherConfig({ cluster: 'prod' })]],
      );
      const { outcome, plan } = await update(netbox, renamed, { adopt: ['cluster:production'] });
      assert.deepEqual(outcome?.failed, []);
      assert.deepEqual(
        plan.orphans.map(({ cluster, vmid }) => [cluster, vmid]),
        [['production', 103]],
      );
      assert.deepEqual(await namesOf(netbox, vms), ['db', 'web', 'web (2)']);
      assert.deepEqual(await namesOf(netbox, devices), ['pve1']);
      assert.deepEqual(await namesOf(netbox, clusters), ['prod']);
      assert.deepEqual((await update(netbox, renamed)).plan.changes, []);
    });

    it('is treated as a different cluster if its guests differ', async () => {
      await update(netbox, fleetOf({ guests: { 101: { name: 'web' }, 102: { name: 'db' } } }));
      const other = fleetOf({
        key: 'paris',
        nodes: [{ ip: '10.9.0.1' }],
        guests: { 101: { name: 'till', parts: { nics: [] } } },
      });
      const { outcome, plan } = await update(netbox, other);
      assert.deepEqual([plan.possibleMatches, outcome?.failed], [[], []]);
      assert.deepEqual(await namesOf(netbox, vms), ['db', 'till', 'web']);
    });
  });

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`objects that another plugin backend synced, in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    const host = 'pve1.example.net';
    const fleet = fleetOf({
      cluster: {
        endpoints: buildCluster('prod').endpoints.map((known) => ({ ...known, url: `https://${host}:8006` })),
      },
      guests: { 101: { name: 'web' }, 102: { name: 'web' } },
    });

    it('are matched by their links and VMIDs regardless of their names', async () => {
      const endpoint = await netbox.put(`${pluginPath}/endpoints/proxmox/`, {
        name: 'prod',
        domain: host,
        port: 8006,
        mode: 'undefined',
        username: 'root@pam',
        token_name: 'netbox',
        token_value: '00000000-0000-0000-0000-000000000000',
      });
      const tag = await netbox.put('/extras/tags/', { name: 'Proxbox', slug: 'proxbox' });
      const site = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
      const type = await netbox.put('/virtualization/cluster-types/', { name: 'Cluster', slug: 'cluster' });
      const cluster = await putLinkedCluster(netbox, endpoint, {
        name: 'Berlin 1',
        type,
        scope_type: 'dcim.site',
        scope_id: site,
      });
      const manufacturer = await netbox.put('/dcim/manufacturers/', { name: 'Dell', slug: 'dell' });
      const device = await netbox.put(devices, {
        name: 'rack 7',
        site,
        device_type: await netbox.put('/dcim/device-types/', { model: 'R650', slug: 'r650', manufacturer }),
        role: await netbox.put('/dcim/device-roles/', { name: 'Server', slug: 'server' }),
      });
      await netbox.put(`${pluginPath}/proxmox-nodes/`, {
        endpoint,
        name: 'pve1',
        ip_address: '10.0.0.11',
        netbox_device: device,
      });
      for (const [name, vmid] of [
        ['web (2)', 102],
        ['shop', 101],
        ['old', 109],
      ] as const) {
        const vm = await netbox.put(vms, { name, cluster, tags: [tag] });
        await netbox.put(`${pluginPath}/sync-state/virtual-machines/`, {
          virtual_machine: vm,
          proxmox_vm_id: vmid,
          proxmox_cluster_name: 'prod',
        });
      }

      const { plan, outcome } = await update(netbox, fleet);
      assert.deepEqual([outcome?.failed, plan.possibleMatches, plan.problems], [[], [], []]);
      assert.deepEqual(
        plan.orphans.map(({ vmid, label }) => [vmid, label]),
        [[109, 'old']],
      );
      assert.deepEqual(await namesOf(netbox, vms), ['old', 'shop', 'web']);
      assert.deepEqual(await namesOf(netbox, clusters), ['Berlin 1']);
      assert.deepEqual(await namesOf(netbox, devices), ['rack 7']);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });
  });
