import assert from 'node:assert/strict';
import { kindOfAlarmId } from '../../../../src/domain/alarms/alarmIds.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { labelAfterCount } from '../../../../src/domain/states/labelAfterCount.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import {
  buildGuest,
  buildLocalResources,
  buildNode,
  buildOfflineNode,
  buildQuorumView,
  buildResource,
  buildStorage,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { offlineHeadline } from '../expectedText.ts';
import { openAlarmFixture } from './support.ts';

describe('alarms in the side bar', () => {
  let fixture: Awaited<ReturnType<typeof openAlarmFixture>>;
  beforeEach(async () => {
    fixture = await openAlarmFixture();
  });
  afterEach(() => fixture.close());
  const full = buildStorage('ceph', { node: null, usedRatio: 1 });
  const explanation = (): string => fixture.alarms()[0]?.explanation ?? '';
  const restarts = (count: number) => messagePattern(recoveryMessages.willRestartAt, { count });
  const unmanagedStaysDown = recoveryMessages.unmanaged({ count: 1, names: 'ci-runner' });
  const resetsOneGuest = (nodes: string) => quorumAlarmMessages.watchdogReset({ nodes, count: 1 });
  const lost = (...names: string[]) => names.map((name) => buildOfflineNode(name, fixture.clock.now()));

  it('explain an outage in a text that does not tick', async () => {
    await fixture.change({}, { nodes: lost('pve3'), storages: [full] });
    const before = explanation();
    const restart = messagePattern(recoveryMessages.willRestartAt, { count: 2, names: 'cad-licence, web-1' });
    assert.match(before, inOrder(unmanagedStaysDown, restart));
    await fixture.change({});
    assert.equal(explanation(), before);
    await fixture.change({}, { nodes: [buildNode('pve3')] }, [full.id]);
    assert.equal(explanation(), '');
  });

  it('account for every guest that is down, including one whose requested state is stopped', async () => {
    await fixture.change(
      {},
      {
        nodes: lost('pve3'),
        resources: [buildResource(103, { node: 'pve3', state: 'stopped', requestState: 'stopped' })],
      },
    );
    assert.equal(fixture.alarms()[0]?.impact, alarmMessages.guestsDown({ count: 3 }));
    assert.match(
      explanation(),
      inOrder(
        unmanagedStaysDown,
        restarts(1),
        recoveryMessages.notStartedByHa({
          names: recoveryMessages.withRequestedState({ name: 'guest-103', state: 'stopped' }),
        }),
      ),
    );
  });

  it('warn that a full storage may prevent the restart', async () => {
    const localResources = buildLocalResources({ storages: [{ name: 'ceph', shared: true, use: 'disk' }] });
    await fixture.change(
      {},
      {
        nodes: lost('pve3'),
        storages: [full],
        guests: [buildGuest(103, { node: 'pve3', localResources })],
      },
    );
    assert.match(
      explanation(),
      inOrder(restarts(1), recoveryMessages.storageMayBlockRecovery({ storages: 'ceph' })),
    );
  });

  it('stay visible once acknowledged, and are no longer acknowledged when they become critical', async () => {
    await fixture.change({}, { storages: [{ ...full, usedRatio: 0.9 }] });
    fixture.model.alarms.acknowledgements.add(fixture.alarms(), 'mira', fixture.clock.now());
    await fixture.change({}, { storages: [{ ...full, usedRatio: 0.92 }] });
    assert.equal(fixture.alarms()[0]?.acknowledged?.by, 'mira');
    assert.notEqual(explanation(), '');
    await fixture.change({}, { storages: [full] });
    assert.equal(fixture.alarms()[0]?.acknowledged, null);
    assert.match(explanation(), messagePattern(storageStateMessages.fullDisksExplanation));
  });

  it('say after a loss of quorum which guests may be down and which will stop', async () => {
    await fixture.change(
      { quorum: { state: 'notQuorate', votes: 1, margin: -1 } },
      { nodes: lost('pve2', 'pve3') },
    );
    const [alarm] = fixture.alarms();
    assert.deepEqual(
      [alarm?.code, alarm?.params.votes, alarm?.impact],
      [
        quorumAlarmMessages.noQuorumWithVotes.code,
        quorumStateMessages.votesOfExpected({ votes: 1, expected: 3 }),
        alarmMessages.guestsAtRisk({ count: 5 }),
      ],
    );
    assert.match(
      explanation(),
      inOrder(
        resetsOneGuest('pve1'),
        quorumAlarmMessages.unreachableGuests({ nodes: 'pve2, pve3', count: 4 }),
      ),
    );
    const tree = createFleetTree(fixture.model, fixture.clock);
    const nodes = tree.children('cat:c0.prod/nodes').map((id) => tree.row(id));
    assert.deepEqual(
      nodes.map((row) => `${row?.badgeLetter} ${row?.description.split(' · ')[0]}`),
      [nodeStateMessages.inMinority, nodeStateMessages.unreachable, nodeStateMessages.unreachable].map(
        (label) => `E ${label()}`,
      ),
    );
    const branch = tree.row('cat:c0.prod/nodes');
    assert.deepEqual(
      [branch?.description, branch?.badgeLetter],
      [`3 · 2 ${labelAfterCount({ shortLabel: nodeStateMessages.unreachable() })}`, 'E'],
    );
    tree.dispose();
  });

  it('say during a partition which guests will be recovered, including those of nodes without an address', async () => {
    const view = (node: string, quorate: boolean) => buildQuorumView(node, quorate, fixture.clock.now());
    await fixture.change(
      { quorum: { state: 'split', views: [view('pve1', true), view('pve2', false)] } },
      { nodes: lost('pve2', 'pve3') },
    );
    assert.deepEqual(
      [fixture.kinds()[0], fixture.alarms()[0]?.impact],
      ['partitioned', quorumAlarmMessages.guestsIsolated({ count: 4 })],
    );
    assert.match(explanation(), messagePattern(quorumAlarmMessages.alsoUnreachable, { nodes: 'pve3' }));
    assert.match(explanation(), inOrder(resetsOneGuest('pve2'), unmanagedStaysDown, restarts(3)));
  });

  it('lead pages with a partition rather than its offline nodes, even if it is acknowledged', async () => {
    const view = (node: string, quorate: boolean) => buildQuorumView(node, quorate, fixture.clock.now());
    await fixture.change(
      { quorum: { state: 'split', views: [view('pve1', true), view('pve2', false)] } },
      { nodes: lost('pve2', 'pve3') },
    );
    const { model } = fixture;
    const kindsOnPage = () => alarmBanners(model, model.clusters()).map(({ id }) => kindOfAlarmId(id));
    assert.deepEqual(kindsOnPage(), ['partitioned']);
    model.alarms.acknowledgements.add(model.alarms.all().slice(0, 1), 'mira', fixture.clock.now());
    await fixture.clock.advance(300);
    assert.deepEqual(kindsOnPage(), ['partitioned']);
  });

  it('list the previous alarms of a cluster that has become unreachable', async () => {
    await fixture.change({}, { nodes: lost('pve3') });
    assert.equal(fixture.kinds()[0], 'nodeLost');
    await fixture.clock.advance(120_000);
    const noData = [
      connectivityAlarmMessages.noDataExplanation(),
      messagePattern(connectivityAlarmMessages.dataTimestamp, { time: /[\d:]+/ }),
    ];
    assert.match(
      explanation(),
      inOrder(...noData, alarmMessages.previousAlarms({ alarms: offlineHeadline('pve3', 3) })),
    );
    await fixture.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(fixture.headlines(), []);
    await fixture.clock.advance(120_000);
    assert.match(explanation(), inOrder(...noData));
    assert.doesNotMatch(explanation(), messagePattern(alarmMessages.previousAlarms));
  });
});
