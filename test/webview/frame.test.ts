import assert from 'node:assert/strict';
import type { ChartBlock, ListRow } from '../../src/contract/pages/page.ts';
import type { PageAction } from '../../src/contract/pages/pageElements.ts';
import { columns, section, tabs, text, tiles, verdictBanner } from '../../src/ui/pages/blocks.ts';
import type { PageContent } from '../../src/ui/pages/pageController.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const input = (name: string, value = ''): PageAction => ({ kind: 'input', name, value });
const wave = Array.from({ length: 60 }, (_, n) => (n === 30 ? null : 0.5 + Math.sin(n / 5) / 3));
const chart = (unit: NonNullable<ChartBlock['unit']>, scale: number): ChartBlock => ({
  kind: 'chart',
  unit,
  timesSeconds: wave.map((_, n) => 1_700_000_000 + n * 60),
  series: [{ label: 'In', values: wave.map((value) => value && value * scale) }],
});
const row = (id: string, isExpanded: boolean): ListRow => ({
  id,
  expander: { subject: id, action: input('expand', id), details: isExpanded ? [text(`About ${id}`)] : null },
  cells: [
    [{ icon: 'warning', tone: 'warn', label: 'Warning' }, ' ', { link: id, action: input('open') }],
    [
      {
        statusMarkers: (['ok', 'warn', 'fail', 'notice', 'unknown'] as const).map((tone) => ({
          tone,
          hint: tone,
        })),
        label: '5 nodes',
      },
    ],
    [{ coloredText: 'A long explanation. '.repeat(12), tone: 'fail' }],
    [{ meter: 0.5 }, '50%'],
    [{ meter: 0.9, tone: 'warn' }, '90%'],
  ],
});
const content = (filter = ''): PageContent => ({
  tab: 'x',
  title: 'VM 100 (db)',
  subtitle: '',
  state: [{ badge: 'tag', tone: 'neutral' }],
  summary: '',
  banners: [],
  breadcrumb: ['prod', 'px-01'].map((label) => ({ label, action: input(label) })),
  navigation: ['Guests', 'Backups'].map((label) => ({ label, isCurrent: false, action: input(label) })),
  editorTab: { canGoBack: true, isKept: false },
  filter: { name: 'filter', label: 'Filter', value: filter },
  buttons: [{ label: 'Console', isPrimary: true, action: input('console') }],
  menus: [
    {
      label: 'More',
      groups: [
        [{ label: 'Clone', disabledReason: 'Locked', action: input('clone') }],
        [{ label: 'Stop', action: input('stop') }],
      ],
    },
  ],
  tabs: tabs('summary', { summary: 'Summary', tasks: 'Tasks' }, { tasks: 'warn' }),
  blocks: [
    tiles(
      'figures',
      { label: 'CPU', value: '50%', chart: chart('percent', 100) },
      { label: 'Network', value: '4 MiB/s', chart: chart('bytesPerSecond', 5e6) },
      { label: 'Guests', value: '12', detail: [{ coloredText: '4 down', tone: 'fail' }] },
    ),
    columns(
      'facts',
      ...['HA', 'Backups'].map((title) =>
        section(title, title, { kind: 'facts', facts: [{ label: 'State', line: [{ strong: 'Started' }] }] }),
      ),
    ),
    {
      id: 'list',
      kind: 'list',
      caption: 'Clusters',
      isDense: true,
      columns: [
        { title: 'Name', sort: { order: 'ascending', action: input('sort', 'name') } },
        { title: 'Nodes' },
        { title: 'Summary', isWide: true },
        { title: 'CPU', priority: 2 },
        { title: 'Memory', priority: 3, align: 'end' },
      ],
      rows: [row('a', true), row('b', false)],
    },
  ],
});

describe('the page frame and the dashboard blocks', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
    await shown.show(content(), 0);
  });
  after(() => shown.close());
  const lastSent = async () => (await shown.sent()).at(-1);
  const press = async (...keys: string[]) => {
    for (const key of keys) await shown.page.keyboard.press(key);
  };

  it('run a menu entry from the keyboard, but not a disabled one', async () => {
    await shown.page.getByRole('button', { name: 'More' }).focus();
    await press('ArrowDown', 'Enter');
    assert.deepEqual(await lastSent(), { type: 'ready' });
    await press('ArrowDown', 'Enter');
    assert.deepEqual(await lastSent(), { type: 'action', action: input('stop') });
    assert.equal(await shown.page.getByRole('menu').count(), 0);
  });

  it('have the main pages above a breadcrumb', async () => {
    await shown.page.locator('.page-head .breadcrumb').waitFor();
    await shown.page.locator('.page-nav').getByRole('button', { name: 'Backups' }).click();
    assert.deepEqual(await lastSent(), { type: 'action', action: input('Backups') });
  });

  it('select a tab from the keyboard', async () => {
    await shown.page.getByRole('tab', { selected: true }).focus();
    await press('ArrowRight', 'Enter');
    assert.deepEqual(await lastSent(), { type: 'action', action: input('tab', 'tasks') });
  });

  it('focus the filter on a slash, and keep the typed text when an older update arrives', async () => {
    await press('/', 'a', 'b');
    await shown.show(content('a'), 0);
    assert.equal(await shown.page.getByRole('searchbox').inputValue(), 'ab');
    assert.deepEqual(await lastSent(), { type: 'action', action: input('filter', 'ab') });
  });

  it('request the details of a collapsed row', async () => {
    await shown.page.locator('tbody').getByRole('button', { expanded: false }).click();
    assert.deepEqual(await lastSent(), { type: 'action', action: input('expand', 'b') });
  });

  it('show a banner that has a badge only as that badge', async () => {
    const banner = {
      ...verdictBanner('demo', { tone: 'neutral', icon: 'beaker' }, 'Simulated.'),
      badge: 'Demo',
    };
    await shown.show({ ...content(), banners: [banner] }, 0);
    assert.equal(await shown.page.locator('.banner').count(), 0);
    assert.equal(await shown.page.getByTitle('Simulated.').innerText(), 'Demo');
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`fit and are accessible in the ${theme} theme`, async () => {
      await assertLayoutAndAccessibility(shown, 'frame', theme);
      assert.deepEqual(shown.errors, []);
    });
});
