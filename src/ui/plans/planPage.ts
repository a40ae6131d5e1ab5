import { Emitter, type Event } from '../../base/event.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import type { PlanVerdict } from '../../contract/intent/plan.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import type { IntentApi } from '../changes/intentApi.ts';
import { itemStatus, type PolledRequests } from '../changes/itemStatus.ts';
import { isDrainIncomplete } from '../changes/runStates.ts';
import { pageButton } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import type { IntentSession } from './intentSession.ts';
import { itemsByEntry } from './itemsByEntry.ts';
import { planContent } from './planContent.ts';
import { PlanError } from './planError.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { PlanView } from './planView.ts';
import { RunFollower } from './runFollower.ts';
import { toPlanView } from './toPlanView.ts';

/** The page that shows the plan of an intent document, or a run. */

/** An additional button that the page shows until the plan is applied. */
export interface PlanAction {
  readonly name: string;
  readonly label: string;
  run(): Promise<void>;
}

/** An open intent document, and the editor actions that its plan page needs. */
export interface OpenIntentDocument {
  readonly session: IntentSession;
  readonly actions?: readonly PlanAction[];
  /** Opens the diff of the change at an index of the plan. */
  openDiff(index: number): Promise<void>;
  /** Reveals the source line of a change. */
  revealChange(index: number): Promise<void>;
  /** Called when the page is closed. */
  release(): void;
}

export interface PlanSources {
  /** @param pageKey the URI of the document */
  document(pageKey: string): OpenIntentDocument | null;
  getIntentApi(connectionId: string): IntentApi | null;
}

/** Provides the approval requests that a run has created. */
export type RequestSource = Pick<ChangesPoller, 'snapshot' | 'watch' | 'onDidChange'>;

/** Identifies a run whose document may not be open in this window. */
export interface RunAddress {
  readonly connectionId: string;
  readonly runUuid: string;
}

/** Returns the key that identifies the page of a run. The page of a plan uses its document's URI. */
export function runPageKey({ connectionId, runUuid }: RunAddress): string {
  return `run:${connectionId}/${runUuid}`;
}

/** Opens the page for a run, or for a document's plan, which shows the run once the plan is applied. */
export function openPlanPage(
  pageKey: string,
  services: PageServices,
  sources: PlanSources,
  poller: RequestSource,
): PageController | null {
  const [, connectionId, runUuid] = /^run:([a-z0-9-]+)\/(.+)$/s.exec(pageKey) ?? [];
  if (connectionId !== undefined && runUuid !== undefined) {
    const run = runSource({ connectionId, runUuid }, services, sources);
    return new PlanPage(pageKey, services, run, poller);
  }
  const document = sources.document(pageKey);
  return document === null
    ? null
    : new PlanPage(pageKey, services, planSource(pageKey, services, document), poller);
}

/** The data source of a page: a document's plan, or a run without a document. */
interface PageSource {
  readonly onDidChange: Event<void>;
  readonly actions?: readonly PlanAction[];
  view(requests: PolledRequests | null): PlanView;
  /** Returns the IDs of the connection and the cluster, if known. */
  location(): { readonly connectionId: string | undefined; readonly clusterId: string | undefined };
  run(): IntentRun | null;
  vmidOf(index: number): number | null;
  /** Absent for a run without its plan. */
  verdicts?(): readonly PlanVerdict[];
  /** Handles the inputs that are specific to this source. */
  handle(input: PageInput): void | Promise<void>;
  dispose(): void;
}

class PlanPage implements PageController {
  readonly pageKey: string;
  readonly #services: PageServices;
  readonly #source: PageSource;
  readonly #poller: RequestSource;
  readonly #disposables = new DisposableStore();
  readonly #changed = this.#disposables.add(new Emitter<void>());
  readonly onDidChange = this.#changed.event;
  /** Polls approval requests more often while the page shows any. */
  readonly #pollSubscription: ToggledSubscription;
  #isVisible = false;

