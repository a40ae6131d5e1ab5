import type { Block, ListBlock, PageBlock, TableChange } from '../../contract/pages/page.ts';
import type { HostToPageMessage, UnchangedBlock } from '../../contract/pages/pageProtocol.ts';
import type { ContentBlock, PageContent } from './pageController.ts';

type BlockChange = HostToPageMessage['blocks'][number];

/** Tracks what a page's webview has received and computes incremental updates. */
export class PageDiffer {
  #head = '';
  /** The JSON of each block by id; for a live table, its content key instead. */
  #blocks = new Map<string, string>();

  /** Makes the next update a full one. A webview loses its content while it is hidden. */
  reset(): void {
    this.#head = '';
    this.#blocks.clear();
  }

  /** Returns the update that makes the webview show this content, or `null` if it already does. */
  computeUpdate(
    pageKey: string,
    { blocks: allBlocks, ...head }: PageContent,
    nowMs: number,
  ): HostToPageMessage | null {
    const firstBlocks = this.#head === '' ? firstScreen(allBlocks) : null;
    const blocks = firstBlocks ?? allBlocks;
    const headJson = JSON.stringify([pageKey, head]);
    const isHeadUnchanged = headJson === this.#head;
    const previous = this.#blocks;
    this.#head = headJson;
    this.#blocks = new Map();
    const changes = blocks.map((block) => this.#changeOf(block, previous.get(block.id)));
    const isOrderUnchanged = [...previous.keys()].join('\n') === [...this.#blocks.keys()].join('\n');
    if (isHeadUnchanged && isOrderUnchanged && changes.every(({ kind }) => kind === 'same')) return null;
    return {
      type: 'show',
      nowMs,
      pageKey,
      head: isHeadUnchanged ? null : head,
      blocks: changes,
      hasMore:
        firstBlocks !== null || blocks.some((block) => block.kind === 'liveTable' && block.source.hasMore()),
    };
  }

  #changeOf(block: ContentBlock, previousValue: string | undefined): BlockChange {
    const { id } = block;
    const unchanged: UnchangedBlock = { kind: 'same', id };
    if (block.kind !== 'liveTable') {
      const text = JSON.stringify(block);
      this.#blocks.set(id, text);
      return text === previousValue ? unchanged : (block satisfies PageBlock);
    }
    const { source, contentKey } = block;
    this.#blocks.set(id, contentKey);
    if (contentKey !== previousValue) return { kind: 'table', id, table: source.fullTable() };
    const patch = source.patch();
    return patch === null ? unchanged : ({ kind: 'tableChange', id, patch } satisfies TableChange);
  }
}

/** The number of one-line rows that fill a laptop's window. */
export const firstScreenRows = 20;

function isLongList(block: Block | ContentBlock): block is ListBlock {
  return block.kind === 'list' && block.isDense === true && block.rows.length > firstScreenRows;
}

function truncateBlock<Kind extends Block | ContentBlock>(block: Kind): Kind {
  if (isLongList(block)) return { ...block, rows: block.rows.slice(0, firstScreenRows) };
  return block.kind === 'section' ? { ...block, blocks: block.blocks.map(truncateBlock) } : block;
}

/**
 * Returns the blocks up to the first rows of the first long list, so that they can be painted before the rest is laid
 * out. Returns `null` if the page has no long list.
 */
export function firstScreen(blocks: readonly ContentBlock[]): ContentBlock[] | null {
  const index = blocks.findIndex((block) =>
    block.kind === 'section' ? block.blocks.some(isLongList) : isLongList(block),
  );
  return index < 0 ? null : blocks.slice(0, index + 1).map(truncateBlock);
}
