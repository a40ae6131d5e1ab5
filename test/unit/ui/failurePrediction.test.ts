import assert from 'node:assert/strict';
import type { Clock } from '../../../src/base/clock.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import type { GuestLocalResources } from '../../../src/contract/model/guests/guestLocalResources.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../../src/domain/prediction/findingsMonitor.ts';
import { snapshotForPrediction } from '../../../src/domain/prediction/modelSnapshot.ts';
import { PredictionChangeDetector } from '../../../src/domain/prediction/predictionChangeDetector.ts';
import { PredictionMonitor } from '../../../src/domain/prediction/predictionMonitor.ts';
import { evaluateFailureTolerance, nodesToSimulate } from '../../../src/domain/states/failureTolerance.ts';
import { failureToleranceMessages } from '../../../src/domain/states/failureToleranceMessages.ts';
import { nodeStateMessages } from '../../../src/domain/states/nodeStateMessages.ts';
import { dataGapMessages } from '../../../src/ha/checks/dataGapMessages.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { failoverStepMessages } from '../../../src/ha/prediction/failoverStepMessages.ts';
import { unreportedInputs } from '../../../src/ha/prediction/missingInputs.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { whatIf } from '../../../src/ha/prediction/whatIf.ts';
import { failureReport } from '../../../src/ui/prediction/failureReport.ts';
import { predictionPageMessages } from '../../../src/ui/prediction/predictionPageMessages.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import {
  buildCluster,
  buildFencing,
  buildLocalResources,
  buildMaster,
  buildNode,
  builtAtMs,
  FakeConnection,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { gib, guest, rule, service, snapshotWith } from '../ha/snapshotBuilders.ts';

const stateOf = (snapshot: ReturnType<typeof snapshotWith>) =>
  evaluateFailureTolerance(
    nodesToSimulate(snapshot).map((node) => whatIf(snapshot, [node])),
    unreportedInputs(snapshot),
  );

const strict = rule('gpu', {
  kind: 'nodeAffinity',
  nodes: [{ name: 'pve3', priority: 0 }],
  resources: ['vm:103'],
  strict: true,
});

const noEligibleNode = (node: string): string => failureToleranceMessages.noEligibleNode({ node, count: 1 });
const cannotStart = (node: string): string => failureToleranceMessages.cannotStart({ node, count: 1 });
const notTolerated = (...failures: string[]): string =>
  failureToleranceMessages.notTolerated({ failures: failures.join('; ') });
const unknownBadge = failureToleranceMessages.unknownBadge();
const oneGuestDownBadge = failureToleranceMessages.guestsDownBadge({ count: 1, node: 'pve3' });

