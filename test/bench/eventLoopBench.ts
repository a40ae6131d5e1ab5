import { setTimeout as pause } from 'node:timers/promises';
import { systemClock } from '../../src/base/clock.ts';
import { DisposableStore } from '../../src/base/lifecycle.ts';
import { meSchema } from '../../src/contract/intent/identity.ts';
import type { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { openAlarmsPage } from '../../src/ui/alarms/alarmsPage.ts';
import { openGuestsPage } from '../../src/ui/guestTable/guestsPage.ts';
import { openOverviewPage } from '../../src/ui/overview/overviewPage.ts';
import type { OpenPage } from '../../src/ui/pages/pageController.ts';
import { PageDiffer } from '../../src/ui/pages/pageDiffer.ts';
import { watchPage } from '../../src/ui/pages/pageUpdates.ts';
import { buildError, buildOfflineNode } from '../support/fleetBuilders.ts';
import { parseResponse } from '../support/parseResponse.ts';
import { watchEventLoop } from './eventLoopWatch.ts';
import type { Figure } from './figure.ts';
import { createLargeFleet } from './largeFleet.ts';
import { startViews } from './startViews.ts';

/** How long the event loop is watched after each event, which covers the work that the event has deferred. */
const settleMs = 5_000;

/** A short time for a webview to load. In a browser workbench, it takes several hundred milliseconds. */
const webviewLoadMs = 200;

/** Opens a page as its panel does: it is prepared while the webview loads, and sent when the webview is ready. */
async function showPage(
  open: OpenPage,
  pageKey: string,
  model: FleetModel,
  disposables: DisposableStore,
): Promise<void> {
  const page = open(pageKey, { model, clock: systemClock, run: async () => {}, copy: async () => {} });
  if (page === null) throw new Error(`The page key ${pageKey} is invalid.`);
  const differ = new PageDiffer();
  const send = (): unknown =>
    JSON.stringify(differ.computeUpdate(page.pageKey, page.build(Date.now()), Date.now()));
  const watcher = disposables.add(watchPage(disposables.add(page), model, send));
  page.setVisible?.(true);
  watcher.requestUpdate();
  await pause(webviewLoadMs);
  differ.reset();
  send();
}

/**
 * Measures how long the extension blocks the event loop with 100 clusters of 1,000 guests while three pages are open.
 * The `fleet` benchmark covers loading the fleet from a real aggregator.
 */
export async function measureEventLoop(): Promise<Figure[]> {
  const { model, connection, keys, load, changeLoad } = createLargeFleet();
  const disposables = new DisposableStore();
  const { state: liveState } = connection;
  const events: Readonly<Record<string, () => unknown>> = {
    'loading the fleet': () => load().then(() => pause(2 * settleMs)),
    'opening the Overview': () => showPage(openOverviewPage, '', model, disposables),
    'opening Alarms': () => showPage(openAlarmsPage, '', model, disposables),
    'opening Guests': () => showPage(openGuestsPage, '{"preset":"topCpu"}', model, disposables),
    'a change of permissions': () =>
      model.setPermissions('bench', {
        me: parseResponse(meSchema, { permissions: ['operate_guests'], writable_clusters: keys }),
        supportsChanges: true,
        connectionName: 'bench',
        clusterNameOf: (key) => key,
      }),
    'load updates': changeLoad,
    'a node failure in 20 clusters': async () => {
      for (const cluster of keys.slice(0, 20)) {
        connection.change({ nodes: [buildOfflineNode('pve4', Date.now(), { cluster })] }, [], Date.now());
        await pause(20);
      }
    },
    'losing the aggregator': () => connection.setState({ kind: 'halted', error: buildError() }),
    'reconnecting to it': () => connection.setState(liveState),
  };
  try {
    startViews(model, systemClock, disposables);
    const figures: Figure[] = [];
    for (const [name, run] of Object.entries(events)) {
      const stopWatching = watchEventLoop();
      await run();
      await pause(settleMs);
      const { delayMs, cpuMs } = stopWatching();
      figures.push(
        { name: `100 × 1,000 guests: event-loop delay, ${name}`, value: delayMs, unit: 'ms', goal: 200 },
        { name: '  most CPU time in one turn', value: cpuMs, unit: 'ms' },
      );
    }
    const longestMs = Math.max(...figures.map(({ value }) => value));
    return [
      ...figures,
      {
        name: '100 × 1,000 guests: longest event-loop delay of all events',
        value: longestMs,
        unit: 'ms',
        goal: 200,
      },
    ];
  } finally {
    disposables.dispose();
    model.dispose();
  }
}
