import assert from 'node:assert/strict';
import type { HaRule } from '../../../../src/contract/model/placement.ts';
import { checkMessages } from '../../../../src/ha/checks/checkMessages.ts';
import { dataGapMessages } from '../../../../src/ha/checks/dataGapMessages.ts';
import type { Finding, FindingCode, FindingsInput } from '../../../../src/ha/checks/finding.ts';
import { runChecks } from '../../../../src/ha/checks/runChecks.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { buildCluster, buildFencing, buildGroup, builtAtMs } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { guest, rule, service, snapshotWith } from '../snapshotBuilders.ts';

const minuteMs = 60_000;
const ruleLabel = (name: string): string => checkMessages.ruleLabel({ name });

function inputOf(snapshot: Partial<ClusterSnapshot>, over: Partial<FindingsInput> = {}): FindingsInput {
  return {
    snapshot: snapshotWith(snapshot),
    staleReason: null,
    nowMs: builtAtMs,
    stableSinceMs: builtAtMs - 10 * minuteMs,
    disarmedLimitMs: 30 * minuteMs,
    ...over,
  };
}

const find = (snapshot: Partial<ClusterSnapshot>, over: Partial<FindingsInput> = {}): readonly Finding[] =>
  runChecks(inputOf(snapshot, over));
const codes = (found: readonly Finding[]): FindingCode[] => found.map(({ code }) => code);
const only = (found: readonly Finding[]): Finding => {
  const [first, ...others] = found;
  assert.ok(first !== undefined && others.length === 0, JSON.stringify(codes(found)));
  return first;
};
const on = (...nodes: string[]): HaRule['nodes'] => nodes.map((name) => ({ name, priority: 0 }));
const strict = (name: string, nodes: HaRule['nodes'], ...resources: string[]): HaRule =>
  rule(name, { kind: 'nodeAffinity', strict: true, nodes, resources });
const prefer = (name: string, nodes: HaRule['nodes'], ...resources: string[]): HaRule =>
  rule(name, { kind: 'nodeAffinity', strict: false, nodes, resources });
const apart = (name: string, ...resources: string[]): HaRule =>
  rule(name, { affinity: 'negative', resources });
const together = (name: string, ...resources: string[]): HaRule => rule(name, { resources });

