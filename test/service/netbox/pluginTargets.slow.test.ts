import assert from 'node:assert/strict';
import { vmsPath } from '../../support/plugin/branchStandIn.ts';
import { BranchFixture, endpointsPath, rejectionOf } from './pluginBranchHarness.ts';

describe('the target guest of a change from NetBox', () => {
  let world: BranchFixture;
  let web: number;
  let camera: number;
  beforeEach(async () => {
    world = await BranchFixture.start();
    [web, camera] = [await world.vm('web-1'), await world.vm('camera-nvr')];
  });
  afterEach(() => world.stop());

  const both = () => [world.config('lab', 101), world.config('edge', 101)];
  const notes = () => both().map(({ description }) => String(description).split('\n', 1)[0]);
  const edit = (id: number, description: string): object => {
    world.branch.update(vmsPath, id, { description });
    return world.branch.diffOf('update', id);
  };

  it('is in the cluster of the NetBox object, whichever endpoint the plugin names', async () => {
    const edge = world.config('edge', 101);
    world.branch.merge();
    assert.equal((await world.apply(edit(web, 'edited')))[0]?.status, 'succeeded');
    assert.equal(notes()[0], 'edited');
    assert.deepEqual(world.config('edge', 101), edge);
  });

  it('is decided per change, and a read-only cluster fails only its own changes', async () => {
    world.branch.merge();
    const results = await world.apply(edit(camera, 'for edge'), edit(web, 'for lab'));
    assert.deepEqual(
      results.map(({ name, status }) => [name, status]),
      [
        ['camera-nvr', 'succeeded'],
        ['web-1', 'succeeded'],
      ],
    );
    assert.deepEqual(notes(), ['for lab', 'for edge']);

    await world.allowWrites({ lab: false });
    assert.deepEqual(rejectionOf(await world.send(edit(web, 'again'))), [403, 'endpoint_writes_disabled']);
    const mixed = await world.apply(edit(web, 'again'), edit(camera, 'again'));
    assert.deepEqual(
      mixed.map(({ status }) => status),
      ['failed', 'succeeded'],
    );
    assert.deepEqual(notes(), ['for lab', 'again']);
  });

  it('is not changed while its own endpoint forbids writes in NetBox, or is disabled', async () => {
    const before = both();
    await world.netbox.change(endpointsPath, world.endpoints.lab, { allow_writes: false });
    assert.deepEqual(rejectionOf(await world.send(edit(web, 'no'))), [403, 'endpoint_writes_disabled']);
    assert.equal((await world.plan()).verdicts[0]?.reason, 'endpoint_writes_disabled');
    const button = await world.plugin.call(
      'POST',
      `/proxmox/qemu/101/stop?endpoint_id=${world.endpoints.lab}`,
    );
    assert.deepEqual(rejectionOf(button), [403, 'endpoint_writes_disabled']);
    await world.plugin.call('PUT', `/proxmox/endpoints/${world.endpoints.lab}`, { enabled: false });
    assert.deepEqual(rejectionOf(await world.send(edit(web, 'no'))), [403, 'endpoint_not_found']);
    assert.deepEqual(both(), before);
  });

  it("is distinguished from a guest with the same name and VMID by the branch's changes", async () => {
    const { vcpus, memory, tags } = world.netbox.standIn?.tables.get(vmsPath, web) ?? assert.fail();
    await world.netbox.change(vmsPath, camera, { name: 'web-1', vcpus, memory, tags, description: 'same' });
    const diff = edit(web, 'same');
    assert.deepEqual(rejectionOf(await world.send(diff)), [409, 'guest_ambiguous']);
    world.branch.merge();
    await world.apply(diff);
    assert.equal(notes()[0], 'same');
    assert.equal(world.config('edge', 101).name, 'camera-nvr');
    assert.deepEqual(rejectionOf(await world.send(edit(camera, 'same'))), [409, 'guest_ambiguous']);
  });

  it('is rejected if the VM moved to another cluster in NetBox, or its VMID now belongs to another guest', async () => {
    const { cluster } = world.netbox.standIn?.tables.get(vmsPath, camera) ?? assert.fail();
    world.branch.update(vmsPath, web, { cluster, device: null, site: null });
    assert.deepEqual(rejectionOf(await world.send(edit(web, 'moved'))), [409, 'guest_ambiguous']);
    world.guests('edge').get(101)?.config.set('name', 'payroll');
    assert.deepEqual(rejectionOf(await world.send(edit(camera, 'reused'))), [409, 'guest_replaced']);
    assert.equal(world.config('edge', 101).name, 'payroll');
    const db = await world.vm('db-01');
    world.guests('lab').get(103)?.config.set('smbios1', 'uuid=11111111-2222-3333-4444-555555555555');
    assert.deepEqual(rejectionOf(await world.send(edit(db, 'recreated'))), [409, 'guest_replaced']);
  });

  it('must be the only possible match if NetBox cannot be read', async () => {
    const lookalike = edit(web, 'twin');
    const single = world.branch.diffOf('delete', await world.vm('ci-runner-1'));
    const before = both();
    world.branch.forbidden.add('/');
    assert.deepEqual(rejectionOf(await world.send(lookalike)), [409, 'guest_ambiguous']);
    const button = await world.plugin.call(
      'POST',
      `/proxmox/qemu/101/stop?endpoint_id=${world.endpoints.edge}`,
    );
    assert.deepEqual(rejectionOf(button), [409, 'guest_ambiguous']);
    assert.equal((await world.apply(single))[0]?.vmid, 110);
    // With lab's guest gone, edge is the only cluster that has VMID 101.
    world.guests('lab').delete(101);
    assert.deepEqual(rejectionOf(await world.send(lookalike)), [409, 'guest_ambiguous']);
    assert.deepEqual(world.config('edge', 101), before[1]);
  });

  it("must exist in NetBox under an operation button's endpoint", async () => {
    const press = (vmid: number) =>
      world.plugin.call('POST', `/proxmox/qemu/${vmid}/snapshot?endpoint_id=${world.endpoints.edge}`);
    const { status, body } = await press(101);
    assert.equal(status, 200, JSON.stringify(body));
    assert.match(String((body as Record<string, unknown>).proxmox_task_upid), /^UPID:edge-01:/);
    await world.netbox.remove(vmsPath, camera);
    assert.deepEqual(rejectionOf(await press(101)), [404, 'vm_not_found_in_cluster']);
  });

  it("must match the copy in NetBox's deletion request", async () => {
    const { custom_fields: fields } = world.netbox.standIn?.tables.get(vmsPath, web) ?? assert.fail();
    const target = { vmid: 101, node: 'pve1', kind: 'qemu' };
    const request = { id: 31, ...target, name: 'web-1', metadata_snapshot: { custom_field_data: fields } };
    world.branch.deletionRequests.push({ ...request, state: 'executing', requested_by: 3, authorizer: 4 });
    const execute = () => world.plugin.call('POST', '/intent/deletion-requests/31/execute', target);
    world.guests('lab').get(101)?.config.set('name', 'payroll');
    assert.deepEqual(rejectionOf(await execute()), [409, 'guest_replaced']);
    world.guests('lab').get(101)?.config.set('name', 'web-1');
    await world.netbox.change(endpointsPath, world.endpoints.lab, { allow_writes: false });
    assert.deepEqual(rejectionOf(await execute()), [403, 'endpoint_writes_disabled']);
  });
});
