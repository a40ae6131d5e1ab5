import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { pluginBackendMessages } from '../../../src/aggregator/plugin/pluginBackendMessages.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { PluginClient } from '../../support/plugin/pluginClient.ts';
import { pushedNetBox } from '../../support/plugin/pluginClient.ts';
import { PluginFixture } from './pluginHarness.ts';

const encryption = { netboxPlugin: { encryptionKey: 'what-encrypts-credentials-of-netbox-01' } };

describe('the backend for the NetBox plugin', () => {
  let fixture: PluginFixture;
  beforeEach(async () => {
    fixture = await PluginFixture.start();
  });
  afterEach(() => fixture.stop());

  /** Names of the clusters that the HA page shows for these endpoints. */
  const clustersOn = async (plugin: PluginClient, ids: string): Promise<string[]> => {
    const path = `/proxmox/cluster/ha/summary?source=database&proxmox_endpoint_ids=${ids}`;
    const { status, body } = await plugin.call('GET', path);
    assert.equal(status, 200);
    const rows = (body as { status: { cluster_name: string }[] }).status;
    return [...new Set(rows.map(({ cluster_name: name }) => name))];
  };

  it("is detected by the plugin and accepts only the plugin's key", async () => {
    const { plugin } = await fixture.open(['lab']);
    const { body } = await plugin.call('GET', '/', undefined, true);
    assert.match((body as { message: string }).message, /^Proxbox Backend/);
    assert.equal(await plugin.checkKey(), 'accepted');
    plugin.key = 'a-key-that-nobody-has-ever-made-000001';
    assert.equal(await plugin.checkKey(), 'refused: 401');
  });

  it('accepts its first key from NetBox only if it is the bootstrap secret', async () => {
    const { plugin, opened } = await fixture.open(['lab'], { apiKeys: [] });
    assert.equal(await plugin.checkKey(), 'not registered: 403');
    plugin.key = readFileSync(opened.writeServices?.bootstrapSecret?.file ?? assert.fail(), 'utf8').trim();
    assert.equal(await plugin.checkKey(), 'registered');
    assert.equal(await plugin.checkKey(), 'accepted');
    const me = await plugin.call('GET', '/me');
    assert.deepEqual((me.body as { permissions: unknown }).permissions, ['view', 'netbox_plugin']);
  });

  it("identifies a configured cluster by its endpoint's NetBox ID, without storing credentials", async () => {
    const { plugin, admin } = await fixture.open(['lab', 'edge'], encryption);
    const registration = fixture.endpoint('edge', 7);
    const { status, body } = await plugin.call('POST', '/proxmox/endpoints', registration);
    assert.equal(status, 200, JSON.stringify(body));
    const { password: _1, token_name: _2, token_value: _3, ...shown } = registration;
    assert.deepEqual(body, { ...shown, id: 7, allow_writes: false });
    assert.deepEqual((await plugin.call('GET', '/proxmox/endpoints')).body, [body]);
    assert.deepEqual((await plugin.call('GET', '/proxmox/endpoints/7')).body, body);
    assert.deepEqual((await plugin.call('PUT', '/proxmox/endpoints/7', registration)).body, body);
    assert.equal((await plugin.call('GET', '/proxmox/endpoints/1')).status, 404);
    assert.equal((await clustersOn(plugin, '7')).length, 1);
    assert.deepEqual(await clustersOn(plugin, '1,2'), []);

    const off = { enabled: false, allow_packer_template_builds: false };
    assert.equal((await plugin.call('PUT', '/proxmox/endpoints/7', off)).status, 200);
    assert.deepEqual(await clustersOn(plugin, '7'), []);
    assert.equal(fixture.isStored(registration.token_value), false);
    assert.equal(fixture.isStored(registration.name), true);
    // The journal has the two changes, but not the unchanged repeat.
    const journal = await admin.call('GET', '/audit?action=netbox_registration');
    const { entries } = journal.body as { entries: { target: string }[] };
    assert.deepEqual(
      entries.map(({ target }) => target),
      ['proxmox:7', 'proxmox:7'],
    );
  });

  it('polls a cluster that only NetBox registered, with encrypted credentials that survive a restart', async () => {
    const first = await fixture.open(['edge'], encryption);
    const registration = fixture.endpoint('lab', 3);
    assert.equal((await first.plugin.call('POST', '/proxmox/endpoints', registration)).status, 200);
    assert.deepEqual(await clustersOn(first.plugin, '3'), ['lab']);
    assert.equal(fixture.isStored(registration.token_value), false);
    await first.stop();

    const { plugin, admin } = await fixture.open(['edge'], encryption);
    assert.deepEqual(await clustersOn(plugin, '3'), ['lab']);
    const fleet = parseResponse(fleetSnapshotSchema, (await admin.call('GET', '/fleet')).body);
    assert.deepEqual(
      fleet.clusters.map(({ key }) => key),
      ['edge', 'cluster-3'],
    );
    assert.ok(fleet.guests.some(({ cluster }) => cluster === 'cluster-3'));

    // With another key the credentials are lost until NetBox sends them again, as it does with every job.
    const other = await fixture.open(['edge'], {
      netboxPlugin: { encryptionKey: 'another-key-in-the-configuration-000001' },
    });
    const keyless = await other.plugin.call('GET', '/proxmox/cluster/status?proxmox_endpoint_ids=3');
    assert.equal(keyless.status, 502);
    const isReadable = async (): Promise<unknown> =>
      ((await other.plugin.call('GET', '/admin/encryption/status')).body as Record<string, unknown>)
        .encrypted_credentials_verified;
    assert.equal(await isReadable(), false);
    assert.equal((await other.plugin.call('PUT', '/proxmox/endpoints/3', registration)).status, 200);
    assert.deepEqual(await clustersOn(other.plugin, '3'), ['lab']);
    assert.equal(await isReadable(), true);
    await other.stop();
    assert.equal((await plugin.call('PUT', '/proxmox/endpoints/3', registration)).status, 200);

    // A new address requires new credentials.
    const { token_value: _, ...elsewhere } = { ...registration, port: registration.port + 1 };
    const moved = await plugin.call('PUT', '/proxmox/endpoints/3', elsewhere);
    assert.equal(moved.status, 422);
    assert.match(JSON.stringify(moved.body), messagePattern(pluginBackendMessages.credentialsRequired));
    await plugin.call('PUT', '/proxmox/endpoints/3', { enabled: false });
    const left = parseResponse(fleetSnapshotSchema, (await admin.call('GET', '/fleet')).body);
    assert.deepEqual(
      left.clusters.map(({ key }) => key),
      ['edge'],
    );
  });

  it('uses the configured cluster once a registered one is added to the configuration', async () => {
    const first = await fixture.open(['edge'], encryption);
    const registration = { ...fixture.endpoint('lab', 3), name: 'lab (nb:3)' };
    await first.plugin.call('POST', '/proxmox/endpoints', registration);
    await first.stop();
    const { plugin, admin } = await fixture.open(['edge', 'lab'], encryption);
    assert.deepEqual(await clustersOn(plugin, '3'), ['lab']);
    assert.equal((await plugin.call('PUT', '/proxmox/endpoints/3', registration)).status, 200);
    assert.deepEqual(await clustersOn(plugin, '3'), ['lab']);
    const fleet = parseResponse(fleetSnapshotSchema, (await admin.call('GET', '/fleet')).body);
    assert.deepEqual(
      fleet.clusters.map(({ key }) => key),
      ['lab', 'edge'],
    );
  });

  it('recognizes a configured cluster that NetBox registers under another address', async () => {
    const { plugin, admin } = await fixture.open(['lab'], encryption);
    const registration = { ...fixture.endpoint('lab', 1), domain: 'localhost' };
    assert.equal((await plugin.call('POST', '/proxmox/endpoints', registration)).status, 200);
    assert.deepEqual(await clustersOn(plugin, '1'), ['lab']);
    const fleet = parseResponse(fleetSnapshotSchema, (await admin.call('GET', '/fleet')).body);
    assert.deepEqual(
      fleet.clusters.map(({ key }) => key),
      ['lab'],
    );
    assert.equal(fixture.isStored(registration.token_value), false);
  });

  it('keeps the endpoint ID that a previous backend stored in NetBox', async () => {
    const netbox = await startStandIn();
    assert.ok(netbox.standIn);
    netbox.standIn.intercept = ({ path }) => {
      if (!path.endsWith('/sync-state/devices/')) return null;
      const rows = [
        { id: 1, proxmox_cluster_name: 'edge-01', proxmox_endpoint_raw_id: 2 },
        { id: 2, proxmox_cluster_name: 'lab', proxmox_endpoint_raw_id: 5 },
      ];
      return { status: 200, body: JSON.stringify({ count: 2, next: null, results: rows }) };
    };
    const { plugin } = await fixture.open(['lab', 'edge'], encryption);
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
    const created = await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1));
    assert.equal((created.body as { id: number }).id, 5);
    await netbox.stop();
  });

  it('passes through the guests, nodes and storages of the selected cluster', async () => {
    const { plugin } = await fixture.open(['lab', 'edge'], encryption);
    for (const [name, id] of [
      ['lab', 1],
      ['edge', 2],
    ] as const)
      await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint(name, id));
    const lab = encodeURIComponent(fixture.endpoint('lab', 1).name);
    const read = async (path: string): Promise<Record<string, unknown>> => {
      const { status, body } = await plugin.call('GET', path);
      assert.equal(status, 200, `${path}: ${JSON.stringify(body)}`);
      return body as Record<string, unknown>;
    };
    assert.equal((await read(`/proxmox/pve1/qemu/101/config?source=database&name=${lab}`)).name, 'web-1');
    assert.equal(typeof (await read(`/proxmox/api2/nodes/pve1/time?target_name=${lab}`)).timezone, 'string');
    assert.ok(
      Array.isArray(await read('/proxmox/nodes/pve1/storage/local/content?proxmox_endpoint_ids=2,1')),
    );
    const storages = (await read('/proxmox/storage?proxmox_endpoint_ids=1')) as unknown as [
      { lab: { storage: string; total: number }[] },
    ];
    assert.ok(storages[0].lab.some(({ storage, total }) => storage === 'local' && total > 0));
    const versions = (await read('/proxmox/version?proxmox_endpoint_ids=1')) as unknown as [{ lab: object }];
    assert.ok('version' in versions[0].lab);
    const sessions = (await read('/proxmox/sessions?proxmox_endpoint_ids=2,1')) as unknown as object[];
    assert.deepEqual(
      sessions.map((session) => [(session as { mode: string }).mode, (session as { user: string }).user]),
      [
        ['cluster', 'root@pam'],
        ['standalone', 'root@pam'],
      ],
    );
    assert.equal((await plugin.call('GET', '/proxmox/nowhere/qemu/101/config')).status, 422);
  });

  it('names the missing setting if it cannot store credentials', async () => {
    const { plugin } = await fixture.open(['edge']);
    const cluster = await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1));
    assert.equal(cluster.status, 422);
    assert.match(
      (cluster.body as { message: string }).message,
      messagePattern(pluginBackendMessages.clusterNotConfigured),
    );
    const netbox = await plugin.call(
      'POST',
      '/netbox/endpoint',
      pushedNetBox('http://127.0.0.1:1', 'x'.repeat(40)),
    );
    assert.equal(netbox.status, 422);
    assert.match(
      (netbox.body as { message: string }).message,
      messagePattern(pluginBackendMessages.netboxNotConfigured),
    );
    assert.deepEqual((await plugin.call('GET', '/netbox/endpoint')).body, []);
  });

  it('stores the NetBox token encrypted and never returns it', async () => {
    const { plugin } = await fixture.open(['edge'], encryption);
    const token = `nbt_aaaabbbbcccc.${'s3cret'.repeat(7)}`;
    const registration = pushedNetBox('http://127.0.0.1:1', token);
    const created = await plugin.call('POST', '/netbox/endpoint', registration);
    const { token: secret, token_key: _, ...shown } = { token_key: '', ...registration };
    assert.deepEqual(created, { status: 200, body: { ...shown, id: 1, enabled: true } });
    assert.deepEqual((await plugin.call('GET', '/netbox/endpoint')).body, [created.body]);
    assert.equal(fixture.isStored(secret), false);
  });

  it('returns 404 for a partial update of an unregistered NetBox', async () => {
    const { plugin } = await fixture.open(['lab'], encryption);
    assert.equal((await plugin.call('PUT', '/netbox/endpoint/1', { enabled: true })).status, 404);
  });

  it('rejects registrations from other keys', async () => {
    const { admin } = await fixture.open(['lab'], encryption);
    assert.equal((await admin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1))).status, 403);
    assert.equal((await admin.call('GET', '/proxmox/endpoints')).status, 403);
  });
});
