import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ProviderReply } from 'oidc-provider';
import { OidcClient, type ProviderTokens } from '../../../src/aggregator/identity/oidcClient.ts';
import { chooseParameters } from '../../../src/aggregator/identity/signInRequest.ts';
import { checkProvider, checkProviderSettings } from '../../../src/cli/check/checkProvider.ts';
import { providerCheckMessages } from '../../../src/cli/check/providerCheckMessages.ts';
import { type OidcConfig, oidcConfigSchema } from '../../../src/contract/access/accessConfig.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { CookieClient } from '../../support/signIn/cookieClient.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

describe('the differences between identity providers', () => {
  let service: SignInService;
  let config: OidcConfig;

  before(async () => {
    service = await startSignInService();
    config = oidcConfigSchema.parse(service.oidc);
  });
  afterEach(async () => {
    Object.assign(service.provider, { tampering: null, intercept: null, isDown: false });
    await service.reload({});
  });
  after(() => service.stop());

  const statusLater = async (browser: CookieClient): Promise<number> => {
    service.skipMinutes(5);
    return (await browser.request('GET', '/me')).status;
  };
  const intercept = (path: string, change: (reply: ProviderReply) => unknown): void => {
    service.provider.intercept = (reply) => reply.path === path && change(reply);
  };
  const failWith = (status: number, error: string) => (reply: ProviderReply) =>
    Object.assign(reply, { status, body: { error } });
  /** Signs in with these additional claims in the ID token, and returns the error code or the permissions. */
  const signInWith = async (claims: object, groupsClaim: string): Promise<unknown> => {
    await service.reload({ oidc: { ...service.oidc, groupsClaim } });
    service.provider.users.set('plain', {});
    service.provider.tampering = { claims };
    const browser = new CookieClient(service.url);
    const error = (await browser.signIn('plain')).location?.searchParams.get('signInError');
    return error ?? (await browser.request('GET', '/me')).json().permissions;
  };

  it('a session outlasts its first access token at a provider that follows the standard', async () => {
    const browser = await service.signIn('mira', ['operator']);
    const refreshTokens: unknown[] = [];
    intercept('/token', ({ body }) => refreshTokens.push(body?.refresh_token));
    assert.deepEqual([await statusLater(browser), await statusLater(browser)], [200, 200]);
    assert.equal(new Set(refreshTokens.filter(Boolean)).size, 2);
  });

  it('only providers that need it are asked for consent', () => {
    const parametersOf = (issuer: string, authorizationParameters = {}) =>
      chooseParameters({ ...config, issuer, authorizationParameters }, ['offline_access']);
    assert.deepEqual(parametersOf('https://accounts.google.com'), {
      access_type: 'offline',
      prompt: 'consent',
    });
    assert.deepEqual(parametersOf('https://login.microsoftonline.com/tenant/v2.0'), {});
    assert.deepEqual(parametersOf('https://sso.example.net', { prompt: '', idp: 'ldap' }), { idp: 'ldap' });
    assert.equal(
      oidcConfigSchema.safeParse({ ...service.oidc, authorizationParameters: { state: '1' } }).success,
      false,
    );
  });

  for (const [status, error, expected] of [
    [400, 'invalid_request', 401],
    [400, 'interaction_required', 401],
    [401, 'invalid_client', 503],
    [500, 'invalid_request', 503],
  ] as const)
    it(`a refresh that fails with ${status} ${error} ${expected === 401 ? 'ends' : 'suspends'} the session`, async () => {
      const browser = await service.signIn('mira', ['operator']);
      intercept('/token', failWith(status, error));
      assert.equal(await statusLater(browser), expected);
    });

  it("groups that vanish from UserInfo end the session despite the ID token, but keep the person's roles", async () => {
    service.provider.tampering = { claims: { groups: ['operator'] } };
    const browser = await service.signIn('subject-7', ['operator'], 'lena');
    assert.equal((await browser.request('GET', '/me')).json().actor, 'lena (SSO)');
    intercept('/me', (reply) => Object.assign(reply, { body: { sub: 'subject-7' } }));
    assert.equal(await statusLater(browser), 401);
    const people = await service.opened.writeServices?.provider.identities();
    assert.ok(people?.some(({ actor }) => actor === 'lena (SSO)'));
  });

  it('a complete ID token is enough if UserInfo is refused', async () => {
    intercept('/me', failWith(401, 'invalid_token'));
    assert.deepEqual(await signInWith({ groups: ['viewer'], preferred_username: 'plain' }, 'groups'), [
      'view',
    ]);
  });

  it('roles can be the keys of an object', async () =>
    assert.deepEqual(
      await signInWith({ roles: { viewer: { 1: 'example.net' }, operator: false } }, 'roles'),
      ['view'],
    ));

  it('groups that were omitted for their number are reported as such', async () =>
    assert.equal(await signInWith({ _claim_names: { groups: 'src1' } }, 'groups'), 'tooManyGroups'));

  it('an email address gives roles unless it is unverified', async () => {
    assert.deepEqual(await signInWith({ email: 'viewer', email_verified: true }, 'email'), ['view']);
    assert.equal(await signInWith({ email: 'viewer', email_verified: false }, 'email'), 'emailUnverified');
  });

  it('a second process does not repeat the refresh of a frozen one', async () => {
    const client = await OidcClient.discover(config);
    const checks = { state: 's', nonce: 'n', verifier: 'v'.repeat(43) };
    service.provider.users.set('mira', { groups: ['operator'] });
    const start = await client.authorizationUrl(`${service.url}/auth/oidc/callback`, checks);
    let { tokens } = await client.redeem(
      await new CookieClient(service.url).authorize('mira', start),
      checks,
    );
    const confirm = () =>
      client.confirm(tokens, 0, async (next: ProviderTokens) => {
        tokens = next;
      });
    const freeze = new EventTarget();
    const frozen = once(freeze, 'start');
    intercept('/token', () => {
      service.provider.intercept = null;
      freeze.dispatchEvent(new Event('start'));
      return once(freeze, 'end');
    });
    const first = confirm();
    await frozen;
    await confirm().finally(() => freeze.dispatchEvent(new Event('end')));
    await first;
    assert.deepEqual((await confirm()).groups, ['operator']);
  });

  describe('check', () => {
    const problems = async (overrides: Partial<OidcConfig>, publicUrl = service.url) =>
      (await checkProvider({ ...config, ...overrides }, publicUrl))
        .filter(({ state }) => state !== 'ok')
        .map(({ message }) => message);

    it('accepts a correct client, with either way to send the secret', async () => {
      assert.deepEqual(await problems({}), []);
      assert.deepEqual(await problems({ clientAuthentication: 'client_secret_basic' }), []);
    });

    it('names a wrong secret, a wrong redirect URI and a provider that is down', async () => {
      assert.match(
        String(await problems({ clientSecret: 'wrong' })),
        messagePattern(providerCheckMessages.clientRejected),
      );
      assert.match(
        String(await problems({}, 'https://other.example.net')),
        messagePattern(providerCheckMessages.requestRejected),
      );
      service.provider.isDown = true;
      assert.match(String(await problems({})), messagePattern(providerCheckMessages.failed));
    });

    it('names the way in which the provider accepts the secret', async () => {
      intercept('/token', (reply) => reply.headers.authorization ?? failWith(401, 'invalid_client')(reply));
      assert.deepEqual(await problems({}), [
        providerCheckMessages.otherAuthentication({ method: 'client_secret_basic' }),
      ]);
    });

    it('explains what the defaults of other providers lack', () => {
      const messagesFor = (issuer: string, metadata: object) =>
        checkProviderSettings({ ...config, issuer }, { issuer, ...metadata }).map(({ message }) => message);
      assert.deepEqual(
        messagesFor('https://sso.example.net', { id_token_signing_alg_values_supported: ['HS256'] }),
        [
          providerCheckMessages.noSigningKey({ algorithms: 'HS256' }),
          providerCheckMessages.noOfflineAccess(),
        ],
      );
      assert.deepEqual(messagesFor('https://accounts.google.com', {}), [
        providerCheckMessages.googleHasNoGroups(),
      ]);
      assert.deepEqual(
        messagesFor('https://login.microsoftonline.com/t/v2.0', { scopes_supported: ['offline_access'] }),
        [providerCheckMessages.entraGroupNames()],
      );
    });
  });
});