describe('HA placement checks', () => {
  it('report nothing for a healthy cluster', () => {
    assert.deepEqual(find({}), []);
    assert.deepEqual(
      find({ rules: [strict('db', on('pve1', 'pve2'), 'vm:101'), apart('a', 'vm:101', 'vm:102')] }),
      [],
    );
  });

  it('report a resource outside its strict nodes, with the rule and the node', () => {
    const found = only(find({ rules: [strict('db', on('pve2', 'pve3'), 'vm:101')] }));
    assert.deepEqual(
      [found.code, found.severity, found.params],
      ['outside-strict-nodes', 'warning', { sid: 'vm:101', node: 'pve1' }],
    );
    assert.equal(
      found.explanation,
      checkMessages.allowsOnly({ rule: ruleLabel('db'), nodes: 'pve2 and pve3' }),
    );
    assert.deepEqual(found.subjects, { sids: ['vm:101'], nodes: ['pve1'], rules: ['db'], groups: [] });
    assert.equal(found.nextStep, checkMessages.checkMigrationStep());
    const stopped = service(101, 'pve1', { state: 'stopped', crmState: 'stopped' });
    assert.deepEqual(find({ rules: [strict('db', on('pve2', 'pve3'), 'vm:101')], resources: [stopped] }), []);
  });

  it('explain whether unavailable nodes or conflicting resources block the move', () => {
    const rules = [strict('db', on('pve2'), 'vm:101', 'vm:104')];
    const { nodes } = snapshotWith();
    const without = nodes.map((node) => (node.name === 'pve2' ? { ...node, online: false } : node));
    const outside = (found: readonly Finding[]) => found.find(({ code }) => code === 'outside-strict-nodes');
    assert.match(
      outside(find({ rules, nodes: without }))?.explanation ?? '',
      messagePattern(checkMessages.allowedNodesUnavailable),
    );
    const blocked = outside(find({ rules: [...rules, apart('a', 'vm:101', 'vm:102')] }));
    assert.match(
      blocked?.explanation ?? '',
      messagePattern(checkMessages.allowedNodesBlocked, { nodes: 'pve2', blockers: 'vm:102' }),
    );
    assert.match(blocked?.nextStep ?? '', messagePattern(checkMessages.allowedNodesBlockedStep));
  });

  it('name the group on clusters that use groups', () => {
    const group = buildGroup('db', { nodes: on('pve2', 'pve3'), restricted: true });
    const found = only(find({ groups: [group], resources: [service(101, 'pve1', { group: 'db' })] }));
    assert.match(
      found.explanation,
      messagePattern(checkMessages.allowsOnly, { rule: checkMessages.groupLabel({ name: 'db' }) }),
    );
    assert.deepEqual(found.subjects.groups, ['db']);
    assert.deepEqual(
      find({
        groups: [{ ...group, restricted: false, nofailback: true }],
        resources: [service(101, 'pve1', { group: 'db' })],
      }),
      [],
    );
  });

  it('report separated resources that share a node, once per rule and node', () => {
    const resources = [service(101, 'pve1'), service(102, 'pve1'), service(103, 'pve3')];
    const guests = [guest(101, 'pve1'), guest(102, 'pve1'), guest(103, 'pve3')];
    const found = only(find({ rules: [apart('a', 'vm:101', 'vm:102', 'vm:103')], resources, guests }));
    assert.deepEqual(
      [found.code, found.title, found.subjects.nodes],
      [
        'negative-affinity-violated',
        checkMessages.separationViolatedTitle({ sids: 'vm:101 and vm:102', node: 'pve1' }),
        ['pve1'],
      ],
    );
    const moving = [service(101, 'pve1', { state: 'migrate', crmState: 'migrate' }), ...resources.slice(1)];
    assert.deepEqual(
      find({ rules: [apart('a', 'vm:101', 'vm:102', 'vm:103')], resources: moving, guests }),
      [],
    );
  });

  it('report colocated resources that run on several nodes', () => {
    const found = only(find({ rules: [together('t', 'vm:101', 'vm:102')] }));
    assert.equal(found.code, 'positive-affinity-violated');
    const placements = [
      checkMessages.resourcesOnNode({ sids: 'vm:101', node: 'pve1' }),
      checkMessages.resourcesOnNode({ sids: 'vm:102', node: 'pve2' }),
    ].join(', ');
    assert.equal(found.explanation, checkMessages.colocationViolated({ placements }));
    const resources = [service(101, 'pve1'), service(102, 'pve1')];
    const guests = [guest(101, 'pve1'), guest(102, 'pve1')];
    assert.deepEqual(find({ rules: [together('t', 'vm:101', 'vm:102')], resources, guests }), []);
  });

  it('explain which other rule prevents HA from colocating them', () => {
    const rules = [
      together('near', 'vm:101', 'vm:102'),
      apart('apart', 'vm:102', 'vm:103'),
      prefer('home', on('pve3'), 'vm:101', 'vm:103'),
    ];
    const resources = [service(101, 'pve1'), service(102, 'pve2'), service(103, 'pve3')];
    const guests = [guest(101, 'pve1'), guest(102, 'pve2'), guest(103, 'pve3')];
    const found = find({ rules, resources, guests }).find(
      ({ code }) => code === 'positive-affinity-violated',
    );
    assert.match(
      found?.explanation ?? '',
      messagePattern(checkMessages.affinityBlocked, { sid: 'vm:101', nodes: 'pve3', blockers: 'vm:103' }),
    );
    assert.match(found?.nextStep ?? '', messagePattern(checkMessages.relaxConflictingRulesStep));
  });

  it('treat a guest whose node differs from its HA record as migrating', () => {
    const rules = [strict('db', on('pve2', 'pve3'), 'vm:101')];
    assert.deepEqual(find({ rules, guests: [guest(101, 'pve2')] }), []);
  });

  it('report no violation of a disabled, rejected or conflicting rule', () => {
    const wrong = strict('db', on('pve2', 'pve3'), 'vm:101');
    assert.deepEqual(find({ rules: [{ ...wrong, disabled: true }] }), []);
    assert.deepEqual(codes(find({ rules: [{ ...wrong, errors: { nodes: ['no'] } }] })), ['rule-rejected']);
    const twice = strict('gpu', on('pve1', 'pve2'), 'vm:101');
    assert.deepEqual(codes(find({ rules: [wrong, twice] })), ['rule-infeasible']);
  });
});

