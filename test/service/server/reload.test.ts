import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { Cluster } from '../../../src/contract/model/cluster.ts';
import { EventReader } from '../../unit/aggregator/serve/eventReader.ts';
import { serviceKey, until } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

const teamKey = { key: 'team-key-of-at-least-thirty-two-characters', actor: 'team' };
const otherKey = { key: 'other-key-of-at-least-thirty-two-characters', actor: 'other' };

describe('reloading the configuration', () => {
  let service: TwoClusterService;
  beforeEach(async () => {
    service = await startTwoClusters({ apiKeys: [teamKey, otherKey] });
  });
  afterEach(() => service.stop());

  const clusters = async (): Promise<Cluster[]> => {
    await service.opened.collector.refresh();
    return service.opened.collector.snapshot().clusters;
  };
  const withToken = (name: string, token: string) =>
    service.config.clusters.map((cluster) =>
      cluster.name === name
        ? { ...cluster, endpoints: cluster.endpoints.map((endpoint) => ({ ...endpoint, token })) }
        : cluster,
    );

  it('reopens only the cluster that changed, at the same position and with the same endpoint IDs', async () => {
    const idsOf = (list: Cluster[]) =>
      list.map(({ key, endpoints }) => [key, endpoints.map(({ endpointId }) => endpointId)]);
    const before = idsOf(await clusters());
    const untouched = service.opened.collector.apiClient('zebra');
    const result = await service.reload({ clusters: withToken('ours', 'root@pam!old=expired-secret') });
    assert.deepEqual(result, { changed: ['clusters'], restartRequired: [] });
    assert.deepEqual(
      (await clusters()).map(({ freshness }) => freshness.error?.code),
      ['unauthorized', undefined],
    );
    await service.reload({});
    assert.deepEqual(
      (await clusters()).map(({ freshness }) => freshness.error),
      [null, null],
    );
    assert.deepEqual(idsOf(await clusters()), before);
    assert.equal(service.opened.collector.apiClient('zebra'), untouched);
  });

  it('sends a current outage to a channel that was added', async () => {
    const received: { status: string; alarms: FleetAlarm[] }[] = [];
    const receiver = http.createServer(async (request, response) => {
      received.push((await json(request)) as (typeof received)[number]);
      response.end();
    });
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hook`;
    const notifications = { channels: [{ name: 'chat', type: 'webhook' as const, url, clusters: ['ours'] }] };
    const statusesOf = (kind: string): string[] =>
      received
        .filter(({ alarms }) => alarms.some((alarm) => alarm.kind === kind))
        .map(({ status }) => status);
    try {
      service.powerOffNode('ours');
      await service.reload({ notifications });
      await until(() => statusesOf('nodeLost').length > 0);
      assert.equal(statusesOf('nodeLost')[0], 'firing');
    } finally {
      await service.reload({});
      receiver.closeAllConnections();
      receiver.close();
    }
  });

  it('removes and adds clusters', async () => {
    const plan = async () =>
      (await service.request(serviceKey, 'POST', '/intent/plan', { cluster: 'ours' })).status;
    await service.reload({ clusters: service.config.clusters.slice(1) });
    assert.deepEqual([(await clusters()).map(({ key }) => key), await plan()], [['zebra'], 403]);
    await service.reload({});
    assert.deepEqual([(await clusters()).map(({ key }) => key), await plan()], [['zebra', 'ours'], 200]);
  });

  it('lets a run finish on the connections that it started with', async () => {
    const { vmid } = service.unmanagedVms('ours')[0] ?? assert.fail();
    const steps = ['first', 'second'].map((name) => ({ verb: 'snapshot', vmid, options: { name } }));
    await service.request(serviceKey, 'POST', '/operate', { cluster: 'ours', run_uuid: 'snapshots', steps });
    await service.reload({ clusters: withToken('ours', 'root@pam!new=wrong-secret') });
    await service.opened.waitForRuns();
    const run = await service.opened.writeServices?.store.runs.find('snapshots');
    assert.deepEqual(
      run?.items.map(({ status }) => status),
      ['succeeded', 'succeeded'],
    );
  });

  it('ends the streams of removed and narrowed keys, and keeps the IDs of the others', async () => {
    const [root] = service.config.apiKeys ?? [];
    assert.ok(root);
    const streams = await Promise.all(
      [teamKey, otherKey].map(({ key }) => EventReader.open(service.url, key)),
    );
    await service.reload({ apiKeys: [{ ...otherKey, clusters: ['ours'] }, root] });
    await Promise.all(streams.map(({ ended }) => ended));
    assert.equal((await service.request(teamKey.key, 'GET', '/me')).status, 401);
    assert.partialDeepStrictEqual((await service.request(otherKey.key, 'GET', '/me')).json(), {
      key_id: 'key-3',
      clusters: ['ours'],
    });
    assert.equal((await service.request(serviceKey, 'GET', '/me')).json().key_id, 'key-1');
  });

  it('applies thresholds and the rate limit, journals them, and names what needs a restart', async () => {
    const before = (await clusters())[0]?.thresholds;
    const change = { thresholds: { storage: { warning: 50 } }, rateLimitPerMinute: 1, pollIntervalMs: 9_000 };
    assert.deepEqual(await service.reload(change), {
      changed: ['thresholds', 'rateLimitPerMinute'],
      restartRequired: ['pollIntervalMs'],
    });
    assert.notDeepEqual((await clusters())[0]?.thresholds, before);
    assert.deepEqual(await service.reload(change), { changed: [], restartRequired: ['pollIntervalMs'] });
    const { entries } = (await service.request(teamKey.key, 'GET', '/audit?action=config_reload')).json<{
      entries: { details: unknown }[];
    }>();
    assert.deepEqual(
      entries.map(({ details }) => details),
      [{ changed: ['thresholds', 'rateLimitPerMinute'] }],
    );
    assert.equal((await service.request(teamKey.key, 'GET', '/me')).status, 429);
  });
});
