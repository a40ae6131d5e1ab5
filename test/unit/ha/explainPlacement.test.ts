import assert from 'node:assert/strict';
import type { GuestLocalResources } from '../../../src/contract/model/guests/guestLocalResources.ts';
import { checkMessages } from '../../../src/ha/checks/checkMessages.ts';
import { missingDataMessages } from '../../../src/ha/checks/missingDataMessages.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { explainPlacement } from '../../../src/ha/prediction/explainPlacement.ts';
import { explanationMessages } from '../../../src/ha/prediction/explanationMessages.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { readinessMessages } from '../../../src/ha/prediction/readinessMessages.ts';
import {
  buildCluster,
  buildFencing,
  buildGroup,
  buildLocalResources,
  buildMaster,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { randomCluster } from './randomClusters.ts';
import { gib, guest, rule, service, snapshotWith } from './snapshotBuilders.ts';

const ruleLabel = (name: string): string => checkMessages.ruleLabel({ name });
const homeRule = ruleLabel('home');
const onPve3 = { guest: 'VM 103 (guest-103)', node: 'pve3' };
const explain = (fields: Partial<ClusterSnapshot> = {}, sid = 'vm:103') =>
  explainPlacement(snapshotWith(fields), sid);
const nodesAs = (name: string, fields: object) =>
  snapshotWith().nodes.map((node) => (node.name === name ? { ...node, ...fields } : node));
const prefer = (priorities: Record<string, number>, fields: object = {}) =>
  rule('home', {
    kind: 'nodeAffinity',
    resources: ['vm:103'],
    nodes: Object.entries(priorities).map(([name, priority]) => ({ name, priority })),
    ...fields,
  });

describe('the placement explanation', () => {
  it('reports equally eligible nodes and the best node for a fresh start', () => {
    const reported = explain({
      resources: [service(101, 'pve1'), service(102, 'pve2'), service(103, 'pve2')],
    });
    assert.equal(
      reported.summary,
      explanationMessages.alreadyRunning({
        guest: 'VM 103 (guest-103)',
        node: 'pve2',
        candidates: 'pve1, pve2 and pve3',
      }),
    );
    assert.deepEqual([reported.movement, reported.moveConditions, reported.bestNode], ['stays', [], 'pve3']);
    assert.deepEqual(
      reported.nodes.map(({ node, verdict, resources, isCurrent }) => [node, verdict, resources, isCurrent]),
      [
        ['pve1', 'candidate', 1, false],
        ['pve2', 'candidate', 2, true],
        ['pve3', 'candidate', 0, false],
      ],
    );
    assert.deepEqual([reported.isExact, reported.missingInputs], [true, []]);
  });

  it('predicts no move that a passed-through device prevents', () => {
    const placed = (localResources: GuestLocalResources | null) =>
      explain({
        rules: [prefer({ pve1: 1 })],
        guests: [guest(101, 'pve1'), guest(102, 'pve2'), guest(103, 'pve3', { localResources })],
      });
    const checker = placed(buildLocalResources({ hostDevices: [{ key: 'hostpci0', mapping: null }] }));
    assert.equal(checker.movement, 'stays');
    const reason = localResourceMessages.passthroughBlocksMigration({ device: 'hostpci0' });
    assert.deepEqual(checker.moveConditions, [predictionMessages.moveBlocked({ node: 'pve1', reason })]);
    const unread = placed(null);
    assert.equal(unread.movement, 'moves');
    assert.match(
      unread.moveConditions.join(),
      messagePattern(explanationMessages.moveMayFail, { reason: localResourceMessages.configNotLoaded() }),
    );
  });

  it('names the rule with its priorities and the lower-ranked nodes', () => {
    const reported = explain({ rules: [prefer({ pve3: 2, pve1: 1 })] });
    assert.equal(reported.summary, explanationMessages.preferredNode({ ...onPve3, rule: homeRule }));
    assert.deepEqual(reported.rules, [
      {
        name: 'home',
        kind: 'rule',
        effect: 'restricts',
        text: explanationMessages.rulePrefers({
          rule: homeRule,
          nodes: [
            explanationMessages.nodeWithPriority({ node: 'pve3', priority: 2 }),
            explanationMessages.nodeWithPriority({ node: 'pve1', priority: 1 }),
          ].join(', '),
        }),
      },
    ]);
    assert.deepEqual(
      reported.nodes.map(({ node, verdict, priority, reason: why }) => [node, verdict, priority, why]),
      [
        [
          'pve1',
          'lessPreferred',
          1,
          explanationMessages.lowerPriority({ rule: homeRule, priority: 1, nodes: 'pve3' }),
        ],
        [
          'pve2',
          'lessPreferred',
          -1,
          explanationMessages.otherNodesPreferred({ rule: homeRule, nodes: 'pve3' }),
        ],
        ['pve3', 'candidate', 2, explanationMessages.eligible()],
      ],
    );
    const strict = explain({ rules: [prefer({ pve3: 0 }, { strict: true })] });
    assert.equal(strict.summary, explanationMessages.onlyAllowedNode({ ...onPve3, rule: homeRule }));
    assert.deepEqual(
      strict.nodes[0]?.reason,
      explanationMessages.ruleAllowsOnly({ rule: homeRule, nodes: 'pve3' }),
    );
  });

  it('excludes the nodes of a negative node affinity rule', () => {
    const reported = explain({
      rules: [prefer({ pve1: 0, pve2: 0 }, { affinity: 'negative', strict: true })],
    });
    assert.equal(
      reported.rules[0]?.text,
      explanationMessages.ruleForbids({ rule: homeRule, nodes: 'pve1, pve2' }),
    );
    assert.equal(reported.missingInputs[0], missingDataMessages.avoidanceUnsupported({ rule: 'home' }));
    assert.deepEqual(
      reported.nodes.map(({ verdict }) => verdict),
      ['excluded', 'excluded', 'candidate'],
    );
  });

  it('explains Proxmox VE 8 groups and their failback setting', () => {
    const group = buildGroup('front', {
      nodes: [
        { name: 'pve1', priority: 2 },
        { name: 'pve3', priority: 1 },
      ],
    });
    const resources = [service(103, 'pve3', { group: 'front' })];
    const moves = explain({ groups: [group], resources });
    assert.deepEqual(
      [moves.movement, moves.moveConditions, moves.failback, moves.bestNode],
      ['moves', [explanationMessages.movesSoon({ node: 'pve1' })], true, 'pve1'],
    );
    const stays = explain({ groups: [{ ...group, nofailback: true }], resources });
    assert.equal(stays.summary, explanationMessages.failbackDisabled({ ...onPve3, candidates: 'pve1' }));
    assert.deepEqual(
      [stays.movement, stays.moveConditions],
      ['later', [explanationMessages.movesOnlyManually()]],
    );
  });

  it("predicts no move if a group's restricted or failback setting is unknown", () => {
    const group = buildGroup('front', {
      nodes: [
        { name: 'pve1', priority: 2 },
        { name: 'pve3', priority: 1 },
      ],
    });
    const resources = [service(103, 'pve3', { group: 'front' })];
    const unreported = explain({ groups: [{ ...group, nofailback: null }], resources });
    assert.deepEqual(
      [unreported.movement, unreported.failback, unreported.isExact, unreported.moveConditions],
      ['unknown', null, false, [predictionMessages.failbackMissing()]],
    );
    assert.doesNotMatch(unreported.summary, messagePattern(explanationMessages.failbackDisabled));
    const limit = explain({ groups: [{ ...group, restricted: null }], resources });
    assert.deepEqual([limit.movement, limit.isExact, limit.bestNode], ['unknown', false, null]);
    assert.match(limit.rules[0]?.text ?? '', messagePattern(explanationMessages.ruleStrictnessMissing));
    assert.match(
      limit.missingInputs.join(),
      messagePattern(missingDataMessages.groupRestrictedMissing, { group: 'front' }),
    );
  });

  it('predicts failback once the preferred node is online or leaves maintenance', () => {
    const rules = [prefer({ pve1: 2, pve3: 1 })];
    const off = explain({ rules, nodes: nodesAs('pve1', { online: false, haState: 'unknown' }) });
    assert.deepEqual(
      [off.movement, off.moveConditions],
      ['later', [explanationMessages.movesWhenOnline({ node: 'pve1' })]],
    );
    assert.equal(off.nodes[0]?.reason, explanationMessages.nodeOffline());
    const maintained = explain({ rules, nodes: nodesAs('pve1', { haState: 'maintenance' }) });
    assert.deepEqual(maintained.moveConditions, [
      explanationMessages.movesAfterMaintenance({ node: 'pve1' }),
    ]);
    assert.equal(maintained.nodes[0]?.reason, explanationMessages.nodeInMaintenance());
  });

  it('names the resources that it is kept together with and apart from', () => {
    const resources = [
      service(101, 'pve1'),
      service(102, 'pve2'),
      service(103, 'pve2'),
      service(104, 'pve3'),
    ];
    const reported = explain({
      resources,
      rules: [
        rule('near', { affinity: 'positive', resources: ['vm:102', 'vm:103'] }),
        rule('far', { affinity: 'negative', resources: ['vm:103', 'vm:104'] }),
      ],
    });
    assert.equal(
      reported.summary,
      explanationMessages.keptTogether({
        guest: 'VM 103 (guest-103)',
        node: 'pve2',
        others: 'VM 102 (guest-102)',
      }),
    );
    assert.deepEqual(
      reported.nodes.map(({ verdict, reason: why }) => [verdict, why]),
      [
        [
          'lessPreferred',
          explanationMessages.colocatedElsewhere({ others: 'VM 102 (guest-102)', node: 'pve2' }),
        ],
        ['candidate', explanationMessages.eligible()],
        [
          'excluded',
          explanationMessages.excludedBySeparation({ others: 'VM 104', count: 1, rule: ruleLabel('far') }),
        ],
      ],
    );
    const partner = explain({
      resources,
      rules: [
        rule('near', { affinity: 'positive', resources: ['vm:102', 'vm:103'] }),
        rule('gpu', {
          kind: 'nodeAffinity',
          strict: true,
          resources: ['vm:102'],
          nodes: [{ name: 'pve2', priority: 0 }],
        }),
      ],
    });
    assert.equal(
      partner.rules[1]?.text,
      `${explanationMessages.ruleAllowsOnly({ rule: ruleLabel('gpu'), nodes: 'pve2' })} ${explanationMessages.ruleInherited({ guest: 'VM 103 (guest-103)', others: 'VM 102 (guest-102)' })}`,
    );
  });

  it('lists the rules that HA ignores, with the reason', () => {
    const reported = explain({
      rules: [
        prefer({ pve1: 0 }, { disabled: true, strict: true }),
        rule('one', { affinity: 'negative', resources: ['vm:103'] }),
        rule('told', { resources: ['vm:103', 'vm:101'], errors: { resources: ['too many'] } }),
        rule('new', { kind: 'unknown', resources: ['vm:103'] }),
        rule('switch', { resources: ['vm:103', 'vm:101'], disabled: null }),
      ],
    });
    assert.deepEqual(
      reported.rules.map(({ name, effect, text }) => [name, effect, text]),
      [
        ['home', 'ignored', explanationMessages.ruleDisabled()],
        ['one', 'ignored', explanationMessages.ruleInfeasible()],
        ['told', 'ignored', explanationMessages.ruleRejected({ errors: 'too many' })],
        ['new', 'unknown', missingDataMessages.ruleTypeUnsupported({ rule: 'new' })],
        ['switch', 'unknown', missingDataMessages.ruleDisabledMissing({ rule: 'switch' })],
      ],
    );
  });

  it('explains resources that are stopped, in error, moving or without a node', () => {
    const state = (crmState: string, fields: object = {}) =>
      explain({ resources: [service(103, 'pve3', { crmState, ...fields })] });
    assert.match(state('stopped').summary, messagePattern(explanationMessages.stopped, onPve3));
    const outlookOf = (requestState: string) => state('stopped', { requestState }).moveConditions.join();
    assert.match(outlookOf('stopped'), messagePattern(explanationMessages.stoppedOutlook));
    assert.match(outlookOf('disabled'), messagePattern(explanationMessages.disabledOutlook));
    assert.match(outlookOf('started'), messagePattern(explanationMessages.startingOutlook));
    assert.match(
      state('', { crmState: null, requestState: 'ignored' }).summary,
      messagePattern(explanationMessages.ignored),
    );
    assert.match(state('error').summary, messagePattern(explanationMessages.inError, onPve3));
    assert.match(state('freeze').summary, messagePattern(explanationMessages.frozen, onPve3));
    assert.deepEqual(
      [state('migrate').summary, state('migrate').movement],
      [explanationMessages.migratingToUnknownNode(onPve3), 'moves'],
    );
    const stuck = explain({
      resources: [service(103, 'pve3', { crmState: 'recovery' })],
      rules: [prefer({ pve3: 0 }, { strict: true })],
      nodes: nodesAs('pve3', { online: false, haState: 'unknown' }),
    });
    assert.deepEqual(
      [stuck.summary, stuck.bestNode, stuck.movement],
      [
        explanationMessages.noEligibleNode({
          guest: 'VM 103 (guest-103)',
          reason: predictionMessages.ruleAllowsOnly({ rule: 'home', nodes: 'pve3' }),
        }),
        null,
        'later',
      ],
    );
  });

  it('explains fencing and recovery after a node failure', () => {
    const lost = (crmState: string) => {
      const { summary: answer, movement } = explain({
        resources: [service(101, 'pve1'), service(103, 'pve3', { crmState })],
        nodes: nodesAs('pve3', { online: false, haState: 'fence' }),
      });
      return [answer, movement];
    };
    assert.deepEqual(lost('fence'), [explanationMessages.awaitingFence(onPve3), 'later']);
    assert.deepEqual(lost('recovery'), [explanationMessages.recovering(onPve3), 'moves']);
  });

  it('names the rule that is about to move a resource', () => {
    const strict = explain({ rules: [prefer({ pve1: 0 }, { strict: true })] });
    assert.deepEqual(
      [strict.summary, strict.moveConditions],
      [
        explanationMessages.nodeNotAllowed({ ...onPve3, rule: homeRule }),
        [explanationMessages.movesSoon({ node: 'pve1' })],
      ],
    );
    const apart = explain({
      resources: [service(101, 'pve1'), service(102, 'pve3'), service(103, 'pve3')],
      rules: [rule('far', { affinity: 'negative', resources: ['vm:102', 'vm:103'] })],
    });
    assert.equal(apart.summary, explanationMessages.violatesSeparation(onPve3));
  });

  it('does not count a node as eligible if its online or HA state is unknown', () => {
    const pve1 = (fields: object) => explain({ nodes: nodesAs('pve1', fields) }).nodes[0]?.reason;
    assert.deepEqual(
      [pve1({}), pve1({ online: null }), pve1({ haState: 'unknown' })],
      [
        explanationMessages.eligible(),
        explanationMessages.onlineStateMissing(),
        explanationMessages.nodeInHaState({ state: 'unknown' }),
      ],
    );
  });

  it('predicts no move without quorum or while HA is disarmed', () => {
    const rules = [prefer({ pve1: 1 })];
    const lost = explain({ rules, cluster: buildCluster('prod', { quorum: { state: 'notQuorate' } }) });
    assert.deepEqual([lost.movement, lost.moveConditions], ['stays', [readinessMessages.noQuorumToMove()]]);
    const disarmed = explain({
      rules,
      cluster: buildCluster('prod', { fencing: buildFencing({ state: 'disarmed' }) }),
    });
    assert.deepEqual([disarmed.movement], ['stays']);
    assert.match(disarmed.moveConditions.join(), messagePattern(explanationMessages.disarmedOutlook));
  });

  it('selects the best node by static load', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'static' }) });
    const reported = explain({
      cluster,
      guests: [
        guest(101, 'pve1', { maxMemoryBytes: 8 * gib }),
        guest(102, 'pve2', { maxMemoryBytes: 12 * gib }),
        guest(103, 'pve3'),
      ],
    });
    assert.deepEqual([reported.bestNode, reported.isExact], ['pve3', true]);
    assert.deepEqual(
      reported.nodes.map(({ node, resources }) => [node, resources]),
      [
        ['pve1', 1],
        ['pve2', 1],
        ['pve3', 1],
      ],
    );
  });

  it('selects no best node if the load data is incomplete', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'dynamic' }) });
    const reported = explain({ cluster });
    assert.deepEqual([reported.bestNode, reported.isExact, reported.scheduler], [null, false, 'dynamic']);
    assert.match(
      reported.missingInputs.join(' '),
      messagePattern(explanationMessages.bestNodeUnknown, { nodes: 'pve1, pve2, pve3' }),
    );
    assert.equal(explain({ cluster, rules: [prefer({ pve3: 1 })] }).bestNode, 'pve3');
  });

  it('reports an unknown movement if an input is missing', () => {
    const cases: [string, Partial<ClusterSnapshot>, string][] = [
      ['priority', { rules: [prefer({ pve3: Number.NaN })] }, 'vm:103'],
      ['negative priority', { rules: [prefer({ pve3: -3 })] }, 'vm:103'],
      ['unknown node', { rules: [prefer({ pve9: 1 })] }, 'vm:103'],
      ['state', { resources: [service(103, 'pve3', { crmState: null })] }, 'vm:103'],
      ['word', { resources: [service(103, 'pve3', { crmState: 'dancing' })] }, 'vm:103'],
      ['node', { resources: [service(103, 'pve3', { node: null })] }, 'vm:103'],
      ['wanted', { resources: [service(103, 'pve3', { requestState: null })] }, 'vm:103'],
      ['quorum', { cluster: buildCluster('prod', { quorum: { state: 'unknown' } }) }, 'vm:103'],
      ['stale', { cluster: buildCluster('prod', { freshness: { consecutiveFailures: 1 } }) }, 'vm:103'],
      [
        'rules that failed',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'failed' } } }) },
        'vm:103',
      ],
      [
        'rules never read',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'notLoaded', readAtMs: null } } }) },
        'vm:103',
      ],
      ['no such resource', {}, 'vm:999'],
      ['name of every object', {}, 'constructor'],
      ['nothing', { nodes: [], resources: [], rules: [], guests: [] }, 'vm:103'],
    ];
    for (const [name, fields, sid] of cases) {
      const reported = explain(fields, sid);
      assert.equal(reported.movement, 'unknown', name);
      const {
        movesSoon,
        movesSoonToCandidate: movesSoonToOneOf,
        movesWhenOnline,
        movesAfterMaintenance,
      } = explanationMessages;
      for (const { source } of [
        messagePattern(movesSoon),
        messagePattern(movesSoonToOneOf),
        messagePattern(movesWhenOnline),
        messagePattern(movesAfterMaintenance),
      ])
        assert.doesNotMatch(reported.moveConditions.join(), new RegExp(source), name);
      assert.notEqual(reported.summary, '', name);
    }
  });
});

