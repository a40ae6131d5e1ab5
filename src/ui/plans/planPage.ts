import { DataNeed } from '../../base/dataNeed.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { PageInput } from '../../contract/page.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { TaskAddress } from '../../domain/model/taskAddress.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import type { IntentPort } from '../changes/intentPort.ts';
import { itemStanding, type KnownRequests } from '../changes/itemStanding.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import type { IntentSession } from './intentSession.ts';
import { NotDone } from './notDone.ts';
import { planContent } from './planContent.ts';
import type { PlanView } from './planView.ts';
import { RunFollower } from './runFollower.ts';
import { toPlanView } from './toPlanView.ts';

/** An intent document, and what its editor does for the page of its plan. */
export interface PlannedDocument {
  readonly session: IntentSession;
  /** Shows one change, by its place in the plan, as it is now and as it would be. */
  compare(index: number): Promise<void>;
  /** Goes to the line that one change comes from. */
  goTo(index: number): Promise<void>;
  /** The page is closed. */
  release(): void;
}

export interface PlanSources {
  /** @param about address of the document. */
  document(about: string): PlannedDocument | null;
  port(connectionId: string): IntentPort | null;
}

/** Where the requests are read in which the deletions of a run go on. */
export type RequestSource = Pick<ChangesPoller, 'picture' | 'watch' | 'onDidChange'>;

/** A run of which this window may have no document. */
export interface RunAddress {
  readonly connectionId: string;
  readonly runUuid: string;
}

/** What the page of a run is about, as text. That of a plan is the address of its document. */
export function aboutRun({ connectionId, runUuid }: RunAddress): string {
  return `run:${connectionId}/${runUuid}`;
}

/** Opens the page of a document's plan, which turns into that of its run, or of a run alone. */
export function openPlanPage(
  about: string,
  surroundings: PageSurroundings,
  sources: PlanSources,
  desk: RequestSource,
): ConsolePage | null {
  const [, connectionId, runUuid] = /^run:([a-z0-9-]+)\/(.+)$/s.exec(about) ?? [];
  if (connectionId !== undefined && runUuid !== undefined) {
    const run = runAlone({ connectionId, runUuid }, surroundings, sources);
    return new PlanPage(about, surroundings, run, desk);
  }
  const document = sources.document(about);
  return document === null
    ? null
    : new PlanPage(about, surroundings, planOf(about, surroundings, document), desk);
}

/** What a page shows: the plan of a document, or a run. */
interface Subject {
  readonly onDidChange: Event<void>;
  view(requests: KnownRequests | null): PlanView;
  /** Ids of its connection and cluster, as far as they are known. */
  place(): { readonly connectionId: string | undefined; readonly clusterId: string | undefined };
  run(): IntentRun | null;
  vmidOf(index: number): number | null;
  /** Does what only this kind of page can do. */
  handle(input: PageInput): void | Promise<void>;
  dispose(): void;
}

class PlanPage implements ConsolePage {
  readonly about: string;
  readonly #surroundings: PageSurroundings;
  readonly #subject: Subject;
  readonly #desk: RequestSource;
  readonly #owned = new DisposableStore();
  readonly #changed = this.#owned.add(new Emitter<void>());
  readonly onDidChange = this.#changed.event;
  /** Requests are read more often while the page shows some. */
  readonly #need: DataNeed;
  #isVisible = false;

