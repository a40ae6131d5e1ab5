import { waitUntil } from '../../scripts/lib/processes.ts';
import type { HostToPageMessage } from '../../src/contract/pages/pageProtocol.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildNode,
  buildResource,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import { openPage } from '../webview/support/pageHarness.ts';
import type { Figure } from './figure.ts';

/** A script that answers the page's requests for more rows, and records when the first rows and all rows are rendered. */
const observerScript = `
  window.sendNext = () => window.postMessage(parts.shift(), '*');
  const push = sentMessages.push;
  sentMessages.push = (message) => { if (message.type === 'more') sendNext(); return push.call(sentMessages, message); };
  const note = (name, selector) => {
    if (window[name] === undefined && document.querySelector(selector)) requestAnimationFrame(() => { window[name] ??= performance.now(); });
  };
  new MutationObserver(() => {
    note('drawnAt', '#resources tbody tr[data-id]');
    note('wholeAt', '#resources table[aria-rowcount="10001"]');
  }).observe(document, { attributes: true, childList: true, subtree: true });
  undefined`;

/** A script that types and deletes filter terms character by character, timing each keystroke including layout. */
const typingScript = `(() => {
  const filter = document.querySelector('#resources input.filter');
  const took = [];
  for (const word of ['guest-99', 'error', 'guest-1234', 'pve1', 'guest-5'])
    for (let length = 0; length <= 2 * word.length; length += 1) {
      filter.value = word.slice(0, length <= word.length ? length : 2 * word.length - length);
      const start = performance.now();
      filter.dispatchEvent(new Event('input', { bubbles: true }));
      document.body.getBoundingClientRect();
      took.push(performance.now() - start);
    }
  return took.sort((a, b) => a - b)[Math.floor(took.length * 0.95)];
})()`;

/** Measures the HA status page with 10,000 resources in a real browser. */
export async function measurePage(): Promise<Figure[]> {
  const model = new FleetModel(new FakeClock(builtAtMs));
  const connection = new FakeConnection({
    clusters: [buildCluster()],
    nodes: [buildNode('pve1')],
    resources: Array.from({ length: 10_000 }, (_unused, index) => buildResource(100 + index)),
  });
  model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
  const host = new HaStatusHarness(model, 'cluster:c0.prod');
  const harness = await openPage();
  try {
    const parts: (HostToPageMessage | null)[] = [];
    do parts.push(host.send(builtAtMs));
    while (parts.at(-1)?.hasMore === true);
    // Parsing the 7 MB of test data is not part of the measurement, so it happens first.
    await harness.page.evaluate(`window.parts = ${JSON.stringify(parts)}; undefined`);
    await harness.page.evaluate(observerScript);
    await harness.page.evaluate('window.startedAt = performance.now(); sendNext();');
    await waitUntil(
      'all rows to be there',
      async () => (await harness.page.evaluate('window.wholeAt !== undefined')) === true,
      30_000,
    );
    const figure = async (expression: string): Promise<number> =>
      (await harness.page.evaluate(expression)) as number;
    const name = 'HA page, 10,000 HA resources';
    return [
      {
        name: `${name}: rows on screen after the data came`,
        value: await figure('window.drawnAt - window.startedAt'),
        unit: 'ms',
        goal: 150,
      },
      {
        name: `${name}: every row there, to sort and filter`,
        value: await figure('window.wholeAt - window.startedAt'),
        unit: 'ms',
      },
      {
        name: `${name}: a keystroke in the filter, 95th percentile`,
        value: await figure(typingScript),
        unit: 'ms',
        goal: 16,
      },
      {
        name: `${name}: elements in the page`,
        value: await figure('document.querySelectorAll("*").length'),
        unit: '',
        goal: 2_000,
      },
    ];
  } finally {
    await harness.close();
  }
}
