import type { CommandId } from '../../contract/commandIds.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';

/** A fully formatted row of a list view, such as Approvals, Activity or NetBox. */
export interface ListRow {
  readonly id: string;
  readonly label: string;
  readonly description: string;
  /** The description before it was shortened to fit a side bar. */
  readonly fullDescription?: string;
  /** `null` for a row without an icon. */
  readonly state: StateView | null;
  readonly accessibleLabel: string;
  /** Plain text. */
  readonly tooltip: string;
  readonly contextValue: string;
  readonly children: readonly ListRow[];
  /** Whether a row with children is initially expanded. */
  readonly isExpanded: boolean;
  readonly open: { readonly command: CommandId; readonly argument: unknown } | null;
  /** The Proxmox task whose log can be opened from the row. */
  readonly task?: TaskReference | null;
}

/** Creates a row that shows a message and has no actions. */
export function messageRow(
  id: string,
  label: string,
  state: StateView | null = null,
  description = '',
): ListRow {
  return {
    id,
    label,
    description,
    state,
    accessibleLabel: [label, description, state?.label]
      .filter((part) => part !== undefined && part !== '')
      .join(', '),
    tooltip: state?.explanation ?? label,
    contextValue: 'message',
    children: [],
    isExpanded: false,
    open: null,
  };
}
