import assert from 'node:assert/strict';
import type { HaRule } from '../../../../src/contract/model/placement.ts';
import type { StaleReason } from '../../../../src/ha/checks/finding.ts';
import { predictChange } from '../../../../src/ha/checks/predictChange.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';
import { rule, snapshotWith } from '../snapshotBuilders.ts';

const strict = (name: string, node: string, ...resources: string[]): HaRule =>
  rule(name, { kind: 'nodeAffinity', strict: true, nodes: [{ name: node, priority: 0 }], resources });

/** Predicts a change from the rules `before` to `rules`, on three nodes with one guest each. */
function moveConditions(
  rules: readonly HaRule[],
  before: readonly HaRule[] = [],
  staleReason: StaleReason | null = null,
) {
  const snapshot = snapshotWith({ rules: before });
  const input = { snapshot, staleReason, nowMs: builtAtMs, disarmedLimitMs: 60_000 };
  const { moves, uncertainty, added, resolved } = predictChange(input, { ...snapshot, rules });
  return {
    moves: moves.map(({ resource: { sid }, to }) => `${sid} ${to}`),
    uncertainty,
    added: added.map(({ code }) => code),
    resolved: resolved.map(({ code }) => code),
  };
}

describe('the prediction of an HA configuration change', () => {
  it('lists the moves and the findings after them', () => {
    assert.deepEqual(moveConditions([strict('db', 'pve3', 'vm:101')]), {
      moves: ['vm:101 pve3'],
      uncertainty: null,
      added: ['single-node-strict'],
      resolved: [],
    });
  });

  it('is empty if the placement already satisfies the change', () => {
    const apart = rule('a', { affinity: 'negative', resources: ['vm:101', 'vm:102'] });
    assert.deepEqual(moveConditions([apart]), { moves: [], uncertainty: null, added: [], resolved: [] });
  });

  it('reports rules that HA would ignore', () => {
    const resources = ['vm:101', 'vm:102'];
    const rules = [
      rule('a', { affinity: 'negative', resources }),
      rule('t', { affinity: 'positive', resources }),
    ];
    assert.deepEqual(moveConditions(rules, rules.slice(0, 1)).added, ['rule-infeasible']);
    assert.deepEqual(moveConditions(rules.slice(0, 1), rules).resolved, ['rule-infeasible']);
  });

  it('is unknown for a cluster with stale data', () => {
    const { moves, uncertainty } = moveConditions([strict('db', 'pve3', 'vm:101')], [], 'stale');
    assert.deepEqual([moves, uncertainty], [[], predictionMessages.changeEffectUnknown()]);
  });
});
