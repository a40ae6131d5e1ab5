import assert from 'node:assert/strict';
import { type Clock, systemClock } from '../../../src/base/clock.ts';
import { roles } from '../../../src/contract/access/roles.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { freePort } from '../../support/processes.ts';
import { CookieClient } from '../../support/signIn/cookieClient.ts';
import { startIdentityProvider } from '../../support/signIn/identityProvider.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters } from '../recovery/twoClusterHarness.ts';

export type SignInService = Awaited<ReturnType<typeof startSignInService>>;

/** Starts two clusters, an aggregator and a provider. Each role has the groups `ROLE`, `ROLE@ours` and `ROLE@zebra`. */
export async function startSignInService(overrides: Partial<AggregatorConfigInput> = {}) {
  const port = await freePort();
  const publicUrl = `http://127.0.0.1:${port}`;
  const provider = await startIdentityProvider(publicUrl, {});
  let skippedMs = 0;
  const clock: Clock = {
    ...systemClock,
    now: () => systemClock.now() + skippedMs,
    monotonicMs: () => systemClock.monotonicMs() + skippedMs,
  };
  const groups = roles.flatMap((role) => [
    { group: role, roles: [role] },
    ...['ours', 'zebra'].map((name) => ({ group: `${role}@${name}`, roles: [role], clusters: [name] })),
  ]);
  const oidc = { ...provider.config, groups };
  const service = await startTwoClusters({ publicUrl, oidc, ...overrides }, { clock, port });
  return {
    ...service,
    get opened() {
      return service.opened;
    },
    provider,
    oidc,
    clock,
    /** Moves the aggregator's clock forward. */
    skipMinutes(minutes: number): void {
      skippedMs += minutes * 60_000;
    },
    asRoot: (method: string, route: string, body?: object) =>
      service.request(serviceKey, method, route, body),
    /** Creates or updates a user, and signs in with a new browser. */
    async signIn(login: string, userGroups: readonly string[], userName = login): Promise<CookieClient> {
      provider.users.set(login, { groups: userGroups, preferred_username: userName });
      const browser = new CookieClient(publicUrl);
      assert.equal((await browser.signIn(login)).location?.href, `${publicUrl}/ui/`);
      return browser;
    },
    async signInWithKey(key: string): Promise<CookieClient> {
      const browser = new CookieClient(publicUrl);
      assert.equal((await browser.request('POST', '/auth/session', { key })).status, 204);
      return browser;
    },
    async stop(): Promise<void> {
      await service.stop();
      await provider.stop();
    },
  };
}
