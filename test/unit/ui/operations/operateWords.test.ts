import assert from 'node:assert/strict';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { operatedSentence, operateTitle } from '../../../../src/ui/changes/operateWords.ts';

/** How a run is called, and how its end is reported. */
const reported = (...results: readonly object[]): (string | null)[] => {
  const run = runSchema.parse({
    ...{ run_uuid: 'r', state: 'done', cluster: 'lab' },
    results: results.map((item, index) => ({ index, status: 'succeeded', outcome: 'done', ...item })),
  });
  return [operateTitle(run), operatedSentence(run, 'Doing it')];
};
const guest = (vmid: number, rest: object = {}) => ({
  ...{ op: 'shutdown', kind: 'qemu', vmid, name: `g${vmid}`, node: 'pve1', message: 'Shut down.' },
  ...rest,
});
const node = (name: string) => ({ op: 'wake_node', node: name, name, message: 'Awake.' });

describe('a run of verbs', () => {
  it('is told by what became of its guest or node', () => {
    assert.deepEqual(reported(guest(105)), ['Shut Down vm 105 g105', 'vm 105 g105: Shut down.']);
    assert.deepEqual(reported(node('pve3')), ['Wake node pve3', 'node pve3: Awake.']);
  });

  it('counts several, and names the first that went wrong and what was left out', () => {
    const refused = { status: 'failed', outcome: 'refused', message: 'It is locked. Nothing was done.' };
    const left = { status: 'cancelled', outcome: null, message: null };
    assert.deepEqual(reported(guest(101), guest(102, refused), guest(103, left)), [
      'Shut Down 3 guests',
      'Doing it: 1 of 3 guests done. vm 102 g102: It is locked. Nothing was done. 1 left out.',
    ]);
    assert.deepEqual(reported(node('pve2'), node('pve3')), ['Wake 2 nodes', 'Doing it: 2 of 2 nodes done.']);
  });
});
