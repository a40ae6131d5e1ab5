import type { HostToPageMessage, PageBlock, TableChange, UnchangedBlock } from '../../contract/page.ts';
import { firstScreen } from './firstScreen.ts';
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
