import assert from 'node:assert/strict';
import { backupHealthMessages } from '../../../src/domain/backups/backupHealthMessages.ts';
import { dataLossMessages } from '../../../src/domain/backups/dataLossMessages.ts';
import { formatDate } from '../../../src/ui/backups/reportFormats.ts';
import { dataLossPageMessages } from '../../../src/ui/dataLoss/dataLossPageMessages.ts';
import type { PageContent } from '../../../src/ui/pages/pageController.ts';
import { showBackupsPage, showDataLossPage } from '../../support/backupPageHarness.ts';
import { builtAtMs } from '../../support/fleetBuilders.ts';

function rowsOf({ blocks }: PageContent): string[] {
  const rows = blocks.flatMap((block) => (block.kind === 'list' ? block.rows : []));
  return rows.map(({ id = '', tone }) => `${id.slice(-3)} ${tone ?? ''}`.trim());
}

describe('the Backups page', () => {
  it('lists the worst guests first, and marks their rows', async () => {
    const { content } = await showBackupsPage();
    assert.deepEqual(rowsOf(content()), ['103 fail', '104 warn', '102', '101 warn', '100']);
    for (const part of [
      backupHealthMessages.backedUpCount({ count: 2, total: 5 }),
      backupHealthMessages.awaitingFirstCount({ count: 1 }),
      backupHealthMessages.excludedCount({ count: 1 }),
    ])
      assert.ok(content().summary.includes(part), part);
  });

  it('links each total to its rows, and counts a guest that awaits its first backup separately', async () => {
    const { content, input } = await showBackupsPage();
    const tiles = content().blocks.flatMap((block) => (block.kind === 'tiles' ? block.tiles : []));
    const counts: Record<string, [shown: number, listed: number]> = {};
    for (const { label, value } of tiles) {
      const [span] = value;
      assert.ok(typeof span === 'object' && 'coloredText' in span && span.action?.kind === 'input', label);
      await input(span.action.name, span.action.value);
      counts[label] = [Number.parseInt(span.coloredText, 10), rowsOf(content()).length];
    }
    assert.deepEqual(counts[backupHealthMessages.missing()], [1, 1]);
    for (const [shown, listed] of Object.values(counts)) assert.equal(listed, shown);
  });

  it('filters by the state of a copy', async () => {
    const { content, input } = await showBackupsPage();
    await input('filter', backupHealthMessages.behind());
    assert.deepEqual(rowsOf(content()), ['104 warn']);
  });

  it('shows no guest as backed up while its server fails', async () => {
    const { content, clock, server } = await showBackupsPage();
    server.isDown = true;
    await clock.advance(40_000);
    assert.ok(content().summary.includes(backupHealthMessages.backedUpCount({ count: 0, total: 5 })));
  });

  it('exports all guests despite a filter, with names as text', async () => {
    const { files, input } = await showBackupsPage();
    await input('filter', '104');
    await input('csv');
    await input('html');
    const [csv = '', html = ''] = files.values();
    assert.equal(csv.trim().split('\r\n').length, 6);
    assert.ok(csv.includes(`"'=1+1 <b>x</b>"`));
    assert.ok(html.includes(formatDate(builtAtMs)) && html.includes('guest-103') && !html.includes('<b>'));
  });
});

describe('the What If page for lost data', () => {
  it('leads with the guests that cannot be restored', async () => {
    const { content } = await showDataLossPage();
    assert.ok(content().summary.startsWith(dataLossMessages.lostHeadline({ count: 2 })));
  });

  it('exports the guests in start order, with names as text and the command for their storage', async () => {
    const { files, input } = await showDataLossPage();
    await input('csv');
    await input('html');
    const [csv = '', html = ''] = files.values();
    assert.match(
      csv.split('\r\n')[1] ?? '',
      /^"prod",110,.*"backup\/vm\/110\/[^"]+".*vmbr1, VLAN 20.*"infra","started".*"order=1","usb0"/,
    );
    assert.ok(csv.includes(`"'=1+1 <b>x</b>"`) && !html.includes('<b>'));
    assert.ok(html.includes('pvesm add pbs old-pbs --server 10.0.0.9 --datastore &#39;a; b&#39;'));
  });

  it('withdraws its prediction while its server fails', async () => {
    const { content, clock, server } = await showDataLossPage();
    server.isDown = true;
    await clock.advance(40_000);
    assert.equal(content().summary, dataLossPageMessages.failed());
  });
});
