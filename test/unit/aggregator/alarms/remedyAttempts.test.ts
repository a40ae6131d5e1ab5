import assert from 'node:assert/strict';
import { RemedyAttempts } from '../../../../src/aggregator/alarms/engine/remedyAttempts.ts';
import type { FleetCollector } from '../../../../src/aggregator/collect/collector.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const minuteMs = 60_000;

describe('a remedy whose backup has failed', () => {
  /** Returns whether it is still withheld ten minutes later, given when the guest's listed failure ended. */
  async function isWithheld(failedAfterMs: number | null): Promise<boolean> {
    const clock = new FakeClock();
    const startMs = clock.now();
    let failedBackups = [{ vmid: 101, endMs: startMs }];
    const collector = { records: () => ({ clusters: [{ failedBackups }], storages: [] }) };
    const attempts = new RemedyAttempts(collector as unknown as FleetCollector, clock, () => undefined);
    attempts.recordStep('lab', {
      operation: 'backup',
      vmid: 101,
      options: { storage: 'nas' },
      isSuccess: false,
      reason: 'proxmox_error',
      message: 'no space',
    });
    assert.equal(attempts.of('lab').length, 1);
    await clock.advance(10 * minuteMs);
    failedBackups = failedAfterMs === null ? [] : [{ vmid: 101, endMs: startMs + failedAfterMs }];
    return attempts.of('lab').length > 0;
  }

  it('is withheld while that failure lasts', async () => assert.equal(await isWithheld(0), true));

  it('returns once another backup has succeeded', async () => assert.equal(await isWithheld(null), false));

  it('is not quoted for a later failure', async () => assert.equal(await isWithheld(30_000), false));
});
