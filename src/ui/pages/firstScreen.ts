import type { Block, ListBlock } from '../../contract/page.ts';
import type { ContentBlock } from './pageController.ts';

/** Trims a page to its first screen, so that it can be painted before the rest is sent. */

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
