import assert from 'node:assert/strict';
import type { Ceph } from '../../../../src/contract/model/storage/ceph.ts';
import { severityOf } from '../../../../src/domain/alarms/alarm.ts';
import { cephStateMessages } from '../../../../src/domain/states/cephStateMessages.ts';
import { cephMessages } from '../../../../src/ha/ceph/cephMessages.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { alarmKindsForBanner } from '../../../../src/ui/cluster/tabTones.ts';
import { cephCards, cephStorageFacts } from '../../../../src/ui/haStatus/cephCard.ts';
import { stripRows } from '../../../../src/ui/history/stripRows.ts';
import { nodeImpactMessages } from '../../../../src/ui/operations/nodeImpactMessages.ts';
import { nodeShutdownEffects } from '../../../../src/ui/operations/nodeShutdownText.ts';
import { FakeCeph, type FakeLayout, httpError, readCeph } from '../../../support/fakeCeph.ts';
import {
  buildGuest,
  buildLocalResources,
  buildOfflineNode,
  buildResource,
  buildStorage,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openAlarmFixture } from './support.ts';

const twoPools: FakeLayout = {
  pools: [{ name: 'vms' }, { name: 'bulk' }, { name: '.mgr', application: 'mgr' }],
  storages: ['vms', 'bulk'].map((pool) => ({ storage: pool, type: 'rbd', pool })),
};
const timeout = httpError(500, 'got timeout');

