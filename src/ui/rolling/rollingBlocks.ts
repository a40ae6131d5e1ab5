import type { Block, Line, ListBlock, ListColumn, PageBlock, Span } from '../../contract/pages/page.ts';
import type { PlannedGuest, RollingMessage } from '../../contract/rolling/rollingPreview.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { downtimeLabels, guestActionText, messageText } from '../../domain/text/rollingLabels.ts';
import { linkTo, text } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Page blocks shared by the preview and progress pages of a rolling update. */

/** The name of the input that expands or collapses a node's row. */
export const expandInput = 'expand';

/** The cluster that a page shows. `clusterId` is `undefined` while the cluster is not loaded. */
export interface PageScope {
  readonly model: FleetModel;
  readonly clusterId: string | undefined;
  /** The nodes whose rows the user has expanded (`true`) or collapsed. */
  readonly expanded: ReadonlyMap<string, boolean>;
}

/** Links to a node or guest if it has a page. */
export function recordLink(scope: PageScope, record: string | number, label: string): Span {
  const id = recordIdOf(scope, record);
  return id === undefined ? label : linkTo(id, label);
}

function recordIdOf({ model, clusterId }: PageScope, record: string | number): string | undefined {
  if (clusterId === undefined) return undefined;
  const id = typeof record === 'string' ? model.nodeId(clusterId, record) : model.guestId(clusterId, record);
  return model.record(id) && id;
}

/** Returns the expander of a node's row. Its input value is `+node` to expand the row, or `-node` to collapse it. */
export function nodeExpander(
  scope: PageScope,
  node: string,
  isExpandedByDefault: boolean,
  details: () => readonly Block[],
) {
  const isExpanded = scope.expanded.get(node) ?? isExpandedByDefault;
  const action = { kind: 'input', name: expandInput, value: `${isExpanded ? '-' : '+'}${node}` } as const;
  return { subject: node, action, details: isExpanded ? details() : null };
}

/** Returns one line per blocker or warning. */
export function messageLines(kind: 'problem' | 'warning', list: readonly RollingMessage[]): PageBlock[] {
  const icon: Span =
    kind === 'problem'
      ? { icon: 'error', tone: 'fail', label: messages.problem() }
      : { icon: 'warning', tone: 'warn', label: messages.warning() };
  return list.map((message, index) => ({
    id: `${kind}.${index}`,
    ...text([icon, ' ', messageText(message)]),
  }));
}

/** Returns a table of guests with their action and downtime. `extraColumn` is omitted if all of its cells are empty. */
export function guestList<Guest extends PlannedGuest>(
  scope: PageScope,
  caption: string,
  guests: readonly Guest[],
  extraColumn: { readonly column: ListColumn; readonly cell: (guest: Guest) => Line },
): ListBlock {
  const hasExtraColumn = guests.some((guest) => extraColumn.cell(guest) !== '');
  return {
    kind: 'list',
    caption,
    isDense: true,
    columns: [
      { title: commonMessages.guest() },
      { title: messages.action() },
      { title: messages.downtime(), isTitleRequired: true },
      ...(hasExtraColumn ? [{ ...extraColumn.column, isWrapped: true }] : []),
    ],
    rows: guests.map((guest) => ({
      cells: [
        guestNameLine(guest, recordIdOf(scope, guest.vmid)),
        guestActionText(guest),
        guest.downtime === 'none'
          ? [{ muted: downtimeLabels.none() }]
          : [{ coloredText: downtimeLabels[guest.downtime](), tone: 'warn' }],
        ...(hasExtraColumn ? [extraColumn.cell(guest)] : []),
      ],
    })),
  };
}
