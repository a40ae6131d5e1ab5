import assert from 'node:assert/strict';
import type { GuestLocalResources } from '../../../src/contract/model/guests/guestLocalResources.ts';
import type { HaRule } from '../../../src/contract/model/placement.ts';
import { dataGapMessages } from '../../../src/ha/checks/dataGapMessages.ts';
import { missingDataMessages } from '../../../src/ha/checks/missingDataMessages.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { failoverStepMessages } from '../../../src/ha/prediction/failoverStepMessages.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { whatIf } from '../../../src/ha/prediction/whatIf.ts';
import {
  buildCluster,
  buildFencing,
  buildGroup,
  buildLocalResources,
  buildLrm,
  buildMaster,
  buildNode,
  buildReplica,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { randomCluster } from './randomClusters.ts';
import { gib, guest, rule, service, snapshotWith } from './snapshotBuilders.ts';

describe('the node failure prediction', () => {
  it("predicts each resource's target in the manager's order", () => {
    const reported = whatIf(
      snapshotWith({
        resources: [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')],
        guests: [guest(101, 'pve1'), guest(103, 'pve3'), guest(104, 'pve3')],
      }),
      ['pve3'],
    );
    assert.deepEqual(
      reported.resources.map(({ sid, outcome, to }) => [sid, outcome, to]),
      [
        ['vm:103', 'recovers', 'pve2'],
        ['vm:104', 'recovers', 'pve1'],
      ],
    );
    assert.equal(reported.unaffectedCount, 1);
    assert.equal(reported.isExact, true, reported.missingInputs.join());
    assert.deepEqual(reported.quorum, {
      votesBefore: 3,
      votesAfter: 2,
      neededVotes: 2,
      remainsQuorate: true,
    });
  });

  it('counts running guests without HA where the HA manager does', () => {
    const targetsWith = (state: 'armed' | 'unsupported') => {
      const others = [guest(301, 'pve2'), guest(302, 'pve2'), guest(303, 'pve3')];
      const stopped = [304, 305].map((vmid) => guest(vmid, 'pve3', { status: 'stopped' }));
      const snapshot = snapshotWith({
        cluster: buildCluster('prod', { fencing: buildFencing({ state }) }),
        resources: [service(101, 'pve1'), service(102, 'pve1')],
        guests: [guest(101, 'pve1'), guest(102, 'pve1'), ...others, ...stopped],
      });
      return whatIf(snapshot, ['pve1']).resources.map(({ to }) => to);
    };
    // A real cluster with version 9.2 chose these nodes.
    assert.deepEqual(targetsWith('armed'), ['pve3', 'pve2']);
    assert.deepEqual(targetsWith('unsupported'), ['pve2', 'pve3']);
  });

  it('predicts for the quorate partition only if the data is known to come from it', () => {
    const outcomeWith = (respondingNode: string, endpoint: string, online = false) => {
      const views = [
        { endpoint: 'a', node: 'pve1', quorate: true, atMs: 0, error: null },
        { endpoint, node: 'pve3', quorate: false, atMs: 0, error: null },
      ];
      const { resources, isExact } = whatIf(
        snapshotWith({
          cluster: buildCluster('prod', {
            quorum: { state: 'split', votes: 2, respondingNode, views },
          }),
          nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3', { online })],
          resources: [service(103, 'pve3')],
          guests: [guest(103, 'pve3')],
        }),
        ['pve3'],
      );
      assert.equal(isExact, false);
      return resources[0]?.outcome;
    };
    assert.equal(outcomeWith('pve1', 'b'), 'recovers');
    assert.equal(outcomeWith('pve3', 'b'), 'unknown');
    assert.equal(outcomeWith('pve1', 'a'), 'unknown');
    assert.equal(outcomeWith('pve1', 'b', true), 'unknown');
  });

  it('self-fences nodes with a watchdog without quorum, and leaves their guests down', () => {
    const reported = whatIf(
      snapshotWith({ guests: [guest(101, 'pve1'), guest(201, 'pve1', { haManaged: 'notManaged' })] }),
      ['pve2', 'pve3'],
    );
    assert.equal(reported.quorum.remainsQuorate, false);
    assert.deepEqual(reported.watchdogResets, [{ node: 'pve1', atSeconds: 60 }]);
    assert.ok(reported.resources.every(({ outcome }) => outcome === 'waits'));
    assert.deepEqual(
      reported.unmanaged.map(({ vmid }) => vmid),
      [201],
    );
    assert.match(
      reported.timeline.map(({ text }) => text).join(' '),
      messagePattern(failoverStepMessages.timelineQuorumLost),
    );
  });

  it('does not self-fence a node without a watchdog, and reports an unknown watchdog state', () => {
    const left = (lrm: Parameters<typeof buildLrm>[0] | null, resources = [service(102, 'pve2')]) =>
      whatIf(
        snapshotWith({
          nodes: snapshotWith().nodes.map((node) => ({ ...node, lrm: lrm === null ? null : buildLrm(lrm) })),
          resources,
          guests: [guest(201, 'pve1', { haManaged: 'notManaged' })],
        }),
        ['pve2', 'pve3'],
      );
    const idle = left({ state: 'idle' });
    assert.deepEqual([idle.watchdogResets, idle.unmanaged, idle.isExact], [[], [], true]);
    assert.deepEqual(left({ state: 'maintenance' }).watchdogResets, []);
    const draining = [service(101, 'pve1')];
    assert.deepEqual(
      left({ state: 'maintenance' }, draining).watchdogResets.map(({ node }) => node),
      ['pve1'],
    );
    const unreported = left(null, draining);
    assert.match(
      unreported.missingInputs.join(),
      messagePattern(predictionMessages.nodesMaySelfFence, { nodes: 'pve1' }),
    );
    assert.deepEqual([unreported.watchdogResets, unreported.resources[0]?.outcome], [[], 'unknown']);
    const unclear = left({ state: 'active' }, [service(101, 'pve1', { requestState: null })]);
    assert.equal(unclear.resources[0]?.outcome, 'unknown');
  });

  it('warns that the fencing order can matter, unless the master fails too', () => {
    const five = snapshotWith({
      cluster: buildCluster('prod', { quorum: { votes: 5, neededVotes: 3 } }),
      nodes: [1, 2, 3, 4, 5].map((number) => buildNode(`pve${number}`, { haState: 'online', votes: 1 })),
    });
    assert.match(
      whatIf(five, ['pve2', 'pve3']).missingInputs.join(),
      messagePattern(predictionMessages.staggeredFencing),
    );
    assert.deepEqual(whatIf(five, ['pve1', 'pve3']).missingInputs, []);
    assert.deepEqual(whatIf(five, ['pve3', 'pve4']).missingInputs, []);
  });

  it('also recovers resources from an earlier failure, and omits those that were already stuck', () => {
    const snapshot = snapshotWith({
      cluster: buildCluster('prod', { quorum: { votes: 4, neededVotes: 3 } }),
      nodes: [1, 2, 3, 4, 5].map((number) =>
        buildNode(`pve${number}`, {
          online: number !== 5,
          haState: number === 5 ? 'unknown' : 'online',
          votes: 1,
        }),
      ),
      resources: [
        service(103, 'pve4'),
        service(105, 'pve5'),
        service(106, 'pve5', { crmState: 'recovery', state: 'recovery' }),
      ],
      guests: [guest(103, 'pve4'), guest(105, 'pve5'), guest(106, 'pve5')],
      rules: [
        rule('gpu', {
          kind: 'nodeAffinity',
          nodes: [{ name: 'pve5', priority: 0 }],
          resources: ['vm:106'],
          strict: true,
        }),
      ],
    });
    const reported = whatIf(snapshot, ['pve4']);
    assert.deepEqual(
      reported.resources.map(({ sid, outcome, to }) => [sid, outcome, to]),
      [
        ['vm:103', 'recovers', 'pve1'],
        ['vm:105', 'recovers', 'pve2'],
      ],
    );
  });

  it('counts no memory for a resource that is reassigned without being started', () => {
    const stopped = service(103, 'pve3', { crmState: 'stopped', requestState: 'stopped' });
    const { targets, resources } = whatIf(snapshotWith({ resources: [stopped] }), ['pve3']);
    assert.equal(resources[0]?.outcome, 'reassigned');
    assert.ok(targets.every(({ beforeBytes, afterBytes }) => beforeBytes === afterBytes));
  });

  it('reports running resources in the error or freeze state as not recovered', () => {
    for (const crmState of ['error', 'freeze'])
      for (const lost of [['pve3'], ['pve2', 'pve3']]) {
        const left = snapshotWith({ resources: [service(103, 'pve3', { crmState, state: crmState })] });
        const { resources, unaffectedCount: staying } = whatIf(left, lost);
        const expected = crmState === 'freeze' && lost.length > 1 ? 'waits' : 'down';
        assert.deepEqual([resources.map(({ outcome }) => outcome), staying], [[expected], 0], crmState);
        const off = whatIf({ ...left, guests: [guest(103, 'pve3', { status: 'stopped' })] }, ['pve3']);
        assert.deepEqual([off.resources, off.unaffectedCount], [[], 1]);
      }
  });

  it('counts started and stopped resources separately, and fences only nodes with resources', () => {
    const snapshot = snapshotWith({
      cluster: buildCluster('prod', { quorum: { votes: 5, neededVotes: 3 } }),
      nodes: [1, 2, 3, 4, 5].map((number) => buildNode(`pve${number}`)),
      resources: [
        service(103, 'pve3'),
        service(104, 'pve3', { crmState: 'stopped', requestState: 'stopped' }),
      ],
    });
    assert.deepEqual(
      whatIf(snapshot, ['pve3', 'pve4']).timeline.map(({ text }) => text),
      [
        failoverStepMessages.timelineNodesFail({ nodes: 'pve3, pve4', count: 2 }),
        failoverStepMessages.timelineFenced({ nodes: 'pve3', count: 1 }),
        failoverStepMessages.timelineRecovered({ count: 1 }),
        failoverStepMessages.timelineReassigned({ count: 1 }),
      ],
    );
  });

  it('is unknown for a node that is not in the cluster', () => {
    const { quorum, resources, missingInputs } = whatIf(snapshotWith(), ['pve9']);
    assert.deepEqual([quorum.remainsQuorate, quorum.votesAfter], [null, null]);
    assert.ok(resources.every(({ outcome }) => outcome === 'unknown'));
    assert.deepEqual(missingInputs, [missingDataMessages.nodeNotFound({ node: 'pve9' })]);
  });

  it('predicts no recovery for a standalone node', () => {
    const alone = snapshotWith({
      cluster: buildCluster('edge', {
        mode: 'standalone',
        quorum: { state: 'standalone', votes: null },
        master: buildMaster({ scheduler: 'unknown' }),
      }),
      nodes: [buildNode('pve1')],
      resources: [],
      guests: [guest(200, 'pve1', { haManaged: 'notManaged' })],
    });
    const { failedNodes: lost, quorum, unmanaged, isExact } = whatIf(alone, ['pve1', 'pve1']);
    assert.deepEqual([lost, quorum.remainsQuorate, unmanaged.length, isExact], [['pve1'], false, 1, true]);
  });

  it('warns that a VM may be too large for its target', () => {
    const guests = [guest(101, 'pve1'), guest(102, 'pve2'), guest(103, 'pve3', { maxMemoryBytes: 64 * gib })];
    const { resources, isExact } = whatIf(snapshotWith({ guests }), ['pve3']);
    assert.deepEqual([resources[0]?.outcome, resources[0]?.to, isExact], ['unknown', 'pve1', false]);
    assert.match(
      resources[0]?.reason ?? '',
      messagePattern(localResourceMessages.exceedsNodeMemory, {
        memory: '64 GiB',
        node: 'pve1',
        available: '16 GiB',
      }),
    );
  });

  it('names the rule that leaves a resource without a node', () => {
    const strict = rule('gpu', {
      kind: 'nodeAffinity',
      nodes: [{ name: 'pve3', priority: 0 }],
      resources: ['vm:103'],
      strict: true,
    });
    const [stuck] = whatIf(snapshotWith({ rules: [strict] }), ['pve3']).resources;
    assert.deepEqual(
      [stuck?.outcome, stuck?.reason],
      ['stuck', predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'pve3' })],
    );
    const off = service(103, 'pve3', { requestState: 'stopped', crmState: 'stopped' });
    const without = whatIf(snapshotWith({ rules: [strict], resources: [off] }), ['pve3']);
    assert.deepEqual(
      [without.resources, without.unaffectedCount],
      [[], 1],
      'a stopped resource is unaffected',
    );
    const apart = rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102', 'vm:103'] });
    const [waiting] = whatIf(snapshotWith({ rules: [apart] }), ['pve3']).resources;
    assert.deepEqual(
      [waiting?.outcome, waiting?.reason],
      ['stuck', predictionMessages.separatedOnAllNodes({ rule: 'apart' })],
    );
  });

  it('neither applies nor blames a rule that HA ignores', () => {
    const only = (name: string, node: string, fields = {}) =>
      rule(name, {
        kind: 'nodeAffinity',
        nodes: [{ name: node, priority: 0 }],
        resources: ['vm:103'],
        strict: true,
        ...fields,
      });
    const rejected = only('gpu', 'pve3', { errors: { resources: ['a reason that only Proxmox knows'] } });
    for (const rules of [[rejected], [only('gpu', 'pve3'), only('home', 'pve3')]]) {
      const { resources, brokenRules, isExact } = whatIf(snapshotWith({ rules }), ['pve3']);
      assert.deepEqual([resources[0]?.outcome, resources[0]?.to], ['recovers', 'pve1']);
      assert.deepEqual([brokenRules, isExact], [[], true]);
    }
    const apart = rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102', 'vm:103'] });
    const [stuck] = whatIf(snapshotWith({ rules: [rejected, apart] }), ['pve3']).resources;
    assert.match(
      stuck?.reason ?? '',
      messagePattern(predictionMessages.separatedOnAllNodes, { rule: 'apart' }),
    );
  });

  it('reports a node that is already offline as such', () => {
    const nodes = snapshotWith().nodes.map((node) =>
      node.name === 'pve3' ? { ...node, online: false, haState: 'maintenance' } : node,
    );
    const startOf = (...lost: string[]) =>
      whatIf(snapshotWith({ nodes, resources: [] }), lost)
        .timeline.slice(0, -1)
        .map(({ text }) => text);
    const alreadyOffline = failoverStepMessages.timelineAlreadyOffline({ nodes: 'pve3', count: 1 });
    assert.deepEqual(startOf('pve3'), [alreadyOffline]);
    assert.deepEqual(startOf('pve3', 'pve1'), [
      alreadyOffline,
      failoverStepMessages.timelineNodesFail({ nodes: 'pve1', count: 1 }),
      failoverStepMessages.timelineNothingToRecover(),
    ]);
  });

  it('is not exact with a resource on an unknown node or an unrecognized node state', () => {
    const stray = whatIf(snapshotWith({ resources: [service(101, 'pve9'), service(102, 'pve2')] }), ['pve1']);
    assert.deepEqual(
      [stray.isExact, stray.missingInputs],
      [false, [missingDataMessages.resourcesOnUnknownNodes({ count: 1, nodes: 'pve9' })]],
    );
    const nodes = snapshotWith().nodes.map((node) =>
      node.name === 'pve3' ? { ...node, haState: 'banana' } : node,
    );
    const odd = whatIf(snapshotWith({ nodes }), ['pve1']);
    assert.deepEqual(odd.missingInputs, [missingDataMessages.nodeHaStateUnrecognized({ nodes: 'pve3' })]);
  });

  it('takes longer if the master fails', () => {
    const ends = (lost: string): number | undefined =>
      whatIf(snapshotWith(), [lost]).timeline.at(-1)?.atSeconds;
    assert.equal(ends('pve3'), 120);
    assert.equal(ends('pve1'), 180);
  });

  it('predicts no fencing for a node without HA resources', () => {
    const texts = whatIf(snapshotWith({ resources: [service(101, 'pve1')] }), ['pve3']).timeline;
    assert.deepEqual(
      texts.map(({ text }) => text),
      [
        failoverStepMessages.timelineNodesFail({ nodes: 'pve3', count: 1 }),
        failoverStepMessages.timelineNothingToRecover(),
      ],
    );
  });

  it('lists unmanaged guests and counts the full memory of recovered ones', () => {
    const reported = whatIf(
      snapshotWith({
        guests: [guest(103, 'pve3'), guest(200, 'pve3', { haManaged: 'notManaged' })],
      }),
      ['pve3'],
    );
    assert.deepEqual(
      reported.unmanaged.map(({ vmid }) => vmid),
      [200],
    );
    assert.deepEqual(
      reported.targets.map(({ node, afterBytes }) => [node, (afterBytes ?? 0) / gib]),
      [
        ['pve1', 12],
        ['pve2', 8],
      ],
    );
  });

  it('treats an ignored resource as an unmanaged guest', () => {
    const reported = whatIf(
      snapshotWith({
        resources: [service(103, 'pve3', { crmState: null, state: 'ignored', requestState: 'ignored' })],
        guests: [guest(103, 'pve3')],
      }),
      ['pve3'],
    );
    assert.deepEqual(
      [reported.resources, reported.missingInputs, reported.unmanaged.map(({ vmid }) => vmid)],
      [[], [], [103]],
    );
  });

  it('recovers nothing while HA is disarmed', () => {
    const reported = whatIf(
      snapshotWith({ cluster: buildCluster('prod', { fencing: buildFencing({ state: 'disarmed' }) }) }),
      ['pve3'],
    );
    assert.deepEqual(
      reported.resources.map(({ sid, outcome }) => [sid, outcome]),
      [['vm:103', 'waits']],
    );
  });

  it('omits a resource that is being removed', () => {
    const reported = whatIf(snapshotWith({ resources: [service(103, 'pve3', { configured: false })] }), [
      'pve3',
    ]);
    assert.deepEqual([reported.resources, reported.unaffectedCount], [[], 0]);
  });

  it('predicts recovery but no failback if the failback setting is unknown', () => {
    const group = buildGroup('db', {
      nodes: [
        { name: 'pve2', priority: 2 },
        { name: 'pve1', priority: 1 },
      ],
    });
    const resources = [service(101, 'pve1', { group: 'db' }), service(103, 'pve3', { group: 'db' })];
    const outcomesWith = (nofailback: boolean | null) => {
      const { resources: outcomes, isExact } = whatIf(
        snapshotWith({ groups: [{ ...group, nofailback }], resources }),
        ['pve3'],
      );
      return [isExact, ...outcomes.map(({ sid, outcome, to }) => `${sid} ${outcome} ${to}`)];
    };
    const recovered = 'vm:103 recovers pve2';
    assert.deepEqual(outcomesWith(true), [true, recovered]);
    assert.deepEqual(outcomesWith(false).slice(1), ['vm:101 moves pve2', recovered]);
    assert.deepEqual(outcomesWith(null), [false, 'vm:101 unknown null', recovered]);
  });

  it('predicts no node load while a resource has an unknown target', () => {
    const home = rule('home', { kind: 'nodeAffinity', resources: ['vm:103'], strict: null });
    const resources = [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')];
    const guests = [guest(101, 'pve1'), guest(103, 'pve3'), guest(104, 'pve3')];
    const loadsWith = (rules: HaRule[], maxMemoryBytes = 4 * gib) =>
      whatIf(snapshotWith({ rules, resources, guests: guests.map((one) => ({ ...one, maxMemoryBytes })) }), [
        'pve3',
      ]).targets.map(({ incomingCount: arriving, afterBytes }) => [
        arriving,
        afterBytes === null ? null : afterBytes / gib,
      ]);
    const nodeBySid = [{ name: 'pve1', priority: 0 }];
    assert.deepEqual(loadsWith([]), [
      [1, 12],
      [1, 12],
    ]);
    assert.deepEqual(loadsWith([{ ...home, nodes: nodeBySid }]), [
      [null, null],
      [null, null],
    ]);
    assert.deepEqual(
      loadsWith([{ ...home, nodes: nodeBySid }], 9 * gib)[1],
      [1, 17],
      'an overcommitted node is still reported',
    );
  });

  it('reports neither a stuck resource nor a violation for a rule that may be disabled', () => {
    const only = { kind: 'nodeAffinity' as const, strict: true, resources: ['vm:103'] };
    const reported = (disabled: boolean | null) => {
      const rules = [
        rule('gpu', { ...only, nodes: [{ name: 'pve3', priority: 0 }], disabled }),
        rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102'], disabled }),
      ];
      const resources = [service(101, 'pve1'), service(102, 'pve1'), service(103, 'pve3')];
      const { resources: outcomes, brokenRules } = whatIf(snapshotWith({ rules, resources }), ['pve3']);
      return [outcomes.find(({ sid }) => sid === 'vm:103')?.outcome, brokenRules];
    };
    assert.equal(reported(false)[0], 'stuck');
    assert.deepEqual(reported(null), ['unknown', []]);
    assert.deepEqual(reported(true), ['recovers', []]);
  });

  it('predicts no target that depends on unreadable data', () => {
    const home = { kind: 'nodeAffinity' as const, resources: ['vm:103'] };
    const cases: [Partial<ClusterSnapshot>, RegExp][] = [
      ...[
        { nodes: [{ name: 'pve1', priority: null }] },
        { nodes: [{ name: 'pve1', priority: 0 }], strict: null },
        { nodes: [{ name: 'pve1', priority: 0 }], affinity: 'unknown' as const },
        { kind: 'unknown' as const },
        { nodes: [] },
      ].map((fields): [Partial<ClusterSnapshot>, RegExp] => [
        { rules: [rule('home', { ...home, ...fields })] },
        messagePattern(predictionMessages.ruleNotSupported),
      ]),
      [
        {
          rules: [
            rule('home', { ...home, kind: 'unknown', resources: ['vm:102'] }),
            rule('near', { resources: ['vm:102', 'vm:103'] }),
          ],
        },
        messagePattern(predictionMessages.ruleNotSupported),
      ],
      [
        { resources: [service(103, 'pve3', { requestState: 'sideways' })] },
        messagePattern(predictionMessages.requestStateMissing),
      ],
      [
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'notLoaded', readAtMs: null } } }) },
        messagePattern(predictionMessages.rulesNotLoaded),
      ],
    ];
    for (const [fields, reason] of cases) {
      const { resources, isExact, timeline } = whatIf(snapshotWith(fields), ['pve3']);
      assert.deepEqual([resources[0]?.outcome, resources[0]?.to, isExact], ['unknown', null, false]);
      assert.match(resources[0]?.reason ?? '', reason);
      assert.match(
        timeline.at(-1)?.text ?? '',
        messagePattern(failoverStepMessages.timelineUnpredictable, { count: 1 }),
      );
    }
    const master = buildMaster({ state: 'unknown', node: null });
    assert.match(
      whatIf(snapshotWith({ cluster: buildCluster('prod', { master }) }), ['pve3']).missingInputs.join(),
      messagePattern(missingDataMessages.masterMissing),
    );
  });

  it('names every missing input and is then not exact', () => {
    const cases: [string, Partial<ClusterSnapshot>, RegExp][] = [
      [
        'votes',
        { nodes: snapshotWith().nodes.map((node) => ({ ...node, votes: null })) },
        messagePattern(missingDataMessages.votesIncomplete),
      ],
      [
        'states',
        { resources: [service(103, 'pve3', { crmState: null })] },
        messagePattern(missingDataMessages.resourceStateMissing, { count: 1 }),
      ],
      [
        'rules',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'failed' } } }) },
        messagePattern(dataGapMessages.sectionFailed, { section: dataGapMessages.haRulesSection() }),
      ],
      [
        'age',
        { cluster: buildCluster('prod', { freshness: { consecutiveFailures: 2 } }) },
        messagePattern(dataGapMessages.stale),
      ],
      [
        'scheduler',
        { cluster: buildCluster('prod', { master: buildMaster({ scheduler: 'unknown' }) }) },
        messagePattern(missingDataMessages.schedulerMissing),
      ],
      ['node', {}, messagePattern(missingDataMessages.nodeNotFound, { node: 'pve9' })],
      [
        'manager',
        { cluster: buildCluster('prod', { master: buildMaster({ state: 'unresponsive' }) }) },
        messagePattern(missingDataMessages.masterUnresponsive),
      ],
      [
        'local manager',
        {
          nodes: snapshotWith().nodes.map((node) =>
            node.name === 'pve1' ? { ...node, lrm: buildLrm({ state: 'unresponsive' }) } : node,
          ),
        },
        messagePattern(missingDataMessages.lrmUnresponsive, { nodes: 'pve1' }),
      ],
      [
        'unknown guest',
        { rules: [rule('apart', { affinity: 'negative', resources: ['vm:103', 'vm:999'] })] },
        messagePattern(missingDataMessages.ruleListsUnknownGuest, { rule: 'apart', sid: 'vm:999' }),
      ],
    ];
    for (const [name, fields, expected] of cases) {
      const reported = whatIf(snapshotWith(fields), name === 'node' ? ['pve9'] : ['pve3']);
      assert.equal(reported.isExact, false, name);
      assert.match(reported.missingInputs.join(' '), expected, name);
    }
    const silent = whatIf(
      snapshotWith({ nodes: snapshotWith().nodes.map((node) => ({ ...node, votes: null })) }),
      ['pve3'],
    );
    assert.equal(silent.quorum.remainsQuorate, null);
    assert.ok(silent.resources.every(({ outcome }) => outcome === 'unknown'));
  });
});

