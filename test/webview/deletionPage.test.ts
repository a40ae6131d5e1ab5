import assert from 'node:assert/strict';
import { deletionComparisonSchema } from '../../src/contract/intent/deletionRequest.ts';
import { type DeletionFacts, deletionContent } from '../../src/ui/approvals/deletionPage.ts';
import { meWith, nowMs, ownRequest, requestWith } from '../unit/ui/changes/deletionSupport.ts';
import { assertLooksGood } from './support/looks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

describe('page of a deletion request in a browser', function () {
  this.timeout(60_000);
  let shown: PageHarness;

  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const post = (fields: Partial<DeletionFacts> = {}) =>
    shown.show(
      deletionContent({
        requestId: 42,
        request: requestWith(),
        comparison: {
          kind: 'read',
          comparison: deletionComparisonSchema.parse({
            live: 'changed',
            message: 'Changed since.',
            changes: [{ key: 'name', when_asked: 'db-01', now: hostile }],
          }),
        },
        me: meWith(),
        failure: null,
        clockOffsetMs: 0,
        nowMs,
        ...fields,
      }),
      nowMs,
    );
  const last = async () => (await shown.sent()).at(-1);

  it('sends what is pressed, and only the editor decides', async () => {
    await post();
    await shown.page.locator('vscode-button', { hasText: 'Approve' }).click();
    assert.deepEqual(await last(), { type: 'action', action: { kind: 'input', name: 'approve', value: '' } });
    await shown.page.locator('vscode-button', { hasText: 'Compare' }).click();
    assert.deepEqual(await last(), { type: 'action', action: { kind: 'input', name: 'compare', value: '' } });
  });

  it('has the button that destroys in another colour than the one that agrees', async () => {
    await post();
    const colourOf = (label: string) =>
      shown.page
        .locator('vscode-button', { hasText: label })
        .evaluate((button) => getComputedStyle(button).backgroundColor);
    assert.deepEqual(
      [await colourOf('Approve'), await colourOf('Destroy')],
      ['rgb(0, 120, 212)', 'rgb(199, 46, 15)'],
    );
  });

  it('has the reason beside a button that is off, and sends nothing from it', async () => {
    await post({ request: ownRequest() });
    const action = shown.page.locator('.action', { hasText: 'Approve' });
    assert.match(await action.innerText(), /You asked for this, so somebody else decides\./);
    const before = (await shown.sent()).length;
    await action.locator('vscode-button').click({ force: true });
    assert.equal((await shown.sent()).length, before);
  });

  it('shows texts of others as text', async () => {
    await post();
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.match(await shown.page.locator('table').innerText(), /<img src=x/);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`can be read in ${theme}, however narrow`, async () => {
      await post();
      await assertLooksGood(shown, 'deletion', theme);
    });
});
