import assert from 'node:assert/strict';
import type { NetBoxObject } from '../../src/contract/netboxObjects.ts';
import type { NetBoxReport } from '../../src/contract/netboxReport.ts';
import type { NetBoxState } from '../../src/contract/netboxRoutes.ts';
import { stagePaths } from '../../src/contract/plugin/stageRoutes.ts';
import { type NetBoxUnderTest, startStandIn } from '../support/netbox/netboxUnderTest.ts';
import { pushedNetBox } from '../support/plugin/pluginCalls.ts';
import { eventually } from './harness.ts';
import { PluginSetting, type RunningBackend } from './pluginHarness.ts';

const netboxPlugin = { encryptionKey: 'what-encrypts-credentials-of-netbox-01' };
const vms = '/virtualization/virtual-machines/';

describe('a NetBox that only its plugin has registered', () => {
  let setting: PluginSetting;
  let netbox: NetBoxUnderTest;
  let backend: RunningBackend;

  beforeEach(async () => {
    setting = await PluginSetting.start();
    netbox = await startStandIn({ hasPlugin: true });
    await netbox.put('/plugins/proxbox/endpoints/proxmox/', { name: 'lab' });
    choose({}, {});
    backend = await setting.open(['lab'], { netboxPlugin });
  });
  afterEach(async () => {
    await setting.stop();
    await netbox.stop();
  });

  /** What people have chosen in the plugin's settings, and on the endpoint of lab. */
  const choose = (general: object, own: object): void => {
    const { ip_address: domain, port } = setting.endpoint('lab', 1);
    const rows: Readonly<Record<string, object>> = {
      '/plugins/proxbox/settings/': general,
      '/plugins/proxbox/endpoints/proxmox/': { name: 'lab', domain, port, ...own },
    };
    (netbox.standIn ?? assert.fail()).interfere = ({ path }) =>
      path in rows
        ? { status: 200, body: JSON.stringify({ next: null, results: [{ id: 1, ...rows[path] }] }) }
        : null;
  };
  const register = async ({ url, token }: NetBoxUnderTest = netbox): Promise<void> => {
    const { status } = await backend.plugin.call('POST', '/netbox/endpoint', pushedNetBox(url, token));
    assert.equal(status, 200);
  };
  const state = async (): Promise<NetBoxState> =>
    (await backend.operator.call('GET', '/netbox')).body as NetBoxState;
  const update = async (body: object = {}): Promise<NetBoxState> => {
    assert.equal((await backend.operator.call('POST', '/netbox/updates', body)).status, 202);
    return eventually(state, ({ running }) => running === null);
  };

  it('is offered to consoles from its registration on, and no more once it is switched off', async () => {
    assert.equal((await backend.operator.call('GET', '/netbox')).status, 404);
    await register();
    assert.equal((await state()).url, netbox.url);
    await backend.plugin.call('PUT', '/netbox/endpoint/1', { enabled: false });
    assert.equal((await backend.operator.call('GET', '/netbox/difference')).status, 404);
  });

  it('is previewed, updated and linked, with the clusters that the plugin has brought', async () => {
    await register();
    await backend.plugin.call('POST', '/proxmox/endpoints', setting.endpoint('edge', 5));
    const { changes } = (await backend.operator.call('GET', '/netbox/difference')).body as NetBoxReport;
    assert.deepEqual(
      changes.filter(({ kind }) => kind === 'cluster').map(({ object }) => object),
      ['lab', 'edge-01'],
    );
    assert.deepEqual(await netbox.all(vms), []);

    const { lastUpdate, lastError } = await update({ subjects: ['vm:lab/101'] });
    assert.deepEqual([lastUpdate?.failed, lastError], [[], null]);
    const { id } = await netbox.named(vms, 'web-1');
    const { body } = await backend.operator.call('GET', '/netbox/objects');
    const web = (body as { objects: NetBoxObject[] }).objects.find(({ subject }) => subject === 'vm:lab/101');
    assert.equal(web?.url, `${netbox.url}${vms}${id}/`);

    // Every job of the plugin registers it again.
    await register();
    assert.equal((await state()).lastUpdate?.run, lastUpdate?.run);
  });

  it('keeps what the flags of the plugin protect, those of an endpoint before the general ones', async () => {
    await register();
    const web = { subjects: ['vm:lab/101'] };
    await update(web);
    await netbox.change(vms, Number((await netbox.named(vms, 'web-1')).id), { description: 'ours' });
    const isKeptWith = async (general: boolean, own: boolean | null): Promise<boolean> => {
      choose({ overwrite_vm_description: general }, { overwrite_vm_description: own });
      assert.equal((await update(web)).lastError, null);
      return (await netbox.named(vms, 'web-1')).description === 'ours';
    };
    assert.equal(await isKeptWith(false, null), true);
    assert.equal(await isKeptWith(true, false), true);
    assert.equal(await isKeptWith(false, true), false);
  });

  it('neither shows nor writes what is switched off in the plugin', async () => {
    await register();
    choose(
      { sync_mode_vm: 'disabled', sync_mode_vm_template: 'disabled' },
      { sync_mode_vm_template: 'always' },
    );
    assert.deepEqual((await update()).lastUpdate?.failed, []);
    assert.deepEqual((await netbox.all(vms)).map(({ name }) => name).sort(), [
      'debian-12-template',
      'ubuntu-24.04-template',
    ]);
    assert.ok(!(await netbox.all('/extras/tags/')).some(({ name }) => name === 'web'));
    const { changes } = (await backend.operator.call('GET', '/netbox/difference')).body as NetBoxReport;
    assert.deepEqual(changes, []);
  });

  it('is not written while the flags of the plugin cannot be read', async () => {
    await register();
    (netbox.standIn ?? assert.fail()).interfere = ({ path }) =>
      path.endsWith('/settings/') ? { status: 403, body: '{"detail":"You do not have permission."}' } : null;
    assert.match((await update()).lastError ?? '', /what may be overwritten.*Let the token view them/);
    assert.deepEqual(await netbox.all(vms), []);
  });

  it('tells when a job of the plugin has written, once that is over', async () => {
    await register();
    await backend.plugin.call('POST', '/proxmox/endpoints', setting.endpoint('lab', 1));
    for (const path of Object.values(stagePaths)) {
      assert.equal((await state()).pluginWroteAtMs, null);
      await backend.plugin.stage(path, { proxmox_endpoint_ids: '1' });
    }
    assert.equal(typeof (await state()).pluginWroteAtMs, 'number');
  });

  it("is checked for the plugin's page of repairs", async () => {
    const check = async (method = 'GET', path = '/extras/bootstrap-status'): Promise<string> =>
      JSON.stringify((await backend.plugin.call(method, path)).body);
    assert.match(await check(), /"ok":false.*has not told its own address/);
    await register({ ...netbox, token: 'nbt_another.token' });
    assert.match(await check(), /"ok":false.*Invalid v2 token/);
    await register();
    assert.match(await check(), /"ok":true/);
    assert.match(await check('POST', '/extras/custom-fields/reconcile'), /"ok":true/);
  });

  it('is updated only with the permission for that', async () => {
    await register();
    const before = netbox.standIn?.requests.length;
    for (const other of [backend.plugin, backend.admin])
      assert.equal((await other.call('POST', '/netbox/updates', {})).status, 403);
    assert.equal(netbox.standIn?.requests.length, before);
  });

  it('is followed to its new address', async () => {
    await register();
    await state();
    const moved = await startStandIn();
    try {
      await register(moved);
      await update({ subjects: ['vm:lab/101'] });
      assert.deepEqual([(await moved.all(vms)).length, (await netbox.all(vms)).length], [1, 0]);
    } finally {
      await moved.stop();
    }
  });

  it('stays in sight when its token is lost, and says how to get it back', async () => {
    await register();
    await backend.stop();
    backend = await setting.open(['lab'], {
      netboxPlugin: { encryptionKey: 'another-key-in-the-configuration-000001' },
    });
    assert.equal((await state()).url, netbox.url);
    const { status, body } = await backend.operator.call('GET', '/netbox/objects');
    assert.equal(status, 502);
    assert.match(JSON.stringify(body), /Save the NetBox endpoint in NetBox once more/);
    assert.match((await update()).lastError ?? '', /cannot be read any more/);
    await register();
    assert.equal((await backend.operator.call('GET', '/netbox/objects')).status, 200);
  });

  it('gives way to the NetBox of the configuration', async () => {
    await register();
    await backend.stop();
    const url = 'http://127.0.0.1:1';
    backend = await setting.open(['lab'], { netboxPlugin, netbox: { url, token: 'of-the-configuration' } });
    assert.equal((await state()).url, url);
  });
});
