import assert from 'node:assert/strict';
import { guestAlarmMessages } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { FleetModel, type ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { labelMessages } from '../../../../src/domain/text/labelMessages.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import {
  buildFleet,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
  FakeConnection,
} from '../../../support/fleetBuilders.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { downPart, offlinePart, statusText, votesOf } from '../../../support/statusTexts.ts';
import { headline } from '../expectedText.ts';

const lost = { nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)] };
const demoProd = `prod (${labelMessages.demoCluster()})`;

function open(real: ConstructorParameters<typeof FakeConnection>[0]) {
  const clock = new FakeClock(builtAtMs);
  const model = new FleetModel(clock);
  const connect = (
    id: string,
    kind: ModelConnection['kind'],
    connection: FakeConnection,
  ): ModelConnection => ({
    id,
    name: id,
    kind,
    tls: null,
    connection,
  });
  const demo = connect('demo', 'demo', new FakeConnection({ ...buildFleet('prod'), ...lost }));
  const own = connect('own', 'proxmox', new FakeConnection(real));
  const tree = createFleetTree(model, clock);
  return {
    show: (...connections: ModelConnection[]) => {
      model.setConnections(connections);
      return {
        labels: tree.children(null).map((id) => tree.row(id)?.label),
        bar: summarizeQuorum(model, clock.now()).text,
        badge: tree.badge.count,
      };
    },
    found: (query: string) => searchFleet(model, query, clock.now()).hits.map(({ id }) => id),
    demo,
    own,
  };
}

describe('simulated clusters', () => {
  it('are marked, listed last and excluded from the status bar and badge next to real ones', () => {
    const broken = { ...buildFleet('prod'), resources: [buildResource(101, { state: 'error' })] };
    const { show, demo, own } = open(broken);
    assert.deepEqual(show(demo, own), {
      labels: ['prod', demoProd],
      bar: statusText('error', votesOf('prod'), headline('guest-101', guestAlarmMessages.inError())),
      badge: 1,
    });
  });

  it('rank below a real guest with the same name in search', () => {
    const { show, found, demo, own } = open(buildFleet('prod'));
    show(demo, own);
    assert.deepEqual(found('guest-101'), ['guest:own.prod/101', 'guest:demo.prod/101']);
  });

  it('do not hide that the real clusters are healthy', () => {
    const { show, demo, own } = open(buildFleet('lab'));
    assert.deepEqual(show(demo, own), {
      labels: ['lab', demoProd],
      bar: statusText('pass', votesOf('lab')),
      badge: 0,
    });
  });

  it('are not marked individually if there are no real clusters', () => {
    const { show, demo } = open(null);
    const { labels, bar, badge } = show(demo);
    assert.deepEqual([labels, badge], [['prod'], 1]);
    assert.equal(
      bar,
      statusText(
        'debug-disconnect',
        votesOf('prod'),
        offlinePart('pve2'),
        downPart(1),
        statusBarMessages.demo(),
      ),
    );
  });
});
