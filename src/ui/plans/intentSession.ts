import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { IntentDiff } from '../../contract/intent/diff.ts';
import { documentToDiffs, type IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import { reasonCodes } from '../../contract/intent/reasonCodes.ts';
import { risksIn } from '../../contract/operate/risks.ts';
import { clusterDisplayName, clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import type { IntentApi } from '../changes/intentApi.ts';
import type { PolledRequests } from '../changes/itemStatus.ts';
import type { IntentLanguage } from '../documents/intentFile.ts';
import { type IntentDiagnostic, type ParsedIntent, parseIntent } from '../documents/parseIntent.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { type ApplyBlocker, applyBlockers } from './applyBlockers.ts';
import { neededSecrets, withSecretValues } from './documentSecrets.ts';
import type { DriftMonitorOptions } from './driftMonitor.ts';
import { DriftMonitor } from './driftMonitor.ts';
import { IntentTarget, type IntentTargetOptions } from './intentTarget.ts';
import { locateGuests, planDiagnostics } from './planDiagnostics.ts';
import { messageOf, PlanError } from './planError.ts';
import type { PlanStatus } from './planStates.ts';
import type { PlanView } from './planView.ts';
import { RunFollower } from './runFollower.ts';
import { createStoredPlan, detectStateChange, planStatus, type StoredPlan } from './storedPlan.ts';
import { submitPlan } from './submitPlan.ts';
import { toPlanView } from './toPlanView.ts';

/** Tracks one open intent document through editing, planning and applying. */

export interface IntentSessionOptions extends IntentTargetOptions {
  readonly fileName: string;
  readonly language: IntentLanguage;
  readonly clock: Clock;
  readonly isTrusted: () => boolean;
  readonly newUuid: () => string;
  /** `false` if the document is not shown in an editor. The plan then omits line numbers. */
  readonly hasEditor?: boolean;
  /** Adds what a document must not contain, such as secrets, to a change before it is sent. */
  readonly completeDiff?: (diff: IntentDiff) => IntentDiff;
}

/** Identifies a run by its connection and UUID. */
export interface RunLocation {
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
  #parsed: ParsedIntent;
  #storedPlan: StoredPlan | null = null;
  #planningSinceMs: number | null = null;
  #failure: string | null = null;
  #follower: RunFollower | null = null;
  #runLocation: RunLocation | null = null;
  #expiry: Disposable | null = null;
  #locations: {
    storedPlan: StoredPlan;
    parsed: ParsedIntent;
    locations: ReturnType<typeof locateGuests>;
  } | null = null;
  /** Fingerprint of the fleet state that affects this plan, so that only actual changes fire an event. */
  #fleetFingerprint = '';
  /** Incremented for each plan request, so that a late response to an older request is ignored. */
  #generation = 0;

  readonly onDidChange: Event<void> = this.#changed.event;
  /** An editor enables it while the document is visible. */
  readonly drift: DriftMonitor;

  constructor(options: IntentSessionOptions) {
    this.#options = options;
    this.#target = new IntentTarget(options);
    this.drift = new DriftMonitor({
      ...options,
      compare: () => this.#compare(),
      changed: () => this.#changed.fire(),
    });
    this.#parsed = parseIntent('', options.language);
    this.#subscription = options.model.onDidChange(() => this.#onFleetChange());
  }

  dispose(): void {
    this.#generation += 1;
    this.#subscription.dispose();
    this.drift.dispose();
    this.#expiry?.dispose();
    this.#follower?.dispose();
    this.#changed.dispose();
  }

  get parsed(): ParsedIntent {
    return this.#parsed;
  }

  get plan(): PlanReply | null {
    return this.#storedPlan?.plan ?? null;
  }

  /** The error of the last plan request. */
  get failure(): string | null {
    return this.#failure;
  }

  get follower(): RunFollower | null {
    return this.#follower;
  }

  /** The current or finished run; `null` once a new plan replaces it. */
  get runLocation(): RunLocation | null {
    return this.#runLocation;
  }

  /** The guests of the document, as they were planned. */
  get entries(): readonly object[] {
    return this.#storedPlan?.document.guests ?? [];
  }

  /** Returns the verdict for the change at an index of the plan. */
  verdict(index: number): PlanVerdict | undefined {
    return this.#storedPlan?.plan.verdicts.find((verdict) => verdict.index === index);
  }

  setText(text: string): void {
    if (text === this.#text) return;
    this.#text = text;
    this.#parsed = parseIntent(text, this.#options.language);
    this.drift.invalidate();
    this.#changed.fire();
  }

  /** Returns the clusters of all connections that have the document's cluster key. */
  candidates(): readonly ClusterEntry[] {
    return this.#target.candidates(this.#parsed);
  }

  /** Returns the document's cluster; `null` if there is no match or the match is ambiguous. */
  target(): ClusterEntry | null {
    return this.#target.entry(this.#parsed);
  }

  /**
   * Returns the cluster of the plan or run, even if the document now names a different one. Without a plan, returns
   * the document's cluster. Returns `null` if the cluster is not connected.
   */
  plannedCluster(): ClusterEntry | null {
    const storedPlan = this.#storedPlan;
    return storedPlan === null
      ? this.target()
      : (this.#options.model.clusterEntry(storedPlan.clusterId) ?? null);
  }

  /** Returns the name of the plan's cluster, or else the document's, even if that cluster is not connected. */
  plannedClusterName(): string | null {
    const entry = this.plannedCluster();
    if (entry !== null) return clusterDisplayName(this.#options.model, entry);
    return this.#storedPlan?.document.cluster ?? this.#parsed.cluster;
  }

  chooseConnection(connectionId: string): void {
    this.#target.choose(connectionId);
    this.drift.invalidate();
    this.#changed.fire();
  }

  /** Returns the document's errors and the plan's verdicts as diagnostics. */
  findings(): IntentDiagnostic[] {
    const storedPlan = this.#storedPlan;
    const diagnostics = [...this.#parsed.findings];
    if (
      diagnostics.length === 0 &&
      this.candidates().length === 0 &&
      this.#options.model.clusters().length > 0
    )
      diagnostics.push(this.#target.unknownClusterDiagnostic(this.#parsed));
    const drift = this.drift.diagnostics(this.#text, this.#parsed);
    if (storedPlan === null || storedPlan.applyState !== 'none') return [...diagnostics, ...drift];
    return [
      ...diagnostics,
      // The plan reports everything else itself.
      ...drift.filter(({ code }) => code === 'drift'),
      ...planDiagnostics({ plan: storedPlan.plan, ...storedPlan.document }, this.#parsed.source),
    ];
  }

  /** Returns the text offset of the change at an index of the plan; `null` if its guest was removed from the document. */
  offsetOf(index: number): number | null {
    const location = this.#currentLocations().get(index);
    return location === undefined
      ? null
      : this.#parsed.source.valueRange(['guests', location.index, 'vmid']).start;
  }

  /** Checks the changes against the live cluster. Errors are stored in the session instead of being thrown. */
  async createPlan(): Promise<void> {
    const generation = ++this.#generation;
    const { document } = this.#parsed;
    this.#failure = null;
    try {
      if (!this.#options.isTrusted()) throw new PlanError(applyBlockerMessages.restrictedModeText());
      if (document === null) throw new PlanError(this.#documentErrorText());
      if (this.#isRunning) throw new PlanError(applyBlockerMessages.runInProgressText());
      const { entry, api } = this.#target.resolveServer(this.#parsed);
      this.#planningSinceMs = this.#options.clock.now();
      this.#changed.fire();
      const plan = await api.plan(document.cluster, this.#diffsOf(document));
      if (generation !== this.#generation) return;
      this.#storePlan(plan, document, entry);
    } catch (error) {
      if (generation !== this.#generation) return;
      this.#failure = messageOf(error);
    }
    this.#planningSinceMs = null;
    this.#changed.fire();
  }

  async #compare(): ReturnType<DriftMonitorOptions['compare']> {
    const { document } = this.#parsed;
    if (document === null || !this.#options.isTrusted() || this.#isRunning || this.target() === null)
      return null;
    const { api } = this.#target.resolveServer(this.#parsed);
    return { document, plan: await api.plan(document.cluster, documentToDiffs(document), true) };
  }

  /** Stops waiting for a plan. Planning is read-only, so there is nothing to undo. */
  cancelPlanning(): void {
    if (this.#planningSinceMs === null) return;
    this.#generation += 1;
    this.#planningSinceMs = null;
    this.#changed.fire();
  }

  /** Returns the reasons why the plan cannot be applied, in the order in which to resolve them. */
  blockers(): ApplyBlocker[] {
    const clusterId = this.#storedPlan?.clusterId ?? this.target()?.id;
    const { model } = this.#options;
    return applyBlockers({
      plan: this.#storedPlan?.plan ?? null,
      status: this.status(),
      isTrusted: this.#options.isTrusted(),
      isConnected: clusterId !== undefined && model.cluster(clusterId) !== undefined,
      staleReason: clusterId === undefined ? null : model.staleReason(clusterId),
      quorum: clusterId === undefined ? null : (model.cluster(clusterId)?.quorum ?? null),
      isRunning: this.#follower !== null && !this.#follower.isFinished,
    });
  }

  status(): PlanStatus {
    const isIdle = this.#planningSinceMs === null && this.#failure === null;
    // A run that was resumed after a reload has no plan.
    if (this.#storedPlan === null && this.#follower !== null && isIdle) return { kind: 'applied' };
    return planStatus({
      storedPlan: this.#storedPlan,
      planningSinceMs: this.#planningSinceMs,
      failure: this.#failure,
      document: this.#parsed.document,
      nowMs: this.#options.clock.now(),
    });
  }

  /** Returns the names of the secrets that applying the plan needs. */
  secretNames(): string[] {
    const stored = this.#storedPlan;
    return stored === null ? [] : neededSecrets(stored.plan, documentToDiffs(stored.document));
  }

  /** Returns the time until the plan expires; `null` if it has no known expiration. */
  validForMs(): number | null {
    const end = this.#storedPlan?.expiresAtMs ?? null;
    return end === null ? null : Math.max(0, end - this.#options.clock.now());
  }

  /**
   * Applies the plan. Rejects with a user-facing error if no changes were made. If the connection is lost after
   * sending, the run is looked up by its ID, so that it is neither lost nor started twice.
   */
  async apply(secrets: ReadonlyMap<string, string> = new Map()): Promise<RunFollower> {
    const [blocker] = this.blockers();
    const storedPlan = this.#storedPlan;
    if (blocker !== undefined || storedPlan?.plan.plan_hash == null)
      throw new PlanError(blocker?.text ?? applyBlockerMessages.notPlannedText());
    const { entry, api } = this.#target.resolveServer(this.#parsed, storedPlan.clusterId);
    const location = { connectionId: entry.connection.id, runUuid: this.#options.newUuid() };
    const { runUuid } = location;
    const request = {
      runUuid,
      diffs: withSecretValues(this.#diffsOf(storedPlan.document), secrets),
      planHash: storedPlan.plan.plan_hash,
      acceptedRisks: risksIn(storedPlan.plan.verdicts.flatMap(({ ranked_findings: shown = [] }) => shown)),
    };
    this.#storedPlan = { ...storedPlan, applyState: 'sending' };
    // Record the run before sending it, so that it can be found after a window reload.
    this.#runLocation = location;
    this.#changed.fire();
    const result = await submitPlan(api, storedPlan.document.cluster, request);
    if (result.kind !== 'started') {
      const hasStateChanged = result.kind === 'refused' && result.error.reason === reasonCodes.planOutdated;
      this.#storedPlan = hasStateChanged ? { ...storedPlan, stateChange: result.error.message } : storedPlan;
      this.#runLocation = null;
      this.#changed.fire();
      throw result.error;
    }
    this.#storedPlan = { ...storedPlan, applyState: 'applied' };
    return this.#startFollowing(
      location,
      clusterDisplayName(this.#options.model, entry),
      api,
      result.initialRun,
    );
  }

  /**
   * Resumes following a run that was started before the window was reloaded. Retries while the server is unreachable.
   * Does nothing if the server does not know the run, or if a new plan has been created in the meantime.
   */
  async resume(location: RunLocation): Promise<void> {
    const api = this.#options.getIntentApi(location.connectionId);
    const initialRun = await api?.run(location.runUuid).catch(() => undefined);
    if (api === null || initialRun === null || this.#storedPlan !== null || this.#planningSinceMs !== null)
      return;
    const key = initialRun?.cluster ?? this.#parsed.cluster ?? '';
    // If several clusters have the same key, the run determines which one the document is for.
    if (this.target() === null) this.#target.choose(location.connectionId);
    this.#startFollowing(
      location,
      clusterNameByKey(this.#options.model, location.connectionId, key),
      api,
      initialRun ?? null,
    );
  }

  /**
   * Returns the view model of the plan or its run.
   *
   * @param requests the approval requests of its server, if loaded
   */
  view(requests: PolledRequests | null = null): PlanView {
    const storedPlan = this.#storedPlan;
    const [documentError] = this.#parsed.findings;
    return toPlanView({
      fileName: this.#options.fileName,
      cluster: this.plannedClusterName(),
      clusterId: this.plannedCluster()?.id ?? null,
      plan: storedPlan?.plan ?? null,
      entries: this.entries,
      status: this.status(),
      failure: this.#failure,
      blockers: this.blockers(),
      documentError:
        documentError === undefined
          ? null
          : { line: this.lineAt(documentError.range.start), message: documentError.message },
      expiresAtMs: storedPlan?.expiresAtMs ?? null,
      lineOf: (index) => {
        const offset = this.offsetOf(index);
        return offset === null || this.#options.hasEditor === false ? null : this.lineAt(offset);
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
  #currentLocations(): ReturnType<typeof locateGuests> {
    const storedPlan = this.#storedPlan;
    if (storedPlan === null) return new Map();
    if (this.#locations?.storedPlan !== storedPlan || this.#locations.parsed !== this.#parsed)
      this.#locations = {
        storedPlan,
        parsed: this.#parsed,
        locations: locateGuests(storedPlan.document.guests, this.#parsed.source.value),
      };
    return this.#locations.locations;
  }

  /**
   * Whether a run is being submitted or executed. A plan created during that time would be mistaken for the run's
   * plan.
   */
  get #isRunning(): boolean {
    return (
      this.#storedPlan?.applyState === 'sending' || (this.#follower !== null && !this.#follower.isFinished)
    );
  }

  #diffsOf(document: IntentDocument): IntentDiff[] {
    return documentToDiffs(document).map((diff) => this.#options.completeDiff?.(diff) ?? diff);
  }

  #startFollowing(
    location: RunLocation,
    cluster: string,
    api: IntentApi,
    initialRun: Awaited<ReturnType<IntentApi['apply']>> | null,
  ): RunFollower {
    this.#follower?.dispose();
    const follower = new RunFollower({
      uuid: location.runUuid,
      cluster,
      api,
      clock: this.#options.clock,
      clockOffsetMs: this.#options.model.clockOffsetMs(location.connectionId),
      initialRun,
    });
    this.#runLocation = location;
    this.#follower = follower;
    this.drift.invalidate();
    follower.onDidChange(() => this.#changed.fire());
    this.#changed.fire();
    return follower;
  }

  #storePlan(plan: PlanReply, document: IntentDocument, entry: ClusterEntry): void {
    const { clock, model } = this.#options;
    this.#follower?.dispose();
    this.#follower = null;
    this.#runLocation = null;
    this.#storedPlan = createStoredPlan(plan, document, entry, model, clock.now());
    const { expiresAtMs } = this.#storedPlan;
    this.#expiry?.dispose();
    this.#expiry =
      expiresAtMs === null
        ? null
        : clock.setTimeout(() => this.#changed.fire(), Math.max(0, expiresAtMs - clock.now()));
  }

  #onFleetChange(): void {
    if (this.#storedPlan !== null)
      this.#storedPlan = detectStateChange(this.#storedPlan, this.#options.model);
    const fingerprint = [
      this.candidates().map(({ id }) => id),
      this.blockers().map(({ label }) => label),
    ].join('\n');
    if (fingerprint === this.#fleetFingerprint) return;
    this.#fleetFingerprint = fingerprint;
    this.#changed.fire();
  }

  #documentErrorText(): string {
    const [documentError] = this.#parsed.findings;
    return documentError === undefined
      ? applyBlockerMessages.invalidDocument()
      : applyBlockerMessages.invalidDocumentAt({
          file: this.#options.fileName,
          line: this.lineAt(documentError.range.start),
          error: documentError.message,
        });
  }
}
