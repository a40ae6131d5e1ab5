import assert from 'node:assert/strict';
import { queuedItem } from '../../src/aggregator/changes/execution/runs/queuedItem.ts';
import { progressEvent } from '../../src/aggregator/changes/execution/runs/runView.ts';
import { firstStep, request } from './support/approvalRequestRecords.ts';
import { emptyResumeColumns } from './support/emptyResumeColumns.ts';
import { describeOnEngines } from './support/engines.ts';

const upidOf = (type: string): string => `UPID:pve1:00000001:00000002:00000003:${type}:105:ops@pve!box:`;

describeOnEngines('task actors', (stores) => {
  it('are found in runs, approval requests and the journal, by exact UPID and cluster', async () => {
    const { runs, approvalRequests, audit, db, clock, taskActors } = await stores.fresh();
    const nowMs = Math.round(clock.now());
    const step = queuedItem({
      run_uuid: 'r-1',
      item_index: 0,
      op: 'update',
      vmid: 105,
      name: 'db',
      node: 'pve1',
      upid: upidOf('resize'),
      started_at_ms: nowMs,
      ended_at_ms: nowMs,
    });
    await runs.create(
      {
        run_uuid: 'r-1',
        request_hash: 'x',
        cluster: 'prod',
        actor: 'anna',
        plan_hash: null,
        state: 'done',
        overall: 'succeeded',
        cancel_requested: 0,
        is_paused: 0,
        ...emptyResumeColumns,
        created_at_ms: nowMs,
        ended_at_ms: nowMs,
        lease_owner: 'one',
        lease_expires_at_ms: null,
        audit_entry_id: null,
      },
      [step],
      progressEvent({ ...step, upid: upidOf('qmconfig') }),
    );
    await approvalRequests.create(request(), firstStep);
    await db
      .updateTable('deletion_requests')
      .set({ upid: upidOf('qmdestroy'), executed_by: 'tom' })
      .execute();
    const entry = await audit.begin({ actor: 'mira', keyId: null, action: 'console_open', cluster: 'prod' });
    await audit.complete(entry, { result: 'succeeded', outcome: { upid: upidOf('vncproxy') } });

    const types = ['resize', 'qmconfig', 'qmdestroy', 'vncproxy', 'qmstop', 'qmconfi_', 'qm%'];
    const tasks = types.map((type) => ({
      upid: upidOf(type),
      vmid: 105,
      startMs: nowMs,
      isOnlyJournaled: type === 'vncproxy',
    }));
    const actors = await taskActors.find('prod', tasks);
    assert.deepEqual(
      types.map((type) => actors.get(upidOf(type)) ?? null),
      ['anna', 'anna', 'tom', 'mira', null, null, null],
    );
    assert.equal((await taskActors.find('lab', tasks)).size, 0);
  });
});
