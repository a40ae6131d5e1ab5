import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { pluginBackendMessages } from '../../../src/aggregator/plugin/pluginBackendMessages.ts';
import type { NetBoxObject } from '../../../src/contract/netbox/netboxObjects.ts';
import { netboxReportSchema } from '../../../src/contract/netbox/netboxReport.ts';
import type { NetBoxState } from '../../../src/contract/netbox/netboxRoutes.ts';
import { netboxStateSchema } from '../../../src/contract/netbox/netboxRoutes.ts';
import { stagePaths } from '../../../src/contract/plugin/stageRoutes.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { pushedNetBox } from '../../support/plugin/pluginClient.ts';
import { eventually } from '../harness.ts';
import { PluginFixture, type RunningBackend } from './pluginHarness.ts';

const netboxPlugin = { encryptionKey: 'what-encrypts-credentials-of-netbox-01' };
const vms = '/virtualization/virtual-machines/';

describe('a NetBox that only its plugin has registered', () => {
  let fixture: PluginFixture;
  let netbox: NetBoxUnderTest;
  let backend: RunningBackend;

  beforeEach(async () => {
    fixture = await PluginFixture.start();
    netbox = await startStandIn({ hasPlugin: true });
    await netbox.put('/plugins/proxbox/endpoints/proxmox/', { name: 'lab' });
    choose({}, {});
    backend = await fixture.open(['lab'], { netboxPlugin });
  });
  afterEach(async () => {
    await fixture.stop();
    await netbox.stop();
  });

  /** Sets the plugin's global settings and those of the lab endpoint. */
  const choose = (general: object, own: object): void => {
    const { ip_address: domain, port } = fixture.endpoint('lab', 1);
    const rows: Readonly<Record<string, object>> = {
      '/plugins/proxbox/settings/': general,
      '/plugins/proxbox/endpoints/proxmox/': { name: 'lab', domain, port, ...own },
    };
    (netbox.standIn ?? assert.fail()).intercept = ({ path }) =>
      path in rows
        ? { status: 200, body: JSON.stringify({ next: null, results: [{ id: 1, ...rows[path] }] }) }
        : null;
  };
  const register = async ({ url, token }: NetBoxUnderTest = netbox): Promise<void> => {
    const { status } = await backend.plugin.call('POST', '/netbox/endpoint', pushedNetBox(url, token));
    assert.equal(status, 200);
  };
  const state = async (): Promise<NetBoxState> =>
    parseResponse(netboxStateSchema, (await backend.operator.call('GET', '/netbox')).body);
  const update = async (body: object = {}): Promise<NetBoxState> => {
    assert.equal((await backend.operator.call('POST', '/netbox/updates', body)).status, 202);
    return eventually(state, ({ running }) => running === null);
  };

  it('keeps the aggregator from an address that the plugin blocks, also after its registration', async () => {
    const push = async (): Promise<number> =>
      (await backend.plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', 2))).status;
    const isPolled = (): boolean => backend.opened.changes?.intent.clusters.length === 2;
    const blocked = { explicitly_blocked_ip_ranges: '127.0.0.0/8' };
    choose(blocked, {});
    await register();
    assert.deepEqual([await push(), isPolled()], [422, false]);
    (netbox.standIn ?? assert.fail()).intercept = () => ({
      status: 403,
      body: '{"detail":"No permission."}',
    });
    assert.deepEqual([await push(), isPolled()], [422, false]);
    for (const startJob of [register, () => backend.plugin.call('GET', '/full-update')]) {
      choose({ explicitly_blocked_ip_ranges: '192.0.2.0/24' }, {});
      assert.deepEqual([await push(), isPolled()], [200, true]);
      choose(blocked, {});
      await startJob();
      assert.deepEqual([isPolled(), await push()], [false, 422]);
    }
  });

  it('is available to the extension from its registration until it is disabled', async () => {
    assert.equal((await backend.operator.call('GET', '/netbox')).status, 404);
    await register();
    assert.equal((await state()).url, netbox.url);
    await backend.plugin.call('PUT', '/netbox/endpoint/1', { enabled: false });
    assert.equal((await backend.operator.call('GET', '/netbox/difference')).status, 404);
  });

  it('can be previewed, synced and linked, including the clusters that the plugin registered', async () => {
    await register();
    await backend.plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', 5));
    const { changes } = parseResponse(
      netboxReportSchema,
      (await backend.operator.call('GET', '/netbox/difference')).body,
    );
    assert.deepEqual(
      changes.filter(({ kind }) => kind === 'cluster').map(({ object }) => object),
      ['lab', 'edge-01'],
    );
    assert.deepEqual(await netbox.all(vms), []);

    const { lastUpdate, lastError } = await update({ subjects: ['vm:lab/101'] });
    assert.deepEqual([lastUpdate?.failed, lastError], [[], null]);
    const { id } = await netbox.getByName(vms, 'web-1');
    const { body } = await backend.operator.call('GET', '/netbox/objects');
    const web = (body as { objects: NetBoxObject[] }).objects.find(({ subject }) => subject === 'vm:lab/101');
    assert.equal(web?.url, `${netbox.url}${vms}${id}/`);

    // Every job of the plugin registers it again.
    await register();
    assert.equal((await state()).lastUpdate?.run, lastUpdate?.run);
  });

  it("follows the plugin's overwrite flags, preferring those of the endpoint", async () => {
    await register();
    const web = { subjects: ['vm:lab/101'] };
    await update(web);
    await netbox.change(vms, Number((await netbox.getByName(vms, 'web-1')).id), { description: 'ours' });
    const isKeptWith = async (general: boolean, own: boolean | null): Promise<boolean> => {
      choose({ overwrite_vm_description: general }, { overwrite_vm_description: own });
      assert.equal((await update(web)).lastError, null);
      return (await netbox.getByName(vms, 'web-1')).description === 'ours';
    };
    assert.equal(await isKeptWith(false, null), true);
    assert.equal(await isKeptWith(true, false), true);
    assert.equal(await isKeptWith(false, true), false);
  });

  it('neither previews nor writes disabled sync modes', async () => {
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
    const { changes } = parseResponse(
      netboxReportSchema,
      (await backend.operator.call('GET', '/netbox/difference')).body,
    );
    assert.deepEqual(changes, []);
  });

  it("is not written while the plugin's settings cannot be read", async () => {
    await register();
    (netbox.standIn ?? assert.fail()).intercept = ({ path }) =>
      path.endsWith('/settings/') ? { status: 403, body: '{"detail":"You do not have permission."}' } : null;
    assert.match((await update()).lastError ?? '', messagePattern(netboxSyncMessages.syncOptionsUnreadable));
    assert.deepEqual(await netbox.all(vms), []);
  });

  it('reports the last write of a plugin job once the job has finished', async () => {
    await register();
    await backend.plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1));
    for (const path of Object.values(stagePaths)) {
      assert.equal((await state()).lastPluginWriteMs, null);
      await backend.plugin.stage(path, { proxmox_endpoint_ids: '1' });
    }
    assert.equal(typeof (await state()).lastPluginWriteMs, 'number');
  });

  it("is checked for the plugin's repair page", async () => {
    const check = async (method = 'GET', path = '/extras/bootstrap-status'): Promise<string> =>
      JSON.stringify((await backend.plugin.call(method, path)).body);
    assert.deepEqual(JSON.parse(await check()), {
      ok: false,
      detail: pluginBackendMessages.netboxNotRegistered(),
    });
    await register({ ...netbox, token: 'nbt_another.token' });
    assert.match(await check(), /"ok":false.*Invalid v2 token/);
    await register();
    assert.match(await check(), /"ok":true/);
    assert.match(await check('POST', '/extras/custom-fields/reconcile'), /"ok":true/);
  });

  it('can be synced only with the update_netbox permission', async () => {
    await register();
    const before = netbox.standIn?.requests.length;
    for (const other of [backend.plugin, backend.admin])
      assert.equal((await other.call('POST', '/netbox/updates', {})).status, 403);
    assert.equal(netbox.standIn?.requests.length, before);
  });

  it('is synced at its new address after a change', async () => {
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

  it('stays listed and explains the fix if its token cannot be decrypted', async () => {
    await register();
    await backend.stop();
    backend = await fixture.open(['lab'], {
      netboxPlugin: { encryptionKey: 'another-key-in-the-configuration-000001' },
    });
    assert.equal((await state()).url, netbox.url);
    const { status, body } = await backend.operator.call('GET', '/netbox/objects');
    assert.equal(status, 502);
    assert.match(
      JSON.stringify(body),
      messagePattern(pluginBackendMessages.tokenUnreadable, { url: netbox.url }),
    );
    assert.match(
      (await update()).lastError ?? '',
      messagePattern(pluginBackendMessages.tokenUnreadable, { url: netbox.url }),
    );
    await register();
    assert.equal((await backend.operator.call('GET', '/netbox/objects')).status, 200);
  });

  it('is overridden by the configured NetBox', async () => {
    await register();
    await backend.stop();
    const url = 'http://127.0.0.1:1';
    backend = await fixture.open(['lab'], { netboxPlugin, netbox: { url, token: 'of-the-configuration' } });
    assert.equal((await state()).url, url);
  });
});
