import type { Event } from '../../base/event.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { LocalFile } from '../../client/localFile.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import type { ConsoleOpener, TerminalOptions } from '../consoles/consoleOpener.ts';
import type { DraftStorage } from '../forms/formDrafts.ts';
import type { FormRequest } from '../forms/formRequest.ts';
import type { PageController } from '../pages/pageController.ts';
import type { SearchHit } from '../search/search.ts';
import type { SshDestination } from '../ssh/sshDestination.ts';
import type { DeclaredCommand } from './declaredCommands.ts';
import type { PageType } from './pageTypes.ts';
import type { Buttons, InputOptions, PickItem, PickOptions, SearchOptions } from './prompts.ts';
import type { TextSource } from './textSource.ts';

/**
 * What flows and pages need from the program that shows them. Every prompt resolves to `undefined` if the user cancels.
 * The members do not depend on `this`.
 */
export interface Host {
  pick<Item extends PickItem>(items: readonly Item[], options: PickOptions): Promise<Item | undefined>;
  pickMany<Item extends PickItem>(items: readonly Item[], options: PickOptions): Promise<Item[] | undefined>;
  /** Searches all clusters as the user types. */
  search(options: SearchOptions): Promise<SearchHit | undefined>;
  input(options: InputOptions): Promise<string | undefined>;
  /**
   * Opens a form with its live plan, and resolves once it is shown. The form applies the plan itself, because it
   * outlives the command when the window is reloaded.
   */
  form(request: FormRequest): Promise<void>;
  confirm(confirmation: Confirmation): Promise<boolean>;
  /** Shows a modal dialog, and resolves to the ID of the selected button. */
  ask<Id extends string>(question: string, detail: string, buttons: Buttons<Id>): Promise<Id | undefined>;
  /**
   * Shows a notification. It resolves only when the notification is closed, which may never happen.
   *
   * @param outdated resolves when the text is no longer true. A host that can withdraw the notification does so.
   */
  notify<Id extends string = never>(
    severity: 'info' | 'warning' | 'error',
    text: string,
    buttons?: Buttons<Id>,
    outdated?: Promise<void>,
  ): Promise<Id | undefined>;
  /** Shows progress while a task runs. `increment` is in percentage points. With `isOnPage`, it needs no notification. */
  progress<T>(
    title: string,
    task: (report: (message: string, increment?: number) => void, onDidCancel: Event<void>) => Promise<T>,
    options?: {
      readonly cancellable?: boolean;
      readonly isOnPage?: boolean;
      /** Whether closing the window would end the task. */
      readonly needsWindow?: boolean;
    },
  ): Promise<T>;

  /** Opens a page, or reveals it if it is open. */
  openPage(
    type: PageType,
    pageKey: string,
    options?: OpenPageOptions,
  ): Promise<Pick<PageController, 'handle'>>;
  /** Returns the key of the page that has the focus, if it is of this type. */
  activePageKey(type: PageType): string | undefined;
  /** Present if the host has a tree. Returns its selected rows, unless the user has moved on since selecting them. */
  treeSelection?(): readonly string[];
  /** Returns the guest or node whose console may have the focus, if the host shows consoles beside its pages. */
  activeConsoleId?(): string | undefined;
  isPageVisible(type: PageType, pageKey: string): boolean;
  showConsole(opener: ConsoleOpener, session: ConsoleSession, options: TerminalOptions): void;

  showText(source: TextSource): Promise<void>;
  compareText(left: TextSource, right: TextSource, title: string): Promise<void>;
  /** Reveals the open text with this key. Otherwise opens the result of `load`, unless that is `null`. */
  editText(key: string, load: () => Promise<EditableText | null>): Promise<void>;
  saveFile<Format extends string>(options: SaveFileOptions<Format>): Promise<SavedFile | undefined>;
  /** Lets the user select a file with one of these extensions, and reads it. */
  openFile(formats: readonly string[]): Promise<{ name: string; bytes: Uint8Array } | undefined>;
  /** Returns the image or template that a command was invoked on, or lets the user select one. */
  pickUpload(argument: unknown): Promise<LocalFile | undefined>;
  copy(text: string): Promise<void>;
  openExternal(url: string): Promise<void>;

