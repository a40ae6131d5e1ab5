import assert from 'node:assert/strict';
import { estimateDuration } from '../../../../../src/aggregator/changes/workflows/rolling/estimateDuration.ts';
import { plannedGuestSchema } from '../../../../../src/contract/rolling/rollingPreview.ts';

function estimate({ gib = 1, downtime = 'none', alwaysReboot = true }) {
  const guest = plannedGuestSchema.parse({ vmid: 101, kind: 'qemu', action: 'migrate', downtime });
  const node = { guests: [guest, guest], needs_reboot: null };
  const facts = new Map([[101, { memoryBytes: gib * 2 ** 30, memoryUsedBytes: null }]]);
  return estimateDuration([node, node, node], alwaysReboot, facts) ?? assert.fail();
}

describe('the estimated duration of a rolling update', () => {
  it('includes the 13.5 minutes that three real nodes with six small guests took', () => {
    const { min, max } = estimate({});
    assert.ok(min <= 810 && max >= 810, `${min} to ${max}`);
  });

  it('grows with the memory of live-migrated guests only', () => {
    assert.ok(estimate({ gib: 64 }).min > estimate({}).min);
    assert.deepEqual(estimate({ gib: 64, downtime: 'restart' }), estimate({ downtime: 'restart' }));
  });

  it('counts a reboot that may not be needed only in the upper bound', () => {
    const optional = estimate({ alwaysReboot: false });
    assert.ok(optional.min < estimate({}).min);
    assert.equal(optional.max, estimate({}).max);
  });

  it('is absent if no node needs an update', () => {
    assert.equal(estimateDuration([], false, new Map()), null);
  });
});
