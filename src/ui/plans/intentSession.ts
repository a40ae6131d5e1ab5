import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { documentToDiffs, type IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import { clusterDisplayName, clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import type { IntentPort } from '../changes/intentPort.ts';
import type { KnownRequests } from '../changes/itemStanding.ts';
import type { IntentLanguage } from '../documents/intentFile.ts';
import { type IntentFinding, type ReadIntent, readIntent } from '../documents/readIntent.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { IntentTarget, type IntentTargetOptions } from './intentTarget.ts';
import { messageOf, NotDone } from './notDone.ts';
import { placesOf, planFindings } from './planFindings.ts';
import { type ApplyBlocker, applyBlockers } from './planGate.ts';
import { noteMoved, type Planned, planStatus, takePlan } from './plannedState.ts';
import type { PlanStatus } from './planStates.ts';
import type { PlanView } from './planView.ts';
import { RunFollower } from './runFollower.ts';
import { submitApply } from './sendOrder.ts';
import { toPlanView } from './toPlanView.ts';

/** Tracks one open intent document through editing, planning and applying. */

export interface IntentSessionOptions extends IntentTargetOptions {
  readonly fileName: string;
  readonly language: IntentLanguage;
  readonly clock: Clock;
  readonly isTrusted: () => boolean;
  readonly newUuid: () => string;
}

/** Identifies a run by its connection and UUID. */
export interface RunPlace {
  readonly connectionId: string;
  readonly runUuid: string;
}

/** Holds the text, plan and run of one intent document. They survive a lost connection and errors in the text. */
export class IntentSession implements Disposable {
  readonly #options: IntentSessionOptions;
  readonly #changed = new Emitter<void>();
  readonly #subscription: Disposable;
  readonly #target: IntentTarget;
  #text = '';
  #read: ReadIntent;
  #planned: Planned | null = null;
  #planningSinceMs: number | null = null;
  #failure: string | null = null;
  #follower: RunFollower | null = null;
  #runPlace: RunPlace | null = null;
  #expiry: Disposable | null = null;
  #places: { planned: Planned; read: ReadIntent; places: ReturnType<typeof placesOf> } | null = null;
  /** Fingerprint of the fleet state that affects this plan, so that only actual changes fire an event. */
  #fleetFingerprint = '';
  /** Incremented for each plan request, so that a late response to an older request is ignored. */
  #turn = 0;

  readonly onDidChange: Event<void> = this.#changed.event;

  constructor(options: IntentSessionOptions) {
    this.#options = options;
    this.#target = new IntentTarget(options);
    this.#read = readIntent('', options.language);
    this.#subscription = options.model.onDidChange(() => this.#fleetChanged());
  }

  dispose(): void {
    this.#turn += 1;
    this.#subscription.dispose();
    this.#expiry?.dispose();
    this.#follower?.dispose();
    this.#changed.dispose();
  }

  get read(): ReadIntent {
    return this.#read;
  }

  get plan(): PlanReply | null {
    return this.#planned?.plan ?? null;
  }

  get follower(): RunFollower | null {
    return this.#follower;
  }

  /** The current or finished run; `null` once a new plan replaces it. */
  get runPlace(): RunPlace | null {
    return this.#runPlace;
  }

  /** Returns the verdict for the change at an index of the plan. */
  verdict(index: number): PlanVerdict | undefined {
    return this.#planned?.plan.verdicts.find((verdict) => verdict.index === index);
  }

  setText(text: string): void {
    if (text === this.#text) return;
    this.#text = text;
    this.#read = readIntent(text, this.#options.language);
    this.#changed.fire();
  }

  /** Returns the clusters of all connections that have the document's cluster key. */
  candidates(): readonly ClusterEntry[] {
    return this.#target.candidates(this.#read);
  }

  /** Returns the document's cluster; `null` if there is no match or the match is ambiguous. */
  target(): ClusterEntry | null {
    return this.#target.entry(this.#read);
  }

  /**
   * Returns the cluster of the plan or run, even if the document now names a different one. Without a plan, returns
   * the document's cluster. Returns `null` if the cluster is not connected.
   */
  subject(): ClusterEntry | null {
    const planned = this.#planned;
    return planned === null ? this.target() : (this.#options.model.clusterEntry(planned.clusterId) ?? null);
  }

  /** Returns the name of that cluster, even if it is not connected. */
  subjectName(): string | null {
    const entry = this.subject();
    if (entry !== null) return clusterDisplayName(this.#options.model, entry);
    return this.#planned?.document.cluster ?? this.#read.cluster;
  }

  chooseConnection(connectionId: string): void {
    this.#target.choose(connectionId);
    this.#changed.fire();
  }

  /** Returns the document's errors and the plan's verdicts as diagnostics. */
  findings(): IntentFinding[] {
    const planned = this.#planned;
    const own = [...this.#read.findings];
    if (own.length === 0 && this.candidates().length === 0 && this.#options.model.clusters().length > 0)
      own.push(this.#target.unknownCluster(this.#read));
    if (planned === null || planned.use !== 'none') return own;
    return [
      ...own,
      ...planFindings({ plan: planned.plan, guests: planned.document.guests }, this.#read.source),
    ];
  }

  /** Returns the text offset of the change at an index of the plan; `null` if its guest was removed from the document. */
  offsetOf(index: number): number | null {
    const place = this.#placesNow().get(index);
    return place === undefined ? null : this.#read.source.valueRange(['guests', place.index, 'vmid']).start;
  }

  /** Checks the changes against the live cluster. Errors are stored in the session instead of being thrown. */
  async makePlan(): Promise<void> {
    const turn = ++this.#turn;
    const { document } = this.#read;
    this.#failure = null;
    try {
      if (!this.#options.isTrusted()) throw new NotDone(applyBlockerMessages.restrictedModeText());
      if (document === null) throw new NotDone(this.#faultText());
      if (this.#isRunning) throw new NotDone(applyBlockerMessages.runInProgressText());
      const { entry, port } = this.#target.server(this.#read);
      this.#planningSinceMs = this.#options.clock.now();
      this.#changed.fire();
      const plan = await port.plan(document.cluster, documentToDiffs(document));
      if (turn !== this.#turn) return;
      this.#takePlan(plan, document, entry);
    } catch (error) {
      if (turn !== this.#turn) return;
      this.#failure = messageOf(error);
    }
    this.#planningSinceMs = null;
    this.#changed.fire();
  }

  /** Stops waiting for a plan. Planning is read-only, so there is nothing to undo. */
  cancelPlanning(): void {
    if (this.#planningSinceMs === null) return;
    this.#turn += 1;
    this.#planningSinceMs = null;
    this.#changed.fire();
  }

  /** Returns the reasons why the plan cannot be applied, in the order in which to resolve them. */
  blockers(): ApplyBlocker[] {
    const clusterId = this.#planned?.clusterId ?? this.target()?.id;
    const { model } = this.#options;
    return applyBlockers({
      plan: this.#planned?.plan ?? null,
      status: this.status(),
      trusted: this.#options.isTrusted(),
      clusterKnown: clusterId !== undefined && model.cluster(clusterId) !== undefined,
      lastKnown: clusterId === undefined ? null : model.lastKnown(clusterId),
      quorum: clusterId === undefined ? null : (model.cluster(clusterId)?.quorum ?? null),
      running: this.#follower !== null && !this.#follower.isOver,
    });
  }

  status(): PlanStatus {
    const isIdle = this.#planningSinceMs === null && this.#failure === null;
    // A run that was resumed after a reload has no plan.
    if (this.#planned === null && this.#follower !== null && isIdle) return { kind: 'applied' };
    return planStatus({
      planned: this.#planned,
      planningSinceMs: this.#planningSinceMs,
      failure: this.#failure,
      document: this.#read.document,
      nowMs: this.#options.clock.now(),
    });
  }

  /** Returns the time until the plan expires; `null` if it has no known expiration. */
  validForMs(): number | null {
    const end = this.#planned?.expiresAtMs ?? null;
    return end === null ? null : Math.max(0, end - this.#options.clock.now());
  }

  /**
   * Applies the plan. Rejects with a user-facing error if no changes were made. If the connection is lost after
   * sending, the run is looked up by its ID, so that it is neither lost nor started twice.
   */
  async apply(): Promise<RunFollower> {
    const [blocker] = this.blockers();
    const planned = this.#planned;
    if (blocker !== undefined || planned?.plan.plan_hash == null)
      throw new NotDone(blocker?.sentence ?? applyBlockerMessages.notPlannedText());
    const { entry, port } = this.#target.server(this.#read, planned.clusterId);
    const place = { connectionId: entry.connection.id, runUuid: this.#options.newUuid() };
    const { runUuid } = place;
    const request = {
      runUuid,
      diffs: documentToDiffs(planned.document),
      planHash: planned.plan.plan_hash,
    };
    this.#planned = { ...planned, use: 'sending' };
    // Record the run before sending it, so that it can be found after a window reload.
    this.#runPlace = place;
    this.#changed.fire();
    const sent = await submitApply(port, planned.document.cluster, request);
    if (sent.kind !== 'begun') {
      const isMoved = sent.kind === 'refused' && sent.error.reason === 'plan_state_moved';
      this.#planned = isMoved ? { ...planned, moved: sent.error.message } : planned;
      this.#runPlace = null;
      this.#changed.fire();
      throw sent.error;
    }
    this.#planned = { ...planned, use: 'applied' };
    return this.#startFollowing(place, clusterDisplayName(this.#options.model, entry), port, sent.first);
  }

  /**
   * Resumes following a run that was started before the window was reloaded. Retries while the server is unreachable.
   * Does nothing if the server does not know the run, or if a new plan has been created in the meantime.
   */
  async resume(place: RunPlace): Promise<void> {
    const port = this.#options.portOf(place.connectionId);
    const first = await port?.run(place.runUuid).catch(() => undefined);
    if (port === null || first === null || this.#planned !== null || this.#planningSinceMs !== null) return;
    const key = first?.cluster ?? this.#read.cluster ?? '';
    // If several clusters have the same key, the run determines which one the document is for.
    if (this.target() === null) this.#target.choose(place.connectionId);
    this.#startFollowing(
      place,
      clusterNameByKey(this.#options.model, place.connectionId, key),
      port,
      first ?? null,
    );
  }

  /**
   * Returns the view model of the plan or its run.
   *
   * @param requests the approval requests of its server, if loaded
   */
  view(requests: KnownRequests | null = null): PlanView {
    const planned = this.#planned;
    const [fault] = this.#read.findings;
    return toPlanView({
      fileName: this.#options.fileName,
      cluster: this.subjectName(),
      clusterId: this.subject()?.id ?? null,
      plan: planned?.plan ?? null,
      status: this.status(),
      failure: this.#failure,
      blockers: this.blockers(),
      fault: fault === undefined ? null : { line: this.lineAt(fault.range.start), message: fault.message },
      expiresAtMs: planned?.expiresAtMs ?? null,
      lineOf: (index) => {
        const offset = this.offsetOf(index);
        return offset === null ? null : this.lineAt(offset);
      },
      run: this.#follower?.snapshot() ?? null,
      requests,
    });
  }

  /** Returns the one-based line number of an offset. */
  lineAt(offset: number): number {
    return this.#text.slice(0, offset).split('\n').length;
  }

  /** Locates the plan's guests in the current text. The result is cached per plan and text. */
  #placesNow(): ReturnType<typeof placesOf> {
    const planned = this.#planned;
    if (planned === null) return new Map();
    if (this.#places?.planned !== planned || this.#places.read !== this.#read)
      this.#places = {
        planned,
        read: this.#read,
        places: placesOf(planned.document.guests, this.#read.source.value),
      };
    return this.#places.places;
  }

  /**
   * Whether a run is being submitted or executed. A plan created during that time would be mistaken for the run's
   * plan.
   */
  get #isRunning(): boolean {
    return this.#planned?.use === 'sending' || (this.#follower !== null && !this.#follower.isOver);
  }

  #startFollowing(
    place: RunPlace,
    cluster: string,
    port: IntentPort,
    first: Awaited<ReturnType<IntentPort['apply']>> | null,
  ): RunFollower {
    this.#follower?.dispose();
    const follower = new RunFollower({
      uuid: place.runUuid,
      cluster,
      port,
      clock: this.#options.clock,
      clockOffsetMs: this.#options.model.clockOffsetMs(place.connectionId),
      first,
    });
    this.#runPlace = place;
    this.#follower = follower;
    follower.onDidChange(() => this.#changed.fire());
    this.#changed.fire();
    return follower;
  }

  #takePlan(plan: PlanReply, document: IntentDocument, entry: ClusterEntry): void {
    const { clock, model } = this.#options;
    this.#follower?.dispose();
    this.#follower = null;
    this.#runPlace = null;
    this.#planned = takePlan(plan, document, entry, model, clock.now());
    const { expiresAtMs } = this.#planned;
    this.#expiry?.dispose();
    this.#expiry =
      expiresAtMs === null
        ? null
        : clock.setTimeout(() => this.#changed.fire(), Math.max(0, expiresAtMs - clock.now()));
  }

  #fleetChanged(): void {
    if (this.#planned !== null) this.#planned = noteMoved(this.#planned, this.#options.model);
    const fingerprint = [this.candidates().map(({ id }) => id), this.blockers().map(({ short }) => short)].join(
      '\n',
    );
    if (fingerprint === this.#fleetFingerprint) return;
    this.#fleetFingerprint = fingerprint;
    this.#changed.fire();
  }

  #faultText(): string {
    const [fault] = this.#read.findings;
    return fault === undefined
      ? applyBlockerMessages.invalidDocument()
      : applyBlockerMessages.invalidDocumentAt({
          file: this.#options.fileName,
          line: this.lineAt(fault.range.start),
          error: fault.message,
        });
  }
}
