import assert from 'node:assert/strict';
import type { GuestLocalResources } from '../../../src/contract/model/guests/guestLocalResources.ts';
import { checkMessages } from '../../../src/ha/checks/checkMessages.ts';
import { dataGapMessages } from '../../../src/ha/checks/dataGapMessages.ts';
import { missingDataMessages } from '../../../src/ha/checks/missingDataMessages.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { failoverStepMessages } from '../../../src/ha/prediction/failoverStepMessages.ts';
import { maintenanceReadiness } from '../../../src/ha/prediction/maintenance.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { readinessMessages } from '../../../src/ha/prediction/readinessMessages.ts';
import {
  buildCluster,
  buildFencing,
  buildLocalResources,
  buildLrm,
  buildNode,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { randomCluster } from './randomClusters.ts';
import { gib, guest, rule, service, snapshotWith } from './snapshotBuilders.ts';

const five = (fields: Partial<ClusterSnapshot> = {}): ClusterSnapshot =>
  snapshotWith({
    cluster: buildCluster('prod', { quorum: { votes: 5, neededVotes: 3 } }),
    nodes: ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'].map((name) =>
      buildNode(name, {
        haState: 'online',
        votes: 1,
        cpuRatio: 0.25,
        maxCpu: 16,
        memoryBytes: 8 * gib,
        maxMemoryBytes: 16 * gib,
      }),
    ),
    ...fields,
  });

