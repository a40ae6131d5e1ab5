import assert from 'node:assert/strict';
import type { IntentionallyOffMark, Silence } from '../../../../src/contract/model/alarms/acknowledgement.ts';
import { isCoveredByAcknowledgement } from '../../../../src/domain/alarms/suppression/acknowledgement.ts';
import { isIntentionallyOffState } from '../../../../src/domain/states/intentionallyOffStates.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import {
  buildGuest,
  buildLocalResources,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildStorage,
} from '../../../support/fleetBuilders.ts';
import { openAlarmFixture } from './support.ts';

type Fixture = Awaited<ReturnType<typeof openAlarmFixture>>;

describe('the extent of an acknowledgement', () => {
  const warning = { id: 'storageFull s', severity: 'warning', guests: [1, 2] } as const;
  const critical = { id: 'storageFull s critical', severity: 'critical', guests: [1, 2] } as const;

  it('includes an alarm that has improved', () => {
    assert.equal(isCoveredByAcknowledgement(critical, { ...warning, guests: [2] }), true);
  });

  it('excludes a higher severity, another guest and another subject', () => {
    const others = [
      critical,
      { ...warning, severity: 'critical' },
      { ...warning, guests: [3] },
      { ...warning, id: 'storageFull t' },
    ] as const;
    for (const other of others) assert.equal(isCoveredByAcknowledgement<number>(warning, other), false);
  });
});

describe('a silence', () => {
  let fixture: Fixture;
  beforeEach(async () => {
    fixture = await openAlarmFixture();
  });
  afterEach(() => fixture.close());

  /** Raises alarms about a node, a local storage of pve1 and two guests, and returns the kinds that are silenced. */
  async function silencedKinds(...changes: Partial<Silence>[]): Promise<string[]> {
    const base = {
      node: null,
      vmid: null,
      storage: null,
      kind: null,
      by: 'tom',
      comment: null,
      expiresAtMs: null,
    };
    const silences = changes.map((change, index) => ({
      id: `${index}`,
      atMs: 0,
      startsAtMs: 0,
      ...base,
      ...change,
    }));
    await fixture.change(
      { silences },
      {
        nodes: [buildOfflineNode('pve3', fixture.clock.now())],
        storages: [buildStorage('local', { node: 'pve1', nodes: ['pve1'], usedRatio: 0.99 })],
        resources: [
          buildResource(101, { node: 'pve1', state: 'error' }),
          buildResource(104, { node: 'pve2', state: 'error' }),
        ],
      },
    );
    return fixture
      .alarms()
      .flatMap(({ kind, acknowledged }) =>
        acknowledged === null || kind === 'noFailureTolerance' ? [] : kind,
      );
  }

  const cases: [string, Partial<Silence>[], string[]][] = [
    ['without criteria covers the cluster', [{}], ['nodeLost', 'resourceError', 'storageFull']],
    ['of a node covers its outage', [{ node: 'pve3' }], ['nodeLost']],
    [
      'of a node covers its local storage, but not an alarm that includes other nodes',
      [{ node: 'pve1' }],
      ['storageFull'],
    ],
    ['of a storage covers only that storage', [{ storage: 'local' }, { storage: 'nas' }], ['storageFull']],
    ['of guests does not cover the failure of their node', [{ vmid: 102 }, { vmid: 103 }, { vmid: 105 }], []],
    ['of one guest does not cover an alarm that includes another', [{ vmid: 101 }], []],
    ['of each guest covers their common alarm', [{ vmid: 101 }, { vmid: 104 }], ['resourceError']],
    ['of a kind covers only that kind', [{ kind: 'storageFull' }], ['storageFull']],
    ['requires all of its criteria', [{ kind: 'storageFull', node: 'pve3' }], []],
  ];
  for (const [title, silences, expected] of cases)
    it(title, async () => assert.deepEqual(await silencedKinds(...silences), expected));

  it('applies only between its start and its expiry', async () => {
    const nowMs = fixture.clock.now();
    const scheduled = { node: 'pve3', startsAtMs: nowMs + 60_000, expiresAtMs: nowMs + 120_000 };
    const seen = [];
    for (let step = 0; step < 3; step += 1) {
      seen.push(await silencedKinds(scheduled));
      await fixture.clock.advance(60_000);
    }
    assert.deepEqual(seen, [[], ['nodeLost'], []]);
  });
});

