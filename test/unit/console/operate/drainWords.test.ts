import assert from 'node:assert/strict';
import {
  drainLines,
  drainSteps,
  returnLines,
  returnSteps,
} from '../../../../src/console/operate/drainWords.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { drainPlanSchema } from '../../../../src/contract/operate/drain.ts';

const plan = drainPlanSchema.parse({
  steps: [
    { vmid: 101, name: 'web-1', kind: 'qemu', verb: 'maintenance' },
    { vmid: 102, name: 'web-2', kind: 'qemu', verb: 'migrate', target: 'pve2' },
    { vmid: 103, name: 'web-3', kind: 'qemu', verb: 'migrate', target: 'pve3' },
    { vmid: 201, name: 'dongle', kind: 'lxc', verb: 'shutdown', reason: 'Guest 201 uses usb0 of its node.' },
    { vmid: 202, name: 'silent', kind: 'lxc', verb: 'undecided', reason: 'pve1:8006: no answer' },
    { vmid: 204, name: 'later', kind: 'lxc', verb: 'a verb of a newer server' },
  ],
  stopped: 2,
});

describe('draining a node', () => {
  it('is told before it begins: what moves where, what HA does, and what goes down and why', () => {
    assert.deepEqual(drainLines(plan), [
      '2 guests move: 1 to pve2, 1 to pve3.',
      '1 guest is moved by HA once the node is in maintenance, which Proxmox offers in its shell only.',
      '1 guest cannot move and is shut down:',
      '    ct 201 dongle: Guest 201 uses usb0 of its node.',
      'Of 1 guest it is not known where it can go. You decide next:',
      '    ct 202 silent: pve1:8006: no answer',
      '2 guests that are off stay where they are.',
    ]);
  });

  it('does what was told and nothing that is not understood', () => {
    assert.deepEqual(drainSteps(plan), [
      { verb: 'migrate', vmid: 102, name: 'web-2', options: { target: 'pve2' } },
      { verb: 'migrate', vmid: 103, name: 'web-3', options: { target: 'pve3' } },
      { verb: 'shutdown', vmid: 201, name: 'dongle' },
    ]);
    assert.deepEqual(drainSteps(plan, [202]).at(-1), { verb: 'shutdown', vmid: 202, name: 'silent' });
  });

  it('has a way back: what left returns, what was shut down starts, what failed is left alone', () => {
    const item = (index: number, op: string, vmid: number, status = 'succeeded', node = 'pve1') => ({
      ...{ index, op, vmid, status, node },
      name: `g${vmid}`,
      kind: 'qemu',
    });
    const run = (run_uuid: string, results: object[]) =>
      runSchema.parse({ run_uuid, state: 'done', cluster: 'lab', results });
    const runs = [
      run('one shutdown that is no drain', [item(0, 'shutdown', 300)]),
      run('another node', [item(0, 'migrate', 301, 'succeeded', 'pve2')]),
      run('the drain', [
        item(0, 'migrate', 102),
        item(1, 'migrate', 103, 'failed'),
        item(2, 'shutdown', 201),
      ]),
      run('an older drain', [item(0, 'migrate', 999)]),
    ];
    assert.deepEqual(returnSteps(runs, 'lab', 'pve1'), [
      { verb: 'migrate', vmid: 102, name: 'g102', options: { target: 'pve1' } },
      { verb: 'start', vmid: 201, name: 'g201' },
    ]);
    assert.deepEqual(returnLines(returnSteps(runs, 'lab', 'pve1')), [
      '1 guest moves back: 102 g102.',
      'Virtual machines keep running; containers are stopped and started again.',
      '1 guest is started again: 201 g201.',
    ]);
    assert.deepEqual(returnSteps(runs, 'prod', 'pve1'), []);
  });
});
