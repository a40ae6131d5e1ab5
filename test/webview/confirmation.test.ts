import assert from 'node:assert/strict';
import type { Finding } from '../../src/contract/operate/finding.ts';
import { pageToHostSchema } from '../../src/contract/pages/pageProtocol.ts';
import { ConfirmationPages } from '../../src/ui/flows/confirmationPages.ts';
import { confirmationBlock, type Review } from '../../src/ui/preview/review.ts';
import { toPreview } from '../../src/ui/preview/toPreview.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

function finding(rank: Finding['rank'], label: string, value: string, more: Partial<Finding> = {}): Finding {
  return { code: value, params: {}, subject: null, rank, label, value, ...more };
}

const review: Review = {
  title: 'Roll Back web-1 (VM 101)?',
  subtitle: 'On lab, to the snapshot before-upgrade',
  preview: toPreview([
    finding('loses_data', 'Data', 'The last 9h of data will be lost', { explanation: hostile }),
    finding('loses_data', 'Disk scsi1', 'Will be deleted'),
    finding('outage', 'Downtime', 'Will be powered off, then started'),
    finding('weakens_protection', 'Shared disks', 'Not checked', { is_unchecked: true }),
    finding('information', 'Last backup', '13h ago on nas', { is_reassuring: true }),
    finding('information', 'Memory', '6 GiB → 4 GiB'),
  ]),
  button: 'Roll Back',
  name: 'web-1',
};

describe('the page of a confirmation', () => {
  let shown: PageHarness;
  beforeEach(async () => {
    shown = await openPage();
    const pages = new ConfirmationPages({ open: async () => undefined, close: () => undefined }, () => 'one');
    void pages.confirm(review, confirmationBlock(review));
    await shown.show(pages.pageOf('confirm:one')?.build(0) ?? assert.fail(), 0);
  });
  afterEach(async () => {
    assert.deepEqual(shown.errors, []);
    await shown.close();
  });

  const inputs = async () =>
    (await shown.sent()).flatMap((message) => {
      const parsed = pageToHostSchema.parse(message);
      return parsed.type === 'action' && parsed.action.kind === 'input'
        ? `${parsed.action.name}=${parsed.action.value}`
        : [];
    });

  it('fits and is accessible in every theme', async () => {
    for (const theme of Object.keys(themes) as ThemeName[])
      await assertLayoutAndAccessibility(shown, 'confirmation', theme);
    assert.equal(await shown.page.locator('img').count(), 0);
  }).timeout(120_000);

  it('confirms only once the name is typed', async () => {
    const { page } = shown;
    await page.keyboard.type('web-');
    await page.keyboard.press('Enter');
    await page.locator('[aria-invalid=true]').waitFor();
    assert.deepEqual(await inputs(), []);
    await page.keyboard.type('1');
    await page.keyboard.press('Enter');
    assert.deepEqual(await inputs(), ['confirm=web-1']);
  });
});
