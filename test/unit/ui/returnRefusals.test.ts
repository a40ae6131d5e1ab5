import assert from 'node:assert/strict';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { nodeImpactMessages } from '../../../src/ui/operations/nodeImpactMessages.ts';
import { readReturnRefusals } from '../../../src/ui/operations/returnText.ts';

const migrate = (vmid: number): OperationStep => ({
  operation: 'migrate',
  vmid,
  options: { target: 'pve3' },
});

describe("the preview of a node's return", () => {
  const refusalsOf = (...steps: OperationStep[]) =>
    readReturnRefusals(
      {
        async checkSteps(_cluster, checked) {
          assert.ok(checked.every((step) => step.operation === 'migrate' && step.depends_on === undefined));
          return checked.map(({ vmid }) => ({
            verdict: vmid === 101 ? 'refused' : 'ready',
            reason: null,
            message: 'Too old.',
          }));
        },
      },
      'lab',
      steps,
      () => ({ kind: 'lxc' }),
    );

  it('names the guests whose migration would be refused', async () => {
    const start: OperationStep = { operation: 'start', vmid: 102, options: {} };
    assert.deepEqual(await refusalsOf(start, migrate(100), { ...migrate(101), depends_on: [0] }), [
      nodeImpactMessages.cannotReturn({ guest: 'CT 101', reason: 'Too old.' }),
    ]);
  });

  it('does not take the maintenance mode that it ends for an obstacle', async () => {
    assert.deepEqual(
      await refusalsOf({ operation: 'leave_maintenance', node: 'pve3', options: {} }, migrate(101)),
      [],
    );
  });
});
