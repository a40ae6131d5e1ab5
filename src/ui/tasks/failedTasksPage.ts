import * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import type { PageInput } from '../../contract/page.ts';
import type { Banner } from '../../contract/pageElements.ts';
import { routes } from '../../contract/routes.ts';
import type { StateView } from '../../contract/stateView.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { headerBanners, watchBanners } from '../banners/headerBanners.ts';
import { taskState } from '../changes/guestTasks.ts';
import { BasePage } from '../pages/basePage.ts';
import { dropdown, liveTable, pageButton } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failedTaskMessages } from './failedTaskMessages.ts';
import { failedTaskTable, type ServerTasks } from './taskTable.ts';

/** The Failed Tasks page. */

/** The polling interval while the page is visible. */
const pollIntervalMs = 60_000;

const rangeSchema = z.enum(['night', 'day', 'week']);
const paramsSchema = z.tuple([z.string().max(400), rangeSchema]);

/**
 * Returns the key that identifies a Failed Tasks page.
 *
 * @param scope the id of a cluster or node, or `null` for all clusters.
 */
export function failedTasksPageKey(scope: string | null, range: TaskRange = 'night'): string {
  return JSON.stringify([scope ?? allClusters, range]);
}

/** Opens the Failed Tasks page for all clusters, one cluster or one node. */
export function openFailedTasksPage(pageKey: string, services: PageServices): PageController | null {
  const params = parsePageParams(pageKey, paramsSchema);
  return params === null ? null : new FailedTasksPage(params[0], params[1], services);
}

