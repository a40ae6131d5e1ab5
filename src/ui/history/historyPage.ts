import type { Disposable } from '../../base/lifecycle.ts';
import { type HistoryKind, historyKinds } from '../../contract/model/history.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { activeRunRows } from '../activity/activityRows.ts';
import { ChangeList } from '../activity/changeList.ts';
import { watchBanners } from '../banners/headerBanners.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { BasePage } from '../pages/basePage.ts';
import { tabInput, tabs } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { runPageKey } from '../rolling/rollingPageKey.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { eventTable, type HistoryInput } from './eventTable.ts';
import { feedSources } from './feedSources.ts';
import { historyAlarmBanners, historyContent, journalMenu } from './historyContent.ts';
import { parseObjectOption, peopleOf } from './historyControls.ts';
import { HistoryFeed } from './historyFeed.ts';
import {
  dayOf,
  daySchema,
  type HistoryFilter,
  type HistoryRange,
  historyRanges,
  parsePageKey,
  timeRangeOf,
  toPageKey,
} from './historyFilter.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import { type HistoryTab, historyTabs } from './historyTabs.ts';

/** The History page: polls for events and handles changes to the filter. */

/** Poll interval while the page is visible. */
const refreshMs = 5_000;

/**
 * Opens the History page. Returns `null` if the key is not a valid filter.
 *
 * @param poller provides the unfinished runs. A page that is embedded in another has none.
 */
export function openHistoryPage(
  pageKey: string,
  services: PageServices,
  poller?: ChangesPoller,
): PageController | null {
  const filter = parsePageKey(pageKey);
  return filter === null ? null : new HistoryPage(filter, services, poller);
}

const firstTab = 'changes';
/** The inputs that apply on every tab. */
const pageInputs = [tabInput, 'cluster', 'openJournal', 'verifyJournal', 'exportJournal'];

const noObject = { guest: null, guests: undefined, node: undefined } as const;

class HistoryPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #events = new DiffedTable(() => eventTable(this.#input()));
  readonly #runs: ChangeList | null = null;
  readonly #knownPeople = new Set<string>();
  #filter: HistoryFilter;
  #feed: HistoryFeed;
  /** Identifies the feed's servers and queries, to detect when they change. */
  #sourcesKey = '';
  readonly #poller: ChangesPoller | undefined;
  #tabName = firstTab;
  /** `null` on the first tab. */
  #tab: HistoryTab | null = null;
  #isVisible = false;
  #timer: Disposable | null = null;

  constructor(filter: HistoryFilter, services: PageServices, poller: ChangesPoller | undefined) {
    super();
    if (poller !== undefined)
      this.#runs = this.disposables.add(
        new ChangeList(activeRunRows, services, poller, () => this.changed.fire()),
      );
    this.#poller = poller;
    this.#filter = filter;
    this.#services = services;
    this.#feed = this.#newFeed();
    this.disposables.add(
      services.model.onDidChange(() => {
        // Adding or removing a connection changes which servers to query.
        if (this.#isVisible && this.#computeSourcesKey() !== this.#sourcesKey) this.#restart();
      }),
    );
    const alarms = () => historyAlarmBanners(services.model, this.#filter);
    this.disposables.add(watchBanners(services.model, alarms, () => this.changed.fire()));
  }

  get pageKey(): string {
    return toPageKey(this.#filter);
  }

  build(): PageContent {
    const hasChanges = this.#runs?.supportsChanges === true;
    const runs = this.#runs?.hasRows ? this.#runs.build(historyPageMessages.runsTitle()) : null;
    const content = {
      ...historyContent({ ...this.#input(), ...(hasChanges && { runs }) }, this.#events),
      tabs: tabs(this.#tabName, {
        [firstTab]: historyPageMessages.changesTab(),
        tasks: historyPageMessages.tasks(),
        runs: hasChanges || this.#tabName === 'runs' ? historyPageMessages.runsTab() : null,
        alarms: historyPageMessages.alarmsTab(),
      }),
    };
    if (this.#tab === null) return content;
    return {
      ...content,
      subtitle: '',
      summary: '',
      choices: [],
      buttons: [],
      menus: hasChanges ? [journalMenu] : [],
      blocks: this.#tab.blocks(this.#services.clock.now()),
    };
  }

  handle(input: PageInput): void | Promise<void> {
    const { name, value } = input;
    const { run } = this.#services;
    if (this.#tab !== null && !pageInputs.includes(name)) return this.#tab.handle(input);
    switch (name) {
      case tabInput:
        this.#showTab(value);
        return;
      case 'openJournal':
        return run('proxbox.audit.open');
      case 'cluster':
        this.#setFilter({ cluster: value, ...noObject });
        return;
      case 'guest': {
        const object = parseObjectOption(value);
        if (object !== null) this.#setFilter({ ...noObject, ...object });
        return;
      }
      case 'person':
        this.#setFilter({ person: value.slice(0, 200) || undefined });
        return;
      case 'result':
        this.#setFilter({ isFailedOnly: value === 'failed' || undefined });
        return;
      case 'range':
        this.#setRange(historyRanges.find((range) => range === value) ?? this.#filter.range);
        return;
      case 'from':
      case 'to':
        if (daySchema.safeParse(value).success) this.#setDay(name, value);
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
      case 'export':
        return run('proxbox.cluster.exportTimeline', this.#filter);
      case 'verifyJournal':
        return run('proxbox.audit.verify');
      case 'exportJournal':
        return run('proxbox.audit.export');
      case 'run':
      case 'rollingUpdate': {
        const [connectionId = '', ...uuid] = value.split('/');
        const address = { connectionId, runUuid: uuid.join('/') };
        return name === 'run'
          ? run('proxbox.intent.openRun', address)
          : run('proxbox.rollingUpdate.open', runPageKey(address));
      }
      default:
        return this.#runs?.handle(input);
    }
  }

  setVisible(isVisible: boolean): void {
    this.#runs?.setVisible(isVisible);
    this.#tab?.setVisible(isVisible);
    this.#isVisible = isVisible;
    this.#timer?.dispose();
    this.#timer = null;
    if (isVisible) this.#read();
  }

  override dispose(): void {
    this.#isVisible = false;
    this.#timer?.dispose();
    this.#tab?.dispose();
    super.dispose();
  }

  #showTab(name: string): void {
    const create = historyTabs.get(name);
    const poller = this.#poller;
    const onChange = (): void => this.changed.fire();
    this.#tab?.dispose();
    this.#tab =
      create && poller
        ? create({ services: this.#services, poller, cluster: this.#filter.cluster, onChange })
        : null;
    this.#tabName = this.#tab === null ? firstTab : name;
    this.#tab?.setVisible(this.#isVisible);
    onChange();
  }

  #input(): HistoryInput {
    const { model, clock } = this.#services;
    return {
      model,
      filter: this.#filter,
      snapshot: this.#feed.snapshot(),
      nowMs: clock.now(),
      knownPeople: this.#knownPeople,
    };
  }

  /** A date range starts as the range that was shown before. */
  #setRange(range: HistoryRange): void {
    const nowMs = this.#services.clock.now();
    const { fromMs, toMs } = timeRangeOf(this.#filter, nowMs);
    const hasDates = range === 'dates';
    this.#setFilter({
      range,
      from: hasDates ? dayOf(fromMs) : undefined,
      to: hasDates ? dayOf(toMs ?? nowMs) : undefined,
    });
  }

  /** Moves the other end of the range along if the two would cross. */
  #setDay(end: 'from' | 'to', day: string): void {
    const { from = day, to = day } = this.#filter;
    if (end === 'from') this.#setFilter({ from: day, to: day > to ? day : to });
    else this.#setFilter({ from: day < from ? day : from, to: day });
  }

  #setFilter(change: Partial<HistoryFilter>): void {
    for (const person of peopleOf(this.#feed.snapshot())) this.#knownPeople.add(person);
    this.#filter = { ...this.#filter, ...change };
    this.#restart();
  }

  /** Selects event kinds. All kinds are always loaded, so this affects only the display. */
  #showKinds(isShown: (kind: HistoryKind) => boolean): void {
    this.#filter = { ...this.#filter, kinds: historyKinds.filter(isShown) };
    this.changed.fire();
  }

  #restart(): void {
    this.#feed = this.#newFeed();
    if (this.#tab !== null) this.#showTab(this.#tabName);
    this.#read();
  }

  #newFeed(): HistoryFeed {
    const { model, clock } = this.#services;
    const filter = this.#filter;
    const range = () => timeRangeOf(filter, clock.now());
    this.#sourcesKey = this.#computeSourcesKey();
    return new HistoryFeed(feedSources(model, filter), () => range().fromMs, range().toMs);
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
