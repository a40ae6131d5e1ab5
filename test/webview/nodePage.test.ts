import assert from 'node:assert/strict';
import { nodeTabs } from '../../src/ui/node/nodeTabs.ts';
import { buildOfflineNode, builtAtMs } from '../support/fleetBuilders.ts';
import { showNodePage } from '../support/nodePageHarness.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

describe('the node page in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const themeNames = Object.keys(themes) as ThemeName[];
  // The tabs share their blocks, so each is checked in one theme.
  for (const [index, tab] of [...nodeTabs, 'offline'].entries()) {
    const theme = themeNames[index % themeNames.length] ?? assert.fail();
    it(`${tab} fits and is accessible in ${theme}`, async () => {
      const { page, content, input, connection, model } = await showNodePage();
      if (tab === 'offline') connection.change({ nodes: [buildOfflineNode('pve1', builtAtMs - 48_000)] });
      model.flushChanges();
      await input('tab', tab);
      await shown.show(content(), builtAtMs);
      assert.equal(await shown.page.locator('main b').count(), 0);
      await assertLayoutAndAccessibility(shown, `node-${tab}`, theme);
      assert.deepEqual(shown.errors, []);
      page.dispose();
    });
  }
});