describe('maintenance readiness', () => {
  it('predicts the moves, the load of the targets and the remaining votes', () => {
    const reported = maintenanceReadiness(
      five({
        guests: [guest(101, 'pve1'), guest(102, 'pve2'), guest(103, 'pve3', { cpuRatio: 0.5, maxCpu: 4 })],
      }),
      'pve3',
    );
    assert.deepEqual([reported.verdict, reported.reasons, reported.missingInputs], ['ready', [], []]);
    assert.equal(reported.isExact, true);
    assert.deepEqual(
      reported.resources.map(({ sid, outcome, to, reason: why }) => [sid, outcome, to, why]),
      [['vm:103', 'moves', 'pve4', readinessMessages.liveMigration()]],
    );
    assert.deepEqual(reported.quorum, {
      votesBefore: 5,
      votesAfter: 4,
      neededVotes: 3,
      marginAfter: 1,
      remainsQuorate: true,
    });
    const target = reported.targets.find(({ node }) => node === 'pve4');
    assert.deepEqual(target, {
      node: 'pve4',
      incomingCount: 1,
      beforeBytes: 8 * gib,
      afterBytes: 12 * gib,
      maxBytes: 16 * gib,
      cpuBefore: 0.25,
      cpuAfter: 0.375,
    });
    assert.equal(reported.drain.state, 'inUse');
  });

  it('assumes that the node with the most votes fails next', () => {
    const { nodes, cluster } = five();
    const reported = maintenanceReadiness(
      five({
        nodes: nodes.map((node) => (node.name === 'pve1' ? { ...node, votes: 3 } : node)),
        cluster: { ...cluster, quorum: { ...cluster.quorum, votes: 7, neededVotes: 4 } },
      }),
      'pve3',
    );
    assert.deepEqual([reported.quorum.votesAfter, reported.quorum.marginAfter], [6, 0]);
  });

  it('reports that containers are restarted to migrate', () => {
    const reported = maintenanceReadiness(
      five({
        resources: [service(103, 'pve3', { kind: 'ct' })],
        guests: [guest(103, 'pve3', { kind: 'lxc' })],
      }),
      'pve3',
    );
    assert.equal(reported.resources[0]?.reason, readinessMessages.restartMigration());
  });

  it('is blocked by a local disk or device that prevents a migration', () => {
    const checker = (
      localResources: Partial<GuestLocalResources> | null,
      fields: Partial<ClusterSnapshot> = {},
    ) =>
      maintenanceReadiness(
        five({
          guests: [
            guest(101, 'pve1'),
            guest(102, 'pve2'),
            guest(103, 'pve3', {
              localResources: localResources === null ? null : buildLocalResources(localResources),
            }),
          ],
          ...fields,
        }),
        'pve3',
      );
    const passed = { hostDevices: [{ key: 'hostpci0', mapping: null }] };
    const blocked = checker(passed);
    assert.equal(blocked.verdict, 'blocked');
    const reason = predictionMessages.moveBlocked({
      node: 'pve4',
      reason: localResourceMessages.passthroughBlocksMigration({ device: 'hostpci0' }),
    });
    assert.equal(
      blocked.reasons[0],
      readinessMessages.resourceCannotMove({ guest: 'VM 103 (guest-103)', reason }),
    );
    assert.equal(blocked.resources[0]?.outcome, 'stuck');
    const draining = checker(passed, {
      nodes: five().nodes.map((node) => (node.name === 'pve3' ? { ...node, haState: 'maintenance' } : node)),
    });
    assert.deepEqual([draining.drain.remainingCount, draining.drain.stuckCount], [1, 1]);
    const unread = checker(null);
    assert.deepEqual(
      [unread.verdict, unread.isExact, unread.resources[0]?.outcome],
      ['unknown', false, 'unknown'],
    );
    assert.match(
      unread.missingInputs.join(),
      messagePattern(predictionMessages.configsNotLoaded, { count: 1 }),
    );
  });

  it('is blocked on a standalone node', () => {
    const alone = {
      cluster: buildCluster('edge', { mode: 'standalone', quorum: { state: 'standalone', votes: null } }),
      nodes: [buildNode('pve3', { haState: null, lrm: null })],
      resources: [],
      guests: [guest(200, 'pve3', { haManaged: 'notManaged' })],
    };
    const { verdict: answer, reasons, missingInputs, drain } = maintenanceReadiness(five(alone), 'pve3');
    assert.deepEqual([answer, missingInputs, drain.state], ['blocked', [], 'inUse']);
    assert.equal(reasons[0], readinessMessages.standalone({ node: 'pve3' }));
  });

  it('names the rule or group that keeps a resource on the node', () => {
    const only = { kind: 'nodeAffinity' as const, strict: true, resources: ['vm:103'] };
    const cases: [Partial<ClusterSnapshot>, string][] = [
      [
        { rules: [rule('gpu', { ...only, nodes: [{ name: 'pve3', priority: 0 }] })] },
        predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'pve3' }),
      ],
      [
        {
          rules: [
            rule('far', {
              ...only,
              affinity: 'negative' as const,
              nodes: ['pve1', 'pve2', 'pve4', 'pve5'].map((name) => ({ name, priority: 0 })),
            }),
          ],
        },
        predictionMessages.ruleForbids({ rule: 'far', nodes: 'pve1, pve2, pve4, pve5' }),
      ],
      [
        {
          resources: [service(103, 'pve3', { group: 'dongle' })],
          groups: [
            {
              id: 'group:prod/dongle',
              cluster: 'prod',
              name: 'dongle',
              nodes: [{ name: 'pve3', priority: 0 }],
              restricted: true,
              nofailback: false,
              comment: null,
              digest: null,
            },
          ],
        },
        predictionMessages.groupAllowsOnly({ group: 'dongle', nodes: 'pve3' }),
      ],
    ];
    for (const [fields, why] of cases) {
      const reported = maintenanceReadiness(five(fields), 'pve3');
      assert.deepEqual(
        [reported.verdict, reported.reasons],
        ['blocked', [readinessMessages.resourceCannotMove({ guest: 'VM 103 (guest-103)', reason: why })]],
      );
      assert.deepEqual(
        reported.resources.map(({ outcome }) => outcome),
        ['stuck'],
      );
    }
  });

  it('lists the guests that will stop, each with its reason', () => {
    const reported = maintenanceReadiness(
      five({
        resources: [
          service(103, 'pve3', { crmState: 'error', state: 'error' }),
          service(104, 'pve3', { crmState: 'stopped', state: 'stopped', requestState: 'stopped' }),
          service(105, 'pve3', { crmState: null, state: 'ignored', requestState: 'ignored' }),
          service(106, 'pve3', { crmState: 'freeze', state: 'freeze' }),
        ],
        guests: [
          guest(106, 'pve3'),
          guest(105, 'pve3'),
          guest(103, 'pve3'),
          guest(104, 'pve3', { status: 'stopped' }),
          guest(200, 'pve3', { haManaged: 'notManaged' }),
          guest(201, 'pve3', { haManaged: 'notManaged', status: 'stopped' }),
          guest(202, 'pve3', { haManaged: 'notManaged', template: true }),
          guest(203, 'pve1', { haManaged: 'notManaged' }),
        ],
      }),
      'pve3',
    );
    assert.equal(reported.verdict, 'attention');
    assert.deepEqual(reported.remainingGuests, [
      { sid: 'vm:103', name: 'guest-103', reason: readinessMessages.inError() },
      { sid: 'vm:105', name: 'guest-105', reason: readinessMessages.ignored() },
      { sid: 'vm:106', name: 'guest-106', reason: readinessMessages.frozen() },
      { sid: 'vm:200', name: 'guest-200', reason: readinessMessages.notManaged() },
    ]);
    assert.deepEqual(reported.reasons, [readinessMessages.guestsWillStop({ count: 4, node: 'pve3' })]);
    assert.deepEqual([reported.resources, reported.missingInputs], [[], []]);
  });

  it('is blocked if quorum would be lost, and warns if no votes are left to spare', () => {
    const three = maintenanceReadiness(snapshotWith(), 'pve3');
    assert.deepEqual(
      [three.verdict, three.reasons],
      ['attention', [readinessMessages.noSpareVotes({ node: 'pve3' })]],
    );
    const two = snapshotWith();
    const reported = maintenanceReadiness(
      {
        ...two,
        nodes: two.nodes.slice(0, 2),
        resources: [],
        guests: [],
        cluster: buildCluster('prod', { quorum: { votes: 2, neededVotes: 2 } }),
      },
      'pve2',
    );
    assert.equal(reported.verdict, 'blocked');
    assert.match(
      reported.reasons[0] ?? '',
      messagePattern(readinessMessages.losesQuorum, { votes: 1, needed: 2 }),
    );
  });

  it('predicts no moves without quorum, while HA is disarmed, or from an offline node', () => {
    const gone = five().nodes.map((node) => (node.name === 'pve3' ? { ...node, online: false } : node));
    const cases: [Partial<ClusterSnapshot>, RegExp][] = [
      [
        { cluster: buildCluster('prod', { quorum: { state: 'notQuorate' } }) },
        messagePattern(readinessMessages.noQuorumToMove),
      ],
      [
        { cluster: buildCluster('prod', { fencing: buildFencing({ state: 'disarmed' }) }) },
        messagePattern(readinessMessages.disarmed),
      ],
      [{ nodes: gone }, messagePattern(readinessMessages.nodeOffline, { node: 'pve3' })],
    ];
    for (const [fields, why] of cases) {
      const reported = maintenanceReadiness(five(fields), 'pve3');
      assert.equal(reported.verdict, 'blocked', why.source);
      assert.deepEqual(
        reported.resources.map(({ sid, outcome }) => [sid, outcome]),
        [['vm:103', 'waits']],
      );
      assert.match(reported.reasons.join(' '), why);
    }
  });

  it('warns about insufficient memory and about the HA master', () => {
    const full = five().nodes.map((node) => ({ ...node, memoryBytes: 15 * gib }));
    const reported = maintenanceReadiness(
      five({ nodes: full, resources: [service(101, 'pve1')], guests: [guest(101, 'pve1')] }),
      'pve1',
    );
    assert.equal(reported.verdict, 'attention');
    assert.deepEqual(reported.reasons, [
      failoverStepMessages.insufficientMemory({ node: 'pve2' }),
      readinessMessages.isMaster({ node: 'pve1' }),
    ]);
  });

  it('warns about a locked guest, and is blocked while HA is disarmed', () => {
    const locked = maintenanceReadiness(five({ guests: [guest(103, 'pve3', { lock: 'backup' })] }), 'pve3');
    assert.deepEqual(
      [locked.verdict, locked.reasons],
      ['attention', [readinessMessages.guestLocked({ guest: 'VM 103 (guest-103)', lock: 'backup' })]],
    );
    const moving = five({
      guests: [guest(103, 'pve3', { lock: 'migrate' })],
      resources: [service(103, 'pve3', { crmState: 'migrate', target: 'pve1' })],
    });
    assert.deepEqual(maintenanceReadiness(moving, 'pve3').reasons, [], 'its own move holds that lock');
    const empty = maintenanceReadiness(
      five({
        resources: [],
        cluster: buildCluster('prod', {
          quorum: { votes: 5, neededVotes: 3 },
          fencing: buildFencing({ state: 'disarmed' }),
        }),
      }),
      'pve3',
    );
    assert.equal(empty.verdict, 'blocked');
    assert.match(empty.reasons.join(), messagePattern(readinessMessages.disarmed));
  });

  it('is never ready if an input is missing', () => {
    const home = { kind: 'nodeAffinity' as const, resources: ['vm:103'] };
    const section = dataGapMessages.haRulesSection();
    const homeRule = checkMessages.ruleLabel({ name: 'home' });
    const cases: [string, Partial<ClusterSnapshot>, RegExp][] = [
      [
        'votes',
        { nodes: five().nodes.map((node) => ({ ...node, votes: null })) },
        messagePattern(missingDataMessages.votesIncomplete),
      ],
      [
        'state',
        { resources: [service(103, 'pve3', { crmState: null })] },
        messagePattern(missingDataMessages.resourceStateMissing, { count: 1 }),
      ],
      [
        'wanted',
        { resources: [service(103, 'pve3', { requestState: null })] },
        messagePattern(missingDataMessages.requestStateMissing, { count: 1 }),
      ],
      [
        'arming',
        { cluster: buildCluster('prod', { fencing: buildFencing({ state: 'unknown' }) }) },
        messagePattern(missingDataMessages.armStateMissingForRecovery),
      ],
      [
        'rules',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'failed' } } }) },
        messagePattern(dataGapMessages.sectionFailed, { section }),
      ],
      [
        'rules never read',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'notLoaded', readAtMs: null } } }) },
        messagePattern(dataGapMessages.sectionNotLoaded, { section }),
      ],
      [
        'age',
        { cluster: buildCluster('prod', { freshness: { consecutiveFailures: 1 } }) },
        messagePattern(dataGapMessages.stale),
      ],
      [
        'priority',
        { rules: [rule('home', { ...home, nodes: [{ name: 'pve3', priority: null }] })] },
        messagePattern(missingDataMessages.invalidPriority, { node: 'pve3' }),
      ],
      [
        'switch',
        { rules: [rule('home', { ...home, nodes: [], disabled: null })] },
        messagePattern(missingDataMessages.ruleDisabledMissing, { rule: 'home' }),
      ],
      [
        'fraction',
        { rules: [rule('home', { ...home, nodes: [{ name: 'pve3', priority: 1.5 }] })] },
        messagePattern(missingDataMessages.invalidPriority, { node: 'pve3' }),
      ],
      [
        'unknown node',
        { rules: [rule('home', { ...home, nodes: [{ name: 'pve9', priority: 1 }] })] },
        messagePattern(missingDataMessages.ruleListsUnknownNode, { rule: homeRule, node: 'pve9' }),
      ],
      [
        'membership',
        { cluster: buildCluster('prod', { quorum: { state: 'unknown' } }) },
        messagePattern(missingDataMessages.votesIncomplete),
      ],
      [
        'management',
        { guests: [guest(300, 'pve3', { haManaged: 'unknown' })] },
        messagePattern(missingDataMessages.haMembershipMissing),
      ],
    ];
    for (const [name, fields, expected] of cases) {
      const reported = maintenanceReadiness(five(fields), 'pve3');
      assert.equal(reported.verdict, 'unknown', `${name}: ${reported.verdict} ${reported.reasons.join(' ')}`);
      assert.match(reported.missingInputs.join(' '), expected, name);
    }
    assert.equal(maintenanceReadiness(five(), 'pve9').verdict, 'unknown');
    assert.equal(maintenanceReadiness(five({ nodes: [], resources: [] }), 'pve3').verdict, 'unknown');
  });

  it('is ready but not exact with the dynamic scheduler', () => {
    const cluster = five().cluster;
    const reported = maintenanceReadiness(
      five({ cluster: { ...cluster, master: { ...cluster.master, scheduler: 'dynamic' } } }),
      'pve3',
    );
    assert.deepEqual([reported.verdict, reported.isExact], ['ready', false]);
    assert.match(reported.missingInputs.join(), messagePattern(missingDataMessages.dynamicLoadApproximated));
  });
});

