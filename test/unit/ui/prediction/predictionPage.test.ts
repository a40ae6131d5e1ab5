import assert from 'node:assert/strict';
import { snapshotForPrediction } from '../../../../src/domain/prediction/modelSnapshot.ts';
import { failoverStepMessages } from '../../../../src/ha/prediction/failoverStepMessages.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { maintenanceReport } from '../../../../src/ui/prediction/maintenanceReport.ts';
import { openPredictionPage } from '../../../../src/ui/prediction/predictionPage.ts';
import { predictionPageMessages } from '../../../../src/ui/prediction/predictionPageMessages.ts';
import { predictionPageKey } from '../../../../src/ui/prediction/scenarioKeys.ts';
import {
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { mapOf } from '../../../support/predictionFixture.ts';
import { assertIncludes, assertStartsWith } from '../expectedTexts.ts';
import { onlyConnection, openModel } from '../support.ts';

const clusterId = 'cluster:demo.prod';

const failureSubtitle = (nodes: string, count: number): string =>
  predictionPageMessages.failureSubtitle({ nodes, count, cluster: 'prod' });

describe('the prediction page', () => {
  let fixture: ReturnType<typeof openModel>;
  let copied: string[];
  beforeEach(() => {
    fixture = openModel({ demo: buildFleet('prod') });
    copied = [];
  });
  afterEach(() => fixture.model.dispose());

  const openAbout = (about: string): PageController | null =>
    openPredictionPage(about, {
      model: fixture.model,
      clock: fixture.clock,
      run: async () => undefined,
      copy: async (text) => void copied.push(text),
    });
  const open = (mode: 'failure' | 'maintenance'): PageController => {
    const page = openAbout(predictionPageKey({ clusterId, nodes: ['pve1'], mode }));
    assert.ok(page);
    return page;
  };
  const choose = (page: PageController, value: string) => page.handle({ kind: 'input', name: 'node', value });

  it('toggles failed nodes and updates its key', () => {
    const page = open('failure');
    let changes = 0;
    page.onDidChange(() => {
      changes += 1;
    });
    void choose(page, 'pve2');
    assert.equal(page.pageKey, '["cluster:demo.prod",["pve1","pve2"],"failure"]');
    assert.equal(
      page.build(0).tab,
      `${predictionPageMessages.whatIfTitle()}: ${failureSubtitle('pve1, pve2', 2)}`,
    );
    void choose(page, 'pve1');
    assert.equal(page.build(0).subtitle, failureSubtitle('pve2', 1));
    assert.equal(changes, 2);
    page.dispose();
  });

  it('counts a guest without HA that is down with an offline node, whether or not that node is selected', async () => {
    const unmanaged = { node: 'pve3', haManaged: 'notManaged', haState: null } as const;
    const connection = onlyConnection(fixture);
    connection.change({
      guests: [buildGuest(103, unmanaged), buildGuest(104, { ...unmanaged, status: 'stopped' })],
    });
    await fixture.clock.advance(300);
    connection.change({
      nodes: [buildOfflineNode('pve3', builtAtMs)],
      guests: [103, 104].map((vmid) => buildGuest(vmid, { ...unmanaged, status: 'unknown' })),
    });
    await fixture.clock.advance(300);
    for (const nodes of [['pve3'], ['pve1'], []]) {
      const page = openAbout(predictionPageKey({ clusterId, nodes, mode: 'failure' })) ?? assert.fail();
      const content = page.build(0);
      const [verdict] = content.blocks;
      assert.equal(verdict?.kind === 'banner' && verdict.banner.tone, 'fail');
      assertIncludes(pageText(content), predictionPageMessages.guestAlreadyDown());
      assert.ok(!pageText(content).includes('guest-104'));
      assert.deepEqual(
        mapOf(content).nodes.flatMap(({ name, button }) => (button === null ? [] : name)),
        ['pve1', 'pve2'],
      );
      page.dispose();
    }
  });

  it('says that a drain restarts a container without HA', async () => {
    onlyConnection(fixture).change({
      guests: [buildGuest(200, { kind: 'lxc', haManaged: 'notManaged', haState: null })],
    });
    await fixture.clock.advance(300);
    const snapshot = snapshotForPrediction(fixture.model, clusterId) ?? assert.fail();
    const { verdict, outcomes } = maintenanceReport(snapshot, 'prod', 'pve1');
    assert.ok(verdict.details.includes(predictionPageMessages.containersRestart({ count: 1 })));
    assertIncludes(
      outcomes.find(({ id }) => id === 'ct:200')?.reason,
      predictionPageMessages.containerMigrationRestarts(),
    );
  });

  it('selects one node at a time for maintenance', () => {
    const page = open('maintenance');
    void choose(page, 'pve2');
    assert.equal(
      page.build(0).tab,
      `${predictionPageMessages.maintenanceTitle()}: ${predictionPageMessages.maintenanceSubtitle({ node: 'pve2', cluster: 'prod' })}`,
    );
    page.dispose();
  });

  it('refreshes once after a burst of changes to its cluster', async () => {
    const page = open('failure');
    let changes = 0;
    page.onDidChange(() => {
      changes += 1;
    });
    for (const online of [false, true, false]) {
      onlyConnection(fixture).change({ nodes: [buildNode('pve3', { online })] });
      await fixture.clock.advance(300);
    }
    await fixture.clock.advance(1_000);
    assert.equal(changes, 1);
    page.dispose();
  });

  it('copies the summary, the outcome for each guest and the timeline', async () => {
    const page = open('failure');
    await page.handle({ kind: 'input', name: 'copy', value: '' });
    const [text = ''] = copied;
    const lines = text.split('\n');
    const firstLineOf = (section: string): string => lines[lines.indexOf(`${section}:`) + 1] ?? '';
    assertStartsWith(lines[0], `${predictionPageMessages.whatIfTitle()}: ${failureSubtitle('pve1', 1)} (`);
    assert.match(lines[2] ?? '', messagePattern(predictionPageMessages.quorumHoldsWithVotes));
    assert.match(firstLineOf(predictionPageMessages.affectedGuests()), /^- guest-(\d+) \(VM \1\) · pve1 · /);
    assert.equal(
      firstLineOf(predictionPageMessages.timeline()),
      `- ${failoverStepMessages.timelineNodesFail({ nodes: 'pve1', count: 1 })}`,
    );
    page.dispose();
  });

  it('reports an unknown cluster and rejects invalid keys', () => {
    const page = openAbout('["cluster:demo.gone",["pve1"]]');
    assert.match(
      page === null ? '' : pageText(page.build(0)),
      messagePattern(predictionPageMessages.clusterNotConnected),
    );
    page?.dispose();
    for (const nonsense of ['', '{}', '["x"]', 'cluster:demo.prod'])
      assert.equal(openAbout(nonsense), null, nonsense);
  });
});
