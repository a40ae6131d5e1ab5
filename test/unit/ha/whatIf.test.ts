import assert from 'node:assert/strict';
import type { GuestTies } from '../../../src/contract/model/guestTies.ts';
import type { HaRule } from '../../../src/contract/model/placement.ts';
import type { ClusterPicture } from '../../../src/ha/prediction/clusterPicture.ts';
import { whatIf } from '../../../src/ha/prediction/whatIf.ts';
import {
  buildCluster,
  buildFencing,
  buildGroup,
  buildLrm,
  buildMaster,
  buildNode,
  buildTies,
} from '../../support/fleetBuilders.ts';
import { gib, guest, pictureWith, rule, service } from './pictureBuilders.ts';
import { randomCluster } from './randomClusters.ts';

describe('what happens when a node dies', () => {
  it('tells where each resource goes, in the order of the manager', () => {
    const reported = whatIf(
      pictureWith({
        resources: [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')],
        guests: [guest(101, 'pve1'), guest(103, 'pve3'), guest(104, 'pve3')],
      }),
      ['pve3'],
    );
    assert.deepEqual(
      reported.resources.map(({ sid, fate, to }) => [sid, fate, to]),
      [
        ['vm:103', 'recovers', 'pve2'],
        ['vm:104', 'recovers', 'pve1'],
      ],
    );
    assert.equal(reported.staying, 1);
    assert.equal(reported.isExact, true, reported.unknowns.join());
    assert.deepEqual(reported.quorum, { votesBefore: 3, votesAfter: 2, neededVotes: 2, holds: true });
  });

  it('tells at a split what the side with quorum does, and nothing where the answers may be of the other side', () => {
    const fateWith = (answeringNode: string, endpoint: string, online = false) => {
      const views = [
        { endpoint: 'a', node: 'pve1', quorate: true, atMs: 0, error: null },
        { endpoint, node: 'pve3', quorate: false, atMs: 0, error: null },
      ];
      const { resources, isExact } = whatIf(
        pictureWith({
          cluster: buildCluster('prod', { quorum: { state: 'split', votes: 2, answeringNode, views } }),
          nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3', { online })],
          resources: [service(103, 'pve3')],
          guests: [guest(103, 'pve3')],
        }),
        ['pve3'],
      );
      assert.equal(isExact, false);
      return resources[0]?.fate;
    };
    assert.equal(fateWith('pve1', 'b'), 'recovers');
    assert.equal(fateWith('pve3', 'b'), 'unknown');
    assert.equal(fateWith('pve1', 'a'), 'unknown');
    assert.equal(fateWith('pve1', 'b', true), 'unknown');
  });

  it('without quorum resets the nodes with a watchdog, and what runs there stays down with or without HA', () => {
    const reported = whatIf(
      pictureWith({ guests: [guest(101, 'pve1'), guest(201, 'pve1', { haManaged: 'notManaged' })] }),
      ['pve2', 'pve3'],
    );
    assert.equal(reported.quorum.holds, false);
    assert.deepEqual(reported.resets, [{ node: 'pve1', atS: 60 }]);
    assert.ok(reported.resources.every(({ fate }) => fate === 'waits'));
    assert.deepEqual(
      reported.unmanaged.map(({ vmid }) => vmid),
      [201],
    );
    assert.match(reported.timeline.map(({ text }) => text).join(' '), /Quorum is lost/);
  });

  it('without quorum leaves a node alone that holds no watchdog, and says so where that was not reported', () => {
    const left = (lrm: Parameters<typeof buildLrm>[0] | null, resources = [service(102, 'pve2')]) =>
      whatIf(
        pictureWith({
          nodes: pictureWith().nodes.map((node) => ({ ...node, lrm: lrm === null ? null : buildLrm(lrm) })),
          resources,
          guests: [guest(201, 'pve1', { haManaged: 'notManaged' })],
        }),
        ['pve2', 'pve3'],
      );
    const idle = left({ state: 'idle' });
    assert.deepEqual([idle.resets, idle.unmanaged, idle.isExact], [[], [], true]);
    assert.deepEqual(left({ state: 'maintenance' }).resets, []);
    const draining = [service(101, 'pve1')];
    assert.deepEqual(
      left({ state: 'maintenance' }, draining).resets.map(({ node }) => node),
      ['pve1'],
    );
    const unreported = left(null, draining);
    assert.match(unreported.unknowns.join(), /Whether pve1 would reset without quorum was not reported/);
    assert.deepEqual([unreported.resets, unreported.resources[0]?.fate], [[], 'unknown']);
    const unclear = left({ state: 'active' }, [service(101, 'pve1', { requestState: null })]);
    assert.equal(unclear.resources[0]?.fate, 'unknown');
  });

  it('says that the order in which nodes are fenced may decide, unless a new master waits for all of them', () => {
    const five = pictureWith({
      cluster: buildCluster('prod', { quorum: { votes: 5, neededVotes: 3 } }),
      nodes: [1, 2, 3, 4, 5].map((number) => buildNode(`pve${number}`, { haState: 'online', votes: 1 })),
    });
    assert.match(whatIf(five, ['pve2', 'pve3']).unknowns.join(), /fenced some seconds apart/);
    assert.deepEqual(whatIf(five, ['pve1', 'pve3']).unknowns, []);
    assert.deepEqual(whatIf(five, ['pve3', 'pve4']).unknowns, []);
  });

  it('places what still waits on a node that was lost before, and blames no other node for what finds none', () => {
    const picture = pictureWith({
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
    const reported = whatIf(picture, ['pve4']);
    assert.deepEqual(
      reported.resources.map(({ sid, fate, to }) => [sid, fate, to]),
      [
        ['vm:103', 'recovers', 'pve1'],
        ['vm:105', 'recovers', 'pve2'],
      ],
    );
  });

  it('counts no memory for what is taken over without being started', () => {
    const stopped = service(103, 'pve3', { crmState: 'stopped', requestState: 'stopped' });
    const { targets, resources } = whatIf(pictureWith({ resources: [stopped] }), ['pve3']);
    assert.equal(resources[0]?.fate, 'takenOver');
    assert.ok(targets.every(({ beforeBytes, afterBytes }) => beforeBytes === afterBytes));
  });

  it('shows what runs in error or frozen, because HA starts it nowhere else', () => {
    for (const crmState of ['error', 'freeze'])
      for (const lost of [['pve3'], ['pve2', 'pve3']]) {
        const left = pictureWith({ resources: [service(103, 'pve3', { crmState, state: crmState })] });
        const { resources, staying } = whatIf(left, lost);
        const expected = crmState === 'freeze' && lost.length > 1 ? 'waits' : 'down';
        assert.deepEqual([resources.map(({ fate }) => fate), staying], [[expected], 0], crmState);
        const off = whatIf({ ...left, guests: [guest(103, 'pve3', { status: 'stopped' })] }, ['pve3']);
        assert.deepEqual([off.resources, off.staying], [[], 1]);
      }
  });

  it('counts only what is started as started, and only nodes as fenced that carried something', () => {
    const picture = pictureWith({
      cluster: buildCluster('prod', { quorum: { votes: 5, neededVotes: 3 } }),
      nodes: [1, 2, 3, 4, 5].map((number) => buildNode(`pve${number}`)),
      resources: [
        service(103, 'pve3'),
        service(104, 'pve3', { crmState: 'stopped', requestState: 'stopped' }),
      ],
    });
    assert.deepEqual(
      whatIf(picture, ['pve3', 'pve4']).timeline.map(({ text }) => text),
      [
        'pve3, pve4 die.',
        'pve3 is fenced.',
        '1 resource starts elsewhere.',
        '1 stopped resource changes its node.',
      ],
    );
  });

  it('does not know what happens when a node dies that the cluster does not have', () => {
    const { quorum, resources, unknowns } = whatIf(pictureWith(), ['pve9']);
    assert.deepEqual([quorum.holds, quorum.votesAfter], [null, null]);
    assert.ok(resources.every(({ fate }) => fate === 'unknown'));
    assert.deepEqual(unknowns, ['The cluster has no node pve9.']);
  });

  it('knows that nobody takes over from a node that stands alone', () => {
    const alone = pictureWith({
      cluster: buildCluster('edge', {
        mode: 'standalone',
        quorum: { state: 'standalone', votes: null },
        master: buildMaster({ scheduler: 'unknown' }),
      }),
      nodes: [buildNode('pve1')],
      resources: [],
      guests: [guest(200, 'pve1', { haManaged: 'notManaged' })],
    });
    const { lost, quorum, unmanaged, isExact } = whatIf(alone, ['pve1', 'pve1']);
    assert.deepEqual([lost, quorum.holds, unmanaged.length, isExact], [['pve1'], false, 1, true]);
  });

  it('says that a machine may be too large for the node where it lands', () => {
    const guests = [guest(101, 'pve1'), guest(102, 'pve2'), guest(103, 'pve3', { maxMemoryBytes: 64 * gib })];
    const { resources, isExact } = whatIf(pictureWith({ guests }), ['pve3']);
    assert.deepEqual([resources[0]?.fate, resources[0]?.to, isExact], ['unknown', 'pve1', false]);
    assert.match(resources[0]?.why ?? '', /its 64 GiB of memory are more than pve1 has \(16 GiB\)/);
  });

  it('names the rule that leaves a resource without a node', () => {
    const strict = rule('gpu', {
      kind: 'nodeAffinity',
      nodes: [{ name: 'pve3', priority: 0 }],
      resources: ['vm:103'],
      strict: true,
    });
    const [stuck] = whatIf(pictureWith({ rules: [strict] }), ['pve3']).resources;
    assert.deepEqual([stuck?.fate, stuck?.why], ['stuck', 'Rule gpu allows only pve3.']);
    const off = service(103, 'pve3', { requestState: 'stopped', crmState: 'stopped' });
    const without = whatIf(pictureWith({ rules: [strict], resources: [off] }), ['pve3']);
    assert.deepEqual([without.resources, without.staying], [[], 1], 'nobody misses what is off');
    const apart = rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102', 'vm:103'] });
    const [waiting] = whatIf(pictureWith({ rules: [apart] }), ['pve3']).resources;
    assert.deepEqual([waiting?.fate, waiting?.why?.startsWith('Rule apart')], ['stuck', true]);
  });

  it('weighs no rule that HA leaves out, and blames none for anything', () => {
    const only = (name: string, node: string, fields = {}) =>
      rule(name, {
        kind: 'nodeAffinity',
        nodes: [{ name: node, priority: 0 }],
        resources: ['vm:103'],
        strict: true,
        ...fields,
      });
    const refused = only('gpu', 'pve3', { errors: { resources: ['a reason that only Proxmox knows'] } });
    for (const rules of [[refused], [only('gpu', 'pve3'), only('home', 'pve3')]]) {
      const { resources, brokenRules, isExact } = whatIf(pictureWith({ rules }), ['pve3']);
      assert.deepEqual([resources[0]?.fate, resources[0]?.to], ['recovers', 'pve1']);
      assert.deepEqual([brokenRules, isExact], [[], true]);
    }
    const apart = rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102', 'vm:103'] });
    const [stuck] = whatIf(pictureWith({ rules: [refused, apart] }), ['pve3']).resources;
    assert.match(stuck?.why ?? '', /^Rule apart/);
  });

  it('does not let a node die that is off already', () => {
    const nodes = pictureWith().nodes.map((node) =>
      node.name === 'pve3' ? { ...node, online: false, haState: 'maintenance' } : node,
    );
    const startOf = (...lost: string[]) =>
      whatIf(pictureWith({ nodes, resources: [] }), lost)
        .timeline.filter(({ text }) => /dies|off/.test(text))
        .map(({ text }) => text);
    assert.deepEqual(startOf('pve3'), ['pve3 is off already.']);
    assert.deepEqual(startOf('pve3', 'pve1'), ['pve3 is off already.', 'pve1 dies.']);
  });

  it('is not exact while HA has a resource on a node that is no member, or calls a node what nobody knows', () => {
    const stray = whatIf(pictureWith({ resources: [service(101, 'pve9'), service(102, 'pve2')] }), ['pve1']);
    assert.deepEqual(
      [stray.isExact, stray.unknowns],
      [false, ['HA has 1 resource on pve9, not a node of this cluster.']],
    );
    const nodes = pictureWith().nodes.map((node) =>
      node.name === 'pve3' ? { ...node, haState: 'banana' } : node,
    );
    const odd = whatIf(pictureWith({ nodes }), ['pve1']);
    assert.deepEqual(odd.unknowns, ['What the HA manager makes of pve3 was not understood.']);
  });

  it('takes longer when the master dies with its node', () => {
    const ends = (lost: string): number | undefined => whatIf(pictureWith(), [lost]).timeline.at(-1)?.atS;
    assert.equal(ends('pve3'), 120);
    assert.equal(ends('pve1'), 180);
  });

  it('announces no fence for a node on which HA has nothing to recover', () => {
    const texts = whatIf(pictureWith({ resources: [service(101, 'pve1')] }), ['pve3']).timeline;
    assert.deepEqual(
      texts.map(({ text }) => text),
      ['pve3 dies.', 'HA has nothing to start elsewhere.'],
    );
  });

  it('says which guests stay down because nobody manages them, and counts memory at its limit', () => {
    const reported = whatIf(
      pictureWith({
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

  it('does not wait for the state of a resource that HA is told to ignore, which stays down', () => {
    const reported = whatIf(
      pictureWith({
        resources: [service(103, 'pve3', { crmState: null, state: 'ignored', requestState: 'ignored' })],
        guests: [guest(103, 'pve3')],
      }),
      ['pve3'],
    );
    assert.deepEqual(
      [reported.resources, reported.unknowns, reported.unmanaged.map(({ vmid }) => vmid)],
      [[], [], [103]],
    );
  });

  it('recovers nothing while HA is disarmed', () => {
    const reported = whatIf(
      pictureWith({ cluster: buildCluster('prod', { fencing: buildFencing({ state: 'disarmed' }) }) }),
      ['pve3'],
    );
    assert.deepEqual(
      reported.resources.map(({ sid, fate }) => [sid, fate]),
      [['vm:103', 'waits']],
    );
  });

  it('leaves out a resource that is being removed', () => {
    const reported = whatIf(pictureWith({ resources: [service(103, 'pve3', { configured: false })] }), [
      'pve3',
    ]);
    assert.deepEqual([reported.resources, reported.staying], [[], 0]);
  });

  it('tells no move that hangs on whether a resource goes to a better node, but where it is started anew', () => {
    const group = buildGroup('db', {
      nodes: [
        { name: 'pve2', priority: 2 },
        { name: 'pve1', priority: 1 },
      ],
    });
    const resources = [service(101, 'pve1', { group: 'db' }), service(103, 'pve3', { group: 'db' })];
    const fatesWith = (nofailback: boolean | null) => {
      const { resources: fates, isExact } = whatIf(
        pictureWith({ groups: [{ ...group, nofailback }], resources }),
        ['pve3'],
      );
      return [isExact, ...fates.map(({ sid, fate, to }) => `${sid} ${fate} ${to}`)];
    };
    const anew = 'vm:103 recovers pve2';
    assert.deepEqual(fatesWith(true), [true, anew]);
    assert.deepEqual(fatesWith(false).slice(1), ['vm:101 moves pve2', anew]);
    assert.deepEqual(fatesWith(null), [false, 'vm:101 unknown null', anew]);
  });

  it('promises no node its load while something may come of which the place is not known', () => {
    const home = rule('home', { kind: 'nodeAffinity', resources: ['vm:103'], strict: null });
    const resources = [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')];
    const guests = [guest(101, 'pve1'), guest(103, 'pve3'), guest(104, 'pve3')];
    const loadsWith = (rules: HaRule[], maxMemoryBytes = 4 * gib) =>
      whatIf(pictureWith({ rules, resources, guests: guests.map((one) => ({ ...one, maxMemoryBytes })) }), [
        'pve3',
      ]).targets.map(({ arriving, afterBytes }) => [arriving, afterBytes === null ? null : afterBytes / gib]);
    const places = [{ name: 'pve1', priority: 0 }];
    assert.deepEqual(loadsWith([]), [
      [1, 12],
      [1, 12],
    ]);
    assert.deepEqual(loadsWith([{ ...home, nodes: places }]), [
      [null, null],
      [null, null],
    ]);
    assert.deepEqual(loadsWith([{ ...home, nodes: places }], 9 * gib)[1], [1, 17], 'too much stays too much');
  });

  it('keeps nothing down, and breaks nothing, for a rule that may be switched off', () => {
    const only = { kind: 'nodeAffinity' as const, strict: true, resources: ['vm:103'] };
    const reported = (disabled: boolean | null) => {
      const rules = [
        rule('gpu', { ...only, nodes: [{ name: 'pve3', priority: 0 }], disabled }),
        rule('apart', { affinity: 'negative', resources: ['vm:101', 'vm:102'], disabled }),
      ];
      const resources = [service(101, 'pve1'), service(102, 'pve1'), service(103, 'pve3')];
      const { resources: fates, brokenRules } = whatIf(pictureWith({ rules, resources }), ['pve3']);
      return [fates.find(({ sid }) => sid === 'vm:103')?.fate, brokenRules];
    };
    assert.equal(reported(false)[0], 'stuck');
    assert.deepEqual(reported(null), ['unknown', []]);
    assert.deepEqual(reported(true), ['recovers', []]);
  });

  it('tells no place that hangs on what nobody could read', () => {
    const home = { kind: 'nodeAffinity' as const, resources: ['vm:103'] };
    const cases: [Partial<ClusterPicture>, RegExp][] = [
      ...[
        { nodes: [{ name: 'pve1', priority: null }] },
        { nodes: [{ name: 'pve1', priority: 0 }], strict: null },
        { nodes: [{ name: 'pve1', priority: 0 }], affinity: 'unknown' as const },
        { kind: 'unknown' as const },
        { nodes: [] },
      ].map((fields): [Partial<ClusterPicture>, RegExp] => [
        { rules: [rule('home', { ...home, ...fields })] },
        /was not understood/,
      ]),
      [
        {
          rules: [
            rule('home', { ...home, kind: 'unknown', resources: ['vm:102'] }),
            rule('near', { resources: ['vm:102', 'vm:103'] }),
          ],
        },
        /was not understood/,
      ],
      [{ resources: [service(103, 'pve3', { requestState: 'sideways' })] }, /Its request state/],
      [
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'never', readAtMs: null } } }) },
        /never read/,
      ],
    ];
    for (const [fields, why] of cases) {
      const { resources, isExact, timeline } = whatIf(pictureWith(fields), ['pve3']);
      assert.deepEqual([resources[0]?.fate, resources[0]?.to, isExact], ['unknown', null, false]);
      assert.match(resources[0]?.why ?? '', why);
      assert.match(timeline.at(-1)?.text ?? '', /1 resource cannot be foreseen/);
    }
    const master = buildMaster({ state: 'unknown', node: null });
    assert.match(
      whatIf(pictureWith({ cluster: buildCluster('prod', { master }) }), ['pve3']).unknowns.join(),
      /Which node is the HA master was not reported/,
    );
  });

  it('never guesses: what was not reported is named, and nothing is called exact then', () => {
    const cases: [string, Partial<ClusterPicture>, RegExp][] = [
      [
        'votes',
        { nodes: pictureWith().nodes.map((node) => ({ ...node, votes: null })) },
        /Votes were not reported/,
      ],
      ['states', { resources: [service(103, 'pve3', { crmState: null })] }, /state of 1 HA resource/],
      [
        'rules',
        { cluster: buildCluster('prod', { sections: { haRules: { state: 'failed' } } }) },
        /The list of HA rules could not be read/,
      ],
      ['age', { cluster: buildCluster('prod', { freshness: { consecutiveFailures: 2 } }) }, /is old/],
      [
        'scheduler',
        { cluster: buildCluster('prod', { master: buildMaster({ scheduler: 'unknown' }) }) },
        /How HA compares nodes was not reported/,
      ],
      ['node', {}, /no node pve9/],
      [
        'manager',
        { cluster: buildCluster('prod', { master: buildMaster({ state: 'silent' }) }) },
        /The HA manager is silent/,
      ],
      [
        'local manager',
        {
          nodes: pictureWith().nodes.map((node) =>
            node.name === 'pve1' ? { ...node, lrm: buildLrm({ state: 'silent' }) } : node,
          ),
        },
        /places on pve1 may not start/,
      ],
      [
        'unknown guest',
        { rules: [rule('apart', { affinity: 'negative', resources: ['vm:103', 'vm:999'] })] },
        /Rule apart names vm:999, which this cluster does not have/,
      ],
    ];
    for (const [name, fields, expected] of cases) {
      const reported = whatIf(pictureWith(fields), name === 'node' ? ['pve9'] : ['pve3']);
      assert.equal(reported.isExact, false, name);
      assert.match(reported.unknowns.join(' '), expected, name);
    }
    const silent = whatIf(
      pictureWith({ nodes: pictureWith().nodes.map((node) => ({ ...node, votes: null })) }),
      ['pve3'],
    );
    assert.equal(silent.quorum.holds, null);
    assert.ok(silent.resources.every(({ fate }) => fate === 'unknown'));
  });
});

describe('foresight by static load', () => {
  it('sends things elsewhere than counting would', () => {
    const differing = Array.from({ length: 120 }, (_, seed) => {
      const places = (scheduler: 'basic' | 'static') => {
        const { nodes, homes, picture } = randomCluster(seed, { scheduler });
        return JSON.stringify(whatIf(picture(homes), [nodes.at(-1) ?? '']).resources);
      };
      return places('basic') === places('static') ? 0 : 1;
    }).reduce<number>((sum, one) => sum + one, 0);
    assert.ok(differing > 40, `only ${differing} of 120 clusters differ`);
  });

  it('names sizes that were not reported, and says how nodes are compared then', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'static' }) });
    const doubts = (fields: Partial<ClusterPicture>): string => {
      const reported = whatIf(pictureWith({ cluster, ...fields }), ['pve3']);
      assert.equal(reported.isExact, reported.unknowns.length === 0);
      return reported.unknowns.join(' ');
    };
    const { nodes, guests } = pictureWith();
    assert.equal(doubts({}), '');
    assert.match(
      doubts({ nodes: nodes.map((node) => (node.name === 'pve2' ? { ...node, maxCpu: null } : node)) }),
      /memory pve2 has was not reported, so nodes are compared by count/,
    );
    assert.match(doubts({ guests: guests.slice(1) }), /How large 1 HA resource is was not reported/);
    assert.match(
      doubts({ guests: guests.map((one) => ({ ...one, maxMemoryBytes: null })) }),
      /How large 3 HA resources are/,
    );
  });

  it('does not take the cores of a container for its limit where they may stand for none', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ scheduler: 'static' }) });
    const reported = (cores: number) =>
      whatIf(
        pictureWith({
          cluster,
          nodes: pictureWith().nodes.map((node) => ({ ...node, maxCpu: node.name === 'pve3' ? cores : 8 })),
          resources: [service(103, 'pve3', { kind: 'ct' })],
          guests: [guest(103, 'pve3', { kind: 'lxc', maxCpu: cores })],
        }),
        ['pve3'],
      );
    assert.match(reported(16).unknowns.join(), /Whether 1 container is limited in cores is not known/);
    assert.deepEqual([reported(8).unknowns, reported(8).isExact], [[], true]);
  });
});

