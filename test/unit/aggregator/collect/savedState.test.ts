import assert from 'node:assert/strict';
import { savedStateSchema } from '../../../../src/aggregator/collect/savedState.ts';

describe('the saved state of a cluster', () => {
  const checks = { hungVms: [101], crashes: [{ vmid: 102, detectedMs: 5, count: 2 }], idleHost: 'pve1' };
  const health = {
    levels: { 'node:a/pve1 memory 90 95': { level: 'warning', sinceMs: 1, held: null } },
    quorumDevice: { algorithm: 'ffsplit', host: 'witness', version: 3 },
  };

  it('includes the fields that 0.6.0 nested', () => {
    const state = savedStateSchema.parse({ running: [100], health: { ...health, checks } });
    assert.partialDeepStrictEqual(state, { running: [100], ...health, ...checks });
    assert.deepEqual(savedStateSchema.parse(JSON.parse(JSON.stringify(state))).levels, health.levels);
  });

  it('loses only a damaged field', () => {
    const { stops, hungVms } = savedStateSchema.parse({ ...checks, stops: 'damaged' });
    assert.deepEqual([stops, hungVms], [[], [101]]);
  });

  it('takes the guests that it mentions as a missing inventory', () => {
    const { inventory } = savedStateSchema.parse({ running: [100], missedStarts: [101] });
    assert.deepEqual(inventory.guests.listed, [100, 101]);
  });
});
