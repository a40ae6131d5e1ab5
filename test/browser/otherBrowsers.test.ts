import assert from 'node:assert/strict';
import { generateClusterSpecs } from '../../src/simulator/world/generatedClusters.ts';
import { people } from '../service/intentHarness.ts';
import { type DrivenBrowser, otherBrowsers } from '../support/otherBrowsers.ts';
import { waitUntil } from '../support/processes.ts';
import { type Site, startSite } from './consoleHarness.ts';
import { fillPages, pages } from './sitePages.ts';

const big = generateClusterSpecs({
  clusterNames: ['big'],
  nodes: 3,
  guests: 160,
  ha: 130,
  releases: ['9.2'],
});
const timeoutMs = 90_000;

/** A failed update of a page leaves a warning instead of throwing. */
const watchForErrors = `(() => {
  window.faults = [];
  addEventListener('error', ({ message }) => message.includes('ResizeObserver') || faults.push(message));
  addEventListener('unhandledrejection', ({ reason }) => faults.push(String(reason)));
  new MutationObserver(() => {
    if (document.getElementById('stale-warning')) faults.push('not rendered');
  }).observe(document.body, { childList: true });
})()`;

describe('the browser console in other engines', () => {
  let site: Site;
  let browser: DrivenBrowser | null = null;
  before(async () => {
    site = await startSite(big);
    await fillPages(site);
  });
  afterEach(() => browser?.stop());
  after(() => site.stop());

  for (const [name, start] of Object.entries(otherBrowsers))
    it(`opens every page and tab with long lists in ${name}`, async function () {
      browser = await start();
      if (browser === null) this.skip();
      const { goto, evaluate } = browser;
      const waitFor = (selector: string) =>
        waitUntil(
          selector,
          () => evaluate(`!!document.querySelector(${JSON.stringify(selector)})`),
          timeoutMs,
        );
      await goto(site.url(''));
      await waitFor('.sign-in input');
      await evaluate(`(() => {
        document.querySelector('.sign-in input').value = ${JSON.stringify(people.mira)};
        document.querySelector('.sign-in form').requestSubmit();
      })()`);
      await waitFor('main #clusters');
      await evaluate(watchForErrors);

      const faults: string[] = [];
      let longestTable = 0;
      const longLists = [
        ['cluster?id=cluster:server.big', 'tbody tr'],
        ['node?id=big/big-n01', '.facts'],
        ['what-if?id=["cluster:server.big",["big-n01"]]', '.map-node'],
      ];
      for (const [address = '', loaded] of [...Object.values(pages), ...longLists]) {
        await evaluate(`(() => {
          history.pushState(null, '', ${JSON.stringify(site.url(address))});
          dispatchEvent(new PopStateEvent('popstate'));
        })()`);
        await waitFor(`main ${loaded}`);
        const tabCount = await evaluate<number>(`document.querySelectorAll('.page-tabs [role=tab]').length`);
        for (let index = 0; index < tabCount; index++) {
          const tab = `document.querySelectorAll('.page-tabs [role=tab]')[${index}]`;
          await evaluate(`${tab}.click()`);
          await waitUntil(
            `tab ${index} of ${address}`,
            () => evaluate(`${tab}.ariaSelected === 'true'`),
            timeoutMs,
          );
          const rowCount = await evaluate<number>(
            `Math.max(0, ...[...document.querySelectorAll('live-table table')].map((table) => table.ariaRowCount))`,
          );
          longestTable = Math.max(longestTable, rowCount);
        }
        faults.push(...(await evaluate<string[]>('faults.splice(0)')).map((fault) => `${address}: ${fault}`));
      }
      assert.deepEqual(faults, []);
      assert.ok(longestTable > 100, String(longestTable));
    }).timeout(400_000);
});
