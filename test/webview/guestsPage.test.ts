import assert from 'node:assert/strict';
import type { GuestCoverage } from '../../src/contract/model/storage/backupCoverage.ts';
import type { PageAction } from '../../src/contract/pages/pageElements.ts';
import type { PageToHostMessage } from '../../src/contract/pages/pageProtocol.ts';
import { openGuestsPage } from '../../src/ui/guestTable/guestsPage.ts';
import { guestTableMessages as messages } from '../../src/ui/guestTable/guestTableMessages.ts';
import { buildGuest, buildOfflineNode, builtAtMs, joinFleets } from '../support/fleetBuilders.ts';
import {
  buildBackupStorage,
  buildGuestFleet,
  buildSnapshotEntry,
  neverBackedUp,
  serveGuestDetails,
} from '../support/guestFleet.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { assertLayoutAndAccessibility, editorWidthPx } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const markup = '<img src=x onerror="window.injected=1">';
const coverage: Record<number, Partial<GuestCoverage>> = {
  101: neverBackedUp,
  102: { snapshots: [buildSnapshotEntry('pre-upgrade', 94)] },
  104: { state: 'failed', reason: 'job errors', snapshots: [buildSnapshotEntry('daily', 3)] },
  106: {
    state: 'notRun',
    lastSuccessMs: null,
    storages: [buildBackupStorage('notVisible')],
    snapshots: null,
  },
  107: { ...neverBackedUp, storages: [buildBackupStorage('notVisible')] },
};

