import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { quorumAlarmMessages } from '../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { haResourceStateMessages } from '../../src/domain/states/haResourceStateMessages.ts';
import { placementStateMessages } from '../../src/domain/states/placementStateMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { stateMessages } from '../../src/domain/states/stateMessages.ts';
import { haFieldMessages } from '../../src/ui/haStatus/haFieldMessages.ts';
import { haTableMessages } from '../../src/ui/haStatus/haTableMessages.ts';
import { clusterLabelMessages } from '../../src/ui/text/clusterLabelMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildResource,
  buildRule,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1"><b>bold</b>';

function records(resourceCount: number): Partial<FleetRecords> {
  const resources = Array.from({ length: resourceCount }, (_unused, index) =>
    buildResource(100 + index, { node: `pve${(index % 3) + 1}`, ...(index === 0 ? { name: hostile } : {}) }),
  );
  return {
    clusters: [buildCluster()],
    nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3')],
    rules: [buildRule('keep-db', { errors: { resources: ['conflicts'] } })],
    resources,
    guests: [
      buildGuest(100, { haManaged: 'managed' }),
      buildGuest(7, { haManaged: 'notManaged', haState: null }),
    ],
  };
}

/** Creates a model with one fake connection. */
function openModel(fleetRecords: Partial<FleetRecords>) {
  const clock = new FakeClock(builtAtMs);
  const model = new FleetModel(clock);
  const connection = new FakeConnection(fleetRecords);
  model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
  return { clock, model, connection };
}

/** Returns the context menu's data for an element. As in VS Code, the nearest ancestor's value wins. */
function contextOf(shown: PageHarness, selector: string): Promise<Record<string, unknown>> {
  return shown.page
    .locator(selector)
    .first()
    .evaluate((element) => {
      let context: Record<string, unknown> = {};
      for (let at: Element | null = element; at !== null; at = at.parentElement) {
        const attribute = at.getAttribute('data-vscode-context');
        if (attribute !== null) context = { ...JSON.parse(attribute), ...context };
      }
      return context;
    });
}

