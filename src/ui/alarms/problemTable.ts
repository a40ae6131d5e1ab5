import type { Line, ListBlock, ListColumn, ListRow } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { alarmColumns } from './alarmCells.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/** A row about an alarm or another problem. */
export interface ProblemRow extends Pick<ListRow, 'id' | 'tone' | 'expander'> {
  /** Names the problem for screen readers. */
  readonly subject: string;
  readonly severity: Line;
  readonly cluster?: Line;
  readonly summary: Line;
  readonly age?: Line;
  readonly acknowledgment?: Line;
  /** The one action in the row. */
  readonly fix: ActionButton | undefined;
  readonly menu: readonly ActionButton[];
}

const columns = {
  severity: alarmColumns.severity,
  cluster: alarmColumns.cluster,
  summary: alarmColumns.summary,
  acknowledgment: { title: messages.acknowledgment() },
  age: { title: messages.age(), align: 'end', isTitleRequired: true },
} as const satisfies Record<string, ListColumn>;

/** Builds a table of problems. It omits the columns that no row uses. */
export function problemTable(caption: string, rows: readonly ProblemRow[], isHeaderHidden = true): ListBlock {
  const used = (Object.keys(columns) as (keyof typeof columns)[]).filter((id) =>
    rows.some((row) => row[id] !== undefined),
  );
  return {
    kind: 'list',
    caption,
    isDense: true,
    hasPreviews: true,
    isHeaderHidden,
    columns: [...used.map((id) => columns[id]), { title: messages.actions(), align: 'end' }],
    rows: rows.map((row) => {
      const { id, tone, expander, subject, fix = null, menu } = row;
      const actions = { button: fix, menu: { label: messages.moreActions({ subject }), groups: [menu] } };
      return {
        ...(id && { id }),
        ...(tone && { tone }),
        ...(expander && { expander }),
        cells: [...used.map((column) => row[column] ?? ''), [actions]],
      };
    }),
  };
}