describe('node failure tolerance', () => {
  it('requires quorum and an eligible node for every resource, whichever node fails', () => {
    assert.deepEqual(
      [stateOf(snapshotWith()).code, stateOf(snapshotWith()).tone],
      [failureToleranceMessages.tolerated.code, 'ok'],
    );
    assert.equal(stateOf(snapshotWith({ rules: [strict] })).label, notTolerated(noEligibleNode('pve3')));
    const two = snapshotWith();
    const state = stateOf({
      ...two,
      nodes: two.nodes.slice(0, 2),
      resources: [service(101, 'pve1')],
      cluster: { ...two.cluster, quorum: { ...two.cluster.quorum, votes: 2, neededVotes: 2 } },
    });
    assert.equal(
      state.label,
      notTolerated(...['pve1', 'pve2'].map((node) => failureToleranceMessages.losesQuorum({ node }))),
    );
  });

  it('warns if memory would run out or HA would not recover a running guest', () => {
    const large = guest(103, 'pve3', { maxMemoryBytes: 12 * gib });
    const tight = stateOf(snapshotWith({ guests: [guest(101, 'pve1'), guest(102, 'pve2'), large] }));
    const shortage = { target: 'pve1', node: 'pve3' };
    assert.deepEqual(
      [tight.label, tight.badge, tight.tone],
      [
        failureToleranceMessages.lowMemory({ targets: failureToleranceMessages.lowMemoryTarget(shortage) }),
        failureToleranceMessages.lowMemoryBadge({ node: 'pve3' }),
        'warn',
      ],
    );
    assert.deepEqual(tight.details, [failureToleranceMessages.lowMemoryDetail(shortage)]);
    const inError = service(103, 'pve3', { crmState: 'error', state: 'error' });
    const state = stateOf(snapshotWith({ resources: [service(101, 'pve1'), inError] }));
    assert.equal(state.label, notTolerated(cannotStart('pve3')));
  });

  it('is unknown while the HA manager is not responding', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ state: 'unresponsive' }) });
    assert.equal(stateOf(snapshotWith({ cluster })).tone, 'unknown');
  });

  it('is absent while HA is disarmed', () => {
    for (const state of ['disarming', 'disarmed'] as const) {
      const reported = stateOf(
        snapshotWith({ cluster: buildCluster('prod', { fencing: buildFencing({ state }) }) }),
      );
      assert.deepEqual(
        [reported.code, reported.tone, reported.badge],
        [failureToleranceMessages.disarmed.code, 'warn', failureToleranceMessages.disarmedBadge()],
      );
    }
  });

  it('is never certain if data is missing or stale', () => {
    const snapshot = snapshotWith();
    const silent = stateOf({ ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, votes: null })) });
    assert.equal(silent.tone, 'unknown');
    const stale = stateOf({
      ...snapshot,
      cluster: { ...snapshot.cluster, freshness: { ...snapshot.cluster.freshness, consecutiveFailures: 1 } },
    });
    assert.deepEqual([stale.code, stale.tone], [failureToleranceMessages.probablyTolerated.code, 'notice']);
    assert.equal(evaluateFailureTolerance([], []).tone, 'unknown');
  });

  it('is unknown if a list is missing or incomplete', () => {
    for (const name of ['status', 'haStatus', 'haResources', 'haRules', 'resources'] as const) {
      for (const section of [
        { droppedRows: 5 },
        { state: 'failed' as const },
        { state: 'notLoaded' as const },
      ]) {
        const state = stateOf(
          snapshotWith({ cluster: buildCluster('prod', { sections: { [name]: section } }) }),
        );
        assert.deepEqual([state.tone, state.badge], ['unknown', unknownBadge], name);
      }
    }
    const unlisted = rule('odd', { kind: 'unknown', resources: ['vm:103'] });
    assert.equal(stateOf(snapshotWith({ rules: [unlisted] })).tone, 'unknown');
    // A certain failure is still reported when other data is missing.
    const broken = { ...buildCluster('prod', { sections: { resources: { droppedRows: 1 } } }) };
    assert.equal(stateOf(snapshotWith({ rules: [strict], cluster: broken })).tone, 'warn');
  });

  it("names the worst node failure in the badge for the cluster's row", () => {
    assert.equal(stateOf(snapshotWith()).badge, failureToleranceMessages.toleratedBadge());
    const stranding = stateOf(snapshotWith({ rules: [strict] }));
    assert.equal(stranding.badge, oneGuestDownBadge);
    assert.deepEqual(stranding.details, [
      `VM 103 (guest-103): ${predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'pve3' })}`,
    ]);
    const snapshot = snapshotWith();
    const few = {
      ...snapshot,
      nodes: snapshot.nodes.slice(0, 2),
      resources: [service(101, 'pve1')],
      cluster: { ...snapshot.cluster, quorum: { ...snapshot.cluster.quorum, votes: 2, neededVotes: 2 } },
    };
    assert.equal(
      stateOf(few).badge,
      failureToleranceMessages.quorumLossMultipleNodesBadge({ node: 'pve1', others: 1 }),
    );
    assert.equal(evaluateFailureTolerance([], []).badge, unknownBadge);
  });

  it('accounts for guests with local resources, and is unknown if their configuration was not loaded', () => {
    const snapshot = snapshotWith();
    const withLocalResources = (localResources: GuestLocalResources | null) =>
      stateOf({
        ...snapshot,
        guests: snapshot.guests.map((each) => (each.vmid === 103 ? { ...each, localResources } : each)),
      });
    const local = buildLocalResources({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }] });
    assert.deepEqual(
      [withLocalResources(local).label, withLocalResources(local).badge],
      [notTolerated(cannotStart('pve3')), oneGuestDownBadge],
    );
    assert.deepEqual(
      [withLocalResources(null).tone, withLocalResources(null).badge],
      ['unknown', unknownBadge],
    );
    assert.match(
      withLocalResources(null).explanation,
      messagePattern(failureToleranceMessages.uncertainStarts, {
        count: 1,
        guest: /VM 103.*?/,
        reason: new RegExp(`.*${messagePattern(localResourceMessages.configNotLoaded).source}`),
      }),
    );
    assert.equal(withLocalResources(buildLocalResources()).code, failureToleranceMessages.tolerated.code);
  });

  it('is calculated in the background after a cluster settles, and again after a change', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = snapshotWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = new PredictionMonitor(model, clock);
    const [{ id } = { id: '' }] = model.clusters();
    assert.equal(model.failureTolerance(id), undefined);
    await clock.advance(2_000);
    assert.equal(model.failureTolerance(id)?.code, failureToleranceMessages.tolerated.code);
    connection.change({ rules: [strict] });
    await clock.advance(3_000);
    assert.equal(model.failureTolerance(id)?.label, notTolerated(noEligibleNode('pve3')));
    const local = buildLocalResources({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }] });
    connection.change({ guests: [guest(102, 'pve2', { localResources: local })] });
    await clock.advance(3_000);
    assert.equal(
      model.failureTolerance(id)?.label,
      notTolerated(cannotStart('pve2'), noEligibleNode('pve3')),
    );
    // Changes that arrive during a calculation trigger the next one, however frequent they are.
    for (let vmid = 110; vmid < 120; vmid += 1) {
      connection.change({ guests: [guest(vmid, 'pve1')] });
      await clock.advance(500);
    }
    connection.change({ rules: [{ ...strict, disabled: true }], guests: [guest(102, 'pve2')] });
    await clock.advance(6_000);
    assert.equal(model.failureTolerance(id)?.code, failureToleranceMessages.tolerated.code);
    watch.dispose();
    model.dispose();
    assert.equal(clock.pendingTimers, 0);
  });

  it('is evaluated again, like the findings, after its connection is replaced by an equal one', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = snapshotWith();
    new PredictionMonitor(model, clock);
    new FindingsMonitor(model, clock, () => 3_600_000);
    for (const attempt of ['first', 'second']) {
      const connection = new FakeConnection({
        clusters: [cluster],
        nodes: [...nodes],
        resources: [...resources],
        guests: [...guests],
      });
      model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
      await clock.advance(4_000);
      const [id = ''] = model.clusterIds();
      assert.notEqual(model.failureTolerance(id), undefined, attempt);
      assert.notEqual(model.findings(id), undefined, attempt);
    }
  });

  it('is evaluated early on request, but only for a cluster that has loaded', async () => {
    const clock = new FakeClock(builtAtMs);
    const { cluster, nodes, resources, guests } = snapshotWith();
    const models = [cluster, { ...cluster, configProgress: { loaded: 1, total: 3 } }].map((record) => {
      const model = new FleetModel(clock);
      const connection = new FakeConnection({
        clusters: [record],
        nodes: [...nodes],
        resources: [...resources],
        guests: [...guests],
      });
      model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
      new PredictionMonitor(model, clock, { startsEarly: true });
      return model;
    });
    await clock.advance(500);
    assert.deepEqual(
      models.map((model) => model.failureTolerance(model.clusters()[0]?.id ?? '')?.code),
      [failureToleranceMessages.tolerated.code, undefined],
    );
  });
});