describe('drain progress', () => {
  const maintained = (fields: object) =>
    five().nodes.map((node) =>
      node.name === 'pve3'
        ? { ...node, haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }), ...fields }
        : node,
    );
  const progress = (fields: Partial<ClusterSnapshot>, node: object = {}) =>
    maintenanceReadiness(five({ nodes: maintained(node), ...fields }), 'pve3').drain;

  it('counts the remaining, migrating and stuck resources', () => {
    const drain = progress({
      resources: [
        service(101, 'pve3', { crmState: 'migrate' }),
        service(102, 'pve3'),
        service(103, 'pve3'),
        service(104, 'pve3', { crmState: 'stopped', requestState: 'stopped' }),
      ],
      rules: [
        rule('gpu', {
          kind: 'nodeAffinity',
          strict: true,
          nodes: [{ name: 'pve3', priority: 0 }],
          resources: ['vm:103'],
        }),
      ],
    });
    assert.deepEqual(
      [drain.state, drain.remainingCount, drain.migratingCount, drain.stuckCount],
      ['draining', 3, 1, 1],
    );
  });

  it('counts moved resources only while the manager status is current', () => {
    const resources = [
      service(101, 'pve1', { maintenanceNode: 'pve3' }),
      service(102, 'pve2', { maintenanceNode: 'pve1' }),
      service(103, 'pve3', { maintenanceNode: 'pve3' }),
    ];
    const read = (managerStatus: object) =>
      progress({ resources, cluster: buildCluster('prod', { sections: { managerStatus } }) }).movedCount;
    assert.equal(read({}), 1);
    assert.equal(read({ readAtMs: 1 }), null);
    assert.equal(read({ state: 'failed' }), null);
    assert.equal(read({ state: 'notLoaded', readAtMs: null }), null);
  });

  it('distinguishes drained, powered off and lost', () => {
    const busy = { resources: [service(103, 'pve3')] };
    const empty = { resources: [service(101, 'pve1')] };
    assert.equal(progress(empty).state, 'drained');
    assert.equal(progress(empty, { online: false }).state, 'poweredOff');
    assert.equal(progress(busy, { online: false }).state, 'failed');
    assert.equal(progress(busy, { online: null }).state, 'unknown');
    assert.equal(progress({ resources: [service(103, 'pve3', { crmState: null })] }).state, 'unknown');
    assert.equal(progress(busy, { haState: null, lrm: null }).state, 'unknown');
    assert.equal(progress(busy, { haState: 'online', lrm: buildLrm() }).state, 'inUse');
  });
});

describe('maintenance readiness compared with the engine', () => {
  const cases = (['basic', 'static'] as const).flatMap((scheduler) =>
    Array.from({ length: 60 }, (_, index) => ({ scheduler, seed: index + 1 })),
  );
  for (const { scheduler, seed } of cases)
    it(`predicts every target in cluster ${seed} with the ${scheduler} scheduler`, () => {
      const { nodes, sids, play, snapshot, pick } = randomCluster(seed, { priorities: true, scheduler });
      const start = nodes.map((name) => `power ${name} on`);
      const before = play([start]);
      const node = nodes[pick(nodes.length)] ?? '';
      const after = play([start, [], [], [`crm ${node} enable-node-maintenance`]]);
      const reported = maintenanceReadiness(snapshot(before), node);
      assert.equal(reported.isExact, true, reported.missingInputs.join());
      const outcomes = new Map(reported.resources.map(({ sid, to }) => [sid, to]));
      for (const sid of sids)
        assert.equal(
          outcomes.get(sid) ?? before.get(sid),
          after.get(sid),
          `${sid} when ${node} is drained: ${JSON.stringify([...before])} ${JSON.stringify(reported.resources)}`,
        );
    });
});
