import { formatTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { Block, ListRow } from '../../contract/page.ts';
import { accessButton } from '../access/accessButton.ts';
import { buttons, pageButton } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { listContent, mutedText, type NodeContext, partNotices } from './nodeContext.ts';
import { nodeLogMessages as messages } from './nodeTabMessages.ts';

/** Builds the System Log tab of the node page. */

/** The filter searches all loaded lines, but only this many are drawn. */
const maxRows = 300;

/** The names of the tab's inputs. */
export const logInputs = { filter: 'logFilter', copy: 'copyLog', refresh: 'refreshLog' } as const;

/** Returns the lines that contain every word of the filter, ignoring case. */
export function matchingLines(lines: readonly string[], filter: string): string[] {
  const words = filter.toLowerCase().split(/\s+/);
  return lines.filter((line) => words.every((word) => line.toLowerCase().includes(word)));
}

/** Builds the System Log tab. */
export function logBlocks({ partResult, entry }: NodeContext, filter: string): Block[] {
  const log = partResult('log');
  if (log.lacksPrivilege)
    return [
      ...partNotices(log),
      buttons(accessButton(entry.id, 'logs'), pageButton(logInputs.refresh, commonMessages.refresh())),
    ];
  return listContent(log, messages.empty(), (lines) => {
    const visibleLines = matchingLines(lines, filter).slice(-maxRows).reverse();
    const total = lines.length;
    const controls: Block = {
      ...buttons(
        pageButton(logInputs.refresh, commonMessages.refresh()),
        pageButton(logInputs.copy, messages.copy()),
      ),
      filter: { name: logInputs.filter, label: messages.filter(), value: filter },
    };
    if (visibleLines.length === 0) return [controls, mutedText(messages.noMatches({ total }))];
    return [
      controls,
      mutedText(messages.scope({ count: visibleLines.length, total, time: formatTime(log.readAtMs ?? 0) })),
      {
        kind: 'list',
        caption: messages.log(),
        isDense: true,
        columns: [
          { title: messages.time() },
          { title: messages.source() },
          { title: messages.message(), isWrapped: true },
        ],
        rows: visibleLines.map(toRow),
      },
    ];
  });
}

/** Splits a line such as `Nov 20 12:03:14 pve1 pvedaemon[812]: …`. Any other line is shown as a message. */
function toRow(line: string): ListRow {
  const [, time = '–', source = '', message = line] =
    /^(\w{3} [ \d]\d \d\d:\d\d:\d\d) \S+ (\S+): (.*)$/.exec(line) ?? [];
  return { cells: [time, plainText(source, 60), plainText(message, 1_000)] };
}
