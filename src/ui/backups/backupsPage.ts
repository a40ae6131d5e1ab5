import { formatNameList } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import type { Line, PageBlock, PageInput, Tile } from '../../contract/pages/page.ts';
import type { ActionMenu } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import {
  type BackupTotals,
  backupTotals,
  describeUninspected,
  summarizeBackups,
} from '../../domain/backups/backupHealth.ts';
import { backupHealthMessages as healthMessages } from '../../domain/backups/backupHealthMessages.ts';
import { backupServerState } from '../../domain/backups/backupServerStates.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { isEveryBackupUnchecked } from '../../domain/summary/countBackups.ts';
import { monitorsNodes } from '../../domain/summary/fleetShape.ts';
import { headerBanners, watchBanners } from '../banners/headerBanners.ts';
import type { Host } from '../host/host.ts';
import { BasePage } from '../pages/basePage.ts';
import { pageButton, tabInput, tabs, text, tiles } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import { tableNotice, warningNotice } from '../pages/dataNotices.ts';
import { explainUnmonitored, withUnmonitoredClusters } from '../pages/notMonitored.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import {
  BackupData,
  BackupServerData,
  type BackupsView,
  type GuestBackupRow,
  type ServerRow,
} from './backupData.ts';
import { toBackupCsv, toBackupReport } from './backupExport.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';
import { backupServerBlocks } from './backupServerBlocks.ts';
import { guestBackupBlocks, moreInput, pageSize, searchTextOf } from './guestBackupList.ts';
import { jobButtons } from './jobButtons.ts';
import { jobListBlocks } from './jobList.ts';
import { formatDate } from './reportFormats.ts';

/** The Backups page, which shows for every guest whether it can be restored, and from where. */

/** A longer list of jobs would push the guests off the first screen, so it follows them. */
const maxJobsFirst = 4;

type ExportHost = Pick<Host, 'saveFile' | 'notify' | 'progress'>;

/** Opens the Backups page for one cluster or for {@link allClusters}. */
export function openBackupsPage(pageKey: string, services: PageServices, host: ExportHost): PageController {
  return new BackupsPage(pageKey === '' ? allClusters : pageKey, services, host);
}

class BackupsPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #host: ExportHost;
  readonly #data: BackupData;
  readonly #servers: BackupServerData;
  #selected: string;
  #tab: 'guests' | 'servers' = 'guests';
  #filter = '';
  #limit = pageSize;
  #isVisible = false;
  #polledIds = '';

  constructor(selected: string, services: PageServices, host: ExportHost) {
    super();
    const { model } = services;
    const fire = (): void => this.changed.fire();
    this.#services = services;
    this.#host = host;
    this.#selected = selected;
    this.#data = this.disposables.add(new BackupData(services, fire));
    this.#servers = this.disposables.add(new BackupServerData(services, fire));
    this.disposables.add(watchBanners(model, () => headerBanners(model, this.#selected), fire));
    this.disposables.add(model.onDidChange(() => this.#poll()));
  }

  get pageKey(): string {
    return this.#selected;
  }

  navigateTo(pageKey: string): void {
    this.#selected = pageKey === '' ? allClusters : pageKey;
    this.#limit = pageSize;
    this.#poll();
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#poll();
  }

  build(): PageContent {
    const { model } = this.#services;
    const view = this.#data.view(this.#entries());
    const totals = totalsOf(view);
    const servers = this.#serverRows();
    const tab = servers.length === 0 ? 'guests' : this.#tab;
    const hasServerProblem = servers.some(({ server }) => isProblemTone(backupServerState(server).tone));
    return withUnmonitoredClusters(model, this.#selected, {
      tab: messages.title(),
      title: messages.title(),
      subtitle: '',
      state: '',
      choices: [clusterDropdown(model, this.#selected)],
      ...(tab === 'guests' && { filter: { name: 'filter', label: messages.filter(), value: this.#filter } }),
      buttons: [pageButton('whatIf', messages.whatIf())],
      menus: [
        ...this.#jobMenus(view),
        {
          label: messages.export(),
          groups: [[pageButton('csv', messages.exportCsv()), pageButton('html', messages.saveReport())]],
        },
      ],
      banners: headerBanners(model, this.#selected),
      summary: backupSummary(view),
      ...(servers.length > 0 && {
        tabs: tabs(
          tab,
          { guests: commonMessages.guests(), servers: messages.servers() },
          hasServerProblem ? { servers: 'warn' } : {},
        ),
      }),
      blocks: tab === 'servers' ? backupServerBlocks(servers) : this.#guestBlocks(view, totals),
    });
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === 'whatIf') return this.#services.run('proxbox.cluster.whatIfLost', this.#selected);
    if (name === 'csv' || name === 'html') return this.#export(name);
    if (name === 'cluster') return this.navigateTo(value);
    if (name === tabInput) this.#tab = value === 'servers' ? value : 'guests';
    if (name === 'filter') this.#filter = value;
    if (name === moreInput) this.#limit += pageSize;
    this.changed.fire();
  }

  /** The names of jobs identify them only within one cluster. */
  #jobMenus({ rows }: BackupsView): ActionMenu[] {
    const [entry, other] = this.#entries();
    if (entry === undefined || other !== undefined) return [];
    const actions = jobButtons(
      this.#services.model,
      entry,
      rows.map(({ guest }) => guest),
    );
    return actions.length === 0 ? [] : [{ label: messages.jobsMenu(), groups: [actions] }];
  }

  #entries(): readonly ClusterEntry[] {
    return selectedClusters(this.#services.model, this.#selected).filter(monitorsNodes);
  }

  #poll(): void {
    const entries = this.#entries();
    this.#data.setClusters(this.#isVisible ? entries : []);
    this.#servers.setClusters(entries, this.#isVisible);
    const ids = entries.map(({ id }) => id).join();
    if (ids === this.#polledIds) return;
    this.#polledIds = ids;
    this.changed.fire();
  }

  #serverRows(): ServerRow[] {
    const key = this.#services.model.cluster(this.#selected)?.key;
    return this.#servers.rows.filter(({ server }) => key === undefined || server.clusters.includes(key));
  }

  #matching(rows: readonly GuestBackupRow[]): readonly GuestBackupRow[] {
    const filter = this.#filter.trim().toLowerCase();
    return filter === '' ? rows : rows.filter((row) => searchTextOf(row).includes(filter));
  }

  #guestBlocks(view: BackupsView, totals: BackupTotals): PageBlock[] {
    const { rows, unmonitored, isLoading } = view;
    const figures = totals.total === 0 ? [] : [tiles('totals', ...totalTiles(totals, isLoading))];
    if (rows.length === 0 && isLoading)
      return [...figures, { id: 'loading', ...text([{ muted: messages.loading() }]) }];
    const notice = tableNotice(view.notices);
    const addresses = formatNameList(unmonitored, 3);
    const jobs = jobListBlocks(this.#services.model, this.#entries());
    const isJobListShort =
      this.#entries().flatMap(({ record }) => record.backups?.jobs ?? []).length <= maxJobsFirst;
    return [
      ...(notice === null ? [] : [{ id: 'notice', ...warningNotice(notice) }]),
      ...figures,
      ...describeUninspected(view.uninspectedCount).map((muted) => ({
        id: 'uninspected',
        ...text([{ muted }]),
      })),
      ...(isJobListShort ? jobs : []),
      ...guestBackupBlocks(this.#services.model, this.#matching(rows), {
        limit: this.#limit,
        showsCluster: this.#entries().length > 1,
      }),
      ...(isJobListShort ? [] : jobs),
      ...(addresses === ''
        ? []
        : [{ id: 'unmonitored', ...text([{ muted: messages.unmonitored({ addresses }) }]) }]),
    ];
  }

  /** Exports all guests of the selected clusters, because a filtered report would look complete. */
  async #export(format: 'csv' | 'html'): Promise<void> {
    const { clock, model } = this.#services;
    const omitted = selectedClusters(model, this.#selected)
      .filter((entry) => !monitorsNodes(entry))
      .map((entry) => explainUnmonitored(model, entry));
    const title = messages.exportTitle();
    const file = await this.#host.saveFile({
      title,
      fileName: `backups-${formatDate(clock.now())}.${format}`,
      formats: [format],
      read: async () => {
        await this.#host.progress(messages.loading(), () => this.#data.load(this.#entries()));
        const { rows, notices, uninspectedCount } = this.#data.view(this.#entries());
        const notes = [...notices, ...omitted, ...describeUninspected(uninspectedCount)];
        return format === 'csv' ? toBackupCsv(rows) : toBackupReport(rows, notes, clock.now());
      },
    });
    if (file === undefined) return;
    const notice = tableNotice(this.#data.view(this.#entries()).notices);
    const saved = (format === 'csv' ? messages.csvSaved : messages.reportSaved)({ file: file.name });
    void this.#host.notify(notice === null ? 'info' : 'warning', joinSentences(saved, notice, ...omitted));
  }
}

/** Summarizes the backups of the selected clusters in one line. */
export function backupSummary(view: BackupsView): string {
  const { rows, notices, isLoading } = view;
  if (rows.length === 0 && isLoading) return messages.loading();
  const summary = summarizeBackups(totalsOf(view));
  return isLoading || notices.length > 0 ? messages.incomplete({ summary }) : summary;
}

/** Each count filters the table. */
function totalTiles(totals: BackupTotals, isLoading: boolean): (Tile | null)[] {
  const { total, missing, atRisk, unknown, awaitingFirst, excluded } = totals;
  const filtering = (coloredText: string, tone: Tone, value: string): Line => [
    { coloredText, tone, action: { kind: 'input', name: 'filter', value } },
  ];
  const missingData: Line | null = isEveryBackupUnchecked(totals)
    ? [{ muted: isLoading ? commonMessages.checking() : commonMessages.unknown() }]
    : null;
  const count = (value: number, tone: Tone, filter: string): Line =>
    value === 0 ? (missingData ?? '0') : filtering(String(value), tone, filter);
  return [
    {
      label: healthMessages.ok(),
      value:
        missingData ??
        filtering(commonMessages.usedOfTotal({ used: totals.ok, total }), 'neutral', healthMessages.ok()),
    },
    {
      label: healthMessages.missing(),
      value: count(missing, 'fail', healthMessages.missing()),
      ...(awaitingFirst > 0 && {
        detail: filtering(
          healthMessages.awaitingFirstCount({ count: awaitingFirst }),
          'neutral',
          healthMessages.awaitingFirst(),
        ),
      }),
    },
    { label: healthMessages.atRisk(), value: count(atRisk, 'warn', healthMessages.atRisk()) },
    unknown === 0
      ? null
      : {
          label: healthMessages.unknown(),
          value: count(unknown, 'unknown', healthMessages.unknown()),
          ...(isLoading && { detail: messages.loading() }),
        },
    excluded === 0
      ? null
      : { label: messages.withExcluded(), value: count(excluded, 'warn', messages.excludedDisks()) },
  ];
}

function totalsOf({ rows, unloadedCount }: BackupsView): BackupTotals {
  const totals = backupTotals(rows.map(({ guest }) => guest));
  return { ...totals, total: totals.total + unloadedCount, unknown: totals.unknown + unloadedCount };
}
