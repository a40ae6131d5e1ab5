import assert from 'node:assert/strict';
import { apiErrorMessages } from '../../src/aggregator/serve/apiErrorMessages.ts';
import { type SignInService, startSignInService } from '../service/access/signInHarness.ts';
import { eventually, serviceKey } from '../service/harness.ts';
import { callTool, connectMcp } from '../support/mcpClient.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { CookieClient } from '../support/signIn/cookieClient.ts';

describe('while PostgreSQL is down', () => {
  let postgres: PostgresServer;
  let service: SignInService;

  before(async () => {
    postgres = await startPostgres();
    service = await startSignInService({ store: { postgres: await postgres.createDatabase() } });
  });
  after(async () => {
    await service.stop();
    await postgres.stop();
  });

  const whatIf = { cluster: 'ours', nodes: ['ours-n02'] };
  const createKey = async () =>
    (await service.asRoot('POST', '/auth/keys', { actor: 'tom', roles: ['administrator'] })).json<{
      id: string;
      raw_key: string;
    }>();
  const change = (browser: CookieClient) =>
    browser.request('PATCH', '/intent/settings', { intent_deletion_request_ttl_days: 8 });
  const statusOf = async (browser: CookieClient) => (await browser.request('GET', '/me')).status;
  const whileDown = async <T>(run: () => Promise<T>): Promise<T> => {
    await postgres.down('fast');
    try {
      return await run();
    } finally {
      await postgres.up();
      await eventually(
        () => service.asRoot('GET', '/auth/keys'),
        ({ status }) => status === 200,
      );
    }
  };
  const storedSessionIds = async () =>
    (await service.opened.writeServices?.store.sessions.list())?.map(({ id }) => id) ?? assert.fail();

  it('every credential that the process knows can read and predict, but not change', async () => {
    const { raw_key: storedKey } = await createKey();
    const earlier = [await service.signIn('mira', ['administrator']), await service.signInWithKey(storedKey)];
    for (const browser of earlier) await statusOf(browser);
    const later = await whileDown(async () => {
      const browsers = [await service.signInWithKey(serviceKey), await service.signInWithKey(storedKey)];
      service.skipMinutes(3);
      for (const browser of [...earlier, ...browsers]) {
        assert.equal((await browser.request('GET', '/me')).json().writes_enabled, null);
        assert.equal((await browser.request('GET', '/fleet/alarms')).status, 200);
        assert.equal((await browser.request('POST', '/fleet/what-if', whatIf)).status, 200);
        assert.equal((await change(browser)).status, 503);
      }
      const { text } = await service.request(storedKey, 'POST', '/auth/keys', {});
      assert.ok(!text.includes(apiErrorMessages.mayHaveStarted()));
      const client = await connectMcp(service.url, { authorization: `Bearer ${storedKey}` });
      await callTool(client, 'what_if', whatIf).finally(() => client.close());
      const { location } = await new CookieClient(service.url).signIn('mira');
      assert.equal(location?.searchParams.get('signInError'), 'storeUnavailable');
      return browsers;
    });
    for (const browser of later) {
      const { session_id: id } = (await browser.request('GET', '/me')).json();
      await eventually(storedSessionIds, (ids) => ids.includes(id));
      assert.equal((await change(browser)).status, 200);
      assert.ok((await service.asRoot('GET', '/audit?action=session_start')).text.includes(id));
    }
  });

  it('a revoked key or an ended session never comes back', async () => {
    const { id: keyId, raw_key: revokedKey } = await createKey();
    const ofRevokedKey = await service.signInWithKey(revokedKey);
    const revoked = await service.signInWithKey(serviceKey);
    const signedOut = await service.signInWithKey(serviceKey);
    const idOf = async (browser: CookieClient): Promise<string> =>
      (await browser.request('GET', '/me')).json().session_id;
    await idOf(ofRevokedKey);
    const revokedId = await idOf(revoked);
    const signedOutId = await idOf(signedOut);
    await service.asRoot('DELETE', `/auth/keys/${keyId}`);
    await service.asRoot('DELETE', `/auth/sessions/${revokedId}`);
    const signOut = async (browser: CookieClient): Promise<CookieClient> => {
      const copy = new CookieClient(service.url);
      for (const [name, value] of browser.cookies) copy.cookies.set(name, value);
      assert.equal((await browser.request('POST', '/auth/sign-out')).status, 204);
      return copy;
    };
    const ended = [ofRevokedKey, revoked];
    const assertEnded = async (refusals: readonly number[]): Promise<void> => {
      for (const browser of ended) {
        const status = await statusOf(browser);
        assert.ok(refusals.includes(status), `status ${status}`);
      }
      assert.equal((await revoked.request('POST', '/auth/session', { key: revokedKey })).status, 401);
    };
    await whileDown(async () => {
      ended.push(await signOut(signedOut), await signOut(await service.signInWithKey(serviceKey)));
      // Within two seconds, an ended session leaves the cache. Only the store could then identify its token.
      await assertEnded([401, 503]);
    });
    await eventually(storedSessionIds, (ids) => !ids.includes(signedOutId));
    await assertEnded([401]);
  });
});
