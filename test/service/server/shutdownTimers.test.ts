import assert from 'node:assert/strict';
import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';

describe('an aggregator that is closed during a request', () => {
  it('leaves no timer behind', async () => {
    const site = new Site({ nodes: 1, guests: 2 });
    await site.start();
    const received = new Promise<void>((resolve) => {
      site.aggregator.app.addHook('preHandler', async () => resolve());
    });
    const headers = { [apiKeyHeader]: site.config.apiKeys?.[0]?.key };
    void site.aggregator.app.inject({ url: '/fleet/backups', headers }).catch(() => undefined);
    await received;
    await site.dispose();
    await site.clock.advance(20_000);
    assert.equal(site.clock.pendingTimers, 0);
  });
});
