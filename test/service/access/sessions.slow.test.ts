import assert from 'node:assert/strict';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { CookieClient } from '../../support/signIn/cookieClient.ts';
import { EventReader } from '../../unit/aggregator/serve/eventReader.ts';
import { eventually, serviceKey } from '../harness.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

describe('a session', function () {
  this.timeout(60_000);
  let service: SignInService;

  before(async () => {
    service = await startSignInService({ sessions: { idleHours: 1, maxHours: 2 } });
  });
  afterEach(async () => {
    Object.assign(service.provider, { isDown: false, issuesRefreshTokens: true });
    await service.reload({});
  });
  after(() => service.stop());

  const me = (browser: CookieClient) => browser.request('GET', '/me');
  const statusOf = async (browser: CookieClient) => (await me(browser)).status;
  const openConsole = async (browser: CookieClient, origin: string | undefined): Promise<WebSocket> => {
    const { console_id: id } = (
      await browser.request('POST', '/consoles', { cluster: 'ours', node: 'ours-n01' })
    ).json();
    const socket = new WebSocket(`${service.url}/consoles/${id}`, 'binary', {
      headers: { cookie: browser.headers.cookie },
      origin,
    });
    await once(socket, 'open');
    return socket;
  };
  /** Opens a stream and a console, and waits until a change has closed both. */
  const assertDisconnects = async (browser: CookieClient, change: () => unknown): Promise<void> => {
    const stream = await EventReader.open(service.url, '', browser.headers);
    await stream.received(1);
    const socket = await openConsole(browser, service.url);
    await Promise.all([stream.ended, once(socket, 'close'), change()]);
  };

  for (const issuesRefreshTokens of [true, false])
    it(`ends a minute after the user is disabled, ${issuesRefreshTokens ? 'with' : 'without'} refresh tokens`, async () => {
      service.provider.issuesRefreshTokens = issuesRefreshTokens;
      const browser = await service.signIn('mira', ['operator']);
      service.skipMinutes(5);
      await assertDisconnects(browser, () => {
        service.provider.users.delete('mira');
        service.skipMinutes(1);
      });
      assert.equal(await statusOf(browser), 401);
    });

  it('is still checked when only a console uses it', async () => {
    const socket = await openConsole(await service.signIn('mira', ['operator']), service.url);
    service.provider.users.delete('mira');
    service.skipMinutes(3);
    await once(socket, 'close');
  });

  it('is confirmed before its first request after a break', async () => {
    const browser = await service.signIn('mira', ['operator']);
    service.provider.users.delete('mira');
    service.skipMinutes(4);
    assert.equal(await statusOf(browser), 401);
  });

  it("follows the user's groups, and their roles after a reload", async () => {
    const browser = await service.signIn('mira', ['operator']);
    await assertDisconnects(browser, () => {
      service.provider.users.set('mira', { groups: ['operator@ours'] });
      service.skipMinutes(1);
    });
    assert.deepEqual((await me(browser)).json().clusters, ['ours']);
    await assertDisconnects(browser, () =>
      service.reload({ oidc: { ...service.oidc, groups: [{ group: 'operator@ours', roles: ['viewer'] }] } }),
    );
    assert.deepEqual((await me(browser)).json().permissions, ['view']);
    await service.reload({ oidc: { ...service.oidc, issuer: `${service.oidc.issuer}/other` } });
    assert.equal(await statusOf(browser), 401);
  });

  it('is suspended after four minutes without the provider, and resumes with it', async () => {
    const browser = await service.signIn('mira', ['operator']);
    const withKey = await service.signInWithKey(serviceKey);
    service.provider.isDown = true;
    service.skipMinutes(3);
    await assertDisconnects(browser, () => service.skipMinutes(1));
    assert.deepEqual([await statusOf(browser), await statusOf(withKey)], [503, 200]);
    service.provider.isDown = false;
    service.skipMinutes(1);
    assert.equal(await statusOf(browser), 200);
  });

  it('expires when it is idle, and at its maximum age', async () => {
    const idle = await service.signInWithKey(serviceKey);
    const busy = await service.signInWithKey(serviceKey);
    service.skipMinutes(50);
    await me(busy);
    service.skipMinutes(50);
    assert.deepEqual([await statusOf(idle), await statusOf(idle), await statusOf(busy)], [401, 401, 200]);
    await assertDisconnects(busy, () => service.skipMinutes(20));
    assert.equal(await statusOf(busy), 401);
  });

  it('ends when its key is rotated', async () => {
    const key = (await service.asRoot('POST', '/auth/keys', { actor: 'eva', roles: ['operator'] })).json();
    const browser = await service.signInWithKey(String(key.raw_key));
    await assertDisconnects(browser, () => service.asRoot('POST', `/auth/keys/${key.id}/rotate`));
    assert.equal(await statusOf(browser), 401);
  });

  it('opens a console only from its own origin', async () => {
    const browser = await service.signIn('mira', ['operator']);
    for (const origin of [undefined, 'null', 'http://127.0.0.1:1', service.url.replace('http', 'https')])
      await assert.rejects(openConsole(browser, origin), /403/);
  });

  it('is shared by two aggregators, which never send the same refresh token', async () => {
    const config = resolveConfig(parseConfig(service.config), {});
    const second = await openAggregator({
      config,
      clock: service.clock,
      logger: nullLogger,
      random: Math.random,
      allowedHosts: null,
    });
    try {
      const browser = await service.signIn('mira', ['operator']);
      const { headers } = browser;
      for (let round = 0; round < 3; round += 1) {
        service.skipMinutes(5);
        const [status, other] = await Promise.all([
          statusOf(browser),
          second.app.inject({ url: '/me', headers }),
        ]);
        assert.deepEqual([status, other.statusCode], [200, 200]);
      }
      await assertDisconnects(browser, () =>
        second.app.inject({ method: 'POST', url: '/auth/sign-out', headers }),
      );
    } finally {
      await second.dispose();
    }
  });

  for (const isRevoked of [false, true])
    it(
      isRevoked ? "cannot keep a run going once the person's access is revoked" : 'is outlived by its run',
      async () => {
        const browser = await service.signIn('mira', ['operator@ours', 'viewer']);
        const personId = (await me(browser)).json().key_id.replace('person-', '');
        const run = `run_${isRevoked}`;
        const steps = (service.opened.collector.records('ours')?.guests ?? []).map(({ vmid }) => ({
          verb: 'snapshot',
          vmid,
          options: { name: run },
        }));
        await browser.request('POST', '/operate', { cluster: 'ours', run_uuid: run, at_once: 1, steps });
        assert.equal((await browser.request('POST', `/intent/runs/${run}/pause`)).status, 200);
        await browser.request('POST', '/auth/sign-out');
        if (isRevoked) await service.asRoot('POST', `/auth/people/${personId}/revoke`);
        await service.asRoot('POST', `/intent/runs/${run}/resume`);
        const result = await eventually(
          async () =>
            (await service.asRoot('GET', `/intent/runs/${run}`)).json<{
              state: string;
              results: { status: string; reason: string | null }[];
            }>(),
          ({ state }) => state !== 'running',
        );
        const last = result.results.at(-1);
        assert.equal(last?.reason ?? last?.status, isRevoked ? 'key_revoked' : 'succeeded');
      },
    );
});
