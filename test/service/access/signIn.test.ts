import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { signInRoutes } from '../../../src/contract/access/signInRoutes.ts';
import { callTool, connectMcp } from '../../support/mcpClient.ts';
import { CookieClient } from '../../support/signIn/cookieClient.ts';
import { serviceKey, startService } from '../harness.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

describe('signing in', () => {
  let service: SignInService;
  let browser: CookieClient;

  before(async () => {
    service = await startSignInService();
    service.provider.users
      .set('mira', { groups: ['operator'] })
      .set('guest', { groups: ['sales'] })
      .set('new', {});
  });
  beforeEach(() => {
    browser = new CookieClient(service.url);
    Object.assign(service.provider, { isDown: false, tampering: null });
  });
  after(() => service.stop());

  const assertRefused = async (url: URL | string, code: string): Promise<void> => {
    const { location } = await browser.request('GET', String(url));
    assert.equal(location?.searchParams.get('signInError'), code);
    assert.equal((await browser.request('GET', '/me')).status, 401);
  };

  it('returns to the page of the link, with or without success', async () => {
    const start = `/auth/oidc/start?next=${encodeURIComponent('request?id=3')}`;
    assert.equal(
      (await browser.signIn('absent', start)).location?.href,
      `${service.url}/ui/request?id=3&signInError=denied`,
    );
    assert.equal((await browser.signIn('mira', start)).location?.href, `${service.url}/ui/request?id=3`);
    assert.equal((await browser.request('GET', '/me')).json().actor, 'mira (SSO)');
  });

  it('never redirects outside the console', async () => {
    for (const next of [
      '//example.net',
      'https://example.net',
      '\\\\example.net',
      '../full-update',
      'a/%2e%2e/../x',
      'javascript:1',
      'a'.repeat(5_000),
    ]) {
      const { location } = await browser.signIn('mira', `/auth/oidc/start?next=${encodeURIComponent(next)}`);
      assert.equal(location?.href, `${service.url}/ui/`, next);
    }
  });

  for (const [name, tampering] of Object.entries({
    issuer: { claims: { iss: 'https://other.example.net' } },
    audience: { claims: { aud: 'other' } },
    nonce: { claims: { nonce: 'other' } },
    expiry: { claims: { exp: 1 } },
    signature: { claims: { groups: ['administrator'] }, keepsSignature: true },
  }))
    it(`refuses an ID token with a wrong ${name}`, async () => {
      service.provider.tampering = tampering;
      await assertRefused(await browser.authorize('mira'), 'invalidResponse');
    });

  it('reads a nested groups claim from the ID token', async () => {
    await service.reload({ oidc: { ...service.oidc, groupsClaim: 'realm.roles' } });
    service.provider.tampering = { claims: { realm: { roles: ['viewer'] } } };
    await browser.signIn('mira');
    assert.deepEqual((await browser.request('GET', '/me')).json().permissions, ['view']);
    await service.reload({});
  });

  it("refuses a wrong state, and another browser's response", async () => {
    await assertRefused(await new CookieClient(service.url).authorize('mira'), 'stateMismatch');
    const callback = await browser.authorize('mira');
    callback.searchParams.set('state', 'other');
    await assertRefused(callback, 'stateMismatch');
  });

  it('refuses a replayed code, even with the cookie of its sign-in', async () => {
    const first = new CookieClient(service.url);
    const callback = await first.authorize('mira');
    for (const [name, value] of first.cookies) browser.cookies.set(name, value);
    await first.request('GET', callback.href);
    await assertRefused(callback, 'grantRejected');
  });

  it('refuses a user in no mapped group', async () =>
    assertRefused(await browser.authorize('guest'), 'noRole'));

  it('refuses a user without a groups claim', async () =>
    assertRefused(await browser.authorize('new'), 'groupsMissing'));

  it('reports a wrong client secret', async () => {
    await service.reload({ oidc: { ...service.oidc, clientSecret: 'wrong-secret' } });
    await assertRefused(await browser.authorize('mira'), 'clientRejected').finally(() => service.reload({}));
  });

  it('accepts a key while the provider is down', async () => {
    service.provider.isDown = true;
    await assertRefused('/auth/oidc/start', 'providerUnavailable');
    assert.equal(
      (await (await service.signInWithKey(serviceKey)).request('GET', '/me')).json().actor,
      'root',
    );
  });

  it('limits the MCP tools to the clusters of a session, until it ends', async () => {
    const session = await service.signIn('tom', ['viewer@ours']);
    const client = await connectMcp(service.url, session.headers);
    try {
      const clusters = await callTool(client, 'list_clusters');
      assert.match(clusters, /ours/);
      assert.doesNotMatch(clusters, /zebra/);
      await callTool(client, 'what_if', { cluster: 'ours', nodes: ['ours-n01'] });
      await assert.rejects(callTool(client, 'what_if', { cluster: 'zebra', nodes: ['zebra-n01'] }));
      await assert.rejects(connectMcp(service.url, { cookie: session.headers.cookie }));
      await session.request(signInRoutes.signOut.method, signInRoutes.signOut.path);
      await assert.rejects(callTool(client, 'list_clusters'));
    } finally {
      await client.close();
    }
  });

  it('gives an editor its token once, and only for its own verifier', async () => {
    const verifier = 'v'.repeat(43);
    const start = `/auth/oidc/start?challenge=${hash('sha256', verifier, 'base64url')}`;
    const code = await browser.editorCode('mira', start);
    const lateCode = await browser.editorCode('mira', start);
    const redeem = (body: object) => browser.request('POST', '/auth/oidc/token', { code, verifier, ...body });
    assert.equal((await service.request(code, 'GET', '/me')).status, 401);
    assert.equal((await redeem({ verifier: 'w'.repeat(43) })).status, 400);
    const replies = await Promise.all([redeem({}), redeem({})]);
    assert.deepEqual(replies.map(({ status }) => status).sort(), [200, 400]);
    const token = replies.find(({ status }) => status === 200)?.json().token;
    service.skipMinutes(6);
    assert.equal((await service.request(token, 'GET', '/me')).json().actor, 'mira (SSO)');
    assert.equal((await service.request(code, 'GET', '/me')).status, 401);
    assert.equal((await redeem({ code: lateCode })).status, 400);
    assert.equal((await browser.request('POST', '/auth/session', { key: token })).status, 401);
  });

  it('protects the cookie, and stores no secret', async () => {
    await service.reload({ publicUrl: 'https://aggregator.example.net/pve' });
    const { headers } = await browser.request('POST', '/auth/session', { key: serviceKey });
    await service.reload({});
    assert.match(headers.get('set-cookie') ?? '', /^__Host-.*; Path=\/; HttpOnly; Secure; SameSite=Strict$/);
    await browser.signIn('mira');
    const stored = JSON.stringify(await service.opened.writeServices?.store.sessions.list());
    for (const secret of [serviceKey, 'refreshToken', ...browser.cookies.values()])
      assert.ok(!stored.includes(secret));
  });

  it('forbids framing and foreign content on public routes, errors and streams', async () => {
    for (const path of ['/health', '/unknown', '/fleet/stream']) {
      const { headers, body } = await fetch(`${service.url}${path}`, {
        headers: { 'x-proxbox-api-key': serviceKey },
      });
      await body?.cancel();
      assert.match(
        headers.get('content-security-policy') ?? '',
        /default-src 'none'.*frame-ancestors 'none'/,
        path,
      );
    }
  });

  it('works with a key on an aggregator without a store, and locks out only wrong keys', async () => {
    const small = await startService();
    try {
      const client = new CookieClient(small.url);
      const statusOf = async (...call: Parameters<CookieClient['request']>) =>
        (await client.request(...call)).status;
      assert.deepEqual((await client.request('GET', '/auth/methods')).json(), { oidc: null });
      for (let count = 0; count < 8; count += 1) assert.equal(await statusOf('GET', '/me'), 401);
      for (const expected of [401, 401, 401, 401, 401, 429])
        assert.equal(await statusOf('POST', '/auth/session', { key: 'wrong' }), expected);
      await statusOf('POST', '/auth/session', { key: serviceKey });
      assert.equal(await statusOf('GET', '/me'), 200);
      const { headers } = client;
      await statusOf('POST', '/auth/sign-out');
      assert.equal((await fetch(`${small.url}/me`, { headers })).status, 401);
    } finally {
      await small.stop();
    }
  });
});
