import { formatDuration } from '../../base/format.ts';
import { loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { Block, PageBlock, PageInput, Span } from '../../contract/pages/page.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ModelChange } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { alarmsOfRecord } from '../alarms/alarmScope.ts';
import { connectingContent } from '../banners/connectingContent.ts';
import { pageBanners } from '../banners/pageBanners.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { tabTones } from '../cluster/tabTones.ts';
import { GuestTable } from '../guestTable/guestTable.ts';
import { RecentTasks } from '../history/recentTasks.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { overviewMessages } from '../overview/overviewMessages.ts';
import { BasePage } from '../pages/basePage.ts';
import { pageButton, tabInput, tabs } from '../pages/blocks.ts';
import type { ContentBlock, PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { readOnlyState } from '../pages/readOnlyState.ts';
import { ProblemList } from '../problems/problemList.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { UpdateStatusPoller } from '../updates/updateStatusPoller.ts';
import { nodeActions, nodeCommands } from './nodeActions.ts';
import { mutedText, type NodeContext } from './nodeContext.ts';
import { diskBlocks } from './nodeDisks.ts';
import { failureSection, predictNodeFailure } from './nodeFailure.ts';
import { NodeLog } from './nodeLog.ts';
import { networkBlocks } from './nodeNetwork.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';
import { NodeReader } from './nodeReader.ts';
import { serviceBlocks } from './nodeServices.ts';
import { offlineSummaryBlocks, summaryBlocks } from './nodeSummary.ts';
import { alarmKindsByTab, type NodeTab, nodeTabs } from './nodeTabs.ts';
import { versionBlocks } from './nodeVersions.ts';

/** The node page: builds its header and tabs, and handles the user's input. */

/** Opens the page of a node. Returns `null` if the ID is not a node's. */
export function openNodePage(
  nodeId: string,
  services: PageServices,
  poller: Pick<ChangesPoller, 'snapshot'>,
): PageController | null {
  return /^node:.+\/./.test(nodeId) ? new NodePage(nodeId, services, poller) : null;
}

class NodePage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #services: PageServices;
  readonly #poller: Pick<ChangesPoller, 'snapshot'>;
  readonly #reader: NodeReader;
  readonly #problems: ProblemList;
  readonly #tasks: RecentTasks;
  readonly #log: NodeLog;
  readonly #updates: UpdateStatusPoller;
  /** Created when its tab is first shown. */
  #guests: GuestTable | null = null;
  #tab: NodeTab = 'summary';
  #isVisible = false;
  /** The cached failure prediction; `undefined` after the cluster has changed. */
  #prediction: WhatIf | null | undefined;
  #reachability: string;

  constructor(nodeId: string, services: PageServices, poller: Pick<ChangesPoller, 'snapshot'>) {
    super();
    this.pageKey = nodeId;
    this.#services = services;
    this.#poller = poller;
    this.#reader = this.disposables.add(new NodeReader(services, nodeId, () => this.changed.fire()));
    this.#problems = this.disposables.add(new ProblemList(services, () => this.changed.fire(), nodeId));
    this.#tasks = this.disposables.add(new RecentTasks(services, nodeId, () => this.changed.fire()));
    this.#log = this.disposables.add(new NodeLog(services, nodeId, () => this.changed.fire()));
    const clusters = () => [services.model.entryOf(nodeId) ?? []].flat();
    this.#updates = this.disposables.add(
      new UpdateStatusPoller(services, clusters, () => this.changed.fire()),
    );
    this.#reachability = this.#currentReachability();
    this.disposables.add(services.model.onDidChange((change) => this.#handleChange(change)));
  }

  build(nowMs: number): PageContent {
    const context = this.#context();
    if (context === null) return this.#notFoundContent(nowMs);
    const { model, entry, id, node } = context;
    const name = nameText(node.name);
    const cluster = clusterDisplayName(model, entry);
    const isNamesake = entry.record.mode === 'standalone' && cluster === name;
    const state = withHealthyTone(displayedState(model, id) ?? notReportedState());
    const count = model.index(entry.id).guestCountOn(node.name);
    const isCountKnown =
      entry.record.sections.resources.state === 'read' && explainHiddenData(entry.record, 'guests') === null;
    return {
      tab: isNamesake ? name : messages.tab({ node: name, cluster }),
      breadcrumb: [
        pageButton('overview', overviewMessages.title()),
        ...(isNamesake ? [] : [{ label: cluster, action: { kind: 'open', id: entry.id } } as const]),
      ],
      title: name,
      subtitle: '',
      state: [{ state }, ...stateDetails(context), ...readOnlyState(model, id)].flatMap((span, index) =>
        index === 0 ? [span] : [' ', span],
      ),
      ...nodeActions(context, this.#poller.snapshot(entry.connection.id)),
      banners: pageBanners(model, [entry], nowMs, id, false, alarmKindsByTab[this.#tab]),
      tabs: tabs(
        this.#tab,
        {
          summary: messages.summaryTab(),
          guests: isCountKnown ? messages.guestsTab({ count }) : commonMessages.guests(),
          disks: messages.disksTab(),
          network: messages.networkTab(),
          services: messages.servicesTab(),
          versions: messages.versionsTab(),
          tasks: messages.tasksTab(),
          log: messages.logTab(),
        } satisfies Record<NodeTab, string>,
        tabTones(alarmsOfRecord(model, entry, id), alarmKindsByTab),
      ),
      record: id,
      menuTags: menuTags(model, id),
      summary: messages.summary({ node: name, state: state.label }),
      blocks: [
        ...(this.#tab === 'summary' ? this.#problems.objectBlocks() : []),
        ...this.#blocks(context, nowMs),
      ],
    };
  }

  handle(input: PageInput): void | Promise<void> {
    const { name, value } = input;
    if (this.#problems.handles(input)) return this.#problems.handle(input);
    if (this.#log.handles(input)) return this.#log.handle(input).then(() => this.changed.fire());
    const command = nodeCommands.get(name);
    if (command !== undefined) return this.#services.run(command, this.pageKey);
    switch (name) {
      case tabInput:
        this.#tab = nodeTabs.find((tab) => tab === value) ?? this.#tab;
        this.#updateVisibility();
        break;
      case 'timeframe':
        this.#reader.setTimeframe(
          loadTimeframes.find((timeframe) => timeframe === value) ?? this.#reader.timeframe,
        );
        break;
      default:
        if (this.#tasks.handles(input)) return this.#tasks.handle(input);
        return this.#guests?.handles(input) === true ? this.#guests.handle(input) : undefined;
    }
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#updateVisibility();
  }

  #blocks(context: NodeContext, nowMs: number): readonly ContentBlock[] {
    const withIds = (blocks: readonly Block[]): PageBlock[] =>
      blocks.map((block, index) => ({
        ...block,
        id: `${this.#tab}.${block.kind === 'list' || block.kind === 'buttons' ? block.kind : index}`,
      }));
    switch (this.#tab) {
      case 'summary':
        if (context.isOffline) return offlineSummaryBlocks(context, this.#reader.timeframe);
        this.#prediction ??= predictNodeFailure(context);
        return summaryBlocks(context, this.#reader.timeframe, failureSection(context, this.#prediction));
      case 'guests':
        return this.#guestTable(context).blocks(nowMs);
      case 'disks':
        return diskBlocks(context);
      case 'network':
        return withIds(networkBlocks(context));
      case 'services':
        return withIds(serviceBlocks(context));
      case 'versions':
        return withIds(versionBlocks(context, this.#updates));
      case 'tasks':
        return this.#tasks.blocks(nowMs);
      case 'log':
        return this.#log
          .blocks(context)
          .map((block, index) => ({ ...block, id: `log.${index}.${block.kind}` }));
    }
  }

  #guestTable({ entry, node }: NodeContext): GuestTable {
    if (this.#guests === null) {
      const scope = { clusterId: entry.id, node: node.name };
      this.#guests = this.disposables.add(new GuestTable(this.#services, scope, () => this.changed.fire()));
      this.#guests.setVisible(this.#isVisible);
    }
    return this.#guests;
  }

  #context(): NodeContext | null {
    const { model } = this.#services;
    const entry = model.entryOf(this.pageKey);
    const node = model.node(this.pageKey);
    if (entry === undefined || node === undefined) return null;
    const isOffline = isNodeOffline(node) === true;
    const staleReason = model.staleReason(entry.id);
    const isOutdated = isOffline || staleReason !== null;
    const isLoadOutdated =
      staleReason === 'noQuorum'
        ? node.online !== true || entry.record.sections.resources.state !== 'read'
        : isOutdated;
    return {
      model,
      entry,
      id: this.pageKey,
      node,
      isOffline,
      isOutdated,
      isLoadOutdated,
      partResult: this.#reader.partResult,
    };
  }

  #notFoundContent(nowMs: number): PageContent {
    const { model } = this.#services;
    const entry = model.entryOf(this.pageKey);
    const name = nameText(this.pageKey.slice(this.pageKey.lastIndexOf('/') + 1));
    const explanation = messages.notFoundExplanation();
    return {
      tab: name,
      breadcrumb:
        entry === undefined
          ? []
          : [{ label: clusterDisplayName(model, entry), action: { kind: 'open', id: entry.id } }],
      title: name,
      subtitle: '',
      state: [{ state: stateView(messages.notFound, 'unknown', 'question', explanation) }],
      buttons: [],
      banners: entry === undefined ? [] : pageBanners(model, [entry], nowMs, this.pageKey),
      summary: explanation,
      blocks: [{ id: 'notFound', ...mutedText(explanation) }],
      ...connectingContent(model, this.pageKey, nowMs),
    };
  }

  #updateVisibility(): void {
    const tab = this.#isVisible ? this.#tab : null;
    this.#reader.setVisibleTab(tab);
    this.#problems.setVisible(tab === 'summary');
    this.#tasks.setVisible(tab === 'tasks');
    this.#log.setVisible(tab === 'log');
    this.#updates.setVisible(tab === 'versions');
    this.#guests?.setVisible(tab === 'guests');
  }

  #refresh(): void {
    this.#reader.refresh();
    this.#problems.refresh();
    this.#tasks.refresh();
    this.#log.refresh();
    this.#updates.refresh();
    if (this.#tab === 'guests') this.#guests?.refresh();
  }

  #handleChange({ changed, removed, contexts, connections, ticked }: ModelChange): void {
    const { model } = this.#services;
    const clusterId = model.clusterIdOf(this.pageKey) ?? '';
    // The cluster of a removed record can no longer be determined.
    const isAffected =
      contexts.has(clusterId) ||
      connections.size > 0 ||
      removed.size > 0 ||
      [...changed].some((id) => model.clusterIdOf(id) === clusterId);
    if (isAffected) this.#prediction = undefined;
    const reachability = this.#currentReachability();
    if (reachability !== this.#reachability) this.#refresh();
    this.#reachability = reachability;
    if (isAffected || ticked) this.changed.fire();
  }

  /** Returns a key that changes when the node appears, goes offline or comes back, which triggers a reload. */
  #currentReachability(): string {
    const context = this.#context();
    return `${context?.isOffline} ${context?.isOutdated}`;
  }
}

/** Returns what the header shows after the state: the uptime and the HA role. */
function stateDetails({ entry, node, isOutdated, isLoadOutdated }: NodeContext): Span[] {
  if (isLoadOutdated) return [];
  const { master } = entry.record;
  const isMaster = !isOutdated && master.node === node.name && master.state === 'active';
  // Whole minutes, so that the header does not change with every poll.
  const uptimeMs = Math.floor((node.uptimeSeconds ?? 0) / 60) * 60_000;
  return [
    ...(uptimeMs > 0 ? [{ muted: messages.uptime({ duration: formatDuration(uptimeMs) }) }] : []),
    ...(isMaster ? [{ badge: messages.haMaster(), tone: 'neutral' } as const] : []),
  ];
}
