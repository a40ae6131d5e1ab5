import { compareNatural } from '../../base/text.ts';
import type { Line, PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { isClustered, monitorsNodes, singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { headerBanners, watchBanners } from '../banners/headerBanners.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, liveTable, pageButton, section, text, tiles } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import { withUnmonitoredClusters } from '../pages/notMonitored.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { rollingPageMessages } from '../rolling/rollingPageMessages.ts';
import { activeRollingUpdate, rollingUpdateState } from '../rolling/rollingStates.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { updateMessages as messages } from './updateMessages.ts';
import { UpdateStatusPoller } from './updateStatusPoller.ts';
import {
  type ClusterView,
  clusterList,
  countNodes,
  nodeTable,
  notCheckedReasons,
  toClusterView,
  updateTiles,
} from './updateTables.ts';

/** The Updates page, which shows pending package updates and required reboots. */

type Changes = Pick<ChangesPoller, 'snapshot' | 'onDidChange'>;

const startInput = 'start';

/** Opens the Updates page for one cluster or for {@link allClusters}. */
export function openUpdatesPage(pageKey: string, services: PageServices, changes: Changes): PageController {
  return new UpdatesPage(pageKey === '' ? allClusters : pageKey, services, changes);
}

class UpdatesPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #changes: Changes;
  readonly #status: UpdateStatusPoller;
  readonly #nodes: DiffedTable;
  #selectedCluster: string;

  constructor(selected: string, services: PageServices, changes: Changes) {
    super();
    const { model } = services;
    this.#services = services;
    this.#changes = changes;
    this.#selectedCluster = selected;
    const fire = (): void => this.changed.fire();
    this.#status = this.disposables.add(new UpdateStatusPoller(services, () => this.#entries(), fire));
    this.#nodes = new DiffedTable(() => nodeTable(model, this.#clusters()));
    let offlineStates = this.#offlineStates();
    this.disposables.add(changes.onDidChange(fire));
    this.disposables.add(watchBanners(model, () => headerBanners(model, this.#selectedCluster), fire));
    this.disposables.add(
      model.onDidChange(() => {
        this.#status.update();
        const previousStates = offlineStates;
        offlineStates = this.#offlineStates();
        if (offlineStates !== previousStates) fire();
      }),
    );
  }

  get pageKey(): string {
    return this.#selectedCluster;
  }

  navigateTo(pageKey: string): void {
    this.#selectedCluster = pageKey;
    this.#status.update();
    this.changed.fire();
  }

  build(): PageContent {
    const { model } = this.#services;
    const clusters = this.#clusters();
    const { updates, reboots, unknown } = countNodes(clusters);
    const start = { kind: 'input', name: startInput, value: this.#selectedCluster } as const;
    const banners = headerBanners(model, this.#selectedCluster);
    const [single] =
      this.#entries().length === 1 ? this.#entries().filter((entry) => !isClustered(entry)) : [];
    const [nodeId] = single === undefined ? [] : model.index(single.id).ids.node;
    const isOutage = banners.some(({ tone }) => tone === 'fail');
    return withUnmonitoredClusters(model, this.#selectedCluster, {
      tab: messages.title(),
      title: messages.title(),
      subtitle: '',
      state: '',
      choices: [clusterDropdown(model, this.#selectedCluster)],
      buttons: [
        ...(this.#entries().some(isClustered)
          ? [{ label: rollingPageMessages.startCommand(), action: start, isPrimary: !isOutage }]
          : []),
        pageButton('refresh', commonMessages.refresh()),
      ],
      banners,
      summary: messages.summary({ updates, reboots, unknown }),
      blocks: [
        ...this.#status.notices().map((notice, index) => ({ ...notice, id: `notice.${index}` })),
        tiles('totals', ...updateTiles(clusters)),
        ...notCheckedReasons(clusters).map((reason, index) => ({ ...text(reason), id: `reason.${index}` })),
        nodeId === undefined
          ? { id: 'clusters', ...clusterList(clusters, (entry) => this.#rollingUpdateLine(entry)) }
          : singleNodeSteps(nodeId),
        liveTable('nodes', singleNodeOf(model) === undefined ? this.#selectedCluster : 'node', this.#nodes),
      ],
    });
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === startInput) return this.#services.run('proxbox.rollingUpdate.start', value);
    if (name === 'progress') return this.#services.run('proxbox.rollingUpdate.open', value);
    if (name === 'refresh') this.#status.refresh();
    if (name === 'cluster') this.navigateTo(value);
  }

  setVisible(isVisible: boolean): void {
    this.#status.setVisible(isVisible);
  }

  #entries(): readonly ClusterEntry[] {
    return selectedClusters(this.#services.model, this.#selectedCluster).filter(monitorsNodes);
  }

  /** Returns a key that changes whenever the displayed state of an offline node changes. */
  #offlineStates(): string {
    const { model } = this.#services;
    return this.#entries()
      .flatMap(({ id }) => model.offlineNodes(id).map((name) => model.nodeId(id, name)))
      .map((id) => `${id} ${displayedState(model, id)?.label}`)
      .join();
  }

  #clusters(): ClusterView[] {
    return this.#entries()
      .map((entry) => toClusterView(this.#services.model, entry, this.#status.resultOf(entry)))
      .sort((a, b) => compareNatural(a.name, b.name));
  }

  #rollingUpdateLine({ id, connection, record }: ClusterEntry): Line {
    const run = activeRollingUpdate(this.#changes.snapshot(connection.id), record.key);
    const action = { kind: 'input', name: run === undefined ? startInput : 'progress', value: id } as const;
    return run === undefined
      ? [
          {
            link: isClustered({ record }) ? rollingPageMessages.previewLink() : messages.showSteps(),
            accessibleLabel: record.name,
            action,
          },
        ]
      : [
          { state: rollingUpdateState(run) },
          ' ',
          { link: rollingPageMessages.showProgress(), accessibleLabel: record.name, action },
        ];
  }
}

/** A standalone node cannot be drained, so it has steps instead of a rolling update. */
function singleNodeSteps(id: string): PageBlock {
  const step = (sentence: string, { label, action }: ActionButton): Line => [
    `${sentence} `,
    { link: label, action },
  ];
  return section(
    'steps',
    messages.steps(),
    lines(
      [
        step(messages.upgradeStep(), {
          label: messages.openInProxmox(),
          action: { kind: 'openInProxmox', id, page: 'updates' },
        }),
        step(messages.rebootStep(), operationButton('reboot_node', [id])),
      ],
      true,
    ),
  );
}
