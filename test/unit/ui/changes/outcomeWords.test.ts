import assert from 'node:assert/strict';
import { auditEntrySchema } from '../../../../src/contract/intent/audit.ts';
import { deletionRequestSchema } from '../../../../src/contract/intent/deletionRequest.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { stateText } from '../../../../src/domain/states/states.ts';
import { journalState } from '../../../../src/ui/activity/journalStates.ts';
import { deletionState, endSentence } from '../../../../src/ui/changes/deletionStates.ts';
import { runItemState, runState } from '../../../../src/ui/changes/runStates.ts';
import { runSentence } from '../../../../src/ui/plans/runSection.ts';

const run = (outcome: string | undefined, status = 'succeeded') =>
  runSchema.parse({
    run_uuid: 'r',
    state: 'done',
    overall: status === 'succeeded' ? 'succeeded' : status === 'failed' ? 'failed' : 'partial',
    results: [{ index: 0, op: 'update', kind: 'qemu', status, outcome }],
  });

describe('words for the outcome of a change', () => {
  for (const [outcome, status, item, whole] of [
    ['done', 'succeeded', 'done', 'applied'],
    ['done_with_warnings', 'succeeded', 'done with warnings', 'applied with warnings'],
    ['waits_for_restart', 'succeeded', 'waits for the next start', 'applied · 1 waits for a restart'],
    ['refused', 'failed', 'refused', 'failed'],
    ['partly_done', 'failed', 'partly done', 'partly done'],
    ['unknown', 'outcome_unknown', 'outcome unknown', 'outcome unknown'],
    [undefined, 'succeeded', 'done', 'applied'],
    ['a word of a later version', 'failed', 'failed', 'failed'],
  ] as const)
    it(`${outcome ?? 'none, from an older server'}: ${item}`, () => {
      const picture = run(outcome, status);
      assert.equal(picture.results.length, 1);
      for (const result of picture.results) assert.equal(runItemState(result).label, item);
      assert.equal(runState(picture).label, whole);
    });

  it('keep the time of a run apart from its count', () => {
    const state = runState({ ...run('done'), state: 'running' });
    assert.equal(stateText({ ...state, sinceMs: 0 }, 30_000), 'running 30 s · 1 of 1');
  });

  it('are those of the journal as well', () => {
    const labelOf = (result: string, outcome?: unknown) =>
      journalState(auditEntrySchema.parse({ seq: 1, entry_id: 'e', result, outcome })).label;
    assert.equal(labelOf('succeeded', { outcome: 'waits_for_restart' }), 'waits for the next start');
    assert.equal(labelOf('succeeded', { outcome: 'done_with_warnings' }), 'done with warnings');
    assert.equal(labelOf('failed', { outcome: 'partly_done' }), 'partly done');
    assert.equal(labelOf('outcome_unknown', { outcome: 'unknown' }), 'outcome unknown');
    assert.equal(labelOf('succeeded', { outcome: 'done' }), 'done');
    for (const other of [undefined, 'text', { outcome: 'a later word' }, { overall: 'partial' }])
      assert.equal(labelOf('failed', other), 'failed');
  });

  it('stand in the sentence that a run ends with', () => {
    const message = 'Created, with 2 warnings.';
    const said = (outcome: string, text: string | null = null) => {
      const picture = run(outcome);
      return runSentence({
        ...picture,
        results: picture.results.map((item) => ({ ...item, message: text })),
      });
    };
    assert.equal(said('done'), 'Applied: 1 of 1.');
    assert.equal(said('waits_for_restart'), 'Applied: 1 of 1. 1 waits for the next start of its guest.');
    assert.match(said('done_with_warnings', message), /done with warnings: Created, with 2 warnings\.$/);
  });

  it('and in the notice of a request, with what Proxmox warned of', () => {
    const ended = (fields: object) =>
      endSentence(deletionRequestSchema.parse({ id: 1, cluster: 'lab', vmid: 105, kind: 'qemu', ...fields }));
    assert.equal(
      ended({ state: 'succeeded', outcome: 'done' }),
      'lab/vm 105: destroyed. The guest and its disks are gone.',
    );
    const warned = { state: 'succeeded', outcome: 'done_with_warnings', warning: 'Disks may be left.' };
    assert.equal(ended(warned), 'lab/vm 105: destroyed with warnings. Disks may be left.');
  });

  for (const [outcome, state, label] of [
    ['done', 'succeeded', 'destroyed'],
    ['done_with_warnings', 'succeeded', 'destroyed with warnings'],
    ['partly_done', 'failed', 'partly destroyed'],
    ['unknown', 'failed', 'outcome unknown'],
    [undefined, 'failed', 'failed, guest state unclear'],
  ] as const)
    it(`of a destroy, ${outcome ?? 'none, from an older server'}: ${label}`, () => {
      const request = deletionRequestSchema.parse({ id: 1, vmid: 105, kind: 'qemu', state, outcome });
      assert.equal(deletionState(request).label, label);
    });
});
