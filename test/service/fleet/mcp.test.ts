import assert from 'node:assert/strict';
import type { Client } from '@modelcontextprotocol/client';
import { auditRoutes } from '../../../src/contract/intent/audit.ts';
import { queryTools } from '../../../src/domain/tools/queryTools.ts';
import { callTool, connectMcp } from '../../support/mcpClient.ts';
import { eventually, serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

const limitedKey = 'limited-key-of-at-least-thirty-two-characters';
const blindKey = 'key-without-view-of-at-least-thirty-two-characters';

describe('the MCP tools', () => {
  let service: TwoClusterService;
  let root: Client;
  let limited: Client;
  const upids = new Map<string, string>();
  before(async () => {
    service = await startTwoClusters({
      pollIntervalMs: 500,
      rateLimitPerMinute: 100_000,
      apiKeys: [
        { key: limitedKey, actor: 'team', permissions: ['view'], clusters: ['ours'] },
        { key: blindKey, actor: 'blind', permissions: ['operate_guests'] },
      ],
    });
    root = await connectMcp(service.url, serviceKey);
    limited = await connectMcp(service.url, limitedKey, 'legacy');
    for (const cluster of ['ours', 'zebra']) {
      // Its node stays on, so that the task's log can be read.
      const vm = service.opened.collector
        .records(cluster)
        ?.guests.find(({ node }) => node === `${cluster}-n01`);
      const steps = [{ verb: 'snapshot', vmid: vm?.vmid, options: { name: 'first' } }];
      await service.request(serviceKey, 'POST', '/operate', { cluster, run_uuid: cluster, steps });
      await service.opened.waitForRuns();
      const { text } = await service.request(serviceKey, 'GET', `/intent/runs/${cluster}`);
      upids.set(cluster, /UPID:[^"]+/.exec(text)?.[0] ?? '');
    }
    service.powerOffNode('zebra');
    await eventually(
      () => callTool(root, 'list_alarms'),
      (text) => text.includes('nodeLost'),
    );
  });
  after(async () => {
    await Promise.all([root.close(), limited.close()]);
    await service.stop();
  });

  /** Returns each tool with its required inputs. */
  async function callsFor(cluster: string) {
    const node = `${cluster}-n01`;
    const { sid, vmid } = service.opened.collector.records(cluster)?.resources[0] ?? {};
    const values: Record<string, unknown> = {
      cluster,
      node,
      nodes: [node],
      sid,
      vmid,
      upid: upids.get(cluster),
      id: `nodeLost node:${cluster}/${node}`,
    };
    const { tools } = await root.listTools();
    assert.deepEqual(
      tools.map(({ name }) => name),
      Object.keys(queryTools),
    );
    return tools.map(({ name, inputSchema: { required = [] } }) => ({
      name,
      input: Object.fromEntries(required.map((key) => [key, values[key]])),
    }));
  }

  it('write nothing to Proxmox or the journal, even with all permissions', async () => {
    const writes = async () => [
      [...service.simulator.requests.values()].map(({ counts }) =>
        Object.entries(counts.byPath).filter(([call]) => /^(POST|PUT|DELETE)/.test(call)),
      ),
      (await service.request(serviceKey, 'GET', auditRoutes.audit.path)).json().entries,
    ];
    const before = await writes();
    for (const { name, input } of await callsFor('zebra'))
      assert.equal(typeof JSON.parse(await callTool(root, name, input)).dataAgeMs, 'number', name);
    assert.deepEqual(await writes(), before);

    const steps = [
      { verb: 'snapshot', vmid: service.unmanagedVms('ours')[0]?.vmid, options: { name: 'control' } },
    ];
    await service.request(serviceKey, 'POST', '/operate', { cluster: 'ours', run_uuid: 'control', steps });
    await service.opened.waitForRuns();
    for (const [index, after] of (await writes()).entries()) assert.notDeepEqual(after, before[index]);
  });

  it('apply the permissions and the cluster limit of the key', async () => {
    for (const key of [blindKey, 'wrong']) await assert.rejects(connectMcp(service.url, key));
    for (const { name, input } of await callsFor('ours'))
      assert.doesNotMatch(await callTool(limited, name, input), /zebra/);
    for (const { name, input } of await callsFor('zebra'))
      await assert.rejects(callTool(limited, name, { ...input, cluster: 'zebra' }));
  });

  it('explain an alarm only to a key that may see its cluster', async () => {
    const { id } = JSON.parse(await callTool(root, 'list_alarms')).result.alarms[0];
    const explain = async (client: typeof root) =>
      JSON.parse(await callTool(client, 'explain_alarm', { id })).result.alarm;
    assert.equal((await explain(root)).evidence.gaps[0].code, 'nodeOffline');
    assert.equal((await explain(limited)) ?? null, null);
  });

  it('put problems first, with readable times, and skip to a later page', async () => {
    const read = async (name: string, input = {}) => JSON.parse(await callTool(root, name, input)).result;
    const { nodes, total } = await read('list_nodes');
    assert.deepEqual([nodes[0].cluster, nodes[0].tone, total], ['zebra', 'fail', 6]);
    assert.equal((await read('list_nodes', { offset: 4 })).nodes.length, 2);
    const [alarm] = (await read('list_alarms')).alarms;
    assert.ok(Math.abs(Date.parse(alarm.sinceDate) - alarm.sinceMs) < 1000);
  });

  it('ask for a bearer token, and have no session to end', async () => {
    const anonymous = await fetch(`${service.url}/mcp`, { method: 'POST', body: '{}' });
    assert.equal(anonymous.status, 401);
    assert.match(anonymous.headers.get('www-authenticate') ?? '', /^Bearer /);
    const headers = { authorization: `Bearer ${serviceKey}` };
    assert.equal((await fetch(`${service.url}/mcp`, { method: 'DELETE', headers })).status, 405);
  });

  it('reject an unknown node, filter or input instead of reporting that nothing is wrong', async () => {
    await assert.rejects(callTool(root, 'ok_to_stop', { cluster: 'ours', node: 'ghost' }), /ghost/);
    await assert.rejects(callTool(root, 'search_guests', { query: 'is:dwon' }), /dwon/);
    await assert.rejects(callTool(root, 'search_guests', { filter: 'is:down' }), /filter/);
  });

  it('name a cluster that cannot be read', async () => {
    const { url, token } = service.simulator.admin;
    await fetch(`${url}/clusters/ours/fault`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: '{"kind":"500"}',
    });
    await eventually(
      async () => JSON.parse(await callTool(limited, 'search_guests', { query: 'is:down' })),
      ({ unreadableClusters }) => unreadableClusters[0]?.cluster === 'ours',
    );
  });
});
