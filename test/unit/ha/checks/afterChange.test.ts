import assert from 'node:assert/strict';
import type { HaRule } from '../../../../src/contract/model/placement.ts';
import { afterChange } from '../../../../src/ha/checks/afterChange.ts';
import type { NotCurrent } from '../../../../src/ha/checks/finding.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';
import { pictureWith, rule } from '../pictureBuilders.ts';

const strict = (name: string, node: string, ...resources: string[]): HaRule =>
  rule(name, { kind: 'nodeAffinity', strict: true, nodes: [{ name: node, priority: 0 }], resources });

/** What comes of rules on three nodes with one guest each, which have the rules `before` now. */
function outlook(
  rules: readonly HaRule[],
  before: readonly HaRule[] = [],
  notCurrent: NotCurrent | null = null,
) {
  const picture = pictureWith({ rules: before });
  const input = { picture, notCurrent, nowMs: builtAtMs, disarmedLimitMs: 60_000 };
  const { moves, doubt, added, mended } = afterChange(input, { ...picture, rules });
  return {
    moves: moves.map(({ resource: { sid }, to }) => `${sid} ${to}`),
    doubt,
    added: added.map(({ code }) => code),
    mended: mended.map(({ code }) => code),
  };
}

describe('what comes of a change in HA', () => {
  it('are moves, and what is to find fault with once they are over', () => {
    assert.deepEqual(outlook([strict('db', 'pve3', 'vm:101')]), {
      moves: ['vm:101 pve3'],
      doubt: null,
      added: ['single-node-strict'],
      mended: [],
    });
  });

  it('is nothing when all is in place already', () => {
    const apart = rule('a', { affinity: 'negative', resources: ['vm:101', 'vm:102'] });
    assert.deepEqual(outlook([apart]), { moves: [], doubt: null, added: [], mended: [] });
  });

  it('names rules that HA would leave out', () => {
    const resources = ['vm:101', 'vm:102'];
    const rules = [
      rule('a', { affinity: 'negative', resources }),
      rule('t', { affinity: 'positive', resources }),
    ];
    assert.deepEqual(outlook(rules, rules.slice(0, 1)).added, ['rule-infeasible']);
    assert.deepEqual(outlook(rules.slice(0, 1), rules).mended, ['rule-infeasible']);
  });

  it('is not known of a cluster that nobody could read', () => {
    const { moves, doubt } = outlook([strict('db', 'pve3', 'vm:101')], [], 'stale');
    assert.deepEqual([moves, doubt], [[], 'What HA would move is not known: not everything was read.']);
  });
});
