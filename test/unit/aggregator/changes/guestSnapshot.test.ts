import assert from 'node:assert/strict';
import { haMessageFields } from '../../../../src/aggregator/changes/checks/feasibility/haConsequences.ts';
import { preflightMessages } from '../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { snapshotChanges } from '../../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import { type GuestSnapshot, guestSnapshotSchema } from '../../../../src/contract/intent/approvalRequest.ts';
import type { HaConsequence } from '../../../../src/contract/intent/plan.ts';

const resourceRemoved: HaConsequence = {
  subject: 'resource',
  id: 'vm:105',
  effect: 'removed',
  ...haMessageFields(preflightMessages.haResourceRemoved.ranked({ sid: 'vm:105' })),
};

function ruleReduced(remaining: number): HaConsequence {
  return {
    subject: 'rule',
    id: 'web',
    effect: 'changed',
    ...haMessageFields(
      preflightMessages.ruleReduced.ranked({ rule: 'web', remaining, total: remaining + 1 }),
    ),
  };
}

/** Consequences as earlier releases stored them, with the old wording and without a code or parameters. */
const legacyResource: HaConsequence = {
  subject: 'resource',
  id: 'vm:105',
  effect: 'removed',
  message: 'vm:105 leaves HA with the guest.',
};
const legacyRule: HaConsequence = {
  subject: 'rule',
  id: 'web',
  effect: 'changed',
  message: 'Rule web keeps 2 of 3 resources.',
};

function snapshotWith(ha: HaConsequence[]): GuestSnapshot {
  return {
    vmid: 105,
    kind: 'qemu',
    node: 'pve1',
    name: 'web-1',
    identity: null,
    status: 'stopped',
    config: { cores: '2' },
    ha,
    taken_at: 1_000,
  };
}

/** Compares the consequences of a request, after a round trip through JSON, with the current ones. */
function compare(stored: HaConsequence[], current: HaConsequence[]) {
  const requested = guestSnapshotSchema.parse(JSON.parse(JSON.stringify(snapshotWith(stored))));
  return snapshotChanges(requested, snapshotWith(current));
}

function assertChanged(stored: HaConsequence, current: HaConsequence): void {
  assert.deepEqual(compare([stored], [current]), [
    { key: 'HA', requestedValue: stored.message, currentValue: current.message },
  ]);
}

describe('comparison of the HA consequences in an approval request with the current ones', () => {
  it('reports no change for the same consequences in a different order', () => {
    assert.deepEqual(compare([resourceRemoved, ruleReduced(2)], [ruleReduced(2), resourceRemoved]), []);
  });

  it('reports no change when only the wording differs', () => {
    assert.deepEqual(compare([{ ...ruleReduced(2), message: legacyRule.message }], [ruleReduced(2)]), []);
  });

  it('reports a changed effect', () => {
    assertChanged(ruleReduced(2), { ...ruleReduced(2), effect: 'removed', message: 'Current text.' });
  });

  it('reports a changed parameter', () => {
    assertChanged(ruleReduced(2), ruleReduced(3));
  });

  it('reports a changed code', () => {
    const emptyRule = (format: typeof preflightMessages.emptyRuleDeleted): HaConsequence => ({
      subject: 'rule',
      id: 'web',
      effect: 'removed',
      ...haMessageFields(format.ranked({ rule: 'web' })),
    });
    assertChanged(
      emptyRule(preflightMessages.emptyRuleDeleted),
      emptyRule(preflightMessages.emptyRuleMayRemain),
    );
  });

  it('reports a consequence that was added or removed', () => {
    const { message } = resourceRemoved;
    assert.deepEqual(compare([], [resourceRemoved]), [
      { key: 'HA', requestedValue: null, currentValue: message },
    ]);
    assert.deepEqual(compare([resourceRemoved], []), [
      { key: 'HA', requestedValue: message, currentValue: null },
    ]);
  });

  describe('for a request stored by an earlier release', () => {
    it('reports no change although the texts differ and the codes are missing', () => {
      assert.deepEqual(compare([legacyResource, legacyRule], [resourceRemoved, ruleReduced(2)]), []);
    });

    it('reports a changed effect, subject or ID', () => {
      assertChanged(legacyRule, { ...ruleReduced(2), effect: 'removed' });
      assertChanged(legacyRule, { ...ruleReduced(2), subject: 'group' });
      assertChanged(legacyRule, { ...ruleReduced(2), id: 'db' });
    });
  });
});
