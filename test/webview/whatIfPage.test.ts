import assert from 'node:assert/strict';
import { freshnessStateMessages } from '../../src/domain/states/freshnessStateMessages.ts';
import { lastKnownState, stateView } from '../../src/domain/states/states.ts';
import { failoverStepMessages } from '../../src/ha/prediction/failoverStepMessages.ts';
import { predictionMessages } from '../../src/ha/prediction/predictionMessages.ts';
import { readinessMessages } from '../../src/ha/prediction/readinessMessages.ts';
import { failureReport } from '../../src/ui/prediction/failureReport.ts';
import { maintenanceReport } from '../../src/ui/prediction/maintenanceReport.ts';
import { predictionContent } from '../../src/ui/prediction/predictionContent.ts';
import { predictionPageMessages } from '../../src/ui/prediction/predictionPageMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { guest, rule, service, snapshotWith } from '../unit/ha/snapshotBuilders.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const gpuRuleReason = predictionMessages.ruleAllowsOnly({ rule: 'gpu', nodes: 'pve3' });
describe('what-if page in a browser', () => {
  let shown: PageHarness;

  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());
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
  const freshness = stateView(freshnessStateMessages.live, 'neutral', 'pass', 'Up to date.');
  const context = {
    freshness,
    breadcrumb: [],
    buttons: [],
    nodeId: (name: string) => `node:demo.prod/${name}`,
    guestId: (vmid: number) => `guest:demo.prod/${vmid}`,
  };
  const post = (nodes: readonly string[]) =>
    shown.show(
      predictionContent({ nodes, mode: 'failure' }, failureReport(snapshot, 'prod', nodes), context),
      Date.now(),
    );
  const input = (name: string, value = '') => ({ type: 'action', action: { kind: 'input', name, value } });

  it('shows the summary, each guest with its reason, and the timeline', async () => {
    await post(['pve3']);
    const text = await shown.page.locator('main').innerText();
    assert.match(
      text,
      inOrder(
        predictionPageMessages.guestsStayDown({ count: 2 }),
        predictionPageMessages.quorumHoldsWithVotes({ votes: 2, needed: 2 }),
        predictionPageMessages.resourcesRecover({ count: 1 }),
        predictionPageMessages.resourcesStuck({ count: 1 }),
      ),
    );
    assert.match(text, messagePattern(predictionPageMessages.unmanagedDown, { count: 1 }));
    assert.match(await shown.page.locator('tbody tr').first().innerText(), inOrder(gpuRuleReason));
    assert.match(
      await shown.page.locator('#timeline').innerText(),
      messagePattern(predictionPageMessages.timelineStep, {
        duration: '1m',
        event: failoverStepMessages.timelineFenced({ nodes: 'pve3', count: 1 }),
      }),
    );
  });

  it("shows each node's guests before on the left and after on the right", async () => {
    await post(['pve3']);
    await shown.page.locator('#diagram details').evaluate((details) => details.setAttribute('open', ''));
    const lists = await shown.page
      .locator('.diagram > div')
      .first()
      .locator('ul')
      .evaluateAll((found) =>
        found.map((list) => list.getBoundingClientRect()).map(({ x, y }) => ({ x, y })),
      );
    const [before, after] = lists;
    assert.ok(before !== undefined && after !== undefined);
    assert.equal(before.y, after.y);
    assert.ok(before.x < after.x);
  });

  it('shows nothing in green while the data is stale', async () => {
    const green = shown.page.locator('#blocks .tone-ok');
    await post(['pve3']);
    assert.ok((await green.count()) > 0);
    const stale = { ...context, freshness: lastKnownState(freshness) };
    const report = failureReport(snapshot, 'prod', ['pve3']);
    await shown.show(predictionContent({ nodes: ['pve3'], mode: 'failure' }, report, stale), Date.now());
    assert.equal(await green.count(), 0);
  });

  it('can be copied as text', async () => {
    await post(['pve3']);
    await shown.page.getByRole('button', { name: predictionPageMessages.copyAsText() }).click();
    assert.deepEqual((await shown.sent()).at(-1), input('copy'));
  });

  it('requests a new prediction when another node is selected', async () => {
    await post(['pve3']);
    await shown.page.getByLabel('pve2').check();
    assert.deepEqual((await shown.sent()).at(-1), input('node', 'pve2'));
    await post(['pve2', 'pve3']);
    assert.match(
      await shown.page.locator('#figures').innerText(),
      messagePattern(predictionPageMessages.quorumLostWithVotes),
    );
    assert.match(
      await shown.page.locator('#nodes tbody tr').first().innerText(),
      messagePattern(predictionPageMessages.nodeSelfFences),
    );
  });

  it('shows the maintenance readiness of a node with its blockers', async () => {
    const postMaintenance = (node: string) =>
      shown.show(
        predictionContent(
          { nodes: [node], mode: 'maintenance' },
          maintenanceReport(snapshot, 'prod', node),
          context,
        ),
        Date.now(),
      );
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
      await shown.page.locator('#nodes tr', { hasText: 'pve2' }).innerText(),
      inOrder(
        predictionPageMessages.nodeOnline(),
        commonMessages.usedOfTotal({ used: '8 GiB', total: '16 GiB' }),
        commonMessages.usedOfTotal({ used: '12 GiB', total: '16 GiB' }),
      ),
    );
    assert.equal(await shown.page.getByRole('radio', { name: 'pve3' }).isChecked(), true);
    await shown.page.getByRole('radio', { name: 'pve1' }).check();
    assert.deepEqual((await shown.sent()).at(-1), input('node', 'pve1'));
    await postMaintenance('pve1');
    assert.equal(await shown.page.getByRole('radio', { name: 'pve3' }).isChecked(), false);
    for (const theme of Object.keys(themes) as ThemeName[])
      await assertLayoutAndAccessibility(shown, 'maintenance', theme);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await post(['pve3']);
      await assertLayoutAndAccessibility(shown, 'whatIf', theme);
    });
});
