import assert from 'node:assert/strict';
import { branchChangeMessages } from '../../../src/aggregator/plugin/changes/branchChangeMessages.ts';
import { parseGuestConfig } from '../../../src/pve/guestConfig.ts';
import { toGuestIdentity } from '../../../src/pve/guestIdentity.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { disksPath, vmsPath } from '../../support/plugin/branchStandIn.ts';
import { eventually } from '../harness.ts';
import { BranchFixture, rejectionOf } from './pluginBranchHarness.ts';

describe('a NetBox branch that is applied to Proxmox', () => {
  let world: BranchFixture;
  let web: number;
  beforeEach(async () => {
    world = await BranchFixture.start();
    web = await world.vm('web-1');
  });
  afterEach(() => world.stop());

  const tables = () => world.netbox.standIn?.tables ?? assert.fail();
  const diskOf = (vm: number): number =>
    Number(
      tables()
        .all(disksPath)
        .find((disk) => disk.virtual_machine === vm)?.id,
    );
  const addVm = (name: string, intent: Row, fields: Row = {}): number => {
    const cluster = tables().get(vmsPath, web)?.cluster;
    const id = world.branch.create(vmsPath, { name, cluster, vcpus: 2, memory: 1024, ...fields });
    world.branch.intents.push({ id, virtual_machine: { id }, ...intent });
    return id;
  };
  const requests = async (): Promise<Row[]> =>
    ((await world.admin.call('GET', '/intent/deletion-requests')).body as { requests: Row[] }).requests;

  it('is planned across clusters from NetBox IDs alone, without changing anything', async () => {
    const before = world.config('lab', 101);
    world.branch.update(vmsPath, web, { description: 'edited' });
    world.branch.update(vmsPath, await world.vm('camera-nvr'), { name: 'camera-2' });
    const plan = await world.plan();
    assert.equal(plan.permitted, true, JSON.stringify(plan));
    assert.deepEqual(
      plan.verdicts.map(({ vmid, node, changes }) => [vmid, node, changes.map(({ key }) => key)]),
      [
        [101, 'pve1', ['description']],
        [101, 'edge-01', ['name']],
      ],
    );
    assert.equal(world.netbox.standIn?.requests.findLast(({ path }) => path === vmsPath)?.branch, 'abcd1234');
    assert.deepEqual(world.config('lab', 101), before);
    // The plugin's plan summary page needs these keys.
    assert.ok(plan.verdicts.every((verdict) => ['vm', 'level', 'code'].every((key) => key in verdict)));

    world.branch.update(vmsPath, web, { memory: 8192 });
    const blocked = await world.plan();
    assert.deepEqual([blocked.permitted, blocked.verdicts[0]?.reason], [false, 'update_requires_vm_stop']);
  });

  it('grows and adds disks without undoing later changes in Proxmox', async () => {
    world.guests('lab').get(101)?.config.set('cores', '6');
    world.branch.update(vmsPath, web, { comments: 'more room' });
    world.branch.update(disksPath, diskOf(web), { size: 40_960 });
    world.branch.create(disksPath, { virtual_machine: web, name: 'scsi5', size: 2_048 });
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('update', web));
    assert.equal(result?.status, 'succeeded', JSON.stringify(result));
    const { scsi0, scsi5, cores } = world.config('lab', 101);
    assert.deepEqual(
      [/size=(\w+)/.exec(String(scsi0))?.[1], /size=(\w+)/.exec(String(scsi5))?.[1], cores],
      ['40G', '2G', '6'],
    );
  });

  it('blocks a disk that shrinks or that matches none in Proxmox', async () => {
    world.branch.update(vmsPath, web, { comments: 'less room' });
    world.branch.update(disksPath, diskOf(web), { size: 1_024 });
    assert.equal((await world.plan()).verdicts[0]?.reason, 'disk_cannot_shrink');
    world.branch.create(disksPath, { virtual_machine: web, name: 'data', size: 2_048 });
    assert.equal((await world.plan()).verdicts[0]?.reason, 'disk_unclear');
  });

  it('creates guests under free VMIDs with their disks and interfaces, once, and the sync finds them', async () => {
    const lowest = Math.min(
      ...Array.from({ length: 99 }, (_, n) => 100 + n).filter((vmid) => !world.guests('lab').has(vmid)),
    );
    const ids = ['app-1', 'app-2'].map((name) => addVm(name, { target_node: 'pve1', target_storage: 'nas' }));
    for (const id of ids) {
      world.branch.create(disksPath, { virtual_machine: id, name: 'scsi0', size: 16_384 });
      world.branch.create('/virtualization/interfaces/', { virtual_machine: id, name: 'net0' });
    }
    // NetBox still has the record of this destroyed guest, so its VMID is not free.
    world.guests('lab').delete(101);
    const plan = await world.plan();
    assert.equal(plan.permitted, true, JSON.stringify(plan));
    const vmids = plan.verdicts.map(({ vmid }) => vmid ?? 0);
    assert.deepEqual([vmids[0], new Set([...vmids, 101]).size], [lowest, 3]);

    world.branch.merge();
    const diffs = ids.map((id) => world.branch.diffOf('create', id));
    const count = world.guests('lab').size;
    for (const [index, diff] of [...diffs, ...diffs].entries())
      assert.deepEqual(
        (await world.apply(diff)).map(({ status, vmid }) => [status, vmid]),
        [['succeeded', vmids[index % 2]]],
      );
    assert.equal(world.guests('lab').size, count + 2);
    const { scsi0, net0 } = world.config('lab', lowest);
    assert.match(`${scsi0} ${net0}`, /^nas:.*size=16G.* virtio=.*bridge=vmbr0/);
    await world.sync();
    assert.equal(
      ((await world.netbox.getByName(vmsPath, 'app-1')).custom_fields as Row).proxmox_vm_id,
      lowest,
    );
  });

  it('blocks a new VM that has no node or is not in a Proxmox cluster', async () => {
    addVm('no-node', {});
    addVm(
      'no-cluster',
      { target_node: 'pve1' },
      { cluster: null, site: tables().all('/dcim/sites/')[0]?.id },
    );
    assert.deepEqual(
      (await world.plan()).verdicts.map(({ reason }) => reason),
      ['node_missing', 'cluster_unknown'],
    );
  });

  it('keeps one metadata block and the remaining lines of the notes', async () => {
    const block = (tenant: number): string => `\`\`\`netbox-metadata\n{"tenant": ${tenant}}\n\`\`\``;
    world
      .guests('lab')
      .get(101)
      ?.config.set('description', `${block(1)}\nold title\nsecond line`);
    await world.sync();
    world.branch.update(vmsPath, web, { description: 'new title' });
    world.branch.merge();
    const diff = world.branch.diffOf('update', web) as { payload: Row };
    await world.apply({ ...diff, payload: { ...diff.payload, description: `new title\n\n${block(2)}` } });
    assert.equal(
      String(world.config('lab', 101).description).trim(),
      `new title\nsecond line\n\n${block(2)}`,
    );
  });

  it('files an approval request after the merge for a deletion that the plugin loses', async () => {
    world.branch.delete(vmsPath, await world.vm('old-wiki'));
    world.branch.delete(vmsPath, await world.vm('ci-runner-1'));
    world.guests('lab').delete(110);
    const { permitted, verdicts } = await world.plan();
    assert.equal(permitted, true);
    assert.ok(verdicts[0]?.findings.some(({ code }) => code === 'netbox_data_deleted'));
    assert.deepEqual(await requests(), []);
    const lost = {
      op: 'delete',
      status: 'failed',
      message: 'Deleted VM ChangeDiff does not contain a Proxmox VMID.',
    };
    world.branch.merge({ state: 'failed', per_vm_results: { 'old-wiki': lost, 'ci-runner-1': lost } });
    await eventually(requests, (filed) => filed.length > 0);
    assert.deepEqual(
      (await requests()).map(({ cluster, vmid, state, requested_by: by }) => [cluster, vmid, state, by]),
      [['lab', 105, 'pending', 'mira (via netbox)']],
    );
    assert.equal(world.guests('lab').has(105), true);
  });

  it('blocks a deletion whose records the token cannot see', async () => {
    world.branch.delete(vmsPath, await world.vm('old-wiki'));
    for (const path of ['/core/object-changes/', '/plugins/proxbox/apply-jobs/']) {
      world.branch.forbidden.add(path);
      assert.equal((await world.plan()).verdicts[0]?.reason, 'changes_unknown');
      world.branch.forbidden.clear();
    }
    assert.equal((await world.plan()).permitted, true);
  });

  it('takes the author of a deletion from the change log', async () => {
    world.branch.owner = 'eva';
    world.branch.delete(vmsPath, await world.vm('old-wiki'), 'tom');
    await world.plan();
    // A squash merge logs every change under the merging user.
    for (const entry of world.branch.changeLog) entry.user_name = 'mira';
    const lost = {
      op: 'delete',
      status: 'failed',
      message: 'Deleted VM ChangeDiff does not contain a Proxmox VMID.',
    };
    world.branch.merge({ state: 'failed', per_vm_results: { 'old-wiki': lost } });
    await eventually(requests, (filed) => filed.length > 0);
    assert.equal((await requests())[0]?.requested_by, 'mira, tom (via netbox)');
  });

  it('applies start on boot, and names every other changed field', async () => {
    const wiki = await world.vm('old-wiki');
    world.branch.update(vmsPath, wiki, { start_on_boot: 'on', comments: 'new', memory: null });
    world.branch.update(disksPath, diskOf(wiki), { description: 'fast' });
    world.branch.update(disksPath, diskOf(web), { size: 99_000 });
    assert.ok(
      (await world.plan()).summary?.includes(branchChangeMessages.partsNotSent({ objects: 'scsi0' })),
    );
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('update', wiki));
    assert.equal(world.config('lab', 105).onboot, '1');
    const fields = 'comments, memory, scsi0 (description)';
    assert.ok(
      result?.message?.includes(branchChangeMessages.fieldsNotApplied({ fields })),
      JSON.stringify(result),
    );
  });

  it('refuses start on boot for an original whose recovered copy runs', async () => {
    const identityOf = (cluster: string, vmid: number) =>
      toGuestIdentity(parseGuestConfig(world.config(cluster, vmid)));
    const recovered = {
      vmid: 105,
      newVmid: 101,
      kind: 'qemu',
      originalIdentity: identityOf('lab', 105),
      identity: identityOf('edge', 101),
      recovery: { source: 'lab', target: 'edge', isRunning: false },
    };
    for (const { api } of world.opened.changes?.intent.clusters ?? [])
      Object.assign(api.copySources ?? {}, { listRecovered: async () => [recovered] });
    const wiki = await world.vm('old-wiki');
    world.branch.update(vmsPath, wiki, { start_on_boot: 'on' });
    assert.equal((await world.plan()).verdicts[0]?.reason, 'other_copy_active');
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('update', wiki));
    assert.equal(result?.reason, 'other_copy_active');
    assert.notEqual(world.config('lab', 105).onboot, '1');
  });

  it('gives a new container start on boot and one address per family, and names the others', async () => {
    const { body } = await world.plugin.call(
      'GET',
      `/cloud/lxc/templates?endpoint_id=${world.endpoints.lab}`,
    );
    const id = addVm(
      'cache',
      { target_node: 'pve1', target_storage: 'nas', ostemplate: (body as Row[])[0]?.volid },
      { start_on_boot: 'on', disk: 4096 },
    );
    const nic = world.branch.create('/virtualization/interfaces/', { virtual_machine: id, name: 'eth0' });
    for (const address of ['192.0.2.77/24', '192.0.2.7/24', '2001:db8::77/64'])
      world.branch.create('/ipam/ip-addresses/', {
        address,
        assigned_object_type: 'virtualization.vminterface',
        assigned_object_id: nic,
      });
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('create', id, 'lxc'));
    const { onboot, net0 } = world.config('lab', result?.vmid ?? 0);
    assert.deepEqual(
      [onboot, String(net0).match(/ip6?=[^,]+/g)],
      ['1', ['ip=192.0.2.77/24', 'ip6=2001:db8::77/64']],
      JSON.stringify(result),
    );
    assert.ok(
      result?.message?.includes(branchChangeMessages.addressesNotApplied({ addresses: '192.0.2.7/24' })),
    );
  });

  it("divides a clone's vCPUs among the sockets of its template", async () => {
    const { body } = await world.plugin.call(
      'GET',
      `/cloud/vm/templates?endpoint_id=${world.endpoints.lab}&cloud_init_only=false`,
    );
    const template = (body as { results: Row[] }).results[0] ?? assert.fail();
    world.guests('lab').get(Number(template.source_vmid))?.config.set('sockets', '2');
    addVm('app', { target_node: template.target_node, template_vmid: template.source_vmid }, { vcpus: 6 });
    assert.equal((await world.plan()).verdicts[0]?.changes.find(({ key }) => key === 'cores')?.after, '3');
  });

  it('never writes back a shortened description or name', async () => {
    const notes = `Old ${'sentence '.repeat(35)}end`;
    world
      .guests('lab')
      .get(101)
      ?.config.set('description', notes)
      .set('name', `web.${'example.'.repeat(9)}net`);
    await world.sync();
    const { name, description } = tables().get(vmsPath, web) ?? assert.fail();
    world.branch.update(vmsPath, web, {
      name: String(name).replace('web', 'w'),
      description: String(description).replace('Old', 'New'),
    });
    assert.deepEqual(
      (await world.plan()).verdicts[0]?.findings
        .filter(({ verdict }) => verdict === 'blocked')
        .map(({ code, field }) => [code, field]),
      [
        ['text_shortened', 'name'],
        ['text_shortened', 'description'],
      ],
    );
    world.branch.update(vmsPath, web, { name, description: 'Shop' });
    world.branch.merge();
    await world.apply(world.branch.diffOf('update', web));
    assert.equal(String(world.config('lab', 101).description).trim(), `Shop\n${notes}`);
  });

  it('sets the vcpus option, and adds cores only if they are too few', async () => {
    const wiki = await world.vm('old-wiki');
    world.guests('lab').get(105)?.config.set('cores', '4').set('vcpus', '2');
    world.branch.merge();
    for (const [vcpus, expected] of [
      [3, ['4', '3']],
      [6, ['6', '6']],
    ] as const) {
      world.branch.update(vmsPath, wiki, { vcpus });
      const [result] = await world.apply(world.branch.diffOf('update', wiki));
      const config = world.config('lab', 105);
      assert.deepEqual([result?.status, config.cores, config.vcpus], ['succeeded', ...expected]);
    }
  });

  it('records an unknown requester if NetBox does not reveal who merged', async () => {
    const wiki = await world.vm('old-wiki');
    const diff = world.branch.diffOf('delete', wiki);
    world.branch.merge({ user: 9 });
    await world.apply({ ...diff, netbox_id: wiki });
    assert.equal((await requests())[0]?.requested_by, 'unknown user (via netbox)');
  });

  it('journals the user who merged, not the one that the request names', async () => {
    world.branch.update(vmsPath, web, { description: 'edited' });
    world.branch.merge();
    const run = (await world.send(world.branch.diffOf('update', web))).body as Row;
    const { entries } = (await world.admin.call('GET', '/audit?action=intent_update_qemu')).body as {
      entries: Row[];
    };
    assert.deepEqual([run.actor, entries[0]?.actor], ['mira (via netbox)', 'mira (via netbox)']);
  });

  it('keeps tags and notes that were added in Proxmox', async () => {
    const wiki = await world.vm('old-wiki');
    const tagIds = (...slugs: string[]) =>
      tables()
        .all('/extras/tags/')
        .filter(({ slug }) => slugs.includes(String(slug)))
        .map(({ id }) => id);
    await world.netbox.put('/extras/tags/', { name: 'billing', slug: 'billing' });
    await world.netbox.change('/extras/tags/', Number(tagIds('archive')[0]), { name: 'Retired systems' });
    await world.netbox.change(vmsPath, wiki, { tags: tagIds('proxbox', 'archive', 'billing') });
    world.guests('lab').get(105)?.config.set('tags', 'archive;do-not-stop').set('description', 'Call Eva');
    world.branch.update(vmsPath, wiki, { tags: tagIds('proxbox', 'billing', 'ci'), description: 'Wiki' });
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('update', wiki));
    const config = world.config('lab', 105);
    assert.deepEqual(
      [String(config.tags).split(';').sort(), String(config.description).trim()],
      [['ci', 'do-not-stop'], 'Wiki\nCall Eva'],
    );
    assert.ok(result?.message?.includes(branchChangeMessages.notesKept()));
  });

  it('warns before it replaces a value that was also changed in Proxmox', async () => {
    world.branch.update(vmsPath, await world.vm('old-wiki'), { vcpus: 3 });
    const hasWarning = async () =>
      (await world.plan()).verdicts[0]?.findings.some(({ code }) => code === 'changed_in_proxmox');
    assert.equal(await hasWarning(), false);
    world.guests('lab').get(105)?.config.set('cores', '6');
    assert.equal(await hasWarning(), true);
  });

  it('does not apply values that the branch received from the main schema', async () => {
    world.branch.update(vmsPath, web, { tags: [], memory: 512 });
    for (const change of world.branch.changes) change.current_data = change.modified_data;
    assert.equal((await world.plan()).verdicts[0]?.no_change, true);
  });

  it('applies only the cloud-init fields that the branch changed', async () => {
    const intent = { virtual_machine: web, cloud_init_user: 'ops', cloud_init_network: '{"ip":"dhcp"}' };
    world.branch.intents.push({ ...intent, id: 1 });
    world.branch.update(vmsPath, web, { comments: 'new user' });
    world.branch.changes.push({
      ...world.branch.changes[0],
      object_type: 'netbox_proxbox.proxmoxvmintent',
      original_data: { ...intent, cloud_init_user: 'root' },
      modified_data: intent,
    });
    assert.deepEqual(
      (await world.plan()).verdicts[0]?.changes.map(({ key }) => key),
      ['ciuser'],
    );
  });

  it('lets the disks, interfaces and notes of a created guest follow Proxmox', async () => {
    const nicsPath = '/virtualization/interfaces/';
    const id = addVm('app', { target_node: 'pve1', target_storage: 'nas' }, { description: 'App' });
    const vlan = await world.netbox.put('/ipam/vlans/', { vid: 20, name: 'servers' });
    const disk = world.branch.create(disksPath, { virtual_machine: id, name: 'scsi0', size: 20_000 });
    const nic = world.branch.create(nicsPath, {
      virtual_machine: id,
      name: 'net0',
      mode: 'access',
      untagged_vlan: vlan,
    });
    world.branch.merge();
    const [result] = await world.apply(world.branch.diffOf('create', id));
    const { config } = world.guests('lab').get(result?.vmid ?? 0) ?? assert.fail();
    config.set('net0', String(config.get('net0')).replace(',tag=20', '')).set('description', 'Shop');
    await world.sync();
    await world.plugin.stage(`${vmsPath}interfaces/create`);
    assert.deepEqual(
      [
        tables().get(disksPath, disk)?.size,
        tables().get(nicsPath, nic)?.untagged_vlan,
        tables().get(vmsPath, id)?.description,
      ],
      [20_480, null, 'Shop'],
    );
  });

  it('plans a container although the plan summary page sends it as a VM', async () => {
    const type = await world.netbox.getByName('/virtualization/virtual-machine-types/', 'LXC Container');
    const id = addVm(
      'cache',
      { target_node: 'pve1', target_storage: 'nas' },
      { virtual_machine_type: type.id },
    );
    const diffs = [{ op: 'create', kind: 'qemu', netbox_id: id, name: 'cache' }];
    const { body } = await world.plugin.call('POST', '/intent/plan', { branch_id: world.branch.id, diffs });
    const [verdict] = (body as { verdicts: Row[] }).verdicts;
    assert.deepEqual([verdict?.kind, verdict?.reason], ['lxc', 'ostemplate_missing']);
  });

  it('warns about a plaintext password in user data that is blocked', async () => {
    addVm('app', { target_node: 'pve1', cloud_init_user_data: 'password: swordfish' });
    const [verdict] = (await world.plan()).verdicts;
    const finding =
      verdict?.findings.find(({ code }) => code === 'plaintext_password_warning') ?? assert.fail();
    assert.deepEqual([verdict?.verdict, verdict?.message?.includes(finding.message)], ['blocked', true]);
  });

  it("tags a guest while NetBox's deletion request is open, and rejects other tags", async () => {
    const target = { vmid: 105, node: 'pve2', kind: 'qemu', tag: 'proxbox-pending-deletion' };
    const isTagged = (): boolean => String(world.config('lab', 105).tags).includes(target.tag);
    assert.equal(
      (await world.plugin.call('PUT', '/intent/tag-pending-deletion', { ...target, tag: 'x' })).status,
      422,
    );
    const elsewhere = await world.plugin.call('PUT', '/intent/tag-pending-deletion', {
      ...target,
      node: 'pve1',
    });
    assert.deepEqual(rejectionOf(elsewhere), [409, 'guest_missing']);
    await world.plugin.call('PUT', '/intent/tag-pending-deletion', target);
    assert.deepEqual([isTagged(), (await requests())[0]?.state], [true, 'pending']);
    await world.plugin.call('PUT', '/intent/untag-pending-deletion', target);
    assert.deepEqual([isTagged(), (await requests())[0]?.state], [false, 'rejected']);
  });
});
