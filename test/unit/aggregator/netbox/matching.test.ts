import assert from 'node:assert/strict';
import { confirmOrphans } from '../../../../src/aggregator/netbox/orphanConfirmation.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import {
  assignedToInterface,
  mergeFleets,
  noteLabels,
  paths,
  putCluster,
  putDevice,
  putNamed,
  syncAndAssertIdempotent,
  valuesOf,
  writtenValue,
} from '../../../support/netbox/existingData.ts';
import { fleetOf, macOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, interfaces, devices, clusters, addresses } = paths;

const questionsOf = ({ plan }: Awaited<ReturnType<typeof update>>) =>
  plan.possibleMatches.map(({ key, id }) => [key, id]);
const edge = (guests = {}) =>
  fleetOf({ key: 'edge', cluster: { name: 'edge' }, nodes: [{ ip: '10.9.0.1' }], guests });
const twoNodes = [{}, { name: 'pve2', ip: '10.0.0.12' }];

describeOnNetBox('matching', (use, isReal) => {
  it('asks about a device and a VM that were entered with their domain, and derives nothing meanwhile', async () => {
    const netbox = use();
    const device = await putDevice(netbox, 'PVE1.example.net', 'Berlin');
    const vm = await netbox.put(vms, {
      name: 'web.example.net',
      site: await putNamed(netbox, '/dcim/sites/', 'Berlin'),
    });
    const fleet = fleetOf({ guests: { 101: { name: 'web' } } });
    const first = await update(netbox, fleet);
    assert.deepEqual(
      [questionsOf(first), first.requestCounts.writes],
      [
        [
          ['device:prod/pve1', device],
          ['vm:prod/101', vm],
        ],
        0,
      ],
    );
    await syncAndAssertIdempotent(netbox, fleet, { adopt: ['all'] });
    assert.deepEqual(
      [...(await netbox.all(devices)), ...(await netbox.all(vms))].map(({ name }) => name),
      ['PVE1.example.net', 'web.example.net'],
    );
  });

  it('asks about a device with the node address and a VM with the MAC address under any name', async () => {
    const netbox = use();
    const device = await putDevice(netbox, 'rack7-u12', 'Berlin');
    const port = await netbox.put('/dcim/interfaces/', { device, name: 'mgmt', type: 'other' });
    const fleet = fleetOf({ guests: { 101: {} } });
    await netbox.put(addresses, {
      address: `${fleet.records.nodes[0]?.ip}/24`,
      assigned_object_type: 'dcim.interface',
      assigned_object_id: port,
    });
    const vm = await netbox.put(vms, { name: 'Web shop', cluster: await putCluster(netbox, 'Legacy') });
    await netbox.put(paths.macs, {
      mac_address: macOf(101),
      ...assignedToInterface(await netbox.put(interfaces, { virtual_machine: vm, name: 'eth0' })),
    });
    assert.deepEqual(questionsOf(await update(netbox, fleet)), [
      ['device:prod/pve1', device],
      ['vm:prod/101', vm],
    ]);
    await syncAndAssertIdempotent(netbox, fleet, { adopt: ['all'] });
    for (const path of [devices, vms, interfaces, paths.macs])
      assert.equal((await netbox.all(path)).length, 1, path);
  });

  it('recognizes a cluster by its members, and previews every question and change that adopting implies', async () => {
    const netbox = use();
    const cluster = await putCluster(netbox, 'Edge Proxmox');
    await putDevice(netbox, 'pve1', 'Berlin', { cluster });
    await netbox.put(vms, { name: 'web', cluster });
    const fleet = fleetOf({ guests: { 101: { name: 'web' }, 102: { name: 'db' } } });
    const { plan, requestCounts: sent } = await update(netbox, fleet);
    assert.equal(sent.writes, 0);
    assert.deepEqual(
      plan.possibleMatches.map(({ key, prerequisiteKey }) => [key, prerequisiteKey]),
      [
        ['cluster:prod', null],
        ['device:prod/pve1', 'cluster:prod'],
        ['vm:prod/101', 'cluster:prod'],
      ],
    );
    const { outcome } = await syncAndAssertIdempotent(netbox, fleet, { adopt: ['all'] });
    assert.deepEqual(
      new Set(plan.possibleMatches.flatMap(({ changes }) => changes)),
      new Set(outcome?.written),
    );
    assert.deepEqual(
      (await netbox.all(clusters)).map(({ name }) => name),
      ['Edge Proxmox'],
    );
  });

  it('follows mappings, also away from a device that an earlier run created', async () => {
    const netbox = use();
    const fleet = fleetOf({ guests: { 101: {} } });
    const cluster = await putCluster(netbox, 'Hall 2');
    await syncAndAssertIdempotent(netbox, fleet, { config: { mappings: { prod: cluster } } });
    const device = await putDevice(netbox, 'rack7-u12', 'Berlin');
    const wrong = await update(netbox, fleet, { config: { mappings: { 'prod/pve1': 'rack8' } } });
    assert.deepEqual(
      [wrong.plan.problems.map(({ label }) => label), wrong.requestCounts.writes],
      [['pve1'], 0],
    );
    await syncAndAssertIdempotent(netbox, fleet, { config: { mappings: { 'prod/pve1': 'rack7-u12' } } });
    assert.deepEqual(await valuesOf(netbox, vms, (await netbox.all(vms))[0]?.id, 'cluster', 'device'), [
      cluster,
      device,
    ]);
    assert.equal((await update(netbox, fleet)).plan.ids.get('device:prod/pve1'), device);
  });

  it('creates a new VM for a reused VMID, and lists the previous VM as an orphan', async () => {
    const netbox = use();
    await update(netbox, fleetOf({ guests: { 110: { name: 'runner', parts: { uuid: 'a' } } } }));
    const { id } = await netbox.getByName(vms, 'runner');
    await netbox.change(vms, Number(id), { comments: 'Ask Ada' });
    const fleet = fleetOf({
      guests: { 110: { name: 'payroll', parts: { uuid: 'b', nics: partsOf(111).nics } } },
    });
    await syncAndAssertIdempotent(netbox, fleet);
    assert.equal((await netbox.getByName(vms, 'payroll')).comments, '');
    assert.partialDeepStrictEqual(await netbox.getByName(vms, 'runner'), {
      comments: 'Ask Ada',
      custom_fields: { proxmox_vm_id: null },
    });
    assert.deepEqual(
      (await confirmOrphans((await update(netbox, fleet)).plan.orphans, [clusterWithoutFreeVmids])).map(
        (orphans) => orphans.id,
      ),
      [id],
    );
  });

  it('asks when only the UUID of a guest has changed, and takes either answer', async () => {
    const netbox = use();
    const fleet = (uuid: string) => fleetOf({ guests: { 101: { name: 'web', parts: { uuid } } } });
    await update(netbox, fleet('a'));
    const { id } = await netbox.getByName(vms, 'web');
    const open = await update(netbox, fleet('b'));
    assert.deepEqual(
      [questionsOf(open), open.plan.orphans, open.requestCounts.writes],
      [[['vm:prod/101', id]], [], 0],
    );
    await syncAndAssertIdempotent(netbox, fleet('b'), { adopt: ['vm:prod/101'] });
    assert.deepEqual(questionsOf(await update(netbox, fleet('b'))), []);
    await syncAndAssertIdempotent(netbox, fleet('c'), { adoptMappings: { 'prod/101': 'new' } });
    const after = await update(netbox, fleet('c'));
    assert.deepEqual([questionsOf(after), after.plan.orphans.map((orphans) => orphans.id)], [[], [id]]);
  });

  it('moves the VM of a guest that moved to another cluster, and asks while the former cluster is not read', async () => {
    const netbox = use();
    const guest = {
      name: 'cad',
      parts: { uuid: 'a', nics: partsOf(101).nics.map((nic) => ({ ...nic, vlan: 20 })) },
    };
    await update(netbox, mergeFleets(fleetOf({ guests: { 101: guest } }), edge()));
    const { id } = await netbox.getByName(vms, 'cad');
    assert.deepEqual(questionsOf(await update(netbox, edge({ 205: guest }))), [['vm:edge/205', id]]);
    const { plan } = await syncAndAssertIdempotent(netbox, mergeFleets(fleetOf(), edge({ 205: guest })));
    assert.deepEqual([plan.orphans, (await netbox.all(vms)).length], [[], 1]);
    const { id: cluster, scope_id: site } = await netbox.getByName(clusters, 'edge');
    assert.deepEqual(await valuesOf(netbox, vms, id, 'cluster', 'site'), [cluster, site]);
    const vlan = writtenValue((await netbox.all(interfaces))[0]?.untagged_vlan);
    assert.deepEqual(await valuesOf(netbox, '/ipam/vlans/', vlan, 'site'), [site]);
  });

  it('gives a cluster over two sites no site, and moves a migrated VM to the site of its node', async () => {
    const netbox = use();
    await putDevice(netbox, 'pve1', 'Berlin');
    const hamburg = await valuesOf(netbox, devices, await putDevice(netbox, 'pve2', 'Hamburg'), 'site');
    const nics = partsOf(101).nics.map((nic) => ({ ...nic, vlan: 20 }));
    const fleet = (node: string) => fleetOf({ nodes: twoNodes, guests: { 101: { node, parts: { nics } } } });
    await syncAndAssertIdempotent(netbox, fleet('pve1'), { adopt: ['all'] });
    assert.equal((await netbox.getByName(clusters, 'prod')).scope_id, null);
    await syncAndAssertIdempotent(netbox, fleet('pve2'));
    assert.deepEqual(await valuesOf(netbox, vms, (await netbox.all(vms))[0]?.id, 'site'), hamburg);
  });

  it('gives new objects the configured tenant, else the tenant of their cluster', async () => {
    const netbox = use();
    const tenant = await putNamed(netbox, paths.tenants, 'Acme');
    const unknown = await update(netbox, fleetOf(), { config: { tenants: { prod: 'nobody' } } });
    assert.deepEqual([unknown.plan.problems.length, unknown.requestCounts.writes], [1, 0]);
    await syncAndAssertIdempotent(netbox, fleetOf({ guests: { 101: {} } }), {
      config: { tenants: { prod: 'acme' } },
    });
    await syncAndAssertIdempotent(netbox, fleetOf({ guests: { 101: {}, 102: {} } }));
    assert.deepEqual(
      (await netbox.all(vms)).map((vm) => writtenValue(vm.tenant)),
      [tenant, tenant],
    );
  });

  if (isReal) return;

  it('skips a guest whose VM the token cannot see, and reports a duplicate VM', async () => {
    const netbox = use();
    const tables = netbox.standIn?.tables ?? assert.fail();
    const fleet = fleetOf({ guests: { 101: { name: 'router' } } });
    await update(netbox, fleet);
    const { id, cluster, custom_fields } = await netbox.getByName(vms, 'router');
    await netbox.change(vms, Number(id), { tenant: await putNamed(netbox, paths.tenants, 'Acme') });
    tables.isVisible = (path, row) => path !== vms || row.tenant === null;
    const hidden = await update(netbox, fleet);
    assert.deepEqual(
      [hidden.plan.problems.map(({ label }) => label), hidden.requestCounts.writes],
      [['router'], 0],
    );
    tables.isVisible = () => true;
    const copy = await netbox.put(vms, { name: 'router', cluster: writtenValue(cluster), custom_fields });
    assert.match(
      (await update(netbox, fleet)).plan.problems[0]?.text ?? '',
      messagePattern(netboxFindingMessages.duplicateObject, { syncedId: Number(id), otherId: copy }),
    );
  });

  it('asks about a manually entered VM although it has the proxbox tag', async () => {
    const netbox = use();
    await update(netbox, fleetOf());
    const tags = [(await netbox.getByName(paths.tags, 'Proxbox')).id];
    const vm = await netbox.put(vms, {
      name: 'web',
      cluster: (await netbox.getByName(clusters, 'prod')).id,
      tags,
    });
    assert.deepEqual(questionsOf(await update(netbox, fleetOf({ guests: { 101: { name: 'web' } } }))), [
      ['vm:prod/101', vm],
    ]);
  });

  it('reports the device of a removed node, and skips templates on request', async () => {
    const netbox = use();
    const guests = { 900: { template: true } };
    await update(netbox, fleetOf({ nodes: twoNodes, guests }));
    const fleet = fleetOf({ guests: { ...guests, 901: { template: true } } });
    const { plan } = await update(netbox, fleet, { config: { includeTemplates: false } });
    assert.deepEqual([noteLabels(plan), plan.changes, plan.orphans], [['pve2'], [], []]);
  });
});

const clusterWithoutFreeVmids = { key: 'prod', get: () => Promise.reject(new Error('The VMID is in use.')) };
