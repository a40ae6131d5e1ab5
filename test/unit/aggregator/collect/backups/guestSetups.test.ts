import assert from 'node:assert/strict';
import { withSavedSetup } from '../../../../../src/aggregator/collect/backups/guestSetups.ts';
import { guestSetupSchema } from '../../../../../src/contract/model/guests/guestProfile.ts';

describe('the saved setup of a guest', () => {
  const running = guestSetupSchema.parse({ wasRunning: true, isHaManaged: false });

  it('keeps the time of a shutdown until the guest runs again', () => {
    const stopped = { ...running, wasRunning: false };
    const saved = withSavedSetup(stopped, withSavedSetup(stopped, running, 1_000), 2_000);
    assert.equal(saved?.stoppedAtMs, 1_000);
    assert.equal(withSavedSetup(running, saved, 3_000)?.stoppedAtMs, null);
  });

  it('supplies the HA settings that can no longer be read', () => {
    assert.deepEqual(withSavedSetup({ ...running, isHaManaged: null }, running, 0), running);
  });
});
