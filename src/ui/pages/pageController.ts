import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { PageBlock, PageHead, PageInput } from '../../contract/pages/page.ts';
import type { Banner, TableModel, TablePatch } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ActiveDrains } from '../operations/activeDrains.ts';

/** The interfaces between a page's logic and the host that displays it in a webview. */

/** A table that tracks what the webview has received, so that an update only sends the changes. */
export interface TableSource {
  /** Whether {@link patch} has more rows to return. */
  hasMore(): boolean;
  /** Returns the table with its first rows. This becomes the baseline for later patches. */
  fullTable(): TableModel;
  /** Returns the changes since the last call, or `null` if there are none. */
  patch(): TablePatch | null;
}

/** A page block for a table that is updated with patches. */
export interface LiveTable {
  readonly kind: 'liveTable';
  readonly id: string;
  /** A key for the table's contents, such as the selected cluster. The table is rebuilt in full when the key changes. */
  readonly contentKey: string;
  readonly source: TableSource;
}

export type ContentBlock = PageBlock | LiveTable;

/** The status shown in a page's header. */
export interface PageStatus {
  readonly title: string;
  readonly freshness: StateView;
  readonly banners: readonly Banner[];
}

/** The complete, formatted content of a page. */
export interface PageContent extends PageHead {
  readonly blocks: readonly ContentBlock[];
}

/** An open page. After each change, the host calls `build` and sends the differences to the webview. */
export interface PageController extends Disposable {
  /**
   * The page key, which identifies what the page shows. VS Code stores it across reloads, and equal pages have equal
   * keys.
   */
  readonly pageKey: string;
  /** Fires when the page's content may have changed. */
  readonly onDidChange: Event<void>;
  /** Switches to another subject. Implemented by pages that have only one instance. */
  navigateTo?(pageKey: string): void;
  /** Fills the caches that make `build` fast, as a `Preparation`. The result of `build` must not depend on it. */
  prepare?(): Iterable<void>;
  build(nowMs: number): PageContent;
  /** Handles input from one of the page's controls. If it rejects, the error is shown to the user. */
  handle(input: PageInput): void | Promise<void>;
  /** Called when the page is shown or hidden. A hidden page does not need to poll. */
  setVisible?(isVisible: boolean): void;
}

/** The services of the extension that pages can use. */
export interface PageServices {
  readonly model: FleetModel;
  readonly clock: Clock;
  /** Runs an extension command. The command reports its own errors. */
  readonly run: (command: CommandId, argument?: unknown) => Promise<void>;
  /** Copies text to the clipboard. */
  readonly copy: (text: string) => Promise<void>;
  /** Lets commands from the Command Palette and from row menus act on the page's selected guests. */
  readonly shareSelection?: (selectedIds: () => readonly string[]) => Disposable;
  /** Fires when a run of operations that was started in this window has finished. */
  readonly onDidFinishRun?: Event<void>;
  readonly drains?: Pick<ActiveDrains, 'planOf' | 'onDidChange'>;
}

/** Opens the page that a key identifies. Returns `null` if the key is invalid. */
export type OpenPage = (pageKey: string, services: PageServices) => PageController | null;
