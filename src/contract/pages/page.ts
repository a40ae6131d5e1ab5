import type { StateView, Tone } from '../stateView.ts';
import type { ConfirmationBlock, PreviewBlock } from './changePreview.ts';
import type { MapBlock } from './clusterMap.ts';
import type { ColumnPriority } from './columnPriority.ts';
import type { CountdownMilestone } from './countdown.ts';
import type { FormLayout } from './form.ts';
import type { GridColumn } from './grid.ts';
import type {
  ActionButton,
  ActionMenu,
  Banner,
  Fact,
  PageAction,
  TableModel,
  TablePatch,
} from './pageElements.ts';

/*
 * The content of a webview page. Every page is built from these blocks, and the host supplies all of the text.
 */

/** A part of a line: plain text or a styled element. */
export type Span =
  | string
  | { readonly strong: string }
  /** De-emphasized text. */
  | { readonly muted: string }
  /** A de-emphasized explanation that is set apart from the text before it. */
  | { readonly aside: string }
  /** Monospaced text. A marked line is the one that matters most. */
  | { readonly code: string; readonly isOwnLine?: boolean; readonly isMarked?: boolean }
  /** An icon, a label and a live elapsed time. */
  | { readonly state: StateView; readonly isOwnLine?: boolean }
  /** A badge in the color of its tone. */
  | { readonly badge: string; readonly tone: Tone; readonly hint?: string; readonly action?: PageAction }
  /** A guest's tag. Its color is derived from its name. */
  | { readonly tag: string }
  /** Text in the color of a tone. The text itself must say what is wrong. */
  | {
      readonly coloredText: string;
      readonly tone: Tone;
      readonly hint?: string;
      readonly action?: PageAction;
    }
  /** A codicon in the color of a tone. `label` is its tooltip and its text for screen readers; empty if decorative. */
  | { readonly icon: string; readonly tone: Tone; readonly label: string }
  /** A usage bar from 0 to 1. The line must also state the value. */
  | { readonly meter: number; readonly tone?: Tone }
  /** One small status marker per object. `label` summarizes them for screen readers. A strip has one bar per period. */
  | {
      readonly statusMarkers: readonly StatusMarker[];
      readonly label: string;
      readonly isStrip?: boolean;
      readonly isLarge?: boolean;
    }
  /** A live elapsed time in its largest unit, such as "14m". */
  | { readonly ageSinceMs: number }
  /** A live elapsed time. */
  | { readonly sinceMs: number }
  /**
   * A countdown to the next of these deadlines. Screen readers announce each one when it is reached. `subject` names
   * the object that they apply to.
   */
  | { readonly milestones: readonly CountdownMilestone[]; readonly subject: string }
  /** A live countdown. Like all times here, it is in epoch milliseconds on the extension's clock. */
  | { readonly untilMs: number }
  /** A date and time. */
  | { readonly atMs: number }
  /** A labeled progress bar, from 0 to 1. */
  | { readonly ratio: number; readonly label: string }
  /** A checkbox with a label for screen readers. Changing it sends the action. */
  | { readonly checkbox: string; readonly isChecked: boolean; readonly action: PageAction }
  /** An additional sentence on its own line. */
  | { readonly note: string }
  /** The actions of a row: at most one button, and a menu whose label only screen readers get. */
  | { readonly menu: ActionMenu; readonly button: ActionButton | null }
  /** A link. `accessibleLabel` describes its target for screen readers. */
  | { readonly link: string; readonly accessibleLabel?: string; readonly action: PageAction };

export interface StatusMarker {
  readonly tone: Tone;
  readonly hint: string;
  readonly action?: PageAction;
}

export type Line = string | readonly Span[];

/** A line of text. */
export interface TextBlock {
  readonly kind: 'text';
  readonly line: Line;
}

/** A verdict or warning among the blocks. Unlike the banners in the page header, it is never collapsed. */
export interface BannerBlock {
  readonly kind: 'banner';
  readonly banner: Banner;
}

/** Changes, one line each. */
export interface ChangesBlock {
  readonly kind: 'changes';
  /** The list's accessible name. */
  readonly caption: string;
  readonly changes: readonly ChangeLine[];
}