describe('the placement explanation compared with the engine', () => {
  const seeds = (count: number) =>
    (['basic', 'static'] as const).flatMap((scheduler) =>
      Array.from({ length: count }, (_, index) => ({ scheduler, seed: index + 1 })),
    );
  for (const { scheduler, seed } of seeds(60))
    it(`predicts failback in cluster ${seed} with the ${scheduler} scheduler`, () => {
      const { nodes, sids, play, snapshot, pick } = randomCluster(seed, { priorities: true, scheduler });
      const start = nodes.map((name) => `power ${name} on`);
      const lost = nodes[1 + pick(nodes.length - 1)] ?? '';
      const whole = snapshot(play([start]));
      for (const { sid } of whole.resources) {
        const reported = explainPlacement(whole, sid);
        assert.notEqual(
          reported.movement,
          'moves',
          `${sid} is at rest: ${reported.moveConditions.join(' ')}`,
        );
      }
      const death = [start, [], [], [`power ${lost} off`]];
      const without = play(death);
      const back = play([...death, ...Array.from({ length: 12 }, () => []), [`power ${lost} on`]]);
      const waiting = new Set(sids.filter((sid) => (without.get(sid) ?? null) === null));
      const reported = snapshot(without);
      const dead: ClusterSnapshot = {
        ...reported,
        nodes: reported.nodes.map((node) =>
          node.name === lost ? { ...node, online: false, haState: 'unknown' } : node,
        ),
        resources: reported.resources.map((resource) =>
          waiting.has(resource.sid) ? { ...resource, node: lost, crmState: 'recovery' } : resource,
        ),
      };
      for (const sid of sids.filter((candidate) => !waiting.has(candidate))) {
        const { moveConditions, summary: answer } = explainPlacement(dead, sid);
        const goesBack = moveConditions.includes(explanationMessages.movesWhenOnline({ node: lost }));
        assert.equal(
          goesBack ? lost : without.get(sid),
          back.get(sid),
          `${sid}: ${answer} ${moveConditions.join(' ')}`,
        );
      }
    });

  for (const { scheduler, seed } of seeds(40))
    it(`predicts the return after maintenance in cluster ${seed} with the ${scheduler} scheduler`, () => {
      const { nodes, sids, play, snapshot, pick } = randomCluster(seed, { priorities: true, scheduler });
      const start = nodes.map((name) => `power ${name} on`);
      const node = nodes[pick(nodes.length)] ?? '';
      const before = play([start]);
      const drain = [start, [], [], [`crm ${node} enable-node-maintenance`]];
      const drained = play(drain);
      const back = play([...drain, [], [], [], [], [`crm ${node} disable-node-maintenance`]]);
      const reported = snapshot(drained);
      const maintained: ClusterSnapshot = {
        ...reported,
        nodes: reported.nodes.map((member) =>
          member.name === node ? { ...member, haState: 'maintenance' } : member,
        ),
        resources: reported.resources.map((resource) => ({
          ...resource,
          maintenanceNode: before.get(resource.sid) === node ? node : null,
        })),
      };
      for (const sid of sids) {
        const { moveConditions, summary: answer } = explainPlacement(maintained, sid);
        const comesBack = moveConditions.includes(explanationMessages.movesAfterMaintenance({ node }));
        assert.equal(
          comesBack ? node : drained.get(sid),
          back.get(sid),
          `${sid}: ${answer} ${moveConditions.join(' ')}`,
        );
      }
    });
});
