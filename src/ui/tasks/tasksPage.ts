import * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import type { PageInput } from '../../contract/page.ts';
import type { Banner } from '../../contract/panels.ts';
import { routes } from '../../contract/routes.ts';
import { clusterDisplayName, allClusters } from '../../domain/fleet/clusterNames.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { leadingBanners, watchBanners } from '../banners/leadingBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import { listChoice, liveTable, ownButton } from '../pages/blocks.ts';
import { clusterChoice } from '../pages/clusterChoice.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { parseQuestion } from '../pages/question.ts';
import { serverOf } from '../serverOf.ts';
import { ListedTable } from '../table/listedTable.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failedTaskMessages } from './failedTaskMessages.ts';
import { rangeStartMs, type TaskRange, taskRanges } from './taskRange.ts';
import { failedTaskTable, type ServerTasks } from './taskTable.ts';

/** The Failed Tasks page. */

/** The polling interval while the page is visible. */
const everyMs = 60_000;

const rangeSchema = z.enum(['night', 'day', 'week']);
const questionSchema = z.tuple([z.string().max(400), rangeSchema]);

/**
 * Returns the key that identifies a Failed Tasks page.
 *
 * @param scope the id of a cluster or node, or `null` for all clusters.
 */
export function aboutFailedTasks(place: string | null, range: TaskRange = 'night'): string {
  return JSON.stringify([place ?? allClusters, range]);
}

/** Opens the Failed Tasks page for all clusters, one cluster or one node. */
export function openTasksPage(about: string, surroundings: PageSurroundings): ConsolePage | null {
  const question = parseQuestion(about, questionSchema);
  return question === null ? null : new TasksPage(question[0], question[1], surroundings);
}

/** Only one instance is open at a time, and the user switches the cluster and time range within it. */
class TasksPage extends BasePage implements ConsolePage {
  readonly #surroundings: PageSurroundings;
  readonly #poller: PagePoller<readonly ServerTasks[]>;
  readonly #table: ListedTable;
  #place: string;
  #range: TaskRange;

  constructor(place: string, range: TaskRange, surroundings: PageSurroundings) {
    super();
    this.#place = place;
    this.#range = range;
    this.#surroundings = surroundings;
    const { model, clock } = surroundings;
    this.#poller = this.owned.add(
      new PagePoller({
        clock,
        everyMs: () => everyMs,
        changed: () => this.changed.fire(),
        read: () => this.#read(),
      }),
    );
    const clusters = (): string =>
      model
        .clusters()
        .map(({ id }) => id)
        .sort()
        .join();
    let known = clusters();
    this.owned.add(
      model.onDidChange(() => {
        if (known === clusters()) return;
        // A cluster that appears after the page was opened, as after a window reload, has not been queried yet.
        known = clusters();
        this.#poller.renew();
        this.changed.fire();
      }),
    );
    this.owned.add(
      watchBanners(
        model,
        () => this.#banners(),
        () => this.changed.fire(),
      ),
    );
    this.#table = new ListedTable(() =>
      failedTaskTable(model, this.#place, this.#poller.value, clock.now()),
    );
  }

  get about(): string {
    return aboutFailedTasks(this.#place, this.#range);
  }

  turnTo(about: string): void {
    const [place, range] = parseQuestion(about, questionSchema) ?? [this.#place, this.#range];
    this.#place = place;
    this.#range = range;
    this.#renew();
  }

  build(): PageContent {
    const { model } = this.#surroundings;
    const answers = this.#poller.value;
    const count = answers?.reduce(
      (sum, { answer }) => sum + ('tasks' in answer ? answer.tasks.length : 0),
      0,
    );
    const node = model.node(this.#place);
    const entry = model.entryOf(this.#place);
    return {
      tab: failedTaskMessages.title(),
      title:
        node === undefined
          ? failedTaskMessages.title()
          : failedTaskMessages.nodeTitle({ node: nameText(node.name) }),
      subtitle: entry === undefined ? commonMessages.allClusters() : clusterDisplayName(model, entry),
      state: count === undefined ? [{ state: loadingState }] : '',
      choices: [
        clusterChoice(model, entry?.id ?? allClusters),
        listChoice(
          'range',
          commonMessages.timeRange(),
          this.#range,
          Object.entries(taskRanges).map(([value, label]) => ({ value, label })),
        ),
      ],
      buttons: [ownButton('refresh', commonMessages.refresh())],
      banners: this.#banners(),
      summary: count === undefined ? '' : failedTaskMessages.summary({ count }),
      blocks: [liveTable('tasks', this.about, this.#table)],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === 'cluster') this.#place = value;
    if (name === 'range') this.#range = rangeSchema.safeParse(value).data ?? this.#range;
    this.#renew(name !== 'refresh');
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  #banners(): Banner[] {
    const { model } = this.#surroundings;
    return leadingBanners(model, model.clusterIdOf(this.#place) ?? this.#place);
  }

  #renew(isOther = true): void {
    void this.#poller.readNow(isOther);
    this.changed.fire();
  }

  async #read(): Promise<readonly ServerTasks[]> {
    const { model, clock } = this.#surroundings;
    const sinceMs = rangeStartMs(this.#range, clock.now());
    const entry = model.entryOf(this.#place);
    const node = model.node(this.#place)?.name;
    const connections = entry === undefined ? model.connections : [entry.connection];
    // Without a server to query, an empty result would wrongly suggest that no task failed.
    if (connections.length === 0 || (this.#place !== allClusters && entry === undefined))
      throw new Error(failedTaskMessages.clusterNotLoaded());
    return Promise.all(
      connections.map(async (connection) => {
        const since = Math.max(0, Math.floor((sinceMs - model.clockOffsetMs(connection.id)) / 1000));
        const query = {
          since: String(since),
          ...(entry === undefined ? {} : { cluster: entry.record.key }),
          ...(node === undefined ? {} : { node }),
        };
        const answer = await serverOf(connection)
          .read(routes.failedTasks, {}, query)
          .catch((error: unknown) => toFleetError(error));
        return { connection, answer };
      }),
    );
  }
}

const loadingState = stateView(failedTaskMessages.loading, 'busy', 'sync', failedTaskMessages.loadingTasks());