export interface ChangeLine {
  /** The kind of change: a character such as "+", and its name for tooltips and screen readers. */
  readonly sign: { readonly symbol: string; readonly label: string; readonly tone: Tone };
  readonly subject: Line;
  /** Ends in an ellipsis if it does not fit. */
  readonly summary: string;
  /** A state or links at the end of the line. */
  readonly end: Line;
  /** Warnings and reasons below the line. They are always shown in full. */
  readonly notes: readonly Line[];
}

/** A bulleted or numbered list. */
export interface LinesBlock {
  readonly kind: 'lines';
  readonly lines: readonly Line[];
  readonly isNumbered: boolean;
}

export interface ButtonsBlock {
  readonly kind: 'buttons';
  /** Dropdowns in front of the buttons. */
  readonly choices?: readonly ChoicesBlock[];
  /** A text field in front of the buttons. */
  readonly filter?: FilterField;
  /** Number fields in front of the buttons. */
  readonly numbers?: readonly NumberField[];
  readonly buttons: readonly ActionButton[];
}

/** A field that sends its text to the page's controller under `name` as the user types. */
export interface NumberField extends FilterField {
  readonly min: number;
  readonly max: number;
  readonly step: number;
}

/** A table of up to a few hundred rows. Longer tables use `table`. */
export interface ListBlock {
  readonly kind: 'list';
  /** The table's accessible name. */
  readonly caption: string;
  readonly columns: readonly ListColumn[];
  readonly rows: readonly ListRow[];
  /** Keeps every row on one line. */
  readonly isDense?: boolean;
  /** In a dense list, shows the wide column on several lines: a headline, then its `note` and `aside` spans. */
  readonly hasPreviews?: boolean;
  /** Shows the column headings only to screen readers. */
  readonly isHeaderHidden?: boolean;
}

export interface ListColumn {
  readonly title: string;
  /** The tooltip of a heading that is a button. */
  readonly hint?: string;
  /** Repeats the title next to the value in narrow layouts, because the value is unclear without it. */
  readonly isTitleRequired?: boolean;
  readonly align?: 'end';
  /** Default: 1. */
  readonly priority?: ColumnPriority;
  /** In a dense list, the column takes the remaining width. */
  readonly isWide?: boolean;
  /** In a dense list, the column takes the remaining width, and its text wraps instead of being cut off. */
  readonly isWrapped?: boolean;
  /** Makes the heading a button. `order` is `null` unless the rows are sorted by this column. */
  readonly sort?: { readonly order: 'ascending' | 'descending' | null; readonly action: PageAction };
}

export interface ListRow {
  /** Keeps the focus with the row when rows are added or removed. */
  readonly id?: string;
  /** The record that its context menu applies to. */
  readonly record?: string;
  /** Operations to hide from that menu. See {@link TableRow.menuTags}. */
  readonly menuTags?: string;
  /** Makes the row expandable. `details` is `null` while it is collapsed, and `subject` names it for screen readers. */
  readonly expander?: {
    readonly subject: string;
    readonly action: PageAction;
    readonly details: readonly Block[] | null;
  };
  readonly tone?: Tone;
  /** A line above the row, with what it has in common with the following ones. */
  readonly groupHeading?: string;
  /** In column order. The first cell is the row header. */
  readonly cells: readonly Line[];
}

/** A long, live table. The page sorts, filters and groups it, supports keyboard navigation, and applies row patches. */
export interface TableBlock {
  readonly kind: 'table';
  readonly table: TableModel;
}

/** A patch to a table that the page already has. */
export interface TableChange {
  readonly kind: 'tableChange';
  readonly id: string;
  readonly patch: TablePatch;
}

/** The visible rows of a table that is too long to send in full. The host sorts, filters and selects them. */
export interface GridBlock {
  readonly kind: 'grid';
  /** The prefix of its inputs, which are named `<name>.<GridInput>`. */
  readonly name: string;
  /** The table's accessible name. */
  readonly caption: string;
  readonly columns: readonly GridColumn[];
  /** Identifies the filter and the order. The page scrolls to the top when it changes. */
  readonly view: string;
  readonly rowCount: number;
  /** The index of the first entry of `rows` in the whole table. */
  readonly firstRow: number;
  readonly rows: readonly GridRow[];
  readonly selectedCount: number;
  /** The text shown instead of rows. */
  readonly emptyText: string;
  /** Why the rows may be stale or incomplete. */
  readonly notices: readonly Line[];
}

