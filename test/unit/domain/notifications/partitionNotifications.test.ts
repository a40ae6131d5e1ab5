import assert from 'node:assert/strict';
import { buildNode, buildOfflineNode, buildQuorumView } from '../../../support/fleetBuilders.ts';
import { openNotificationFixture } from './support.ts';

const minute = 60_000;
const affectedGuests = /\b11\b/;

/** Opens a cluster whose node pve4 can be isolated. The partition and the offline node are reported separately. */
async function openSplit() {
  const fixture = await openNotificationFixture();
  await fixture.advance(minute);
  const view = (node: string, quorate: boolean) => buildQuorumView(node, quorate, fixture.clock.now());
  return {
    ...fixture,
    split: () =>
      fixture.change({ quorum: { state: 'split', views: [view('pve1', true), view('pve4', false)] } }),
    lose: (node = 'pve4') => fixture.change({}, { nodes: [buildOfflineNode(node, fixture.clock.now())] }),
    /** The watchdog resets the node, which then no longer reports its quorum status. */
    reset: () => fixture.change({ quorum: { state: 'quorate', views: [] } }),
    heal: () => fixture.change({ quorum: { state: 'quorate', views: [] } }, { nodes: [buildNode('pve4')] }),
    transitions: () => fixture.takeNotifications().map(({ transition }) => transition),
  };
}

describe('network partition notifications', () => {
  for (const [first, second, afterMs, transition] of [
    ['split', 'lose', 0, 'partitioned'],
    ['split', 'lose', 8_000, 'partitioned'],
    ['lose', 'split', 4_000, 'partitioned'],
    ['lose', 'split', 20_000, 'nodeLost'],
  ] as const) {
    it(`are combined into one that counts the guests when "${second}" follows "${first}" after ${afterMs} ms`, async () => {
      const fixture = await openSplit();
      fixture[first]();
      await fixture.advance(afterMs);
      fixture[second]();
      await fixture.advance(15 * minute);
      const notifications = fixture.takeNotifications();
      assert.deepEqual(
        notifications.map((notification) => notification.transition),
        [transition],
      );
      assert.match(notifications[0]?.text ?? '', affectedGuests);
      fixture.close();
    });
  }

  for (const [muted, transitions] of [
    [['quorum'], ['nodeLost']],
    [['node'], ['partitioned']],
    [['quorum', 'node'], []],
  ] as const) {
    it(`report ${transitions[0] ?? 'nothing'} with ${muted.join(' and ')} turned off`, async () => {
      const fixture = await openSplit();
      for (const kind of muted) fixture.mutedKinds.add(kind);
      fixture.split();
      fixture.lose();
      await fixture.advance(minute);
      const notifications = fixture.takeNotifications();
      assert.deepEqual(
        notifications.map(({ transition }) => transition),
        transitions,
      );
      for (const { text } of notifications) assert.match(text, affectedGuests);
      fixture.close();
    });
  }

  it('are not repeated when the node resets and comes back isolated', async () => {
    const fixture = await openSplit();
    fixture.split();
    fixture.lose();
    await fixture.advance(minute);
    const [notification] = fixture.takeNotifications();
    fixture.reset();
    await fixture.advance(minute);
    assert.equal(notification?.isRelevant(), true);
    fixture.split();
    await fixture.advance(15 * minute);
    fixture.heal();
    await fixture.advance(15 * minute);
    assert.deepEqual([notification.isRelevant(), fixture.texts()], [false, []]);
    fixture.close();
  });

  it('report a partition without offline nodes, and then a node that goes offline', async () => {
    const fixture = await openSplit();
    fixture.split();
    await fixture.advance(minute);
    assert.deepEqual(fixture.transitions(), ['partitioned']);
    fixture.lose();
    await fixture.advance(minute);
    const [notification, ...none] = fixture.takeNotifications();
    assert.deepEqual([notification?.transition, none], ['nodeLost', []]);
    assert.match(notification?.text ?? '', /pve4/);
    fixture.close();
  });

  it('report a partition that follows the failure of another node', async () => {
    const fixture = await openSplit();
    fixture.lose('pve5');
    await fixture.advance(minute);
    fixture.split();
    fixture.lose();
    await fixture.advance(15 * minute);
    assert.deepEqual(
      fixture.takeNotifications().map(({ transition }) => transition),
      ['nodeLost', 'partitioned'],
    );
    fixture.close();
  });

  it('do not report quorum as regained until the partition has ended', async () => {
    const fixture = await openSplit();
    fixture.change({ quorum: { state: 'notQuorate' } });
    await fixture.advance(10_000);
    const [minority] = fixture.takeNotifications();
    fixture.split();
    fixture.lose();
    await fixture.advance(minute);
    assert.deepEqual(
      [minority?.isRelevant(), fixture.takeNotifications().map(({ transition }) => transition)],
      [false, ['partitioned']],
    );
    fixture.heal();
    await fixture.advance(minute);
    assert.deepEqual(fixture.transitions(), ['quorumRegained']);
    fixture.close();
  });
});
