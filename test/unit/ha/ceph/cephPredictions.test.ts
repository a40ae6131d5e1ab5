import assert from 'node:assert/strict';
import { evaluateFailureTolerance } from '../../../../src/domain/states/failureTolerance.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { cephIoOf } from '../../../../src/ha/ceph/cephIo.ts';
import { cephMessages } from '../../../../src/ha/ceph/cephMessages.ts';
import { checkOutage, toOutageInputs } from '../../../../src/ha/prediction/checkOutage.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { maintenanceReadiness } from '../../../../src/ha/prediction/maintenance.ts';
import { storageOutageMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { powerOffWarnings } from '../../../../src/ha/prediction/storageOutage.ts';
import { whatIf } from '../../../../src/ha/prediction/whatIf.ts';
import { failureReport } from '../../../../src/ui/prediction/failureReport.ts';
import { maintenanceReport } from '../../../../src/ui/prediction/maintenanceReport.ts';
import {
  blockedCauseMessages,
  predictionPageMessages,
} from '../../../../src/ui/prediction/predictionPageMessages.ts';
import { type FakeLayout, httpError, readCeph } from '../../../support/fakeCeph.ts';
import { buildCluster, buildLocalResources } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { guest, snapshotWith } from '../snapshotBuilders.ts';

const fourNodes = ['pve1', 'pve2', 'pve3', 'pve4'];
const threeOsds = ['r pve1 ssd', 'r pve2 ssd', 'r pve3 ssd'];
const twoCopies: FakeLayout = { pools: [{ name: 'vms', size: 2 }] };
/** Each placement group has a copy on a given node with a chance of 2/3. */
const twoCopiesIn = (pgCount: number): FakeLayout => ({ pools: [{ name: 'vms', size: 2, pgCount }] });
const cephFs = {
  storages: [{ storage: 'isos', type: 'cephfs' }],
  pools: ['fs_meta', 'fs_data'].map((name) => ({ name, application: 'cephfs' })),
};
const filesystems = [{ name: 'fs', metadata_pool: 'fs_meta', data_pool: 'fs_data' }];
const activeServer = { name: 'a', host: 'pve1', state: 'up:active' };
const renamedHost = { osds: ['r pve1-fast ssd', ...threeOsds.slice(1)], pools: [{ name: 'vms', size: 2 }] };

describe('I/O on Ceph without some nodes', () => {
  const cases: [title: string, layout: FakeLayout, lost: string, io: string][] = [
    ['a healthy pool', {}, 'pve1', 'continues'],
    ['no spare copy, and 7 placement groups', twoCopiesIn(7), 'pve1', 'blocks'],
    ['no spare copy, and 6 placement groups', twoCopiesIn(6), 'pve1', 'unsafe'],
    [
      'many groups are backfilled',
      { pgs: { 'active+undersized+degraded+backfilling': 32 } },
      'pve1',
      'blocks',
    ],
    [
      'one group is backfilled',
      { pgs: { 'active+clean': 31, 'active+undersized+degraded+backfilling': 1 } },
      'pve1',
      'unsafe',
    ],
    ['a monitor is already down', { quorum: ['pve1', 'pve2'] }, 'pve1', 'blocks'],
    ['the node of that monitor', { quorum: ['pve1', 'pve2'] }, 'pve3', 'continues'],
    ['a tiebreaker outside the cluster', { monitors: ['pve1', 'pve2', 'witness'] }, 'pve1', 'continues'],
    ['a node without Ceph', { ...twoCopies, nodes: fourNodes, osds: threeOsds }, 'pve4', 'continues'],
    [
      'nodown is set',
      { checks: { OSDMAP_FLAGS: { message: 'noout,nodown flag(s) set' } } },
      'pve1',
      'blocks',
    ],
    ['no manager', { hasManager: false }, 'pve1', 'unknown'],
    ['no manager, and an OSD is down', { hasManager: false, down: [2] }, 'pve1', 'blocks'],
    ['an empty OSD tree', { responses: { '/osd': { root: { children: [] } } } }, 'pve1', 'unknown'],
    ['the pools cannot be read', { responses: { '/pool': httpError(500, 'boom') } }, 'pve1', 'unknown'],
    ['the CRUSH map cannot be read', { responses: { '/crush': httpError(500, 'boom') } }, 'pve1', 'unknown'],
    ['no CRUSH route, default rule', { responses: { '/crush': httpError(501, 'no') } }, 'pve1', 'continues'],
    [
      'no CRUSH route, other rule',
      { pools: [{ name: 'vms', rule: 'own' }], responses: { '/crush': httpError(501, 'no') } },
      'pve1',
      'unknown',
    ],
    ...(
      [
        ['one device class', threeOsds, 'blocks'],
        ['a class that the node lacks', [...threeOsds, 'r pve2 hdd', 'r pve3 hdd'], 'unknown'],
      ] as const
    ).map(([title, osds, io]): [string, FakeLayout, string, string] => [
      `an unknown rule, no spare copy, and ${title}`,
      {
        osds: [...osds],
        pools: [{ name: 'vms', rule: 'own', size: 2 }],
        responses: { '/crush': httpError(500, 'boom') },
      },
      'pve1',
      io,
    ]),
    ...[
      'take default; choosemsr 3 type host; emit',
      'take default; chooseleaf firstn 0 type room; emit',
      'take default; choose firstn 0 type host; emit',
    ].map((own): [string, FakeLayout, string, string] => [
      own,
      { rules: { own }, pools: [{ name: 'vms', rule: 'own' }] },
      'pve1',
      'unknown',
    ]),
    [
      'only the data pool is short of shards',
      {
        storages: [{ storage: 'ceph', type: 'rbd', pool: 'vms', 'data-pool': 'shards' }],
        rules: { ec: 'take default; chooseleaf indep 0 type host; emit' },
        pools: [{ name: 'vms' }, { name: 'shards', rule: 'ec', minSize: 3 }],
      },
      'pve1',
      'blocks',
    ],
    [
      'another pool is short',
      { pools: [{ name: 'vms' }, { name: 'scratch', size: 2 }] },
      'pve1',
      'continues',
    ],
    [
      'the pool of the storage is unknown, and the pools differ',
      {
        pools: [{ name: 'vms' }, { name: 'scratch', size: 2 }],
        responses: { '/storage': httpError(500, 'boom') },
      },
      'pve1',
      'unknown',
    ],
    ['a renamed CRUSH host', renamedHost, 'pve1', 'unknown'],
    [
      'a renamed CRUSH host with metadata',
      { ...renamedHost, responses: { '/metadata': { osd: [{ id: 0, hostname: 'pve1.example.net' }] } } },
      'pve1',
      'blocks',
    ],
    [
      'CephFS without a standby',
      { ...cephFs, responses: { '/fs': filesystems, '/mds': [activeServer] } },
      'pve1',
      'blocks',
    ],
    [
      'CephFS with a standby',
      {
        ...cephFs,
        responses: {
          '/fs': filesystems,
          '/mds': [activeServer, { name: 'b', host: 'pve2', state: 'up:standby' }],
        },
      },
      'pve1',
      'continues',
    ],
    [
      "monhost names the cluster's own monitors",
      {
        ...twoCopies,
        storages: [{ storage: 'ceph', type: 'rbd', pool: 'vms', monhost: '10.9.0.1:6789;10.9.0.2' }],
      },
      'pve1',
      'blocks',
    ],
  ];
  for (const [title, layout, lost, io] of cases)
    it(`${title}: ${io}`, async () => {
      const ceph = await readCeph(layout);
      const verdicts = ceph.storages.map((storage) => cephIoOf(ceph).afterFailure(storage, new Set([lost])));
      assert.deepEqual(
        verdicts.map((verdict) => [verdict.io, verdict.reason !== null]),
        [[io, io !== 'continues']],
      );
    });
});

describe('Ceph in predictions', () => {
  /** VMs 101 and 102 are on Ceph, 103 is not, and 104 is on Ceph without HA. */
  async function snapshotOf(layout: FakeLayout): Promise<ClusterSnapshot> {
    const localResources = buildLocalResources({ storages: [{ name: 'ceph', shared: true, use: 'disk' }] });
    const storages = [{ name: 'ceph', shared: true, available: true, type: null }];
    const base = snapshotWith();
    return {
      ...base,
      cluster: buildCluster('prod', { ceph: await readCeph(layout) }),
      nodes: base.nodes.map((node) => ({ ...node, storages })),
      guests: [
        guest(101, 'pve1', { localResources }),
        guest(102, 'pve2', { localResources }),
        guest(103, 'pve3'),
        guest(104, 'pve3', { localResources, haManaged: 'notManaged' }),
      ],
    };
  }
  const fateOf = (snapshot: ClusterSnapshot, node: string) => whatIf(snapshot, [node]).resources[0]?.outcome;
  const toleranceOf = (snapshot: ClusterSnapshot) =>
    evaluateFailureTolerance(
      snapshot.nodes.map(({ name }) => whatIf(snapshot, [name])),
      [],
    );

  it('is reported as degraded only if it loses OSDs and continues', async () => {
    const linesOf = async (layout: FakeLayout) => {
      const snapshot = await snapshotOf(layout);
      return [
        failureReport(snapshot, 'prod', ['pve1']).reasons.includes(predictionPageMessages.cephDegrades()),
        maintenanceReport(snapshot, 'prod', 'pve1').reasons.includes(
          predictionPageMessages.cephDegradesWhileOff(),
        ),
      ];
    };
    assert.deepEqual(await linesOf({}), [true, true]);
    assert.deepEqual(await linesOf(twoCopies), [false, false]);
    assert.deepEqual(await linesOf({ ...twoCopies, osds: threeOsds.slice(1) }), [false, false]);
  });

  it('is explained by a node that is already offline', async () => {
    const healthy = await snapshotOf({});
    const nodes = healthy.nodes.map((node) => ({ ...node, online: node.name !== 'pve3' }));
    const snapshot = { ...healthy, nodes };
    const note = predictionPageMessages.alreadyOffline({ nodes: 'pve3', count: 1 });
    assert.equal(failureReport(snapshot, 'prod', ['pve1']).reasons[0], note);
    assert.equal(maintenanceReport(snapshot, 'prod', 'pve1').reasons[0], note);
    assert.ok(!failureReport(snapshot, 'prod', ['pve3']).reasons.includes(note));
  });

  it('changes nothing while Ceph can spare the node', async () => {
    const snapshot = await snapshotOf({ checks: { RECENT_CRASH: {} } });
    assert.deepEqual([fateOf(snapshot, 'pve1'), whatIf(snapshot, ['pve1']).isExact], ['recovers', true]);
    assert.equal(toleranceOf(snapshot).tone, 'ok');
    assert.deepEqual(powerOffWarnings(snapshot, checkOutage(toOutageInputs(snapshot), 'pve1')), []);
  });

  it('fails the guests on a pool that blocks, and lists those that freeze elsewhere', async () => {
    const snapshot = await snapshotOf(twoCopies);
    const { frozen, unaffectedCount: staying } = whatIf(snapshot, ['pve1']);
    assert.deepEqual([fateOf(snapshot, 'pve1'), fateOf(snapshot, 'pve3')], ['fails', 'recovers']);
    assert.deepEqual([frozen.map(({ sid }) => sid), staying], [['vm:102', 'vm:104'], 1]);
    assert.match(toleranceOf(snapshot).badge, messagePattern(failureToleranceMessages.cephAnyNodeBadge));
    const readiness = maintenanceReadiness(snapshot, 'pve1');
    assert.equal(readiness.verdict, 'blocked');
    assert.deepEqual(
      readiness.reasons.slice(0, 2),
      powerOffWarnings(snapshot, checkOutage(toOutageInputs(snapshot), 'pve1'), new Set(['vm:101'])),
    );
  });

  it('freezes the guests that a drain migrates, with and without HA', async () => {
    const snapshot = await snapshotOf(twoCopies);
    for (const [node, sid] of [
      ['pve1', 'vm:101'],
      ['pve3', 'vm:104'],
    ] as const) {
      assert.deepEqual(
        maintenanceReadiness(snapshot, node).frozen.map((guest) => guest.sid),
        ['vm:101', 'vm:102', 'vm:104'],
      );
      const rows = maintenanceReport(snapshot, 'prod', node).outcomes.filter(({ id }) => id === sid);
      assert.deepEqual(
        rows.map(({ state }) => [state.code, state.tone]),
        [[predictionPageMessages.guestMovesAndFreezes.code, 'fail']],
      );
    }
  });

  it('is named as the cause of a bad verdict, with the offline node to bring back', async () => {
    const base = await snapshotOf({});
    const snapshot = {
      ...base,
      nodes: base.nodes.map((node) => ({ ...node, online: node.name !== 'pve3' })),
    };
    const offline = { nodes: 'pve3', count: 1 };
    for (const { verdict } of [
      failureReport(snapshot, 'prod', ['pve1']),
      maintenanceReport(snapshot, 'prod', 'pve1'),
    ])
      assert.deepEqual(
        [verdict.tone, verdict.details[0], verdict.nextStep],
        [
          'fail',
          blockedCauseMessages.cephBlockedNodesOffline(offline),
          blockedCauseMessages.bringBackOnline(offline),
        ],
      );
    const { verdict } = maintenanceReport(await snapshotOf(twoCopies), 'prod', 'pve1');
    assert.match(verdict.details[0] ?? '', messagePattern(cephMessages.tooFewCopies));
    assert.equal(verdict.nextStep, blockedCauseMessages.reviewCeph());
  });

  it('treats a probable block as not tolerated, and promises no recovery', async () => {
    const snapshot = await snapshotOf(twoCopiesIn(2));
    const { ceph, missingInputs, isExact } = whatIf(snapshot, ['pve1']);
    const reason = cephMessages.probablyBlocks({ pool: 'vms' });
    assert.deepEqual(ceph?.storages, [{ name: 'ceph', io: 'unsafe', reason, blockChance: 0.889 }]);
    assert.deepEqual([fateOf(snapshot, 'pve1'), isExact], ['unknown', false]);
    assert.ok(
      missingInputs.some((text) =>
        messagePattern(storageOutageMessages.guestsProbablyFreeze, { count: 2 }).test(text),
      ),
    );
    const { tone, cause } = toleranceOf(snapshot);
    assert.deepEqual(
      [tone, cause, maintenanceReadiness(snapshot, 'pve1').verdict],
      ['warn', 'ceph', 'blocked'],
    );
    const { verdict } = failureReport(snapshot, 'prod', ['pve2']);
    assert.deepEqual(
      [verdict.tone, verdict.details[0], verdict.nextStep],
      ['fail', reason, blockedCauseMessages.reviewCeph()],
    );
  });

  it('promises neither recovery nor tolerance if a block is unlikely but possible', async () => {
    const osds = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'].map((host) => `r ${host} ssd`);
    const snapshot = await snapshotOf({ ...twoCopiesIn(1), nodes: [...fourNodes, 'pve5'], osds });
    assert.equal(
      whatIf(snapshot, ['pve1']).ceph?.storages[0]?.reason,
      cephMessages.mayBlock({ pool: 'vms' }),
    );
    assert.deepEqual(
      [fateOf(snapshot, 'pve1'), toleranceOf(snapshot).tone, maintenanceReadiness(snapshot, 'pve1').verdict],
      ['unknown', 'unknown', 'blocked'],
    );
  });

  it('still blocks in the present without a manager, however few placement groups there are', async () => {
    const ceph = await readCeph({ ...twoCopiesIn(1), hasManager: false, down: [0] });
    assert.deepEqual(
      ceph.storages.map((storage) => cephIoOf(ceph).current(storage, new Set()).io),
      ['blocks'],
    );
  });

  it('blocks maintenance until recovery has finished', async () => {
    const snapshot = await snapshotOf({ pgs: { 'active+recovery_wait+degraded': 32 } });
    assert.deepEqual(
      [fateOf(snapshot, 'pve1'), maintenanceReadiness(snapshot, 'pve1').verdict],
      ['unknown', 'blocked'],
    );
  });

  it('is unknown for only the guests on Ceph if Ceph times out', async () => {
    const snapshot = await snapshotOf({ responses: { '/status': httpError(500, 'got timeout') } });
    assert.deepEqual([fateOf(snapshot, 'pve1'), fateOf(snapshot, 'pve3')], ['unknown', 'recovers']);
    assert.deepEqual(whatIf(snapshot, ['pve3']).missingInputs, [
      cephMessages.failed({ error: 'got timeout' }),
    ]);
    assert.deepEqual(
      [toleranceOf(snapshot).tone, maintenanceReadiness(snapshot, 'pve3').verdict],
      ['unknown', 'unknown'],
    );
  });

  it('is unknown for only the guests on Ceph while it reports an unknown check', async () => {
    const snapshot = await snapshotOf({ checks: { NEW_CHECK: {} } });
    assert.deepEqual([fateOf(snapshot, 'pve1'), fateOf(snapshot, 'pve3')], ['unknown', 'recovers']);
    assert.deepEqual(whatIf(snapshot, ['pve3']).missingInputs, [
      cephMessages.unknownCheck({ code: 'NEW_CHECK' }),
    ]);
    assert.deepEqual(
      [toleranceOf(snapshot).tone, maintenanceReadiness(snapshot, 'pve3').verdict],
      ['unknown', 'unknown'],
    );
  });

  it('still predicts a block while Ceph reports an unknown check', async () => {
    const snapshot = await snapshotOf({ ...twoCopies, checks: { NEW_CHECK: {} } });
    assert.equal(fateOf(snapshot, 'pve1'), 'fails');
  });

  for (const [title, checks] of [
    ['a harmless check', { RECENT_CRASH: {} }],
    ['a documented warning', { OSD_UPGRADE_FINISHED: {}, DB_DEVICE_STALLED_READ_ALERT: {} }],
    ['an unknown check that is muted', { NEW_CHECK: { muted: true } }],
  ] as const)
    it(`is exact despite ${title}`, async () => {
      const snapshot = await snapshotOf({ checks });
      assert.equal(fateOf(snapshot, 'pve1'), 'recovers');
      assert.deepEqual(whatIf(snapshot, ['pve1']).missingInputs, []);
    });

  it('assumes that an external cluster keeps working, and says so', async () => {
    const snapshot = await snapshotOf({
      ...twoCopies,
      storages: [{ storage: 'ceph', type: 'rbd', pool: 'vms', monhost: '172.16.0.1 172.16.0.2' }],
    });
    assert.equal(fateOf(snapshot, 'pve1'), 'recovers');
    assert.deepEqual(whatIf(snapshot, ['pve1']).missingInputs, [cephMessages.external({ storage: 'ceph' })]);
  });
});