describe('the prediction with the static load scheduler', () => {
  it('selects different nodes than the basic scheduler', () => {
    const differing = Array.from({ length: 120 }, (_, seed) => {
      const nodeBySid = (scheduler: 'basic' | 'static') => {
        const { nodes, initialNodes, snapshot } = randomCluster(seed, { scheduler });
        return JSON.stringify(whatIf(snapshot(initialNodes), [nodes.at(-1) ?? '']).resources);
      };
      return nodeBySid('basic') === nodeBySid('static') ? 0 : 1;
    }).reduce<number>((sum, one) => sum + one, 0);
    assert.ok(differing > 40, `only ${differing} of 120 clusters differ`);
  });

  it('reports missing sizes and the fallback that is used', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'static' }) });
    const caveats = (fields: Partial<ClusterSnapshot>): string => {
      const reported = whatIf(snapshotWith({ cluster, ...fields }), ['pve3']);
      assert.equal(reported.isExact, reported.missingInputs.length === 0);
      return reported.missingInputs.join(' ');
    };
    const { nodes, guests } = snapshotWith();
    assert.equal(caveats({}), '');
    assert.match(
      caveats({ nodes: nodes.map((node) => (node.name === 'pve2' ? { ...node, maxCpu: null } : node)) }),
      messagePattern(missingDataMessages.nodeSizeMissingStatic, { nodes: 'pve2' }),
    );
    assert.match(
      caveats({ guests: guests.slice(1) }),
      messagePattern(missingDataMessages.resourceSizeMissing, { count: 1 }),
    );
    assert.match(
      caveats({ guests: guests.map((one) => ({ ...one, maxMemoryBytes: null })) }),
      messagePattern(missingDataMessages.resourceSizeMissing, { count: 3 }),
    );
  });

  it('reports a container that may have no CPU limit', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'static' }) });
    const reported = (cores: number) =>
      whatIf(
        snapshotWith({
          cluster,
          nodes: snapshotWith().nodes.map((node) => ({ ...node, maxCpu: node.name === 'pve3' ? cores : 8 })),
          resources: [service(103, 'pve3', { kind: 'ct' })],
          guests: [guest(103, 'pve3', { kind: 'lxc', maxCpu: cores })],
        }),
        ['pve3'],
      );
    assert.match(
      reported(16).missingInputs.join(),
      messagePattern(missingDataMessages.coreLimitUnknown, { count: 1 }),
    );
    assert.deepEqual([reported(8).missingInputs, reported(8).isExact], [[], true]);
  });
});

