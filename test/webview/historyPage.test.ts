import assert from 'node:assert/strict';
import { type HistoryEntry, historyKinds } from '../../src/contract/model/history.ts';
import { haResourceStateMessages } from '../../src/domain/states/haResourceStateMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { eventTable, type HistoryInput } from '../../src/ui/history/eventTable.ts';
import { feedSources } from '../../src/ui/history/feedSources.ts';
import { historyContent } from '../../src/ui/history/historyContent.ts';
import { HistoryFeed } from '../../src/ui/history/historyFeed.ts';
import { type HistoryFilter, timeRangeOf } from '../../src/ui/history/historyFilter.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { recordedStateMessages } from '../../src/ui/history/recordedStateMessages.ts';
import { DiffedTable } from '../../src/ui/table/diffedTable.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { buildEvent, buildEvents, buildFleet, builtAtMs } from '../support/fleetBuilders.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const onNode = (state: string, node: string): string => recordedStateMessages.onNode({ state, node });
const ago = (minutes: number): number => builtAtMs - minutes * 60_000;

const service = (vmid: number, minutes: number, from: string, to: string, node = 'pve3'): HistoryEntry =>
  buildEvent({
    kind: 'service',
    subject: `vm:${vmid}`,
    vmid,
    name: `db-${vmid}`,
    atMs: ago(minutes),
    from,
    fromNode: 'pve3',
    to,
    node,
  });

/** A node fails and is fenced, its resource is recovered, and polling fails for a while. */
const failoverEvents: readonly HistoryEntry[] = [
  buildEvent({ atMs: ago(200) }),
  buildEvent({ kind: 'fencing', atMs: ago(190), from: 'offline', to: 'fence' }),
  service(101, 190, 'started', 'fence'),
  service(101, 180, 'fence', 'recovery'),
  service(101, 178, 'recovery', 'started', 'pve1'),
  buildEvent({ kind: 'fencing', atMs: ago(178), from: 'fence', to: 'offline' }),
  buildEvent({
    kind: 'reading',
    subject: 'reading',
    atMs: ago(120),
    afterMs: ago(122),
    from: 'read',
    to: 'lost',
    detail: 'timeout',
    node: null,
    fromNode: null,
  }),
  buildEvent({
    kind: 'reading',
    subject: 'reading',
    atMs: ago(90),
    from: 'lost',
    to: 'read',
    node: null,
    fromNode: null,
  }),
  buildEvent({ atMs: ago(60), from: 'offline', to: 'maintenance' }),
  service(102, 30, 'started', 'migrate'),
  buildEvent({
    kind: 'task',
    subject: 'task:UPID',
    vmid: 102,
    atMs: ago(30),
    from: null,
    to: 'OK',
    endMs: ago(28),
    detail: 'qmigrate',
    user: 'root@pam',
  }),
];

