import type { Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { BadgeLetter } from '../text/rowFormatting.ts';
import type { ClusterOrder } from './clusterOrder.ts';
import type { GuestGrouping } from './guestGrouping.ts';

/**
 * The public types of the Clusters tree.
 *
 * Parent rows in the tree show no fast-changing values, because a refresh invalidates the open menu of a child.
 */

/** A formatted row. The label identifies the object, and the description shows its state. */
export interface TreeRow {
  /** The kind, then `<connection>.<cluster>`: `node:demo.prod/pve1`. Does not change with the state. */
  readonly id: string;
  readonly label: string;
  /** Replaces the label in a narrow view, where the label would hide a problem. */
  readonly shortLabel?: string;
  /** Shortened to fit the default width of the side bar. */
  readonly description: string;
  /** The description before it was shortened. */
  readonly fullDescription: string;
  /** The codicon id, or `null` for no icon. */
  readonly icon: string | null;
  readonly tone: Tone;
  readonly badgeLetter: BadgeLetter | null;
  /** For a cluster: the number of alarms, which its badge shows. */
  readonly alarmCount?: number;
  /**
   * The kind followed by tags for menu conditions: `node+lost`, `ha+error`, `guest+managed`. `!start` marks an
   * operation that does not apply, and `!disabled_start` one that is currently disabled.
   */
  readonly contextValue: string;
  readonly collapsible: 'none' | 'collapsed' | 'expanded';
  /** The label for screen readers: name, kind, state, cluster and staleness. */
  readonly accessibleLabel: string;
  /** The target of Enter and click, or `null` if they only select the row. */
  readonly open: RowTarget | null;
}

/** The page or command that a row opens. */
export type RowTarget<Command extends string = string> =
  | { readonly kind: 'guest'; readonly guestId: string }
  | { readonly kind: 'command'; readonly command: Command; readonly argument?: string };

/** A row's tooltip as Markdown, with all untrusted text escaped. */
export interface RowTooltip {
  readonly markdown: string;
}

export interface TreeChange {
  /** The rows that changed. `null` means the list of roots. */
  readonly rows: readonly (string | null)[];
}

/** The criteria by which the tree is filtered. */
export interface TreeFilter {
  readonly text: string;
  readonly problemsOnly: boolean;
  readonly haOnly: boolean;
  readonly showTemplates: boolean;
}

/** The Clusters tree, independent of the editor API. All methods except `tooltip` are synchronous. */
export interface FleetTree extends Disposable {
  /** Returns the ids of a row's children, or of the roots for `null`. */
  children(id: string | null): readonly string[];
  /** Returns `undefined` if the row no longer exists. */
  row(id: string): TreeRow | undefined;
  /**
   * Returns the id of the row that shows a record. Unless the grouping is `automatic`, an HA guest and its HA resource
   * share one row, which has the id of the resource.
   */
  rowOf(recordId: string): string;
  parent(id: string): string | null;
  /** Shows a row that is beyond its parent's row limit, so that it can be revealed. Only one such row is shown. */
  pinRow(id: string): void;
  /** Returns a row's tooltip. The tooltip module is imported lazily to keep activation fast. */
  tooltip(id: string): Promise<RowTooltip>;
  /** Fires once per batch of changes, with only the rows whose content or children differ. */
  readonly onDidChange: Event<TreeChange>;
  filter: TreeFilter;
  /** How the guests of each cluster are grouped. Setting it fires a change event for the affected branches. */
  guestGrouping: GuestGrouping;
  clusterOrder: ClusterOrder;
  /** The text next to the view's title; empty to hide it. */
  readonly description: string;
  /** The view's badge: the number of critical alarms, and a tooltip. */
  readonly badge: { readonly count: number; readonly tooltip: string };
}
