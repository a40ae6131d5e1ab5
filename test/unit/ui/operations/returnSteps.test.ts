import assert from 'node:assert/strict';
import { returnSteps } from '../../../../src/aggregator/changes/workflows/operations/returnSteps.ts';
import { type IntentRun, runSchema } from '../../../../src/contract/intent/run.ts';
import {
  findColocatedGuests,
  isInMaintenance,
  returnLines,
} from '../../../../src/ui/operations/returnText.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildResource,
  buildRule,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const step = (op: string, vmid: number, overrides: object = {}) => ({
  op,
  vmid,
  name: `g${vmid}`,
  kind: 'qemu',
  status: 'succeeded',
  node: 'pve1',
  ended_at: 100,
  ...overrides,
});
const move = (vmid: number, node = 'pve1', target_node = 'pve2') =>
  step('migrate', vmid, { node, target_node });
const run = (drain_node: string | null, ...steps: object[]): IntentRun =>
  runSchema.parse({
    run_uuid: 'r',
    state: 'done',
    cluster: 'lab',
    drain_node,
    results: steps.map((one, index) => ({ ...one, index })),
  });
/** @param runs oldest first */
const back = (node: string, ...runs: IntentRun[]): string[] =>
  returnSteps(runs.reverse(), 'lab', node).map(({ operation, vmid }) => `${operation} ${vmid}`);

describe('bringing guests back', () => {
  it('covers all drains of the node, marked or not', () => {
    const cut = run(null, move(1), move(2), step('migrate', 3, { status: 'cancelled' }));
    const repeated = run('pve1', move(3), step('shutdown', 4), step('migrate', 5, { status: 'failed' }));
    assert.deepEqual(back('pve1', cut, repeated), ['migrate 1', 'migrate 2', 'migrate 3', 'start 4']);
    assert.deepEqual(returnSteps([cut], 'prod', 'pve1'), []);
  });

  it('leaves out guests that have returned, and does not take their return for a departure', () => {
    const runs = [
      run('pve1', move(1), move(2), step('shutdown', 3)),
      run(null, move(1, 'pve2', 'pve1'), step('start', 3)),
    ];
    assert.deepEqual(back('pve1', ...runs), ['migrate 2']);
    assert.deepEqual(back('pve2', ...runs), []);
  });

  it('follows a guest through the drains of several nodes', () => {
    const runs = [run('pve1', move(1)), run('pve2', move(1, 'pve2', 'pve3'))];
    assert.deepEqual([back('pve1', ...runs), back('pve2', ...runs)], [['migrate 1'], ['migrate 1']]);
    assert.deepEqual(back('pve2', ...runs, run(null, move(1, 'pve3', 'pve1'))), []);
  });

  it('undoes neither bulk shutdowns nor single migrations from before the drain', () => {
    const earlier = [run(null, step('shutdown', 7), step('shutdown', 8)), run(null, move(9))];
    assert.deepEqual(back('pve1', ...earlier, run('pve1', move(1)), run(null, move(2))), [
      'migrate 1',
      'migrate 2',
    ]);
  });

  it('includes guests that HA moved along and migrations that ended badly on the target', () => {
    const sideEffects = step('migrate', 1, { status: 'skipped', node: 'pve2' });
    const off = step('migrate', 2, { status: 'failed', outcome: 'partly_done' });
    assert.deepEqual(back('pve1', run('pve1', sideEffects, off)), ['migrate 1', 'migrate 2']);
  });

  it('leaves out guests that returned or were deleted outside of a run, once the list is current', () => {
    const runs = [run('pve1', move(1), move(2), move(3), step('shutdown', 4))];
    const nodes = new Map([
      [1, 'pve1'],
      [2, 'pve2'],
      [4, 'pve1'],
    ]);
    const find = (vmid: number) =>
      nodes.has(vmid) ? { node: nodes.get(vmid) ?? null, status: 'running' } : undefined;
    const at = (asOfSeconds: number) =>
      returnSteps(runs, 'lab', 'pve1', { asOfSeconds, find }).map(({ vmid }) => vmid);
    assert.deepEqual([at(200), at(50)], [[2], [1, 2, 3, 4]]);
  });

  it('names the guests that keep-together rules move along, and detects maintenance', () => {
    const vmids = [101, 102, 103, 104];
    const together = (name: string, resources: string[], disabled = false) =>
      buildRule(name, { kind: 'resourceAffinity', affinity: 'positive', resources, disabled });
    const { model } = openModel({
      c0: {
        clusters: [buildCluster('prod')],
        nodes: [buildNode('pve1', { haState: 'maintenance' }), buildNode('pve2')],
        guests: vmids.map((vmid) => buildGuest(vmid, { node: 'pve2' })),
        resources: vmids.map((vmid) => buildResource(vmid, { node: 'pve2' })),
        rules: [
          together('a', ['vm:101', 'vm:102']),
          together('b', ['vm:102', 'vm:103']),
          together('off', ['vm:101', 'vm:104'], true),
        ],
      },
    });
    const steps = returnSteps([run('pve1', move(101))], 'lab', 'pve1');
    const followers = findColocatedGuests(model, 'cluster:c0.prod', 'pve1', steps);
    assert.deepEqual(
      followers.map(({ vmid }) => vmid),
      [102, 103],
    );
    assert.match(returnLines(steps, () => undefined, followers).join('\n'), /101.*102.*103/s);
    assert.deepEqual(
      ['pve1', 'pve2'].map((node) => isInMaintenance(model, 'cluster:c0.prod', node)),
      [true, false],
    );
  });
});
