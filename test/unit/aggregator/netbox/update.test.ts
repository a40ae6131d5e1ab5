import assert from 'node:assert/strict';
import type { WriteOutcome } from '../../../../src/aggregator/netbox/write/writePlan.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { nicWith, putDevice } from '../../../support/netbox/existingData.ts';
import { fleetOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import { type NetBoxUnderTest, netboxTargets } from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';
const interfaces = '/virtualization/interfaces/';
const disks = '/virtualization/virtual-disks/';
const addresses = '/ipam/ip-addresses/';
const clusters = '/virtualization/clusters/';
const devices = '/dcim/devices/';
const customFields = '/extras/custom-fields/';

const idOf = (value: unknown): unknown => (value as { id?: number } | null)?.id ?? null;
const choiceOf = (value: unknown): unknown => (value as { value?: string } | null)?.value ?? null;
const slugsOf = (row: Record<string, unknown>): string[] =>
  (row.tags as { slug: string }[]).map(({ slug }) => slug).sort();

const failuresOf = (outcome: WriteOutcome | null): string[] =>
  (outcome?.failed ?? []).map(({ change, message }) => `${change.label}: ${message}`);

for (const [target, start] of netboxTargets())
  describe(`a sync to ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    it('creates clusters, nodes and guests with their parts, and has nothing to do on a repeat', async () => {
      const file = { key: 'scsi0', sizeBytes: 2 ** 35, storage: 'nas', format: 'qcow2' };
      const fleet = fleetOf({
        guests: {
          101: { name: 'web', tags: ['front'], parts: { disks: [file] } },
          201: { kind: 'lxc', name: 'dns' },
        },
      });
      const first = await update(netbox, fleet);
      assert.deepEqual(failuresOf(first.outcome), []);

      const web = await netbox.getByName(vms, 'web');
      const device = await netbox.getByName(devices, 'pve1');
      assert.equal(choiceOf(web.status), 'active');
      assert.equal(idOf(web.device), device.id);
      assert.equal(web.memory, 4096);
      assert.equal(web.vcpus, 4);
      assert.deepEqual(slugsOf(web), ['front', 'proxbox']);
      assert.equal((web.custom_fields as Record<string, unknown>).proxmox_vm_id, 101);
      const nic = (await netbox.all(interfaces)).find((row) => idOf(row.virtual_machine) === web.id);
      assert.equal(
        (nic?.primary_mac_address as { mac_address?: string } | undefined)?.mac_address,
        'BC:24:11:00:00:65',
      );
      const address = (await netbox.all(addresses)).find((row) => row.id === idOf(web.primary_ip4));
      assert.equal(address?.address, '10.1.0.102/16');
      assert.equal(address?.dns_name, 'host-101');
      assert.equal(address?.assigned_object_id, nic?.id);
      assert.deepEqual(
        (await netbox.all(disks)).map((row) => [row.name, row.size, row.description]),
        [
          ['scsi0', 32768, 'Storage: nas | Format: qcow2'],
          ['scsi0', 32768, 'Storage: ceph'],
        ],
      );

      const again = await update(netbox, fleet);
      assert.deepEqual(again.plan.changes, []);
      // Tags, types, roles and custom fields are read from the rows that contain them.
      assert.deepEqual(again.requestCounts, { reads: 8, writes: 0 });
    });

    it('writes nothing in a dry run', async () => {
      const { plan, requestCounts: sent } = await update(netbox, fleetOf({ guests: { 101: {} } }), {
        isDryRun: true,
      });
      assert.ok(plan.changes.length > 10);
      assert.equal(sent.writes, 0);
      assert.deepEqual(await netbox.all(vms), []);
      if (netbox.standIn !== null)
        assert.deepEqual([...new Set(netbox.standIn.requests.map(({ method }) => method))], ['GET']);
    });

    it('changes only what differs, in one request for each kind', async () => {
      await update(netbox, fleetOf({ guests: { 101: {}, 102: {} } }));
      const { plan, requestCounts: sent } = await update(
        netbox,
        fleetOf({ guests: { 101: { status: 'stopped' }, 102: {} } }),
      );
      assert.deepEqual(
        plan.changes.map(({ action, key, fields }) => [action, key, fields.map(({ field }) => field)]),
        [['update', 'vm:prod/101', ['status']]],
      );
      assert.equal(sent.writes, 1);
      assert.equal(choiceOf((await netbox.getByName(vms, 'guest-101')).status), 'offline');
    });

    it("keeps users' names, tags and comments, and their descriptions unless overwriting is on", async () => {
      const fleet = fleetOf({ guests: { 101: { name: 'web' } } });
      await update(netbox, fleet);
      const tag = await netbox.put('/extras/tags/', { name: 'Billing', slug: 'billing' });
      const { id, tags } = await netbox.getByName(vms, 'web');
      await netbox.change(vms, Number(id), {
        name: 'shop',
        comments: 'ask Ada first',
        description: 'the shop',
        tags: [...(tags as { id: number }[]).map((entry) => entry.id), tag],
      });

      const kept = await update(netbox, fleet);
      assert.deepEqual(kept.plan.changes, []);

      await update(netbox, fleet, { overwrite: { vm_description: true } });
      const shop = await netbox.getByName(vms, 'shop');
      assert.equal(shop.comments, 'ask Ada first');
      assert.equal(shop.description, 'Synced from Proxmox node pve1');
      assert.deepEqual(slugsOf(shop), ['billing', 'proxbox']);
    });

    it("uses Proxmox's tag colors, except on tags that a user created", async () => {
      await netbox.put('/extras/tags/', { name: 'db', slug: 'db', color: '00ff00' });
      await netbox.put('/extras/tags/', { name: 'old', slug: 'old' });
      const colors = new Map(['db', 'old', 'Web'].map((tag) => [tag, '1e88e5']));
      const fleet = {
        ...fleetOf({ guests: { 101: { tags: ['db', 'old', 'plain', 'web'] } } }),
        tagColors: new Map([['prod', colors]]),
      };
      await update(netbox, fleet);
      assert.deepEqual(
        Object.fromEntries(
          (await netbox.all('/extras/tags/'))
            .filter(({ slug }) => !String(slug).includes('discovered'))
            .map(({ slug, color }) => [slug, color]),
        ),
        { db: '00ff00', old: '9e9e9e', web: '1e88e5', plain: '9e9e9e', proxbox: 'ff5722' },
      );
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it("creates proxbox-api's tags once, and does not recreate a deleted one", async () => {
      const fleet = fleetOf({ guests: { 101: {} } });
      await update(netbox, fleet);
      const tags = await netbox.all('/extras/tags/');
      assert.deepEqual(tags.map(({ slug }) => slug).sort(), [
        'proxbox',
        ...['cluster', 'lxc', 'node', 'qemu'].map((kind) => `proxbox-discovered-${kind}`),
      ]);
      await netbox.remove('/extras/tags/', Number(tags.find(({ slug }) => slug !== 'proxbox')?.id));
      assert.equal((await update(netbox, fleet)).requestCounts.writes, 0);
    });

    it("updates a tag's color unless a user has changed it", async () => {
      const colored = (color: string | null) => ({
        ...fleetOf({ guests: { 101: { tags: ['db', 'web'] }, 102: {} } }),
        tagColors: new Map([
          ['prod', new Map(color === null ? [] : ['db', 'web'].map((tag) => [tag, color]))],
        ]),
      });
      const tag = (name: string) => netbox.getByName('/extras/tags/', name);
      await update(netbox, colored('1e88e5'));
      await netbox.change('/extras/tags/', Number((await tag('db')).id), { color: '00ff00' });
      // The recorded color must survive both unread colors and an incremental sync of another guest.
      assert.deepEqual((await update(netbox, colored(null))).plan.changes, []);
      await update(netbox, colored('aa0000'), { changed: ['vm:prod/102'] });
      await update(netbox, colored('aa0000'));
      assert.deepEqual([(await tag('db')).color, (await tag('web')).color], ['00ff00', 'aa0000']);
      assert.deepEqual((await update(netbox, colored('aa0000'))).plan.changes, []);
    });

    it('puts long notes into the comments, and clears only comments that it wrote', async () => {
      const withNotes = (notes: string) => fleetOf({ guests: { 101: { parts: { notes } } } });
      await update(netbox, withNotes('Shop\n\nAsk Ada first'));
      const described = async () => {
        const { description, comments } = await netbox.getByName(vms, 'guest-101');
        return [description, comments];
      };
      assert.deepEqual(await described(), ['Shop', 'Shop\n\nAsk Ada first']);
      await update(netbox, withNotes('Shop'));
      assert.deepEqual(await described(), ['Shop', '']);
      const { id } = await netbox.getByName(vms, 'guest-101');
      await netbox.change(vms, Number(id), { comments: 'by hand' });
      assert.deepEqual((await update(netbox, withNotes('Shop'))).plan.changes, []);
    });

    it('renames a VM and removes tags that the guest no longer has', async () => {
      await update(netbox, fleetOf({ guests: { 101: { name: 'web', tags: ['old', 'kept'] } } }));
      const { outcome } = await update(
        netbox,
        fleetOf({ guests: { 101: { name: 'shop', tags: ['kept', 'new'] } } }),
      );
      assert.deepEqual(failuresOf(outcome), []);
      assert.deepEqual(slugsOf(await netbox.getByName(vms, 'shop')), ['kept', 'new', 'proxbox']);
      assert.equal((await netbox.all(vms)).length, 1);
    });

    it('asks about a manually entered VM, and adopts it without a duplicate', async () => {
      await update(netbox, fleetOf());
      const cluster = await netbox.getByName(clusters, 'prod');
      const manual = await netbox.put(vms, { name: 'Web', cluster: cluster.id, description: 'by hand' });
      const fleet = fleetOf({ guests: { 101: { name: 'web' }, 102: { name: 'db' } } });

      const prompted = await update(netbox, fleet);
      assert.deepEqual(
        prompted.plan.possibleMatches.map(({ key, id }) => [key, id]),
        [['vm:prod/101', manual]],
      );
      assert.deepEqual((await netbox.all(vms)).map(({ name }) => name).sort(), ['Web', 'db']);

      const adopted = await update(netbox, fleet, { adopt: ['vm:prod/101'] });
      assert.deepEqual(failuresOf(adopted.outcome), []);
      const web = await netbox.getByName(vms, 'Web');
      assert.equal(web.id, manual);
      assert.equal(web.description, 'by hand');
      assert.equal(web.memory, 4096);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('keeps the manually entered interface and disk of an adopted VM', async () => {
      await update(netbox, fleetOf());
      const cluster = (await netbox.getByName(clusters, 'prod')).id;
      const vm = await netbox.put(vms, { name: 'web', cluster });
      const nic = await netbox.put(interfaces, { virtual_machine: vm, name: 'ens18' });
      await netbox.put(disks, { virtual_machine: vm, name: 'Disk 1', size: 20_000 });
      const type = 'virtualization.vminterface';
      const address = '10.1.0.102/16';
      const ip = await netbox.put(addresses, {
        address,
        assigned_object_type: type,
        assigned_object_id: nic,
      });
      await netbox.change(vms, vm, { primary_ip4: ip });
      const fleet = fleetOf({ guests: { 101: { name: 'web' } } });
      const { plan, outcome } = await update(netbox, fleet, { adopt: ['vm:prod/101'] });
      assert.deepEqual([plan.problems, failuresOf(outcome)], [[], []]);
      assert.deepEqual(
        (await netbox.all(interfaces)).map((row) => [
          row.name,
          (row.primary_mac_address as { mac_address?: string } | null)?.mac_address,
        ]),
        [['ens18', 'BC:24:11:00:00:65']],
      );
      assert.deepEqual(
        (await netbox.all(disks)).map(({ name, size }) => [name, size]),
        [['Disk 1', 20_000]],
      );
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it("uses a new guest's configured name before Proxmox's list shows it", async () => {
      const listed = { name: 'VM 101', parts: { name: 'web' } };
      await update(netbox, fleetOf({ guests: { 101: listed } }));
      assert.deepEqual(
        (await netbox.all(vms)).map(({ name }) => name),
        ['web'],
      );
      const known = { name: 'web', parts: { name: 'web' } };
      assert.deepEqual((await update(netbox, fleetOf({ guests: { 101: known } }))).plan.changes, []);
    });

    it('adjusts duplicate and overlong names for NetBox', async () => {
      const long = 'a-very-long-name-that-somebody-made-up-in-a-good-mood-'.padEnd(80, 'x');
      const fleet = fleetOf({ guests: { 101: { name: 'web' }, 102: { name: 'WEB' }, 103: { name: long } } });
      const { plan, outcome } = await update(netbox, fleet);
      assert.deepEqual(failuresOf(outcome), []);
      assert.deepEqual((await netbox.all(vms)).map(({ name }) => name).sort(), [
        'WEB (2)',
        long.slice(0, 64),
        'web',
      ]);
      const codes = [netboxFindingMessages.nameTaken.code, netboxFindingMessages.nameTruncated.code];
      assert.deepEqual(
        plan.notes.map(({ code }) => code).filter((code) => codes.includes(code)),
        codes,
      );
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('reports the object that NetBox rejected, and writes the rest', async () => {
      const fleet = fleetOf({ guests: { 101: { maxMemoryBytes: 2 ** 60 }, 102: {}, 103: {} } });
      const { outcome } = await update(netbox, fleet);
      const rejected = outcome?.failed.map(({ change, message }) => [change.key, message]) ?? [];
      assert.match(String(rejected.find(([key]) => key === 'vm:prod/101')?.[1]), /^memory: /);
      assert.deepEqual((await netbox.all(vms)).map(({ name }) => name).sort(), ['guest-102', 'guest-103']);
      const repaired = await update(netbox, fleetOf({ guests: { 101: {}, 102: {}, 103: {} } }));
      assert.deepEqual(failuresOf(repaired.outcome), []);
      assert.equal((await netbox.all(vms)).length, 3);
    });

    it("makes a guest's new address its primary address immediately", async () => {
      const withAddress = (address: string) =>
        fleetOf({
          guests: {
            101: { parts: { nics: partsOf(101).nics.map((nic) => ({ ...nic, addresses: [address] })) } },
          },
        });
      await update(netbox, withAddress('10.1.0.5/16'));
      const { outcome } = await update(netbox, withAddress('10.1.0.9/16'));
      assert.deepEqual(failuresOf(outcome), []);
      const known = await netbox.all(addresses);
      const primary = idOf((await netbox.getByName(vms, 'guest-101')).primary_ip4);
      assert.equal(known.find(({ id }) => id === primary)?.address, '10.1.0.9/16');
      assert.equal(
        known.some(({ address }) => address === '10.1.0.5/16'),
        false,
      );
      assert.deepEqual((await update(netbox, withAddress('10.1.0.9/16'))).plan.changes, []);
    });

    it('moves an address to the guest that now has it, as its primary address', async () => {
      const withAddress = (vmid: number, address: string) => ({
        parts: { nics: partsOf(vmid).nics.map((nic) => ({ ...nic, addresses: [address] })) },
      });
      await update(
        netbox,
        fleetOf({ guests: { 101: withAddress(101, '10.1.0.5/16'), 102: withAddress(102, '10.1.0.6/16') } }),
      );
      const moved = fleetOf({
        guests: { 101: withAddress(101, '10.1.0.7/16'), 102: withAddress(102, '10.1.0.5/16') },
      });
      const { outcome } = await update(netbox, moved);
      assert.deepEqual(failuresOf(outcome), []);
      await update(netbox, moved);
      const byId = new Map((await netbox.all(addresses)).map((row) => [row.id, row.address]));
      assert.equal(byId.get(idOf((await netbox.getByName(vms, 'guest-101')).primary_ip4)), '10.1.0.7/16');
      assert.equal(byId.get(idOf((await netbox.getByName(vms, 'guest-102')).primary_ip4)), '10.1.0.5/16');
      assert.equal([...byId.values()].includes('10.1.0.6/16'), false);
      assert.deepEqual((await update(netbox, moved)).plan.changes, []);
    });

    it('removes deleted disks and NICs, and updates a MAC address in place', async () => {
      const two = {
        disks: [
          ...(partsOf(101).disks ?? []),
          { key: 'scsi1', sizeBytes: 2 ** 30, storage: 'ceph', format: null },
        ],
        nics: [
          ...partsOf(101).nics,
          {
            name: 'net1',
            mac: 'BC:24:11:AA:00:01',
            enabled: true,
            bridge: null,
            vlan: null,
            addresses: null,
          },
        ],
      };
      await update(netbox, fleetOf({ guests: { 101: { parts: two } } }));
      const less = fleetOf({
        guests: {
          101: { parts: { nics: partsOf(101).nics.map((nic) => ({ ...nic, mac: 'BC:24:11:AA:00:02' })) } },
        },
      });
      const { plan, outcome } = await update(netbox, less);
      assert.deepEqual(failuresOf(outcome), []);
      assert.deepEqual(
        plan.changes.filter(({ action }) => action === 'remove').map(({ label }) => label),
        ['guest-101 scsi1', 'guest-101 net1'],
      );
      assert.deepEqual(
        (await netbox.all('/dcim/mac-addresses/')).map((row) => row.mac_address),
        ['BC:24:11:AA:00:02'],
      );
      assert.deepEqual((await update(netbox, less)).plan.changes, []);
    });

    it('keeps a deleted NIC while it has an address with user data', async () => {
      await update(netbox, fleetOf({ guests: { 101: {} } }));
      const id = Number(idOf((await netbox.all(vms))[0]?.primary_ip4));
      await netbox.change(addresses, id, { description: 'allowed in the firewall' });
      await update(netbox, fleetOf({ guests: { 101: { parts: { nics: [] } } } }));
      assert.ok((await netbox.all(addresses)).some((address) => address.id === id));
    });

    it('recognizes a cluster that was renamed in Proxmox and moved to another site in NetBox', async () => {
      await update(netbox, fleetOf({ guests: { 101: {} } }));
      const site = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
      const device = await netbox.getByName(devices, 'pve1');
      const { id } = await netbox.getByName(clusters, 'prod');
      await netbox.change(devices, Number(device.id), { site, cluster: null });
      await netbox.change(clusters, Number(id), { scope_id: site });
      const { outcome } = await update(
        netbox,
        fleetOf({ cluster: { name: 'production' }, guests: { 101: {} } }),
      );
      assert.deepEqual(failuresOf(outcome), []);
      const [cluster, ...others] = await netbox.all(clusters);
      assert.deepEqual(others, []);
      assert.equal(cluster?.name, 'production');
      assert.equal(cluster?.scope_id, site);
      assert.equal((await netbox.all(vms)).length, 1);
    });

    it('puts nodes into the site of a cluster that a user entered or moved', async () => {
      const berlin = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
      const type = await netbox.put('/virtualization/cluster-types/', { name: 'Any', slug: 'any' });
      const scope = { scope_type: 'dcim.site', scope_id: berlin };
      const manual = await netbox.put(clusters, { name: 'prod', type, ...scope });
      const first = await update(netbox, fleetOf({ guests: { 101: {} } }), { adopt: ['cluster:prod'] });
      assert.deepEqual(failuresOf(first.outcome), []);
      const site = await netbox.put('/dcim/sites/', { name: 'Hamburg', slug: 'hamburg' });
      const device = await netbox.getByName(devices, 'pve1');
      assert.equal(idOf(device.site), berlin);

      await netbox.change(devices, Number(device.id), { site, cluster: null });
      await netbox.change(clusters, manual, { scope_id: site });
      const nodes = [{}, { name: 'pve2', ip: '10.0.0.12' }];
      const grown = fleetOf({ nodes, guests: { 101: {}, 102: { node: 'pve2' } } });
      assert.deepEqual(failuresOf((await update(netbox, grown)).outcome), []);
      assert.equal(idOf((await netbox.getByName(devices, 'pve2')).site), site);
      assert.equal(
        idOf((await netbox.getByName(vms, 'guest-102')).device),
        (await netbox.getByName(devices, 'pve2')).id,
      );
      assert.deepEqual((await netbox.all('/dcim/sites/')).length, 2);
    });

    it('creates a cluster in the site where a user entered its nodes', async () => {
      const berlin = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
      for (const name of ['pve2', 'pve3']) await putDevice(netbox, name, 'Berlin');
      const nodes = [{}, { name: 'pve2', ip: '10.0.0.12' }, { name: 'pve3', ip: '10.0.0.13' }];
      const fleet = fleetOf({ nodes, guests: { 101: {}, 102: { node: 'pve2' } } });
      const adopted = await update(netbox, fleet, { adopt: ['all'] });
      assert.deepEqual(failuresOf(adopted.outcome), []);
      assert.deepEqual(
        (await netbox.all(devices)).map(({ name, site }) => [name, idOf(site)]),
        [
          ['pve2', berlin],
          ['pve3', berlin],
          ['pve1', berlin],
        ],
      );
      assert.equal((await netbox.getByName(clusters, 'prod')).scope_id, berlin);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('recreates deleted custom fields without duplicating VMs', async () => {
      await update(netbox, fleetOf({ guests: { 101: {}, 102: {} } }));
      for (const { id } of await netbox.all(customFields)) await netbox.remove(customFields, Number(id));
      const stopped = fleetOf({ guests: { 101: { status: 'stopped' }, 102: {} } });
      const { outcome } = await update(netbox, stopped, { changed: ['vm:prod/101'] });
      assert.deepEqual(failuresOf(outcome), []);
      const renamed = fleetOf({ guests: { 101: { status: 'stopped' }, 102: { name: 'web' } } });
      await update(netbox, renamed, { changed: ['vm:prod/102'] });
      const vmRows = await netbox.all(vms);
      assert.deepEqual(
        vmRows.map((row) => [row.name, (row.custom_fields as Record<string, unknown>).proxmox_vm_id]),
        [
          ['guest-101', 101],
          ['web', 102],
        ],
      );
      assert.deepEqual((await update(netbox, renamed)).plan.changes, []);
    });

    it('gives new objects the default value of a required custom field', async () => {
      await netbox.put(customFields, {
        name: 'tier',
        type: 'text',
        object_types: ['virtualization.virtualdisk', 'virtualization.virtualmachine'],
        required: true,
        default: 'silver',
      });
      const { outcome } = await update(netbox, fleetOf({ guests: { 101: {} } }));
      assert.deepEqual(failuresOf(outcome), []);
      const created = [...(await netbox.all(vms)), ...(await netbox.all(disks))];
      assert.deepEqual(
        created.map((row) => (row.custom_fields as Record<string, unknown>).tier),
        ['silver', 'silver'],
      );
    });

    it('reports a required custom field without a default, and writes the rest', async () => {
      const field = { type: 'text', object_types: ['virtualization.virtualmachine'], required: true };
      await netbox.put(customFields, { ...field, name: 'tier', default: 'silver' });
      await netbox.put(customFields, { ...field, name: 'cost_centre' });
      const { outcome } = await update(netbox, fleetOf({ guests: { 101: {} } }));
      assert.equal(failuresOf(outcome)[0], "guest-101: Missing required custom field 'cost_centre'.");
      assert.notDeepEqual(await netbox.all(devices), []);
    });

    it('reports once that a custom field is not enabled for VMs, and writes the rest', async () => {
      await update(netbox, fleetOf({ guests: { 101: {} } }));
      const { id } = await netbox.getByName(customFields, 'proxmox_vm_id');
      await netbox.change(customFields, Number(id), { object_types: ['dcim.device'] });
      const fleet = fleetOf({ guests: { 101: { status: 'stopped' }, 102: {} } });
      const { plan, outcome } = await update(netbox, fleet);
      assert.deepEqual(
        plan.problems.map(({ text }) => text),
        [netboxFindingMessages.customFieldNotAssigned({ name: 'proxmox_vm_id', types: 'virtual machines' })],
      );
      assert.deepEqual(failuresOf(outcome), []);
      assert.equal(choiceOf((await netbox.getByName(vms, 'guest-101')).status), 'offline');
      assert.notEqual(idOf((await netbox.getByName(vms, 'guest-102')).primary_ip4), null);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('writes a single guest in an incremental sync as a full sync would', async () => {
      const guests = { 101: { name: 'web' }, 102: { name: 'db' }, 103: { name: 'shop' } };
      await update(netbox, fleetOf({ guests }));
      const changed = fleetOf({
        guests: {
          ...guests,
          101: { name: 'shop', parts: { hostName: 'shop', disks: [] } },
          102: { name: 'db', status: 'stopped' },
        },
      });
      const { plan, outcome } = await update(netbox, changed, { changed: ['vm:prod/101'] });
      assert.deepEqual(failuresOf(outcome), []);
      assert.deepEqual(
        plan.changes.map(({ action, label }) => `${action} ${label}`),
        ['update shop', 'update 10.1.0.102/16 on shop', 'remove shop scsi0'],
      );
      assert.deepEqual((await netbox.all(vms)).map(({ name }) => name).sort(), ['db', 'shop', 'shop (2)']);
      assert.deepEqual(plan.orphans, []);
      const rest = await update(netbox, changed);
      assert.deepEqual(
        rest.plan.changes.map(({ key, fields }) => [key, fields.map(({ field }) => field)]),
        [['vm:prod/102', ['status']]],
      );
    });

    it('numbers a third guest of the same name after the existing two', async () => {
      const web = { name: 'web' };
      await update(netbox, fleetOf({ guests: { 101: web, 102: web } }));
      const { outcome } = await update(netbox, fleetOf({ guests: { 101: web, 102: web, 103: web } }));
      assert.deepEqual(failuresOf(outcome), []);
      assert.deepEqual(
        (await netbox.all(vms)).map(({ name }) => name),
        ['web', 'web (2)', 'web (3)'],
      );
    });

    it("gives an orphan's address to its successor, and its name once that is available", async () => {
      const first = { name: 'web', parts: { hostName: 'web' } };
      await update(netbox, fleetOf({ guests: { 101: first } }));
      const recreated = fleetOf({
        guests: { 102: { name: 'web', parts: { ...first.parts, nics: nicWith(102, '10.1.0.102/16') } } },
      });
      const { plan, outcome } = await update(netbox, recreated);
      assert.deepEqual([plan.problems, failuresOf(outcome)], [[], []]);
      const vm = await netbox.getByName(vms, 'web (2)');
      const primary = (await netbox.all(addresses)).find(({ id }) => id === idOf(vm.primary_ip4));
      assert.equal(primary?.address, '10.1.0.102/16');
      assert.deepEqual((await update(netbox, recreated)).plan.changes, []);
      await netbox.remove(vms, Number((await netbox.getByName(vms, 'web')).id));
      await update(netbox, recreated);
      assert.equal((await netbox.getByName(vms, 'web')).id, vm.id);
      assert.deepEqual((await update(netbox, recreated)).plan.changes, []);
    });

    it('lists orphaned VMs only for a completely read cluster, without changing them', async () => {
      await update(netbox, fleetOf({ guests: { 101: {}, 102: {} } }));
      const { plan } = await update(netbox, fleetOf({ guests: { 101: {} } }));
      assert.deepEqual(plan.changes, []);
      assert.deepEqual(
        plan.orphans.map(({ cluster, vmid, label, isMarked }) => [cluster, vmid, label, isMarked]),
        [['prod', 102, 'guest-102', false]],
      );
      for (const cluster of [
        { quorum: { state: 'notQuorate' as const } },
        { sections: { resources: { droppedRows: 1 } } },
      ])
        assert.deepEqual((await update(netbox, fleetOf({ cluster, guests: { 101: {} } }))).plan.orphans, []);
    });
  });