export interface GridRow {
  /** The record that Enter opens and that the context menu applies to. */
  readonly id: string;
  /** Names the row for screen readers. */
  readonly label: string;
  /** Operations to hide from the context menu. */
  readonly menuTags: string;
  readonly tone: Tone;
  readonly isSelected: boolean;
  /** The icon buttons at the end of the row. */
  readonly buttons: readonly RowButton[];
  /** In column order. The first cell is the row header. */
  readonly cells: readonly GridCell[];
}

export interface RowButton extends Pick<ActionButton, 'label' | 'action' | 'disabledReason'> {
  readonly icon: string;
}

export interface GridCell {
  readonly line: Line;
  /** The tooltip: the value in full, or why it is unknown. */
  readonly hint: string;
}

/** The controls above a table. */
export interface ToolbarBlock {
  readonly kind: 'toolbar';
  /** Shows only one of its two lines. */
  readonly only?: 'presets' | 'actions';
  /** Mutually exclusive views of the table. */
  readonly presets: readonly {
    readonly label: string;
    readonly hint: string;
    readonly isSelected: boolean;
    /** Marks a view whose rows need attention. */
    readonly isAlert?: boolean;
    readonly action: PageAction;
  }[];
  readonly filter: FilterField;
  /** The number of rows. Screen readers announce it when it changes. */
  readonly status: string;
  /** Shown after the status. */
  readonly links: Line;
  readonly buttons: readonly ActionButton[];
  readonly menus: readonly ActionMenu[];
  /** Actions on the whole table, shown after those on the selection. */
  readonly tableButtons: readonly ActionButton[];
}

/** A state timeline with one horizontal strip per object. */
export interface StripsBlock {
  readonly kind: 'strips';
  /** Draws each segment as a mark at its start. The labels of the strips then replace the legend. */
  readonly hasMarks?: boolean;
  readonly fromMs: number;
  readonly toMs: number;
  /** Ticks of the time axis. */
  readonly ticks: readonly { readonly atMs: number; readonly label: string }[];
  readonly strips: readonly Strip[];
}

export interface Strip {
  readonly id: string;
  /** "pve3", "vm:105 db-01". */
  readonly label: string;
  readonly segments: readonly StripSegment[];
  /** A text alternative for screen readers. */
  readonly text: string;
  /** The action of its label. */
  readonly action: PageAction | null;
}

/** A period in one state. */
export interface StripSegment {
  readonly fromMs: number;
  readonly toMs: number;
  /** "started on pve1". */
  readonly label: string;
  readonly tone: Tone;
  /** The label with the start and end times. */
  readonly hint: string;
}

/** A selection control. The selected value is sent to the page's controller under `name`. */
export interface ChoicesBlock {
  readonly kind: 'choices';
  readonly name: string;
  readonly legend: string;
  /** Whether all options show the same, so that the page omits it. */
  readonly isRedundant?: boolean;
  /** Radio buttons, checkboxes, a drop-down list, or a date field whose only option is its value, as `2026-03-01`. */
  readonly control: 'single' | 'multiple' | 'list' | 'date';
  readonly options: readonly Choice[];
}

export interface Choice {
  readonly value: string;
  readonly label: string;
  readonly isSelected: boolean;
}

/** Labels with their values. */
export interface FactsBlock {
  readonly kind: 'facts';
  readonly facts: readonly (Fact | LineFact)[];
}

/** A label with a value that has several links or styles. */
export interface LineFact {
  readonly label: string;
  readonly line: Line;
}

/** A chart of up to two series over time. The page must also give the values as text, for screen readers. */
export interface ChartBlock {
  readonly kind: 'chart';
  /** Default: `percent`, on a scale from 0 to 100. */
  readonly unit?: 'percent' | 'bytesPerSecond';
  /** Epoch seconds. */
  readonly timesSeconds: readonly number[];
  readonly series: readonly {
    readonly label: string;
    /** One value per time. `null` leaves a gap. */
    readonly values: readonly (number | null)[];
  }[];
}