describe('predictions for a cluster that is slow to evaluate', () => {
  /** Counts the calculations while guests change constantly and each step of the work takes a second. */
  async function runsInTwoMinutes(localResources: GuestLocalResources | null): Promise<number> {
    const clock = new FakeClock(builtAtMs);
    const busy: Clock = {
      now: () => clock.now(),
      monotonicMs: () => clock.monotonicMs(),
      setTimeout: (work, delayMs) => clock.setTimeout(work, delayMs + 1_000),
    };
    let runs = 0;
    const model = new (class extends FleetModel {
      override setDrains(...reported: Parameters<FleetModel['setDrains']>): void {
        runs += 1;
        super.setDrains(...reported);
      }
    })(busy);
    const { cluster, nodes, resources, guests } = snapshotWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: guests.map((each) => (each.vmid === 101 ? { ...each, localResources } : each)),
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = new PredictionMonitor(model, busy);
    for (let vmid = 1_000; vmid < 1_120; vmid += 1) {
      connection.change({ guests: [guest(vmid, 'pve1')] });
      await clock.advance(1_000);
    }
    watch.dispose();
    model.dispose();
    return runs;
  }

  it('are refreshed promptly while they are conclusive, and less often otherwise', async () => {
    assert.ok((await runsInTwoMinutes(buildLocalResources())) >= 12);
    // The first four calculations do not wait.
    assert.ok((await runsInTwoMinutes(null)) <= 8);
  });

  it('show the progress while a large cluster is first loaded, and then do not wait for the time budget', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock, { backgroundBudget: { timeFraction: 0.001, burstMs: -1_000 } });
    const { cluster, nodes } = snapshotWith();
    const vmids = Array.from({ length: 400 }, (_, index) => 1_000 + index);
    const connection = new FakeConnection({
      clusters: [{ ...cluster, configProgress: { loaded: 100, total: 400 } }],
      nodes: nodes.map((node) => ({ ...node, maxMemoryBytes: 100_000 * gib })),
      resources: vmids.map((vmid) => service(vmid, 'pve1')),
      guests: vmids.map((vmid) => guest(vmid, 'pve1')),
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = new PredictionMonitor(model, clock);
    const badge = () => model.failureTolerance(model.clusters()[0]?.id ?? '')?.badge;
    await clock.advance(2_000);
    assert.equal(badge(), failureToleranceMessages.loadingBadge({ percent: 25 }));
    const configNodes = { ...cluster.sections.configNodes, state: 'notLoaded' as const };
    connection.change({ clusters: [{ ...cluster, sections: { ...cluster.sections, configNodes } }] });
    await clock.advance(1_000);
    assert.equal(badge(), failureToleranceMessages.loadingBadge({ percent: 0 }));
    connection.change({ clusters: [cluster] });
    await clock.advance(1_000);
    assert.equal(badge(), failureToleranceMessages.toleratedBadge());
    watch.dispose();
    model.dispose();
  });
});

