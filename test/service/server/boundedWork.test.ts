import assert from 'node:assert/strict';
import { eventually, serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

const headers = {
  'x-proxbox-api-key': serviceKey,
  accept: 'application/json, text/event-stream',
  'content-type': 'application/json',
};

describe('the work for a request', () => {
  let service: TwoClusterService;
  before(async () => {
    service = await startTwoClusters({ rateLimitPerMinute: 100_000 });
  });
  after(() => service.stop());
  afterEach(() => setFault({ kind: 'none' }));

  async function setFault(fault: object): Promise<void> {
    const { url, token } = service.simulator.admin;
    const init = { method: 'POST', headers: { authorization: `Bearer ${token}` } };
    assert.ok((await fetch(`${url}/clusters/ours/fault`, { ...init, body: JSON.stringify(fault) })).ok);
  }
  const countOf = (call: string) => service.simulator.requests.get('ours')?.counts.byPath[call] ?? 0;
  const taskLists = 'GET /nodes/{node}/tasks';
  const failedTasks = (cluster: string) => `/fleet/failed-tasks?cluster=${cluster}&since=1`;
  const batchOf = (length: number, name: string) =>
    JSON.stringify(
      Array.from({ length }, (_, id) => ({
        jsonrpc: '2.0',
        id,
        method: 'tools/call',
        params: { name, arguments: { cluster: 'ours' } },
      })),
    );

  /** Starts requests, and disconnects once Proxmox is busy with them. Returns how many task lists were read. */
  async function abandon(start: (signal: AbortSignal) => Promise<unknown>[]): Promise<number> {
    await setFault({ kind: 'slow', path: '/nodes', delayMs: 300 });
    const before = countOf(taskLists);
    const controller = new AbortController();
    const requests = Promise.allSettled(start(controller.signal));
    await eventually(
      async () => countOf(taskLists),
      (count) => count > before,
    );
    controller.abort();
    await requests;
    await setFault({ kind: 'none' });
    // These requests are queued behind any work that has remained.
    for (let turn = 0; turn < 10; turn++)
      assert.equal((await service.request(serviceKey, 'GET', failedTasks('ours'))).status, 200);
    const nodeCount = 3;
    return countOf(taskLists) - before - 10 * nodeCount;
  }

  it('is dropped for the waiting requests of a caller who has disconnected', async () => {
    const readCount = await abandon((signal) =>
      Array.from({ length: 40 }, () => fetch(service.url + failedTasks('ours'), { headers, signal })),
    );
    assert.ok(readCount < 40, `${readCount} of 120`);
  });

  it('ends in the middle of an MCP batch when the caller disconnects', async () => {
    const body = batchOf(100, 'list_failed_tasks');
    const readCount = await abandon((signal) => [
      fetch(`${service.url}/mcp`, { method: 'POST', headers, body, signal }),
    ]);
    assert.ok(readCount < 30, `${readCount} of 300`);
  });

  it('answers every call of an MCP batch', async () => {
    const body = batchOf(20, 'backup_coverage');
    const text = await (await fetch(`${service.url}/mcp`, { method: 'POST', headers, body })).text();
    assert.equal(text.match(/dataAgeMs/g)?.length, 20);
  });

  it('refuses an MCP batch of more than 100 calls', async () => {
    const body = batchOf(101, 'list_clusters');
    assert.equal((await fetch(`${service.url}/mcp`, { method: 'POST', headers, body })).status, 400);
  });

  it('does not wait for the requests to another cluster', async () => {
    await setFault({ kind: 'hang', path: '/nodes' });
    const controller = new AbortController();
    let settledCount = 0;
    const before = countOf(taskLists);
    const hanging = Array.from({ length: 5 }, () =>
      fetch(service.url + failedTasks('ours'), { headers, signal: controller.signal }).finally(
        () => settledCount++,
      ),
    );
    await eventually(
      async () => countOf(taskLists),
      (count) => count > before,
    );
    assert.equal((await service.request(serviceKey, 'GET', failedTasks('zebra'))).status, 200);
    assert.equal(settledCount, 0);
    controller.abort();
    await Promise.allSettled(hanging);
  });

  it('covers only the requested page of the backup report', async () => {
    const read = async (query: string) =>
      (await service.request(serviceKey, 'GET', `/fleet/backups?cluster=ours&${query}`)).json<{
        total: number;
        guests: { vmid: number }[];
      }>();
    const all = await read('order=vmid');
    const page = await read('limit=2&offset=3');
    assert.equal(page.total, all.guests.length);
    assert.deepEqual(
      page.guests.map(({ vmid }) => vmid),
      all.guests.slice(3, 5).map(({ vmid }) => vmid),
    );
  });
});
