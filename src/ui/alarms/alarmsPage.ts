import { alarmSeverities } from '../../contract/model/alarms/alarmSeverity.ts';
import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { ChoicesBlock, PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { severityOf } from '../../domain/alarms/alarm.ts';
import { needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { namesOf } from '../../domain/alarms/guestNames.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import { nameText } from '../../domain/text/labels.ts';
import { BasePage } from '../pages/basePage.ts';
import { buttons, dropdown, pageButton, tabInput, tabs, text, timeframeDropdown } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { type SuppressionRow, suppressionRows } from '../silences/suppressionRows.ts';
import { AdvisoryReads } from './advisoryReads.ts';
import { announceAlarms } from './alarmAnnouncement.ts';
import { type AlarmFilter, matchesFilter, noFilter } from './alarmFilter.ts';
import { AlarmList } from './alarmList.ts';
import { alarmsInScope, isFullyLoaded } from './alarmScope.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';
import { ExpandedRows } from './expandedRows.ts';
import { historyBlocks } from './historyBlocks.ts';
import { noAlarmsLine } from './noAlarmsLine.ts';
import { notCheckedSection } from './notCheckedSection.ts';
import { readAlarmHistory, type ServerHistory } from './readAlarmHistory.ts';
import { silenceBlocks } from './silenceBlocks.ts';

/** The Alarms page, with its Active, History and Silences tabs. */

const tabNames = ['active', 'history', 'silences'] as const;
const rowsPerPage = 200;
const historyIntervalMs = 15_000;
const timeframeHours: Readonly<Record<LoadTimeframe, number>> = {
  hour: 1,
  day: 24,
  week: 7 * 24,
  month: 30 * 24,
  year: 365 * 24,
};

/** Opens the Alarms page for {@link allClusters}, or for the cluster, node, guest or storage with this id. */
export function openAlarmsPage(pageKey: string, services: PageServices): PageController {
  return new AlarmsPage(pageKey, services);
}

/** Only one instance is open at a time. */
class AlarmsPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #list: AlarmList;
  readonly #advisories: AdvisoryReads;
  readonly #history: PagePoller<readonly ServerHistory[]>;
  readonly #expandedHistory = new ExpandedRows();
  #tab: (typeof tabNames)[number] = 'active';
  #filter = noFilter;
  #timeframe: LoadTimeframe = 'week';
  #pageCount = 1;
  #isVisible = false;

  constructor(scope: string, services: PageServices) {
    super();
    const { model, clock } = services;
    this.#services = services;
    this.#list = new AlarmList(services, () => this.changed.fire());
    this.#advisories = this.disposables.add(new AdvisoryReads(services, () => this.changed.fire()));
    this.#history = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: () => historyIntervalMs,
        onChange: () => this.changed.fire(),
        read: () =>
          readAlarmHistory(model, {
            ...this.#filter,
            sinceMs: clock.now() - timeframeHours[this.#timeframe] * 3_600_000,
            pageCount: this.#pageCount,
          }),
      }),
    );
    this.disposables.add(model.onDidChange(() => this.changed.fire()));
    this.navigateTo(scope);
  }

  get pageKey(): string {
    return this.#filter.scope;
  }

  /** Shows the active alarms of a scope. For a cluster or a record, the first alarm is expanded. */
  navigateTo(pageKey: string): void {
    const scope = pageKey === '' ? allClusters : pageKey;
    this.#filter = { ...noFilter, scope };
    this.#showTab('active');
    const [first] = scope === allClusters ? [] : alarmsInScope(this.#services.model, scope);
    if (first !== undefined) this.#list.expand(first);
    this.changed.fire();
  }

  build(nowMs: number): PageContent {
    const { model } = this.#services;
    const { scope } = this.#filter;
    const alarms = alarmsInScope(model, scope);
    const suppressions = suppressionRows(model, model.clusterIdOf(scope) ?? null, nowMs);
    return {
      tab: messages.title(),
      title: messages.title(),
      subtitle: this.#subtitle(),
      state: severityCountsText(alarms),
      filter: { name: 'filter', label: messages.filter(), value: this.#filter.text },
      buttons: [pageButton('addSilence', messages.addSilence())],
      banners: [],
      tabs: tabs(this.#tab, {
        active: messages.activeTab(),
        history: messages.historyTab(),
        silences: messages.silencesTab({ count: suppressions.length }),
      }),
      summary: announceAlarms(model, alarms),
      blocks: [this.#toolbar(), ...this.#tabBlocks(alarms, suppressions)],
    };
  }

  async handle(input: PageInput): Promise<void> {
    const { name, value } = input;
    const { run } = this.#services;
    switch (name) {
      case 'addSilence':
        return run('proxbox.alarm.silence', this.#filter.scope);
      case 'remove':
        return run('proxbox.alarm.manageSilences', { suppression: value });
      case tabInput:
        this.#showTab(tabNames.find((tab) => tab === value) ?? this.#tab);
        break;
      case 'filter':
        this.#filter = { ...this.#filter, text: value };
        break;
      case 'more':
        this.#pageCount += 1;
        this.#history.refreshIfVisible();
        break;
      case 'cluster':
        this.#changeQuery({ scope: value });
        break;
      case 'severity':
        this.#changeQuery({ severity: alarmSeverities.find((severity) => severity === value) ?? null });
        break;
      case 'acknowledged':
        this.#changeQuery({ isAcknowledged: value === '' ? null : value === 'true' });
        break;
      case 'timeframe':
        this.#timeframe = loadTimeframes.find((timeframe) => timeframe === value) ?? this.#timeframe;
        this.#changeQuery({});
        break;
      case 'clear':
        this.#changeQuery(noFilter);
        break;
      default:
        if (this.#tab === 'history') this.#expandedHistory.handle(input);
        else if (await this.#list.handle(input)) this.#advisories.refresh();
    }
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#advisories.setVisible(isVisible && this.#tab === 'active');
    this.#history.setVisible(isVisible && this.#tab === 'history');
  }

  #showTab(tab: (typeof tabNames)[number]): void {
    this.#tab = tab;
    this.#changeQuery({});
  }

  #changeQuery(change: Partial<AlarmFilter>): void {
    this.#filter = { ...this.#filter, ...change };
    this.#pageCount = 1;
    this.#history.reset();
    this.setVisible(this.#isVisible);
  }

  /** Names the node, guest or storage that the page is limited to. */
  #subtitle(): string {
    const { model } = this.#services;
    const { scope } = this.#filter;
    const guest = model.guest(scope);
    const name =
      guest === undefined ? (model.node(scope) ?? model.storage(scope))?.name : namesOf(guest).label;
    return name === undefined ? '' : messages.affecting({ name: nameText(name) });
  }

  #toolbar(): PageBlock {
    const { model } = this.#services;
    const { scope, severity, isAcknowledged, text: searchText } = this.#filter;
    const all = { value: '', label: messages.all() };
    const choices: ChoicesBlock[] = [clusterDropdown(model, model.clusterIdOf(scope) ?? scope)];
    if (this.#tab !== 'silences')
      choices.push(
        dropdown('severity', messages.severity(), severity ?? '', [
          all,
          ...alarmSeverities.map((value) => ({ value, label: messages[value]() })),
        ]),
      );
    if (this.#tab === 'history') choices.push(timeframeDropdown(this.#timeframe));
    if (this.#tab === 'active')
      choices.push(
        dropdown('acknowledged', messages.acknowledgment(), String(isAcknowledged ?? ''), [
          all,
          { value: 'false', label: messages.unacknowledged() },
          { value: 'true', label: messages.acknowledged() },
        ]),
      );
    const isFiltered =
      scope !== allClusters || severity !== null || isAcknowledged !== null || searchText !== '';
    return {
      id: 'filters',
      ...buttons(isFiltered ? pageButton('clear', messages.clearFilters()) : null),
      choices,
    };
  }

  #tabBlocks(alarms: readonly Alarm[], suppressions: readonly SuppressionRow[]): PageBlock[] {
    switch (this.#tab) {
      case 'active':
        return this.#activeBlocks(alarms);
      case 'history':
        return historyBlocks(this.#services.model, this.#history.value, this.#filter, this.#expandedHistory);
      case 'silences':
        return silenceBlocks(suppressions, this.#filter.text);
    }
  }

  #activeBlocks(alarms: readonly Alarm[]): PageBlock[] {
    const { model } = this.#services;
    const { scope } = this.#filter;
    const matching = alarms.filter((alarm) => matchesFilter(model, alarm, this.#filter));
    const visible = matching.slice(0, this.#pageCount * rowsPerPage);
    const blocks: PageBlock[] = [];
    if (!alarms.some(needsAttention) || !isFullyLoaded(model, scope))
      blocks.push({ id: 'verdict', ...text(noAlarmsLine(model, scope, alarms)) });
    if (visible.length > 0)
      blocks.push({
        id: 'alarms',
        ...this.#list.build(groupByCluster(visible), { isCompact: false }),
      });
    else if (alarms.length > 0) blocks.push({ id: 'empty', ...text(messages.noMatch()) });
    if (visible.length > 0 && visible.length < alarms.length) {
      const count = messages.shownOfTotal({ shown: visible.length, total: alarms.length });
      blocks.push({ id: 'count', ...text([{ muted: count }]) });
    }
    if (visible.length < matching.length)
      blocks.push({ id: 'more', ...buttons(pageButton('more', messages.showMore())) });
    const { notChecked, isLoading } = this.#advisories.gaps(
      selectedClusters(model, model.clusterIdOf(scope) ?? scope),
    );
    if (!isLoading && notChecked.length > 0) blocks.push(notCheckedSection(notChecked, true));
    return blocks;
  }
}

/** Keeps each cluster's alarms of one severity together, behind the most urgent one. */
function groupByCluster(alarms: readonly Alarm[]): Alarm[] {
  const groupOf = (alarm: Alarm): string => `${severityOf(alarm)} ${alarm.clusterId}`;
  const groups = alarms.map(groupOf);
  return [...alarms].sort((a, b) => groups.indexOf(groupOf(a)) - groups.indexOf(groupOf(b)));
}
