import assert from 'node:assert/strict';
import { failoverStepMessages } from '../../src/ha/prediction/failoverStepMessages.ts';
import { predictionMessages } from '../../src/ha/prediction/predictionMessages.ts';
import { readinessMessages } from '../../src/ha/prediction/readinessMessages.ts';
import { predictionPageMessages } from '../../src/ui/prediction/predictionPageMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { openPredictions } from '../support/predictionFixture.ts';
import { guest, rule, service, snapshotWith } from '../unit/ha/snapshotBuilders.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const gpuRuleReason = predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'pve3' });
describe('what-if page in a browser', () => {
  let shown: PageHarness;

  before(async () => {
    shown = await openPage();
  });
  after(() => {
    predictions.fixture.model.dispose();
    return shown.close();
  });
  beforeEach(async () => {
    await shown.page.setViewportSize({ width: 1280, height: 800 });
  });

  const snapshot = snapshotWith({
    rules: [
      rule('gpu', {
        kind: 'nodeAffinity',
        nodes: [{ name: 'pve3', priority: 0 }],
        resources: ['vm:104'],
        strict: true,
      }),
    ],
    resources: [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')],
    guests: [
      guest(101, 'pve1'),
      guest(103, 'pve3'),
      guest(104, 'pve3'),
      guest(200, 'pve3', { haManaged: 'notManaged' }),
    ],
  });
  const predictions = openPredictions(snapshot);
  const post = async (nodes: readonly string[], mode: 'failure' | 'maintenance' = 'failure') => {
    await shown.show(predictions.open(nodes, mode).build(0), Date.now());
    await shown.page.locator('#details details').evaluate((details) => details.setAttribute('open', ''));
  };
  const card = (node: string) =>
    shown.page.locator('.map-node', { has: shown.page.locator('.map-title', { hasText: node }) });
  const input = (name: string, value = '') => ({ type: 'action', action: { kind: 'input', name, value } });

  it('shows the summary, each guest with its reason, and the timeline', async () => {
    await post(['pve3']);
    const text = await shown.page.locator('main').innerText();
    assert.match(
      text,
      inOrder(
        predictionPageMessages.namedGuestsStayDown({ guests: 'guest-104 (VM 104) and guest-200 (VM 200)' }),
        predictionPageMessages.quorumHoldsWithVotes({ votes: 2, needed: 2 }),
        predictionPageMessages.resourcesRecover({ count: 1 }),
        predictionPageMessages.resourcesStuck({ count: 1 }),
      ),
    );
    assert.match(text, messagePattern(predictionPageMessages.unmanagedDown, { count: 1 }));
    assert.match(await shown.page.locator('#fixes tbody tr').first().innerText(), inOrder(gpuRuleReason));
    assert.match(
      await shown.page.locator('#timeline').innerText(),
      messagePattern(predictionPageMessages.timelineStep, {
        duration: '1m',
        event: failoverStepMessages.timelineFenced({ nodes: 'pve3', count: 1 }),
      }),
    );
  });

  it('is one tab stop, in which the arrow keys reach every node and guest', async () => {
    await post(['pve3']);
    assert.equal(await shown.page.locator('.map :is(a, button):not([tabindex="-1"])').count(), 1);
    await card('pve1').getByRole('link', { name: 'pve1', exact: true }).focus();
    for (const key of ['ArrowRight', 'ArrowDown', 'ArrowDown', 'Enter']) await shown.page.keyboard.press(key);
    assert.deepEqual((await shown.sent()).at(-1), {
      type: 'action',
      action: { kind: 'open', id: 'guest:demo.prod/103' },
    });
  });

  it('draws predicted problems as outlines', async () => {
    await post(['pve3']);
    const styles = await shown.page
      .locator('#verdict .banner, .map .edge-fail')
      .evaluateAll((found) => found.map((element) => getComputedStyle(element).borderTopStyle));
    assert.deepEqual(styles, ['dashed', 'dashed', 'dashed', 'dashed']);
  });

  it('shows nothing in green while the data is stale', async () => {
    const green = shown.page.locator('#blocks .tone-ok');
    await post(['pve3']);
    assert.ok((await green.count()) > 0);
    const freshness = { ...snapshot.cluster.freshness, consecutiveFailures: 5 };
    const stale = openPredictions({ ...snapshot, cluster: { ...snapshot.cluster, freshness } });
    await stale.fixture.clock.advance(600_000);
    await shown.show(stale.open(['pve3']).build(0), Date.now());
    stale.fixture.model.dispose();
    assert.equal(await green.count(), 0);
  });

  it('can be copied as text', async () => {
    await post(['pve3']);
    await shown.page.getByRole('button', { name: predictionPageMessages.copyAsText() }).click();
    assert.deepEqual((await shown.sent()).at(-1), input('copy'));
  });

  it('requests a new prediction when another node is selected', async () => {
    await post(['pve3']);
    await card('pve2').getByRole('button').click();
    assert.deepEqual((await shown.sent()).at(-1), input('node', 'pve2'));
    await post(['pve2', 'pve3']);
    assert.match(
      await shown.page.locator('#figures').innerText(),
      messagePattern(predictionPageMessages.quorumLostWithVotes),
    );
    assert.match(await card('pve1').innerText(), messagePattern(predictionPageMessages.nodeSelfFences));
  });

  it('shows the maintenance readiness of a node with its blockers', async () => {
    const postMaintenance = (node: string) => post([node], 'maintenance');
    await postMaintenance('pve3');
    const text = await shown.page.locator('main').innerText();
    assert.match(text, messagePattern(predictionPageMessages.blocked, { node: 'pve3' }));
    assert.match(
      await shown.page.locator('#reasons').innerText(),
      messagePattern(readinessMessages.resourceCannotMove, { guest: /VM 104.*?/, reason: gpuRuleReason }),
    );
    assert.match(
      await shown.page.locator('#status').innerText(),
      messagePattern(predictionPageMessages.blocked),
    );
    assert.equal(await shown.page.locator('#timeline').count(), 0);
    assert.match(
      await shown.page
        .getByRole('table', { name: predictionPageMessages.nodeLoad() })
        .locator('tr', { hasText: 'pve2' })
        .innerText(),
      inOrder(
        predictionPageMessages.nodeOnline(),
        commonMessages.usedOfTotal({ used: '8 GiB', total: '16 GiB' }),
        commonMessages.usedOfTotal({ used: '12 GiB', total: '16 GiB' }),
      ),
    );
    assert.equal(await card('pve3').getByRole('button').count(), 0);
    await card('pve1').getByRole('button').click();
    assert.deepEqual((await shown.sent()).at(-1), input('node', 'pve1'));
    await postMaintenance('pve1');
    assert.equal(await card('pve3').getByRole('button').count(), 1);
    for (const theme of Object.keys(themes) as ThemeName[])
      await assertLayoutAndAccessibility(shown, 'maintenance', theme);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await post(['pve3']);
      await assertLayoutAndAccessibility(shown, 'whatIf', theme);
    });
});
