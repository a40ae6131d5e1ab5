import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { downGuestMessages } from '../../../../src/domain/effective/displayedStateMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import {
  type GuestGrouping,
  guestGroupings,
  parseGuestGrouping,
} from '../../../../src/ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import { treeMessages } from '../../../../src/ui/tree/treeMessages.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../support.ts';

const noPool = treeMessages.noPool();
const notReported = stateMessages.notReported();
const running = guestStateMessages.running();
const stopped = guestStateMessages.stopped();

const guests = (): Guest[] => [
  buildGuest(101, { node: 'pve1', pool: 'web' }),
  buildGuest(102, { node: 'pve2', pool: 'web/blue', status: 'stopped' }),
  buildGuest(103, { node: 'pve1', pool: null, lock: 'backup' }),
  buildGuest(104, { node: null, pool: 'more', status: null }),
];

/** Opens a tree with these guests and records its change events. */
function openTree(list: readonly Guest[] = guests()) {
  const fixture = openModel({ demo: { ...buildFleet('prod'), resources: [], guests: [...list] } });
  const tree = createFleetTree(fixture.model, fixture.clock);
  let ids: (string | null)[] = [];
  tree.onDidChange(({ rows }) => ids.push(...rows));
  const branch = 'cat:demo.prod/guests';
  /**
   * Returns the visible groups with their guests, checking each row and its parent. The empty key holds ungrouped
   * guests.
   */
  const groups = (): Record<string, string[]> => {
    const found: Record<string, string[]> = {};
    for (const id of tree.children(branch)) {
      const row = tree.row(id);
      assert.ok(row !== undefined, id);
      assert.equal(tree.parent(id), branch);
      if (id.startsWith('guest:')) {
        found[''] = [...(found[''] ?? []), id.slice('guest:demo.prod/'.length)];
        continue;
      }
      found[row.label] = tree.children(id).map((child) => {
        assert.equal(tree.parent(child), id, `parent of ${child}`);
        assert.ok(tree.row(child) !== undefined, child);
        return child.slice('guest:demo.prod/'.length);
      });
    }
    return found;
  };
  const changedIds = (): (string | null)[] => {
    const seen = ids;
    ids = [];
    return seen.sort();
  };
  return { ...fixture, tree, branch, groups, changedIds };
}

