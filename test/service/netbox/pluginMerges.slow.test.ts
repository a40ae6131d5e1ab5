import assert from 'node:assert/strict';
import { branchChangeMessages } from '../../../src/aggregator/plugin/changes/branchChangeMessages.ts';
import { pluginVersions } from '../../support/netbox/netboxFields.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { vmsPath } from '../../support/plugin/branchStandIn.ts';
import { BranchFixture, rejectionOf } from './pluginBranchHarness.ts';

const recordsPath = '/plugins/proxbox/proxmox-clusters/';
const syncStatesPath = '/plugins/proxbox/sync-state/virtual-machines/';

for (const version of pluginVersions)
  describe(`a merge with netbox-proxbox ${version}`, () => {
    const isOld = version === '0.0.29.post6';
    let world: BranchFixture;
    beforeEach(async () => {
      world = await BranchFixture.start(version);
    });
    afterEach(() => world.stop());

    const addIntent = (id: number, fields: Row): void => {
      world.branch.intents.push({ id, virtual_machine: { id }, ...fields });
    };
    const reason = async () => {
      const { permitted, verdicts } = await world.plan();
      return permitted ? 'permitted' : verdicts[0]?.reason;
    };

    it("applies only the container's fields that the branch changed", async () => {
      const dns = await world.vm('dns');
      addIntent(dns, { target_node: 'pve2', swap: 128 });
      const { config } = world.guests('lab').get(201) ?? assert.fail();
      config.set('memory', '8192').set('swap', '2048').set('cores', '3');
      await world.netbox.change(vmsPath, dns, { name: 'resolver' });
      world.branch.update(vmsPath, dns, { description: 'edited' });
      world.branch.merge();
      const apply = async () => {
        await world.apply(world.branch.diffOf('update', dns, 'lxc'));
        const { description, hostname, memory, swap, cores } = world.config('lab', 201);
        return [String(description).split('\n')[0], hostname, memory, swap, cores];
      };
      assert.deepEqual(await apply(), ['edited', 'dns', '8192', '2048', '3']);
      world.branch.update(vmsPath, dns, { name: 'dns-2', memory: 4096 });
      assert.deepEqual(await apply(), ['edited', 'dns-2', '4096', '2048', '3']);
    });

    it('distinguishes two VMs with the same name and VMID by their memory', async () => {
      const ids = [await world.vm('web-1'), await world.vm('camera-nvr')];
      for (const id of ids) {
        addIntent(id, { target_node: 'pve1' });
        await world.netbox.change(vmsPath, id, { name: 'web-1', vcpus: 2, tags: [], memory: 1024 + id });
        world.branch.update(vmsPath, id, { description: 'same' });
      }
      world.branch.merge();
      const [result] = await world.apply(world.branch.diffOf('update', ids[1] ?? 0));
      assert.equal(result?.name, 'camera-nvr');
    });

    it('permits an update only if the plugin will send it, or nothing needs to be sent', async () => {
      const web = await world.vm('web-1');
      world.branch.update(vmsPath, web, { comments: 'stays in NetBox' });
      assert.equal(await reason(), 'permitted');
      world.branch.update(vmsPath, web, { description: 'edited' });
      assert.equal(await reason(), isOld ? 'permitted' : 'node_missing');
      addIntent(web, { target_node: 'pve1' });
      assert.equal(await reason(), 'permitted');
      for (const node of ['pve1', 'pve2']) {
        const intent = Object.assign(world.branch.intents[0] ?? {}, { target_node: node });
        world.branch.changes[1] = {
          ...world.branch.changes[0],
          object_type: 'netbox_proxbox.proxmoxvmintent',
          original_data: null,
          current_data: null,
          modified_data: { ...intent, virtual_machine: web },
        };
        const { message } = (await world.plan()).verdicts[0] ?? assert.fail();
        assert.equal(message?.includes(branchChangeMessages.notMigrated()), node === 'pve2');
      }
    });

    it('finds the cluster of a new VM without the link of the plugin', async () => {
      const { cluster } = world.netbox.standIn?.tables.get(vmsPath, await world.vm('web-1')) ?? {};
      for (const { id } of await world.netbox.all(recordsPath))
        await world.netbox.change(recordsPath, Number(id), { netbox_cluster: null });
      const id = world.branch.create(vmsPath, { name: 'app', cluster });
      addIntent(id, { target_node: 'pve1' });
      await world.netbox.put(syncStatesPath, { virtual_machine: id, proxmox_vm_id: 170 });
      assert.equal(await reason(), 'permitted');
    });

    it('permits a creation only if the plugin will send it, and applies its memory', async () => {
      const { cluster, device } = world.netbox.standIn?.tables.get(vmsPath, await world.vm('web-1')) ?? {};
      const id = world.branch.create(vmsPath, {
        name: 'app',
        cluster,
        device,
        vcpus: 2,
        memory: 3072,
        disk: 8192,
      });
      addIntent(id, { target_storage: 'nas' });
      assert.equal(await reason(), isOld ? 'permitted' : 'vmid_missing');
      await world.netbox.put(syncStatesPath, { virtual_machine: id, proxmox_vm_id: 170 });
      assert.equal(await reason(), isOld ? 'permitted' : 'node_missing');
      Object.assign(world.branch.intents[0] ?? {}, { target_node: 'pve1' });
      assert.equal(await reason(), 'permitted');
      world.branch.merge();
      const [result] = await world.apply(world.branch.diffOf('create', id));
      assert.equal(world.config('lab', 170).memory, '3072');
      assert.ok(!result?.message?.includes(branchChangeMessages.fieldsNotApplied({ fields: 'memory' })));
    });
  });

describe('a merge whose changes the NetBox token cannot see', () => {
  let world: BranchFixture;
  beforeEach(async () => {
    world = await BranchFixture.start();
  });
  afterEach(() => world.stop());

  const hiders: Readonly<Record<string, () => unknown>> = {
    'branch changes are forbidden': () => world.branch.forbidden.add('/plugins/branching/changes/'),
    'a constraint hides the branch changes': () => world.branch.hidden.add('/plugins/branching/changes/'),
    'apply jobs are forbidden': () => world.branch.forbidden.add('/plugins/proxbox/apply-jobs/'),
    'NetBox cannot be read': () => world.branch.forbidden.add('/'),
  };
  for (const [when, hide] of Object.entries(hiders))
    it(`is blocked, and changes no guest, if ${when}`, async () => {
      const wiki = await world.vm('old-wiki');
      world.guests('lab').get(105)?.config.set('memory', '10240').set('cores', '6');
      const before = world.config('lab', 105);
      world.branch.update(vmsPath, wiki, { description: 'edited' });
      assert.equal((await world.plan()).permitted, true);
      hide();
      assert.equal((await world.plan()).permitted, false);
      world.branch.merge();
      const reply = await world.send(world.branch.diffOf('update', wiki));
      assert.deepEqual([rejectionOf(reply), world.config('lab', 105)], [[409, 'changes_unknown'], before]);
    });
});
