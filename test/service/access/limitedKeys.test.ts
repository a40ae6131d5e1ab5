import assert from 'node:assert/strict';
import { apiKeyMessages } from '../../../src/aggregator/store/accounts/apiKeyMessages.ts';
import { limitedKeyReason } from '../../../src/contract/access/clusterLimit.ts';
import { snapshotHeader, snapshotInParts } from '../../../src/contract/fleet/stream.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { EventReader } from '../../unit/aggregator/serve/eventReader.ts';
import { eventually, serviceKey } from '../harness.ts';
import { type ApiResponse, startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';
import { type Inputs, type Operation, requestFor } from '../routeRequests.ts';

const limitedKey = 'limited-key-of-at-least-thirty-two-characters';

/** The inputs that can refer to a cluster or to something in it. */
const selectors = ['cluster', 'endpoint_id', 'name', 'proxmox_endpoint_ids'];

/** Returns the status and text of a response, with placeholders for the first mention of each input and for numbers. */
function withoutEcho({ status, text }: ApiResponse, { upid, cluster, run_uuid }: Inputs): string {
  const rest = [upid, cluster, run_uuid].reduce(
    (all: string, value) => all.replace(String(value), '…'),
    text,
  );
  return `${status} ${rest.replace(/\d+/g, '0')}`;
}

describe('a key that is limited to one cluster', function () {
  this.timeout(240_000);
  let netbox: NetBoxUnderTest;
  let service: TwoClusterService;
  let guest: Guest;
  /** Inputs that refer to the other cluster, and the same inputs for a cluster that does not exist. */
  let hidden: Inputs;
  const missing = {
    cluster: 'ghost',
    name: 'ghost',
    endpoint_id: 99,
    proxmox_endpoint_ids: 99,
    run_uuid: 'run-8',
    upid: 'UPID:n1:00000001:00000002:00000003:qmsnapshot:1:root@pam:',
    requestId: 8,
    keyId: 'abcdefabcdef',
  };

  const asRoot = async (method: string, route: string, body?: object): Promise<ApiResponse> => {
    const answer = await service.request(serviceKey, method, route, body);
    assert.ok(answer.status < 300, `${route}: ${answer.text}`);
    return answer;
  };
  const asLimited = (method: string, route: string, body?: object) =>
    service.request(limitedKey, method, route, body);

  before(async () => {
    netbox = await startStandIn();
    service = await startTwoClusters({
      apiKeys: [{ key: limitedKey, actor: 'team', permissions: [...permissions], clusters: ['ours'] }],
      netbox: { url: netbox.url, token: netbox.token },
    });
    guest = service.unmanagedVms('zebra')[0] ?? assert.fail();
    const { vmid, node, kind } = guest;
    const steps = [{ verb: 'snapshot', vmid, options: { name: 'before' } }];
    await asRoot('POST', '/operate', { cluster: 'zebra', run_uuid: 'run-7', steps });
    await service.opened.waitForRuns();
    const run = await service.opened.writeServices?.store.runs.find('run-7');
    const request = await asRoot('POST', '/intent/deletion-requests', { cluster: 'zebra', vmid, node, kind });
    const key = await asRoot('POST', '/auth/keys', {
      actor: 'z',
      permissions: ['view'],
      clusters: ['zebra'],
    });
    await asRoot('POST', '/netbox/updates', {});
    await eventually(
      () => asRoot('GET', '/netbox'),
      (state) => state.json().lastUpdate !== null,
    );
    service.powerOffNode('zebra');
    await eventually(
      () => asRoot('GET', '/fleet/alarms?cluster=zebra'),
      ({ text }) => text.includes('nodeLost'),
    );
    const endpointId = service.opened.collector.records('zebra')?.clusters[0]?.endpoints[0]?.endpointId;
    hidden = {
      cluster: 'zebra',
      name: 'zebra',
      endpoint_id: endpointId,
      proxmox_endpoint_ids: endpointId,
      run_uuid: 'run-7',
      upid: run?.items[0]?.upid ?? assert.fail(),
      requestId: request.json().id,
      keyId: key.json().id,
    };
  });
  after(async () => {
    await service.stop();
    await netbox.stop();
  });

  it('finds no trace of another cluster on any route, and cannot tell it from a missing one', async () => {
    const { paths } = (await asLimited('GET', '/openapi.json')).json<{
      paths: Record<string, Record<string, Operation>>;
    }>();
    const trace = new RegExp(
      `zebra|run-7|:${service.simulator.clusters[1]?.endpoints.map(({ url }) => new URL(url).port).join('\\b|:')}\\b`,
    );
    const seenByRoot: string[] = [];
    for (const [path, methods] of Object.entries(paths))
      for (const [name, operation] of Object.entries(methods)) {
        const method = name.toUpperCase();
        const title = `${method} ${path}`;
        if (operation['x-cluster-scope'] === 'fleet') {
          const { status, json } = await asLimited(method, path.replace(/\{\w+\}/g, '1'));
          assert.deepEqual([title, status, json().reason], [title, 403, limitedKeyReason]);
          continue;
        }
        // The fleet stream never ends, and has its own tests.
        if (
          path === '/fleet/stream' ||
          path.startsWith('/auth/oidc/') ||
          (method !== 'GET' && operation.security.length === 0)
        )
          continue;
        const requests = new Map(
          [null, ...selectors].map((selector) => {
            const pair = [hidden, missing].map((target) =>
              requestFor(path, operation, target, selector, guest),
            );
            return [JSON.stringify(pair), pair] as const;
          }),
        );
        for (const [ofHidden, ofMissing] of requests.values()) {
          assert.ok(ofHidden && ofMissing);
          const answer = await asLimited(method, ofHidden.url, ofHidden.body);
          const context = `${method} ${ofHidden.url} ${JSON.stringify(ofHidden.body)}: ${answer.text.slice(0, 400)}`;
          assert.ok(answer.status < 500 && (answer.status !== 422 || path === '/intent/settings'), context);
          if (JSON.stringify(ofHidden) === JSON.stringify(ofMissing)) {
            assert.doesNotMatch(answer.text, trace, context);
            if (
              method === 'GET' &&
              trace.test((await service.request(serviceKey, method, ofHidden.url)).text)
            )
              seenByRoot.push(path);
            continue;
          }
          // A response may repeat what the request named.
          const reference = await asLimited(method, ofMissing.url, ofMissing.body);
          assert.equal(withoutEcho(answer, hidden), withoutEcho(reference, missing), context);
        }
      }
    // The walk proves something only if an unlimited key does see the other cluster.
    for (const path of [
      ...[
        '/fleet',
        '/fleet/alarms',
        '/fleet/alarms/history',
        '/fleet/events',
        '/fleet/events/export',
        '/fleet/history',
        '/fleet/history/export',
        '/metrics',
        '/audit',
        '/audit/export',
      ],
      ...[
        '/intent/runs',
        '/intent/deletion-requests',
        '/intent/settings',
        '/me',
        '/auth/keys',
        '/netbox/objects',
      ],
      ...['/proxmox/cluster/status', '/proxmox/cluster/ha/status', '/proxmox/sessions'],
    ])
      assert.ok(seenByRoot.includes(path), path);
    const request = (await asRoot('GET', `/intent/deletion-requests/${hidden.requestId}`)).json();
    assert.equal(request.state, 'pending');
  });

  it('can read and change its own cluster', async () => {
    const { vmid } = service.unmanagedVms('ours')[0] ?? assert.fail();
    const steps = [{ verb: 'snapshot', vmid, options: { name: 'mine' } }];
    assert.equal(
      (await asLimited('POST', '/operate', { cluster: 'ours', run_uuid: 'mine', steps })).status,
      202,
    );
    await service.opened.waitForRuns();
    for (const route of [
      '/fleet',
      '/intent/runs',
      '/audit',
      '/fleet/events',
      '/proxmox/cluster/status',
      '/metrics',
    ])
      assert.match((await asLimited('GET', route)).text, /ours/, route);
    const patch = (body: object) => asLimited('PATCH', '/intent/settings', body);
    assert.equal((await patch({ endpoints: [{ cluster: 'ours', allow_writes: true }] })).status, 200);
    assert.equal((await patch({ intent_apply_authorization_self_approve_allowed: true })).status, 403);
  });

  it('cannot obtain a wider key', async () => {
    const create = (more: object) =>
      asLimited('POST', '/auth/keys', { actor: 'eva', permissions: ['view'], ...more });
    const created = (await create({})).json();
    assert.deepEqual(created.clusters, ['ours']);
    for (const clusters of [['ours', 'zebra'], [], null])
      assert.equal((await create({ clusters })).status, 422);
    const rotated = (await asLimited('POST', `/auth/keys/${created.id}/rotate`)).json();
    assert.deepEqual((await service.request(String(rotated.raw_key), 'GET', '/me')).json().clusters, [
      'ours',
    ]);
    const wide = (await asRoot('POST', '/auth/keys', { actor: 'eva', permissions: ['view'] })).json();
    assert.deepEqual((await asLimited('POST', `/auth/keys/${wide.id}/rotate`)).json().detail, {
      code: 'unknown_key',
      message: apiKeyMessages.unknownKey(),
    });
  });

  it("cannot use the NetBox plugin's way of naming guests", async () => {
    const plugin = await asLimited('POST', '/auth/keys', {
      actor: 'netbox',
      permissions: ['view', 'netbox_plugin', 'operate_guests'],
    });
    for (const [route, body] of [
      ['/intent/plan', {}],
      [`/proxmox/qemu/${guest.vmid}/start?endpoint_id=1`, {}],
      ['/intent/deletion-requests/1/execute', { vmid: guest.vmid, node: guest.node, kind: 'qemu' }],
    ] as const)
      assert.equal(
        (await service.request(String(plugin.json().raw_key), 'POST', route, body)).json().reason,
        limitedKeyReason,
        route,
      );
  });

  it('streams only its cluster, without gaps, also when it resumes at the position of another key', async () => {
    const deltasOf = ({ events }: EventReader) => events.filter(({ event }) => event === 'delta');
    const root = await EventReader.open(service.url, serviceKey);
    const [rootStart] = await root.received(1);
    const variants: Record<string, string>[] = [
      {},
      { [snapshotHeader]: snapshotInParts },
      { 'last-event-id': rootStart?.id ?? '' },
    ];
    const readers = await Promise.all(
      variants.map((headers) => EventReader.open(service.url, limitedKey, headers)),
    );
    const [start] = (await readers[0]?.received(1)) ?? [];
    await service.reload({ thresholds: { storage: { warning: 41 } } });
    await service.reload({
      clusters: service.config.clusters.slice(0, 1),
      thresholds: { storage: { warning: 42 } },
    });
    await service.reload({
      clusters: service.config.clusters.slice(0, 1),
      thresholds: { storage: { warning: 43 } },
    });
    readers.push(await EventReader.open(service.url, limitedKey, { 'last-event-id': start?.id ?? '' }));
    for (const reader of [root, ...readers]) {
      await reader.until(() => reader.body.includes('"warning":43'));
      reader.close();
    }
    assert.match(JSON.stringify(deltasOf(root)), /"cluster:zebra"/);
    assert.equal(readers[3]?.events[0]?.event, 'delta');
    for (const reader of readers) {
      assert.doesNotMatch(reader.body, /zebra/);
      const numbers = deltasOf(reader).map(({ data }) => Number(data.seq));
      assert.deepEqual(
        numbers,
        numbers.map((_seq, index) => (numbers[0] ?? 0) + index),
      );
    }
  });
});