  constructor(about: string, surroundings: PageSurroundings, subject: Subject, desk: RequestSource) {
    this.about = about;
    this.#surroundings = surroundings;
    this.#subject = subject;
    this.#desk = desk;
    this.#need = this.#owned.add(new DataNeed(() => desk.watch()));
    this.#owned.add(
      subject.onDidChange(() => {
        this.#attend();
        this.#changed.fire();
      }),
    );
    this.#owned.add(
      desk.onDidChange(() => {
        if (this.#hasRequests()) this.#changed.fire();
      }),
    );
  }

  build(): PageContent {
    return planContent(this.#subject.view(this.#requests()));
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#attend();
  }

  #attend(): void {
    this.#need.set(this.#isVisible && this.#hasRequests());
  }

  #hasRequests(): boolean {
    return this.#subject.run()?.results.some((item) => item.deletion_request_id !== null) === true;
  }

  #requests(): KnownRequests | null {
    const { connectionId } = this.#subject.place();
    return connectionId === undefined ? null : (this.#desk.picture(connectionId) ?? null);
  }

  async handle(input: PageInput): Promise<void> {
    const { run, model } = this.#surroundings;
    const index = Number(input.value);
    const { connectionId, clusterId } = this.#subject.place();
    const applied = this.#subject.run();
    const item = applied?.results.find((result) => result.index === index);
    const upid = item === undefined ? null : itemStanding(item, this.#requests()).upid;
    switch (input.name) {
      case 'openGuest': {
        const vmid = this.#subject.vmidOf(index);
        if (clusterId !== undefined && vmid !== null)
          await run('proxbox.guest.open', knownGuest(model, clusterId, vmid));
        return;
      }
      case 'openRequest':
        if (connectionId !== undefined && item?.deletion_request_id != null)
          await run('proxbox.deletion.open', { connectionId, requestId: item.deletion_request_id });
        return;
      case 'openTaskLog':
        if (connectionId !== undefined && applied?.cluster != null && upid !== null)
          await run('proxbox.intent.openTaskLog', {
            connectionId,
            cluster: applied.cluster,
            upid,
          } satisfies TaskAddress);
        return;
      default:
        await this.#subject.handle(input);
    }
  }

  dispose(): void {
    this.#owned.dispose();
    this.#subject.dispose();
  }
}

function knownGuest(model: FleetModel, clusterId: string, vmid: number): string {
  const guestId = model.guestId(clusterId, vmid);
  if (model.guest(guestId) !== undefined) return guestId;
  throw new NotDone(
    `${model.cluster(clusterId)?.name ?? 'The cluster'} has no guest ${vmid} that is seen now.`,
  );
}

function planOf(about: string, { run }: PageSurroundings, document: PlannedDocument): Subject {
  const { session } = document;
  return {
    onDidChange: session.onDidChange,
    view: (requests) => session.view(requests),
    place: () => ({
      connectionId: session.runPlace?.connectionId ?? session.subject()?.connection.id,
      clusterId: session.subject()?.id,
    }),
    run: () => session.follower?.run ?? null,
    vmidOf: (index) => session.verdict(index)?.vmid ?? null,
    async handle({ name, value }) {
      if (name === 'planAgain') await run('proxbox.intent.plan', about);
      if (name === 'apply' || name === 'cancelRest') await run(`proxbox.intent.${name}`, about);
      if (name === 'openDiff') await document.compare(Number(value));
      if (name === 'goToLine') await document.goTo(Number(value));
    },
    dispose: () => document.release(),
  };
}

function runAlone(
  { connectionId, runUuid }: RunAddress,
  { model, clock }: PageSurroundings,
  sources: PlanSources,
): Subject {
  const changed = new Emitter<void>();
  const port = sources.port(connectionId);
  const clockOffsetMs = model.clockOffsetMs(connectionId);
  const follower =
    port === null
      ? null
      : new RunFollower({ uuid: runUuid, cluster: '', port, clock, clockOffsetMs, first: null });
  follower?.onDidChange(() => changed.fire());
  const run = (): IntentRun | null => follower?.run ?? null;
  const clusterName = (): string | null => {
    const key = run()?.cluster;
    return key == null ? null : clusterNameByKey(model, connectionId, key);
  };
  const trouble = 'The connection of this run is off.';
  return {
    onDidChange: changed.event,
    view: (requests) =>
      toPlanView({
        fileName: null,
        cluster: clusterName(),
        clusterId: null,
        plan: null,
        standing: { kind: 'applied' },
        failure: null,
        refusals: [],
        fault: null,
        expiresAtMs: null,
        lineOf: () => null,
        run: follower?.picture() ?? {
          uuid: runUuid,
          run: null,
          trouble,
          cancelling: false,
          cluster: '',
          clockOffsetMs,
        },
        requests,
      }),
    place: () => ({
      connectionId,
      clusterId: model.clustersOf(connectionId).find(({ record }) => record.key === run()?.cluster)?.id,
    }),
    run,
    vmidOf: (index) => run()?.results.find((item) => item.index === index)?.vmid ?? null,
    async handle({ name }) {
      if (name === 'cancelRest') await follower?.cancelRest();
    },
    dispose() {
      follower?.dispose();
      changed.dispose();
    },
  };
}
