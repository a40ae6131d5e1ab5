import assert from 'node:assert/strict';
import { FleetModel, type ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { searchFleet } from '../../../../src/ui/search/search.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import {
  buildFleet,
  buildLostNode,
  buildNode,
  buildResource,
  builtAtMs,
  FakeConnection,
} from '../../../support/fleetBuilders.ts';

const lost = { nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs)] };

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
  it('are marked among real ones, come last and lead neither status bar nor badge', () => {
    const broken = { ...buildFleet('prod'), resources: [buildResource(101, { state: 'error' })] };
    const { show, demo, own } = open(broken);
    assert.deepEqual(show(demo, own), {
      labels: ['prod', 'prod (demo)'],
      bar: '$(error) guest-101 in error · HA gave up',
      badge: 1,
    });
  });

  it('are found after a real namesake', () => {
    const { show, found, demo, own } = open(buildFleet('prod'));
    show(demo, own);
    assert.deepEqual(found('guest-101'), ['guest:own.prod/101', 'guest:demo.prod/101']);
  });

  it('do not hide that the real ones are well', () => {
    const { show, demo, own } = open(buildFleet('lab'));
    assert.deepEqual(show(demo, own), {
      labels: ['lab', 'prod (demo)'],
      bar: '$(pass) quorate 3/3 · can lose 1',
      badge: 0,
    });
  });

  it('need no mark alone, where every screen says demo', () => {
    const { show, demo } = open(null);
    const { labels, bar, badge } = show(demo);
    assert.deepEqual([labels, badge], [['prod'], 1]);
    assert.equal(bar, '$(debug-disconnect) pve2 lost 0 s · 1 guest down: guest-102 · demo');
  });
});