describe('the node failure prediction compared with the engine', () => {
  const cases = (['basic', 'static', 'dynamic'] as const).flatMap((scheduler) =>
    Array.from({ length: scheduler === 'basic' ? 60 : 90 }, (_, index) => ({ scheduler, seed: index + 1 })),
  );
  for (const { scheduler, seed } of cases)
    it(`predicts every target in cluster ${seed} with the ${scheduler} scheduler`, () => {
      const { nodes, sids, play, snapshot, pick } = randomCluster(seed, {
        priorities: seed % 2 === 0,
        scheduler,
      });
      const start = nodes.map((name) => `power ${name} on`);
      const before = play([start]);
      const [master = ''] = nodes;
      const other = nodes[1 + pick(nodes.length - 1)] ?? '';
      const lost = seed % 3 === 0 ? [other] : nodes.length < 5 ? [master] : [master, other];
      const after = play([start, [], [], lost.map((name) => `power ${name} off`)]);
      const reported = whatIf(snapshot(before), lost);
      assert.equal(reported.quorum.remainsQuorate, true);
      const isUncertain =
        scheduler === 'dynamic' ||
        messagePattern(predictionMessages.movesMayOverlap).test(reported.missingInputs.join());
      assert.equal(reported.isExact, !isUncertain, reported.missingInputs.join());
      const outcomes = new Map(
        reported.resources.map(({ sid, outcome, to }) => [sid, outcome === 'stuck' ? null : to]),
      );
      for (const sid of sids)
        assert.equal(
          outcomes.has(sid) ? outcomes.get(sid) : before.get(sid),
          after.get(sid),
          `${sid} when ${lost.join()} die: ${JSON.stringify([...before])}`,
        );
    });
});

