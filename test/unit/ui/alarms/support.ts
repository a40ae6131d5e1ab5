import assert from 'node:assert/strict';
import type { Block, Line, ListBlock, Span } from '../../../../src/contract/pages/page.ts';
import type { PageAction } from '../../../../src/contract/pages/pageElements.ts';
import type { ContentBlock, PageController, PageServices } from '../../../../src/ui/pages/pageController.ts';
import { lineText, pageText } from '../../../../src/ui/pages/pageText.ts';
import type { ModelFixture } from '../support.ts';

/** Helpers for tests of pages that consist of lists. */

function flatten(blocks: readonly (Block | ContentBlock)[]): (Block | ContentBlock)[] {
  return blocks.flatMap((block) => (block.kind === 'section' ? flatten(block.blocks) : block));
}

/** Returns the actions of the links in a line. */
export function actionsIn(line: Line | undefined): PageAction[] {
  const spans: readonly Span[] = typeof line === 'object' ? line : [];
  return spans.flatMap((span) => (typeof span === 'object' && 'action' in span ? (span.action ?? []) : []));
}

/** Opens a page that consists of lists, and records the commands that it runs. */
export function openListPage(
  open: (pageKey: string, services: PageServices) => PageController,
  { model, clock }: ModelFixture,
  pageKey = '',
) {
  const commands: unknown[][] = [];
  const run = async (...call: unknown[]): Promise<void> => void commands.push(call);
  const page = open(pageKey, { model, clock, run, copy: async () => undefined });
  page.setVisible?.(true);
  const content = () => page.build(clock.now());
  const lists = (): ListBlock[] => flatten(content().blocks).filter((block) => block.kind === 'list');
  return {
    page,
    commands,
    content,
    lists,
    text: (): string => pageText(content()),
    input: async (name: string, value = ''): Promise<void> => page.handle({ kind: 'input', name, value }),
    /** Sends the input of one of the page's own controls. */
    async click(action: PageAction | undefined): Promise<void> {
      assert.ok(action?.kind === 'input');
      await page.handle(action);
    },
    /** Returns the texts of the column with this title, or none if no list has it. */
    column(title: string, list = lists().findLast(({ columns }) => columns.some((c) => c.title === title))) {
      const index = list?.columns.findIndex((column) => column.title === title) ?? 0;
      return list?.rows.map(({ cells }) => lineText(cells[index] ?? '')) ?? [];
    },
  };
}
