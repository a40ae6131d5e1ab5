import assert from 'node:assert/strict';
import { computeSweepCode } from '../../../../src/aggregator/netbox/orphanConfirmation.ts';
import { netboxChangeMessages } from '../../../../src/netbox/netboxChangeMessages.ts';
import {
  assignedToInterface,
  nicWith,
  noteLabels,
  paths,
  putCluster,
  putNamed,
  rowOf,
  syncAndAssertIdempotent,
  valuesOf,
  writtenValue,
} from '../../../support/netbox/existingData.ts';
import { fleetOf, macOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, interfaces, disks, addresses } = paths;

describeOnNetBox('ownership per field', (use, isReal) => {
  it('keeps everything that a user entered on an adopted VM and its parts', async () => {
    const netbox = use();
    const guest = (notes: string | null, tags: string[], parts = {}) =>
      fleetOf({ guests: { 101: { name: 'web', tags, parts: { notes, ...parts } } } });
    const tag = await putNamed(netbox, paths.tags, 'shop');
    const vm = await netbox.put(vms, {
      name: 'web',
      cluster: await putCluster(netbox, 'prod'),
      comments: 'Ask Ada',
      tags: [tag],
    });
    const disk = await netbox.put(disks, {
      virtual_machine: vm,
      name: 'scsi0',
      size: 20_000,
      description: 'System',
    });
    const nic = await netbox.put(interfaces, { virtual_machine: vm, name: 'net0', enabled: false });
    const mac = await netbox.put(paths.macs, {
      mac_address: '02:00:00:00:00:01',
      ...assignedToInterface(nic),
    });
    await netbox.change(interfaces, nic, { primary_mac_address: mac });
    const address = await netbox.put(addresses, {
      address: '10.1.0.102/24',
      dns_name: 'www.example.net',
      status: 'dhcp',
      ...assignedToInterface(nic),
    });
    const entered = async () => [
      await valuesOf(netbox, vms, vm, 'comments'),
      await valuesOf(netbox, disks, disk, 'size', 'description'),
      await valuesOf(netbox, interfaces, nic, 'enabled', 'primary_mac_address'),
      await valuesOf(netbox, paths.macs, mac, 'mac_address'),
      await valuesOf(netbox, addresses, address, 'address', 'dns_name', 'status', 'assigned_object_id'),
    ];
    const before = await entered();
    const { plan } = await syncAndAssertIdempotent(netbox, guest('Shop\nsecond line', ['shop']), {
      adopt: ['all'],
    });
    assert.deepEqual(noteLabels(plan), ['web net0', 'web scsi0']);
    await syncAndAssertIdempotent(netbox, guest(null, [], { disks: [], nics: [] }));
    assert.deepEqual(await entered(), before);
    assert.partialDeepStrictEqual(await rowOf(netbox, vms, vm), { memory: 4096, tags: [{ id: tag }] });

    await syncAndAssertIdempotent(netbox, guest(null, []), { adopt: ['disk:prod/101/scsi0'] });
    assert.deepEqual(await valuesOf(netbox, disks, disk, 'size', 'description'), [32_768, 'System']);
  });

  it('previews everything that deleting a VM deletes, and keeps its annotated address', async () => {
    const netbox = use();
    await update(
      netbox,
      fleetOf({ guests: { 101: { parts: { nics: nicWith(101, '10.1.0.5/24', '10.1.0.6/24') } } } }),
    );
    const { id, primary_ip4: primary } = await netbox.getByName(vms, 'guest-101');
    await netbox.change(addresses, Number(writtenValue(primary)), { description: 'In the firewall' });
    await update(netbox, fleetOf(), { sweep: 'mark' });
    const preview = async () => (await update(netbox, fleetOf(), { isDryRun: true })).plan.orphans;
    const code = computeSweepCode(await preview());
    const parent = { parent_object_type: 'virtualization.virtualmachine', parent_object_id: id };
    await netbox.put(paths.services, { ...parent, name: 'ssh', protocol: 'tcp', ports: [22] });
    const orphans = await preview();
    assert.notEqual(computeSweepCode(orphans), code);
    assert.deepEqual(
      orphans[0]?.deletion.deletedObjects.map((text) => text.replace(/ \(TCP.*/i, '')),
      [
        'disk scsi0',
        'interface net0',
        netboxChangeMessages.macAddress({ address: macOf(101) }),
        netboxChangeMessages.ipAddress({ address: '10.1.0.6/24' }),
        'service ssh',
      ],
    );
    assert.deepEqual((await update(netbox, fleetOf(), { sweep: 'delete' })).outcome?.failed, []);
    assert.deepEqual(await netbox.all(vms), []);
    assert.deepEqual(
      await valuesOf(netbox, addresses, writtenValue(primary), 'description', 'assigned_object_id'),
      ['In the firewall', null],
    );
  });

  if (isReal) return;

  it('does not delete a VM whose annotated address could not be unassigned', async () => {
    const netbox = use();
    await update(netbox, fleetOf({ guests: { 101: {} } }));
    const address = Number(writtenValue((await netbox.getByName(vms, 'guest-101')).primary_ip4));
    await netbox.change(addresses, address, { description: 'In the firewall' });
    await update(netbox, fleetOf(), { sweep: 'mark' });
    Object.assign(netbox.standIn ?? {}, {
      intercept: ({ method, path }: { method: string; path: string }) =>
        method === 'PATCH' && path === addresses ? { status: 403, body: '{"detail":"No."}' } : null,
    });
    const { outcome } = await update(netbox, fleetOf(), { sweep: 'delete' });
    assert.deepEqual(
      outcome?.failed.map(({ change }) => change.kind),
      ['ipAddress', 'vm'],
    );
    assert.ok(await rowOf(netbox, addresses, address));
  });

  it('stops maintaining comments and a disk description once a user has edited them', async () => {
    const netbox = use();
    const guest = (notes: string, storage: string) =>
      fleetOf({
        guests: {
          101: { parts: { notes, disks: [{ key: 'scsi0', sizeBytes: 2 ** 30, storage, format: null }] } },
        },
      });
    await update(netbox, guest('Shop\nfirst', 'ceph'));
    const vm = Number((await netbox.all(vms))[0]?.id);
    const disk = Number((await netbox.all(disks))[0]?.id);
    const texts = async () => [
      ...(await valuesOf(netbox, vms, vm, 'comments')),
      ...(await valuesOf(netbox, disks, disk, 'description')),
    ];
    // NetBox's form sends every line break as CRLF, also in fields that were not touched.
    await netbox.change(vms, vm, { comments: 'Shop\r\nfirst' });
    await syncAndAssertIdempotent(netbox, guest('Shop\nsecond', 'nas'));
    assert.deepEqual(await texts(), ['Shop\nsecond', 'Storage: nas']);
    await netbox.change(vms, vm, { comments: 'Shop\nsecond\nAsk Ada' });
    await netbox.change(disks, disk, { description: 'System' });
    for (const notes of ['Shop\nthird', 'Shop']) await syncAndAssertIdempotent(netbox, guest(notes, 'ceph'));
    assert.deepEqual(await texts(), ['Shop\nsecond\nAsk Ada', 'System']);
  });

  it('keeps an address with a journal entry when the guest gets another one', async () => {
    const netbox = use();
    await update(netbox, fleetOf({ guests: { 101: {} } }));
    const address = writtenValue((await netbox.getByName(vms, 'guest-101')).primary_ip4);
    await netbox.put('/extras/journal-entries/', {
      assigned_object_type: 'ipam.ipaddress',
      assigned_object_id: address,
      comments: 'Blocked once',
    });
    await syncAndAssertIdempotent(
      netbox,
      fleetOf({ guests: { 101: { parts: { nics: nicWith(101, '10.1.0.9/16') } } } }),
    );
    assert.deepEqual(await valuesOf(netbox, addresses, address, 'address'), ['10.1.0.102/16']);
  });

  it('adds no disk next to manually entered disks that it cannot match', async () => {
    const netbox = use();
    const vm = await netbox.put(vms, { name: 'db', cluster: await putCluster(netbox, 'prod') });
    for (const [name, size] of [
      ['root', 20_000],
      ['data', 12_000],
    ])
      await netbox.put(disks, { virtual_machine: vm, name, size });
    const fleet = fleetOf({ guests: { 101: { name: 'db' } } });
    const { plan } = await syncAndAssertIdempotent(netbox, fleet, { adopt: ['all'] });
    assert.deepEqual(noteLabels(plan), ['db scsi0', 'db root', 'db data']);
    assert.equal((await netbox.all(disks)).length, 2);
    await syncAndAssertIdempotent(netbox, fleet, { adopt: ['disk:prod/101/scsi0'] });
    assert.equal((await netbox.all(disks)).length, 3);
  });

  it('skips a tag that NetBox restricts to devices', async () => {
    const netbox = use();
    await netbox.put(paths.tags, { name: 'backup', slug: 'backup', object_types: ['dcim.device'] });
    const { plan } = await syncAndAssertIdempotent(
      netbox,
      fleetOf({ guests: { 101: { tags: ['backup', 'web'] } } }),
    );
    assert.equal(noteLabels(plan).length, 1);
    assert.deepEqual(
      ((await netbox.getByName(vms, 'guest-101')).tags as { slug: string }[]).map(({ slug }) => slug),
      ['proxbox', 'web'],
    );
  });

  it('writes nothing after an upgrade from 0.2.0, and keeps maintaining what that release wrote', async () => {
    const netbox = use();
    const nics = partsOf(101).nics.map((nic) => ({ ...nic, vlan: 20 }));
    const fleet = fleetOf({ guests: { 101: { tags: ['old'], parts: { notes: 'Shop\nmore', nics } } } });
    await update(netbox, fleet);
    await netbox.remove(
      paths.customFields,
      Number((await netbox.getByName(paths.customFields, 'proxbox_owned')).id),
    );
    for (const table of netbox.standIn?.tables.rows.values() ?? [])
      for (const row of table.values())
        delete (row.custom_fields as Record<string, unknown> | undefined)?.proxbox_owned;
    await netbox.put(paths.customFields, {
      name: 'proxbox_vlan',
      type: 'integer',
      object_types: ['virtualization.vminterface'],
    });
    const vm = Number((await netbox.all(vms))[0]?.id);
    const nic = Number((await netbox.all(interfaces))[0]?.id);
    await netbox.change(interfaces, nic, { custom_fields: { proxbox_vlan: 20 } });
    await netbox.change(vms, vm, {
      custom_fields: { proxbox: { id: 'prod/101', name: 'guest-101', tags: ['old'], comments: true } },
    });
    assert.equal((await update(netbox, fleet)).requestCounts.writes, 0);

    await syncAndAssertIdempotent(
      netbox,
      fleetOf({
        guests: { 101: { parts: { notes: 'Shop', disks: [], nics: nicWith(101, '10.1.0.9/16') } } },
      }),
    );
    const { comments, tags, primary_ip4: primary } = await netbox.getByName(vms, 'guest-101');
    assert.deepEqual([comments, (tags as unknown[]).length, await netbox.all(disks)], ['', 1, []]);
    assert.deepEqual(await valuesOf(netbox, addresses, writtenValue(primary), 'address'), ['10.1.0.9/16']);
    assert.deepEqual(await valuesOf(netbox, interfaces, nic, 'untagged_vlan', 'mode'), [null, null]);
  });
});