describe('Ceph alarms', () => {
  let fixture: Awaited<ReturnType<typeof openAlarmFixture>>;
  beforeEach(async () => {
    fixture = await openAlarmFixture();
  });
  afterEach(() => fixture.close());

  /** VM 101 is on the storage `vms`, and VM 104 on `bulk`. Returns each alarm as its severity, kind and VMIDs. */
  async function alarmsFor(ceph: Ceph, offline: readonly string[] = []): Promise<string[]> {
    const on = (name: string) => buildLocalResources({ storages: [{ name, shared: true, use: 'disk' }] });
    await fixture.change(
      { ceph },
      {
        guests: [
          buildGuest(101, { node: 'pve1', localResources: on('vms') }),
          buildGuest(104, { node: 'pve2', localResources: on('bulk') }),
        ],
        storages: ['vms', 'bulk'].map((name) => buildStorage(name, { node: null })),
        nodes: offline.map((name) => buildOfflineNode(name, fixture.clock.now())),
      },
    );
    return fixture
      .alarms()
      .filter(({ kind }) => /^(ceph|storage)/.test(kind))
      .map((alarm) =>
        [severityOf(alarm), alarm.kind, ...alarm.guests.map(({ id }) => id.split('/')[1])].join(' '),
      );
  }
  const inactive = (pgId: string): FakeLayout => ({
    pgs: { 'active+clean': 95, down: 1 },
    checks: { PG_AVAILABILITY: { details: [`pg ${pgId} is down, acting [0]`] } },
  });

  const cases: [title: string, layout: FakeLayout, alarms: string[]][] = [
    ['a healthy cluster', {}, []],
    ['inactive groups without a check', { pgs: { incomplete: 9 } }, ['critical cephBlocked 101 104']],
    ['an inactive group in one pool', inactive('2.1f'), ['critical cephBlocked 104']],
    ["an inactive group in the manager's pool", inactive('3.0'), ['warning cephWarning']],
    ['groups that are peering', { pgs: { peering: 3, 'stale+active+clean': 93 } }, ['info cephNotice']],
    [
      'a full pool',
      {
        checks: {
          POOL_FULL: { details: ["pool 'vms' is full (no space)"] },
          OSD_FULL: { severity: 'HEALTH_ERR' },
        },
      },
      ['critical cephBlocked 101'],
    ],
    ['damaged data', { checks: { PG_DAMAGED: { severity: 'HEALTH_ERR' } } }, ['critical cephError 101 104']],
    [
      'a pool that needs every copy',
      { pools: [{ name: 'vms', size: 2 }, { name: 'bulk' }] },
      ['warning cephNoRedundancy 101'],
    ],
    ['two monitors', { monitors: ['pve1', 'pve2'] }, ['warning cephNoRedundancy 101 104']],
    ['a stopped OSD', { down: [2] }, ['warning cephDegraded 101 104']],
    ['a stopped monitor', { quorum: ['pve1', 'pve2'] }, ['warning cephDegraded 101 104']],
    ['no manager', { hasManager: false }, ['warning cephUnknown 101 104']],
    [
      'no manager, no OSD list, and one OSD left',
      { hasManager: false, down: [1, 2], responses: { '/osd': timeout } },
      ['critical cephBlocked 101 104', 'warning cephUnknown 101 104'],
    ],
    [
      'noout on a host',
      { checks: { OSD_FLAGS: { details: ['host pve3 has flags noout'] } } },
      ['info cephNotice'],
    ],
    [
      'norecover',
      { checks: { OSDMAP_FLAGS: { message: 'noout,norecover flag(s) set' } } },
      ['warning cephWarning 101 104'],
    ],
    ['a muted check', { checks: { OSD_NEARFULL: { muted: true } } }, ['info cephNotice']],
    ['an unknown check', { checks: { FROM_A_NEWER_CEPH: {} } }, ['warning cephWarning 101 104']],
    ['a missing privilege', { responses: { '/status': httpError(403, 'no') } }, ['info cephNotice']],
    [
      'only an external cluster',
      {
        storages: [{ storage: 'vms', type: 'rbd', monhost: '172.16.0.1' }],
        responses: { '/status': httpError(500, 'binary not installed: /usr/bin/ceph-mon') },
      },
      ['info cephNotice'],
    ],
  ];
  for (const [title, layout, alarms] of cases)
    it(`${title}: ${alarms.join(', ') || 'none'}`, async () => {
      assert.deepEqual((await alarmsFor(await readCeph({ ...twoPools, ...layout }))).sort(), alarms);
    });

  it('warn about a layout without redundancy only if HA guests depend on it', async () => {
    await alarmsFor(await readCeph({ ...twoPools, pools: [{ name: 'vms', size: 2 }, { name: 'bulk' }] }));
    const { model, clusterId } = fixture;
    const risks = async () => {
      await fixture.clock.advance(3_000);
      return [
        fixture.kinds().filter((kind) => kind === 'cephNoRedundancy' || kind === 'noFailureTolerance'),
        model.failureTolerance(clusterId)?.cause,
      ];
    };
    assert.deepEqual(await risks(), [['cephNoRedundancy'], 'ceph']);
    const guest = model.guest(model.guestId(clusterId, 101));
    await fixture.change(
      { ceph: model.cluster(clusterId)?.ceph ?? null },
      {
        guests: [
          buildGuest(101, {
            localResources: guest?.localResources ?? null,
            haManaged: 'notManaged',
            haState: null,
          }),
        ],
      },
    );
    assert.deepEqual(await risks(), [['noFailureTolerance'], 'ceph']);
  });

  it('are replaced by the alarm about an offline node, which says that Ceph is degraded', async () => {
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'];
    const layout = { nodes, monitors: nodes, pools: [{ name: 'vms', size: 4 }] };
    const isMentioned = () =>
      fixture
        .alarms()
        .find(({ kind }) => kind === 'nodeLost')
        ?.explanation.includes(cephStateMessages.degradedByNode());
    await alarmsFor(await readCeph(layout), ['pve3']);
    assert.equal(isMentioned(), false);
    assert.deepEqual(await alarmsFor(await readCeph({ ...layout, down: [2] }), ['pve3']), []);
    assert.equal(isMentioned(), true);
  });

  it('lead the first tab of the cluster page if they affect more guests than an offline node', async () => {
    await alarmsFor(await readCeph({ ...twoPools, pgs: { incomplete: 9 } }), ['pve4']);
    const { model } = fixture;
    const [blocked, offline] = fixture.alarms();
    assert.deepEqual([blocked?.kind, offline?.kind], ['cephBlocked', 'nodeLost']);
    assert.equal(
      alarmBanners(model, model.clusters(), null, false, alarmKindsForBanner('nodes'))[0]?.id,
      blocked?.id,
    );
  });

  it('color the timeline of a frozen guest', async () => {
    await alarmsFor(await readCeph({ ...twoPools, ...inactive('1.0') }));
    const { model, clock } = fixture;
    const entries = model.clusters();
    const { connection, record } = entries[0] ?? assert.fail();
    const snapshot = {
      events: [],
      completeFromMs: new Map([[connection.id, 0]]),
      recordedFromMs: new Map([[`${connection.id}.${record.key}`, 0]]),
    };
    const window = { fromMs: clock.now() - 60_000, toMs: clock.now() + 1_000 };
    const isRed = (vmid: number) =>
      stripRows({ model, entries, vmid, snapshot, window, nameOf: () => '' })
        .strips.at(-1)
        ?.segments.at(-1)?.tone === 'fail';
    assert.deepEqual([101, 104].map(isRed), [true, false]);
  });

  it('do not let a failover count as finished while its guest is frozen', async () => {
    const localResources = buildLocalResources({ storages: [{ name: 'vms', shared: true, use: 'disk' }] });
    const place = (node: string) => ({
      guests: [buildGuest(101, { node, localResources })],
      resources: [buildResource(101, { node })],
    });
    const isFinished = () => fixture.alarms().find(({ kind }) => kind === 'nodeLost')?.isRecoveryFinished;
    const blocked = await readCeph({ ...twoPools, ...inactive('1.0') });
    await alarmsFor(blocked);
    await alarmsFor(blocked, ['pve1']);
    await fixture.change({ ceph: blocked }, place('pve2'));
    assert.equal(isFinished(), false);
    await fixture.change({ ceph: await readCeph(twoPools) }, place('pve2'));
    assert.equal(isFinished(), true);
  });

  it('keep a block raised while Ceph does not respond', async () => {
    const ceph = new FakeCeph({ ...twoPools, ...inactive('1.0') });
    await ceph.run(5);
    ceph.layout = { ...twoPools, responses: { '/status': timeout } };
    await ceph.run(15);
    assert.deepEqual((await alarmsFor(ceph.record)).sort(), [
      'critical cephBlocked 101',
      'warning cephUnknown 101 104',
    ]);
  });

  it('advise starting a daemon only if its node is online', async () => {
    const ceph = await readCeph({ ...twoPools, down: [2] });
    const nextStep = () => fixture.alarms().find(({ kind }) => kind === 'cephDegraded')?.nextStep;
    await alarmsFor(ceph);
    assert.ok(nextStep()?.startsWith(cephStateMessages.startOsds({ osds: 'osd.2', nodes: 'pve3' })));
    await alarmsFor(ceph, ['pve3']);
    assert.ok(nextStep()?.startsWith(cephStateMessages.nodesOfflineNextStep({ nodes: 'pve3' })));
  });

  for (const [title, size, responses, isWarned] of [
    ['warn against stopping a node that Ceph needs', 3, {}, true],
    ['warn against stopping a node if the effect is unknown', 4, { '/osd': timeout }, true],
    ['do not warn against stopping a node that Ceph can lose', 4, {}, false],
  ] as const)
    it(title, async () => {
      const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'];
      const osds = nodes.map((node) => `rack ${node} ssd`);
      const pools = [{ name: 'vms', size }];
      await alarmsFor(await readCeph({ nodes, monitors: nodes, osds, pools, down: [2], responses }), [
        'pve3',
      ]);
      const state = cephCards(fixture.model, fixture.clusterId)[0]?.state;
      assert.equal(state?.code, cephStateMessages.degraded.code);
      assert.equal(state.nextStep?.includes(cephStateMessages.keepNodesRunning()), isWarned);
    });

  it('explain a timeout by the monitors on offline nodes', async () => {
    const ceph = await readCeph({ ...twoPools, monitors: ['pve3'], responses: { '/status': timeout } });
    assert.ok((await alarmsFor(ceph, ['pve3'])).includes('critical cephBlocked 101 104'));
    assert.equal(
      fixture.alarms().find(({ kind }) => kind === 'cephBlocked')?.nextStep,
      cephStateMessages.noMonitorQuorumNextStep(),
    );
  });

  it('show a block on the storage, the pages and the reboot prompt until it ends', async () => {
    const { model, clusterId } = fixture;
    const shown = () => [
      model.state('storage:c0.prod/vms')?.tone,
      cephCards(model, clusterId)[0]?.state.code,
      cephStorageFacts(model, clusterId, 'bulk')[0]?.state?.tone,
    ];
    await alarmsFor(await readCeph({ ...twoPools, ...inactive('1.0') }));
    assert.deepEqual(shown(), ['fail', cephStateMessages.blocked.code, 'warn']);
    const [warning = ''] = nodeShutdownEffects(model, clusterId, 'pve2', 'reboot_node').lines;
    assert.match(warning, messagePattern(cephMessages.waitForCeph, { node: 'pve2' }));
    await alarmsFor(await readCeph(twoPools));
    assert.deepEqual(shown(), ['neutral', cephStateMessages.healthy.code, 'ok']);
    assert.equal(
      nodeShutdownEffects(model, clusterId, 'pve2', 'reboot_node').lines.at(-1),
      nodeImpactMessages.cephContinues(),
    );
  });
});