describe('foresight and the engine', () => {
  const cases = (['basic', 'static', 'dynamic'] as const).flatMap((scheduler) =>
    Array.from({ length: scheduler === 'basic' ? 60 : 90 }, (_, index) => ({ scheduler, seed: index + 1 })),
  );
  for (const { scheduler, seed } of cases)
    it(`agree on where everything goes in cluster ${seed} by ${scheduler} load`, () => {
      const { nodes, sids, play, picture, pick } = randomCluster(seed, {
        priorities: seed % 2 === 0,
        scheduler,
      });
      const start = nodes.map((name) => `power ${name} on`);
      const before = play([start]);
      const [master = ''] = nodes;
      const other = nodes[1 + pick(nodes.length - 1)] ?? '';
      const lost = seed % 3 === 0 ? [other] : nodes.length < 5 ? [master] : [master, other];
      const after = play([start, [], [], lost.map((name) => `power ${name} off`)]);
      const reported = whatIf(picture(before), lost);
      assert.equal(reported.quorum.holds, true);
      const isOpen = scheduler === 'dynamic' || /still be on its way/.test(reported.unknowns.join());
      assert.equal(reported.isExact, !isOpen, reported.unknowns.join());
      const fates = new Map(
        reported.resources.map(({ sid, fate, to }) => [sid, fate === 'stuck' ? null : to]),
      );
      for (const sid of sids)
        assert.equal(
          fates.has(sid) ? fates.get(sid) : before.get(sid),
          after.get(sid),
          `${sid} when ${lost.join()} die: ${JSON.stringify([...before])}`,
        );
    });
});

