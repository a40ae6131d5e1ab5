import assert from 'node:assert/strict';
import { findBlockingSetting, toAddressPolicy } from '../../../../src/netbox/addressPolicy.ts';
import { nicWith, paths, syncAndAssertIdempotent } from '../../../support/netbox/existingData.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { pluginPath, settingsPath } from '../../../support/netbox/netboxFields.ts';
import { partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import { type NetBoxUnderTest, netboxTargetsWithPlugin } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, disks, interfaces, addresses, devices } = paths;

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the plugin's protective settings in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    const column = async (path: string, name: string): Promise<unknown[]> =>
      (await netbox.all(path)).map((row) => (row[name] as Row | null)?.value ?? row[name]);

    it('let bootstrap_only create objects, and change or remove only those of other kinds', async () => {
      const endpoint = await registerEndpoint(netbox, {
        sync_mode_vm: 'bootstrap_only',
        sync_mode_node: 'bootstrap_only',
      });
      await update(netbox, registeredFleet({ 101: { maxMemoryBytes: 2 ** 30 } }));
      const nics = partsOf(101).nics.map((nic) => ({ ...nic, enabled: false }));
      const changed = registeredFleet(
        {
          101: { maxMemoryBytes: 2 ** 31, tags: ['db'], parts: { disks: [], nics } },
          102: { maxMemoryBytes: 2 ** 32 },
        },
        { nodes: [{ online: false }] },
      );
      const state = async () => [
        await column(vms, 'memory'),
        (await netbox.all(disks)).length,
        await column(devices, 'status'),
        await column(interfaces, 'enabled'),
      ];
      await syncAndAssertIdempotent(netbox, changed);
      assert.deepEqual(await state(), [[1024, 4096], 2, ['active'], [false, true]]);
      await netbox.change(`${pluginPath}/endpoints/proxmox/`, endpoint, {
        sync_mode_vm: 'always',
        sync_mode_node: 'always',
      });
      await update(netbox, changed);
      assert.deepEqual(await state(), [[2048, 4096], 1, ['offline'], [false, true]]);
    });

    it('keep a protected address where it is, and its interface', async () => {
      await registerEndpoint(netbox, { sync_mode_ip_address: 'bootstrap_only' });
      await update(netbox, registeredFleet({ 101: {} }));
      const before = await column(addresses, 'assigned_object_id');
      const { outcome } = await update(
        netbox,
        registeredFleet({
          101: { parts: { nics: [] } },
          102: { parts: { nics: nicWith(102, '10.1.0.102/16') } },
        }),
      );
      assert.deepEqual([await column(addresses, 'assigned_object_id'), outcome?.failed], [before, []]);
    });

    it('turn off an overwrite flag of the configuration, and turn none on', async () => {
      await registerEndpoint(netbox);
      const fleet = registeredFleet({ 101: {} });
      await update(netbox, fleet);
      await netbox.change(vms, Number((await column(vms, 'id'))[0]), { description: 'Ask Ada' });
      await update(netbox, fleet);
      await netbox.change(settingsPath, Number((await column(settingsPath, 'id'))[0]), {
        overwrite_vm_description: false,
      });
      await update(netbox, fleet, { overwrite: { vm_description: true } });
      assert.deepEqual(await column(vms, 'description'), ['Ask Ada']);
    });

    it("keep an edited name in a device's sync state if its flag is off", async () => {
      const statesPath = `${pluginPath}/sync-state/devices/`;
      const endpoint = await registerEndpoint(netbox, { overwrite_device_custom_fields: false });
      await update(netbox, registeredFleet({}));
      await netbox.change(statesPath, Number((await column(statesPath, 'id'))[0]), {
        proxmox_cluster_name: 'Berlin',
      });
      await update(netbox, registeredFleet({}));
      assert.deepEqual(await column(statesPath, 'proxmox_cluster_name'), ['Berlin']);
      await netbox.change(`${pluginPath}/endpoints/proxmox/`, endpoint, {
        overwrite_device_custom_fields: true,
      });
      await update(netbox, registeredFleet({}));
      assert.deepEqual(await column(statesPath, 'proxmox_cluster_name'), ['prod']);
    });
  });

describe("the plugin's address policy", () => {
  const ranges = { explicitly_blocked_ip_ranges: 'junk\r\n10.30.0.0/16\r\n2001:db8::/32' };
  const noPrivate = { allow_private_ips: false, additional_allowed_ip_ranges: '10.0.0.0/8' };
  for (const [settings, address, setting] of [
    [{}, '10.30.0.1', null],
    [ranges, '10.30.0.1', 'explicitly_blocked_ip_ranges'],
    [ranges, '::ffff:10.30.0.1', 'explicitly_blocked_ip_ranges'],
    [ranges, '2001:db8::1', 'explicitly_blocked_ip_ranges'],
    [ranges, '10.31.0.1', null],
    [{ ...ranges, ...noPrivate }, '10.30.0.1', 'explicitly_blocked_ip_ranges'],
    [noPrivate, '192.168.1.1', 'allow_private_ips'],
    [noPrivate, '10.30.0.1', null],
    [{ ...noPrivate, ssrf_protection_enabled: false }, '192.168.1.1', null],
  ] as const)
    it(`${setting === null ? 'allows' : 'blocks'} ${address} with ${JSON.stringify(Object.keys(settings))}`, () => {
      assert.equal(findBlockingSetting(toAddressPolicy(settings), address), setting);
    });
});