  /** The commands that this host offers in its lists and menus. */
  readonly commands: readonly DeclaredCommand[];
  /** Runs a command of the command table or of the host. The host shows the command's errors. */
  runCommand(id: CommandId, argument?: unknown, selection?: unknown): Promise<void>;
  /** Continues a connection with the key that `issue` returns. The current key may stop working meanwhile. */
  replaceKey(connectionId: string, issue: () => Promise<string>): Promise<void>;
  readonly settings: HostSettings;
  readonly drafts: DraftStorage;

  /** Opens a terminal on the user's machine, and types a line without sending it. */
  terminal?(name: string, line: string, preserveFocus: boolean): void;
  /** Present if the host can run the user's SSH client. */
  readonly ssh?: SshClient;
  /** Present if the host can edit intent documents. */
  readonly intentDocuments?: IntentDocuments;
  /** Present if the host can store the passwords that documents name. */
  readonly guestSecrets?: GuestSecretStorage;
  /** Present if the user configures the connections. */
  changeConnection?(action: Extract<PageAction, { kind: 'connection' }>): Promise<void>;
}

export interface OpenPageOptions {
  /** Opens the page next to the active one, which keeps the focus. */
  readonly shouldOpenBeside?: boolean;
  /** Leaves the focus where it is, such as in the tree. */
  readonly preserveFocus?: boolean;
  /** The key of a visible form or run, which is closed and leaves no entry in the history. */
  readonly replacedPlanKey?: string;
}

/** A Markdown text that the user can edit and apply any number of times. */
export interface EditableText {
  readonly name: string;
  readonly text: string;
  readonly applyLabel: string;
  readonly applyTooltip: string;
  /** Whether a text has changes that were not applied. */
  isModified(text: string): boolean;
  /** @param compareWith shows another version next to the user's. */
  apply(text: string, compareWith: (other: string, title: string) => Promise<void>): Promise<void>;
}

export interface SaveFileOptions<Format extends string> {
  readonly title: string;
  readonly fileName: string;
  /** File extensions. The first is the default. */
  readonly formats: readonly [Format, ...Format[]];
  read(format: Format): Promise<string>;
}

export interface SavedFile {
  readonly name: string;
  open?(): Promise<void>;
}

/** The user's personal settings. */
export interface HostSettings {
  /** Returns `null` if the user has chosen no level. */
  protection(clusterId: string): ProtectionLevel | null;
  setProtection(clusterId: string, level: ProtectionLevel | null): Promise<void>;
  /** Returns what was saved for a guest or node, which the caller must validate. */
  sshDestination(recordId: string): unknown;
  setSshDestination(recordId: string, value: object): Promise<void>;
  /** Returns whether the user trusts the source of intent documents. Otherwise no plan can be applied. */
  isTrusted(): boolean;
}

/** The SSH client on the user's machine, with the user's own configuration. */
export interface SshClient {
  /** Resolves once the terminal is open. `onDidFail` is called if `ssh` cannot connect or loses the connection. */
  openTerminal(
    tab: { readonly id: string; readonly name: string },
    destination: SshDestination,
    onDidFail: () => void,
  ): Promise<void>;
  openWindow(destination: SshDestination): Promise<void>;
  /** Logs in without prompts, and resolves to the client's messages. */
  test(destination: SshDestination): Promise<string>;
}

export interface IntentDocuments {
  /** Resolves to the `PlanRegistry` key of the document that a command applies to. */
  pick(argument: unknown, placeHolder: string): Promise<string | undefined>;
  /** Opens an untitled document, which is planned through the given connection. Resolves to its key. */
  create(text: string, connectionId: string | undefined): Promise<string>;
}

/** The saved passwords of new guests. Its keys reach no other secret of the host. */
export interface GuestSecretStorage {
  get(key: string): PromiseLike<string | undefined>;
  store(key: string, value: string): PromiseLike<void>;
  delete(key: string): PromiseLike<void>;
}
