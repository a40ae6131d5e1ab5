import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { buildReleases } from './compare/releaseBuilds.ts';
import { selectedSites } from './compare/sites.ts';
import { type Figure, median } from './figure.ts';
import { benchKey, buildAggregator, startFleet, startServer } from './size/fleet.ts';

const clusterCount = 5;
/** After its start, the aggregator reads the configuration and the snapshots of every guest. */
const warmUpMs = 120_000;
const backgroundLoadMs = 6_000;
const loadWindowMs = 10_000;

const filesScript = `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/ui/'))
  .map(({ name, startTime, transferSize }) => ({ name, startTime, transferSize }))`;

interface LoadedFile {
  readonly name: string;
  readonly startTime: number;
  readonly transferSize: number;
}

/** Measures the first load of the packaged browser console, with an empty cache and an existing session. */
export async function measureBrowserConsole(): Promise<Figure[]> {
  const fleet = await startFleet({ clusters: clusterCount, nodes: 8, guests: 1_000, ha: 200, latencyMs: 0 });
  const service = await startServer(fleet.clusters);
  const browser = await launchBrowser();
  try {
    const first = await signIn(browser, service.url);
    await waitForOverview(first);
    const cold = await loadAgain(browser, first);
    await sleep(warmUpMs);
    const { page, durationMs } = await loadAgain(browser, cold.page);
    await sleep(backgroundLoadMs);
    const files = await page.evaluate<LoadedFile[]>(filesScript);
    const deferredAt = files.find(({ name }) => name.includes('deferredCode'))?.startTime ?? Infinity;
    const sizeOf = (list: LoadedFile[]) => list.reduce((sum, file) => sum + file.transferSize, 0) / 1_000;
    return [
      { name: 'browser console: Overview of 5,000 guests', value: durationMs, unit: 'ms', goal: 2_000 },
      { name: '  right after the start of the aggregator', value: cold.durationMs, unit: 'ms' },
      {
        name: '  compressed files that the Overview needs',
        value: sizeOf(files.filter(({ startTime }) => startTime < deferredAt)),
        unit: 'kB',
        goal: 600,
      },
      { name: '  with those that are loaded in the background', value: sizeOf(files), unit: 'kB' },
    ];
  } finally {
    await browser.close();
    await service.stop();
    await fleet.stop();
  }
}

/** Compares the CPU time that aggregators spend while a new tab loads the Overview, and in the seconds after that. */
export async function compareOverview(): Promise<Figure[]> {
  const builds = [{ version: 'this build', command: buildAggregator() }, ...buildReleases()];
  const browser = await launchBrowser();
  const figures: Figure[] = [];
  try {
    for (const { title, start } of selectedSites().filter(({ runsAlone }) => !runsAlone)) {
      const simulator = await start();
      const costsMs: number[] = [];
      try {
        for (const { command } of builds) {
          const service = await startServer(simulator.clusters, {}, { command });
          costsMs.push(await medianLoadCostMs(browser, service).finally(() => service.stop()));
        }
      } finally {
        await simulator.close();
      }
      const [ownMs = 0, ...othersMs] = costsMs;
      figures.push(
        { name: `${title}: the aggregator's CPU for one Overview`, value: ownMs, unit: 'ms' },
        ...othersMs.map((costMs, index) => ({
          name: `  relative to ${builds[index + 1]?.version}`,
          value: ownMs / costMs,
          unit: '×',
        })),
      );
    }
  } finally {
    await browser.close();
  }
  return figures;
}

async function medianLoadCostMs(
  browser: Browser,
  service: Awaited<ReturnType<typeof startServer>>,
): Promise<number> {
  let page = await signIn(browser, service.url);
  const costsMs: number[] = [];
  while (costsMs.length < 5) {
    const beforeMs = service.usage().cpuMs;
    [{ page }] = await Promise.all([loadAgain(browser, page, waitForTotals), sleep(loadWindowMs)]);
    costsMs.push(service.usage().cpuMs - beforeMs);
  }
  await page.close();
  return median(costsMs);
}

async function signIn(browser: Browser, url: string): Promise<Page> {
  const page = await browser.newPage();
  await page.goto(`${url}/ui/`);
  await page.locator('input').fill(benchKey);
  await page.keyboard.press('Enter');
  await waitForTotals(page);
  return page;
}

/** Closes a page, and opens its address with the same session and an empty cache. */
async function loadAgain(
  browser: Browser,
  previous: Page,
  waitUntilLoaded = waitForOverview,
): Promise<{ page: Page; durationMs: number }> {
  const url = previous.url();
  const page = await browser.newPage({ storageState: await previous.context().storageState() });
  await previous.close();
  const startMs = performance.now();
  await page.goto(url);
  await waitUntilLoaded(page);
  return { page, durationMs: performance.now() - startMs };
}

async function waitForOverview(page: Page): Promise<void> {
  await page
    .locator('#clusters tbody tr')
    .nth(clusterCount - 1)
    .waitFor();
  await page
    .locator('#totals')
    .getByText(/[45],\d{3}/)
    .first()
    .waitFor();
}

function waitForTotals(page: Page): Promise<void> {
  return page.locator('#totals').getByText(/\d/).first().waitFor();
}
