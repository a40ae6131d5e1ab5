import { matchesWords } from '../../base/matchesWords.ts';
import type { ListRow, PageBlock } from '../../contract/pages/page.ts';
import { text } from '../pages/blocks.ts';
import { silenceUiMessages } from '../silences/silenceUiMessages.ts';
import type { SuppressionRow } from '../silences/suppressionRows.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/** Builds the Silences tab, which lists acknowledgments, silences and "intentionally off" marks. */
export function silenceBlocks(all: readonly SuppressionRow[], filterText: string): PageBlock[] {
  const rows = all.filter(({ label, description, detail }) =>
    matchesWords(filterText, () => [label, description, detail]),
  );
  const empty = all.length === 0 ? silenceUiMessages.noEntries() : messages.noSilenceMatch();
  return [
    { id: 'explanation', ...text([{ muted: messages.silencesExplanation() }]) },
    rows.length === 0
      ? { id: 'empty', ...text(empty) }
      : {
          id: 'silences',
          kind: 'list',
          caption: messages.silencesTab({ count: rows.length }),
          columns: [
            { title: messages.appliesTo() },
            { title: commonMessages.type() },
            { title: messages.details() },
            { title: '', align: 'end' },
          ],
          rows: rows.map(silenceRow),
        },
  ];
}

function silenceRow({ id, label, description, detail, target }: SuppressionRow): ListRow {
  const isConfigured = target.type === 'mark' && target.item.by === null;
  const action = { kind: 'input', name: 'remove', value: id } as const;
  return {
    id,
    cells: [
      label,
      description,
      detail,
      isConfigured ? '' : [{ link: messages.remove(), accessibleLabel: label, action }],
    ],
  };
}
