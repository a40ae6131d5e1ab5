import assert from 'node:assert/strict';
import { PhaseTimes } from '../../../scripts/lib/phaseTimes.ts';
import { FakeClock } from '../../support/fakeClock.ts';

describe('PhaseTimes', () => {
  it('subtracts a named phase from the elapsed time', async () => {
    const clock = new FakeClock();
    const phases = new PhaseTimes(clock);
    const spend = (name: string, ms: number) => phases.measure(name, () => clock.advance(ms));

    await spend('build', 30);
    assert.equal(phases.elapsedMsWithout('setup'), 30);

    await spend('setup', 100);
    await spend('unit', 200);
    assert.equal(phases.elapsedMs, 330);
    assert.equal(phases.elapsedMsWithout('setup'), 230);
  });
});
