import * as vscode from 'vscode';
import type { Event } from '../../base/event.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import type { FleetTree } from '../../ui/tree/treeRow.ts';
import { FleetTreeProvider, type RowElement } from './fleetTreeProvider.ts';

/** The Clusters view in the sidebar. */

const revealAttempts = 3;
/** Maximum time to wait for VS Code to report a new selection. */
const selectionTimeoutMs = 1_000;

/** Manages the view's rows, description and badge. */
export class FleetTreeView implements Disposable {
  readonly #tree: FleetTree;
  readonly #provider: FleetTreeProvider;
  readonly #view: vscode.TreeView<RowElement>;
  readonly #disposables = new DisposableStore();
  #isSelectionCurrent = false;

  /** @param acquireData acquires a lease on live data, which is held while the view is visible. */
  constructor(tree: FleetTree, onDidChangeFilter: Event<void>, acquireData: () => Disposable) {
    this.#tree = tree;
    this.#provider = this.#disposables.add(new FleetTreeProvider(tree));
    this.#view = this.#disposables.add(
      vscode.window.createTreeView('proxbox.clusters', {
        treeDataProvider: this.#provider,
        canSelectMany: true,
        showCollapseAll: true,
      }),
    );
    const dataLease = this.#disposables.add(new ToggledSubscription(acquireData));
    this.#disposables.add(this.#view.onDidChangeVisibility(({ visible }) => dataLease.set(visible)));
    dataLease.set(this.#view.visible);
    const markSelection = (isCurrent: boolean) => (): void => {
      this.#isSelectionCurrent = isCurrent;
    };
    this.#disposables.add(this.#view.onDidChangeSelection(markSelection(true)));
    this.#disposables.add(vscode.window.tabGroups.onDidChangeTabs(markSelection(false)));
    this.#disposables.add(vscode.window.tabGroups.onDidChangeTabGroups(markSelection(false)));
    this.#disposables.add(tree.onDidChange(() => this.#updateDescriptionAndBadge()));
    this.#disposables.add(onDidChangeFilter(() => this.#updateDescriptionAndBadge()));
    this.#updateDescriptionAndBadge();
  }

  get view(): vscode.TreeView<RowElement> {
    return this.#view;
  }

  get provider(): FleetTreeProvider {
    return this.#provider;
  }

  /** Returns the selected rows. A row stays highlighted while the user opens other pages, and then no longer counts. */
  currentSelection(): string[] {
    return this.#isSelectionCurrent && this.#view.visible ? this.#view.selection.map(({ id }) => id) : [];
  }

  /**
   * Reveals and selects a row, if it exists. VS Code drops a selection that coincides with a refresh, so this
   * retries.
   */
  async reveal(recordId: string): Promise<void> {
    const id = this.#tree.rowOf(recordId);
    this.#tree.pinRow(id);
    for (let attempt = 1; attempt <= revealAttempts && this.#tree.row(id) !== undefined; attempt += 1) {
      await this.#view.reveal(this.#provider.element(id), { select: true, focus: true, expand: true });
      if (await this.#waitForSelection(id)) return;
    }
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #waitForSelection(id: string): Promise<boolean> {
    const isSelected = (): boolean => this.#view.selection.some((element) => element.id === id);
    if (isSelected()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        subscription.dispose();
        resolve(isSelected());
      };
      const subscription = this.#view.onDidChangeSelection(() => {
        if (isSelected()) end();
      });
      const timer = setTimeout(end, selectionTimeoutMs);
    });
  }

  #updateDescriptionAndBadge(): void {
    const { badge, description } = this.#tree;
    if ((this.#view.description ?? '') !== description) this.#view.description = description;
    const currentBadge = this.#view.badge;
    const value = badge.count;
    if ((currentBadge?.value ?? 0) !== value || currentBadge?.tooltip !== badge.tooltip)
      this.#view.badge = value === 0 ? undefined : { value, tooltip: badge.tooltip };
  }
}
