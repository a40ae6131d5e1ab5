import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { approvalRequestSchema } from '../../src/contract/intent/approvalRequest.ts';
import { permissions } from '../../src/contract/intent/permissions.ts';
import { configFor, eventually } from '../service/harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../service/intentHarness.ts';
import { parseResponse } from '../support/parseResponse.ts';
import { aggregatorBundle } from '../support/processes.ts';
import { createPostgresDatabase } from './support/sharedPostgres.ts';

const target = { vmid: 105, node: 'pve2', kind: 'qemu' };

describe('an aggregator that is killed', () => {
  let folder: string;
  let service: IntentService;
  const children: ChildProcess[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-killed-'));
    service = await startIntentService({
      store: { kind: 'postgres', url: await createPostgresDatabase() },
    });
    await enableWrites(service);
  });
  afterEach(async () => {
    for (const child of children.splice(0)) child.kill('SIGKILL');
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  /** Starts a second aggregator with the same store in a child process. */
  const startProcess = async (): Promise<{ url: string; child: ChildProcess }> => {
    const file = path.join(folder, 'config.json');
    writeFileSync(
      file,
      JSON.stringify(
        configFor(service.simulator.clusters, {
          apiKeys: Object.entries(people).map(([actor, key]) => ({
            actor,
            key,
            permissions: [...permissions],
          })),
          callDeadlineMs: 5_000,
          store: { postgresEnv: 'TEST_STORE' },
        }),
      ),
    );
    const child = spawn(process.execPath, [aggregatorBundle, '--config', file, '--port', '0'], {
      env: {
        ...process.env,
        TEST_STORE: service.store.kind === 'postgres' ? service.store.url : '',
      },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    children.push(child);
    const line = await new Promise<string>((resolve, reject) => {
      let text = '';
      child.stdout?.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        if (text.includes('\n')) resolve(text);
      });
      child.once('exit', () => reject(new Error('the aggregator ended before it was ready')));
    });
    return { url: (JSON.parse(line) as { url: string }).url, child };
  };

  const ask = (url: string, route: string, body: object): Promise<string> =>
    fetch(`${url}${route}`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': people.tom },
      body: JSON.stringify(body),
    }).then(
      (reply) => reply.text(),
      () => 'killed',
    );

  /** Kills a process when Proxmox receives the nth request with this prefix. */
  const killAt = (child: ChildProcess, begin: string, nth: number): Promise<void> => {
    const log = service.simulator.requests.get('lab');
    assert.ok(log);
    const count = log.count.bind(log);
    let left = nth;
    log.count = (template, endpoint) => {
      count(template, endpoint);
      if (template.startsWith(begin) && --left === 0) child.kill('SIGKILL');
    };
    return new Promise((resolve) => {
      child.once('exit', () => {
        log.count = count;
        resolve();
      });
    });
  };

  /** Expires the leases of other processes, so that the test's aggregator recovers their work. */
  const recover = async (): Promise<void> => {
    const { store } = service.opened[0]!.writeServices!;
    const { intent } = service.opened[0]!.changes!;
    await store.db
      .updateTable('deletion_requests')
      .set({ lease_expires_at_ms: 1 })
      .where('state', '=', 'executing')
      .where('lease_owner', 'not like', `${store.processId}/%`)
      .execute();
    await intent.cleanup.runOnce();
  };

  const moments = [
    ['that reads the guest', 'GET', 3],
    ['that reads it again after the claim', 'GET', 10],
    ['that destroys it', 'DELETE', 1],
    ['that polls the task', 'GET /nodes/{node}/tasks/{upid}/status', 1],
  ] as const;
  for (const [what, begin, nth] of moments)
    it(`during the request ${what} destroys the guest at most once and records the outcome`, async () => {
      // The task outlives the process that started it.
      await service.admin('/tasks/fault', { kind: 'slow', type: 'qmdestroy', factor: 100 });
      const created = await service.request('mira', 'POST', '/intent/deletion-requests', {
        ...target,
        cluster: 'lab',
      });
      const route = `/intent/deletion-requests/${Number(created.body.id)}`;
      await service.request('tom', 'POST', `${route}/approve`, target);
      const { url, child } = await startProcess();
      const killed = killAt(child, begin, nth);
      void ask(url, `${route}/execute`, target);
      await killed;
      const ended = await eventually(
        async () => {
          await recover();
          return parseResponse(approvalRequestSchema, (await service.request('tom', 'GET', route)).body);
        },
        // An approved request whose execution was requested continues automatically.
        ({ state, executed_at: orderedSeconds }) =>
          !['executing', orderedSeconds === null ? '' : 'approved'].includes(state),
      );
      // Cleanup also removes the tag from a surviving guest, which has its own journal entry.
      await service.opened[0]!.changes!.intent.cleanup.waitUntilSettled();
      const isDestroyed = service.guest(105) === undefined;
      assert.equal(service.deleteRequestCount(), isDestroyed ? 1 : 0);
      assert.equal(ended.state === 'succeeded', isDestroyed, `${ended.state}: ${ended.error}`);
      const { body } = await service.request('tom', 'GET', '/audit/verify');
      assert.equal(body.intact, true);
      assert.deepEqual((await service.request('tom', 'GET', '/audit?result=open')).body.entries, []);
    });
});