describe('a resource that is not on its best node', () => {
  const rules = [prefer('db', [...on('pve1'), { name: 'pve2', priority: 5 }], 'vm:101')];

  it('is reported once the cluster has been stable for a minute', () => {
    const found = only(find({ rules }));
    assert.deepEqual(
      [found.code, found.severity, found.params],
      ['not-on-best-node', 'warning', { sid: 'vm:101', node: 'pve1', preferred: 'pve2' }],
    );
    assert.deepEqual(find({ rules }, { stableSinceMs: builtAtMs - minuteMs + 1 }), []);
    assert.deepEqual(find({ rules }, { stableSinceMs: null }), []);
  });

  it('is not reported during a move, without failback, or if the better node is unavailable', () => {
    const moving = service(103, 'pve3', { state: 'relocate', crmState: 'relocate' });
    assert.deepEqual(find({ rules, resources: [service(101, 'pve1'), moving] }), []);
    assert.deepEqual(find({ rules, resources: [service(101, 'pve1', { failback: false })] }), []);
    const { nodes } = snapshotWith();
    for (const fields of [{ online: false }, { haState: 'maintenance' }])
      assert.deepEqual(
        find({ rules, nodes: nodes.map((node) => (node.name === 'pve2' ? { ...node, ...fields } : node)) }),
        [],
      );
  });

  it("uses the group's failback setting on clusters with groups", () => {
    const group = buildGroup('db', { nodes: [...on('pve1'), { name: 'pve2', priority: 5 }] });
    const resources = [service(101, 'pve1', { group: 'db', failback: null })];
    assert.deepEqual(codes(find({ groups: [group], resources })), ['not-on-best-node']);
    assert.deepEqual(find({ groups: [{ ...group, nofailback: true }], resources }), []);
    const unreported = find({ groups: [{ ...group, nofailback: null }], resources });
    assert.deepEqual(codes(unreported), ['not-checked']);
    assert.match(
      unreported[0]?.explanation ?? '',
      messagePattern(dataGapMessages.failbackMissing, { count: 1 }),
    );
  });

  it('is only informational if a rule keeps it off that node', () => {
    const found = find({
      rules: [prefer('db', on('pve2'), 'vm:101'), apart('a', 'vm:101', 'vm:102')],
    });
    const hint = found.find(({ code }) => code === 'not-on-best-node');
    assert.deepEqual(
      [hint?.severity, hint?.title],
      ['information', checkMessages.notOnBestNodeTitle({ sid: 'vm:101', node: 'pve1', preferred: 'pve2' })],
    );
    assert.match(hint?.explanation ?? '', messagePattern(checkMessages.bestNodeBlocked));
  });
});

describe('infeasible rules', () => {
  const titles = (rules: readonly HaRule[]): string[] =>
    find({ rules })
      .filter(({ code }) => code === 'rule-infeasible')
      .map(({ title }) => title);
  const three = [{ name: 'pve1', priority: 2 }, ...on('pve2')];

  it('are reported for every Proxmox VE 9 check, with the rules and resources involved', () => {
    assert.deepEqual(
      titles([prefer('a', on('pve1'), 'vm:101'), prefer('b', on('pve1'), 'vm:101', 'vm:102')]),
      [checkMessages.severalNodeRulesTitle({ sids: 'vm:101', rules: 'a and b' })],
    );
    assert.deepEqual(titles([together('a', 'vm:101')]), [checkMessages.tooFewResourcesTitle({ rules: 'a' })]);
    assert.deepEqual(titles([apart('a', 'vm:101', 'vm:102', 'vm:103', 'vm:104')]), [
      checkMessages.moreApartThanNodesTitle({ rules: 'a', count: 4 }),
    ]);
    assert.deepEqual(titles([prefer('p', three, 'vm:101'), together('t', 'vm:101', 'vm:102')]), [
      checkMessages.prioritiesWithResourceRuleTitle({ rules: 't and p' }),
    ]);
    assert.deepEqual(titles([together('t', 'vm:101', 'vm:102'), apart('a', 'vm:101', 'vm:102')]), [
      checkMessages.togetherAndApartTitle({ sids: 'vm:101 and vm:102', rules: 't and a' }),
    ]);
    assert.deepEqual(
      titles([
        prefer('a', on('pve1'), 'vm:101'),
        prefer('b', on('pve1'), 'vm:102'),
        together('t', 'vm:101', 'vm:102'),
      ]),
      [checkMessages.togetherInSeveralNodeRulesTitle({ rules: 't, a and b' })],
    );
    assert.deepEqual(titles([prefer('n', on('pve1'), 'vm:101', 'vm:102'), apart('a', 'vm:101', 'vm:102')]), [
      checkMessages.apartOnTooFewNodesTitle({ rules: 'a and n', sids: 'vm:101 and vm:102' }),
    ]);
  });

  it('are not reported for compatible rules', () => {
    assert.deepEqual(
      titles([
        prefer('n', on('pve1', 'pve2'), 'vm:101', 'vm:102'),
        apart('a', 'vm:101', 'vm:103'),
        together('t', 'vm:101', 'vm:102'),
      ]),
      [],
    );
  });

  it("include Proxmox's own error without a duplicate finding", () => {
    const [found, ...others] = find({
      rules: [{ ...together('a', 'vm:101'), errors: { resources: ['too few resources'] } }],
    });
    assert.match(
      found?.explanation ?? '',
      messagePattern(checkMessages.proxmoxReports, { text: 'too few resources' }),
    );
    assert.deepEqual(others, []);
  });
});

