import assert from 'node:assert/strict';
import { unsentRecord } from '../../../../src/aggregator/changes/execution/runs/sentRecord.ts';
import type { TaskContext } from '../../../../src/aggregator/changes/execution/tasks/taskJob.ts';
import { shutdown } from '../../../../src/aggregator/changes/workflows/operations/definitions/power.ts';
import { OperationJob } from '../../../../src/aggregator/changes/workflows/operations/operationJob.ts';
import { systemClock } from '../../../../src/base/clock.ts';

/** Verifies a shutdown whose task failed, while no stop task is listed and the guest goes through these states. */
async function outcomeOf(...statuses: string[]): Promise<unknown> {
  const guest = { vmid: 101, kind: 'qemu', node: 'pve1', name: 'web', isManaged: false, statusText: '' };
  const read = async () => ({ ...guest, status: statuses.length > 1 ? statuses.shift() : statuses[0] });
  const job = new OperationJob({
    operation: { ...shutdown, subjectKind: { ...shutdown.subjectKind, read } } as unknown as typeof shutdown,
    options: {},
    subject: { vmid: 101, node: 'pve1', name: 'web' },
    record: () => ({ ...unsentRecord, statusBefore: 'running' }),
    clock: systemClock,
    context: { cluster: { api: { get: async () => [] } } } as unknown as TaskContext,
    isRecovery: false,
  });
  for (;;) {
    const result = await job.verify(
      { state: 'failed', message: 'received interrupt' },
      { elapsedMs: 0, hasTimedOut: false },
    );
    if (typeof result === 'object') return result.outcome;
  }
}

describe('a shutdown whose task was interrupted', () => {
  it('counts as done if a stop ends between reading the guest and listing its tasks', async () => {
    assert.equal(await outcomeOf('running', 'stopped'), 'done_with_warnings');
  });

  it('counts as refused if the guest keeps running', async () => {
    assert.equal(await outcomeOf('running'), 'refused');
  });
});
