import assert from 'node:assert/strict';
import { showBackupsPage, showDataLossPage } from '../support/backupPageHarness.ts';
import { builtAtMs } from '../support/fleetBuilders.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness } from './support/pageHarness.ts';

describe('the pages about backups in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  for (const [name, theme, open, tab] of [
    ['backups', 'light', showBackupsPage, 'guests'],
    ['backups', 'highContrast', showBackupsPage, 'guests'],
    ['backup-servers', 'dark', showBackupsPage, 'servers'],
    ['data-loss', 'dark', showDataLossPage, ''],
    ['recovery-list', 'light', showDataLossPage, 'recovery'],
  ] as const)
    it(`${name} fits and is accessible in ${theme}`, async () => {
      const { page, content, input } = await open();
      await input('tab', tab);
      await shown.show(content(), builtAtMs);
      assert.ok((await shown.page.locator('tbody tr').count()) > 0);
      assert.equal(await shown.page.locator('main b').count(), 0);
      await assertLayoutAndAccessibility(shown, name, theme);
      assert.deepEqual(shown.errors, []);
      page.dispose();
    });
});
