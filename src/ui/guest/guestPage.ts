import type * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { Route } from '../../contract/http/routeDefinition.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestBackups, GuestFacts } from '../../contract/model/guests/guestFacts.ts';
import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { orAsRoot } from '../../domain/fixes/replicationFix.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { connectingContent } from '../banners/connectingContent.ts';
import type { ChangesPoller, ChangesSnapshot } from '../changes/changesPoller.ts';
import { consoleRejection, consoleTarget } from '../consoles/consoleTarget.ts';
import { LostGuest } from '../dataLoss/lostGuest.ts';
import { guestTargetOf, readOnlyServerReason } from '../operations/availability.ts';
import { fitsTopology, menuTags } from '../operations/hiddenOperations.ts';
import { guestButtons, guestHaButtons } from '../operations/operationButtons.ts';
import { assumeWriteAccess } from '../operations/operationChecks.ts';
import { BasePage } from '../pages/basePage.ts';
import { tabInput, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { ProblemList } from '../problems/problemList.ts';
import type { GuestActions } from './guestActions.ts';
import { type GuestTab, guestPageHeader, guestTabs, tabBlocks } from './guestContent.ts';
import { GuestDetailCache } from './guestDetailCache.ts';
import { GuestHistory } from './guestHistory.ts';
import type { GuestDetailResult } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';
import { GuestView } from './guestView.ts';

/** The guest page: polls a guest's details and handles the user's input. */

/** Poll interval for the configuration, tasks and load while the page is visible. */
const detailIntervalMs = 30_000;

/** Poll interval for backups and guest agent data, which are slow to load and rarely change. */
const factsIntervalMs = 5 * 60_000;

/** Opens the page of a guest. Returns `null` if the ID is not a guest's. */
export function openGuestPage(
  pageKey: string,
  services: PageServices,
  poller: Pick<ChangesPoller, 'snapshot' | 'onDidChange'>,
): PageController | null {
  return pageKey.startsWith('guest:') ? new GuestPage(pageKey, services, poller) : null;
}

class GuestPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #services: PageServices;
  readonly #poller: Pick<ChangesPoller, 'snapshot'>;
  readonly #view: GuestView;
  readonly #problems: ProblemList;
  readonly #lost: LostGuest;
  readonly #detailCache = new GuestDetailCache();
  readonly #detail: PagePoller<GuestDetailResult>;
  readonly #facts: PagePoller<GuestFacts>;
  readonly #backups: PagePoller<GuestBackups>;
  #timeframe: LoadTimeframe = 'hour';
  #tab: GuestTab = 'summary';
  /** Created when its tab is first selected. */
  #timeline: GuestHistory | null = null;
  #isVisible = false;
  /** The UUID and state of the server's latest run at the last check. */
  #lastRun = '';
  /** The IDs and states of the server's requests to delete volumes at the last check. */
  #lastDeletions = '';
  /** The guest's status and node at the last check; `null` before the first one. */
  #lastStatus: string | null = null;
  /** The guest's record at the last check of its backups. */
  #lastGuest: Guest | undefined;

  constructor(
    guestId: string,
    services: PageServices,
    poller: Pick<ChangesPoller, 'snapshot' | 'onDidChange'>,
  ) {
    super();
    this.pageKey = guestId;
    this.#services = services;
    const pagePoller = <T>(intervalMs: number, read: () => Promise<T>): PagePoller<T> =>
      this.disposables.add(
        new PagePoller({
          clock: services.clock,
          intervalMs: () => intervalMs,
          onChange: () => this.changed.fire(),
          read,
        }),
      );
    this.#detail = pagePoller(detailIntervalMs, () => this.#readDetail());
    this.#facts = pagePoller(factsIntervalMs, () => this.#request(routes.guestFacts));
    this.#backups = pagePoller(factsIntervalMs, () => this.#request(routes.guestBackups));
    this.#poller = poller;
    this.disposables.add(
      poller.onDidChange(() => {
        this.changed.fire();
        this.#checkLatestRun();
        this.#checkDeletions();
      }),
    );
    this.#view = new GuestView(services.model, guestId);
    this.#problems = this.disposables.add(new ProblemList(services, () => this.changed.fire(), guestId));
    this.#lost = this.disposables.add(
      new LostGuest(services, guestId, this.#view.clusterId ?? '', () => this.changed.fire()),
    );
    this.#checkStatus();
    this.#checkBackups();
    this.disposables.add(
      services.model.onDidChange((change) => {
        if (!this.#view.isAffectedBy(change)) return;
        this.#lost.update(this.#isVisible);
        if (change.removed.has(guestId)) this.#detail.refreshIfVisible();
        this.changed.fire();
        this.#checkStatus();
        this.#checkBackups();
      }),
    );
  }

  build(nowMs: number): PageContent {
    const extras = {
      shouldExplainPlacement: this.#tab === 'ha',
      extraFacts: { facts: this.#facts, backups: this.#backups },
    };
    const view = this.#view.build(this.#detail.value ?? { state: 'loading' }, this.#timeframe, nowMs, extras);
    const actions = this.#actions();
    const head = guestPageHeader(view, this.#tab, actions);
    if (this.#connection === undefined)
      return {
        ...head,
        blocks: [{ id: 'connectionRemoved', ...text([guestPageMessages.connectionRemoved()]) }],
      };
    const connecting = view.isFound ? null : connectingContent(this.#services.model, this.pageKey, nowMs);
    if (connecting !== null) return { ...head, ...connecting };
    const lost = this.#tab === 'timeline' ? null : this.#lost.blocks(this.#view.address?.vmid);
    if (lost !== null) return { ...head, blocks: lost };
    const { state } = view.guest;
    // A deleted guest still has a timeline, and may have backups to restore.
    const hasContent = this.#tab === 'timeline' || (this.#tab === 'backups' && view.backups.rows.length > 0);
    if (state.code === guestPageMessages.guestNotFound.code && !hasContent)
      return { ...head, blocks: [{ id: 'notFound', ...text([state.explanation]) }] };
    return {
      ...head,
      blocks:
        this.#tab === 'timeline'
          ? (this.#timeline?.blocks(nowMs) ?? [])
          : [
              ...(this.#tab === 'summary' ? this.#problems.objectBlocks() : []),
              ...tabBlocks(this.#tab, view, actions),
            ],
      menuTags: menuTags(this.#services.model, this.pageKey),
    };
  }

  handle(input: PageInput): void | Promise<void> {
    const { name, value } = input;
    if (this.#problems.handles(input)) return this.#problems.handle(input);
    if (this.#timeline?.handles(input)) return this.#timeline.handle(input);
    if (name === tabInput) this.#selectTab(guestTabs.find((tab) => tab === value) ?? this.#tab);
    if (name === 'timeframe') {
      this.#timeframe = loadTimeframes.find((timeframe) => timeframe === value) ?? this.#timeframe;
      void this.#detail.readNow();
      this.changed.fire();
    }
    if (name === 'console') return this.#services.run('proxbox.row.openConsole', this.pageKey);
    if (name === 'compare')
      return this.#services.run('proxbox.guest.compareSnapshots', { id: this.pageKey, snapshot: value });
    if (name === 'rollBack' || name === 'deleteSnapshot')
      return this.#services.run(`proxbox.guest.${name}`, { id: this.pageKey, snapshot: value });
    if (name === 'restore' || name === 'overwrite')
      return this.#services.run('proxbox.guest.restoreBackup', {
        id: this.pageKey,
        backup: value,
        mode: name,
      });
    if (name === 'testRestore') return this.#services.run('proxbox.guest.testRestore', this.pageKey);
  }

  setVisible(isVisible: boolean): void {
    for (const pagePoller of [this.#detail, this.#facts, this.#backups]) pagePoller.setVisible(isVisible);
    this.#isVisible = isVisible;
    this.#lost.update(isVisible);
    this.#problems.setVisible(isVisible && this.#tab === 'summary');
    this.#timeline?.setVisible(isVisible && this.#tab === 'timeline');
  }

  #selectTab(tab: GuestTab): void {
    const { address, clusterId } = this.#view;
    this.#tab = tab;
    this.#problems.setVisible(this.#isVisible && tab === 'summary');
    if (tab === 'backups') this.#backups.refreshIfVisible();
    if (tab === 'timeline' && address !== null && clusterId !== null)
      this.#timeline ??= this.disposables.add(
        new GuestHistory(this.#services, clusterId, address.vmid, () => this.changed.fire()),
      );
    this.#timeline?.setVisible(this.#isVisible && tab === 'timeline');
    this.changed.fire();
  }

  async #request<Reply extends z.ZodType>(
    route: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
  ): Promise<z.output<Reply>> {
    const { cluster, vmid, connection } = this.#requireConnection();
    return connection.read(route, { params: { cluster, vmid } });
  }

  get #connection(): ModelConnection | undefined {
    const { address } = this.#view;
    return address === null ? undefined : this.#services.model.connection(address.connectionId);
  }

  /** Returns the guest's address and server connection. Throws if the connection no longer exists. */
  #requireConnection() {
    const { address } = this.#view;
    const entry = this.#connection;
    if (address === null || entry === undefined) throw new Error(guestPageMessages.connectionRemoved());
    return { ...address, connection: asFleetConnection(entry) };
  }

  /** Reloads the details when a run progresses, because it may have changed tasks, snapshots or pending changes. */
  #checkLatestRun(): void {
    const [newest] = this.#serverSnapshot()?.runs ?? [];
    const run = `${newest?.run_uuid} ${newest?.state}`;
    if (run === this.#lastRun) return;
    this.#lastRun = run;
    if (newest === undefined || this.#detail.value === null) return;
    this.#detail.refreshIfVisible();
    this.#problems.refresh();
    if (this.#tab === 'backups') this.#backups.refreshIfVisible();
  }

  /** Reloads the backups when a deletion progresses, which is a request rather than a run. */
  #checkDeletions(): void {
    const deletions = (this.#serverSnapshot()?.requests ?? [])
      .flatMap(({ action, id, state }) => (action === 'delete_volumes' ? `${id} ${state}` : []))
      .join();
    if (deletions !== this.#lastDeletions && this.#tab === 'backups') this.#backups.refreshIfVisible();
    this.#lastDeletions = deletions;
  }

  /** Reloads the details after the guest starts, stops or moves, or its node comes back online. */
  #checkStatus(): void {
    const { guest, isNodeOffline } = guestTargetOf(this.#services.model, this.pageKey) ?? {};
    const status = guest?.status == null ? null : `${guest.status} ${guest.node} ${isNodeOffline}`;
    const previousStatus = this.#lastStatus;
    this.#lastStatus = status ?? previousStatus;
    if (previousStatus === null || status === null || status === previousStatus) return;
    this.#detail.refreshIfVisible();
    this.#facts.refreshIfVisible();
  }

  /** Reloads the backups after one has ended, or when the guest's result changes. */
  #checkBackups(): void {
    const before = this.#lastGuest;
    const guest = this.#services.model.guest(this.pageKey);
    this.#lastGuest = guest;
    if (before === undefined || guest === undefined) return;
    const hasEnded = before.lock === 'backup' && guest.lock !== 'backup';
    if (hasEnded || before.backup?.health !== guest.backup?.health) this.#backups.refreshIfVisible();
  }

  #actions(): GuestActions | null {
    const { model } = this.#services;
    const guest = model.guest(this.pageKey);
    if (guest === undefined) return null;
    const isOffered = (button: ActionButton): boolean => fitsTopology(model.entryOf(this.pageKey), button);
    return {
      guest,
      consoleUnavailableReason: this.#consoleDisabledReason(),
      readOnlyReason: readOnlyServerReason(model, this.pageKey),
      operations: guestButtons(model, this.pageKey, guest).filter(isOffered),
      orAsRoot: (button) => orAsRoot(model, button),
      ha: guestHaButtons(model, this.pageKey, guest).filter(isOffered),
    };
  }

  #serverSnapshot(): ChangesSnapshot | undefined {
    return this.#poller.snapshot(this.#view.address?.connectionId ?? '');
  }

  #consoleDisabledReason(): string | null {
    const { model } = this.#services;
    const target = consoleTarget(model, this.pageKey);
    if (target === null) return null;
    return (
      consoleRejection(model, target, assumeWriteAccess(this.#serverSnapshot(), target.cluster))?.text ?? null
    );
  }

  /** Loads the details. A failure also produces a result, which contains the cached parts. */
  async #readDetail(): Promise<GuestDetailResult> {
    const { cluster, vmid, connection } = this.#requireConnection();
    return connection.guestDetail(cluster, vmid, this.#timeframe).then(
      (detail) => this.#detailCache.update(detail, this.#services.clock.now()),
      (error: unknown) => this.#detailCache.recordFailure(toFleetError(error)),
    );
  }
}