describe('a guest that HA places where it cannot start', () => {
  const local = (fields: Partial<GuestTies> = {}): GuestTies =>
    buildTies({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }], ...fields });
  const { nodes, guests } = pictureWith();
  const having = nodes.map((node) => ({
    ...node,
    storages: [
      { name: 'local-lvm', shared: false, available: true, type: 'lvmthin' },
      ...(node.name === 'pve2' ? [] : [{ name: 'nfs', shared: true, available: true, type: null }]),
    ],
  }));
  const reported = (ties: GuestTies | null, fields: Partial<ClusterPicture> = {}) => {
    const answer = whatIf(
      pictureWith({
        nodes: having,
        guests: guests.map((one) => (one.vmid === 103 ? { ...one, ties } : one)),
        ...fields,
      }),
      ['pve3'],
    );
    return { ...answer, fated: answer.resources[0] };
  };

  it('stays down when its disk died with the node, after every try that HA makes', () => {
    const { fated, timeline, isExact, targets } = reported(local());
    assert.deepEqual([fated?.fate, fated?.from, fated?.to], ['fails', 'pve3', 'pve2']);
    assert.equal(
      fated?.why,
      'It cannot start on pve1: its disk on local-lvm is on pve3 only. Placed on pve2, but it cannot start there: its disk on local-lvm is on pve3 only.',
    );
    assert.equal(isExact, true);
    assert.match(timeline.map(({ text }) => text).join(' '), /1 is placed where it cannot start/);
    assert.deepEqual(
      targets.map(({ beforeBytes, afterBytes }) => beforeBytes === afterBytes),
      [true, true],
    );
  });

  it('starts from a replica, with a word on the age of its data', () => {
    const { fated } = reported(local({ replicatedTo: ['pve1', 'pve2'] }));
    assert.deepEqual([fated?.fate, fated?.to], ['recovers', 'pve1']);
    assert.match(fated?.why ?? '', /^Its data on local-lvm is as old as the last replication then\.$/);
  });

  it('is tried elsewhere as often as HA relocates it', () => {
    const nfs = buildTies({ storages: [{ name: 'nfs', shared: true, use: 'disk' }] });
    const crowded = [...pictureWith().resources, service(104, 'pve1')];
    const guestsThen = [...guests.slice(0, 2), guest(104, 'pve1'), guest(103, 'pve3', { ties: nfs })];
    const { fated } = reported(null, { resources: crowded, guests: guestsThen });
    assert.deepEqual([fated?.fate, fated?.to], ['recovers', 'pve1']);
    assert.match(
      fated?.why ?? '',
      /^It cannot start on pve2: its disk is on nfs, which pve2 does not have\.$/,
    );
    const stays = reported(null, {
      resources: crowded.map((one) => (one.sid === 'vm:103' ? { ...one, maxRelocate: 0 } : one)),
      guests: guestsThen,
    });
    assert.deepEqual([stays.fated?.fate, stays.fated?.to], ['fails', 'pve2']);
    const unreported = reported(null, {
      resources: crowded.map((one) => (one.sid === 'vm:103' ? { ...one, maxRelocate: null } : one)),
      guests: guestsThen,
    });
    assert.deepEqual([unreported.fated?.fate, unreported.isExact], ['unknown', false]);
    assert.match(unreported.fated?.why ?? '', /On how many others HA tries it was not reported/);
  });

  it('is not known to start when its disks were not read, and nothing is exact then', () => {
    const { fated, isExact, unknowns } = reported(null);
    assert.deepEqual([fated?.fate, fated?.to, isExact], ['unknown', 'pve1', false]);
    assert.equal(
      unknowns.join(),
      'Disks and devices of 1 HA resource were not read, so whether it can run elsewhere is not known.',
    );
    assert.equal(reported(local({ replicatedTo: null })).fated?.fate, 'unknown');
    assert.match(
      reported(local({ replicatedTo: null })).unknowns.join(),
      /Whether 1 HA resource can run where HA wants it/,
    );
  });

  it('does not matter for one that HA takes over without starting it', () => {
    const stopped = service(103, 'pve3', { crmState: 'stopped', requestState: 'stopped' });
    assert.deepEqual(
      reported(null, { resources: [stopped] }).resources.map(({ fate }) => fate),
      ['takenOver'],
    );
  });
});
