import type { Page } from 'playwright-core';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import type { Figure } from './figure.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

const filesScript = `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/ui/'))
  .reduce((sum, { transferSize }) => sum + transferSize, 0)`;

/** Measures the first load of the packaged browser console, with an empty cache and an existing session. */
export async function measureBrowserConsole(): Promise<Figure[]> {
  const fleet = await startFleet({ clusters: 5, nodes: 8, guests: 1_000, ha: 200, latencyMs: 0 });
  const service = await startServer(fleet.clusters);
  const browser = await launchBrowser();
  try {
    const load = async (page: Page): Promise<void> => {
      await page
        .locator('#clusters tbody tr')
        .nth(fleet.clusters.length - 1)
        .waitFor();
      await page
        .locator('#totals')
        .getByText(/[45],\d{3}/)
        .first()
        .waitFor();
    };
    const first = await browser.newPage();
    await first.goto(`${service.url}/ui/`);
    await first.locator('input').fill(benchKey);
    await first.keyboard.press('Enter');
    await load(first);
    const page = await browser.newPage({ storageState: await first.context().storageState() });
    await first.close();
    const startMs = performance.now();
    await page.goto(`${service.url}/ui/`);
    await load(page);
    return [
      {
        name: 'browser console: Overview of 5,000 guests',
        value: performance.now() - startMs,
        unit: 'ms',
        goal: 2_000,
      },
      {
        name: '  compressed files',
        value: Number(await page.evaluate(filesScript)) / 1_000,
        unit: 'kB',
        goal: 600,
      },
    ];
  } finally {
    await browser.close();
    await service.stop();
    await fleet.stop();
  }
}
