import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { guestContent } from '../../src/ui/guest/guestContent.ts';
import { GuestView } from '../../src/ui/guest/guestView.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildDetail,
  buildGuest,
  buildNode,
  buildResource,
  buildRule,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { ShownHaStatus } from '../support/shownHaStatus.ts';
import { assertLooksGood } from './support/looks.ts';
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

/** A model over one hand-made connection. */
function openModel(picture: Partial<FleetRecords>) {
  const clock = new FakeClock(builtAtMs);
  const model = new FleetModel(clock);
  const connection = new FakeConnection(picture);
  model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
  return { clock, model, connection };
}

/** What the editor's context menu would be told at an element, gathered as the editor does: the nearest word wins. */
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

describe('HA status page', function () {
  this.timeout(60_000);
  let shown: PageHarness;
  let harness: ReturnType<typeof openModel>;
  let host: ShownHaStatus;

  const postModel = () => shown.post(host.send(builtAtMs));
  /** Changes records as a server would, and sends the page what follows from it. */
  const change = async (upserted: Partial<FleetRecords>, removed: string[] = []): Promise<void> => {
    harness.connection.change(upserted, removed, harness.clock.now());
    await harness.clock.advance(250);
    await shown.post(host.send(harness.clock.now()));
  };
  /** Sends what the page asks for until it has every row. */
  const answerMore = async (): Promise<void> => {
    const asked = () => shown.page.evaluate('sentMessages.filter(({ type }) => type === "more").length');
    for (let more = true, answered = 0; more; answered += 1) {
      await waitUntil('the page to ask for more rows', async () => Number(await asked()) > answered, 10_000);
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
    host = new ShownHaStatus(harness.model, 'cluster:c0.prod');
    shown = await openPage();
    await postModel();
    await shown.page.locator('#resources tbody tr').first().waitFor();
  });
  afterEach(() => shown.close());

  it('draws quorum, nodes, resources and rules, and breaks no policy', async () => {
    assert.match(await text('.cards'), /quorate 3\/3 · can lose 1/);
    assert.equal(await shown.page.locator('#nodes tbody tr').count(), 3);
    assert.equal(await shown.page.locator('#resources tbody tr').count(), 12);
    assert.match(await text('#rules tbody'), /infeasible, not applied/);
    assert.deepEqual(shown.faults, []);
  });

  it('shows names with markup as text', async () => {
    assert.match(await text('#resources tbody'), /<img src=x/);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.equal(await shown.page.locator('#resources img').count(), 0);
  });

  it('has controls to narrow a table down only where it is long', async () => {
    for (const [id, controls] of [
      ['nodes', 0],
      ['resources', 2],
    ] as const)
      assert.equal(await shown.page.locator(`#${id} :is(select, input)`).count(), controls, id);
  });

  it('leads from the card about the loss of one node to the question', async () => {
    await shown.page.locator('.card vscode-button', { hasText: 'What If…' }).click();
    const sent = (await shown.sent()) as { action?: unknown }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'whatIf', id: 'cluster:c0.prod' });
  });

  it('leads the keyboard past its head into the first table', async () => {
    await shown.page.keyboard.press('Tab');
    await shown.page.keyboard.press('Enter');
    assert.equal(
      await shown.page.evaluate('document.activeElement?.closest("#nodes tr")?.dataset.id'),
      'node:c0.prod/pve1',
    );
  });

  it('is left by the Tab key in two steps per table, its other columns reached by arrows', async () => {
    const at = () => shown.page.evaluate('document.activeElement?.textContent?.trim()');
    await shown.page.locator('#nodes thead button').first().focus();
    await shown.page.keyboard.press('ArrowRight');
    assert.equal(await at(), 'State');
    await shown.page.keyboard.press('Enter');
    assert.equal(await shown.page.locator('#nodes th[aria-sort=ascending]').innerText(), 'State');
    await shown.page.locator('#nodes thead button').first().focus();
    await shown.page.keyboard.press('Tab');
    assert.match(String(await at()), /^pve1/);
  });

  it('asks the host to open a guest by keyboard alone', async () => {
    await shown.page.locator('#resources tbody tr').first().focus();
    await shown.page.keyboard.press('End');
    await shown.page.keyboard.press('Home');
    await shown.page.keyboard.press('Enter');
    const sent = (await shown.sent()) as { type: string; action?: { kind: string; id: string } }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'open', id: 'guest:c0.prod/100' });
  });

  it('keeps rows in place while the focus is in the table, and says how many would move', async () => {
    await shown.page.locator('#resources tbody tr').nth(2).focus();
    const before = await rowIds();
    await change({ resources: [buildResource(111, { state: 'error', crmState: 'error' })] });
    await shown.page.locator('#resources .chip').waitFor();
    assert.deepEqual(await rowIds(), before);
    await shown.page.locator('#resources .chip').click();
    assert.equal((await rowIds())[0], 'ha:c0.prod/vm:111');
  });

  it('marks a row that says something else for a moment, but not for load that moves', async () => {
    const marked = shown.page.locator('#nodes tr.changed');
    await change({ nodes: [buildNode('pve1', { cpuRatio: 0.83 })] });
    assert.match(await text('#nodes tbody tr'), /83 %/);
    assert.equal(await marked.count(), 0);
    await change({ nodes: [buildNode('pve1', { online: false })] });
    await marked.waitFor();
  });

  it('has what no column has room for in the second line, and leaves out what is none', async () => {
    await shown.page.setViewportSize({ width: 500, height: 800 });
    assert.match(await text('#nodes tbody tr .more'), /CPU 34 %.*Watchdog/s);
    assert.doesNotMatch(await text('#resources tbody tr .more'), /Limits/);
  });

  it('breaks no name of a node at its hyphen, however full the row is', async () => {
    await shown.page.setViewportSize({ width: 1000, height: 800 });
    await change({ nodes: [buildNode('px-02', { haState: 'maintenance', online: true })] });
    const name = shown.page.locator('#nodes tbody th a', { hasText: 'px-02' });
    await name.waitFor();
    const rectangles = await name.evaluate(
      (element) => element.querySelector('.whole')?.getClientRects().length,
    );
    assert.equal(rectangles, 1);
  });

  it('keeps a row that went for a while, struck through', async () => {
    await change({}, ['ha:prod/vm:103']);
    await shown.page.locator('#resources tr.gone').waitFor();
    assert.match(await text('#resources tr.gone'), /gone/);
  });

  it('filters by typing after a slash, and takes the filter off with Escape', async () => {
    await shown.page.locator('#resources tbody tr').first().focus();
    await shown.page.keyboard.press('/');
    await shown.page.keyboard.type('guest-105');
    assert.deepEqual(await rowIds(), ['ha:c0.prod/vm:105']);
    await shown.page.keyboard.press('Escape');
    assert.equal((await rowIds()).length, 12);
  });

  it('says out loud that quorum is lost', async () => {
    await change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } })],
    });
    await shown.page.locator('[role=alert]', { hasText: 'no quorum' }).waitFor({ state: 'attached' });
    assert.match(await text('#resources tbody'), /was started/);
  });

  it('tells the context menu which record a row shows and what can be done with it', async () => {
    const context = (selector: string) => contextOf(shown, selector);
    assert.deepEqual(await context('#resources tr[data-id="ha:c0.prod/vm:103"] td >> nth=0'), {
      webviewSection: 'ha',
      rowId: 'ha:c0.prod/vm:103',
      connectionId: 'c0',
      hasGuest: true,
      hasNode: true,
      unfit: 'add_to_ha unlock recover',
      preventDefaultContextMenuItems: true,
    });
    for (const [selector, section, rowId] of [
      ['#nodes tbody tr', 'node', 'node:c0.prod/pve1'],
      ['#rules tbody tr', 'rule', 'rule:c0.prod/keep-db'],
      ['section:has(> .cards) h2', 'cluster', 'cluster:c0.prod'],
    ] as const) {
      const found = await context(selector);
      assert.deepEqual(
        [found.webviewSection, found.rowId, found.hasGuest, found.hasNode],
        [section, rowId, false, false],
      );
    }
    await change({ resources: [buildResource(104, { node: null })] }, ['ha:prod/vm:103']);
    await shown.page.locator('#resources tr.gone').waitFor();
    assert.equal((await context('#resources tr[data-id="ha:c0.prod/vm:104"]')).hasNode, false);
    const gone = await context('#resources tr.gone');
    assert.deepEqual([gone.webviewSection, gone.rowId], ['gone', undefined]);
  });

  it('ignores messages it does not know', async () => {
    await shown.post({ type: 'nonsense' });
    await shown.post('text');
    await shown.post(null);
    assert.deepEqual(shown.faults, []);
  });

  it('leaves the picture as it is when it cannot draw a message, says that it is old, and tells the host', async () => {
    const oldNotice = shown.page.getByRole('alert').filter({ hasText: 'what stands here is old' });
    const whole = new ShownHaStatus(harness.model, 'cluster:c0.prod').send(builtAtMs);
    await shown.post({ ...whole, blocks: [{ id: 'x', kind: 'list' }] });
    assert.match(shown.faults.join(), /^undrawn: TypeError/);
    assert.equal((await rowIds()).length, 12);
    assert.equal(await oldNotice.count(), 1);
    await shown.post(whole);
    assert.equal((await rowIds()).length, 12);
    assert.equal(await oldNotice.count(), 0);
  });

  it('asks for the rows that did not fit into the first message, and shows them in order while somebody is in the table', async () => {
    harness = openModel(records(1_500));
    host = new ShownHaStatus(harness.model, 'cluster:c0.prod');
    await shown.page.locator('#resources tbody tr').first().focus();
    await postModel();
    assert.match(await text('#resources h2'), /200 of 1500/);
    await shown.page.locator('#resources input.filter').fill('guest-1599');
    assert.match(await text('#resources .empty'), /1300 rows are still to come/);
    await answerMore();
    assert.deepEqual(await rowIds(), ['ha:c0.prod/vm:1599']);
    await shown.page.keyboard.press('Escape');
    assert.equal(await shown.page.locator('#resources .chip').count(), 0);
    assert.match(await text('#resources h2'), /HA resources 1500/);
  });

  it('draws ten thousand resources with few elements', async () => {
    harness = openModel(records(10_000));
    host = new ShownHaStatus(harness.model, 'cluster:c0.prod');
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
    host = new ShownHaStatus(harness.model, 'cluster:c0.prod');
    await postModel();
    await answerMore();
    const scroller = shown.page.locator('#resources .scroller');
    const scrollTo = (part: number) =>
      scroller.evaluate((element, to) => element.scrollTo(0, element.scrollHeight * to), part);
    /** Rows that can be seen whole, below the head. */
    const inSight = async () =>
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
    assert.equal((await inSight()).at(-1), 10_099, 'the last row is not cut off');
    assert.equal(await focused(), 'ha:c0.prod/vm:10099');
    await scrollTo(0.5);
    const isMiddle = (vmid: number): boolean => Math.abs(vmid - 5_100) < 50;
    await waitUntil('the rows there', async () => (await inSight()).filter(isMiddle).length >= 15, 5_000);
    assert.equal(await focused(), null, 'no other row takes the focus over');
    await scrollTo(0);
    await waitUntil('the first rows', async () => (await inSight())[0] === 100, 5_000);
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    await shown.page.keyboard.press('PageDown');
    assert.ok((await inSight()).includes(115));
    await shown.page.locator('#resources input.filter').fill('guest-99');
    assert.equal((await rowIds())[0], 'ha:c0.prod/vm:990');
    // Values of columns without room stand under the name, so that rows are several times as high.
    await shown.page.setViewportSize({ width: 500, height: 800 });
    await shown.page.locator('#resources tbody tr[data-id]').first().focus();
    for (const key of ['PageDown', 'PageDown', 'ArrowDown', 'End']) {
      await shown.page.keyboard.press(key);
      const id = Number(
        String(await focused())
          .split(':')
          .at(-1),
      );
      assert.ok((await inSight()).includes(id), `${id} is in sight after ${key}`);
    }
    assert.deepEqual(shown.faults, []);
  });

  describe('cluster picker', () => {
    const picker = () => shown.page.locator('select[name=cluster]');
    const shownLabel = () =>
      picker().evaluate((select) => (select as HTMLSelectElement).selectedOptions[0]?.label);
    const join = (key: string) => change({ clusters: [buildCluster(key)] });

    it('stays on the chosen cluster, with the focus, when others come before it and go again', async () => {
      await picker().focus();
      await join('edge');
      assert.equal(await picker().locator('option').count(), 3);
      assert.equal(await shownLabel(), 'prod');
      await change({}, ['cluster:edge']);
      assert.equal(await picker().locator('option').count(), 2);
      assert.equal(await shownLabel(), 'prod');
      assert.equal(await shown.page.evaluate('document.activeElement?.name'), 'cluster');
    });

    it('asks the host for what a reader chooses, and follows it there', async () => {
      await picker().selectOption('all');
      const last = (await shown.sent()).at(-1);
      assert.deepEqual(last, { type: 'action', action: { kind: 'input', name: 'cluster', value: 'all' } });
      host.page.turnTo?.('all');
      await postModel();
      assert.equal(await shownLabel(), 'All clusters');
      assert.match(await text('h1'), /all clusters/);
      assert.match(await text('#nodes thead'), /Cluster/);
    });
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`can be read in ${theme}, however narrow`, () => assertLooksGood(shown, 'haStatus', theme));
});

