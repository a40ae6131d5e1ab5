import assert from 'node:assert/strict';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { operations } from '../../../../src/contract/operate/operations.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { operationResultText, runTitle } from '../../../../src/ui/changes/operationText.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { vmTitle } from '../../../support/guestLabels.ts';

/** Returns the title and the result text of a run with the given items. */
const summarize = (...results: readonly object[]): (string | null)[] => {
  const run = runSchema.parse({
    run_uuid: 'r',
    state: 'done',
    cluster: 'lab',
    results: results.map((item, index) => ({ index, status: 'succeeded', outcome: 'done', ...item })),
  });
  return [runTitle(run), operationResultText(run, 'Doing it')];
};
const guest = (vmid: number, rest: object = {}) => ({
  op: 'shutdown',
  kind: 'qemu',
  vmid,
  name: `g${vmid}`,
  node: 'pve1',
  message: 'Shut down.',
  ...rest,
});
const node = (name: string) => ({ op: 'wake_node', node: name, name, message: 'Awake.' });

const shutDown = operations.shutdown.title;
const wake = operations.wake_node.shortTitle;

describe('a run of operations', () => {
  it('is described by the result for its guest or node', () => {
    const vm = vmTitle(105, 'g105');
    const pve3 = changeTextMessages.node({ name: 'pve3' });
    assert.deepEqual(summarize(guest(105)), [`${shutDown} ${vm}`, `${vm}: Shut down.`]);
    assert.deepEqual(summarize(node('pve3')), [`${wake} ${pve3}`, `${pve3}: Awake.`]);
  });

  it('counts its guests in the title, and not the node that it prepares for them', () => {
    const [title] = summarize(node('pve3'), guest(101), guest(102));
    assert.ok(title?.endsWith(runStateMessages.guestCount({ count: 2 })), title ?? '');
  });

  it('is summarized with counts, the first failure and the canceled steps', () => {
    const rejected = { status: 'failed', outcome: 'refused', message: 'It is locked. Nothing was done.' };
    const canceled = { status: 'cancelled', outcome: null, message: null };
    const activity = 'Doing it';
    assert.deepEqual(summarize(guest(101), guest(102, rejected), guest(103, canceled)), [
      `${shutDown} ${runStateMessages.guestCount({ count: 3 })}`,
      [
        runStateMessages.guestsCompleted({ activity, succeeded: 1, total: 3 }),
        `${vmTitle(102, 'g102')}: ${rejected.message}`,
        runStateMessages.stepsCanceled({ count: 1 }),
      ].join(' '),
    ]);
    assert.deepEqual(summarize(node('pve2'), node('pve3')), [
      `${wake} ${runStateMessages.nodeCount({ count: 2 })}`,
      runStateMessages.nodesCompleted({ activity, succeeded: 2, total: 2 }),
    ]);
  });
});