describe('the HA tab', () => {
  let shown: PageHarness;
  let harness: ReturnType<typeof openModel>;
  let host: HaStatusHarness;

  const postModel = () => shown.post(host.send(builtAtMs));
  /** Changes records as a server would, and sends the resulting update to the page. */
  const change = async (upserted: Partial<FleetRecords>, removed: string[] = []): Promise<void> => {
    harness.connection.change(upserted, removed, harness.clock.now());
    await harness.clock.advance(250);
    await shown.post(host.send(harness.clock.now()));
  };
  /** Answers the page's requests for more rows until it has all of them. */
  const answerMore = async (): Promise<void> => {
    const requestCount = () =>
      shown.page.evaluate('sentMessages.filter(({ type }) => type === "more").length');
    for (let more = true, answered = 0; more; answered += 1) {
      await waitUntil(
        'the page to ask for more rows',
        async () => Number(await requestCount()) > answered,
        10_000,
      );
      const part = host.send(builtAtMs);
      await shown.post(part);
      more = part?.hasMore === true;
    }
  };
  const text = (selector: string) => shown.page.locator(selector).first().innerText();
  const rowIds = () =>
    shown.page
      .locator('#resources tbody tr[data-id]')
      .evaluateAll((rows) => rows.map((row) => (row as HTMLElement).dataset.id));

  beforeEach(async () => {
    harness = openModel(records(12));
    host = new HaStatusHarness(harness.model, 'cluster:c0.prod');
    shown = await openPage();
    await postModel();
    await shown.page.locator('#resources tbody tr').first().waitFor();
  });
  afterEach(() => shown.close());

  it('renders quorum, nodes, resources and rules without CSP violations', async () => {
    assert.match(
      await text('#haState'),
      inOrder(quorumStateMessages.quorate(), quorumStateMessages.margin({ count: 1 })),
    );
    assert.equal(await shown.page.locator('#haState .square.tone-ok').count(), 3);
    assert.equal(await shown.page.locator('#nodes tbody tr').count(), 3);
    assert.equal(await shown.page.locator('#resources tbody tr').count(), 12);
    assert.match(await text('#rules tbody'), messagePattern(placementStateMessages.ignored));
    assert.deepEqual(shown.errors, []);
  });

  it('shows names with markup as text', async () => {
    assert.match(await text('#resources tbody'), /<img src=x/);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.equal(await shown.page.locator('#resources img').count(), 0);
  });

  it('shows filter controls only for long tables', async () => {
    for (const [id, controls] of [
      ['nodes', 0],
      ['resources', 2],
    ] as const)
      assert.equal(await shown.page.locator(`#${id} :is(select, input)`).count(), controls, id);
  });

  it('links to What If', async () => {
    await shown.page.locator('header vscode-button', { hasText: clusterLabelMessages.whatIf() }).click();
    const sent = (await shown.sent()) as { action?: unknown }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'whatIf', id: 'cluster:c0.prod' });
  });

  it('has a skip link to the first table', async () => {
    await shown.page.keyboard.press('Tab');
    await shown.page.keyboard.press('Enter');
    assert.equal(
      await shown.page.evaluate('document.activeElement?.closest("#resources tr")?.dataset.id'),
      'ha:c0.prod/vm:100',
    );
  });

  it('has two tab stops per table, and arrow keys for the column headers', async () => {
    const at = () => shown.page.evaluate('document.activeElement?.textContent?.trim()');
    await shown.page.locator('#nodes thead button').first().focus();
    await shown.page.keyboard.press('ArrowRight');
    assert.equal(await at(), commonMessages.state());
    await shown.page.keyboard.press('Enter');
    assert.equal(
      await shown.page.locator('#nodes th[aria-sort=ascending]').innerText(),
      commonMessages.state(),
    );
    await shown.page.locator('#nodes thead button').first().focus();
    await shown.page.keyboard.press('Tab');
    assert.match(String(await at()), /^pve1/);
  });

  it('opens a guest with the keyboard', async () => {
    await shown.page.locator('#resources tbody tr').first().focus();
    await shown.page.keyboard.press('End');
    await shown.page.keyboard.press('Home');
    await shown.page.keyboard.press('Enter');
    const sent = (await shown.sent()) as { type: string; action?: { kind: string; id: string } }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'open', id: 'guest:c0.prod/100' });
  });

  it('keeps the row order while the table has the focus, and offers to sort again', async () => {
    await shown.page.locator('#resources tbody tr').nth(2).focus();
    const before = await rowIds();
    await change({ resources: [buildResource(111, { state: 'error', crmState: 'error' })] });
    await shown.page.locator('#resources .chip').waitFor();
    assert.deepEqual(await rowIds(), before);
    await shown.page.locator('#resources .chip').click();
    assert.equal((await rowIds())[0], 'ha:c0.prod/vm:111');
  });

  it('highlights a row whose text changed, but not for a change in load', async () => {
    const marked = shown.page.locator('#nodes tr.changed');
    await change({ nodes: [buildNode('pve1', { cpuRatio: 0.83 })] });
    assert.match(await text('#nodes tbody tr'), /83%/);
    assert.equal(await marked.count(), 0);
    await change({ nodes: [buildNode('pve1', { haState: 'maintenance' })] });
    await marked.waitFor();
  });

  it('moves the values of hidden columns to a second line, except empty ones', async () => {
    await shown.page.setViewportSize({ width: 500, height: 800 });
    assert.match(
      await text('#nodes tbody tr .more'),
      inOrder(commonMessages.cpu(), '34%', haFieldMessages.watchdog()),
    );
    assert.doesNotMatch(
      await text('#resources tbody tr .more'),
      messagePattern(haTableMessages.rulesAndGroup),
    );
  });

  it('does not wrap a node name at its hyphen', async () => {
    await shown.page.setViewportSize({ width: 1000, height: 800 });
    await change({ nodes: [buildNode('px-02', { haState: 'maintenance', online: true })] });
    const name = shown.page.locator('#nodes tbody th a', { hasText: 'px-02' });
    await name.waitFor();
    const rectangles = await name.evaluate(
      (element) => element.querySelector('.nowrap')?.getClientRects().length,
    );
    assert.equal(rectangles, 1);
  });

  it('briefly shows a deleted row with a strikethrough', async () => {
    await change({}, ['ha:prod/vm:103']);
    await shown.page.locator('#resources tr.deleted').waitFor();
    assert.match(await text('#resources tr.deleted'), messagePattern(webviewMessages.removed));
  });

  it('focuses the filter on a slash, and clears it on Escape', async () => {
    await shown.page.locator('#resources tbody tr').first().focus();
    await shown.page.keyboard.press('/');
    await shown.page.keyboard.type('guest-105');
    assert.deepEqual(await rowIds(), ['ha:c0.prod/vm:105']);
    await shown.page.keyboard.press('Escape');
    assert.equal((await rowIds()).length, 12);
  });

  it('announces a loss of quorum to screen readers', async () => {
    await change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } })],
    });
    await shown.page
      .locator('[role=alert]', { hasText: quorumAlarmMessages.noQuorum() })
      .waitFor({ state: 'attached' });
    assert.match(
      await text('#resources tbody'),
      messagePattern(stateMessages.lastKnown, { state: haResourceStateMessages.started() }),
    );
  });

  it("passes a row's record and its available operations to the context menu", async () => {
    const context = (selector: string) => contextOf(shown, selector);
    assert.deepEqual(await context('#resources tr[data-id="ha:c0.prod/vm:103"] td >> nth=0'), {
      webviewSection: 'ha',
      rowId: 'ha:c0.prod/vm:103',
      connectionId: 'c0',
      hasGuest: true,
      hasNode: true,
      menuTags: 'add_to_ha unlock recover',
      preventDefaultContextMenuItems: true,
    });
    for (const [selector, section, rowId] of [
      ['#nodes tbody tr', 'node', 'node:c0.prod/pve1'],
      ['#rules tbody tr', 'rule', 'rule:c0.prod/keep-db'],
      ['.tiles', 'cluster', 'cluster:c0.prod'],
    ] as const) {
      const found = await context(selector);
      assert.deepEqual(
        [found.webviewSection, found.rowId, found.hasGuest, found.hasNode],
        [section, rowId, false, false],
      );
    }
    await change({ resources: [buildResource(104, { node: null })] }, ['ha:prod/vm:103']);
    await shown.page.locator('#resources tr.deleted').waitFor();
    assert.equal((await context('#resources tr[data-id="ha:c0.prod/vm:104"]')).hasNode, false);
    const gone = await context('#resources tr.deleted');
    assert.deepEqual([gone.webviewSection, gone.rowId], ['deleted', null]);
  });

  it('ignores unknown messages', async () => {
    await shown.post({ type: 'nonsense' });
    await shown.post('text');
    await shown.post(null);
    assert.deepEqual(shown.errors, []);
  });

  it('keeps its content, shows a warning and reports the error if rendering fails', async () => {
    const oldNotice = shown.page.getByRole('alert').filter({ hasText: webviewMessages.renderFailed() });
    const whole = new HaStatusHarness(harness.model, 'cluster:c0.prod').send(builtAtMs);
    await shown.post({ ...whole, blocks: [{ id: 'x', kind: 'list' }] });
    assert.match(shown.errors.join(), /^renderFailed: TypeError/);
    assert.equal((await rowIds()).length, 12);
    assert.equal(await oldNotice.count(), 1);
    await shown.post(whole);
    assert.equal((await rowIds()).length, 12);
    assert.equal(await oldNotice.count(), 0);
  });

  it('loads the remaining rows on request and sorts them, even while the table has the focus', async () => {
    harness = openModel(records(1_500));
    host = new HaStatusHarness(harness.model, 'cluster:c0.prod');
    await shown.page.locator('#resources tbody tr').first().focus();
    await postModel();
    assert.match(
      await text('#resources h2'),
      messagePattern(webviewMessages.rowCount, { shown: 200, total: 1500 }),
    );
    await shown.page.locator('#resources input.filter').fill('guest-1599');
    assert.match(
      await text('#resources .empty'),
      messagePattern(webviewMessages.loadingRows, { count: 1300 }),
    );
    await answerMore();
    assert.deepEqual(await rowIds(), ['ha:c0.prod/vm:1599']);
    await shown.page.keyboard.press('Escape');
    assert.equal(await shown.page.locator('#resources .chip').count(), 0);
    assert.match(await text('#resources h2'), inOrder(`${clusterLabelMessages.haResources()} 1500`));
  });

  it('renders ten thousand resources with few elements', async () => {
    harness = openModel(records(10_000));
    host = new HaStatusHarness(harness.model, 'cluster:c0.prod');
    await postModel();
    await answerMore();
    await shown.page.locator('#resources table[aria-rowcount="10001"]').waitFor();
    assert.ok(((await shown.page.evaluate('document.querySelectorAll("*").length')) as number) <= 2_000);
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    await shown.page.keyboard.press('End');
    await shown.page.locator('#resources tr[data-id="ha:c0.prod/vm:10099"]').waitFor();
  });

  it('scrolls ten thousand resources by wheel and keyboard, and keeps the focus on its row', async () => {
    harness = openModel(records(10_000));
    host = new HaStatusHarness(harness.model, 'cluster:c0.prod');
    await postModel();
    await answerMore();
    const scroller = shown.page.locator('#resources .scroller');
    const scrollTo = (part: number) =>
      scroller.evaluate((element, to) => element.scrollTo(0, element.scrollHeight * to), part);
    /** Returns the VMIDs of the rows that are fully visible below the header. */
    const visibleVmids = async () =>
      (await shown.page.evaluate(`(() => {
        const scroller = document.querySelector('#resources .scroller').getBoundingClientRect();
        const top = document.querySelector('#resources thead').getBoundingClientRect().bottom;
        return [...document.querySelectorAll('#resources tr[data-id]')]
          .filter((row) => row.getBoundingClientRect().top >= top - 2 && row.getBoundingClientRect().bottom <= scroller.bottom + 2)
          .map((row) => Number(row.dataset.id.split(':').at(-1)));
      })()`)) as number[];
    const focused = () => shown.page.evaluate('document.activeElement?.dataset.id ?? null');
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    await shown.page.keyboard.press('End');
    assert.equal((await visibleVmids()).at(-1), 10_099, 'the last row is not cut off');
    assert.equal(await focused(), 'ha:c0.prod/vm:10099');
    await scrollTo(0.5);
    const isMiddle = (vmid: number): boolean => Math.abs(vmid - 5_100) < 50;
    await waitUntil(
      'the rows there',
      async () => (await visibleVmids()).filter(isMiddle).length >= 15,
      5_000,
    );
    assert.equal(await focused(), null, 'no other row takes the focus');
    await scrollTo(0);
    await waitUntil('the first rows', async () => (await visibleVmids())[0] === 100, 5_000);
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    await shown.page.keyboard.press('PageDown');
    assert.ok((await visibleVmids()).includes(115));
    await shown.page.locator('#resources input.filter').fill('guest-99');
    assert.equal((await rowIds())[0], 'ha:c0.prod/vm:990');
    // Values of hidden columns move below the name, which makes the rows several times taller.
    await shown.page.setViewportSize({ width: 500, height: 800 });
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    for (const key of ['PageDown', 'PageDown', 'ArrowDown', 'End']) {
      await shown.page.keyboard.press(key);
      const id = Number(
        String(await focused())
          .split(':')
          .at(-1),
      );
      assert.ok((await visibleVmids()).includes(id), `${id} is visible after ${key}`);
    }
    assert.deepEqual(shown.errors, []);
  });

  describe('cluster picker', () => {
    const picker = () => shown.page.locator('select[name=cluster]');
    const shownLabel = () =>
      picker().evaluate((select) => (select as HTMLSelectElement).selectedOptions[0]?.label);
    const join = (key: string) => change({ clusters: [buildCluster(key)] });
    beforeEach(() => join('lab'));

    it('keeps its selection and focus when other clusters are added or removed', async () => {
      await picker().focus();
      await join('edge');
      assert.equal(await picker().locator('option').count(), 3);
      assert.equal(await shownLabel(), 'prod');
      await change({}, ['cluster:edge']);
      assert.equal(await picker().locator('option').count(), 2);
      assert.equal(await shownLabel(), 'prod');
      assert.equal(await shown.page.evaluate('document.activeElement?.name'), 'cluster');
    });

    it("sends the user's selection to the extension and shows the result", async () => {
      await picker().selectOption('lab');
      const last = (await shown.sent()).at(-1);
      const action = { kind: 'input', name: 'cluster', value: 'cluster:c0.lab' } as const;
      assert.deepEqual(last, { type: 'action', action });
      await host.page.handle(action);
      await postModel();
      assert.deepEqual([await shownLabel(), await text('h1'), await rowIds()], ['lab', 'lab', []]);
    });
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, () =>
      assertLayoutAndAccessibility(shown, 'haStatus', theme));
});
