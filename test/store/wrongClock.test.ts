import assert from 'node:assert/strict';
import { firstStep, request } from './support/approvalRequestRecords.ts';
import { emptyResumeColumns } from './support/emptyResumeColumns.ts';
import { describeOnEngines } from './support/engines.ts';

const dayMs = 24 * 3_600_000;

describeOnEngines('the lease of a process that died before the clock was set back by a day', (stores) => {
  it('expires immediately, unlike a valid lease', async () => {
    const { runs, approvalRequests } = await stores.fresh();
    const nowMs = stores.clock.now();
    const begin = (uuid: string, leaseUntilMs: number) =>
      runs.create(
        {
          run_uuid: uuid,
          request_hash: 'x',
          cluster: 'prod',
          actor: 'mira',
          plan_hash: null,
          state: 'running',
          overall: null,
          cancel_requested: 0,
          is_paused: 0,
          ...emptyResumeColumns,
          created_at_ms: nowMs,
          ended_at_ms: null,
          lease_owner: 'dead',
          lease_expires_at_ms: leaseUntilMs,
          audit_entry_id: null,
        },
        [],
        { name: 'plan_summary', data_json: '{}' },
      );
    await begin('ahead', nowMs + dayMs);
    await begin('alive', nowMs + 30_000);
    assert.deepEqual(await runs.listAbandoned(nowMs), ['ahead']);
    assert.equal(await runs.takeOver('ahead', 'two', nowMs, nowMs + 30_000), true);
    assert.equal(await runs.takeOver('alive', 'two', nowMs, nowMs + 30_000), false);
    const work = { state: 'executing', lease_owner: 'dead' } as const;
    await approvalRequests.create(
      request({ ...work, vmid: 105, lease_expires_at_ms: nowMs + dayMs }),
      firstStep,
    );
    await approvalRequests.create(
      request({ ...work, vmid: 106, lease_expires_at_ms: nowMs + 120_000 }),
      firstStep,
    );
    assert.deepEqual(
      (await approvalRequests.abandoned(nowMs)).map(({ vmid }) => vmid),
      [105],
    );
  });
});
