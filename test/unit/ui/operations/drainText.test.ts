import assert from 'node:assert/strict';
import { drainFindings } from '../../../../src/aggregator/changes/workflows/operations/drainFindings.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { drainPlanSchema } from '../../../../src/contract/operate/drain.ts';
import {
  drainLines,
  drainPreview,
  drainSteps,
  drainSummary,
  remainingGuestLines,
} from '../../../../src/ui/operations/drainText.ts';
import { nodeImpactMessages } from '../../../../src/ui/operations/nodeImpactMessages.ts';
import { containerLabel, vmLabel } from '../../../support/guestLabels.ts';

const plan = drainPlanSchema.parse({
  steps: [
    { vmid: 101, name: 'web-1', kind: 'qemu', action: 'maintenance' },
    { vmid: 102, name: 'web-2', kind: 'qemu', action: 'migrate', target: 'pve2' },
    { vmid: 103, name: 'web-3', kind: 'qemu', action: 'migrate', target: 'pve3' },
    {
      vmid: 201,
      name: 'dongle',
      kind: 'lxc',
      action: 'shutdown',
      reason: 'Guest 201 uses usb0 of its node.',
    },
    { vmid: 202, name: 'silent', kind: 'lxc', action: 'undecided', reason: 'pve1:8006: no answer' },
    { vmid: 204, name: 'later', kind: 'lxc', action: 'a verb of a newer server' },
  ],
  stopped: 2,
  warnings: [],
});

describe('draining a node', () => {
  it('shows the accepted risk of a guest that the user has chosen to move', () => {
    const reason = 'pve2 may lack memory.';
    const { steps } = drainPlanSchema.parse({
      steps: [{ vmid: 610, name: 'big', kind: 'qemu', action: 'undecided', possible_target: 'pve2', reason }],
    });
    const risky = { ...plan, steps, ranked_findings: drainFindings(steps) };
    const headline = (vmids: number[]) =>
      drainPreview(risky, drainSteps(risky, [], vmids))?.headline?.text ?? '';
    assert.deepEqual([headline([]).includes(reason), headline([610]).includes(reason)], [false, true]);
  });

  it('describes the migrations, the guests left to HA, and the shutdowns with their reasons', () => {
    assert.deepEqual(drainLines(plan), [
      nodeImpactMessages.willMigrate({ count: 2 }),
      `    ${nodeImpactMessages.guestToNode({ guest: vmLabel(102, 'web-2'), node: 'pve2' })}`,
      `    ${nodeImpactMessages.guestToNode({ guest: vmLabel(103, 'web-3'), node: 'pve3' })}`,
      nodeImpactMessages.movedByHa({ count: 1 }),
      nodeImpactMessages.willShutDown({ count: 1 }),
      `    ${containerLabel(201, 'dongle')}: Guest 201 uses usb0 of its node.`,
      nodeImpactMessages.noSafeTarget({ count: 1 }),
      `    ${containerLabel(202, 'silent')}: pve1:8006: no answer`,
      nodeImpactMessages.stoppedRemain({ count: 2 }),
    ]);
  });

  it('counts the guests that are still running on the node afterward', () => {
    const summary = (remaining: typeof plan.steps) =>
      drainSummary('pve1', plan, { results: [], drain_node: 'pve1', remaining_guests: remaining });
    assert.equal(summary(plan.steps.slice(1, 3)), nodeImpactMessages.incomplete({ node: 'pve1', count: 2 }));
    assert.equal(summary([]), nodeImpactMessages.unconfirmed({ node: 'pve1' }));
  });

  it('runs the described steps and skips unrecognized ones', () => {
    assert.deepEqual(drainSteps(plan), [
      { operation: 'migrate', vmid: 102, name: 'web-2', options: { target: 'pve2' } },
      { operation: 'migrate', vmid: 103, name: 'web-3', options: { target: 'pve3' } },
      { operation: 'shutdown', vmid: 201, name: 'dongle' },
    ]);
    assert.deepEqual(drainSteps(plan, [202]).at(-1), { operation: 'shutdown', vmid: 202, name: 'silent' });
  });

  it('names every guest that is left, including those left to HA maintenance', () => {
    const results = [
      { index: 0, op: 'migrate', vmid: 102, status: 'succeeded' },
      { index: 1, op: 'migrate', vmid: 103, status: 'failed' },
      { index: 2, op: 'shutdown', vmid: 201, status: 'succeeded' },
    ];
    const left = (run: object): string[] =>
      remainingGuestLines(plan, runSchema.parse({ run_uuid: 'r', state: 'done', results, ...run })).map(
        (line) => /\d+/.exec(line)?.[0] ?? 'unread',
      );
    const remaining_guests = [101, 103, 555].map((vmid) => ({ vmid, kind: 'qemu' }));
    assert.deepEqual(left({ drain_node: 'pve1', remaining_guests }), ['101', '103', '555']);
    assert.deepEqual(left({ drain_node: 'pve1', remaining_guests: [] }), []);
    assert.deepEqual(left({}), ['101', '103', '202', '204']);
    assert.equal(left({ drain_node: 'pve1' }).at(-1), 'unread');
  });
});
