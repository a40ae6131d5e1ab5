import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import {
  FleetModel,
  type ModelChange,
  parseFleetId,
  toFleetId,
} from '../../../../src/domain/fleet/fleetModel.ts';
import { type FailureTolerance, withUnknownBadge } from '../../../../src/domain/states/failureTolerance.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { stateView } from '../../../../src/domain/states/states.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
  builtAtMs,
  FakeConnection,
} from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../../ui/support.ts';

const started = haResourceStateMessages.started();
const running = guestStateMessages.running();
const lastSeen = (state: string) => stateMessages.lastSeen({ state });

function toleranceWithTone(tone: FailureTolerance['tone']): FailureTolerance {
  return withUnknownBadge(stateView(failureToleranceMessages.tolerated, tone, 'pass', ''));
}

function recordChanges(model: FleetModel): ModelChange[] {
  const changes: ModelChange[] = [];
  model.onDidChange((change) => changes.push(change));
  return changes;
}

describe('fleet ids', () => {
  it('include the connection and can be parsed', () => {
    for (const recordId of [
      'cluster:prod',
      'node:prod/pve1',
      'ha:my.lab/vm:105',
      'guest:a.b.c/105',
      'rule:prod/x.y',
    ]) {
      const id = toFleetId('demo-2', recordId);
      assert.deepEqual(parseFleetId(id), {
        connectionId: 'demo-2',
        kind: recordId.split(':')[0],
        recordId,
      });
    }
    assert.equal(toFleetId('demo', 'node:prod/pve1'), 'node:demo.prod/pve1');
  });

  it('are not parsed from other ids', () => {
    assert.equal(parseFleetId('connection:demo'), null);
    assert.equal(parseFleetId('nonsense'), null);
  });

  it('distinguish identical clusters of two connections', () => {
    const { model } = openModel({ left: buildFleet('prod'), right: buildFleet('prod') });
    assert.deepEqual(
      model.clusters().map(({ id }) => id),
      ['cluster:left.prod', 'cluster:right.prod'],
    );
    assert.equal(model.resource('ha:left.prod/vm:101')?.sid, 'vm:101');
    assert.equal(model.resource('ha:middle.prod/vm:101'), undefined);
  });
});

