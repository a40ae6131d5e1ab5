import assert from 'node:assert/strict';
import { BackendLog } from '../../../src/aggregator/plugin/backendLog.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { BranchFixture } from './pluginBranchHarness.ts';

describe("the NetBox plugin's logs, templates and tags", () => {
  let world: BranchFixture;
  before(async () => {
    world = await BranchFixture.start();
  });
  after(() => world.stop());

  it('lists the log of a sync page by page', async () => {
    const read = async (query: string) =>
      ((await world.plugin.call('GET', `/admin/logs?${query}`)).body as { logs: Row[] }).logs;
    const [newest, second] = await read('limit=2');
    assert.match(String(newest?.message), /vm-disks/);
    assert.deepEqual(await read(`limit=1&older_than_id=${newest?.id}`), [second]);
    assert.deepEqual(await read(`newer_than_id=${second?.id}`), [newest]);
    assert.deepEqual(await read('errors_only=true'), []);
  });

  it('keeps secrets out of the log', () => {
    const secret = 'a-configured-value-0123456789';
    const log = new BackendLog(new FakeClock(), [secret]);
    log
      .capture(nullLogger, 'netbox')
      .warn(`rejected ${secret}`, { error: new Error(secret), password: 'swordfish' });
    const message = log.list({ limit: 1 }).logs[0]?.message ?? assert.fail();
    assert.doesNotMatch(message, /0123456789|swordfish/);
  });

  it('serves only the log without a key, and only to the configured origin', async () => {
    const netboxOrigin = 'https://netbox.example.net';
    const encryptionKey = 'what-encrypts-credentials-of-netbox-01';
    for (const [settings, expected] of [
      [{}, [403, undefined]],
      [{ publicLogOrigin: `${netboxOrigin}/` }, [200, netboxOrigin]],
    ] as const) {
      const { opened, stop } = await world.fixture.open(['lab', 'edge'], {
        netboxPlugin: { encryptionKey, ...settings },
      });
      const get = (url: string, origin: string) => opened.app.inject({ url, headers: { origin } });
      const { statusCode, headers } = await get('/admin/logs', netboxOrigin);
      assert.deepEqual([statusCode, headers['access-control-allow-origin']], expected);
      assert.equal((await get('/admin/logs', 'https://other.example.net')).statusCode, 403);
      assert.equal((await get('/proxmox/endpoints', netboxOrigin)).statusCode, 403);
      assert.equal((await opened.app.inject({ url: '/admin/logs' })).statusCode, 401);
      await stop();
    }
  });

  it('lists the VM templates of an endpoint without the secrets in their notes', async () => {
    for (const { config } of world.guests('lab').values()) config.set('description', 'password: swordfish');
    const { body } = await world.plugin.call(
      'GET',
      `/cloud/vm/templates?endpoint_id=${world.endpoints.lab}&cloud_init_only=false`,
    );
    assert.match(String((body as { results: Row[] }).results[0]?.description), /^password: \[redacted/);
    assert.equal((await world.plugin.call('GET', '/cloud/vm/templates?endpoint_id=9999')).status, 404);
  });

  it('replaces and edits tags, unless the guest is locked or writes are off', async () => {
    const send = async (method: 'PUT' | 'PATCH', fields: Row) => {
      const { status, body } = await world.plugin.call(
        method,
        `/proxmox/qemu/101/tags?endpoint_id=${world.endpoints.lab}`,
        { node: 'pve3', ...fields },
      );
      return status === 200 ? (body as Row).tags_after : status;
    };
    assert.deepEqual(await send('PUT', { tags: ['a', 'b'] }), ['a', 'b']);
    assert.deepEqual(await send('PATCH', { add: ['c'], remove: ['a'] }), ['b', 'c']);
    assert.deepEqual(await send('PATCH', { add: ['c'] }), ['b', 'c']);
    assert.equal(await send('PATCH', { add: ['a b'] }), 422);
    (world.guests('lab').get(101) ?? assert.fail()).lock = 'backup';
    assert.equal(await send('PUT', { tags: [] }), 409);
    await world.allowWrites({ lab: false });
    assert.equal(await send('PUT', { tags: [] }), 403);
    assert.equal(world.config('lab', 101).tags, 'b;c');
  });
});
