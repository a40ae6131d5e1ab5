import assert from 'node:assert/strict';
import { buildLostNode, buildNode, buildView } from '../../../support/fleetBuilders.ts';
import { openNotices } from './support.ts';

const minute = 60_000;
const foresight = /9 guests restart from about \S+ .*; 2 guests without HA stay down/;

/** A cluster whose node pve4 can be cut off, seen by the two sides one after the other. */
async function openSplit() {
  const bench = await openNotices();
  await bench.pass(minute);
  const view = (node: string, quorate: boolean) => buildView(node, quorate, bench.clock.now());
  return {
    ...bench,
    split: () =>
      bench.change({ quorum: { state: 'split', views: [view('pve1', true), view('pve4', false)] } }),
    lose: (node = 'pve4') => bench.change({}, { nodes: [buildLostNode(node, bench.clock.now())] }),
    /** The watchdog resets the node, which then has no view any more. */
    reset: () => bench.change({ quorum: { state: 'quorate', views: [] } }),
    heal: () => bench.change({ quorum: { state: 'quorate', views: [] } }, { nodes: [buildNode('pve4')] }),
  };
}

describe('notices of a network split', () => {
  for (const [first, second, afterMs, edge] of [
    ['split', 'lose', 0, 'splitView'],
    ['split', 'lose', 8_000, 'splitView'],
    ['lose', 'split', 4_000, 'splitView'],
    ['lose', 'split', 20_000, 'nodeLost'],
  ] as const) {
    it(`are one, with what becomes of the guests, for "${first}" and ${afterMs} ms later "${second}"`, async () => {
      const bench = await openSplit();
      bench[first]();
      await bench.pass(afterMs);
      bench[second]();
      await bench.pass(15 * minute);
      const notices = bench.reported();
      assert.deepEqual(
        notices.map((notice) => notice.edge),
        [edge],
      );
      assert.match(notices[0]?.text ?? '', foresight);
      bench.close();
    });
  }

  for (const [muted, edges] of [
    [['quorum'], ['nodeLost']],
    [['node'], ['splitView']],
    [['quorum', 'node'], []],
  ] as const) {
    it(`are ${edges[0] ?? 'none'} with ${muted.join(' and ')} switched off`, async () => {
      const bench = await openSplit();
      for (const kind of muted) bench.off.add(kind);
      bench.split();
      bench.lose();
      await bench.pass(minute);
      const notices = bench.reported();
      assert.deepEqual(
        notices.map(({ edge }) => edge),
        edges,
      );
      for (const { text } of notices) assert.match(text, foresight);
      bench.close();
    });
  }

  it('stay one while the node resets and comes up alone again, and end without another', async () => {
    const bench = await openSplit();
    bench.split();
    bench.lose();
    await bench.pass(minute);
    const [notice] = bench.reported();
    bench.reset();
    await bench.pass(minute);
    assert.equal(notice?.holds(), true);
    bench.split();
    await bench.pass(15 * minute);
    bench.heal();
    await bench.pass(15 * minute);
    assert.deepEqual([notice.holds(), bench.texts()], [false, []]);
    bench.close();
  });

  it('tell a split in which no node is counted as lost, and a node that is lost after it', async () => {
    const bench = await openSplit();
    bench.split();
    await bench.pass(minute);
    assert.match(bench.texts().join('|'), /^prod: network split[^|]*$/);
    bench.lose();
    await bench.pass(minute);
    assert.match(bench.texts().join('|'), /^prod: pve4 lost[^|]*$/);
    bench.close();
  });

  it('tell a split that follows the loss of another node', async () => {
    const bench = await openSplit();
    bench.lose('pve5');
    await bench.pass(minute);
    bench.split();
    bench.lose();
    await bench.pass(15 * minute);
    assert.deepEqual(
      bench.reported().map(({ edge }) => edge),
      ['nodeLost', 'splitView'],
    );
    bench.close();
  });

  it('do not call a cluster quorate again before its split is over', async () => {
    const bench = await openSplit();
    bench.change({ quorum: { state: 'notQuorate' } });
    await bench.pass(10_000);
    const [minority] = bench.reported();
    bench.split();
    bench.lose();
    await bench.pass(minute);
    assert.deepEqual([minority?.holds(), bench.reported().map(({ edge }) => edge)], [false, ['splitView']]);
    bench.heal();
    await bench.pass(minute);
    assert.match(bench.texts().join('|'), /^prod is quorate again[^|]*$/);
    bench.close();
  });
});
