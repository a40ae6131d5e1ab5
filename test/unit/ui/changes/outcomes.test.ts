import assert from 'node:assert/strict';
import { approvalRequestSchema } from '../../../../src/contract/intent/approvalRequest.ts';
import { auditEntrySchema } from '../../../../src/contract/intent/audit.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { stateText } from '../../../../src/domain/states/states.ts';
import { activityMessages } from '../../../../src/ui/activity/activityMessages.ts';
import { journalState } from '../../../../src/ui/activity/journalStates.ts';
import { approvalRequestState, requestResultText } from '../../../../src/ui/changes/approvalRequestStates.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { runItemState, runState } from '../../../../src/ui/changes/runStates.ts';
import { planPageMessages } from '../../../../src/ui/plans/planPageMessages.ts';
import { runResultText } from '../../../../src/ui/plans/runSection.ts';
import { vmLabel, vmOnCluster } from '../../../support/guestLabels.ts';

const run = (outcome: string | undefined, status = 'succeeded') =>
  runSchema.parse({
    run_uuid: 'r',
    state: 'done',
    overall: status === 'succeeded' ? 'succeeded' : status === 'failed' ? 'failed' : 'partial',
    results: [{ index: 0, op: 'update', kind: 'qemu', status, outcome }],
  });

describe('the outcome of a change', () => {
  for (const [outcome, status, itemState, overallState] of [
    ['done', 'succeeded', runStateMessages.completed, runStateMessages.applied],
    [
      'done_with_warnings',
      'succeeded',
      runStateMessages.completedWithWarnings,
      runStateMessages.appliedWithWarnings,
    ],
    [
      'waits_for_restart',
      'succeeded',
      runStateMessages.pendingRestart,
      runStateMessages.appliedPendingRestart,
    ],
    ['refused', 'failed', runStateMessages.rejected, runStateMessages.failed],
    ['partly_done', 'failed', runStateMessages.partiallyCompleted, runStateMessages.partiallyCompleted],
    ['unknown', 'outcome_unknown', runStateMessages.outcomeUnknown, runStateMessages.outcomeUnknown],
    [undefined, 'succeeded', runStateMessages.completed, runStateMessages.applied],
    ['from_a_later_version', 'failed', runStateMessages.failed, runStateMessages.failed],
  ] as const)
    it(`maps ${outcome ?? 'a missing outcome'} to ${itemState.code}`, () => {
      const finished = run(outcome, status);
      assert.deepEqual(
        finished.results.map((item) => runItemState(item).code),
        [itemState.code],
      );
      const { code, params } = runState(finished);
      assert.deepEqual(
        [code, params],
        [overallState.code, outcome === 'waits_for_restart' ? { count: 1 } : {}],
      );
    });

  it('shows the elapsed time of a run separately from its progress', () => {
    const state = runState({ ...run('done'), state: 'running' });
    assert.equal(
      stateText({ ...state, sinceMs: 0 }, 30_000),
      runStateMessages.runRunningWithDuration({ age: '30s', done: 1, total: 1 }),
    );
  });

  it('has the same states in the journal', () => {
    const codeOf = (result: string, outcome?: unknown) =>
      journalState(auditEntrySchema.parse({ seq: 1, entry_id: 'e', result, outcome })).code;
    assert.equal(codeOf('succeeded', { outcome: 'waits_for_restart' }), runStateMessages.pendingRestart.code);
    assert.equal(
      codeOf('succeeded', { outcome: 'done_with_warnings' }),
      runStateMessages.completedWithWarnings.code,
    );
    assert.equal(codeOf('failed', { outcome: 'partly_done' }), runStateMessages.partiallyCompleted.code);
    assert.equal(codeOf('outcome_unknown', { outcome: 'unknown' }), activityMessages.outcomeUnknown.code);
    assert.equal(codeOf('succeeded', { outcome: 'done' }), activityMessages.succeeded.code);
    for (const other of [undefined, 'text', { outcome: 'from_a_later_version' }, { overall: 'partial' }])
      assert.equal(codeOf('failed', other), activityMessages.failed.code);
  });

  it('appears in the summary of a run', () => {
    const summaryOf = (outcome: string, message: string | null = null) => {
      const finished = run(outcome);
      return runResultText({
        ...finished,
        results: finished.results.map((item) => ({ ...item, vmid: 105, message })),
      });
    };
    const applied = planPageMessages.resultApplied({ succeeded: 1, total: 1 });
    assert.equal(summaryOf('done'), applied);
    assert.equal(
      summaryOf('waits_for_restart'),
      `${applied} ${planPageMessages.pendingRestart({ count: 1 })}`,
    );
    const warning = 'Created, with 2 warnings.';
    const item = planPageMessages.itemResult({
      guest: vmLabel(105),
      state: runStateMessages.completedWithWarnings(),
    });
    assert.equal(summaryOf('done_with_warnings', warning), `${applied} ${item} ${warning}`);
  });

  it("appears in the notification of a request, with Proxmox's warning", () => {
    const notificationOf = (fields: object) =>
      requestResultText(
        approvalRequestSchema.parse({ id: 1, cluster: 'lab', vmid: 105, kind: 'qemu', ...fields }),
      );
    const guest = vmOnCluster('lab', 105);
    assert.equal(
      notificationOf({ state: 'succeeded', outcome: 'done' }),
      requestStateMessages.result({
        guest,
        state: destroyRequestMessages.succeeded(),
        details: destroyRequestMessages.succeededExplanation(),
      }),
    );
    const warning = 'Disks may be left.';
    assert.equal(
      notificationOf({ state: 'succeeded', outcome: 'done_with_warnings', warning }),
      requestStateMessages.result({
        guest,
        state: destroyRequestMessages.succeededWithWarnings(),
        details: warning,
      }),
    );
  });

  for (const [outcome, state, { code }] of [
    ['done', 'succeeded', destroyRequestMessages.succeeded],
    ['done_with_warnings', 'succeeded', destroyRequestMessages.succeededWithWarnings],
    ['partly_done', 'failed', destroyRequestMessages.partial],
    ['unknown', 'failed', runStateMessages.outcomeUnknown],
    [undefined, 'failed', requestStateMessages.failed],
  ] as const)
    it(`maps ${outcome ?? 'a missing outcome'} of a deletion to ${code}`, () => {
      const request = approvalRequestSchema.parse({ id: 1, vmid: 105, kind: 'qemu', state, outcome });
      assert.equal(approvalRequestState(request).code, code);
    });
});
