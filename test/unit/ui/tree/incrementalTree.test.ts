import assert from 'node:assert/strict';
import { createRandom } from '../../../../src/simulator/world/random.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { guestGroupings } from '../../../../src/ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import type { FleetTree } from '../../../../src/ui/tree/treeRow.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildResource,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../support.ts';

const keys = ['lab', 'prod'];

/** Returns the rows down to a depth, as an editor requests them. Their initial expansion depends on the history. */
function read(tree: FleetTree, depth: number, id: string | null = null): string[] {
  if (depth === 0) return [];
  return tree
    .children(id)
    .flatMap((child) => [
      `${child} ${JSON.stringify({ ...tree.row(child), collapsible: null })}`,
      ...read(tree, depth - 1, child),
    ]);
}

describe('the cached rows of the clusters tree', () => {
  it('equal those of a new tree, whenever a cluster is first expanded', async () => {
    for (let seed = 1; seed <= 60; seed += 1) {
      const random = createRandom(seed);
      const fixture = openModel({ demo: joinFleets(...keys.map((key) => buildFleet(key))) });
      const { model, clock } = fixture;
      const connection = onlyConnection(fixture);
      const tree = createFleetTree(model, clock);
      for (let step = 0; step < 25; step += 1) {
        const cluster = random.pick(model.clusters()).record.key;
        const vmid = random.pick([101, 102, 103, 104, 105]);
        const node = random.pick(['pve1', 'pve2', 'pve3']);
        const status = random.pick(['running', 'stopped', 'paused']);
        const actions: (() => unknown)[] = [
          () => connection.change({ guests: [buildGuest(vmid, { cluster, node, status })] }),
          () =>
            connection.change({
              resources: [buildResource(vmid, { cluster, node, state: random.pick(['started', 'error']) })],
            }),
          () =>
            connection.change({
              clusters: [
                buildCluster(cluster, { quorum: { state: random.pick(['quorate', 'notQuorate'] as const) } }),
              ],
            }),
          () =>
            connection.change({}, [random.pick([`guest:${cluster}/${vmid}`, `ha:${cluster}/vm:${vmid}`])]),
          () => connection.setRecords(buildFleet(cluster)),
          () => connection.setRecords(joinFleets(...keys.map((key) => buildFleet(key)))),
          () => Object.assign(tree, { guestGrouping: random.pick(guestGroupings) }),
          () => Object.assign(tree, { filter: { ...emptyFilter, text: random.pick(['', node]) } }),
          () => read(tree, random.pick([1, 1, 2, 3, 5])),
          () => model.flushChanges(),
        ];
        random.pick(actions)();
      }
      model.flushChanges();
      const fresh = Object.assign(createFleetTree(model, clock), {
        guestGrouping: tree.guestGrouping,
        filter: tree.filter,
      });
      assert.deepEqual(
        [read(tree, 5), tree.description],
        [read(fresh, 5), fresh.description],
        `seed ${seed}`,
      );
      model.dispose();
    }
  });
});
