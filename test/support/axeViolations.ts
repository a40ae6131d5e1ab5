import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const axePath = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** Returns the accessibility violations of a page, each with its first element. */
export async function axeViolations(page: Page): Promise<string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(readFileSync(axePath, 'utf8'));
  if ((await runAxe(page)).length === 0) return [];
  // A button's accessible name follows its text by a frame, so a check during an update can find them different.
  await page.evaluate(
    'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))',
  );
  return runAxe(page);
}

async function runAxe(page: Page): Promise<string[]> {
  return (await page.evaluate(
    'axe.run(document, { resultTypes: ["violations"] }).then((result) => result.violations.map(({ id, nodes }) => id + ": " + nodes[0].html.slice(0, 200)))',
  )) as string[];
}