describe('the node failure diagram', () => {
  const page = (fields: Partial<ClusterSnapshot>, ...lost: string[]) =>
    failureReport(snapshotWith(fields), 'prod', lost);

  it('marks nodes that are offline or would run out of memory', () => {
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'].map((name) =>
      buildNode(name, {
        online: name !== 'pve5',
        memoryBytes: (name === 'pve1' ? 14 : 2) * gib,
        maxMemoryBytes: 16 * gib,
      }),
    );
    const cluster = buildCluster('prod', { quorum: { votes: 4, neededVotes: 3 } });
    const resources = [service(102, 'pve2'), service(103, 'pve3'), service(104, 'pve4')];
    const { columns, reasons } = page({ cluster, nodes, resources }, 'pve3');
    assert.deepEqual(
      columns.map(({ node, state }) => [node, state.code]),
      [
        ['pve1', predictionPageMessages.nodeLowMemory.code],
        ['pve2', predictionPageMessages.nodeOnline.code],
        ['pve3', predictionPageMessages.nodeFailed.code],
        ['pve4', predictionPageMessages.nodeOnline.code],
        ['pve5', predictionPageMessages.nodeOffline.code],
      ],
    );
    assert.deepEqual(reasons, [
      predictionPageMessages.alreadyOffline({ nodes: 'pve5', count: 1 }),
      failoverStepMessages.insufficientMemory({ node: 'pve1' }),
    ]);
    const { beforeBytes, afterBytes, maxBytes, cpuAfter } = columns[0]?.load ?? {};
    assert.deepEqual([beforeBytes, afterBytes, maxBytes, cpuAfter], [14 * gib, 18 * gib, 16 * gib, null]);
  });

  it('keeps stuck and unmanaged guests on the failed node', () => {
    const snapshot = snapshotWith({
      rules: [strict],
      resources: [
        service(101, 'pve1'),
        service(103, 'pve3'),
        service(104, 'pve3'),
        service(105, 'pve3', { requestState: 'ignored' }),
      ],
      guests: [
        guest(101, 'pve1'),
        guest(103, 'pve3'),
        guest(104, 'pve3'),
        guest(105, 'pve3'),
        guest(200, 'pve3', { haManaged: 'notManaged' }),
      ],
    });
    const { outcomes } = failureReport(snapshot, 'prod', ['pve3']);
    assert.deepEqual(Object.fromEntries(outcomes.map(({ id, to }) => [id, to])), {
      'vm:103': null,
      'vm:104': 'pve2',
      'vm:105': null,
      'vm:200': null,
    });
  });
});

