import assert from 'node:assert/strict';
import { recoveryMessages } from '../../../../src/domain/alarms/recoveryMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import { buildLostNode, buildNode, buildView } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openNotificationFixture } from './support.ts';

const minute = 60_000;
const recoveryPattern = inOrder(
  messagePattern(recoveryMessages.willRestartAt, { count: 9 }),
  messagePattern(recoveryMessages.unmanaged, { count: 2 }),
);

/** Opens a cluster whose node pve4 can be isolated. The partition and the offline node are reported separately. */
async function openSplit() {
  const bench = await openNotificationFixture();
  await bench.pass(minute);
  const view = (node: string, quorate: boolean) => buildView(node, quorate, bench.clock.now());
  return {
    ...bench,
    split: () =>
      bench.change({ quorum: { state: 'split', views: [view('pve1', true), view('pve4', false)] } }),
    lose: (node = 'pve4') => bench.change({}, { nodes: [buildLostNode(node, bench.clock.now())] }),
    /** The watchdog resets the node, which then no longer reports its quorum status. */
    reset: () => bench.change({ quorum: { state: 'quorate', views: [] } }),
    heal: () => bench.change({ quorum: { state: 'quorate', views: [] } }, { nodes: [buildNode('pve4')] }),
    transitions: () => bench.reported().map(({ transition: edge }) => edge),
  };
}

describe('network partition notifications', () => {
  for (const [first, second, afterMs, edge] of [
    ['split', 'lose', 0, 'splitView'],
    ['split', 'lose', 8_000, 'splitView'],
    ['lose', 'split', 4_000, 'splitView'],
    ['lose', 'split', 20_000, 'nodeLost'],
  ] as const) {
    it(`are combined into one with the predicted recovery when "${second}" follows "${first}" after ${afterMs} ms`, async () => {
      const bench = await openSplit();
      bench[first]();
      await bench.pass(afterMs);
      bench[second]();
      await bench.pass(15 * minute);
      const notifications = bench.reported();
      assert.deepEqual(
        notifications.map((notification) => notification.transition),
        [edge],
      );
      assert.match(notifications[0]?.text ?? '', recoveryPattern);
      bench.close();
    });
  }

  for (const [muted, edges] of [
    [['quorum'], ['nodeLost']],
    [['node'], ['splitView']],
    [['quorum', 'node'], []],
  ] as const) {
    it(`report ${edges[0] ?? 'nothing'} with ${muted.join(' and ')} turned off`, async () => {
      const bench = await openSplit();
      for (const kind of muted) bench.off.add(kind);
      bench.split();
      bench.lose();
      await bench.pass(minute);
      const notifications = bench.reported();
      assert.deepEqual(
        notifications.map(({ transition: edge }) => edge),
        edges,
      );
      for (const { text } of notifications) assert.match(text, recoveryPattern);
      bench.close();
    });
  }

  it('are not repeated when the node resets and comes back isolated', async () => {
    const bench = await openSplit();
    bench.split();
    bench.lose();
    await bench.pass(minute);
    const [notification] = bench.reported();
    bench.reset();
    await bench.pass(minute);
    assert.equal(notification?.holds(), true);
    bench.split();
    await bench.pass(15 * minute);
    bench.heal();
    await bench.pass(15 * minute);
    assert.deepEqual([notification.holds(), bench.texts()], [false, []]);
    bench.close();
  });

  it('report a partition without offline nodes, and then a node that goes offline', async () => {
    const bench = await openSplit();
    bench.split();
    await bench.pass(minute);
    assert.deepEqual(bench.transitions(), ['splitView']);
    bench.lose();
    await bench.pass(minute);
    const [notification, ...none] = bench.reported();
    assert.deepEqual([notification?.transition, none], ['nodeLost', []]);
    assert.match(notification?.text ?? '', /pve4/);
    bench.close();
  });

  it('report a partition that follows the failure of another node', async () => {
    const bench = await openSplit();
    bench.lose('pve5');
    await bench.pass(minute);
    bench.split();
    bench.lose();
    await bench.pass(15 * minute);
    assert.deepEqual(
      bench.reported().map(({ transition: edge }) => edge),
      ['nodeLost', 'splitView'],
    );
    bench.close();
  });

  it('do not report quorum as regained until the partition has ended', async () => {
    const bench = await openSplit();
    bench.change({ quorum: { state: 'notQuorate' } });
    await bench.pass(10_000);
    const [minority] = bench.reported();
    bench.split();
    bench.lose();
    await bench.pass(minute);
    assert.deepEqual([minority?.holds(), bench.reported().map(({ transition: edge }) => edge)], [false, ['splitView']]);
    bench.heal();
    await bench.pass(minute);
    assert.deepEqual(bench.transitions(), ['quorumRegained']);
    bench.close();
  });
});
