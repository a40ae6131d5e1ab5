import assert from 'node:assert/strict';
import type { ActionButton } from '../../src/contract/pages/pageElements.ts';
import type { PageContent } from '../../src/ui/pages/pageController.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { openPage, type PageHarness } from './support/pageHarness.ts';

describe('buttons and links on a page', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const button = (
    label: string,
    disabledReason: string | null = null,
    isReasonShownElsewhere = false,
  ): ActionButton => ({
    label,
    disabledReason,
    isReasonShownElsewhere: isReasonShownElsewhere,
    action: { kind: 'input', name: label, value: '' },
  });
  const page = (buttons: readonly ActionButton[]): PageContent => ({
    tab: 'x',
    title: 'x',
    subtitle: '',
    state: '',
    summary: '',
    buttons: [],
    banners: [],
    blocks: [{ id: 'buttons', kind: 'buttons', buttons }],
  });

  it('fire once on a double click, and once per key press', async () => {
    await shown.show(page([button('Reboot')]), 0);
    const before = (await shown.sent()).length;
    await shown.page.getByText('Reboot').dblclick();
    assert.equal((await shown.sent()).length - before, 1);
    await shown.page.keyboard.press('Enter');
    await shown.page.keyboard.press('Enter');
    assert.equal((await shown.sent()).length - before, 3);
  });

  it('show why they are disabled: once for adjacent buttons, and in the tooltip and accessible label', async () => {
    await shown.show(
      page([
        ...[button('Start', 'It is running.'), button('Reboot', 'It is locked.')],
        ...[button('Stop', 'It is locked.'), button('Clone'), button('Move', 'Writes are off.', true)],
      ]),
      0,
    );
    const row = shown.page.locator('#buttons .buttons');
    const words = (await row.innerText()).split(/\s*\n\s*/).join(' ');
    assert.equal(words.replace(/\s+/g, ' '), 'Start It is running. Reboot Stop It is locked. Clone Move');
    const before = (await shown.sent()).length;
    await row.getByText('Reboot').click({ force: true });
    await row.getByText('Clone').click();
    assert.deepEqual((await shown.sent()).slice(before), [
      { type: 'action', action: { kind: 'input', name: 'Clone', value: '' } },
    ]);
    assert.equal(await row.locator('.action').last().getAttribute('title'), 'Writes are off.');
    assert.equal(
      await row.locator('vscode-button').last().getAttribute('aria-label'),
      webviewMessages.disabledButton({ label: 'Move', reason: 'Writes are off.' }),
    );
    assert.deepEqual(shown.errors, []);
  });
});
