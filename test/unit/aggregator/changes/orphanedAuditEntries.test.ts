import assert from 'node:assert/strict';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { ApprovalHarness, mira, request, target, tom } from './approvalHarness.ts';
import { KillSwitch, startProcess } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const minuteMs = 60_000;
const steps = {
  deletion_request_create: 'pending',
  deletion_request_approve: 'approved',
  deletion_request_reject: 'rejected',
} as const;

describe('an audit log entry whose process was killed', () => {
  /** Requests, approves and rejects in a process that dies after `contacts` I/O calls, then lets two others clean up. */
  const scenario = async (ioCalls: number, isKilledAfter: boolean) => {
    const clock = new FakeClock();
    const { cluster } = new ApprovalHarness();
    const world = { cluster, store: new MemoryStore(), journal: new MemoryJournal(clock), clock };
    const killSwitch = new KillSwitch(ioCalls, isKilledAfter);
    const { approvals } = startProcess('first', world, killSwitch);
    void (async () => {
      await approvals.request(cluster, mira, request);
      await approvals.approve(1, tom, target);
      await approvals.reject(1, tom, 'still needed');
    })();
    await settle();
    const others = ['second', 'third'].map((owner) => startProcess(owner, world));
    await clock.advance(9 * minuteMs);
    for (const { cleanup } of others) void cleanup.runOnce();
    await settle();
    const early = world.journal.entries.filter(({ result }) => result === null).length;
    await clock.advance(2 * minuteMs);
    for (const { cleanup } of others) void cleanup.runOnce();
    await settle();
    return { died: killSwitch.isDead, early, world };
  };

  for (const isKilledAfter of [false, true])
    it(`is completed with the known result, when killed ${isKilledAfter ? 'right after' : 'before'} any I/O call`, async () => {
      const results = new Set<string>();
      let wasOpen = 0;
      for (let ioCalls = 0; ; ioCalls += 1) {
        const { died, early, world } = await scenario(ioCalls, isKilledAfter);
        if (!died) break;
        wasOpen += early;
        const where = `killed at I/O call ${ioCalls}`;
        const reached = (await world.store.approvalRequests.history(1)).map((step) => step.to_state);
        for (const { action, result } of world.journal.entries) {
          assert.notEqual(result, null, `${where}: ${action} is open`);
          results.add(`${action} ${result}`);
          if (action in steps)
            assert.equal(
              result === 'succeeded',
              reached.includes(steps[action as keyof typeof steps]),
              `${where}: ${action} is journaled as ${result}, and the request was ${reached.join(', ')}`,
            );
        }
      }
      assert.ok(wasOpen > 5, `only ${wasOpen} entries were left open`);
      // Every possible result must occur, or the test no longer covers the crash points.
      for (const action of Object.keys(steps))
        for (const result of ['succeeded', 'failed'])
          assert.ok(results.has(`${action} ${result}`), `${action} ${result}`);
      assert.ok(results.has('deletion_request_mark outcome_unknown'));
    });
});