describe('fleet model', () => {
  it('joins guests, resources, rules and nodes', () => {
    const { model } = openModel({ demo: buildFleet('prod') });
    const index = model.index('cluster:demo.prod');
    assert.equal(model.guestOf('ha:demo.prod/vm:102')?.vmid, 102);
    assert.equal(model.resourceIdOf('guest:demo.prod/102'), 'ha:demo.prod/vm:102');
    assert.equal(model.resourceIdOf('guest:demo.prod/103'), undefined);
    assert.deepEqual(
      model.rulesReferencing('cluster:demo.prod', 'vm:101').map(({ name }) => name),
      ['db-apart'],
    );
    assert.equal(index.resourcesOn('pve2').size, 1);
    assert.deepEqual(index.guestCounts, { managed: 2, notManaged: 1, unknown: 0, templates: 0 });
  });

  it('updates indexes and counts on moves, changes and removals', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const index = fixture.model.index('cluster:demo.prod');
    onlyConnection(fixture).change({
      resources: [buildResource(101, { node: 'pve3' }), buildResource(104, { state: 'error' })],
      rules: [buildRule('db-apart', { resources: ['vm:102', 'vm:104'] })],
      guests: [buildGuest(103, { node: 'pve2', haManaged: 'unknown' })],
    });
    assert.deepEqual([index.resourcesOn('pve1').size, index.resourcesOn('pve3').size], [1, 1]);
    assert.deepEqual([...index.problems], ['ha:demo.prod/vm:104']);
    assert.equal(index.rulesReferencing('vm:101').size, 0);
    assert.equal(index.guestCounts.unknown, 1);
    onlyConnection(fixture).change({}, ['ha:prod/vm:104', 'guest:prod/103']);
    assert.equal(index.tallies.ha.total, 2);
    assert.equal(index.problems.size, 0);
    assert.deepEqual(index.guestCounts, { managed: 2, notManaged: 0, unknown: 0, templates: 0 });
  });

  it('marks guests and HA resources as last seen while their node is offline', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const resource = () => fixture.model.state('ha:demo.prod/vm:102')?.label;
    assert.equal(resource(), started);
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    assert.equal(resource(), lastSeen(started));
    assert.equal(fixture.model.state('guest:demo.prod/102')?.label, lastSeen(running));
    assert.equal(fixture.model.state('guest:demo.prod/101')?.label, running);
    onlyConnection(fixture).change({ nodes: [buildNode('pve2')] });
    assert.equal(fixture.model.state('guest:demo.prod/102')?.label, running);
    assert.equal(resource(), started);
  });

  it('marks guests as last seen while their node is missing from the node list', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const labels = () =>
      ['guest:demo.prod/101', 'ha:demo.prod/vm:101'].map((id) => fixture.model.state(id)?.label);
    onlyConnection(fixture).change({}, ['node:prod/pve1']);
    assert.deepEqual(labels(), [lastSeen(running), lastSeen(started)]);
    onlyConnection(fixture).change({ nodes: [buildNode('pve1')] });
    assert.deepEqual(labels(), [running, started]);
  });

  it('keeps an offline node critical after HA has moved its resources', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    assert.equal(fixture.model.state('node:demo.prod/pve2')?.tone, 'fail');
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve3' })] });
    assert.equal(fixture.model.state('node:demo.prod/pve2')?.tone, 'fail');
    onlyConnection(fixture).change({ guests: [buildGuest(300, { node: 'pve2', haManaged: 'notManaged' })] });
    assert.deepEqual(fixture.model.state('node:demo.prod/pve2')?.params, { resources: 0, unmanaged: 1 });
  });

  it('does not count a previously stopped guest as down, even once Proxmox reports it as unknown', () => {
    const on = (vmid: number, status: Guest['status']) =>
      buildGuest(vmid, { node: 'pve3', haManaged: 'notManaged', status });
    const fixture = openModel({ demo: buildFleet('prod') });
    const labels = () => [
      fixture.model.state('node:demo.prod/pve3')?.label,
      fixture.model.alarms.all().find(({ kind }) => kind === 'nodeLost')?.impact,
    ];
    onlyConnection(fixture).change({ guests: [on(300, 'running'), on(301, 'stopped')] });
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve3', builtAtMs)] });
    const atFirst = labels();
    assert.deepEqual(atFirst, [
      nodeStateMessages.offlineWithDetail({
        state: nodeStateMessages.offline(),
        detail: nodeStateMessages.unmanagedGuests({ count: 1 }),
      }),
      alarmMessages.guestsDown({ count: 1 }),
    ]);
    onlyConnection(fixture).change({ guests: [on(300, 'unknown'), on(301, 'unknown')] });
    assert.deepEqual(labels(), atFirst);
  });

  it('detects a violated anti-affinity rule when its resources share a node', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    assert.equal(fixture.model.state('rule:demo.prod/db-apart')?.code, placementStateMessages.active.code);
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve1' })] });
    assert.equal(fixture.model.state('rule:demo.prod/db-apart')?.code, placementStateMessages.violated.code);
  });

  it('emits several changes as one batch, and each of them immediately', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    await fixture.clock.advance(300);
    const batches = recordChanges(fixture.model);
    let immediate = 0;
    fixture.model.onDidChangeSync(() => {
      immediate += 1;
    });
    for (const state of ['migrate', 'error', 'stopped'])
      onlyConnection(fixture).change({ resources: [buildResource(101, { state })] });
    assert.deepEqual([immediate, batches.length], [3, 0]);
    await fixture.clock.advance(250);
    assert.equal(batches.length, 1);
    assert.ok(batches[0]?.changed.has('ha:demo.prod/vm:101'));
    assert.ok(!batches[0]?.changed.has('ha:demo.prod/vm:102'));
  });

  it('marks records as last known while quorum is lost', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    await fixture.clock.advance(300);
    const batches = recordChanges(fixture.model);
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } })],
    });
    await fixture.clock.advance(250);
    assert.deepEqual([...(batches[0]?.contexts ?? [])], ['cluster:demo.prod']);
    const shown = fixture.model.state('ha:demo.prod/vm:101');
    assert.deepEqual(
      [shown?.code, shown?.params.stateCode, shown?.tone],
      [stateMessages.lastKnown.code, haResourceStateMessages.started.code, 'unknown'],
    );
    onlyConnection(fixture).change({ clusters: [buildCluster('prod')] });
    assert.equal(fixture.model.state('ha:demo.prod/vm:101')?.label, started);
  });

  it('marks records as stale when no update arrives', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    assert.equal(fixture.model.staleReason('cluster:demo.prod'), null);
    await fixture.clock.advance(66_000);
    assert.equal(fixture.model.staleReason('cluster:demo.prod'), 'stale');
    assert.equal(fixture.model.state('node:demo.prod/pve1')?.tone, 'unknown');
  });

  it('treats data from the future as stale after the clock was set back', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    fixture.clock.shiftWallClock(-3_600_000);
    await fixture.clock.advance(6_000);
    assert.equal(fixture.model.staleReason('cluster:demo.prod'), 'stale');
    assert.equal(fixture.model.context('cluster:demo.prod')?.quorum.tone, 'unknown');
    onlyConnection(fixture).store.updateServerTime(builtAtMs + 6_000, fixture.clock.now());
    assert.equal(fixture.model.staleReason('cluster:demo.prod'), null);
  });

  it('trusts the data of a partitioned cluster only if it comes from the quorate partition', () => {
    const views = [
      { endpoint: 'a', node: 'pve1', quorate: false, atMs: null, error: null },
      { endpoint: 'b', node: 'pve2', quorate: true, atMs: null, error: null },
    ];
    const of = (respondingNode: string) =>
      openModel({
        demo: buildFleet('prod', { quorum: { state: 'split', respondingNode, views } }),
      }).model.staleReason('cluster:demo.prod');
    assert.equal(of('pve1'), 'noQuorum');
    assert.equal(of('pve2'), null);
  });

  it('marks a resource as having no eligible node after a long recovery', async () => {
    const fixture = openModel({
      demo: {
        ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
        resources: [buildResource(101, { state: 'recovery', stateSinceMs: builtAtMs })],
      },
    });
    assert.equal(fixture.model.state('ha:demo.prod/vm:101')?.tone, 'busy');
    await fixture.clock.advance(186_000);
    assert.equal(
      fixture.model.state('ha:demo.prod/vm:101')?.code,
      haResourceStateMessages.noEligibleNode.code,
    );
    assert.ok(fixture.model.index('cluster:demo.prod').problems.has('ha:demo.prod/vm:101'));
  });

  it('marks a started HA resource as not running if its guest stays stopped', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const shown = () => {
      const state = fixture.model.state('ha:demo.prod/vm:101');
      return [state?.code, state?.tone];
    };
    onlyConnection(fixture).change({ guests: [buildGuest(101, { status: 'stopped' })] });
    assert.deepEqual(shown(), [haResourceStateMessages.justStarted.code, 'busy']);
    await fixture.clock.advance(36_000);
    assert.deepEqual(shown(), [haResourceStateMessages.notRunning.code, 'warn']);
    assert.ok(fixture.model.index('cluster:demo.prod').problems.has('ha:demo.prod/vm:101'));
    onlyConnection(fixture).change({ guests: [buildGuest(101)] });
    assert.deepEqual(shown(), [haResourceStateMessages.started.code, 'neutral']);
  });

  it('removes only the records of a removed connection', async () => {
    const fixture = openModel({ left: buildFleet('prod'), right: buildFleet('prod') });
    await fixture.clock.advance(300);
    const batches = recordChanges(fixture.model);
    fixture.model.setConnections(fixture.model.connections.filter(({ id }) => id === 'right'));
    await fixture.clock.advance(300);
    assert.deepEqual(
      fixture.model.clusters().map(({ id }) => id),
      ['cluster:right.prod'],
    );
    assert.ok(batches[0]?.removed.has('ha:left.prod/vm:101'));
    assert.ok([...(batches[0]?.removed ?? [])].every((id) => id.includes('left.')));
    fixture.connections.left?.change({ resources: [buildResource(101, { state: 'error' })] });
    assert.equal(fixture.model.record('ha:left.prod/vm:101'), undefined);
  });

  it('discards the failure tolerance of a cluster that was removed and added again', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const tolerance = toleranceWithTone('ok');
    const { connections } = fixture.model;
    const id = 'cluster:demo.prod';

    fixture.model.setFailureTolerance(id, tolerance);
    onlyConnection(fixture).change({}, ['cluster:prod']);
    onlyConnection(fixture).change({ clusters: [buildCluster('prod')] });
    assert.equal(fixture.model.failureTolerance(id), undefined);

    fixture.model.setFailureTolerance(id, tolerance);
    fixture.model.setConnections([]);
    fixture.model.setConnections(connections);
    assert.ok(fixture.model.cluster(id));
    assert.equal(fixture.model.failureTolerance(id), undefined);
  });

  it('discards only a positive failure tolerance when a node goes offline', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const id = 'cluster:demo.prod';
    fixture.model.setFailureTolerance(id, toleranceWithTone('ok'));
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    assert.equal(fixture.model.failureTolerance(id), undefined);
    fixture.model.setFailureTolerance(id, toleranceWithTone('warn'));
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve3', builtAtMs)] });
    assert.equal(fixture.model.failureTolerance(id)?.tone, 'warn');
  });

  it('reports only the cluster as changed when its failure tolerance changes', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    await fixture.clock.advance(300);
    const reported = recordChanges(fixture.model);
    fixture.model.setFailureTolerance('cluster:demo.prod', toleranceWithTone('unknown'));
    await fixture.clock.advance(250);
    assert.deepEqual(
      reported.map(({ changed, contexts }) => [[...changed], [...contexts]]),
      [[['cluster:demo.prod'], []]],
    );
  });

  it('keeps records when a server becomes unreachable', () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    onlyConnection(fixture).setState({
      kind: 'waiting',
      error: {
        ...(buildCluster().freshness.error ?? {
          code: 'timeout',
          message: '',
          httpStatus: null,
          endpoint: null,
          sinceMs: null,
          retryAfterSeconds: null,
          certificate: null,
          expectedFingerprint: null,
        }),
      },
      retryAtMs: builtAtMs,
    });
    assert.equal(fixture.model.index('cluster:demo.prod').tallies.ha.total, 2);
  });

  it('converts server times to the local clock', () => {
    const connection = new FakeConnection();
    connection.store.applySnapshot(
      {
        ...buildFleet('prod'),
        schemaVersion: 1,
        epoch: 'e',
        seq: 1,
        serverTimeMs: builtAtMs + 90_000,
        aggregatorVersion: '1',
      },
      builtAtMs,
    );
    const model = new FleetModel(new FakeClock(builtAtMs));
    model.setConnections([{ id: 'demo', name: 'demo', kind: 'aggregator', tls: null, connection }]);
    assert.equal(model.toLocalTime('demo', builtAtMs + 90_000), builtAtMs);
  });

  it('leaves no timer running after it is disposed or emptied', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    await fixture.clock.advance(300);
    fixture.model.setConnections([]);
    await fixture.clock.advance(300);
    assert.equal(fixture.clock.pendingTimers, 0);
    const other = openModel({ demo: buildFleet('prod') });
    other.model.dispose();
    assert.equal(other.clock.pendingTimers, 0);
  });
});