describe('a mark as intentionally off', () => {
  let fixture: Fixture;
  beforeEach(async () => {
    fixture = await openAlarmFixture();
  });
  afterEach(() => fixture.close());

  const marked = (type: IntentionallyOffMark['type'], name: string) => ({
    intentionallyOff: [{ type, name, by: null, atMs: null, comment: null, expiresAtMs: null }],
  });
  const isOff = (id: string): boolean => isIntentionallyOffState(fixture.model.state(id));
  const spare = () => ({ nodes: [buildOfflineNode('pve4', fixture.clock.now())] });
  const unavailable = (content: string[]) =>
    buildStorage('nas', {
      node: null,
      nodes: ['pve1'],
      unresponsiveNodes: ['pve1'],
      usedRatio: null,
      content,
    });

  it('removes the alarm of an empty node, and still reports that no vote is to spare', async () => {
    const quorum = { votes: 3, expectedVotes: 4, neededVotes: 3, margin: 0 };
    await fixture.change({ quorum, ...marked('node', 'pve4') }, spare());
    await fixture.clock.advance(3_000);
    assert.equal(isOff('node:c0.prod/pve4'), true);
    assert.deepEqual(fixture.kinds(), ['noVoteMargin', 'noFailureTolerance']);
  });

  it('does not apply to a node with guests that are down', async () => {
    await fixture.change(marked('node', 'pve3'), { nodes: [buildOfflineNode('pve3', fixture.clock.now())] });
    assert.equal(fixture.model.state('node:c0.prod/pve3')?.tone, 'fail');
    assert.deepEqual([fixture.kinds()[0], fixture.alarms()[0]?.guests.length], ['nodeLost', 3]);
  });

  it('names the guests whose state is unknown', async () => {
    const guests = [
      buildGuest(300, { node: 'pve4', status: 'unknown', haManaged: 'notManaged', haState: null }),
    ];
    await fixture.change(marked('node', 'pve4'), { ...spare(), guests });
    assert.deepEqual([fixture.kinds()[0], fixture.alarms()[0]?.guests.length], ['plannedOutage', 1]);
  });

  it('has no effect on a node that is online', async () => {
    await fixture.change(marked('node', 'pve2'), { nodes: [buildNode('pve2')] });
    assert.equal(fixture.model.state('node:c0.prod/pve2')?.tone, 'neutral');
  });

  it('removes the alarm of an unavailable storage, which mentions no disks if it holds only backups', async () => {
    await fixture.change({}, { storages: [unavailable(['backup'])] });
    assert.equal(fixture.alarms()[0]?.explanation, storageStateMessages.unavailableBackupsExplanation());
    await fixture.change(marked('storage', 'nas'));
    assert.deepEqual([fixture.kinds(), isOff('storage:c0.prod/nas')], [[], true]);
  });

  it('does not apply to a storage that is full, or that a running guest needs', async () => {
    const localResources = buildLocalResources({ storages: [{ name: 'nas', shared: true, use: 'disk' }] });
    const guests = [buildGuest(101, { node: 'pve1', localResources })];
    await fixture.change(marked('storage', 'nas'), { storages: [unavailable(['images'])], guests });
    assert.equal(fixture.kinds()[0], 'storageUnavailable');
    const full = { ...unavailable(['backup']), unresponsiveNodes: [], usedRatio: 0.99 };
    await fixture.change(marked('storage', 'nas'), { storages: [full] });
    assert.equal(fixture.kinds()[0], 'storageFull');
  });
});
