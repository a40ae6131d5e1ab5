import type { Disposable } from '../../base/lifecycle.ts';
import { type FleetEventKind, fleetEventKinds } from '../../contract/model/fleetEvent.ts';
import type { PageInput } from '../../contract/page.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { watchBanners } from '../banners/leadingBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { parseQuestion } from '../pages/question.ts';
import { ListedTable } from '../table/listedTable.ts';
import { eventTable, type TimelineFacts } from './eventTable.ts';
import { feedSources } from './feedSources.ts';
import { rangeMs, type TimelineChoice, timelineChoiceSchema, timelineRanges } from './timelineChoice.ts';
import { timelineAlarms, timelineContent } from './timelineContent.ts';
import { TimelineFeed } from './timelineFeed.ts';

/** The timeline page: polls for events and handles changes to the filter. */

/** Poll interval while the page is visible. */
const refreshMs = 5_000;

/** Returns the page key with the initial filter for a cluster (`null` for all clusters) and, optionally, a guest. */
export function aboutTimeline(cluster: string | null, guest: number | null): string {
  const choice: TimelineChoice = {
    cluster: cluster ?? allClusters,
    guest,
    kinds: [...fleetEventKinds],
    range: guest === null ? 'hour' : 'day',
  };
  return JSON.stringify(choice);
}

/** Opens the timeline page. Returns `null` if the key is not a valid filter. */
export function openTimelinePage(about: string, surroundings: PageSurroundings): ConsolePage | null {
  const choice = parseQuestion(about, timelineChoiceSchema);
  return choice === null ? null : new TimelinePage(choice, surroundings);
}

class TimelinePage extends BasePage implements ConsolePage {
  readonly #surroundings: PageSurroundings;
  readonly #events = new ListedTable(() => eventTable(this.#facts()));
  #choice: TimelineChoice;
  #feed: TimelineFeed;
  /** Identifies the feed's servers and queries, to detect when they change. */
  #sourcesKey = '';
  #isVisible = false;
  #next: Disposable | null = null;

  constructor(choice: TimelineChoice, surroundings: PageSurroundings) {
    super();
    this.#choice = choice;
    this.#surroundings = surroundings;
    this.#feed = this.#newFeed();
    this.owned.add(
      surroundings.model.onDidChange(() => {
        // Adding or removing a connection changes which servers to query.
        if (this.#isVisible && this.#sources() !== this.#sourcesKey) this.#startOver();
      }),
    );
    const alarms = () => timelineAlarms(surroundings.model, this.#choice);
    this.owned.add(watchBanners(surroundings.model, alarms, () => this.changed.fire()));
  }

  get about(): string {
    return JSON.stringify(this.#choice);
  }

  build(): PageContent {
    return timelineContent(this.#facts(), this.#events);
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    const { run } = this.#surroundings;
    switch (name) {
      case 'cluster':
        this.#choose({ cluster: value, guest: null });
        return;
      case 'guest':
        this.#choose({ guest: value === '' ? null : Number(value) });
        return;
      case 'range':
        this.#choose({ range: timelineRanges.find((range) => range === value) ?? this.#choice.range });
        return;
      case 'kind':
        this.#toggle(value);
        return;
      case 'more':
        this.#follow(this.#feed.more());
        return;
      case 'refresh':
        this.#read();
        return run('proxbox.view.refresh');
      case 'export':
        return run('proxbox.cluster.exportTimeline', this.#choice);
    }
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#next?.dispose();
    this.#next = null;
    if (isVisible) this.#read();
  }

  override dispose(): void {
    this.#isVisible = false;
    this.#next?.dispose();
    super.dispose();
  }

  #facts(): TimelineFacts {
    const { model, clock } = this.#surroundings;
    return { model, choice: this.#choice, snapshot: this.#feed.snapshot(), nowMs: clock.now() };
  }

  #choose(change: Partial<TimelineChoice>): void {
    this.#choice = { ...this.#choice, ...change };
    this.#startOver();
  }

  /** Toggles an event kind. All kinds are always loaded, so this affects only the display. */
  #toggle(kind: string): void {
    const { kinds } = this.#choice;
    const isShown = (each: FleetEventKind): boolean => kinds.includes(each) !== (each === kind);
    this.#choice = { ...this.#choice, kinds: fleetEventKinds.filter(isShown) };
    this.changed.fire();
  }

  #startOver(): void {
    this.#feed = this.#newFeed();
    this.#read();
  }

  #newFeed(): TimelineFeed {
    const { model, clock } = this.#surroundings;
    const { range } = this.#choice;
    this.#sourcesKey = this.#sources();
    return new TimelineFeed(feedSources(model, this.#choice), () => clock.now() - rangeMs[range]);
  }

  #sources(): string {
    return feedSources(this.#surroundings.model, this.#choice)
      .map(({ connectionId, queries }) => `${connectionId} ${JSON.stringify(queries)}`)
      .join('\n');
  }

  #read(): void {
    this.#next?.dispose();
    this.#next = null;
    this.#follow(this.#feed.refresh());
  }

  /**
   * Updates the page when a load starts and ends, and schedules the next one. Ignores the result if the feed has been
   * replaced.
   */
  #follow(request: Promise<void>): void {
    const feed = this.#feed;
    this.changed.fire();
    void request.then(() => {
      if (feed !== this.#feed) return;
      this.changed.fire();
      this.#next?.dispose();
      if (this.#isVisible) this.#next = this.#surroundings.clock.setTimeout(() => this.#read(), refreshMs);
    });
  }
}