describe('a guest that HA places where it cannot start', () => {
  const local = (fields: Partial<GuestLocalResources> = {}): GuestLocalResources =>
    buildLocalResources({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }], ...fields });
  const { nodes, guests } = snapshotWith();
  const nodesWithStorage = nodes.map((node) => ({
    ...node,
    storages: [
      { name: 'local-lvm', shared: false, available: true, type: 'zfspool' },
      ...(node.name === 'pve2' ? [] : [{ name: 'nfs', shared: true, available: true, type: null }]),
    ],
  }));
  const reported = (localResources: GuestLocalResources | null, fields: Partial<ClusterSnapshot> = {}) => {
    const answer = whatIf(
      snapshotWith({
        nodes: nodesWithStorage,
        guests: guests.map((one) => (one.vmid === 103 ? { ...one, localResources } : one)),
        ...fields,
      }),
      ['pve3'],
    );
    return { ...answer, fated: answer.resources[0] };
  };

  it('stays down after all attempts if its disk was on the failed node', () => {
    const { fated: outcome, timeline, isExact, targets } = reported(local());
    assert.deepEqual([outcome?.outcome, outcome?.from, outcome?.to], ['fails', 'pve3', 'pve2']);
    const reason = localResourceMessages.diskOnlyOnSource({ storage: 'local-lvm', node: 'pve3' });
    assert.equal(
      outcome?.reason,
      `${predictionMessages.firstStartFails({ node: 'pve1', reason: '' })}${predictionMessages.startBlocked({ node: 'pve2', reason })}`,
    );
    assert.equal(isExact, true);
    assert.match(
      timeline.map(({ text }) => text).join(' '),
      messagePattern(failoverStepMessages.timelineStartFails, { count: 1 }),
    );
    assert.deepEqual(
      targets.map(({ beforeBytes, afterBytes }) => beforeBytes === afterBytes),
      [true, true],
    );
  });

  it('starts from a replica, with a note on the age of its data', () => {
    const lastSyncMs = (snapshotWith().cluster.freshness.lastSuccessMs ?? 0) - 3 * 3_600_000;
    const { fated: outcome } = reported(local({ replicas: [buildReplica('pve1', { lastSyncMs })] }));
    assert.deepEqual(
      [outcome?.outcome, outcome?.to, outcome?.dataLossSeconds],
      ['recovers', 'pve1', 3 * 3_600],
    );
    assert.equal(
      outcome?.reason,
      localResourceMessages.startsFromReplicaWithAge({ storages: 'local-lvm', age: '3h' }),
    );
  });

  it('is tried on other nodes up to its relocation limit', () => {
    const nfs = buildLocalResources({ storages: [{ name: 'nfs', shared: true, use: 'disk' }] });
    const crowded = [...snapshotWith().resources, service(104, 'pve1')];
    const guestsThen = [
      ...guests.slice(0, 2),
      guest(104, 'pve1'),
      guest(103, 'pve3', { localResources: nfs }),
    ];
    const { fated: outcome } = reported(null, { resources: crowded, guests: guestsThen });
    assert.deepEqual([outcome?.outcome, outcome?.to], ['recovers', 'pve1']);
    const reason = localResourceMessages.diskStorageAbsent({ storage: 'nfs', node: 'pve2' });
    assert.equal(outcome?.reason, predictionMessages.firstStartFails({ node: 'pve2', reason }));
    const stays = reported(null, {
      resources: crowded.map((one) => (one.sid === 'vm:103' ? { ...one, maxRelocate: 0 } : one)),
      guests: guestsThen,
    });
    assert.deepEqual([stays.fated?.outcome, stays.fated?.to], ['fails', 'pve2']);
    const unreported = reported(null, {
      resources: crowded.map((one) => (one.sid === 'vm:103' ? { ...one, maxRelocate: null } : one)),
      guests: guestsThen,
    });
    assert.deepEqual([unreported.fated?.outcome, unreported.isExact], ['unknown', false]);
    assert.match(unreported.fated?.reason ?? '', messagePattern(predictionMessages.relocationLimitMissing));
  });

  it('has an unknown outcome if its disks were not loaded', () => {
    const { fated: outcome, isExact, missingInputs } = reported(null);
    assert.deepEqual([outcome?.outcome, outcome?.to, isExact], ['unknown', 'pve1', false]);
    assert.equal(missingInputs.join(), predictionMessages.configsNotLoaded({ count: 1 }));
    assert.equal(reported(local({ replicatedTo: null, replicas: null })).fated?.outcome, 'unknown');
    assert.match(
      reported(local({ replicatedTo: null, replicas: null })).missingInputs.join(),
      messagePattern(predictionMessages.startsUncertain, { count: 1 }),
    );
  });

  it('is unaffected if HA reassigns it without starting it', () => {
    const stopped = service(103, 'pve3', { crmState: 'stopped', requestState: 'stopped' });
    assert.deepEqual(
      reported(null, { resources: [stopped] }).resources.map(({ outcome }) => outcome),
      ['reassigned'],
    );
  });
});
