import assert from 'node:assert/strict';
import { settingsPath } from '../../support/netbox/netboxFields.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { vmsPath } from '../../support/plugin/branchStandIn.ts';
import { BranchFixture, endpointsPath } from './pluginBranchHarness.ts';

describe('the full update that the standalone scheduler calls', () => {
  let world: BranchFixture;
  beforeEach(async () => {
    world = await BranchFixture.start();
  });
  afterEach(() => world.stop());

  const writes = () => world.netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length;

  it("writes all stages of all clusters by the plugin's flags, and nothing the second time", async () => {
    const web = await world.vm('web-1');
    await world.netbox.change(endpointsPath, world.endpoints.lab, { overwrite_vm_description: false });
    await world.netbox.change(vmsPath, web, { description: 'entered' });
    assert.equal(await world.plugin.schedulerResult(), 'complete');
    const { description, primary_ip4: address } = await world.netbox.getByName(vmsPath, 'web-1');
    assert.deepEqual([description, address !== null], ['entered', true]);
    assert.ok(Number((await world.netbox.getByName(vmsPath, 'camera-nvr')).interface_count) > 0);
    const before = writes();
    const { status, body } = await world.plugin.call('GET', '/full-update');
    assert.deepEqual([status, (body as Row).status, writes()], [200, 'completed', before]);
  });

  it('lets a parameter override only itself', async () => {
    const web = await world.vm('web-1');
    await world.netbox.change(settingsPath, 1, {
      overwrite_vm_description: false,
      sync_mode_vm: 'bootstrap_only',
    });
    await world.netbox.change(vmsPath, web, { description: 'entered', memory: 1 });
    const keptAfter = async (query: string): Promise<boolean[]> => {
      assert.equal((await world.plugin.call('GET', `/full-update?${query}`)).status, 200);
      const { description, memory } = await world.netbox.getByName(vmsPath, 'web-1');
      return [description === 'entered', memory === 1];
    };
    assert.deepEqual(await keptAfter('overwrite_vm_tags=true'), [true, true]);
    assert.deepEqual(await keptAfter('sync_mode_vm=always'), [true, false]);
    assert.deepEqual(await keptAfter('sync_mode_vm=always&overwrite_vm_description=true'), [false, false]);
  });

  it('succeeds with a warning for an unsupported setting, which the log of a job shows too', async () => {
    await world.netbox.change(settingsPath, 1, { ignore_ipv6_link_local_addresses: false });
    assert.equal(await world.plugin.schedulerResult(), 'complete');
    const { body } = await world.plugin.call('GET', '/full-update');
    const { warnings } = await world.plugin.stage('/dcim/devices/create');
    for (const lines of [(body as { warnings: string[] }).warnings, warnings])
      assert.ok(lines.some((line) => line.includes('ignore_ipv6_link_local_addresses')));
  });

  it('counts the planned changes and lists orphaned VMs in a dry run, without writing', async () => {
    const orphan = { netbox_id: await world.vm('web-1'), name: 'web-1', cluster: 'lab', vmid: 101 };
    world.guests('lab').delete(101);
    await world.netbox.change(settingsPath, 1, { delete_orphans: true });
    const before = writes();
    const preview = (await world.plugin.call('GET', '/full-update?dry_run=true')).body as Row;
    assert.deepEqual([preview.dry_run, preview.orphans], [true, [orphan]]);
    const events = await world.plugin.fullUpdateEvents('?dry_run=true');
    assert.match(events, /"operation":"would_delete".*"name":"web-1"/);
    assert.match(events, /event: complete\ndata: \{"ok":true/);
    assert.equal(writes(), before);
    const result = (await world.plugin.call('GET', '/full-update')).body as Row;
    assert.ok(Number(preview.created) > 0);
    assert.deepEqual(
      [result.created, result.updated, result.dry_run],
      [preview.created, preview.updated, undefined],
    );
    assert.notEqual(
      ((await world.netbox.getByName(vmsPath, 'web-1')).status as Row).value,
      'decommissioning',
    );
  });

  it('rejects a key without the permission, and fails if NetBox rejects a write', async () => {
    const before = writes();
    assert.equal((await world.admin.call('GET', '/full-update')).status, 403);
    assert.equal(writes(), before);
    const standIn = world.netbox.standIn ?? assert.fail();
    standIn.intercept = ({ method, path }) =>
      method === 'POST' && path === '/ipam/ip-addresses/' ? { status: 403, body: '{"detail":"no"}' } : null;
    assert.equal(await world.plugin.schedulerResult(), 'error');
    assert.equal((await world.plugin.call('GET', '/full-update')).status, 502);
  });
});
