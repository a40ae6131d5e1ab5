import assert from 'node:assert/strict';
import { severityOf } from '../../../../src/domain/alarms/alarm.ts';
import { countGuestStates } from '../../../../src/domain/effective/effectiveState.ts';
import { queryMessages } from '../../../../src/domain/queries/queryMessages.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import {
  buildCluster,
  buildError,
  buildFleet,
  buildOfflineNode,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { buildSite } from '../../../support/overviewFleet.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { onlyConnection, openModel } from '../../ui/support.ts';

describe('an unreachable aggregator', () => {
  it('is one alarm, and its clusters are gray with their last problem', async () => {
    const fleet = buildFleet();
    const fixture = openModel({
      team: {
        ...fleet,
        clusters: [buildCluster('calm'), ...fleet.clusters],
        nodes: [...fleet.nodes.slice(0, 2), buildOfflineNode('pve3', builtAtMs)],
      },
    });
    const { model, clock } = fixture;
    const tree = createFleetTree(model, clock);
    const error = buildError({ code: 'connectionRefused', sinceMs: clock.now() });
    onlyConnection(fixture).setState({ kind: 'waiting', error, retryAtMs: 0 });
    await clock.advance(16_000);
    assert.deepEqual(
      model.alarms.all().map((alarm) => [alarm.clusterId, severityOf(alarm)]),
      [[null, 'critical']],
    );
    assert.deepEqual(
      model
        .clusters()
        .map(({ id }) => [tree.row(id)?.tone, model.alarms.forCluster(id)[0]?.lastProblem?.kind]),
      [
        ['unknown', 'nodeLost'],
        ['unknown', undefined],
      ],
    );
    const count = fleet.guests.length;
    assert.equal(countGuestStates(model, 'cluster:team.prod').unknown, count);
    assert.equal(searchFleet(model, 'is:down', clock.now()).hint, queryMessages.undecided({ count }));
  });

  it('replaces a loss of quorum and a failed connection, which remain as last problems', async () => {
    const fixture = openModel({
      team: {
        clusters: [
          buildCluster('a', { quorum: { state: 'notQuorate' } }),
          buildCluster('b', {
            freshness: { consecutiveFailures: 3, error: buildError({ code: 'unauthorized' }) },
          }),
        ],
      },
    });
    const { model, clock } = fixture;
    assert.equal(model.alarms.all().length, 2);
    const error = buildError({ code: 'connectionRefused', sinceMs: clock.now() });
    onlyConnection(fixture).setState({ kind: 'waiting', error, retryAtMs: 0 });
    await clock.advance(16_000);
    assert.deepEqual(
      model.alarms.all().map(({ clusterId }) => clusterId),
      [null],
    );
    assert.deepEqual(
      model.clusters().map(({ id }) => model.alarms.forCluster(id)[0]?.lastProblem?.kind),
      ['quorumLost', 'connection'],
    );
    assert.equal(
      model.context('cluster:team.b')?.freshness.code,
      model.context('cluster:team.a')?.freshness.code,
    );
  });
});

describe('a rejected credential', () => {
  const error = buildError({ code: 'unauthorized', sinceMs: builtAtMs - 90_000 });

  it('suggests a command for reconnecting that widens no access', () => {
    const clusters = [
      buildCluster('home', { freshness: { consecutiveFailures: 3, error }, missingReadPrivileges: [] }),
    ];
    const [alarm] = openModel({ team: { clusters } }).model.alarms.all();
    assert.match(alarm?.nextStep ?? '', /"proxbox-aggregator reconnect --name home"/);
  });

  it('sorts between outages and warnings', () => {
    const { model } = openModel({
      full: buildSite('a', { storageRatio: 0.91 }),
      rejected: buildSite('b', { cluster: { freshness: { consecutiveFailures: 3, error } } }),
      outage: buildSite('c', { hasOfflineNode: true }),
    });
    const alarms = model.alarms.all().filter((alarm) => severityOf(alarm) !== 'info');
    assert.deepEqual(
      alarms.map(({ connectionId }) => connectionId),
      ['outage', 'rejected', 'full'],
    );
  });

  it('has an age if the aggregator rejects it', () => {
    const fixture = openModel({ team: null });
    onlyConnection(fixture).setState({ kind: 'halted', error });
    assert.equal(fixture.model.alarms.all()[0]?.firstSeenMs, error.sinceMs);
  });
});
