import { setTimeout as pause } from 'node:timers/promises';
import { DisposableStore } from '../../src/base/lifecycle.ts';
import { openOverviewPage } from '../../src/ui/overview/overviewPage.ts';
import { PageDiffer } from '../../src/ui/pages/pageDiffer.ts';
import { joinFleets } from '../support/fleetBuilders.ts';
import { buildSite } from '../support/overviewFleet.ts';
import { openModel } from '../unit/ui/support.ts';
import { openPage } from '../webview/support/pageHarness.ts';
import type { Figure } from './figure.ts';
import { startViews } from './startViews.ts';

/** A script that renders `window.update`, and resolves to the milliseconds until the frame with its rows is laid out. */
const renderScript = `new Promise((resolve) => {
  const start = performance.now();
  window.addEventListener('message', () => requestAnimationFrame(() => {
    document.querySelector('#clusters tbody tr').getBoundingClientRect();
    resolve(performance.now() - start);
  }), { once: true });
  window.postMessage(window.update, '*');
})`;

/** Measures how long the Overview of 100 clusters with 1,000 guests each takes to appear in a loaded webview. */
export async function measureOverview(): Promise<Figure[]> {
  const sites = Array.from({ length: 100 }, (_, index) =>
    buildSite(`site-${index}`, { nodeCount: 8, guestCount: 1_000, hasOfflineNode: index < 3 }),
  );
  const { model, clock } = openModel({ c0: joinFleets(...sites) });
  const disposables = new DisposableStore();
  startViews(model, clock, disposables);
  const harness = await openPage(1090);
  try {
    // Lets the browser finish starting, which an editor has done long before.
    await pause(1_000);
    const start = performance.now();
    const page = openOverviewPage('', {
      model,
      clock,
      run: async () => undefined,
      copy: async () => undefined,
    });
    const differ = new PageDiffer();
    const nextUpdate = () =>
      JSON.stringify(differ.computeUpdate(page.pageKey, page.build(clock.now()), clock.now()));
    const render = async (update: string): Promise<number> => {
      await harness.page.evaluate(`window.update = ${update}; undefined`);
      return (await harness.page.evaluate(renderScript)) as number;
    };
    nextUpdate();
    differ.reset();
    const readyAt = performance.now();
    const first = nextUpdate();
    const buildMs = performance.now() - readyAt;
    const renderMs = await render(first);
    const restMs = await render(nextUpdate());
    const name = 'Overview, 100 × 1,000 guests';
    return [
      { name: `${name}: preparation while the webview loads`, value: readyAt - start, unit: 'ms' },
      { name: `${name}: first rows`, value: buildMs + renderMs, unit: 'ms', goal: 200 },
      { name: `${name}: all rows`, value: buildMs + renderMs + restMs, unit: 'ms' },
    ];
  } finally {
    await harness.close();
    disposables.dispose();
    model.dispose();
  }
}
