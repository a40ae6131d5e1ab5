import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { formatDayAndTime } from '../../../../src/base/formatTime.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { GuestDetail } from '../../../../src/contract/model/guests/guestDetail.ts';
import { guestBackupsSchema } from '../../../../src/contract/model/guests/guestFacts.ts';
import { noReplication } from '../../../../src/contract/model/replicationOf.ts';
import { replicationJobSchema } from '../../../../src/contract/model/storage/replicationJob.ts';
import type { Tone } from '../../../../src/contract/stateView.ts';
import type { ModelChange } from '../../../../src/domain/fleet/fleetModel.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { dataGapMessages } from '../../../../src/ha/checks/dataGapMessages.ts';
import { explanationMessages } from '../../../../src/ha/prediction/explanationMessages.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { guestTaskMessages } from '../../../../src/ui/changes/guestTaskMessages.ts';
import { taskState } from '../../../../src/ui/changes/guestTasks.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { guestPageHeader, tabBlocks } from '../../../../src/ui/guest/guestContent.ts';
import type { GuestPageModel } from '../../../../src/ui/guest/guestModel.ts';
import type { GuestDetailResult } from '../../../../src/ui/guest/guestPageInput.ts';
import { guestPageMessages } from '../../../../src/ui/guest/guestPageMessages.ts';
import { GuestView } from '../../../../src/ui/guest/guestView.ts';
import { haFieldMessages } from '../../../../src/ui/haStatus/haFieldMessages.ts';
import { placementViewMessages } from '../../../../src/ui/prediction/placementViewMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildCopy, buildCoverage } from '../../../support/backupFixtures.ts';
import {
  buildCluster,
  buildDetail,
  buildError,
  buildFleet,
  buildGroup,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { onlyConnection, openModel } from '../support.ts';

const read = (overrides: Partial<GuestDetail> = {}): GuestDetailResult => ({
  state: 'read',
  detail: buildDetail(overrides),
});

function page(
  vmid: number,
  records: Partial<FleetRecords> = buildFleet(),
  reading: GuestDetailResult = read(),
  atMs = builtAtMs,
): GuestPageModel {
  const { model } = openModel({ demo: records });
  return new GuestView(model, `guest:demo.prod/${vmid}`).build(reading, 'hour', atMs);
}

/** The value of a fact on the HA card. */
const fact = (model: GuestPageModel, label: string): string | undefined =>
  model.ha.facts.find((candidate) => candidate.label === label)?.value;
const notReported = commonMessages.unknown();
const activeRule = `db-apart (${placementStateMessages.active()})`;
const breadcrumb = [
  { label: 'prod', action: { kind: 'open', id: 'cluster:demo.prod' } },
  { label: 'pve1', action: { kind: 'open', id: 'node:demo.prod/pve1' } },
];

describe('guest page', () => {
  it('has a line on performance only for a bottleneck, and any other answer in the tooltip of its state', () => {
    const placesOf = (tone: Tone) => {
      const performance = { code: 'any', summary: 'The answer.', tone, neighborVmid: null };
      const guest = page(101, buildFleet(), read({ performance }));
      return [tabBlocks('summary', guest, null), guestPageHeader(guest, 'summary', null).state].map((part) =>
        JSON.stringify(part).includes(performance.summary),
      );
    };
    for (const tone of ['warn', 'fail'] as const) assert.deepEqual(placesOf(tone), [true, false]);
    for (const tone of ['neutral', 'unknown'] as const) assert.deepEqual(placesOf(tone), [false, true]);
  });

  it('marks the metrics of a guest on an offline node as last known', () => {
    const lost = page(102, {
      ...buildFleet(),
      nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs), buildNode('pve3')],
    });
    assert.match(
      lost.ha.summary,
      messagePattern(placementViewMessages.nodeOfflineRestart, { node: 'pve2', target: /pve\d/ }),
    );
    const usage = messagePattern(commonMessages.usedOfTotal, {
      used: /\d+%/,
      total: messagePattern(guestPageMessages.cores, { count: /\d+/ }),
    });
    assert.match(lost.guest.cpu, messagePattern(guestPageMessages.lastKnownUsage, { usage }));
    assert.match(lost.guest.memory, messagePattern(guestPageMessages.lastKnownUsage));
  });

  it('does not recommend a restore while the cluster has no quorum', () => {
    const quorum = { state: 'notQuorate', votes: 1, expectedVotes: 3 } as const;
    const lost = page(103, {
      ...buildFleet(),
      clusters: [buildCluster('prod', { quorum })],
      nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildOfflineNode('pve3', builtAtMs)],
      guests: [buildGuest(103, { haManaged: 'notManaged' })],
    });
    assert.equal(lost.ha.summary, guestPageMessages.unmanagedNodeUnreachable({ node: 'pve1' }));
  });

  for (const [ownReport, advice] of [
    [undefined, 'unmanagedWithReplica'],
    [{ runningVmids: [103] as number[], stoppedVmids: [] as number[] }, 'unmanagedNodeUnreachable'],
  ] as const)
    it(`recommends ${ownReport ? 'no recovery on an isolated' : 'the replica on a dead'} node`, () => {
      const job = replicationJobSchema.parse({
        vmid: 103,
        jobId: '103-0',
        delay: null,
        target: 'pve2',
        lastSyncMs: builtAtMs,
      });
      const lost = page(103, {
        ...buildFleet(),
        clusters: [buildCluster('prod', { replication: { ...noReplication, jobs: [job] } })],
        nodes: [{ ...buildOfflineNode('pve1', builtAtMs), ownReport }, buildNode('pve2'), buildNode('pve3')],
        guests: [buildGuest(103, { haManaged: 'notManaged' })],
      });
      assert.match(lost.ha.summary, messagePattern(guestPageMessages[advice], { node: 'pve1' }));
    });

  const replicaTime = guestPageMessages.replicaTime({ target: 'pve2', time: formatDayAndTime(builtAtMs) });
  const noQuorum = { quorum: { state: 'notQuorate', votes: 1, expectedVotes: 3 } } as const;
  const precautions = guestPageMessages.restorePrecautions({ node: 'pve1' });
  const restore = guestPageMessages.unmanagedNodeOffline({ node: 'pve1' });
  for (const [situation, fields, cluster, expected, needsCheck] of [
    ['is current', {}, {}, replicaTime, false],
    ['is in a cluster without quorum', {}, noQuorum, replicaTime, false],
    ['missed its last sync', { failCount: 1 }, {}, replicaTime, true],
    [
      'has an unknown age',
      { lastSyncMs: null, isReported: false },
      {},
      guestPageMessages.replicaTimeUnknown({ target: 'pve2' }),
      true,
    ],
    ['was never completed', { lastSyncMs: null }, {}, restore, false],
    [
      'is not on the target',
      { lastSyncMs: null, isReported: false, targetVolumes: { tank: [] } },
      {},
      restore,
      false,
    ],
    ['lacks a disk', { missingVolumes: ['tank:vm-103-disk-1'] }, {}, restore, false],
  ] as const)
    it(`advises on a dead node's guest whose replica ${situation}`, () => {
      const healthy = { delay: null, target: 'pve2', isReported: true, lastSyncMs: builtAtMs };
      const jobs = [replicationJobSchema.parse({ vmid: 103, jobId: '103-0', ...healthy, ...fields })];
      const { summary } = page(103, {
        ...buildFleet(),
        clusters: [buildCluster('prod', { ...cluster, replication: { ...noReplication, jobs } })],
        nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
        guests: [buildGuest(103, { haManaged: 'notManaged' })],
      }).ha;
      assert.ok(summary.includes(expected), summary);
      assert.equal(summary.includes(guestPageMessages.checkReplica()), needsCheck);
      assert.equal(summary.includes(precautions), expected === restore);
    });

  const backupMs = builtAtMs - 6 * 3_600_000;
  const volume = 'tank:vm-103-disk-1';
  const listed = { targetVolumes: { tank: [volume] } };
  for (const [situation, fields, verdict, source, isBackedUp, mayHaveSynced] of [
    ['the job is disabled', { isEnabled: false }, 'usable', 'choice', true, false],
    ['the job keeps failing', { failCount: 50 }, 'usable', 'choice', true, false],
    ['the job runs rarely', listed, 'usable', 'choice', true, false],
    ['the backup is damaged', {}, 'damaged', 'replica', true, false],
    ['the replica is newer', { lastSyncMs: builtAtMs }, 'usable', 'replica', true, false],
    ['later syncs may have been missed', { nextSyncMs: backupMs - 1000 }, 'usable', 'choice', true, true],
    ['a sync was hanging', { runningSinceMs: backupMs - 1000 }, 'usable', 'choice', true, true],
    [
      'the last sync is only a stored one',
      { isEnabled: false, failCount: null },
      'usable',
      'choice',
      true,
      true,
    ],
    ['only the replica has a disk', listed, 'usable', 'choice', false, false],
    ['only the replica may have a disk', { targetVolumes: { tank: null } }, 'usable', 'choice', false, false],
    ['the backup is unchecked', {}, 'unknown', 'choice', true, false],
    ['both lack a disk', {}, 'usable', 'choice', false, false],
  ] as const)
    it(`advises a ${source} for a dead node's guest if ${situation}`, () => {
      const state = {
        isEnabled: true,
        isReported: true,
        failCount: 0,
        lastSyncMs: backupMs - 86_400_000,
        nextSyncMs: builtAtMs,
      };
      const jobs = [
        replicationJobSchema.parse({ vmid: 103, jobId: '103-0', target: 'pve2', ...state, ...fields }),
      ];
      const { model } = openModel({
        demo: {
          ...buildFleet(),
          clusters: [buildCluster('prod', { replication: { ...noReplication, jobs } })],
          nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
          guests: [buildGuest(103, { haManaged: 'notManaged' })],
        },
      });
      const value = guestBackupsSchema.parse({
        serverTimeMs: builtAtMs,
        backups: [{ storage: 'pbs', takenAtSeconds: backupMs / 1000, verdict }],
        coverage: {
          ...buildCoverage(103),
          profile: { disks: [{ key: 'scsi1', volume, storage: 'tank', isReplicated: true, isBackedUp }] },
          copies: [
            buildCopy('pbs', { disks: isBackedUp ? [{ key: 'scsi1', volume, sizeBytes: null }] : [] }),
          ],
        },
      });
      const extraFacts = { facts: { value: null, error: null }, backups: { value, error: null } };
      const { summary } = new GuestView(model, 'guest:demo.prod/103').build(read(), 'hour', builtAtMs, {
        extraFacts,
      }).ha;
      const names = { node: 'pve1', target: 'pve2', time: formatDayAndTime(backupMs) };
      const expected = {
        replica: guestPageMessages.unmanagedWithReplica(names),
        choice: guestPageMessages.unmanagedWithBothSources(names),
      }[source];
      assert.equal(summary.includes('scsi1'), 'targetVolumes' in fields && !isBackedUp);
      assert.equal(summary.includes(guestPageMessages.mayHaveSyncedLater(names)), mayHaveSynced);
      assert.equal(summary.includes(precautions), source === 'choice');
      assert.ok(summary.startsWith(expected), summary);
    });

  it("advises on a dead node's guest that HA ignores as on one without HA", () => {
    const { summary } = page(101, {
      ...buildFleet(),
      nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
      resources: [buildResource(101, { requestState: 'ignored' })],
    }).ha;
    assert.ok(summary.includes(restore), summary);
  });

  it('describes an unmanaged guest on an offline node, without inventing its usage', () => {
    const unread = { cpuRatio: null, maxCpu: null, memoryBytes: null, maxMemoryBytes: 4 * 1024 ** 3 };
    const lost = page(103, {
      ...buildFleet(),
      nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
      guests: [buildGuest(103, { haManaged: 'notManaged', ...unread })],
    });
    assert.match(lost.ha.summary, messagePattern(guestPageMessages.unmanagedNodeOffline, { node: 'pve1' }));
    assert.deepEqual(
      [lost.guest.cpu, lost.guest.memory],
      [notReported, guestPageMessages.usageNotReported({ total: '4 GiB' })],
    );
  });

  it('prefers the guest list to older details, and ignores the details of another guest', () => {
    const left = page(101, {
      ...buildFleet(),
      resources: [],
      guests: [buildGuest(101, { haManaged: 'notManaged' })],
    });
    assert.equal(left.ha.managed, 'no');
    const other = page(104, { ...buildFleet(), guests: [buildGuest(104, { haManaged: 'unknown' })] });
    assert.equal(other.ha.managed, 'unknown');
    assert.deepEqual(other.config.sections, []);
    const fallback = page(101, {
      ...buildFleet(),
      resources: [],
      guests: [buildGuest(101, { haManaged: 'unknown' })],
    });
    assert.equal(fallback.ha.managed, 'yes');
  });

  it('derives its address and title from the ID', () => {
    const { model } = openModel({ demo: buildFleet() });
    const view = new GuestView(model, 'guest:demo.prod/101');
    assert.deepEqual(view.address, { connectionId: 'demo', cluster: 'prod', vmid: 101 });
    assert.deepEqual([view.clusterId, view.title], ['cluster:demo.prod', 'guest-101 (VM 101)']);
    assert.equal(new GuestView(model, 'guest:demo.prod/999').title, 'VMID 999');
    assert.equal(new GuestView(model, 'nonsense').address, null);
  });

  it('explains the placement on request, and recomputes it only after a relevant change', async () => {
    const fixture = openModel({ demo: buildFleet() });
    const changes: ModelChange[] = [];
    fixture.model.onDidChange((change) => changes.push(change));
    await fixture.clock.advance(250);
    changes.splice(0);
    const view = new GuestView(fixture.model, 'guest:demo.prod/101');
    const placement = (shouldExplainPlacement = true) =>
      view.build(read(), 'hour', builtAtMs, { shouldExplainPlacement }).ha.placement;
    assert.equal(placement(false), null);
    const part = placement();
    assert.ok(part !== null);
    assert.match(
      part.summary,
      messagePattern(explanationMessages.alreadyRunning, { guest: /VM 101.*?/, node: 'pve1' }),
    );
    assert.equal(part.movement.code, placementViewMessages.stays.code);
    assert.deepEqual(
      part.rules.map(({ name, state }) => [name, state.code]),
      [[placementViewMessages.ruleName({ name: 'db-apart' }), placementViewMessages.ruleRestricts.code]],
    );
    assert.deepEqual(
      part.nodes.map(({ node, state }) => [node, state.label]),
      [
        ['pve1', placementViewMessages.onCurrentNode({ eligibility: placementViewMessages.eligible() })],
        ['pve2', placementViewMessages.excluded()],
        ['pve3', placementViewMessages.eligible()],
      ],
    );

    onlyConnection(fixture).change({
      guests: [buildGuest(103, { haManaged: 'notManaged', haState: null, cpuRatio: 0.9 })],
    });
    await fixture.clock.advance(250);
    for (const change of changes.splice(0)) view.isAffectedBy(change);
    assert.equal(placement(), part);
    onlyConnection(fixture).change({ nodes: [buildNode('pve3', { haState: 'maintenance' })] });
    await fixture.clock.advance(250);
    assert.ok(changes.splice(0).some((change) => view.isAffectedBy(change)));
    const later = placement();
    assert.ok(later !== null && later !== part);
    assert.equal(later.nodes[2]?.reason, explanationMessages.nodeInMaintenance());
  });

  it('has no placement explanation for a guest that HA does not manage', () => {
    const { model } = openModel({ demo: buildFleet() });
    for (const vmid of [103, 999]) {
      const view = new GuestView(model, `guest:demo.prod/${vmid}`);
      assert.equal(
        view.build(read(), 'hour', builtAtMs, { shouldExplainPlacement: true }).ha.placement,
        null,
      );
    }
  });

  it('has one link to a standalone node in its breadcrumb', () => {
    const clusters = [buildCluster('prod', { mode: 'standalone' })];
    assert.equal(page(101, { ...buildFleet(), clusters }).breadcrumb.length, 1);
  });

  it('shows how HA manages a guest', () => {
    const model = page(101);
    assert.deepEqual(model.breadcrumb, breadcrumb);
    assert.equal(model.ha.managed, 'yes');
    assert.equal(
      model.ha.summary,
      `${guestPageMessages.managedOnCluster({ cluster: 'prod' })} ${placementViewMessages.ifNodeFailsRestart({ node: 'pve1', target: 'pve3' })}`,
    );
    assert.deepEqual(
      [
        commonMessages.state,
        guestPageMessages.crmState,
        guestPageMessages.requestState,
        commonMessages.node,
        guestPageMessages.rules,
        guestPageMessages.maxRestart,
        guestPageMessages.maxRelocate,
        guestPageMessages.failback,
      ].map((label) => fact(model, label())),
      [
        haResourceStateMessages.started(),
        undefined,
        'started',
        'pve1',
        activeRule,
        '1',
        '1',
        commonMessages.yes(),
      ],
    );
  });

  it('distinguishes zero from a missing value', () => {
    const resource = buildResource(101, { maxRestart: 0, maxRelocate: null, failback: null, crmState: null });
    const model = page(101, { ...buildFleet(), resources: [resource] });
    assert.deepEqual(
      [
        guestPageMessages.maxRestart,
        guestPageMessages.maxRelocate,
        guestPageMessages.failback,
        guestPageMessages.crmState,
      ].map((label) => fact(model, label())),
      ['0', notReported, notReported, stateMessages.notReported()],
    );
  });

  it('shows the HA group, and also the rules during the migration to rules', () => {
    const of = (placementModel: 'groups' | 'both', group: string | null) =>
      page(101, { ...buildFleet('prod', { placementModel }), resources: [buildResource(101, { group })] });
    const groupAndRules = (model: GuestPageModel) => [
      fact(model, guestPageMessages.group()),
      fact(model, guestPageMessages.rules()),
    ];
    assert.deepEqual(groupAndRules(of('groups', 'db')), ['db', undefined]);
    assert.deepEqual(groupAndRules(of('groups', null)), [commonMessages.none(), undefined]);
    assert.deepEqual(groupAndRules(of('both', 'db')), ['db', activeRule]);
  });

  it('predicts no restart if the rules prevent it or the outcome is unknown', () => {
    const sentence = (records: Partial<FleetRecords>): string =>
      page(101, { ...buildFleet(), ...records }).ha.summary;
    const group = buildGroup('dongle', { restricted: true, nodes: [{ name: 'pve1', priority: null }] });
    assert.match(
      sentence({ groups: [group], resources: [buildResource(101, { node: 'pve1', group: 'dongle' })] }),
      new RegExp(
        `${messagePattern(placementViewMessages.ifNodeFailsStuck, { node: 'pve1' }).source} ${messagePattern(predictionMessages.groupAllowsOnly, { group: 'dongle', nodes: 'pve1' }).source}`,
      ),
    );
    assert.match(
      sentence({ nodes: ['pve1', 'pve2', 'pve3'].map((name) => buildNode(name, { votes: null })) }),
      messagePattern(placementViewMessages.ifNodeFailsUnknown, { node: 'pve1' }),
    );
  });

  it('predicts no restart if the requested state rules it out', () => {
    const of = (requestState: string) =>
      page(101, { ...buildFleet(), resources: [buildResource(101, { requestState, state: requestState })] })
        .ha.summary;
    assert.match(of('disabled'), messagePattern(guestPageMessages.requestedDisabled));
    assert.match(of('ignored'), messagePattern(guestPageMessages.requestedIgnored));
    assert.match(of('stopped'), messagePattern(guestPageMessages.requestedStopped));
  });

  it('says that a guest is not managed by HA, and links to the cluster', () => {
    const model = page(103);
    assert.equal(model.ha.managed, 'no');
    assert.equal(model.ha.summary, guestPageMessages.unmanaged({ node: 'pve1' }));
    assert.deepEqual(model.ha.clusterPage, { kind: 'open', id: 'cluster:demo.prod', tab: 'ha' });
    assert.deepEqual(model.ha.facts, []);
  });

  it('explains the missing privilege instead of showing empty sections for a hidden guest', () => {
    const right = { part: 'guests', extent: 'all', privilege: 'VM.Audit', path: '/vms' } as const;
    const hidden = page(
      999,
      { ...buildFleet(), clusters: [buildCluster('prod', { missingReadPrivileges: [right] })] },
      read({ vmid: 999, guest: null, resource: null, config: null, status: null }),
    );
    const reason = dataGapMessages.partHidden({
      part: dataGapMessages.guestsPart(),
      privilege: 'VM.Audit',
      path: '/vms',
    });
    const why = guestPageMessages.sectionNotReported({ reason });
    assert.deepEqual([hidden.load.notice, hidden.tasks.notice, hidden.config.notice], [why, why, why]);
    assert.ok(hidden.ha.summary.startsWith(`${guestPageMessages.managementUnknownExplanation()} ${why}`));
  });

  it('never treats missing or stale data as not managed', () => {
    const unreported = page(104, { ...buildFleet(), guests: [buildGuest(104, { haManaged: 'unknown' })] });
    assert.equal(unreported.ha.managed, 'unknown');
    assert.equal(
      unreported.ha.summary,
      [
        guestPageMessages.managementUnknownExplanation(),
        guestPageMessages.managementNotReported(),
        guestPageMessages.recoveryUnknown(),
      ].join(' '),
    );
    const old = page(103, buildFleet(), read(), builtAtMs + 120_000);
    assert.equal(old.ha.managed, 'unknown');
    assert.match(old.ha.summary, messagePattern(guestPageMessages.clusterUnreachable));
    assert.match(old.ha.summary, messagePattern(guestPageMessages.wasUnmanaged, { time: /\d\d:\d\d/ }));
    const missing = page(999, buildFleet(), { state: 'failed', error: buildError(), detail: null });
    assert.equal(missing.ha.managed, 'unknown');
    assert.match(missing.ha.summary, messagePattern(connectionErrorMessages.timeout));
    for (const { summary: sentence } of [unreported.ha, old.ha, missing.ha])
      assert.doesNotMatch(sentence, messagePattern(guestPageMessages.unmanaged));
  });

  it('shows the last known HA state when the data is stale', () => {
    const model = page(101, buildFleet('prod', { quorum: { state: 'notQuorate', margin: -1 } }));
    assert.equal(model.ha.managed, 'yes');
    assert.match(
      model.ha.summary,
      messagePattern(guestPageMessages.wasManagedOnCluster, { cluster: 'prod' }),
    );
    assert.equal(
      fact(model, commonMessages.state()),
      stateMessages.lastKnown({ state: haResourceStateMessages.started() }),
    );
    assert.equal(model.guest.state.tone, 'unknown');
  });

  it('shows a stopped HA guest as down without quorum, and predicts no failure for it', () => {
    const fleet = buildFleet('prod', { quorum: { state: 'notQuorate', margin: -1 } });
    const guests = [buildGuest(101, { status: 'stopped' })];
    const { guest, ha } = page(101, { ...fleet, guests });
    assert.equal(guest.state.tone, 'fail');
    assert.equal(ha.keyFacts[0]?.state?.tone, 'fail');
    assert.equal(ha.failover, guest.state.explanation);
    const resources = [buildResource(101, { requestState: 'stopped', state: 'stopped' })];
    assert.equal(page(101, { ...fleet, guests, resources }).guest.state.tone, 'unknown');
  });

  it('explains how to regain quorum for an HA guest if one of two votes is left', () => {
    const quorum = { state: 'notQuorate', votes: 1, expectedVotes: 2, respondingNode: 'pve2' } as const;
    const nodes = [buildOfflineNode('pve1', builtAtMs), buildNode('pve2')];
    const { ha } = page(101, { ...buildFleet('prod', { quorum }), nodes });
    assert.equal(ha.managed, 'yes');
    assert.ok(ha.failover.endsWith(guestPageMessages.forceQuorum({ node: 'pve1', survivor: 'pve2' })));
  });

  it('reports a missing HA status if only the guest list marks the guest as managed', () => {
    const model = page(101, { ...buildFleet(), resources: [] }, read({ resource: null }));
    assert.equal(model.ha.managed, 'yes');
    assert.match(model.ha.summary, messagePattern(guestPageMessages.haStatusUnavailable));
    assert.equal(fact(model, commonMessages.state()), notReported);
  });

  it('notes when the actual state differs from the requested one', () => {
    const model = page(101, { ...buildFleet(), resources: [buildResource(101, { state: 'error' })] });
    assert.equal(
      fact(model, guestPageMessages.requestState()),
      haFieldMessages.requestStateDiffers({ state: 'started' }),
    );
  });

  it('keeps reporting a move', () => {
    const fixture = openModel({ demo: buildFleet() });
    const view = new GuestView(fixture.model, 'guest:demo.prod/101');
    view.build(read(), 'hour', builtAtMs);
    onlyConnection(fixture).change({ guests: [buildGuest(101, { node: 'pve2' })] });
    const expected = messagePattern(guestPageMessages.moved, {
      from: 'pve1',
      to: 'pve2',
      time: /\d\d:\d\d/,
    });
    assert.match(view.build(read(), 'hour', builtAtMs + 1_000).lastMove?.value ?? '', expected);
    assert.match(view.build(read(), 'hour', builtAtMs + 60_000).lastMove?.value ?? '', expected);
  });

  it('takes the name and node from the guest list rather than older details', () => {
    const model = page(
      101,
      buildFleet(),
      read({ guest: buildGuest(101, { name: 'old name', node: 'pve9' }) }),
    );
    assert.equal(model.header.title, 'guest-101 (VM 101)');
    assert.deepEqual(model.breadcrumb, breadcrumb);
  });

  it('sorts the configuration into sections', () => {
    const config = {
      cores: '4',
      scsi10: 'b',
      scsi2: 'a',
      net0: 'virtio',
      ipconfig0: 'ip=dhcp',
      nameserver: '1.1.1.1',
      args: '-foo',
      unused0: 'x',
    };
    const sections = page(101, buildFleet(), read({ config })).config.sections;
    assert.deepEqual(
      sections.map(({ title, entries }) => `${title}: ${entries.map(({ key }) => key).join(' ')}`),
      [
        `${guestPageMessages.systemSection()}: cores`,
        `${guestPageMessages.disksSection()}: scsi2 scsi10 unused0`,
        `${guestPageMessages.network()}: net0`,
        `${guestPageMessages.cloudInitSection()}: ipconfig0 nameserver`,
        `${guestPageMessages.otherSection()}: args`,
      ],
    );
  });

  it('shows pending changes next to the current configuration', () => {
    const pending = [
      { key: 'memory', currentValue: '4096', next: '8192' },
      { key: 'scsi1', currentValue: null, next: 'local-lvm:vm-101-disk-1,size=8G' },
      { key: 'tags', currentValue: 'web', next: null },
    ];
    const { config } = page(101, buildFleet(), read({ pending }));
    assert.deepEqual(
      config.pending.map(({ key, value }) => `${key}: ${value}`),
      [
        'memory: 4096 → 8192',
        `scsi1: ${changeTextMessages.notSet()} → local-lvm:vm-101-disk-1,size=8G`,
        `tags: web → ${changeTextMessages.notSet()}`,
      ],
    );
    assert.ok(config.sections.some(({ entries }) => entries.some(({ value }) => value === '4096')));
  });

  it('reports the sections that failed to load and shows the others', () => {
    const error = buildError({ code: 'forbidden' });
    const model = page(
      101,
      buildFleet(),
      read({ config: null, configError: error, loadError: error, tasksError: error, statusError: error }),
    );
    for (const notice of [model.config.notice, model.load.notice, model.tasks.notice])
      assert.match(
        notice ?? '',
        messagePattern(guestPageMessages.sectionUnavailable, {
          reason: connectionErrorMessages.tokenForbidden(),
        }),
      );
    assert.equal(model.ha.managed, 'yes');
  });

  it('distinguishes missing load data from data that is still loading', () => {
    assert.equal(page(101).load.notice, guestPageMessages.noLoadData({ timeframe: 'hour' }));
    const { model } = openModel({ demo: buildFleet() });
    const view = new GuestView(model, 'guest:demo.prod/101');
    assert.equal(
      view.build(read(), 'day', builtAtMs).load.notice,
      guestPageMessages.loadingTimeframe({ timeframe: 'day' }),
    );
    assert.equal(view.build({ state: 'loading' }, 'hour', builtAtMs).load.isLoading, true);
    assert.equal(page(101).load.isLoading, false);
  });

  it('maps task results to states, and shows an HA task as requested', () => {
    const of = (status: string | null, endSeconds: number | null = 1, type = 'qmstart') => {
      const state = taskState({ type, status, startSeconds: 0, endSeconds });
      return `${state.label}: ${state.tone}`;
    };
    assert.deepEqual(
      [
        of('OK'),
        of('OK', 1, 'hamigrate'),
        of('WARNINGS: 2'),
        of('unable to start'),
        of(null, null),
        of(null),
      ],
      [
        `${runStateMessages.completed()}: neutral`,
        `${guestTaskMessages.requested()}: neutral`,
        `${runStateMessages.completedWithWarnings()}: warn`,
        `${guestTaskMessages.failed({ error: 'unable to start' })}: fail`,
        `${runStateMessages.running()}: busy`,
        `${runStateMessages.outcomeUnknown()}: unknown`,
      ],
    );
  });

  it('lists snapshots newest first, and says when there are none', () => {
    const snapshot = (name: string, takenAtSeconds: number) => ({
      name,
      takenAtSeconds,
      description: null,
      includesMemory: false,
    });
    const { rows, notice } = page(
      101,
      buildFleet(),
      read({ snapshots: [snapshot('before-upgrade', 100), snapshot('nightly', 200)] }),
    ).snapshots;
    assert.deepEqual([rows.map(({ name }) => name), notice], [['nightly', 'before-upgrade'], null]);
    assert.equal(
      page(101, buildFleet(), read({ snapshots: [] })).snapshots.notice,
      guestPageMessages.noSnapshots(),
    );
  });

  it('detects which model changes affect it', async () => {
    const fixture = openModel({ demo: { ...buildFleet(), rules: [buildRule('x', { resources: [] })] } });
    await fixture.clock.advance(300);
    const view = new GuestView(fixture.model, 'guest:demo.prod/101');
    const touched: boolean[] = [];
    fixture.model.onDidChangeSync((change) => touched.push(view.isAffectedBy(change)));
    onlyConnection(fixture).change({ resources: [buildResource(101, { state: 'error' })] });
    onlyConnection(fixture).change({ guests: [buildGuest(101, { lock: 'backup' })] });
    onlyConnection(fixture).change({
      clusters: [buildCluster('lab')],
      nodes: [buildNode('x', { cluster: 'lab' })],
    });
    assert.deepEqual(touched, [true, true, false]);
  });

  it('shows only one banner for a failure', () => {
    const error = buildError();
    const { model } = openModel({
      demo: buildFleet('prod', { freshness: { error, consecutiveFailures: 3 } }),
    });
    const view = new GuestView(model, 'guest:demo.prod/101');
    const { banners } = view.build({ state: 'failed', error, detail: null }, 'hour', builtAtMs).header;
    assert.deepEqual(
      banners.map(({ id }) => id),
      ['unreachable cluster:demo.prod'],
    );
    const fine = openModel({ demo: buildFleet() }).model;
    const own = new GuestView(fine, 'guest:demo.prod/101').build(
      { state: 'failed', error, detail: null },
      'hour',
      builtAtMs,
    );
    assert.deepEqual(
      own.header.banners.map(({ id }) => id),
      ['guest/timeout'],
    );
  });
});
