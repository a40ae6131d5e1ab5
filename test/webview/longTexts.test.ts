import assert from 'node:assert/strict';
import type { Block } from '../../src/contract/pages/page.ts';
import { lastKnownState, notReportedState } from '../../src/domain/states/states.ts';
import { openPage, type PageHarness } from './support/pageHarness.ts';

const longName = 'proxmox_backup_server_offsite_amsterdam_longterm_retention';
const sign = { symbol: '~', label: 'Update', tone: 'busy' } as const;

describe('long texts in a page that is 600 px wide', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage(600);
  });
  after(() => shown.close());

  const cases: readonly (readonly [name: string, selector: string, block: Block])[] = [
    ['the label of a fact', 'dt', { kind: 'facts', facts: [{ label: longName, value: 'OK' }] }],
    [
      'the summary of a change',
      '.change .summary',
      {
        kind: 'changes',
        caption: 'Changes',
        changes: [
          { sign, subject: 'VM 101', summary: `add tag ${longName}, `.repeat(3), end: '', notes: [] },
        ],
      },
    ],
    [
      'a state in a dense table',
      'td:has(.state)',
      {
        kind: 'list',
        caption: 'Pools',
        isDense: true,
        columns: [{ title: 'Pool' }, { title: 'Health' }, { title: 'Storage', isWide: true }],
        rows: [{ cells: ['rpool', [{ state: lastKnownState(notReportedState()) }], longName] }],
      },
    ],
  ];

  for (const [name, selector, block] of cases)
    it(`do not overflow ${name}`, async () => {
      const head = { tab: name, title: name, subtitle: '', state: '', summary: '', buttons: [], banners: [] };
      await shown.show({ ...head, blocks: [{ ...block, id: 'block' }] }, 0);
      const overflowPx = await shown.page
        .locator(selector)
        .evaluate((cell) => cell.scrollWidth - cell.clientWidth);
      assert.equal(overflowPx, 0);
    });
});
