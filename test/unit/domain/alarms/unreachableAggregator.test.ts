import assert from 'node:assert/strict';
import { severityOf } from '../../../../src/domain/alarms/alarm.ts';
import { countGuestStates } from '../../../../src/domain/effective/effectiveState.ts';
import { queryMessages } from '../../../../src/domain/queries/queryMessages.ts';
import { searchFleet } from '../../../../src/ui/search/search.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import {
  buildCluster,
  buildError,
  buildFleet,
  buildOfflineNode,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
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
});
