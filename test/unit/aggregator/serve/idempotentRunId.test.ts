import assert from 'node:assert/strict';
import { idempotentRunId } from '../../../../src/aggregator/serve/routes/idempotentRunId.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('a request with the same Idempotency-Key', () => {
  let clock: FakeClock;
  let runs: Map<string, { run: { created_at_ms: number } }>;

  const send = async (): Promise<void> => {
    const name = await idempotentRunId({ find: async (one) => runs.get(one) ?? null }, clock, 'stop 105');
    if (!runs.has(name)) runs.set(name, { run: { created_at_ms: clock.now() } });
  };

  beforeEach(async () => {
    clock = new FakeClock();
    runs = new Map();
    await send();
  });

  it('maps to the same run for one minute', async () => {
    await clock.advance(59_999);
    await send();
    assert.equal(runs.size, 1);
    await clock.advance(1);
    await send();
    assert.equal(runs.size, 2);
  });

  it('does not map to an old run after the clock was set back', async () => {
    await clock.advance(600_000);
    clock.shiftWallClock(-24 * 3_600_000);
    await send();
    await send();
    assert.equal(runs.size, 2);
  });
});
