import assert from 'node:assert/strict';
import { createStepAutomation } from '../../../src/cli/rolling/stepAutomation.ts';
import { ServerRejectionError } from '../../../src/client/apiCaller.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { buildRollingUpdate } from '../../support/updateFixtures.ts';

describe('performing the manual steps of a rolling update', () => {
  /** Returns what happens if the run still waits for the same step after each of these delays. */
  async function attend(
    node: string,
    step: 'update' | 'enter_maintenance',
    delaysMs: readonly number[],
    conflict?: string,
  ) {
    const run = buildRollingUpdate({ current: { node, step, can_skip: false }, reason: null });
    run.manual_step = {
      ...(run.manual_step ?? assert.fail()),
      node,
      step,
      needs_confirmation: step === 'update',
    };
    const clock = new FakeClock();
    const events: string[] = [];
    const record = async (_uuid: string, action: string) => {
      events.push(action);
      return run;
    };
    const onState = createStepAutomation({
      rolling: { completeStep: record, control: record },
      runCommand: () => record('', 'command').then(() => null),
      claimStep: async () => {
        if (conflict !== undefined) throw new ServerRejectionError(409, conflict, conflict);
      },
      retry: (request) => request(),
      report: () => undefined,
      clock,
    });
    for (const delayMs of delaysMs) {
      await clock.advance(delayMs);
      await onState(run);
    }
    return events;
  }

  it('waits for the effect of a command, and pauses the run if there is none', async () => {
    assert.deepEqual(await attend('pve1', 'enter_maintenance', [0, 60_000]), ['command']);
    assert.deepEqual(await attend('pve1', 'enter_maintenance', [0, 600_000]), ['command', 'pause']);
  });

  it('repeats a lost confirmation, but not the command', async () => {
    assert.deepEqual(await attend('pve1', 'update', [0, 2_000]), ['command', 'confirm', 'confirm']);
  });

  it('runs no command for a step that it could not claim', async () => {
    assert.deepEqual(await attend('pve1', 'update', [0], 'step_changed'), []);
    assert.deepEqual(await attend('pve1', 'update', [0], 'step_claimed'), ['pause']);
    await assert.rejects(attend('pve1', 'update', [0], 'executor_active'), { reason: 'executor_active' });
  });

  it('passes only a host name to the command', async () => {
    for (const node of ['-v', 'pve1; id']) assert.deepEqual(await attend(node, 'update', [0]), ['pause']);
  });
});
