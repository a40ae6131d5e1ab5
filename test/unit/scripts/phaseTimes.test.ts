import assert from 'node:assert/strict';
import { PhaseTimes } from '../../../scripts/lib/phaseTimes.ts';

describe('PhaseTimes', () => {
  it('subtracts a named phase from the elapsed time', async () => {
    let nowMs = 1000;
    const phases = new PhaseTimes(() => nowMs);
    const spend = (name: string, ms: number) => phases.measure(name, async () => (nowMs += ms));

    await spend('build', 30);
    assert.equal(phases.elapsedMsWithout('setup'), 30);

    await spend('setup', 100);
    await spend('unit', 200);
    assert.equal(phases.elapsedMs, 330);
    assert.equal(phases.elapsedMsWithout('setup'), 230);
  });
});
