import assert from 'node:assert/strict';
import type { TableRow } from '../../../../src/contract/pages/pageElements.ts';
import { lines, section, text } from '../../../../src/ui/pages/blocks.ts';
import type { PageContent } from '../../../../src/ui/pages/pageController.ts';
import { PageDiffer } from '../../../../src/ui/pages/pageDiffer.ts';
import { DiffedTable } from '../../../../src/ui/table/diffedTable.ts';

const content = (fields: Partial<PageContent> = {}): PageContent => ({
  tab: 'Page',
  title: 'Page',
  subtitle: 'prod',
  state: 'live',
  buttons: [],
  banners: [],
  summary: '',
  blocks: [{ id: 'first', ...text('one') }, section('second', 'Two', lines(['a', 'b']))],
  ...fields,
});

describe('page updates', () => {
  it('send the full page first, then only changes', () => {
    const changes = new PageDiffer();
    const whole = changes.computeUpdate('a', content(), 1);
    assert.equal(whole?.head?.title, 'Page');
    assert.deepEqual(
      whole?.blocks.map(({ kind }) => kind),
      ['text', 'section'],
    );
    assert.equal(changes.computeUpdate('a', content(), 2), null);
    const [first, second] = content().blocks;
    assert.ok(first && second);
    assert.deepEqual(
      changes.computeUpdate('a', content({ blocks: [{ ...first, ...text('uno') }, second] }), 3),
      {
        type: 'show',
        nowMs: 3,
        pageKey: 'a',
        head: null,
        hasMore: false,
        blocks: [
          { id: 'first', ...text('uno') },
          { kind: 'same', id: 'second' },
        ],
      },
    );
  });

  it('list the blocks in their new order after one is removed or moved', () => {
    const changes = new PageDiffer();
    const [first, second] = content().blocks;
    assert.ok(first && second);
    changes.computeUpdate('a', content(), 1);
    const ids = (blocks: PageContent['blocks']) => changes.computeUpdate('a', content({ blocks }), 2)?.blocks;
    assert.deepEqual(ids([second, first]), [
      { kind: 'same', id: 'second' },
      { kind: 'same', id: 'first' },
    ]);
    assert.deepEqual(ids([first]), [{ kind: 'same', id: 'first' }]);
  });

  it('send the full page again after a reset', () => {
    const changes = new PageDiffer();
    changes.computeUpdate('a', content(), 1);
    changes.reset();
    assert.equal(
      changes.computeUpdate('a', content(), 2)?.blocks.filter(({ kind }) => kind === 'same').length,
      0,
    );
  });

  it("include the header when the page's subject changes", () => {
    const changes = new PageDiffer();
    changes.computeUpdate('a', content(), 1);
    assert.equal(changes.computeUpdate('b', content(), 2)?.pageKey, 'b');
  });

  it('send a live table once, then patches, and in full again when its subject changes', () => {
    const row = (id: string, text: string): TableRow => ({
      id,
      tone: 'neutral',
      hasProblem: false,
      groups: {},
      cells: { name: { text } },
      searchText: text,
    });
    let rows = [row('a', 'one'), row('b', 'two')];
    const frame = { id: 't', title: 'T', columns: [], emptyText: '', notice: null, groupings: [] };
    const source = new DiffedTable(() => ({ ...frame, rows }));
    const changes = new PageDiffer();
    const next = (contentKey: string) =>
      changes.computeUpdate('a', content({ blocks: [{ kind: 'liveTable', id: 't', contentKey, source }] }), 1)
        ?.blocks[0];
    const first = next('x');
    assert.equal(first?.kind === 'table' && first.table.rows.length, 2);
    assert.equal(next('x'), undefined);
    rows = [row('b', 'zwei'), row('c', 'three')];
    const change = next('x');
    assert.ok(change?.kind === 'tableChange');
    assert.deepEqual(change.patch.removed, ['a']);
    assert.deepEqual(
      change.patch.upserted.map(({ id }) => id),
      ['b', 'c'],
    );
    assert.equal(next('y')?.kind, 'table');
  });
});
