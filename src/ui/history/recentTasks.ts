import { formatNameList } from '../../base/format.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { compareNatural, plainText, toSentence } from '../../base/text.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { FailedTasks } from '../../contract/model/failedTasks.ts';
import type { Block, ChoicesBlock, PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { buttons, dropdown, section, text } from '../pages/blocks.ts';
import { requestErrorText, staleDataText, warningNotice } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { taskList } from './taskList.ts';
import { taskListMessages as messages } from './taskListMessages.ts';

const pollIntervalMs = 10_000;
const maxRows = 200;
const summaryRows = 5;
const filterInput = 'taskFilter';

interface PolledTasks extends FailedTasks {
  readonly readAtMs: number;
}

/** The tasks of a cluster or node. It polls only while it is visible. */
export class RecentTasks implements Disposable {
  readonly #services: PageServices;
  readonly #recordId: string;
  readonly #onChange: () => void;
  readonly #poller: PagePoller<PolledTasks>;
  #isFailedOnly = false;

  /** @param recordId the ID of a cluster or node. */
  constructor(services: PageServices, recordId: string, onChange: () => void) {
    this.#services = services;
    this.#recordId = recordId;
    this.#onChange = onChange;
    this.#poller = new PagePoller({
      clock: services.clock,
      intervalMs: () => pollIntervalMs,
      onChange,
      read: () => this.#read(),
    });
  }

  /** @param clusters the History page's choice of a cluster, which replaces the button that leads to that page. */
  blocks(nowMs: number, clusters?: ChoicesBlock): PageBlock[] {
    const filter = dropdown(filterInput, messages.show(), this.#isFailedOnly ? 'failed' : 'all', [
      { value: 'all', label: messages.all() },
      { value: 'failed', label: messages.failed() },
    ]);
    const allChanges = {
      label: messages.showAllChanges(),
      action: { kind: 'timeline', id: this.#recordId },
    } as const;
    return [
      {
        id: filterInput,
        ...buttons(clusters ? null : allChanges),
        choices: clusters ? [clusters, filter] : [filter],
      },
      ...this.#listBlocks(nowMs, maxRows).map((block, index) => ({
        ...block,
        id: block.kind === 'list' ? 'tasks' : `taskNote${index}`,
      })),
    ];
  }

  /** Returns the latest few tasks as a section of another page. */
  summary(nowMs: number): PageBlock {
    return section('recentTasks', messages.recent(), ...this.#listBlocks(nowMs, summaryRows));
  }

  #listBlocks(nowMs: number, rowLimit: number): Block[] {
    const { value, error } = this.#poller;
    const entry = this.#services.model.entryOf(this.#recordId);
    const blocks: Block[] = [];
    if (error !== null)
      blocks.push(
        warningNotice(requestErrorText(error, entry?.connection), staleDataText(value?.readAtMs ?? null)),
      );
    else if (value === null) blocks.push(text([{ muted: messages.loading() }]));
    if (value !== null && entry !== undefined) blocks.push(...this.#content(entry, value, nowMs, rowLimit));
    return blocks;
  }

  handles({ name }: PageInput): boolean {
    return name === filterInput;
  }

  handle({ value }: PageInput): void {
    this.#isFailedOnly = value === 'failed';
    void this.#poller.readNow(true);
    this.#onChange();
  }

  refresh(): void {
    this.#poller.refreshIfVisible();
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  dispose(): void {
    this.#poller.dispose();
  }

  get #isNode(): boolean {
    return this.#recordId.startsWith('node:');
  }

  #content(
    entry: ClusterEntry,
    { tasks, unreadableNodes, truncatedNodes }: PolledTasks,
    nowMs: number,
    rowLimit: number,
  ): Block[] {
    // Without Sys.Audit on the nodes, Proxmox lists only the token's own tasks.
    const hiddenReason = explainHiddenData(entry.record, 'load');
    const warnings = [
      ...failureNotices(unreadableNodes),
      ...(hiddenReason === null ? [] : [warningNotice(hiddenReason)]),
    ];
    if (tasks.length === 0)
      return warnings.length > 0
        ? warnings
        : [text([{ muted: this.#isFailedOnly ? messages.noneFailed() : messages.empty() }])];
    // Omit tasks older than the oldest one from a truncated node, because the list would have gaps there.
    const completeSinceSeconds = Math.max(
      0,
      ...truncatedNodes.map(({ node }) => tasks.findLast((task) => task.node === node)?.startSeconds ?? 0),
    );
    const visibleTasks = tasks.filter(
      ({ startSeconds, endSeconds }, index) =>
        endSeconds === null || (index < rowLimit && (startSeconds ?? 0) >= completeSinceSeconds),
    );
    const options = {
      nowMs,
      showsGuest: true,
      showsNode: !this.#isNode && entry.record.mode !== 'standalone',
    };
    return [
      ...warnings,
      taskList(this.#services.model, entry, visibleTasks, options),
      ...(truncatedNodes.length > 0 || visibleTasks.length < tasks.length
        ? [text([{ muted: messages.truncated({ count: visibleTasks.length }) }])]
        : []),
    ];
  }

  async #read(): Promise<PolledTasks> {
    const { model, clock } = this.#services;
    const entry = model.entryOf(this.#recordId);
    const node = model.node(this.#recordId)?.name;
    if (entry === undefined || (this.#isNode && node === undefined))
      throw new Error(messages.clusterNotLoaded());
    const connection = asFleetConnection(entry.connection);
    const query = { cluster: entry.record.key, ...(node === undefined ? {} : { node }) };
    const reply = this.#isFailedOnly
      ? await connection.read(routes.failedTasks, { query: { ...query, since: '0' } })
      : await connection.read(routes.tasks, { query });
    return { ...reply, readAtMs: clock.now() };
  }
}

/** Returns one notice per error, because an unreachable cluster has the same error for all of its nodes. */
function failureNotices(failures: PolledTasks['unreadableNodes']): Block[] {
  return [...new Set(failures.map(({ error }) => error.message))].map((message) => {
    const nodes = failures
      .flatMap(({ node, error }) => (node === null || error.message !== message ? [] : nameText(node)))
      .sort(compareNatural);
    return warningNotice(
      nodes.length === 0 ? null : messages.nodeFailed({ node: formatNameList(nodes, 5) }),
      toSentence(plainText(message)),
    );
  });
}
