import assert from 'node:assert/strict';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import type { ApprovalRequest } from '../../src/contract/intent/approvalRequest.ts';
import { approvalRequestSchema } from '../../src/contract/intent/approvalRequest.ts';
import { eventually } from '../service/harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../service/intentHarness.ts';
import { parseResponse } from '../support/parseResponse.ts';
import { createPostgresDatabase } from './support/sharedPostgres.ts';

const target = { vmid: 105, node: 'pve2', kind: 'qemu' };
const run = {
  run_uuid: 'run-1',
  diffs: [{ op: 'create', kind: 'qemu', payload: { vmid: 160, node: 'pve1', name: 'web-4' } }],
};
const isOver = ({ state }: ApprovalRequest): boolean => !['approved', 'executing'].includes(state);

describe('several aggregators with one PostgreSQL database', () => {
  let store: ResolvedStore;
  let service: IntentService;
  let aheadMs: readonly number[];

  before(() => {
    aheadMs = [0, 0];
  });
  beforeEach(async () => {
    store = { kind: 'postgres', url: await createPostgresDatabase() };
    service = await startIntentService({ store, processes: 2, clockOffsetsMs: aheadMs });
    await enableWrites(service);
  });
  afterEach(() => service.stop());

  const approved = async (): Promise<number> => {
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
      reason: 'decommissioned',
    });
    const id = Number(filed.body.id);
    const answer = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/approve`, target, 1);
    assert.equal(answer.status, 200, answer.text);
    return id;
  };
  const read = async (id: number): Promise<ApprovalRequest> =>
    parseResponse(
      approvalRequestSchema,
      (await service.request('tom', 'GET', `/intent/deletion-requests/${id}`)).body,
    );

  it('execute a request once under concurrent attempts', async () => {
    const id = await approved();
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, index) =>
        service.request('tom', 'POST', `/intent/deletion-requests/${id}/execute`, target, index % 2),
      ),
    );
    const won = answers.filter(({ status }) => status === 200);
    assert.equal(won.length, 1, answers.map(({ status, text }) => `${status} ${text}`).join('\n'));
    assert.ok(answers.every(({ status }) => status === 200 || status === 409));
    const ended = await eventually(() => read(id), isOver);
    assert.equal(ended.state, 'succeeded', String(ended.error));
    assert.equal(service.deleteRequestCount(), 1);
    assert.equal((await service.request('mira', 'GET', '/audit/verify', undefined, 1)).body.intact, true);
  });

  it('resolve a concurrent approval and rejection consistently', async () => {
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
    });
    const id = Number(filed.body.id);
    const [approve, reject] = await Promise.all([
      service.request('tom', 'POST', `/intent/deletion-requests/${id}/approve`, target, 0),
      service.request('tom', 'POST', `/intent/deletion-requests/${id}/reject`, { reason: 'still needed' }, 1),
    ]);
    const { state } = await read(id);
    assert.ok(state === 'approved' || state === 'rejected', state);
    const statuses = [approve.status, reject.status];
    assert.ok(statuses.includes(200), `${approve.text}\n${reject.text}`);
    if (state === 'approved') assert.notEqual(reject.status, 200, 'a confirmed rejection is final');
  });

  it('apply a run once when both receive it', async () => {
    const answers = await Promise.all(
      Array.from({ length: 6 }, (_, index) =>
        service.request('mira', 'POST', '/intent/apply?cluster=lab&wait=false', run, index % 2),
      ),
    );
    assert.ok(
      answers.every(({ status }) => status === 200 || status === 202),
      answers.map(({ text }) => text).join('\n'),
    );
    const ended = await eventually(
      () => service.request('tom', 'GET', '/intent/runs/run-1', undefined, 1),
      ({ body: { state } }) => state === 'done',
    );
    assert.equal(ended.body.overall, 'succeeded', ended.text);
    const log = service.simulator.requests.get('lab');
    assert.equal(log?.counts.byPath['POST /nodes/{node}/qemu'], 1);
  });

  describe('on machines whose clocks are ten minutes apart', () => {
    before(() => {
      aheadMs = [0, 10 * 60_000];
    });

    it('use the same time in responses and stored records', async () => {
      const times = await Promise.all(
        [0, 1].flatMap((process) => [
          service
            .request('tom', 'GET', '/fleet', undefined, process)
            .then(({ body }) => Number(body.serverTimeMs)),
          service
            .request('tom', 'POST', '/intent/plan', { cluster: 'lab', diffs: [] }, process)
            .then(({ body }) => Number(body.created_at) * 1000),
        ]),
      );
      assert.ok(Math.max(...times) - Math.min(...times) < 60_000, times.join(', '));
    });

    it('do not take over a run from the machine with the slow clock', async () => {
      await service.admin('/tasks/fault', { kind: 'slow', type: 'qmcreate', factor: 40 });
      const read = () => service.request('tom', 'GET', '/intent/runs/run-1', undefined, 1);
      const started = await service.request('mira', 'POST', '/intent/apply?cluster=lab&wait=false', run);
      assert.equal(started.status, 202, started.text);
      await eventually(read, ({ text }) => text.includes('UPID:'));
      const { cleanup } = service.opened[1]!.changes!.intent;
      await cleanup.runOnce();
      await cleanup.waitUntilSettled();
      const ended = await eventually(read, ({ body: { state } }) => state === 'done');
      assert.equal(ended.body.overall, 'succeeded', ended.text);
    });
  });
});
