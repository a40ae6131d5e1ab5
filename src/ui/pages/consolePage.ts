import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PageBlock, PageHead, PageInput } from '../../contract/page.ts';
import type { Banner, TableModel, TablePatch } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/** A table that knows what the page has of it, so that a change costs as much as it changes. */
export interface TableSource {
  /** Whether {@link patch} has more rows to give. */
  hasMore(): boolean;
  /** The table with its first rows. Patches from then on compare with it. */
  whole(): TableModel;
  /** What differs; `null` when the table would look the same. */
  patch(): TablePatch | null;
}

export interface LiveTable {
  readonly kind: 'liveTable';
  readonly id: string;
  /** What its rows are about: when that is something else, the table begins anew. */
  readonly about: string;
  readonly source: TableSource;
}

export type ContentBlock = PageBlock | LiveTable;

/** How something stands, for the head of its page. */
export interface Standing {
  readonly title: string;
  readonly freshness: StateView;
  readonly banners: readonly Banner[];
}

/** All of a page, in finished words. */
export interface PageContent extends PageHead {
  readonly blocks: readonly ContentBlock[];
}

/** A page that is open. Its host asks it for its content when something changed, and sends the difference. */
export interface ConsolePage extends Disposable {
  /** What it is about, as text: kept by the editor over a reload, and the same for pages that show the same. */
  readonly about: string;
  /** Fired when the page may read differently. */
  readonly onDidChange: Event<void>;
  /** Shows something else, for a page of which there is only one. */
  turnTo?(about: string): void;
  build(nowMs: number): PageContent;
  /** Does what a control of this page asks for; what it rejects with is shown to the operator. */
  handle(input: PageInput): void | Promise<void>;
  /** Told when the page is seen and when it is hidden; a hidden page need not read anything. */
  setVisible?(isVisible: boolean): void;
}

/** What pages may use of the console around them. */
export interface PageSurroundings {
  readonly model: FleetModel;
  readonly clock: Clock;
  /** Runs a command of the console, which shows its failures itself. */
  readonly run: (command: string, argument?: unknown) => Promise<void>;
  /** Puts a text on the clipboard. */
  readonly copy: (text: string) => Promise<void>;
}

/** Opens a page about something; `null` when the text cannot be understood. */
export type OpenPage = (about: string, surroundings: PageSurroundings) => ConsolePage | null;
