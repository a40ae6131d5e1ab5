import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { PageHarness, ThemeName } from './pageHarness.ts';

const axePath = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
const screenshotFolder = new URL('../../../test-results/webview/', import.meta.url);

/**
 * Takes screenshots at several widths in a theme, and asserts that there is no horizontal scrolling and no axe
 * violation.
 */
export async function assertLayoutAndAccessibility(
  harness: PageHarness,
  name: string,
  theme: ThemeName,
): Promise<void> {
  await harness.setTheme(theme);
  mkdirSync(screenshotFolder, { recursive: true });
  for (const width of [1280, 500, 240]) {
    await harness.page.setViewportSize({ width, height: 800 });
    await harness.page.screenshot({
      path: fileURLToPath(new URL(`${name}-${theme}-${width}.png`, screenshotFolder)),
      fullPage: true,
    });
    assert.equal(
      await harness.page.evaluate('document.documentElement.scrollWidth <= window.innerWidth'),
      true,
      `${name} in ${theme} scrolls sideways at ${width}`,
    );
  }
  await harness.page.evaluate(readFileSync(axePath, 'utf8'));
  const violations = (await harness.page.evaluate(
    'axe.run(document, { resultTypes: ["violations"] }).then((result) => result.violations.map(({ id, nodes }) => id + ": " + nodes[0].html.slice(0, 200)))',
  )) as string[];
  assert.deepEqual(violations, []);
}