describe('guest groups in the tree', () => {
  const expected: Record<GuestGrouping, Record<string, string[]>> = {
    automatic: { [treeMessages.nodeNotReported()]: ['104'] },
    node: { pve1: ['101', '103'], pve2: ['102'], [treeMessages.nodeNotReported()]: ['104'] },
    state: { [notReported]: ['104'], [running]: ['101', '103'], [stopped]: ['102'] },
    pool: { more: ['104'], web: ['101'], 'web/blue': ['102'], [noPool]: ['103'] },
    none: { '': ['101', '102', '103', '104'] },
  };
  for (const grouping of guestGroupings) {
    it(`follow the "${grouping}" grouping`, () => {
      const { tree, groups } = openTree();
      tree.guestGrouping = grouping;
      assert.equal(tree.guestGrouping, grouping);
      assert.deepEqual(groups(), expected[grouping]);
    });
  }

  it('update only the Guests branch when the grouping changes', () => {
    const { tree, branch, groups, changedIds } = openTree();
    groups();
    for (const grouping of ['node', 'state', 'pool', 'none', 'state', 'node'] as const) {
      tree.guestGrouping = grouping;
      assert.deepEqual(changedIds(), [branch]);
      assert.deepEqual(groups(), expected[grouping]);
    }
    tree.guestGrouping = 'node';
    assert.deepEqual(changedIds(), []);
  });

  it('have stable ids that differ between groupings', () => {
    const { tree, branch } = openTree([
      buildGuest(101, { node: 'same', pool: 'same' }),
      buildGuest(102, { node: 'x', pool: 'y' }),
    ]);
    tree.guestGrouping = 'node';
    const byNode = tree.children(branch);
    tree.guestGrouping = 'pool';
    const byPool = tree.children(branch);
    assert.deepEqual(
      byNode.filter((id) => byPool.includes(id)),
      [],
    );
    assert.equal(tree.row(byNode[0] ?? ''), undefined);
    tree.guestGrouping = 'node';
    assert.deepEqual(tree.children(branch), byNode);
  });

  it('update only the affected groups when a guest changes state', async () => {
    const fixture = openTree([...guests(), buildGuest(105, { node: 'pve1' })]);
    fixture.tree.guestGrouping = 'state';
    fixture.groups();
    fixture.changedIds();
    onlyConnection(fixture).change({ guests: [buildGuest(105, { node: 'pve1', status: 'stopped' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), [
      `cat:demo.prod/guests/state/${running}`,
      `cat:demo.prod/guests/state/${stopped}`,
    ]);
    assert.deepEqual(fixture.groups()[stopped], ['102', '105']);
    fixture.tree.guestGrouping = 'pool';
    fixture.groups();
    fixture.changedIds();
    onlyConnection(fixture).change({ guests: [buildGuest(105, { node: 'pve1', status: 'running' })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.changedIds(), ['guest:demo.prod/105']);
  });

  it('follow a guest to another pool and disappear with their last guest', async () => {
    const fixture = openTree();
    fixture.tree.guestGrouping = 'pool';
    fixture.groups();
    onlyConnection(fixture).change({ guests: [buildGuest(104, { node: null, pool: 'web', status: null })] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), { web: ['101', '104'], 'web/blue': ['102'], [noPool]: ['103'] });
    onlyConnection(fixture).change({}, ['guest:prod/102']);
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), { web: ['101', '104'], [noPool]: ['103'] });
  });

  it('use the last seen state for guests on an offline node', async () => {
    const fixture = openTree();
    fixture.tree.guestGrouping = 'state';
    fixture.groups();
    onlyConnection(fixture).change({ nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), {
      [stateMessages.lastSeen({ state: stopped })]: ['102'],
      [notReported]: ['104'],
      [running]: ['101', '103'],
    });
  });

  it('list a guest that is down with its node under the state that its row shows, until the node returns', async () => {
    const fixture = openTree();
    fixture.tree.guestGrouping = 'state';
    const before = fixture.groups();
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve1', builtAtMs)] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), {
      [downGuestMessages.nodeOffline()]: ['101', '103'],
      [notReported]: ['104'],
      [stopped]: ['102'],
    });
    onlyConnection(fixture).change({ nodes: [buildNode('pve1')] });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), before);
  });

  it('show a guest that is down with its node as the guest table does', async () => {
    const fixture = openTree();
    fixture.groups();
    const shown = (vmid: number) => fixture.tree.row(`guest:demo.prod/${vmid}`) ?? assert.fail();
    assert.equal(shown(101).tone, 'ok');
    onlyConnection(fixture).change({
      nodes: ['pve1', 'pve2'].map((name) => buildOfflineNode(name, builtAtMs)),
    });
    await fixture.clock.advance(300);
    assert.ok(shown(101).description.startsWith(downGuestMessages.down()), shown(101).description);
    assert.equal(shown(101).tone, 'fail');
    assert.ok(shown(102).description.startsWith(commonMessages.wasStopped()));
  });

  it('keep a guest down after Proxmox has dropped its last status', async () => {
    const fixture = openTree();
    fixture.groups();
    const connection = onlyConnection(fixture);
    const id = 'guest:demo.prod/103';
    connection.change({ nodes: ['pve1', 'pve2'].map((name) => buildOfflineNode(name, builtAtMs)) });
    await fixture.clock.advance(300);
    const { node, haManaged } = fixture.model.guest(id) ?? assert.fail();
    connection.change({ guests: [buildGuest(103, { node, haManaged, status: 'unknown' })] });
    await fixture.clock.advance(300);
    assert.equal(fixture.tree.row(id)?.tone, 'fail');
  });

  it('contain only guests that match the filter', () => {
    const { tree, groups } = openTree();
    tree.guestGrouping = 'pool';
    groups();
    tree.filter = { ...emptyFilter, text: 'pve1' };
    assert.deepEqual(groups(), { web: ['101'], [noPool]: ['103'] });
    tree.filter = emptyFilter;
    assert.deepEqual(groups(), expected.pool);
  });

  it('end with a "more" row when they are truncated', () => {
    const { tree } = openTree(
      Array.from({ length: 1_200 }, (_, n) => buildGuest(1_000 + n, { pool: 'a/more' })),
    );
    tree.guestGrouping = 'pool';
    const more = tree.children('cat:demo.prod/guests/pool/a/more').at(-1) ?? '';
    assert.equal(tree.row(more)?.label, treeMessages.moreRows({ count: 200 }));
    assert.equal(tree.parent(more), 'cat:demo.prod/guests/pool/a/more');
  });

  it('are rebuilt when a cluster is removed and returns with other guests', async () => {
    const fixture = openTree();
    fixture.tree.guestGrouping = 'node';
    fixture.groups();
    onlyConnection(fixture).change({}, ['cluster:prod', ...guests().map(({ id }) => id)]);
    await fixture.clock.advance(300);
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod')],
      guests: [buildGuest(102, { node: 'pve1' })],
    });
    await fixture.clock.advance(300);
    assert.deepEqual(fixture.groups(), { pve1: ['102'] });
  });

  it('fall back to the default grouping if the stored value is invalid', () => {
    for (const grouping of guestGroupings) assert.equal(parseGuestGrouping(grouping), grouping);
    for (const nonsense of [undefined, null, 3, 'constructor', { node: true }])
      assert.equal(parseGuestGrouping(nonsense), 'automatic');
  });
});
