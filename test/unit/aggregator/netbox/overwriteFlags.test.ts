import assert from 'node:assert/strict';
import {
  paths,
  putDevice,
  putNamed,
  syncAndAssertIdempotent,
  valuesOf,
} from '../../../support/netbox/existingData.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, devices, clusters, addresses } = paths;

const fleetWith = (notes: string, hostName: string, online: boolean) =>
  fleetOf({ nodes: [{ online }], guests: { 101: { name: 'web', parts: { notes, hostName } } } });

describeOnNetBox('fields that have an overwrite flag', (use) => {
  async function syncFleet() {
    const netbox = use();
    await update(netbox, fleetWith('Shop', 'shop', true));
    const vm = Number((await netbox.getByName(vms, 'web')).id);
    const [address, device, cluster] = (
      await valuesOf(netbox, vms, vm, 'primary_ip4', 'device', 'cluster')
    ).map(Number);
    return { netbox, vm, address: address ?? 0, device: device ?? 0, cluster: cluster ?? 0 };
  }

  it("keep a user's edits, unless the flag is on", async () => {
    const { netbox, vm, address, device, cluster } = await syncFleet();
    const [type, role] = await valuesOf(
      netbox,
      devices,
      await putDevice(netbox, 'other', 'Berlin'),
      'device_type',
      'role',
    );
    const vmType = await putNamed(netbox, '/virtualization/virtual-machine-types/', 'Appliance');
    const edits = [
      [devices, device, 'device_type', type, 'device_type'],
      [devices, device, 'role', role, 'device_role'],
      [devices, device, 'status', 'failed', 'device_status'],
      [devices, device, 'description', 'Rack 4', 'device_description'],
      [clusters, cluster, 'description', 'Production', 'cluster_description'],
      [vms, vm, 'description', 'Ask Ada', 'vm_description'],
      [vms, vm, 'virtual_machine_type', vmType, 'vm_type'],
      [addresses, address, 'dns_name', 'www.example.net', 'ip_address_dns_name'],
      [addresses, address, 'status', 'dhcp', 'ip_status'],
    ] as const;
    for (const [path, id, field, value] of edits) await netbox.change(path, id, { [field]: value });
    const keptFlags = async (): Promise<string[]> => {
      const kept: string[] = [];
      for (const [path, id, field, value, flag] of edits)
        if ((await valuesOf(netbox, path, id, field))[0] === value) kept.push(flag);
      return kept;
    };
    const flags = edits.map(([, , , , flag]) => flag);
    const changed = fleetWith('Store', 'store', false);
    await syncAndAssertIdempotent(netbox, changed);
    assert.deepEqual(await keptFlags(), flags);
    await update(netbox, changed, { overwrite: Object.fromEntries(flags.map((flag) => [flag, true])) });
    assert.deepEqual(await keptFlags(), []);
  });

  it("follow Proxmox while they are not edited, and again once they have Proxmox's value", async () => {
    const { netbox, vm, address, device } = await syncFleet();
    const values = async (): Promise<unknown[]> => [
      ...(await valuesOf(netbox, vms, vm, 'description')),
      ...(await valuesOf(netbox, addresses, address, 'dns_name')),
      ...(await valuesOf(netbox, devices, device, 'status')),
    ];
    await update(netbox, fleetWith('Store', 'store', false));
    assert.deepEqual(await values(), ['Store', 'store', 'offline']);
    await netbox.change(vms, vm, { description: 'Merged' });
    await syncAndAssertIdempotent(netbox, fleetWith('Merged', 'store', false));
    await update(netbox, fleetWith('Later', 'store', true));
    assert.deepEqual(await values(), ['Later', 'store', 'active']);
  });
});