describe('the remaining nodes in a failure prediction', () => {
  it('are not shown as online if they are already offline', () => {
    const { nodes, ...rest } = snapshotWith();
    const snapshot = {
      ...rest,
      nodes: nodes.map((node) => (node.name === 'pve2' ? { ...node, online: false } : node)),
    };
    const { columns } = failureReport(snapshot, 'prod', ['pve3']);
    assert.deepEqual(columns.map(({ node, state }) => [node, state.code]).slice(0, 2), [
      ['pve1', predictionPageMessages.nodeOnline.code],
      ['pve2', predictionPageMessages.nodeOffline.code],
    ]);
  });
});

describe('a cluster with stale data', () => {
  it('has no exact prediction, even if its last poll succeeded', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = snapshotWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const [{ id } = { id: '' }] = model.clusters();
    const predict = () => {
      const snapshot = snapshotForPrediction(model, id);
      assert.ok(snapshot);
      return whatIf(snapshot, ['pve3']);
    };
    assert.equal(predict().isExact, true);
    await clock.advance(10 * 60_000);
    assert.deepEqual(predict().missingInputs, [dataGapMessages.stale()]);
    model.dispose();
  });
});

describe('the records that invalidate a prediction', () => {
  it('are those whose node, size or local resources changed, not their load', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = snapshotWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const [{ id } = { id: '' }] = model.clusters();
    const deciding = new PredictionChangeDetector(model);
    deciding.track(id);
    const reported: string[][] = [];
    const subscription = model.onDidChange((change) => reported.push([...deciding.changedClusters(change)]));
    const invalidatedBy = async (fields: Partial<Guest>): Promise<string[]> => {
      reported.length = 0;
      connection.change({ guests: [guest(102, 'pve2', fields)] });
      await clock.advance(500);
      assert.ok(reported.length > 0);
      return reported.flat();
    };
    const localResources = buildLocalResources({
      storages: [{ name: 'local-lvm', shared: false, use: 'disk' }],
    });
    assert.deepEqual(await invalidatedBy({ cpuRatio: 0.5 }), []);
    assert.deepEqual(await invalidatedBy({ localResources }), [id]);
    assert.deepEqual(
      await invalidatedBy({ cpuRatio: 0.9, localResources: { ...localResources, readAtMs: builtAtMs + 1 } }),
      [],
    );
    assert.deepEqual(await invalidatedBy({ localResources: null }), [id]);
    assert.deepEqual(await invalidatedBy({ localResources: null, maxCpu: 16 }), [id]);
    // Load, timestamps and status texts change with every poll.
    const [busyNode] = nodes;
    assert.ok(busyNode);
    const busy = nodes.map((node) => ({ ...node, cpuRatio: 0.9, memoryBytes: 8.5 * gib }));
    const read = { ...cluster, freshness: { ...cluster.freshness, lastSuccessMs: builtAtMs + 5_000 } };
    const late = resources.map((each) => ({ ...each, rawStatus: 'vm:101 (pve1, started, again)' }));
    reported.length = 0;
    connection.change({ clusters: [read], nodes: busy, resources: late });
    await clock.advance(500);
    assert.ok(reported.length > 0);
    assert.deepEqual(reported.flat(), []);
    connection.change({ nodes: busy.map((node) => ({ ...node, online: node.name !== 'pve1' })) });
    await clock.advance(500);
    assert.deepEqual(reported.flat(), [id]);
    // Memory usage invalidates the prediction once it has changed enough, however slowly.
    for (const [memoryBytes, isReported] of [
      [9 * gib, false],
      [9.5 * gib, true],
      [9 * gib, false],
    ] as const) {
      reported.length = 0;
      connection.change({ nodes: [{ ...busyNode, online: false, memoryBytes }] });
      await clock.advance(500);
      assert.deepEqual(reported.flat(), isReported ? [id] : [], `${memoryBytes / gib} GiB`);
    }
    subscription.dispose();
    model.dispose();
  });
});