describe('configuration risks', () => {
  it('include strict rules and restricted groups with only one node', () => {
    const found = only(find({ rules: [strict('gpu', on('pve3'), 'vm:103')] }));
    assert.deepEqual(
      [found.code, found.severity, found.title],
      [
        'single-node-strict',
        'information',
        checkMessages.singleNodeTitle({ rule: ruleLabel('gpu'), node: 'pve3' }),
      ],
    );
    const group = buildGroup('gpu', { nodes: on('pve3'), restricted: true });
    const resources = [service(103, 'pve3', { group: 'gpu' })];
    assert.deepEqual(codes(find({ groups: [group], resources })), ['single-node-strict']);
    assert.deepEqual(find({ groups: [{ ...group, restricted: false }], resources }), []);
    assert.deepEqual(find({ groups: [group] }), [], 'a group without members has no effect');
  });

  it('include running guests without HA, if the cluster uses HA', () => {
    const guests = [
      guest(101, 'pve1'),
      guest(200, 'pve2', { haManaged: 'notManaged' }),
      guest(201, 'pve3', { haManaged: 'notManaged', kind: 'lxc' }),
      guest(202, 'pve3', { haManaged: 'notManaged', status: 'stopped' }),
    ];
    const found = only(find({ guests }));
    assert.equal(found.title, checkMessages.unmanagedGuestsTitle({ count: 2 }));
    assert.deepEqual(found.subjects.sids, ['vm:200', 'ct:201']);
    assert.deepEqual(find({ guests, resources: [] }), []);
  });

  it('include two votes without a quorum device', () => {
    const withVotes = (expectedVotes: number | null, state: 'none' | 'connected' | 'unknown') =>
      find({
        cluster: buildCluster('prod', {
          quorum: {
            expectedVotes,
            device: { state, votes: null, algorithm: null, host: null, rawState: null },
          },
        }),
      });
    assert.deepEqual(codes(withVotes(2, 'none')), ['two-votes']);
    assert.deepEqual(codes(withVotes(3, 'none')), []);
    assert.deepEqual(codes(withVotes(2, 'connected')), []);
    assert.deepEqual(codes(withVotes(null, 'none')), ['not-checked']);
    assert.deepEqual(codes(withVotes(2, 'unknown')), ['not-checked']);
  });

  it('include HA that has been disarmed for too long', () => {
    const disarmed = (minutes: number | null, isFound = false) =>
      find({
        cluster: buildCluster('prod', {
          fencing: buildFencing({
            state: 'disarmed',
            sinceMs: minutes === null ? null : builtAtMs - minutes * minuteMs,
            ...(isFound ? { lastArmedMs: null } : {}),
          }),
        }),
      });
    assert.deepEqual(codes(disarmed(29)), []);
    assert.deepEqual(
      [only(disarmed(30)).severity, only(disarmed(30)).title],
      ['error', checkMessages.disarmedTooLongTitle({ minutes: 30 })],
    );
    assert.deepEqual(codes(disarmed(null)), ['not-checked']);
    // HA was already disarmed when monitoring started, possibly for days.
    assert.deepEqual(codes(disarmed(1, true)), ['not-checked']);
    assert.deepEqual(codes(disarmed(30, true)), ['disarmed-too-long']);
  });
});

describe('invalid references', () => {
  it('include unknown nodes in rules and groups', () => {
    const found = only(find({ rules: [prefer('db', on('pve1', 'pve9'), 'vm:101')] }));
    assert.equal(
      found.title,
      checkMessages.unknownNodeTitle({ rule: ruleLabel('db'), nodes: 'pve9', count: 1 }),
    );
    const group = buildGroup('db', { nodes: on('pve8') });
    assert.deepEqual(only(find({ groups: [group] })).subjects.groups, ['db']);
  });

  it('distinguish guests that do not exist from guests without HA', () => {
    const found = find({
      rules: [apart('a', 'vm:101', 'vm:999')],
      guests: [guest(101, 'pve1')],
    });
    assert.deepEqual(codes(found), ['unknown-guest']);
    const outside = find({
      rules: [apart('a', 'vm:101', 'ct:200')],
      guests: [
        guest(101, 'pve1'),
        guest(200, 'pve1', { kind: 'lxc', haManaged: 'notManaged', status: 'stopped' }),
      ],
    });
    assert.deepEqual(codes(outside), ['not-an-ha-resource']);
    assert.deepEqual(codes(find({ resources: [service(101, 'pve1', { state: 'not found', node: null })] })), [
      'unknown-guest',
    ]);
  });

  it('include groups that do not exist', () => {
    const cluster = buildCluster('prod', { sections: { haGroups: { state: 'read' } } });
    const resources = [service(101, 'pve1', { group: 'gone' })];
    assert.deepEqual(codes(find({ cluster, resources })), ['unknown-group']);
    assert.deepEqual(find({ cluster, resources, groups: [buildGroup('gone', { nodes: on('pve1') })] }), []);
  });
});