describe('timeline page in a browser', () => {
  let shown: PageHarness;

  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());
  beforeEach(async () => {
    await shown.page.setViewportSize({ width: 1280, height: 800 });
  });

  const choice: HistoryFilter = {
    cluster: 'cluster:demo.prod',
    guest: null,
    kinds: historyKinds,
    range: 'sixHours',
  };
  let facts: HistoryInput;
  const table = new DiffedTable(() => eventTable(facts));
  const post = async (
    events: readonly HistoryEntry[] = failoverEvents,
    over: Partial<HistoryFilter> = {},
    next: string | null = null,
  ): Promise<void> => {
    const chosen = { ...choice, ...over };
    const fixture = openModel({ demo: buildFleet('prod') });
    onlyConnection(fixture).timeline = async () => buildEvents(events, { next });
    const feed = new HistoryFeed(
      feedSources(fixture.model, chosen),
      () => timeRangeOf(chosen, builtAtMs).fromMs,
    );
    await feed.refresh();
    facts = { model: fixture.model, filter: chosen, snapshot: feed.snapshot(), nowMs: builtAtMs };
    await shown.show(historyContent(facts, table), builtAtMs);
    fixture.model.dispose();
  };
  const input = (name: string, value = '') => ({ type: 'action', action: { kind: 'input', name, value } });
  const changes = (): Promise<string[]> => shown.page.locator('tbody td:nth-of-type(3)').allInnerTexts();
  const sentLast = async (): Promise<unknown> => (await shown.sent()).at(-1);

  it('filters event types with one menu that stays open', async () => {
    await post(failoverEvents, { kinds: ['task'] });
    const label = historyPageMessages.someEventTypes({ count: 1, total: historyKinds.length });
    await shown.page.getByRole('button', { name: label }).click();
    await shown.page.getByRole('menuitemcheckbox', { checked: true }).click();
    assert.deepEqual(await sentLast(), input('kind', 'task'));
    await post(failoverEvents, { kinds: [] });
    assert.equal(
      await shown.page.getByRole('menuitemcheckbox', { checked: false }).count(),
      historyKinds.length,
    );
    await shown.page.keyboard.press('Escape');
  });

  it('announces the number of events in the heading of the table', async () => {
    await post();
    const count = Number(await shown.page.locator('#events h2 .count').innerText());
    assert.ok(count < failoverEvents.length);
    assert.match(
      (await shown.page.locator('#status').textContent()) ?? '',
      messagePattern(historyPageMessages.summary, { count }),
    );
  });

  it('keeps the event table on the first screen when many guests have events', async () => {
    await post(Array.from({ length: 50 }, (_, index) => service(500 + index, 30, 'started', 'error')));
    const row = await shown.page.locator('tbody tr').first().boundingBox();
    assert.ok(row !== null && row.y + row.height < 800, `the first row is at ${row?.y}`);
    const strips = shown.page.locator('.strips li');
    const collapsed = await strips.count();
    const link = shown.page.locator('strip-chart > a');
    const label = await link.innerText();
    await link.click();
    assert.ok((await strips.count()) > 50);
    assert.equal(label, webviewMessages.showMoreRows({ count: (await strips.count()) - collapsed }));
    await link.click();
    // The table keeps its rows while the pointer is over it.
    await shown.page.mouse.move(0, 0);
  });

  it('draws all healthy states in the color of the legend', async () => {
    await post();
    const colors = await shown.page
      .locator('.bar:is(.tone-ok, .tone-neutral)')
      .evaluateAll((bars) => bars.map((bar) => getComputedStyle(bar).color));
    assert.ok((await shown.page.locator('.bar.tone-neutral').count()) > 0);
    assert.equal(new Set(colors).size, 1);
  });

  it('lists the newest events first, and gives each strip an accessible label', async () => {
    await post();
    assert.deepEqual(await changes(), [
      `${onNode(haResourceStateMessages.started(), 'pve3')} → ${haResourceStateMessages.migratingFromNode({ node: 'pve3' })}`,
      historyPageMessages.guestsRecovered({
        change: historyPageMessages.afterOffline({
          change: `${recordedStateMessages.online()} → ${recordedStateMessages.maintenance()}`,
          duration: '2h 20m',
        }),
        count: 1,
      }),
      recordedStateMessages.connected(),
      recordedStateMessages.noResponse(),
    ]);
    const strips = shown.page.locator('svg[role=img]');
    const words = await strips.evaluateAll((list) => list.map((each) => each.getAttribute('aria-label')));
    const node = words.find((text) => text?.startsWith('pve3:'));
    assert.match(
      node ?? '',
      inOrder(
        ...[
          recordedStateMessages.online,
          recordedStateMessages.offline,
          recordedStateMessages.fencing,
          recordedStateMessages.offline,
          recordedStateMessages.unknown,
        ].map((state) => messagePattern(historyPageMessages.stateUntil, { state: state() })),
        historyPageMessages.finalState({ state: recordedStateMessages.maintenance() }),
      ),
    );
    const tones = await strips
      .nth(words.indexOf(node ?? ''))
      .locator('.bar')
      .evaluateAll((list) => list.map((each) => each.getAttribute('class')));
    assert.deepEqual(
      tones.map((text) => text?.replace('bar tone-', '')),
      ['neutral', 'fail', 'fail', 'fail', 'unknown', 'fail', 'notice'],
    );
    assert.deepEqual(shown.errors, []);
  });

  it('expands related events by click, by key and for a filter match', async () => {
    await post();
    const loss = shown.page
      .locator('tbody tr', { hasText: changeTextMessages.node({ name: 'pve3' }) })
      .first();
    assert.equal(await loss.getAttribute('aria-expanded'), 'false');
    await loss.locator('.twistie').click();
    assert.equal(await loss.getAttribute('aria-expanded'), 'true');
    assert.equal((await changes()).length, 9);
    await loss.focus();
    await shown.page.keyboard.press('ArrowLeft');
    assert.equal((await changes()).length, 4);
    await shown.page.keyboard.press('ArrowRight');
    await shown.page.keyboard.press('ArrowRight');
    assert.equal((await changes()).length, 9);
    await shown.page.keyboard.press('ArrowLeft');
    const filter = shown.page.getByLabel(
      webviewMessages.filterTable({ table: historyPageMessages.eventsTitle() }),
    );
    await filter.fill('matches-nothing');
    assert.deepEqual(await changes(), []);
    await filter.fill(haResourceStateMessages.recovering());
    const [, guest, ...steps] = await changes();
    assert.equal(
      guest,
      historyPageMessages.afterDowntime({
        change: ['pve3', 'pve1'].map((node) => onNode(haResourceStateMessages.started(), node)).join(' → '),
        duration: '12m',
      }),
    );
    assert.equal(steps.length, 2);
    await filter.fill('');
    assert.deepEqual(shown.errors, []);
  });

  it('sends changes of cluster, guest, time range and event type, and Export', async () => {
    await post();
    await shown.page.getByLabel(commonMessages.timeRange(), { exact: true }).selectOption('week');
    assert.deepEqual(await sentLast(), input('range', 'week'));
    await shown.page.getByLabel(historyPageMessages.object(), { exact: true }).selectOption('101');
    assert.deepEqual(await sentLast(), input('guest', '101'));
    await shown.page.getByRole('button', { name: 'guest-102 (VM 102)' }).click();
    assert.deepEqual(await sentLast(), input('guest', '102'));
    await shown.page.getByLabel(commonMessages.cluster(), { exact: true }).selectOption('all');
    assert.deepEqual(await sentLast(), input('cluster', 'all'));
    await shown.page.getByRole('button', { name: historyPageMessages.eventTypes() }).click();
    await shown.page.getByRole('menuitemcheckbox', { name: historyPageMessages.tasks() }).click();
    assert.deepEqual(await sentLast(), input('kind', 'task'));
    await shown.page.getByText(historyPageMessages.export()).click();
    assert.deepEqual(await sentLast(), input('export'));
  });

  it('renders few rows for thousands of events, and can load older ones', async () => {
    const many = Array.from({ length: 5_000 }, (_, index) =>
      service(100 + (index % 500), index * 0.06, 'started', index % 2 === 0 ? 'error' : 'stopped'),
    ).map((event, index) => ({ ...event, id: `many${index}` }));
    await post(many, { range: 'day' }, '1.1');
    assert.ok((await shown.page.locator('tbody tr').count()) < 80);
    assert.match(await shown.page.locator('.table-head h2').innerText(), /5000/);
    assert.match(
      await shown.page.locator('#states').innerText(),
      messagePattern(historyPageMessages.moreGuests),
    );
    await shown.page.getByText(historyPageMessages.loadOlder()).click();
    assert.deepEqual(await sentLast(), input('more'));
  });

  it('adds new events without losing the focus', async () => {
    await post(failoverEvents.slice(0, 5), { range: 'week' });
    await shown.page.locator('tbody tr').first().focus();
    await post(failoverEvents, { range: 'week' });
    assert.equal((await changes()).length, 4);
    assert.equal(
      await shown.page.evaluate('document.activeElement.closest("tbody") !== null'),
      true,
      'the focus stays in the table',
    );
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await post();
      await assertLayoutAndAccessibility(shown, 'timeline', theme);
    });
});