describe('the Guests page', () => {
  const fixture = openModel({ c: joinFleets(buildGuestFleet('lab', 12), buildGuestFleet('prod', 288)) });
  const { model, clock } = fixture;
  const controller = openGuestsPage('', { model, clock, run: async () => {}, copy: async () => {} });
  const actions: PageAction[] = [];
  let shown: PageHarness;

  /** Passes the page's inputs to the controller and its content back, until the page sends nothing more. */
  async function exchange(): Promise<void> {
    for (let isFirst = true; ; isFirst = false) {
      const sent = (await shown.page.evaluate(
        'new Promise((resolve) => requestAnimationFrame(() => resolve(sentMessages.splice(0))))',
      )) as PageToHostMessage[];
      if (sent.length === 0 && !isFirst) return;
      for (const message of sent)
        if (message.type === 'action' && message.action.kind === 'input')
          await controller.handle(message.action);
        else if (message.type === 'action') actions.push(message.action);
      await shown.show(controller.build(clock.now()), clock.now());
    }
  }
  async function press(...keys: string[]): Promise<void> {
    for (const key of keys) await shown.page.keyboard.press(key);
    await exchange();
  }
  const selected = () =>
    shown.page.evaluate(
      '[...document.querySelectorAll("tr[aria-selected=true]")].map((row) => Number(row.dataset.index))',
    );

  before(async () => {
    const connection = onlyConnection(fixture);
    serveGuestDetails(connection, (vmid) => coverage[vmid]);
    connection.change({
      nodes: [buildOfflineNode('pve4', builtAtMs, { cluster: 'lab' })],
      guests: [
        buildGuest(105, {
          cluster: 'lab',
          haManaged: 'notManaged',
          name: `データベース-${markup}`.repeat(3),
          tags: [markup, 'größe'],
        }),
      ],
    });
    controller.setVisible?.(true);
    controller.build(clock.now());
    await clock.advance(1_000);
    shown = await openPage(1090);
    await exchange();
  });
  after(async () => {
    controller.dispose();
    await shown.close();
  });
  beforeEach(async () => {
    controller.navigateTo?.('');
    await controller.handle({ kind: 'input', name: 'guests.selectAll', value: 'false' });
    await exchange();
  });

  it('shows the tooltip of the cell under the pointer, also after its row has changed', async () => {
    const cell = shown.page.locator('tbody th').first();
    await cell.hover();
    assert.match((await cell.getAttribute('title')) ?? '', /\b103\b/);
    await controller.handle({ kind: 'input', name: 'guests.filter', value: 'cluster:prod :250' });
    await exchange();
    assert.match((await cell.getAttribute('title')) ?? '', /\b250\b/);
    await shown.page.mouse.move(0, 0);
    await exchange();
  });

  it('keeps the end of a long node name in view', async () => {
    const overflow = await shown.page.evaluate(`(() => {
      const cell = document.querySelector('tbody tr[data-id]').cells[3];
      const link = cell.querySelector('a').cloneNode();
      link.textContent = 'hypervisor-frankfurt-rack-07';
      cell.append(link);
      const [inner, outer] = [link, cell].map((element) => element.getBoundingClientRect());
      link.remove();
      return { start: inner.left < outer.left, end: inner.right > outer.right };
    })()`);
    assert.deepEqual(overflow, { start: true, end: false });
  });

  it('selects rows from the keyboard and runs an operation on them', async () => {
    // The default order would start with the guests that are down.
    await controller.handle({ kind: 'input', name: 'guests.sort', value: 'cluster' });
    await exchange();
    await shown.page.getByRole('grid').focus();
    await press(
      'Home',
      'Space',
      'ArrowDown',
      'ArrowDown',
      'ArrowDown',
      'ArrowDown',
      'Shift+ArrowDown',
      'Shift+ArrowDown',
      'Shift+ArrowUp',
    );
    assert.deepEqual(await selected(), [0, 4, 5]);
    await shown.page.locator('.toolbar vscode-button').nth(1).click();
    await exchange();
    assert.deepEqual(actions.at(-1), {
      kind: 'operate',
      operation: 'shutdown',
      ids: [100, 104, 105].map((vmid) => `guest:c.lab/${vmid}`),
    });
    await shown.page.getByRole('grid').focus();
    await press('Control+a');
    assert.equal(await shown.page.locator('thead input').isChecked(), true);
    await press('Escape');
    assert.deepEqual(await selected(), []);
  });

  it('selects rows with the pointer', async () => {
    await shown.page.locator('tbody input').nth(1).click();
    await shown.page
      .locator('tbody input')
      .nth(3)
      .click({ modifiers: ['Shift'] });
    await exchange();
    assert.deepEqual(await selected(), [1, 2, 3]);
    assert.equal(await shown.page.locator('tbody input:checked').count(), 3);
  });

  it('requests the last rows on End, and opens the last guest', async () => {
    await shown.page.getByRole('grid').focus();
    await press('End');
    await press('Enter');
    assert.deepEqual(actions.at(-1), { kind: 'open', id: 'guest:c.prod/387' });
    assert.ok((await shown.page.locator('tr[data-id]').count()) < 100);
    const box = await shown.page.locator('tr.current').boundingBox();
    assert.ok(box !== null && box.y > 0 && box.y + box.height <= 800);
  });

  it('fills the viewport with rows before and after scrolling', async () => {
    const isFilled = `document.querySelector('.grid-scroller').getBoundingClientRect().bottom <=
      [...document.querySelectorAll('tr[data-id]')].at(-1).getBoundingClientRect().bottom`;
    await controller.handle({ kind: 'input', name: 'guests.filter', value: 'prod' });
    await exchange();
    assert.equal(await shown.page.evaluate(isFilled), true);
    await shown.page.evaluate(`new Promise((resolve) => {
      const scroller = document.querySelector('.grid-scroller');
      scroller.addEventListener('scroll', () => resolve(), { once: true });
      scroller.scrollTop = 130;
    })`);
    assert.equal(await shown.page.evaluate(isFilled), true);
  });

  it('hides the table while nothing matches, and shows only the new matches afterward', async () => {
    const filter = async (value: string): Promise<void> => {
      await controller.handle({ kind: 'input', name: 'guests.filter', value });
      await exchange();
    };
    const visibleIds = () =>
      shown.page.evaluate(
        '[...document.querySelectorAll("tr[data-id]")].filter((row) => row.checkVisibility()).map((row) => row.dataset.id)',
      );
    await filter('tag:none');
    assert.deepEqual(await visibleIds(), []);
    await shown.page.getByText(messages.noMatches()).waitFor();
    await shown.page.evaluate('document.querySelector("table").focus()');
    assert.equal(await shown.page.evaluate('document.activeElement.matches("table")'), false);
    await assertLayoutAndAccessibility(shown, 'guests-without-matches', 'dark');
    await filter('prod :387');
    assert.deepEqual(await visibleIds(), ['guest:c.prod/387']);
  });

  it('combines a preset with the filter', async () => {
    const name = messages.presetMinimumCount({ label: messages.presetNoBackup(), count: 2 });
    await shown.page.getByRole('button', { name, exact: true }).click();
    await press('/', 'l', 'a', 'b');
    assert.deepEqual(
      await shown.page.evaluate('[...document.querySelectorAll("tr[data-id]")].map((row) => row.dataset.id)'),
      ['guest:c.lab/101'],
    );
    await shown.page.getByRole('searchbox').blur();
  });

  it('hides Tags before Last backup, unless the rows are sorted by their tags', async () => {
    await shown.page.setViewportSize({ width: editorWidthPx, height: 800 });
    const isShown = (id: string) => shown.page.locator(`[data-column=${id}]`).first().isVisible();
    assert.deepEqual([await isShown('backup'), await isShown('tags')], [true, false]);
    await controller.handle({ kind: 'input', name: 'guests.sort', value: 'tags' });
    await exchange();
    assert.deepEqual([await isShown('backup'), await isShown('tags')], [true, true]);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`fits, is accessible and shows names as text in the ${theme} theme`, async () => {
      await controller.handle({ kind: 'input', name: 'guests.selectRange', value: '1,3' });
      await exchange();
      await assertLayoutAndAccessibility(shown, 'guests', theme);
      assert.equal(await shown.page.locator('img').count(), 0);
      assert.deepEqual(shown.errors, []);
    });
});