  constructor(pageKey: string, services: PageServices, source: PageSource, poller: RequestSource) {
    this.pageKey = pageKey;
    this.#services = services;
    this.#source = source;
    this.#poller = poller;
    this.#pollSubscription = this.#disposables.add(new ToggledSubscription(() => poller.watch()));
    this.#disposables.add(
      source.onDidChange(() => {
        this.#updatePolling();
        this.#changed.fire();
      }),
    );
    this.#disposables.add(
      poller.onDidChange(() => {
        if (this.#hasRequests()) this.#changed.fire();
      }),
    );
  }

  build(): PageContent {
    const view = this.#source.view(this.#requests());
    const content = planContent(view);
    const actions = view.run === null ? (this.#source.actions ?? []) : [];
    return {
      ...content,
      buttons: [
        ...actions.map(({ name, label }) => pageButton(name, label)),
        ...(content.buttons ?? []),
        ...this.#drainButtons(),
      ],
    };
  }

  #drainButtons(): ActionButton[] {
    const run = this.#source.run();
    const { clusterId } = this.#source.location();
    if (run === null || clusterId === undefined || !isDrainIncomplete(run)) return [];
    const id = this.#services.model.nodeId(clusterId, run.drain_node);
    return [{ label: planPageMessages.drainAgain(), isPrimary: true, action: { kind: 'drain', id } }];
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#updatePolling();
  }

  #updatePolling(): void {
    this.#pollSubscription.set(this.#isVisible && this.#hasRequests());
  }

  #hasRequests(): boolean {
    return this.#source.run()?.results.some((item) => item.deletion_request_id !== null) === true;
  }

  #requests(): PolledRequests | null {
    const { connectionId } = this.#source.location();
    return connectionId === undefined ? null : (this.#poller.snapshot(connectionId) ?? null);
  }

  async handle(input: PageInput): Promise<void> {
    const { run, model } = this.#services;
    const index = Number(input.value);
    const { connectionId, clusterId } = this.#source.location();
    const currentRun = this.#source.run();
    const item = itemsByEntry(this.#source.verdicts?.() ?? [], currentRun?.results ?? []).get(index);
    const upid = item === undefined ? null : itemStatus(item, this.#requests()).upid;
    switch (input.name) {
      case 'openGuest': {
        const vmid = this.#source.vmidOf(index);
        if (clusterId !== undefined && vmid !== null)
          await run('proxbox.guest.open', requireGuestId(model, clusterId, vmid));
        return;
      }
      case 'openRequest':
        if (connectionId !== undefined && item?.deletion_request_id != null)
          await run('proxbox.deletion.open', { connectionId, requestId: item.deletion_request_id });
        return;
      case 'openTaskLog':
        if (connectionId !== undefined && currentRun?.cluster != null && upid !== null)
          await run('proxbox.intent.openTaskLog', {
            connectionId,
            cluster: currentRun.cluster,
            upid,
          } satisfies TaskReference);
        return;
      default:
        await this.#source.handle(input);
    }
  }

  dispose(): void {
    this.#disposables.dispose();
    this.#source.dispose();
  }
}

function requireGuestId(model: FleetModel, clusterId: string, vmid: number): string {
  const guestId = model.guestId(clusterId, vmid);
  if (model.guest(guestId) !== undefined) return guestId;
  throw new PlanError(
    planPageMessages.guestNotFound({
      vmid,
      cluster: model.cluster(clusterId)?.name ?? planPageMessages.thisCluster(),
    }),
  );
}

function planSource(pageKey: string, { run }: PageServices, document: OpenIntentDocument): PageSource {
  const { session, actions = [] } = document;
  return {
    actions,
    onDidChange: session.onDidChange,
    view: (requests) => session.view(requests),
    location: () => ({
      connectionId: session.runLocation?.connectionId ?? session.plannedCluster()?.connection.id,
      clusterId: session.plannedCluster()?.id,
    }),
    run: () => session.follower?.run ?? null,
    verdicts: () => session.plan?.verdicts ?? [],
    vmidOf: (index) => session.verdict(index)?.vmid ?? null,
    async handle({ name, value }) {
      await actions.find((action) => action.name === name)?.run();
      if (name === 'planAgain') await run('proxbox.intent.plan', pageKey);
      if (name === 'apply') await run('proxbox.intent.apply', pageKey);
      if (name === 'cancelRest') await run('proxbox.intent.cancelRest', pageKey);
      if (name === 'openDiff') await document.openDiff(Number(value));
      if (name === 'goToLine') await document.revealChange(Number(value));
    },
    dispose: () => document.release(),
  };
}

function runSource(
  { connectionId, runUuid }: RunAddress,
  { model, clock }: PageServices,
  sources: PlanSources,
): PageSource {
  const changed = new Emitter<void>();
  const api = sources.getIntentApi(connectionId);
  const clockOffsetMs = model.clockOffsetMs(connectionId);
  const follower =
    api === null
      ? null
      : new RunFollower({ uuid: runUuid, cluster: '', api, clock, clockOffsetMs, initialRun: null });
  follower?.onDidChange(() => changed.fire());
  const run = (): IntentRun | null => follower?.run ?? null;
  const clusterName = (): string | null => {
    const key = run()?.cluster;
    return key == null ? null : clusterNameByKey(model, connectionId, key);
  };
  const failure = planPageMessages.connectionDisabled();
  return {
    onDidChange: changed.event,
    view: (requests) =>
      toPlanView({
        fileName: null,
        cluster: clusterName(),
        clusterId: null,
        plan: null,
        status: { kind: 'applied' },
        failure: null,
        blockers: [],
        documentError: null,
        expiresAtMs: null,
        lineOf: () => null,
        run: follower?.snapshot() ?? {
          uuid: runUuid,
          run: null,
          failure,
          isCanceling: false,
          cluster: '',
          clockOffsetMs,
        },
        requests,
      }),
    location: () => ({
      connectionId,
      clusterId: model.clustersOf(connectionId).find(({ record }) => record.key === run()?.cluster)?.id,
    }),
    run,
    vmidOf: (index) => run()?.results.find((item) => item.index === index)?.vmid ?? null,
    async handle({ name }) {
      if (name === 'cancelRest') await follower?.cancelRemaining();
    },
    dispose() {
      follower?.dispose();
      changed.dispose();
    },
  };
}
