import assert from 'node:assert/strict';
import { SyncOptionsUnreadableError } from '../../../../src/aggregator/netbox/pluginSettings/pluginEndpoints.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { settingsPath } from '../../../support/netbox/netboxFields.ts';
import { update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import {
  type NetBoxUnderTest,
  netboxTargetsWithPlugin,
  startStandIn,
} from '../../../support/netbox/netboxUnderTest.ts';

const endpoints = '/plugins/proxbox/endpoints/proxmox/';
const nodes = '/plugins/proxbox/proxmox-nodes/';
const vms = '/virtualization/virtual-machines/';

const fleet = registeredFleet(
  { 101: {}, 102: { node: 'pve2' }, 103: {}, 201: { kind: 'lxc' } },
  { nodes: [{}, { name: 'pve2', ip: '192.0.2.99' }] },
);

async function set(netbox: NetBoxUnderTest, fields: Row): Promise<void> {
  await netbox.change(settingsPath, Number((await netbox.all(settingsPath))[0]?.id), fields);
}

const role = (netbox: NetBoxUnderTest, name: string): Promise<number> =>
  netbox.put('/dcim/device-roles/', { name, slug: name, vm_role: true });
const rolesOf = async (netbox: NetBoxUnderTest): Promise<unknown[]> =>
  (await netbox.all(vms)).map((vm) => (vm.role as Row | null)?.name ?? null);
const devicesOf = async (netbox: NetBoxUnderTest): Promise<unknown[]> =>
  (await netbox.all('/dcim/devices/')).map(({ name }) => name);

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the plugin's global settings in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    let endpoint: number;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
      endpoint = await registerEndpoint(netbox);
    });
    afterEach(() => netbox.stop());

    it("name devices unless the endpoint has a template, and keep users' names", async () => {
      await set(netbox, { node_device_name_template: '{node}.{cluster}' });
      await update(netbox, fleet);
      assert.deepEqual(await devicesOf(netbox), ['pve1.prod', 'pve2.prod']);
      const { id } = await netbox.getByName('/dcim/devices/', 'pve2.prod');
      await netbox.change('/dcim/devices/', Number(id), { name: 'rack-7' });
      await netbox.change(endpoints, endpoint, { node_device_name_template: '{endpoint}-{node}' });
      await update(netbox, fleet);
      assert.deepEqual(await devicesOf(netbox), ['prod-pve1', 'rack-7']);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('give a default role unless the endpoint, the node or a user chose one', async () => {
      const general = await role(netbox, 'general');
      await set(netbox, { default_role_qemu: general, default_role_lxc: general });
      await update(netbox, fleet);
      assert.deepEqual(await rolesOf(netbox), ['general', 'general', 'general', 'general']);
      await netbox.change(endpoints, endpoint, { default_role_qemu: await role(netbox, 'endpoint') });
      await netbox.change(nodes, Number((await netbox.getByName(nodes, 'pve2')).id), {
        default_role_qemu: await role(netbox, 'node'),
      });
      await netbox.change(vms, Number((await netbox.getByName(vms, 'guest-103')).id), {
        role: await role(netbox, 'mine'),
      });
      assert.deepEqual((await update(netbox, fleet, { overwrite: { vm_role: false } })).plan.changes, []);
      const { plan } = await update(netbox, fleet);
      assert.partialDeepStrictEqual(plan.changes[0]?.fields, [{ before: 'general', afterText: 'endpoint' }]);
      assert.deepEqual(await rolesOf(netbox), ['endpoint', 'node', 'mine', 'general']);
      assert.deepEqual((await update(netbox, fleet, { changed: ['vm:prod/102'] })).plan.changes, []);
    });
  });

describe("the plugin's global settings", () => {
  let netbox: NetBoxUnderTest;
  afterEach(() => netbox.stop());

  it('replace the guest type role in NetBox versions without VM types', async () => {
    netbox = await startStandIn({ hasPlugin: true, release: '4.5' });
    await registerEndpoint(netbox);
    await set(netbox, { default_role_qemu: await role(netbox, 'server') });
    await update(netbox, fleet);
    assert.deepEqual(await rolesOf(netbox), ['server', 'server', 'server', 'Container (LXC)']);
  });

  for (const hidden of [settingsPath, '/plugins/proxbox/endpoints/proxmox/'])
    it(`block the sync if the token cannot view ${hidden}`, async () => {
      netbox = await startStandIn({ hasPlugin: true });
      await registerEndpoint(netbox);
      (netbox.standIn ?? assert.fail()).intercept = ({ path }) =>
        path === hidden ? { status: 403, body: '{"detail":"No permission."}' } : null;
      await assert.rejects(update(netbox, fleet), SyncOptionsUnreadableError);
      assert.deepEqual(await rolesOf(netbox), []);
    });
});