describe('guest page', function () {
  this.timeout(60_000);
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const harness = openModel(records(2));
  const input = (name: string, value: string) => ({ type: 'action', action: { kind: 'input', name, value } });
  const model = (guestId: string, load: { timeS: number; cpuRatio: number | null }[] = []) => {
    const view = new GuestView(harness.model, guestId);
    const detail = buildDetail({
      vmid: Number(guestId.slice(guestId.lastIndexOf('/') + 1)),
      guest: null,
      resource: null,
      config: { cores: '2', scsi0: 'local:100/disk.qcow2', net0: hostile },
      tasks: [
        { upid: 'UPID:x', node: 'pve1', type: 'qmstart', user: 'root@pam', startS: 1, endS: 3, status: 'OK' },
      ],
      load: load.map((point) => ({ ...point, memoryBytes: 1, maxMemoryBytes: 2 })),
    });
    return guestContent(view.build({ state: 'read', detail }, 'hour', harness.clock.now()));
  };
  const show = async (guestId: string, load?: { timeS: number; cpuRatio: number | null }[]) => {
    await shown.show(model(guestId, load), builtAtMs);
    await shown.page.locator('h1').waitFor();
  };

  it('shows a managed guest with its counters, tasks, configuration and a chart', async () => {
    await show(
      'guest:c0.prod/100',
      Array.from({ length: 20 }, (_unused, index) => ({
        timeS: 1_000 + index * 60,
        cpuRatio: index === 5 ? null : 0.5,
      })),
    );
    const all = await shown.page.locator('main').innerText();
    for (const expected of ['managed', 'Max restart', 'start', 'Disks', 'scsi0', '<img src=x'])
      assert.ok(all.includes(expected), expected);
    await shown.page.locator('#load canvas').waitFor();
    await shown.page.locator('summary').click();
    assert.match(await shown.page.locator('details table').innerText(), /no data/);
    assert.deepEqual(shown.faults, []);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`can be read in ${theme}, however narrow`, async () => {
      await show(
        'guest:c0.prod/100',
        Array.from({ length: 20 }, (_unused, index) => ({
          timeS: 1_000 + index * 60,
          cpuRatio: index === 5 ? null : index / 30,
        })),
      );
      await assertLooksGood(shown, 'guest', theme);
      await shown.page.setViewportSize({ width: 1280, height: 800 });
    });

  it('words a guest that HA does not manage otherwise than one of which nobody knows', async () => {
    await show('guest:c0.prod/7');
    assert.match(
      await shown.page.locator('main').innerText(),
      /not HA-managed: if pve1 dies, it stays stopped/,
    );
    harness.connection.change({ guests: [buildGuest(7, { haManaged: 'unknown', haState: null })] });
    await harness.clock.advance(250);
    await show('guest:c0.prod/7');
    assert.match(
      await shown.page.locator('main').innerText(),
      /Whether this guest is HA-managed is not known/,
    );
  });

  it('tells the context menu its guest, and nothing of a guest that nobody knows', async () => {
    await show('guest:c0.prod/7');
    const { rowId, webviewSection, hasNode } = await contextOf(shown, 'h1');
    assert.deepEqual([rowId, webviewSection, hasNode], ['guest:c0.prod/7', 'guest', true]);
    await show('guest:c0.prod/4711');
    assert.deepEqual(await contextOf(shown, 'h1'), {});
  });

  it('unfolds why the guest is where it is, in words and tables', async () => {
    await show('guest:c0.prod/100');
    const button = shown.page.getByText('Explain Placement');
    assert.equal(await shown.page.locator('#placement').count(), 0);
    await button.click();
    assert.deepEqual((await shown.sent()).at(-1), input('placement', 'unfold'));
    const explained = new GuestView(harness.model, 'guest:c0.prod/100');
    await shown.show(
      guestContent(explained.build({ state: 'reading' }, 'hour', harness.clock.now(), { isExplained: true })),
      builtAtMs,
    );
    const text = await shown.page.locator('#placement').innerText();
    assert.match(text, /vm:100 is on pve1 because /);
    assert.match(text, /No rule or group names it\./);
    assert.deepEqual(await shown.page.locator('#placement h3').allInnerTexts(), ['Nodes', 'Not known']);
    for (const theme of Object.keys(themes) as ThemeName[]) await assertLooksGood(shown, 'placement', theme);
    await shown.page.setViewportSize({ width: 1280, height: 800 });
    await button.click();
    assert.deepEqual((await shown.sent()).at(-1), input('placement', 'fold'));
    assert.deepEqual(shown.faults, []);
  });

  it('names the rules of a guest beside their state', async () => {
    harness.connection.change({ rules: [buildRule('keep-web', { resources: ['vm:100', 'vm:101'] })] });
    await harness.clock.advance(250);
    await show('guest:c0.prod/100');
    assert.match(await shown.page.locator('main').innerText(), /Rules\s+keep-web \(/);
  });

  it('leads to the node of a guest', async () => {
    await show('guest:c0.prod/100');
    await shown.page.locator('#cards').getByRole('link', { name: 'pve1', exact: true }).click();
    assert.deepEqual((await shown.sent()).at(-1), {
      type: 'action',
      action: { kind: 'reveal', id: 'node:c0.prod/pve1' },
    });
  });

  it('leads back to the page of the cluster, and stays where it is scrolled', async () => {
    await show('guest:c0.prod/7');
    await shown.page.setViewportSize({ width: 1280, height: 200 });
    await shown.page.evaluate('window.scrollTo(0, 60)');
    await shown.page.getByText('HA Status of the Cluster').click();
    assert.ok(((await shown.page.evaluate('window.scrollY')) as number) > 0);
    const sent = (await shown.sent()) as { action?: unknown }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'open', id: 'cluster:c0.prod' });
  });
});
