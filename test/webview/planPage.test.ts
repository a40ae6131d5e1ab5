import assert from 'node:assert/strict';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { availabilityMessages } from '../../src/ui/operations/availabilityMessages.ts';
import { applyBlockerMessages } from '../../src/ui/plans/applyBlockerMessages.ts';
import { planContent } from '../../src/ui/plans/planContent.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { buildPlan, buildRun, openSession, wireVerdict } from '../unit/ui/changes/support.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1"><b>bold</b>';
const partialResult = messagePattern(planPageMessages.resultPartial, { succeeded: 2, total: 3 });

const mixed = () =>
  buildPlan({
    permitted: false,
    verdicts: [
      wireVerdict(0, 'create', 140, {
        verdict: 'blocked',
        name: hostile,
        message: `${hostile} needs the guest off; nothing is stopped here`,
        findings: [
          { code: 'needs_stop', verdict: 'blocked', message: 'cores needs the guest off', field: 'cores' },
        ],
      }),
      wireVerdict(1, 'update', 101, { verdict: 'warning', message: 'after this pve1 has 3 GiB left' }),
      wireVerdict(2, 'delete', 105, {
        verdict: 'warning',
        message: 'A deletion request is filed.',
        ha: [{ subject: 'rule', id: 'keep-db', effect: 'removed', message: 'Rule keep-db goes too.' }],
      }),
    ],
  });

