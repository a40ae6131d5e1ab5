import assert from 'node:assert/strict';
import { builtAtMs } from '../support/fleetBuilders.ts';
import { canceledFields, serverMessage } from '../support/updateFixtures.ts';
import {
  previewAddress,
  runAddress,
  showRollingPage,
  showUpdatesPage,
} from '../support/updatePageHarness.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness } from './support/pageHarness.ts';

const blocked = {
  can_start: false,
  blockers: [serverMessage('The cluster would lose quorum without pve2.')],
};

describe('the pages of updates in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  // The pages share their blocks, so each is checked in one theme.
  for (const [name, theme, open] of [
    ['updates', 'dark', showUpdatesPage],
    ['rolling-preview', 'light', () => showRollingPage(previewAddress)],
    ['rolling-blocked', 'highContrast', () => showRollingPage(previewAddress, { preview: blocked })],
    ['rolling-manual-step', 'dark', () => showRollingPage(runAddress)],
    ['rolling-canceled', 'light', () => showRollingPage(runAddress, { run: canceledFields })],
  ] as const)
    it(`${name} fits and is accessible in ${theme}`, async () => {
      const { page, content } = await open();
      await shown.show(content(), builtAtMs);
      assert.equal(await shown.page.locator('main b').count(), 0);
      await assertLayoutAndAccessibility(shown, name, theme);
      assert.deepEqual(shown.errors, []);
      page.dispose();
    });
});
