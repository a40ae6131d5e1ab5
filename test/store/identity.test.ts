import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { traceIssuers } from '../../src/aggregator/identity/keyIssuers.ts';
import { apiKeyMessages } from '../../src/aggregator/store/accounts/apiKeyMessages.ts';
import { cliMessages } from '../../src/cli/cliMessages.ts';
import { UsageError } from '../../src/cli/commandLine.ts';
import { readKeysCommand } from '../../src/cli/keysCommand.ts';
import { intentValidationMessages } from '../../src/contract/intent/intentValidationMessages.ts';
import { enableWritesPhrase } from '../../src/contract/intent/settings.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { firstStep, request } from './support/approvalRequestRecords.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer, tomKey, viewerKey, type WriteServer } from './support/writeServer.ts';

/** Reads the bootstrap secret from its file. */
function secretOf({ opened }: WriteServer): string {
  return readFileSync(opened.writeServices?.bootstrapSecret?.file ?? '', 'utf8').trim();
}

describeOnEngines('identity', (stores) => {
  const servers: WriteServer[] = [];
  const start = async (
    location: Awaited<ReturnType<typeof stores.next>>,
    change: Parameters<typeof startWriteServer>[2] = {},
  ): Promise<WriteServer> => {
    const server = await startWriteServer(location, stores.clock, change);
    servers.push(server);
    return server;
  };
  afterEach(async () => {
    await Promise.all(servers.splice(0).map(({ opened }) => opened.dispose()));
  });

  it('comes from the API key, not from request headers', async () => {
    const { request: ask } = await start(await stores.next());
    const { body } = await ask(tomKey, 'GET', '/me', undefined, {
      headers: { 'x-proxbox-actor': 'mira' },
    });
    assert.equal(body.actor, 'tom');
    assert.deepEqual(
      [body.intent_available, body.four_eyes, body.writes_enabled, body.writable_clusters],
      [true, true, false, []],
    );
    assert.deepEqual((await ask(viewerKey, 'GET', '/me')).body.permissions, ['view']);
    assert.equal((await ask(null, 'GET', '/me')).status, 401);
  });

  it('of an approver cannot be overridden by headers, body or query', async () => {
    const { request: ask, opened } = await start(await stores.next());
    await ask(miraKey, 'PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });
    const { approvalRequests, clock } = opened.writeServices!.store;
    const expiresMs = clock.now() + 24 * 3600_000;
    const filed = await approvalRequests.create(
      request({ cluster: 'lab', requested_by: 'mira', expires_at_ms: expiresMs }),
      firstStep,
    );
    const target = { vmid: 105, node: 'pve1', kind: 'qemu' };
    const url = `/intent/deletion-requests/${filed!.id}/approve`;
    for (const name of ['x-proxbox-actor', 'x-forwarded-user', 'x-remote-user', 'from', 'authorization']) {
      const reply = await ask(miraKey, 'POST', url, target, { headers: { [name]: 'tom' } });
      assert.deepEqual([reply.status, reply.body.reason], [403, 'self_approval_not_allowed'], name);
    }
    assert.equal((await ask(miraKey, 'POST', url, { ...target, actor: 'tom' })).status, 422);
    assert.equal((await ask(miraKey, 'POST', `${url}?actor=tom`, target)).status, 422);
    assert.equal((await approvalRequests.find(filed!.id))?.state, 'pending');
  });

  it('lets only an administrator list, create, rotate and revoke keys', async () => {
    const { request: ask } = await start(await stores.next());
    const id = '0123456789ab';
    for (const [method, url] of [
      ['GET', '/auth/keys'],
      ['POST', '/auth/keys'],
      ['POST', `/auth/keys/${id}/rotate`],
      ['DELETE', `/auth/keys/${id}`],
      ['PATCH', '/intent/settings'],
    ] as const) {
      const reply = await ask(viewerKey, method, url, {});
      assert.deepEqual(
        [reply.status, reply.body.reason, reply.body.permissions],
        [403, 'permission_missing', ['admin']],
        `${method} ${url}`,
      );
    }
  });

  it('is valid from creation until revocation, across all processes', async () => {
    const location = await stores.next();
    const one = await start(location);
    const two = await start(location);
    const created = await one.request(miraKey, 'POST', '/auth/keys', {
      actor: 'anna',
      permissions: ['view', 'intent_create_vm'],
      label: 'laptop',
    });
    assert.equal(created.status, 201);
    const { raw_key: key, id } = created.body as { raw_key: string; id: string };
    for (const { request: ask } of [one, two])
      assert.equal((await ask(key, 'GET', '/me')).body.actor, 'anna');
    const listed = await one.request(miraKey, 'GET', '/auth/keys');
    assert.equal(listed.text.includes(key), false);
    assert.equal((listed.body.keys as { id: string }[])[0]?.id, id);

    const rotated = (await one.request(miraKey, 'POST', `/auth/keys/${id}/rotate`)).body.raw_key as string;
    assert.equal((await one.request(key, 'GET', '/me')).status, 401);
    assert.equal((await two.request(rotated, 'GET', '/me')).body.actor, 'anna');

    assert.equal((await one.request(miraKey, 'DELETE', `/auth/keys/${id}`)).status, 204);
    assert.equal((await one.request(rotated, 'GET', '/me')).status, 401);
    // The other process has not reloaded its keys yet, but it still rejects writes.
    assert.equal(
      (await two.request(rotated, 'POST', '/intent/plan', { cluster: 'lab', diffs: [] })).status,
      401,
    );
    while ((await two.request(rotated, 'GET', '/me')).status !== 401) await stores.clock.advance(2_000);
    assert.equal((await one.request(miraKey, 'DELETE', `/auth/keys/${id}`)).status, 409);
    assert.equal((await one.request(miraKey, 'DELETE', '/auth/keys/ffffffffffff')).status, 404);
    assert.equal((await one.request(miraKey, 'DELETE', '/auth/keys/..%2f')).status, 422);
  });

  it('records who issued or last rotated a key', async () => {
    const { request: ask, opened } = await start(await stores.next());
    const created = await ask(miraKey, 'POST', '/auth/keys', { actor: 'anna', permissions: ['view'] });
    const { raw_key: first, id } = created.body as { raw_key: string; id: string };
    const ring = opened.writeServices?.keyRing;
    assert.equal((await ring?.verify(first, true))?.issuedBy, 'mira');
    const rotated = await ask(tomKey, 'POST', `/auth/keys/${id}/rotate`);
    assert.equal(rotated.body.rotated_by, 'tom');
    assert.equal((await ring?.verify(rotated.body.raw_key as string, true))?.issuedBy, 'tom');
  });

  it('traces issuers through self-rotation and a clock that was set back', async () => {
    const { opened } = await start(await stores.next());
    const { keys } = opened.writeServices!.store;
    const as = (actor: string) => ({ actor, keyId: null });
    const make = async (actor: string, by: string) =>
      (await keys.create({ actor, label: null, permissions: ['admin'], expiresAtMs: null }, as(by))).stored;
    const zed = await make('zed', 'root');
    for (const by of ['max', 'zed', 'zed']) {
      await stores.clock.advance(1_000);
      await keys.rotate(zed.id, as(by));
    }
    stores.clock.shiftWallClock(-3_600_000);
    const bob = await make('bob', 'zed');
    stores.clock.shiftWallClock(3_600_000);
    assert.deepEqual(traceIssuers(bob, await keys.list()), ['zed', 'max']);
  });

  it('expires with its key', async () => {
    const { request: ask } = await start(await stores.next());
    const created = await ask(miraKey, 'POST', '/auth/keys', {
      actor: 'guest',
      permissions: ['view'],
      expires_in_days: 1,
    });
    const key = created.body.raw_key as string;
    assert.equal((await ask(key, 'GET', '/me')).status, 200);
    stores.clock.sleep(24 * 3600_000);
    assert.equal((await ask(key, 'GET', '/me')).status, 401);
  });

  it('rejects keys with an invalid actor, invalid permissions or unknown fields', async () => {
    const { request: ask } = await start(await stores.next());
    for (const body of [
      { actor: '', permissions: ['view'] },
      { actor: 'a\nb', permissions: ['view'] },
      ...['mira\uFE0F', 'mi\u3164ra', 'm\u0131ra', 'm\u0456ra', 'mira.', '\uFF4Dira'].map((actor) => ({
        actor,
        permissions: ['view'],
      })),
      { actor: 'a', permissions: [] },
      { actor: 'a', permissions: ['view', 'view'] },
      { actor: 'a', permissions: ['root'] },
      { actor: 'a', permissions: ['view'], admin: true },
    ])
      assert.equal((await ask(miraKey, 'POST', '/auth/keys', body)).status, 422, JSON.stringify(body));
  });

  it('is bootstrapped only once under concurrent attempts', async () => {
    const location = await stores.next();
    const both = [await start(location, { apiKeys: [] }), await start(location, { apiKeys: [] })];
    const [one] = both;
    assert.deepEqual((await one!.request(null, 'GET', '/auth/bootstrap-status')).body, {
      needs_bootstrap: true,
      has_db_keys: false,
    });
    const attempts = await Promise.all(
      Array.from({ length: 6 }, (_, index) =>
        both[index % 2]!.request(null, 'POST', '/auth/register-key', {
          bootstrap_secret: secretOf(both[index % 2]!),
          api_key: `a-key-that-somebody-chose-number-${index}`,
          label: `client ${index}`,
        }),
      ),
    );
    const won = attempts.findIndex(({ status }) => status === 201);
    assert.deepEqual(attempts.map(({ status }) => status).sort(), [201, 409, 409, 409, 409, 409]);
    const key = `a-key-that-somebody-chose-number-${won}`;
    const me = await one!.request(key, 'GET', '/me');
    assert.deepEqual(me.body.permissions, ['view', 'admin']);
    const { id } = ((await one!.request(key, 'GET', '/auth/keys')).body.keys as { id: string }[])[0]!;
    const last = await one!.request(key, 'DELETE', `/auth/keys/${id}`);
    assert.equal(last.status, 409);
    assert.equal((last.body.detail as { code: string }).code, 'last_active_api_key_required');
    assert.equal((await one!.request(null, 'GET', '/auth/bootstrap-status')).body.needs_bootstrap, false);
  });

  it('is not bootstrapped once any key is configured', async () => {
    const { request: ask, opened } = await start(await stores.next());
    assert.equal(opened.writeServices?.bootstrapSecret, null);
    for (const secret of [{}, { bootstrap_secret: '' }, { bootstrap_secret: 'guessed' }]) {
      const reply = await ask(null, 'POST', '/auth/register-key', {
        api_key: 'a-key-that-any-program-here-may-choose',
        actor: 'mallory',
        ...secret,
      });
      assert.deepEqual(
        [reply.status, (reply.body.detail as { code: string }).code],
        [409, 'bootstrap_consumed'],
      );
    }
    assert.equal((await ask('a-key-that-any-program-here-may-choose', 'GET', '/me')).status, 401);
    assert.deepEqual((await ask(null, 'GET', '/auth/bootstrap-status')).body, {
      needs_bootstrap: false,
      has_db_keys: true,
    });
  });

  it('removes the bootstrap secret once the command line has created the first key', async () => {
    const location = await stores.next();
    const { writeServices: writeSide } = (await start(location, { apiKeys: [] })).opened;
    const file = writeSide?.bootstrapSecret?.file ?? '';
    assert.ok(existsSync(file));
    const command = readKeysCommand(['bootstrap', '--config', 'unused', '--actor', 'mira']);
    await command?.run(await stores.open(location), stores.clock.now(), assert.fail);
    await writeSide?.keyRing.refresh();
    assert.ok(!existsSync(path.dirname(file)));
  });

  it('is bootstrapped only with the secret from the owner-only file', async () => {
    const server = await start(await stores.next(), { apiKeys: [] });
    const file = server.opened.writeServices?.bootstrapSecret?.file ?? '';
    assert.equal(statSync(file).mode & 0o077, 0);
    assert.equal(statSync(path.dirname(file)).mode & 0o077, 0);
    const api_key = 'a-key-that-any-program-here-may-choose';
    for (const secret of [{}, { bootstrap_secret: '' }, { bootstrap_secret: 'guessed' }]) {
      const reply = await server.request(null, 'POST', '/auth/register-key', { api_key, ...secret });
      assert.equal(reply.status, 403);
      assert.match(String(reply.body.detail), messagePattern(apiKeyMessages.bootstrapSecretRequired));
    }
    assert.equal((await server.request(null, 'GET', '/auth/bootstrap-status')).body.needs_bootstrap, true);
    const body = { api_key, bootstrap_secret: secretOf(server) };
    assert.equal((await server.request(null, 'POST', '/auth/register-key', body)).status, 201);
    assert.equal(existsSync(file), false);
    assert.equal((await server.request(null, 'POST', '/auth/register-key', body)).status, 409);
  });

  it('is not bootstrapped from the network', async () => {
    const { request: ask } = await start(await stores.next(), { apiKeys: [], allowsAnyHost: true });
    const reply = await ask(null, 'POST', '/auth/register-key', {
      api_key: 'a-key-that-somebody-chose-far-away',
    });
    assert.equal(reply.status, 403);
    assert.match(String(reply.body.detail), messagePattern(apiKeyMessages.bootstrapSecretRequired));
    assert.equal((await ask(null, 'GET', '/auth/bootstrap-status')).body.needs_bootstrap, true);
  });

  it('can be managed from the command line', async () => {
    const store = await stores.fresh();
    const warnings: string[] = [];
    const run = (...args: string[]): Promise<string> =>
      readKeysCommand([...args, '--config', 'x'])!.run(store, stores.clock.now(), (text) => {
        warnings.push(text);
      });
    assert.match(await run('list'), messagePattern(cliMessages.noKeys));
    const first = (await run('bootstrap', '--actor', 'mira')).trim();
    assert.match(first, /^pbx_[0-9a-f]{12}_/);
    await assert.rejects(run('bootstrap', '--actor', 'eve'), { code: 'bootstrap_consumed' });
    const second = (await run('create', '--actor', 'tom', '--permissions', 'view, admin')).trim();
    const id = second.split('_')[1]!;
    assert.deepEqual(warnings, []);
    assert.match(await run('create', '--actor', 'ann', '--permissions', 'intent_create_vm'), /^pbx_\S+\n$/);
    assert.match(warnings.join(), messagePattern(intentValidationMessages.viewPermissionMissing));
    assert.notEqual((await run('rotate', '--id', id)).trim(), second);
    await run('revoke', '--id', id);
    const list = await run('list');
    assert.match(list, new RegExp(`${id} {2}revoked`));
    assert.equal(list.includes(first), false);
    await assert.rejects(run('revoke', '--id', first.split('_')[1]!), {
      code: 'last_active_api_key_required',
    });
    await run('revoke', '--id', first.split('_')[1]!, '--even-last');
    assert.equal((await store.audit.verify()).intact, true);
  });
});

describe('aggregator keys', () => {
  it('validates its arguments before opening the store', () => {
    for (const [args, expected] of [
      [[], messagePattern(cliMessages.actionRequired)],
      [['list'], messagePattern(cliMessages.configRequired)],
      [['steal', '--config', 'x'], messagePattern(cliMessages.unknownAction, { action: 'steal' })],
      [['create', '--config', 'x'], messagePattern(cliMessages.actorRequired)],
      [['create', '--config', 'x', '--actor', 'a'], messagePattern(cliMessages.invalidPermissions)],
      [
        ['create', '--config', 'x', '--actor', 'a', '--permissions', 'root'],
        messagePattern(cliMessages.invalidPermissions),
      ],
      [['rotate', '--config', 'x'], messagePattern(cliMessages.idRequired)],
      [
        ['create', '--config', 'x', '--actor', 'a', '--permissions', 'view', '--expires-in-days', '0'],
        messagePattern(cliMessages.invalidExpiry),
      ],
    ] as const)
      assert.throws(
        () => readKeysCommand(args),
        (error: Error) => error instanceof UsageError && expected.test(error.message),
      );
  });
});
