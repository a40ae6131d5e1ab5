import type { Disposable } from '../../base/lifecycle.ts';
import { type FleetEventKind, fleetEventKinds } from '../../contract/model/fleetEvent.ts';
import type { PageInput } from '../../contract/page.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { watchBanners } from '../banners/headerBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { eventTable, type TimelineInput } from './eventTable.ts';
import { feedSources } from './feedSources.ts';
import { timelineAlarmBanners, timelineContent } from './timelineContent.ts';
import { TimelineFeed } from './timelineFeed.ts';
import { rangeMs, type TimelineFilter, timelineFilterSchema, timelineRanges } from './timelineFilter.ts';

/** The timeline page: polls for events and handles changes to the filter. */

/** Poll interval while the page is visible. */
const refreshMs = 5_000;

/** Returns the page key with the initial filter for a cluster (`null` for all clusters) and, optionally, a guest. */
export function timelinePageKey(cluster: string | null, guest: number | null): string {
  const filter: TimelineFilter = {
    cluster: cluster ?? allClusters,
    guest,
    kinds: [...fleetEventKinds],
    range: guest === null ? 'hour' : 'day',
  };
  return JSON.stringify(filter);
}

/** Opens the timeline page. Returns `null` if the key is not a valid filter. */
export function openTimelinePage(pageKey: string, services: PageServices): PageController | null {
  const filter = parsePageParams(pageKey, timelineFilterSchema);
  return filter === null ? null : new TimelinePage(filter, services);
}

class TimelinePage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #events = new DiffedTable(() => eventTable(this.#input()));
  #filter: TimelineFilter;
  #feed: TimelineFeed;
  /** Identifies the feed's servers and queries, to detect when they change. */
  #sourcesKey = '';
  #isVisible = false;
  #timer: Disposable | null = null;

  constructor(filter: TimelineFilter, services: PageServices) {
    super();
    this.#filter = filter;
    this.#services = services;
    this.#feed = this.#newFeed();
    this.disposables.add(
      services.model.onDidChange(() => {
        // Adding or removing a connection changes which servers to query.
        if (this.#isVisible && this.#computeSourcesKey() !== this.#sourcesKey) this.#restart();
      }),
    );
    const alarms = () => timelineAlarmBanners(services.model, this.#filter);
    this.disposables.add(watchBanners(services.model, alarms, () => this.changed.fire()));
  }

  get pageKey(): string {
    return JSON.stringify(this.#filter);
  }

  build(): PageContent {
    return timelineContent(this.#input(), this.#events);
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    const { run } = this.#services;
    switch (name) {
      case 'cluster':
        this.#setFilter({ cluster: value, guest: null });
        return;
      case 'guest':
        this.#setFilter({ guest: value === '' ? null : Number(value) });
        return;
      case 'range':
        this.#setFilter({ range: timelineRanges.find((range) => range === value) ?? this.#filter.range });
        return;
      case 'kind':
        this.#showKinds((kind) => this.#filter.kinds.includes(kind) !== (kind === value));
        return;
      case 'allKinds':
      case 'noKinds':
        this.#showKinds(() => name === 'allKinds');
        return;
      case 'more':
        this.#trackRequest(this.#feed.loadOlder());
        return;
      case 'refresh':
        this.#read();
        return run('proxbox.view.refresh');
      case 'export':
        return run('proxbox.cluster.exportTimeline', this.#filter);
    }
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#timer?.dispose();
    this.#timer = null;
    if (isVisible) this.#read();
  }

  override dispose(): void {
    this.#isVisible = false;
    this.#timer?.dispose();
    super.dispose();
  }

  #input(): TimelineInput {
    const { model, clock } = this.#services;
    return { model, filter: this.#filter, snapshot: this.#feed.snapshot(), nowMs: clock.now() };
  }

  #setFilter(change: Partial<TimelineFilter>): void {
    this.#filter = { ...this.#filter, ...change };
    this.#restart();
  }

  /** Selects event kinds. All kinds are always loaded, so this affects only the display. */
  #showKinds(isShown: (kind: FleetEventKind) => boolean): void {
    this.#filter = { ...this.#filter, kinds: fleetEventKinds.filter(isShown) };
    this.changed.fire();
  }

  #restart(): void {
    this.#feed = this.#newFeed();
    this.#read();
  }

  #newFeed(): TimelineFeed {
    const { model, clock } = this.#services;
    const { range } = this.#filter;
    this.#sourcesKey = this.#computeSourcesKey();
    return new TimelineFeed(feedSources(model, this.#filter), () => clock.now() - rangeMs[range]);
  }

  #computeSourcesKey(): string {
    return feedSources(this.#services.model, this.#filter)
      .map(({ connectionId, queries }) => `${connectionId} ${JSON.stringify(queries)}`)
      .join('\n');
  }

  #read(): void {
    this.#timer?.dispose();
    this.#timer = null;
    this.#trackRequest(this.#feed.refresh());
  }

  /**
   * Updates the page when a load starts and ends, and schedules the next one. Ignores the result if the feed has been
   * replaced.
   */
  #trackRequest(request: Promise<void>): void {
    const feed = this.#feed;
    this.changed.fire();
    void request.then(() => {
      if (feed !== this.#feed) return;
      this.changed.fire();
      this.#timer?.dispose();
      if (this.#isVisible) this.#timer = this.#services.clock.setTimeout(() => this.#read(), refreshMs);
    });
  }
}