describe('plan page', () => {
  let shown: PageHarness;
  let opened: ReturnType<typeof openSession>;

  const post = () => shown.show(planContent(opened.session.view()), opened.clock.now());
  const input = (name: string, value = '') => ({ type: 'action', action: { kind: 'input', name, value } });
  const text = (selector: string) => shown.page.locator(selector).first().innerText();
  const last = async () => (await shown.sent()).at(-1);
  const texts = (selector: string) => shown.page.locator(selector).allInnerTexts();

  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());
  beforeEach(async () => {
    opened = openSession();
    await shown.page.setViewportSize({ width: 1280, height: 800 });
  });
  afterEach(() => {
    opened.session.dispose();
    opened.model.dispose();
  });

  it('offers to create a plan if there is none', async () => {
    await post();
    assert.match(await text('#empty'), messagePattern(planPageMessages.noPlanYet));
    await shown.page.getByText(planPageMessages.planButton(), { exact: true }).last().click();
    assert.deepEqual(await last(), input('planAgain'));
  });

  it('lists blocked changes first and shows why Apply is disabled', async () => {
    opened.port.planReply = mixed();
    await opened.session.createPlan();
    await post();
    assert.deepEqual(await texts('.changes .sign'), ['+', '−', '~']);
    assert.match(await text('.banner'), messagePattern(planPageMessages.verdictBlocked, { count: 1 }));
    const apply = shown.page
      .getByTitle(applyBlockerMessages.blockedChanges({ count: 1 }))
      .locator('vscode-button');
    assert.equal(await apply.innerText(), planPageMessages.blockedApplyButton());
    assert.equal(await apply.getAttribute('disabled'), '');
    await apply.click({ force: true });
    assert.notDeepEqual(await last(), input('apply'));
    assert.match(
      await text('#changes'),
      inOrder(changeTextMessages.haConsequence({ consequence: 'Rule keep-db goes too.' })),
    );
  });

  it('leads with the verdict, and keeps a short change on one line in a narrow page', async () => {
    await opened.session.createPlan();
    await shown.page.setViewportSize({ width: 600, height: 800 });
    await post();
    assert.match(await text('.banner'), messagePattern(planPageMessages.verdictReady));
    assert.deepEqual(await texts('.changes .sign'), ['−', '+', '~']);
    const lineCounts = await shown.page
      .locator('.change')
      .evaluateAll((lines) =>
        lines.map((line) =>
          Math.round(line.clientHeight / Number.parseFloat(getComputedStyle(line).lineHeight)),
        ),
      );
    assert.deepEqual(lineCounts, [1, 1, 1]);
  });

  it('says only once that the cluster is read-only', async () => {
    opened.port.planReply = buildPlan({
      permitted: false,
      blockers: [{ code: 'writes_disabled', message: 'The aggregator is read-only.' }],
    });
    await opened.session.createPlan();
    await post();
    assert.match(await text('.banner'), messagePattern(availabilityMessages.clusterReadOnly));
    const visibleText = `${await text('.page-head')} ${await text('.banners')} ${await text('#blocks')}`;
    assert.equal(
      visibleText.toLowerCase().split(applyBlockerMessages.writesDisabled().toLowerCase()).length,
      2,
    );
  });

  it('escapes markup in names and has no CSP violations', async () => {
    opened.port.planReply = mixed();
    await opened.session.createPlan();
    await post();
    assert.match(await text('#changes'), /<img src=x/);
    assert.equal(await shown.page.locator('main img').count(), 0);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.deepEqual(shown.errors, []);
  });

  it('counts down to expiration, and sends Apply to the extension', async () => {
    await opened.session.createPlan();
    await post();
    assert.match(await text('[role=timer]'), /^(?:5m|4m \d+s)$/);
    await shown.page
      .locator('vscode-button', { hasText: changeTextMessages.applyButton({ count: 3 }) })
      .click();
    assert.deepEqual(await last(), input('apply'));
  });

  it("opens a row's diff and source line with the keyboard", async () => {
    await opened.session.createPlan();
    await post();
    await shown.page
      .getByRole('link', {
        name: `${planPageMessages.diffLink()} ${webviewMessages.linkTarget({ target: 'guest-101 (VM 101)' })}`,
      })
      .focus();
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await last(), input('openDiff', '1'));
    await shown.page
      .getByRole('link', {
        name: `${planPageMessages.lineLink({ line: 6 })} ${webviewMessages.linkTarget({ target: 'web-4 (VM 140)' })}`,
      })
      .focus();
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await last(), input('goToLine', '0'));
  });

  it("shows the run in the plan's order, and can cancel the remaining changes", async () => {
    await opened.session.createPlan();
    await opened.session.apply();
    const items = buildRun(['succeeded', 'running', 'queued']).results;
    for (const item of items) opened.port.handlers?.onItem(item);
    await post();
    await shown.page.locator('#run .framed').waitFor();
    const changes = await texts('.changes strong');
    assert.deepEqual(changes, ['web-4 (VM 140)', 'guest-101 (VM 101)', 'guest-105 (VM 105)']);
    assert.match(
      await text('#run .framed'),
      messagePattern(planPageMessages.progress, { done: 1, total: 3 }),
    );
    await shown.page.locator('vscode-button', { hasText: planPageMessages.cancelRemaining() }).click();
    assert.deepEqual(await last(), input('cancelRest'));
    opened.port.handlers?.onRun(
      buildRun(['succeeded', 'failed', 'delete-pending-approval'], { state: 'done', overall: 'partial' }),
    );
    await post();
    assert.match(await text('#run'), partialResult);
    assert.equal(
      await shown.page.locator('vscode-button', { hasText: planPageMessages.cancelRemaining() }).count(),
      0,
    );
    assert.match(await text('#status'), partialResult);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      opened.port.planReply = mixed();
      await opened.session.createPlan();
      await post();
      await assertLayoutAndAccessibility(shown, 'plan', theme);
    });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width while it shows a run`, async () => {
      await opened.session.createPlan();
      await opened.session.apply();
      const over = { state: 'done', overall: 'partial' } as const;
      opened.port.handlers?.onRun(buildRun(['succeeded', 'failed', 'delete-pending-approval'], over));
      await post();
      assert.match(await text('#run'), partialResult);
      await assertLayoutAndAccessibility(shown, 'run', theme);
    });
});
