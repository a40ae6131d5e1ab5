import assert from 'node:assert/strict';
import { apiErrorMessages } from '../../src/aggregator/serve/apiErrorMessages.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { type Logger, nullLogger } from '../../src/base/logger.ts';
import { enableWrites, type IntentService, startIntentService } from '../service/intentHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { waitUntil } from '../support/processes.ts';

describe('a restart of PostgreSQL', () => {
  let postgres: PostgresServer;
  let service: IntentService;
  let lines: string[];

  before(async () => {
    postgres = await startPostgres();
  });
  after(() => postgres.stop());
  beforeEach(async () => {
    lines = [];
    const read = (level: string) => (message: string) => void lines.push(`${level}: ${message}`);
    const logger: Logger = { ...nullLogger, info: read('info'), warn: read('warn'), error: read('error') };
    service = await startIntentService({
      store: { kind: 'postgres', url: await postgres.createDatabase() },
      processes: 2,
      logger,
    });
    await enableWrites(service);
    lines.length = 0;
  });
  afterEach(() => service.stop());

  /** Starts clients that read continuously. The returned function stops them and returns one response per status. */
  const readContinuously = () => {
    const seen = new Map<number, string>();
    let isStopped = false;
    const clients = [0, 1, 0, 1].map(async (process) => {
      while (!isStopped) {
        const { status, text } = await service.request(
          'mira',
          'GET',
          '/intent/deletion-requests',
          undefined,
          process,
        );
        seen.set(status, text);
      }
    });
    return async () => {
      isStopped = true;
      await Promise.all(clients);
      return seen;
    };
  };

  for (const how of ['fast', 'immediate'] as const)
    it(`(${how}) returns 503 until it recovers, and logs the outage once`, async () => {
      const end = readContinuously();
      await postgres.down(how);
      const rejected = await service.request('mira', 'PATCH', '/intent/settings', {
        intent_deletion_request_ttl_days: 8,
      });
      assert.equal(rejected.status, 503);
      assert.match(rejected.text, messagePattern(apiErrorMessages.storeUnreachableHint));
      await postgres.up();
      await waitUntil('both aggregators to log the recovery', () => lines.length >= 4, 20_000);
      const seen = await end();
      assert.deepEqual([...seen.keys()].sort(), [200, 503]);
      assert.deepEqual(JSON.parse(seen.get(503) ?? ''), {
        message: apiErrorMessages.storeUnreachable(),
        detail: apiErrorMessages.storeUnreachableHint(),
        python_exception: null,
      });
      assert.deepEqual(lines.sort(), [
        ...Array(2).fill(`error: ${storeMessages.logUnreachable()}`),
        ...Array(2).fill(`info: ${storeMessages.logRecovered()}`),
      ]);
      for (const process of [0, 1])
        assert.equal((await service.request('mira', 'GET', '/audit/verify', undefined, process)).status, 200);
    });

  it('does not interrupt a run', async () => {
    const diffs = Array.from({ length: 6 }, (_, index) => ({
      op: 'create',
      kind: 'qemu',
      payload: { vmid: 160 + index, node: 'pve1', name: `web-${index}`, cores: 1, memory_mib: 512 },
    }));
    const begun = await service.request('mira', 'POST', '/intent/apply?cluster=lab&wait=false', {
      run_uuid: 'run-1',
      diffs,
    });
    assert.ok(begun.status < 300, begun.text);
    await waitUntil(
      'the first change to end',
      async () => {
        const { body } = await service.request('mira', 'GET', '/intent/runs/run-1');
        return (body.results as unknown as { status: string }[])[0]?.status === 'succeeded';
      },
      20_000,
      1,
    );
    await postgres.down('fast');
    await postgres.up();
    const run = await waitUntil(
      'the run to end',
      async () => {
        const { body } = await service.request('mira', 'GET', '/intent/runs/run-1');
        return body.ended_at === null ? null : body;
      },
      30_000,
    );
    assert.deepEqual(
      (run.results as unknown as { status: string }[]).map(({ status }) => status),
      diffs.map(() => 'succeeded'),
    );
    assert.equal((await service.request('mira', 'GET', '/audit/verify')).body.intact, true);
    assert.deepEqual((await service.request('mira', 'GET', '/audit?result=open')).body.entries, []);
  });
});