describe('a drain in the tree', () => {
  it('tracks the states of resources as well as their nodes', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, guests } = snapshotWith();
    const maintained = nodes.map((node) =>
      node.name === 'pve3' ? { ...node, haState: 'maintenance' } : node,
    );
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: maintained,
      resources: [service(103, 'pve3'), service(104, 'pve3')],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const label = (): string | undefined => model.state('node:c0.prod/pve3')?.label;
    assert.equal(label(), nodeStateMessages.draining({ count: 2 }));
    const watch = new PredictionMonitor(model, clock);
    const gpu = rule('gpu', {
      kind: 'nodeAffinity',
      nodes: [{ name: 'pve3', priority: 0 }],
      resources: ['vm:104'],
      strict: true,
    });
    connection.change({ rules: [gpu] });
    await clock.advance(3_000);
    assert.deepEqual(
      [label(), model.state('node:c0.prod/pve3')?.tone],
      [nodeStateMessages.drainBlocked({ count: 2, blocked: 1 }), 'warn'],
    );
    connection.change({ rules: [{ ...gpu, strict: false }] });
    await clock.advance(3_000);
    assert.equal(label(), nodeStateMessages.draining({ count: 2 }));
    watch.dispose();
    connection.change({ resources: [service(104, 'pve1')] });
    await clock.advance(250);
    assert.equal(label(), nodeStateMessages.draining({ count: 1 }));
    connection.change({ resources: [service(103, 'pve3', { crmState: 'stopped' })] });
    await clock.advance(250);
    assert.equal(label(), nodeStateMessages.stillRunning({ count: 1 }));
    connection.change({
      guests: [...model.index('cluster:c0.prod').guestsOn('pve3')]
        .flatMap((id) => model.guest(id) ?? [])
        .map((guest) => ({ ...guest, status: 'stopped' })),
    });
    await clock.advance(250);
    assert.equal(label(), nodeStateMessages.drained());
    connection.change({ resources: [service(103, 'pve3', { crmState: null })] });
    await clock.advance(250);
    assert.equal(label(), nodeStateMessages.maintenance());
    model.dispose();
  });
});
