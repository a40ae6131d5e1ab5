import assert from 'node:assert/strict';
import { watchRun } from '../../../../src/aggregator/serve/stream/watchRun.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('watching a run', () => {
  it('checks immediately after a local change, and every second while another process runs it', async () => {
    const clock = new FakeClock();
    const changed = new Emitter<string>();
    let isOurs = true;
    let checks = 0;
    const runs = { isWorkingOn: () => isOurs } as unknown as Parameters<typeof watchRun>[0]['runs'];
    const watch = watchRun({ onDidChangeRun: changed.event, runs }, 'run-1', () => (checks += 1), clock);
    changed.fire('run-1');
    changed.fire('another');
    await clock.advance(5_000);
    assert.equal(checks, 2);
    isOurs = false;
    await clock.advance(3_000);
    assert.equal(checks, 5);
    watch.dispose();
    await clock.advance(3_000);
    assert.deepEqual([checks, clock.pendingTimers], [5, 0]);
  });
});
