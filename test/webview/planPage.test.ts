import assert from 'node:assert/strict';
import { planContent } from '../../src/ui/plans/planContent.ts';
import { buildPlan, buildRun, openSession, wireVerdict } from '../unit/ui/changes/support.ts';
import { assertLooksGood } from './support/looks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1"><b>bold</b>';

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

describe('plan page', function () {
  this.timeout(60_000);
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

  it('asks for a plan while there is none', async () => {
    await post();
    assert.match(await text('#empty'), /Nothing has been planned yet/);
    await shown.page.getByText('Plan', { exact: true }).last().click();
    assert.deepEqual(await last(), input('planAgain'));
  });

  it('puts blocked changes first and says on the button why Apply is off', async () => {
    opened.port.planReply = mixed();
    await opened.session.makePlan();
    await post();
    assert.deepEqual(
      (await texts('details h2')).map((title) => title.trim()),
      ['Blocked (1)', 'Delete by request (1)', 'Update (1)'],
    );
    const apply = shown.page.locator('.action', { hasText: '1 blocked' }).locator('vscode-button');
    assert.equal(await apply.innerText(), 'Apply 2 Changes');
    assert.equal(await apply.getAttribute('disabled'), '');
    await apply.click({ force: true });
    assert.notDeepEqual(await last(), input('apply'));
    assert.match(await text('#delete'), /HA: Rule keep-db goes too\./);
  });

  it('shows names with markup as text, and breaks no policy', async () => {
    opened.port.planReply = mixed();
    await opened.session.makePlan();
    await post();
    assert.match(await text('#blocked'), /<img src=x/);
    assert.equal(await shown.page.locator('main img').count(), 0);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.deepEqual(shown.faults, []);
  });

  it('counts down, and asks the host for the confirmation', async () => {
    await opened.session.makePlan();
    await post();
    assert.match(await text('[role=timer]'), /^(?:5 min|4 min \d+ s)$/);
    await shown.page.locator('vscode-button', { hasText: 'Apply 3 Changes' }).click();
    assert.deepEqual(await last(), input('apply'));
  });

  it('opens comparison and line of a row by keyboard', async () => {
    await opened.session.makePlan();
    await post();
    await shown.page.getByRole('link', { name: 'diff of vm 101 guest-101' }).focus();
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await last(), input('openDiff', '1'));
    await shown.page.getByRole('link', { name: 'line 6 of vm 140 web-4' }).focus();
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await last(), input('goToLine', '0'));
  });

  it('turns into the run: rows keep the order of the plan, the rest can be cancelled', async () => {
    await opened.session.makePlan();
    await opened.session.apply();
    const items = buildRun(['succeeded', 'running', 'queued']).results;
    for (const item of items) opened.port.handlers?.onItem(item);
    await post();
    await shown.page.locator('#run .framed').waitFor();
    const changes = (await texts('tbody th')).map((label) => label.replaceAll(/\s+/g, ' ').trim());
    assert.deepEqual(changes, [
      'create vm 140 web-4',
      'update vm 101 guest-101',
      'delete by request vm 105 guest-105',
    ]);
    assert.match(await text('#run .framed'), /1 of 3/);
    await shown.page.locator('vscode-button', { hasText: 'Cancel Rest' }).click();
    assert.deepEqual(await last(), input('cancelRest'));
    opened.port.handlers?.onRun(
      buildRun(['succeeded', 'failed', 'delete-pending-approval'], { state: 'done', overall: 'partial' }),
    );
    await post();
    assert.match(await text('#run'), /Applied in part: 2 of 3/);
    assert.equal(await shown.page.locator('vscode-button', { hasText: 'Cancel Rest' }).count(), 0);
    assert.match(await text('#status'), /Applied in part/);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`can be read in ${theme}, however narrow`, async () => {
      opened.port.planReply = mixed();
      await opened.session.makePlan();
      await post();
      await assertLooksGood(shown, 'plan', theme);
    });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`can be read in ${theme} once it is that of a run, however narrow`, async () => {
      await opened.session.makePlan();
      await opened.session.apply();
      const over = { state: 'done', overall: 'partial' } as const;
      opened.port.handlers?.onRun(buildRun(['succeeded', 'failed', 'delete-pending-approval'], over));
      await post();
      assert.match(await text('#run'), /Applied in part/);
      await assertLooksGood(shown, 'run', theme);
    });
});