/** Only one instance is open at a time, and the user switches the cluster and time range within it. */
class FailedTasksPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #poller: PagePoller<readonly ServerTasks[]>;
  readonly #table: DiffedTable;
  #scope: string;
  #range: TaskRange;

  constructor(scope: string, range: TaskRange, services: PageServices) {
    super();
    this.#scope = scope;
    this.#range = range;
    this.#services = services;
    const { model, clock } = services;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: () => pollIntervalMs,
        onChange: () => this.changed.fire(),
        read: () => this.#read(),
      }),
    );
    const clusterIdsKey = (): string =>
      model
        .clusters()
        .map(({ id }) => id)
        .sort()
        .join();
    let previousClusterIds = clusterIdsKey();
    this.disposables.add(
      model.onDidChange(() => {
        if (previousClusterIds === clusterIdsKey()) return;
        // A cluster that appears after the page was opened, as after a window reload, has not been queried yet.
        previousClusterIds = clusterIdsKey();
        this.#poller.refreshIfVisible();
        this.changed.fire();
      }),
    );
    this.disposables.add(
      watchBanners(
        model,
        () => this.#banners(),
        () => this.changed.fire(),
      ),
    );
    this.#table = new DiffedTable(() => failedTaskTable(model, this.#scope, this.#poller.value, clock.now()));
  }

  get pageKey(): string {
    return failedTasksPageKey(this.#scope, this.#range);
  }

  navigateTo(pageKey: string): void {
    const [scope, range] = parsePageParams(pageKey, paramsSchema) ?? [this.#scope, this.#range];
    this.#scope = scope;
    this.#range = range;
    this.#reload();
  }

  build(): PageContent {
    const { model } = this.#services;
    const responses = this.#poller.value;
    const states = responses === null ? [loadingState] : outcomeStates(responses);
    const node = model.node(this.#scope);
    const entry = model.entryOf(this.#scope);
    return {
      tab: failedTaskMessages.title(),
      title:
        node === undefined
          ? failedTaskMessages.title()
          : failedTaskMessages.nodeTitle({ node: nameText(node.name) }),
      subtitle: entry === undefined ? commonMessages.allClusters() : clusterDisplayName(model, entry),
      state: states.flatMap((state) => [{ state }, '\u2003']),
      choices: [
        clusterDropdown(model, entry?.id ?? allClusters),
        dropdown(
          'range',
          commonMessages.timeRange(),
          this.#range,
          Object.entries(taskRanges).map(([value, label]) => ({ value, label })),
        ),
      ],
      buttons: [pageButton('refresh', commonMessages.refresh())],
      banners: this.#banners(),
      summary: responses === null ? '' : states.map(({ label }) => label).join(', '),
      blocks: [liveTable('tasks', this.pageKey, this.#table)],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === 'cluster') this.#scope = value;
    if (name === 'range') this.#range = rangeSchema.safeParse(value).data ?? this.#range;
    this.#reload(name !== 'refresh');
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  #banners(): Banner[] {
    const { model } = this.#services;
    return headerBanners(model, model.clusterIdOf(this.#scope) ?? this.#scope);
  }

  #reload(discardValue = true): void {
    void this.#poller.readNow(discardValue);
    this.changed.fire();
  }

  async #read(): Promise<readonly ServerTasks[]> {
    const { model, clock } = this.#services;
    const sinceMs = rangeStartMs(this.#range, clock.now());
    const entry = model.entryOf(this.#scope);
    const node = model.node(this.#scope)?.name;
    const connections = entry === undefined ? model.connections : [entry.connection];
    // Without a server to query, an empty result would wrongly suggest that no task failed.
    if (connections.length === 0 || (this.#scope !== allClusters && entry === undefined))
      throw new Error(failedTaskMessages.clusterNotLoaded());
    return Promise.all(
      connections.map(async (connection) => {
        const since = Math.max(0, Math.floor((sinceMs - model.clockOffsetMs(connection.id)) / 1000));
        const query = {
          since: String(since),
          ...(entry === undefined ? {} : { cluster: entry.record.key }),
          ...(node === undefined ? {} : { node }),
        };
        const response = await asFleetConnection(connection)
          .read(routes.failedTasks, { query })
          .catch((error: unknown) => toFleetError(error));
        return { connection, response };
      }),
    );
  }
}

/** Counts failures and warnings separately, because a task with warnings still succeeded. */
function outcomeStates(responses: readonly ServerTasks[]): StateView[] {
  const tasks = responses.flatMap(({ response }) => ('tasks' in response ? response.tasks : []));
  const warnings = tasks.filter((task) => taskState(task).tone === 'warn').length;
  const count = tasks.length - warnings;
  const isIncomplete = responses.some(
    ({ response }) =>
      !('tasks' in response) || response.unreadableNodes.length + response.truncatedNodes.length > 0,
  );
  const failures = failedTaskMessages.summary.message({ count });
  return [
    ...(count > 0 ? [stateView(failures, 'fail', 'error', '')] : []),
    ...(count === 0 && !isIncomplete ? [stateView(failures, 'neutral', 'info', '')] : []),
    ...(warnings > 0
      ? [stateView(failedTaskMessages.withWarnings.message({ count: warnings }), 'warn', 'warning', '')]
      : []),
    ...(isIncomplete ? [stateView(failedTaskMessages.incomplete, 'unknown', 'question', '')] : []),
  ];
}

const loadingState = stateView(failedTaskMessages.loading, 'busy', 'sync', failedTaskMessages.loadingTasks());

/** The time ranges of the Failed Tasks page, with their labels. */
export const taskRanges = {
  night: failedTaskMessages.lastNight(),
  day: failedTaskMessages.last24Hours(),
  week: failedTaskMessages.last7Days(),
} as const;
export type TaskRange = keyof typeof taskRanges;

const hourMs = 3_600_000;

/** The local hour at which "last night" begins. */
const eveningHour = 18;

/**
 * Returns the start of a range in epoch milliseconds. "Last night" starts at 18:00 yesterday, or at 18:00 today if
 * it is 22:00 or later.
 */
export function rangeStartMs(range: TaskRange, nowMs: number): number {
  if (range !== 'night') return nowMs - (range === 'day' ? 24 : 7 * 24) * hourMs;
  const evening = new Date(nowMs);
  evening.setHours(eveningHour, 0, 0, 0);
  // At 20:00, "last night" still means the previous night.
  if (evening.getTime() > nowMs - 4 * hourMs) evening.setDate(evening.getDate() - 1);
  return evening.getTime();
}
