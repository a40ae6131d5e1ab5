import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { systemClock } from '../../src/base/clock.ts';
import type { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { guestColumns } from '../../src/ui/guestTable/guestColumns.ts';
import { GuestExport } from '../../src/ui/guestTable/guestExport.ts';
import { openGuestsPage } from '../../src/ui/guestTable/guestsPage.ts';
import { PageDiffer } from '../../src/ui/pages/pageDiffer.ts';
import { searchIncrementally } from '../../src/ui/search/search.ts';
import { SearchRunner } from '../../src/ui/search/searchRunner.ts';
import { openPage, type PageHarness } from '../webview/support/pageHarness.ts';
import { watchEventLoop } from './eventLoopWatch.ts';
import type { Figure } from './figure.ts';
import { createLargeFleet, size } from './largeFleet.ts';

const queries = ['web-12', 'tag:db', 'is:running node:pve2', '10.20.3.', 'cluster:c4 !mail'];

/** The pace of a fast typist. */
const keystrokeIntervalMs = 100;

/** Makes the page record how long each message takes to render, including layout. */
const timingScript = `window.draw = (message) => {
  const start = performance.now();
  window.dispatchEvent(new MessageEvent('message', { data: JSON.parse(message) }));
  document.body.getBoundingClientRect();
  return performance.now() - start;
}; undefined`;

/**
 * Measures the Guests page with 100,000 guests. A time is the extension's work plus the rendering in a real browser,
 * without the editor's message transport.
 */
export async function measureGuestTable(): Promise<Figure[]> {
  const { model, load, changeLoad } = createLargeFleet();
  await load();
  const harness = await openPage(1090);
  try {
    await harness.page.evaluate(timingScript);
    // In the editor, the alarms have already been evaluated when a page opens.
    model.clusters();
    await pause(1_000);
    return await measure(model, changeLoad, harness);
  } finally {
    await harness.close();
    model.dispose();
  }
}

async function measure(
  model: FleetModel,
  changeLoad: () => Promise<void>,
  harness: PageHarness,
): Promise<Figure[]> {
  const stopWatching = watchEventLoop();
  const run = async (_command: string, argument: unknown): Promise<void> => {
    if (argument instanceof GuestExport) await argument.read('csv');
  };
  const page = openGuestsPage('', { model, clock: systemClock, run, copy: async () => {} });
  const differ = new PageDiffer();
  const pending: string[] = [];
  const send = (): void => {
    const message = differ.computeUpdate(page.pageKey, page.build(Date.now()), Date.now());
    if (message !== null) pending.push(JSON.stringify(message));
  };
  const draw = async (): Promise<number> => {
    let totalMs = 0;
    for (const message of pending.splice(0))
      totalMs += Number(await harness.page.evaluate(`draw(${JSON.stringify(message)})`));
    return totalMs;
  };
  const timed = async (work: () => unknown): Promise<number> => {
    await draw();
    const startedMs = performance.now();
    await work();
    return performance.now() - startedMs + (await draw());
  };
  const input = (name: string, value = '') => page.handle({ kind: 'input', name: `guests.${name}`, value });
  page.onDidChange(send);
  const preparationMs = await timed(() => {
    page.setVisible?.(true);
    differ.computeUpdate(page.pageKey, page.build(Date.now()), Date.now());
    differ.reset();
  });
  const firstRowsMs = await timed(send);
  // The export returns once all rows have their backups and addresses.
  await pause(2_000);
  await input('export');
  await pause(3_000);
  const keystrokes: number[] = [];
  for (const query of queries)
    for (let step = 1; step <= 2 * query.length; step += 1) {
      await pause(keystrokeIntervalMs);
      keystrokes.push(
        await timed(() => input('filter', query.slice(0, Math.min(step, 2 * query.length - step)))),
      );
    }
  const sorts: number[] = [];
  /** The click only marks the column. The rows follow with the next change. */
  const sort = async (column: string): Promise<void> => {
    await input('sort', column);
    await new Promise<void>((resolve) => {
      const subscription = page.onDidChange(() => {
        subscription.dispose();
        resolve();
      });
    });
  };
  for (const { id } of guestColumns) sorts.push(await timed(() => sort(id)));
  await input('preset', 'topCpu');
  for (let round = 0; round < 3; round += 1) await changeLoad();
  await new Promise((resolve) =>
    new SearchRunner(systemClock).start(searchIncrementally(model, 'is:guest', Date.now()), resolve),
  );
  const { delayMs, cpuMs } = stopWatching();
  const grid = page.build(Date.now()).blocks.find((block) => block.kind === 'grid');
  page.dispose();
  if (grid?.rowCount !== size.clusters * size.guests * 0.9)
    throw new Error('The table does not list all running guests.');
  return [
    { name: 'guest table, 100,000 rows: first rows', value: firstRowsMs, unit: 'ms', goal: 300 },
    { name: '  preparation while the webview loads', value: preparationMs, unit: 'ms' },
    {
      name: '  filter keystroke, 95th percentile',
      value: keystrokes.sort((a, b) => a - b)[Math.floor(keystrokes.length * 0.95)] ?? Number.NaN,
      unit: 'ms',
      goal: 50,
    },
    { name: '  slowest sort', value: Math.max(...sorts), unit: 'ms', goal: 300 },
    {
      name: '  longest event-loop delay, with export, search and load updates',
      value: delayMs,
      unit: 'ms',
      goal: 200,
    },
    { name: '  most CPU time in one turn of the event loop', value: cpuMs, unit: 'ms' },
    { name: 'load of the machine meanwhile', value: loadavg()[0] ?? Number.NaN, unit: '' },
  ];
}
