import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { savesScreenshots } from '../../../scripts/lib/base.mjs';
import { axeViolations } from '../../support/axeViolations.ts';
import { cutOffTables } from '../../support/cutOffTables.ts';
import type { PageHarness, ThemeName } from './pageHarness.ts';

/** Charts are resized in the first frame after a change of width, and are laid out in the second. */
const afterRenderingScript =
  'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))';
/** The width of a page in an editor window of 1280 px. */
export const editorWidthPx = 922;
const screenshotFolder = new URL('../../../test-results/webview/', import.meta.url);

/** Asserts that a page in a theme has no axe violation and does not scroll horizontally at any of several widths. */
export async function assertLayoutAndAccessibility(
  harness: PageHarness,
  name: string,
  theme: ThemeName,
): Promise<void> {
  await harness.setTheme(theme);
  for (const width of [1280, editorWidthPx, 500, 240]) {
    await harness.page.setViewportSize({ width, height: 800 });
    await harness.page.evaluate(afterRenderingScript);
    if (savesScreenshots)
      await harness.page.screenshot({
        path: fileURLToPath(new URL(`${name}-${theme}-${width}.png`, screenshotFolder)),
        fullPage: true,
      });
    if (width >= editorWidthPx) assert.deepEqual(await cutOffTables(harness.page), [], `${name} at ${width}`);
    assert.equal(
      await harness.page.evaluate('document.documentElement.scrollWidth <= window.innerWidth'),
      true,
      `${name} in ${theme} scrolls sideways at ${width}`,
    );
  }
  assert.deepEqual(await axeViolations(harness.page), []);
}
