import type { Clock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { needsProtectionData } from '../../domain/queries/filters.ts';
import { parseQuery } from '../../domain/queries/searchTerms.ts';
import { GuestDetails } from '../guestTable/guestDetails.ts';
import type { PickItem, SearchOptions } from '../host/prompts.ts';
import { AddressSearch } from '../search/addressSearch.ts';
import { isUnambiguous, type SearchHit, type SearchResult, searchIncrementally } from '../search/search.ts';
import { searchMessages } from '../search/searchMessages.ts';
import { acceptedHit, activeIdAfterRefresh, sameHits } from '../search/searchRefresh.ts';
import { SearchRunner } from '../search/searchRunner.ts';
import { searchWithActions } from './searchActions.ts';

/** Minimum time between refreshes of the results. */
const refreshIntervalMs = 1_000;

/** A result, or a hint if it has no `hit`. */
export interface SearchItem extends PickItem {
  readonly hit?: SearchHit;
}

/** The list in which a host shows the results. */
export interface SearchList {
  activeId(): string | null;
  /** @param activeId the result to keep active after a refresh. It is omitted for a new query. */
  show(items: readonly SearchItem[], activeId?: string | null): void;
}

/** Searches all clusters as the user types, and keeps the results current without moving the active item. */
export class LiveSearch implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #options: SearchOptions;
  readonly #list: SearchList;
  readonly #disposables = new DisposableStore();
  readonly #addresses: AddressSearch;
  readonly #details: GuestDetails;
  readonly #runner: SearchRunner;
  #text = '';
  #isBusy = false;
  /** Set until the next keystroke, when a refresh has changed what Enter would act on. */
  #isChoiceForced = false;
  #result: SearchResult = { hits: [], total: 0, hint: null };
  #refreshTimer: Disposable | null = null;

  constructor(model: FleetModel, clock: Clock, options: SearchOptions, list: SearchList) {
    this.#model = model;
    this.#clock = clock;
    this.#options = options;
    this.#list = list;
    this.#runner = this.#disposables.add(new SearchRunner(clock));
    this.#addresses = this.#disposables.add(new AddressSearch(model, clock, () => this.#refresh()));
    this.#details = this.#disposables.add(new GuestDetails({ model, clock }, () => this.#refresh()));
    this.#disposables.add(model.onDidChange(() => this.#scheduleRefresh()));
  }

  /** Whether the list still shows the results of an earlier text. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  setText(text: string): void {
    this.#text = text;
    this.#isBusy = true;
    this.#isChoiceForced = false;
    this.#search((result) => {
      this.#isBusy = false;
      this.#show(result);
    });
  }

  /** Returns the chosen result, or `undefined` for a hint or an unavailable item, so that the user can keep typing. */
  accept(item: SearchItem | undefined): SearchHit | undefined {
    const isOutdated = this.#isBusy;
    if (isOutdated) this.#runner.finish();
    if (this.#needsChoice(this.#result) && (isOutdated || item === undefined)) return undefined;
    const hit = acceptedHit(isOutdated ? undefined : item, this.#result.hits);
    return hit?.isDisabled ? undefined : hit;
  }

  dispose(): void {
    this.#refreshTimer?.dispose();
    this.#disposables.dispose();
  }

  /** The picker of a command preselects only the record that the user has named, so that Enter cannot act on another one. */
  #needsChoice({ needsChoice, hits }: SearchResult): boolean {
    return (
      this.#isChoiceForced || (needsChoice ?? (this.#options.queryPrefix !== '' && !isUnambiguous(hits)))
    );
  }

  #search(onResult: (result: SearchResult) => void): void {
    const query = [this.#options.queryPrefix, this.#text].filter((part) => part !== '').join(' ');
    this.#addresses.setQuery(query);
    this.#details.setClusters(needsProtectionData(parseQuery(query)) ? this.#model.clusters() : [], []);
    const search = (text: string, rejectionFor = this.#options.rejectionFor) =>
      searchIncrementally(
        this.#model,
        text,
        this.#clock.now(),
        this.#addresses.matches,
        rejectionFor,
        (clusterId, vmid) => this.#details.backupSummaries.get(clusterId)?.value?.get(vmid),
      );
    const steps =
      this.#options.queryPrefix === ''
        ? searchWithActions(this.#model, query, search, this.#options.commands)
        : search(query);
    this.#runner.start(steps, (result) => onResult({ ...result, hint: this.#addresses.hint ?? result.hint }));
  }

  #scheduleRefresh(): void {
    this.#refreshTimer ??= this.#clock.setTimeout(() => {
      this.#refreshTimer = null;
      this.#refresh();
    }, refreshIntervalMs);
  }

  #refresh(): void {
    if (this.#runner.isRunning) this.#scheduleRefresh();
    else this.#search((result) => this.#update(result));
  }

  #update(after: SearchResult): void {
    const before = this.#result;
    if (after.hint === before.hint && sameHits(before.hits, after.hits)) return;
    const activeId = this.#list.activeId();
    const isAction =
      this.#options.queryPrefix !== '' || (before.needsChoice ?? after.needsChoice) !== undefined;
    this.#show(
      after,
      isAction
        ? this.#activeIdOfAction(activeId, after)
        : activeIdAfterRefresh(before.hits, activeId, after.hits),
    );
  }

  /** Keeps the active record after a refresh, or clears it if Enter could now act on an unintended one. */
  #activeIdOfAction(activeId: string | null, after: SearchResult): string | null {
    const before = this.#result;
    if (activeId === null) return this.#needsChoice(after) ? null : (after.hits[0]?.id ?? null);
    const wasPreselected = !this.#needsChoice(before) && activeId === before.hits[0]?.id;
    const isKept = wasPreselected
      ? !this.#needsChoice(after) && activeId === after.hits[0]?.id
      : after.hits.some(({ id }) => id === activeId);
    this.#isChoiceForced ||= !isKept;
    return isKept ? activeId : null;
  }

  #show(result: SearchResult, activeId?: string | null): void {
    this.#result = result;
    const items = result.hits.map(
      (hit): SearchItem => ({
        hit,
        label: hit.icon === null ? hit.label : `$(${hit.icon}) ${hit.label}`,
        description: hit.description,
        ...(hit.detail === null ? {} : { detail: hit.detail }),
      }),
    );
    if (this.#needsChoice(result) && items.length > 0) items.unshift({ label: searchMessages.choose() });
    this.#list.show(result.hint === null ? items : [...items, { label: result.hint }], activeId);
  }
}
