import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { needsProtectionData } from '../../domain/queries/filters.ts';
import { parseQuery } from '../../domain/queries/searchTerms.ts';
import { GuestDetails } from '../../ui/guestTable/guestDetails.ts';
import type { SearchOptions } from '../../ui/host/prompts.ts';
import { AddressSearch } from '../../ui/search/addressSearch.ts';
import { type SearchHit, type SearchResult, searchIncrementally } from '../../ui/search/search.ts';
import { acceptedHit, activeIdAfterRefresh, sameHits } from '../../ui/search/searchRefresh.ts';
import { SearchRunner } from '../../ui/search/searchRunner.ts';

/** A quick pick that searches all clusters as the user types. */

/** Minimum time between refreshes of the results. */
const refreshIntervalMs = 1_000;

interface HitItem extends vscode.QuickPickItem {
  readonly hit?: SearchHit;
}

/** The results stay up to date while the list is open, without moving the active item. */
export class SearchPick implements Disposable {
  readonly result: Promise<SearchHit | undefined>;
  readonly #model: FleetModel;
  readonly #queryPrefix: string;
  readonly #rejectionFor: SearchOptions['rejectionFor'];
  readonly #pick = vscode.window.createQuickPick<HitItem>();
  readonly #disposables = new DisposableStore();
  readonly #addresses: AddressSearch;
  readonly #details: GuestDetails;
  readonly #runner = this.#disposables.add(new SearchRunner(systemClock));
  #currentResult: SearchResult = { hits: [], total: 0, hint: null };
  #refreshTimer: Disposable | null = null;

  constructor(model: FleetModel, { queryPrefix, placeHolder, rejectionFor }: SearchOptions) {
    this.#model = model;
    this.#rejectionFor = rejectionFor;
    this.#queryPrefix = queryPrefix;
    this.#addresses = this.#disposables.add(new AddressSearch(model, systemClock, () => this.#refresh()));
    this.#details = this.#disposables.add(
      new GuestDetails({ model, clock: systemClock }, () => this.#refresh()),
    );
    this.#pick.placeholder = placeHolder;
    this.#pick.ignoreFocusOut = true;
    this.#pick.onDidChangeValue(() => this.#searchInputValue());
    this.#disposables.add(model.onDidChange(() => this.#scheduleRefresh()));
    this.#searchInputValue();
    this.result = new Promise((resolve) => {
      this.#pick.onDidAccept(() => {
        // While the typed query is still being searched, the selected item is from an earlier one.
        const isOutdated = this.#pick.busy;
        if (isOutdated) this.#runner.finish();
        const hit = acceptedHit(
          isOutdated ? undefined : this.#pick.selectedItems[0],
          this.#currentResult.hits,
        );
        // Ignore Enter on a hint or an unavailable item, so that the user can keep typing.
        if (hit === undefined || hit.isDisabled) return;
        resolve(hit);
        this.#pick.hide();
      });
      this.#pick.onDidHide(() => {
        resolve(undefined);
        this.dispose();
      });
    });
    this.#pick.show();
  }

  dispose(): void {
    this.#refreshTimer?.dispose();
    this.#disposables.dispose();
    this.#pick.dispose();
  }

  #searchInputValue(): void {
    this.#search((result) => {
      this.#pick.busy = false;
      this.#show(result);
    });
    this.#pick.busy = this.#runner.isRunning;
  }

  #search(onResult: (result: SearchResult) => void): void {
    const query = [this.#queryPrefix, this.#pick.value].filter((part) => part !== '').join(' ');
    this.#addresses.setQuery(query);
    this.#details.setClusters(needsProtectionData(parseQuery(query)) ? this.#model.clusters() : [], []);
    const steps = searchIncrementally(
      this.#model,
      query,
      systemClock.now(),
      this.#addresses.matches,
      this.#rejectionFor,
      (clusterId, vmid) => this.#details.backupSummaries.get(clusterId)?.value?.get(vmid),
    );
    this.#runner.start(steps, (result) => onResult({ ...result, hint: this.#addresses.hint ?? result.hint }));
  }

  #scheduleRefresh(): void {
    this.#refreshTimer ??= systemClock.setTimeout(() => {
      this.#refreshTimer = null;
      this.#refresh();
    }, refreshIntervalMs);
  }

  #refresh(): void {
    if (this.#runner.isRunning) this.#scheduleRefresh();
    else this.#search((result) => this.#update(result));
  }

  #update(after: SearchResult): void {
    const before = this.#currentResult;
    if (after.hint === before.hint && sameHits(before.hits, after.hits)) return;
    const activeId = this.#pick.activeItems[0]?.hit?.id ?? null;
    this.#pick.keepScrollPosition = true;
    this.#show(after);
    const nextActiveId = activeIdAfterRefresh(before.hits, activeId, after.hits);
    this.#pick.activeItems = this.#pick.items.filter(
      ({ hit }) => hit !== undefined && hit.id === nextActiveId,
    );
  }

  #show(result: SearchResult): void {
    this.#currentResult = result;
    this.#pick.items = [
      ...result.hits.map((hit) => ({
        hit,
        label: hit.icon === null ? hit.label : `$(${hit.icon}) ${hit.label}`,
        description: hit.description,
        ...(hit.detail === null ? {} : { detail: hit.detail }),
        alwaysShow: true,
      })),
      ...(result.hint === null ? [] : [{ label: result.hint, alwaysShow: true }]),
    ];
  }
}