/** One bar that divides a whole into parts. The page must also give the values as text, for screen readers. */
export interface SharesBlock {
  readonly kind: 'shares';
  readonly shares: readonly {
    readonly label: string;
    /** From 0 to 1. Together, the shares fill the bar. */
    readonly ratio: number;
    /** The tooltip. */
    readonly hint: string;
    readonly fill: 'named' | 'other' | 'empty';
  }[];
}

/** A strip of headline figures. */
export interface TilesBlock {
  readonly kind: 'tiles';
  readonly tiles: readonly Tile[];
}

export interface Tile {
  readonly label: string;
  readonly value: Line;
  readonly detail?: Line;
  readonly chart?: ChartBlock;
}

/** Blocks in two columns, or in one if the page is narrow. */
export interface ColumnsBlock {
  readonly kind: 'columns';
  readonly blocks: readonly Block[];
}

/** A text field that sends its text to the page's controller under `name` as the user types. The key `/` focuses it. */
export interface FilterField {
  readonly name: string;
  readonly label: string;
  readonly value: string;
}

/** A form. `plan` shows what submitting it would do. */
export interface FormBlock extends FormLayout {
  readonly kind: 'form';
  /** What the form acts on, shown above its fields. */
  readonly subjects?: readonly Block[] | undefined;
  /** Draws the effect of the fields, below them. */
  readonly illustration?: Block | undefined;
  readonly plan: readonly Block[];
}

/** A titled group of blocks. */
export interface SectionBlock {
  readonly kind: 'section';
  readonly title: Line;
  /** The record that its context menu applies to. */
  readonly record?: string;
  /** Operations to hide from that menu. See {@link TableRow.menuTags}. */
  readonly menuTags?: string;
  /** Draws a border in this tone. */
  readonly tone?: Tone;
  /** Whether it starts collapsed. If omitted, the section cannot be collapsed. */
  readonly isCollapsed?: boolean;
  readonly blocks: readonly Block[];
}

export type Block =
  | TextBlock
  | BannerBlock
  | ChangesBlock
  | LinesBlock
  | ButtonsBlock
  | ListBlock
  | TableBlock
  | GridBlock
  | ToolbarBlock
  | StripsBlock
  | SharesBlock
  | TilesBlock
  | ColumnsBlock
  | FactsBlock
  | FormBlock
  | PreviewBlock
  | ConfirmationBlock
  | ChartBlock
  | ChoicesBlock
  | MapBlock
  | SectionBlock;

/** A top-level block. Updates replace the block with the same ID. */
export type PageBlock = Block & { readonly id: string };

export interface PageHead {
  /** The title of the editor tab and of the document. */
  readonly tab: string;
  /** Links to the pages about the whole fleet. The session adds them to every page. */
  readonly navigation?: readonly (Pick<ActionButton, 'label' | 'action'> & { readonly isCurrent: boolean })[];
  /** The controls of an editor tab that navigation reuses. */
  readonly editorTab?: { readonly canGoBack: boolean; readonly isKept: boolean } | undefined;
  /** Links to the objects that contain the page's subject, outermost first. */
  readonly breadcrumb?: readonly Pick<ActionButton, 'label' | 'action'>[];
  readonly title: string;
  readonly subtitle: string;
  /** The status shown next to the title. */
  readonly state: Line;
  readonly choices?: readonly ChoicesBlock[];
  readonly filter?: FilterField;
  readonly buttons: readonly ActionButton[];
  /** Shown after the buttons. */
  readonly menus?: readonly ActionMenu[];
  /** The label of a last button, which opens the context menu of `record`. */
  readonly recordMenuLabel?: string;
  readonly banners: readonly Banner[];
  /** Headline figures that stay above the tabs. */
  readonly tiles?: readonly Tile[];
  /** A tab with a `tone` is marked as showing a problem. */
  readonly tabs?: { readonly name: string; readonly options: readonly (Choice & { readonly tone?: Tone })[] };
  /** The record that the page's context menu applies to. */
  readonly record?: string;
  /** Operations to hide from that menu. See {@link TableRow.menuTags}. */
  readonly menuTags?: string;
  /** A one-sentence summary, which screen readers announce when it changes. */
  readonly summary: string;
}

/** An input from one of the page's own controls, which its controller handles. */
export type PageInput = Extract<PageAction, { kind: 'input' }>;
