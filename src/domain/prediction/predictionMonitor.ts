import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { Ceph } from '../../contract/model/storage/ceph.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { drainProgress } from '../../ha/prediction/drainProgress.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { unreportedInputs } from '../../ha/prediction/missingInputs.ts';
import { createFailurePredictor, whatIf } from '../../ha/prediction/whatIf.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { FailoverTarget, RecoveryPrediction } from '../model/recoveryPrediction.ts';
import { evaluateFailureTolerance, loadingTolerance, nodesToSimulate } from '../states/failureTolerance.ts';
import { clustersToRecheck } from './clustersToRecheck.ts';
import { clusterSnapshotOf } from './modelSnapshot.ts';
import { PredictionChangeDetector } from './predictionChangeDetector.ts';

/** Keeps the failure tolerance, drain progress and recovery predictions of every cluster up to date. */

/** How long changes are collected before a cluster is evaluated, so that a burst causes one evaluation. */
const debounceMs = 2_000;
/**
 * After a result other than "tolerated", the next evaluation waits this many times as long as the last one took,
 * because changes arrive constantly while thousands of guests are first loaded. A positive result is rechecked
 * without this backoff.
 */
const backoffFactor = 5;

/**
 * In a fleet of at most this many clusters, the first simulations of each cluster skip the backoff and the time budget
 * until one is conclusive. Several may be needed, because the inputs arrive one after another.
 */
const smallFleetSize = 10;
const startupSimulations = 4;

/** How long one of those simulations may run before it lets other work continue. */
const startupSliceMs = 120;

/** A cluster with more HA resources than this is not simulated while it is loaded for the first time. */
const largeClusterSize = 300;
/** How soon such a cluster is checked for complete inputs after a change, and the delay of an early start. */
const loadingDebounceMs = 200;

/** Returns whether inputs of a cluster's simulation have yet to arrive. */
function isLoadingCluster({ sections, ceph, configProgress }: ClusterSnapshot['cluster']): boolean {
  const { resources, haResources, haRules, configNodes } = sections;
  return (
    [resources, haResources, haRules, configNodes].some(({ state }) => state === 'notLoaded') ||
    (ceph !== null && isLoadingCeph(ceph)) ||
    configProgress !== undefined
  );
}

/** Returns whether a simulation would be expensive, and would soon have to be repeated with more data. */
function isLoadingLargeCluster({ cluster, resources }: ClusterSnapshot): boolean {
  return resources.length > largeClusterSize && isLoadingCluster(cluster);
}

/**
 * Whether Ceph is being loaded for the first time. The OSDs are read last. A part that could not be read is listed in
 * `readErrors`.
 */
export function isLoadingCeph({ state, status, osds, readErrors }: Ceph): boolean {
  if (status === null) return state === 'notLoaded' || state === 'pending';
  return state === 'read' && osds === null && readErrors.length === 0;
}

/** Predicts the outcomes of the HA resources on nodes that are already offline; `null` if there are none. */
function predictRecovery(
  snapshot: ClusterSnapshot,
  offlineNodes: readonly string[],
): RecoveryPrediction | null {
  if (offlineNodes.length === 0) return null;
  const outcomes = whatIf(snapshot, offlineNodes).resources.filter(
    ({ from }) => from !== null && offlineNodes.includes(from),
  );
  return { offlineNodes, outcomes: new Map(outcomes.map((outcome) => [outcome.sid, outcome])) };
}

/**
 * Keeps the failure tolerance, drain progress and recovery predictions of every cluster up to date. It simulates one
 * node failure per background task, and starts again after a relevant change.
 */
export class PredictionMonitor implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #startsEarly: boolean;
  /** The pending task of each cluster that is being evaluated or is scheduled. */
  readonly #steps = new Map<string, Disposable>();
  /** Clusters that changed during their evaluation. */
  readonly #outdated = new Set<string>();
  /** The delay before the next evaluation of each cluster, in milliseconds. */
  readonly #delays = new Map<string, number>();
  readonly #changeDetector: PredictionChangeDetector;
  readonly #subscription: Disposable;
  /** Clusters that are waiting for their next evaluation to start. */
  readonly #delayed = new Set<string>();
  /** Clusters that were evaluated at least once. */
  readonly #evaluated = new Set<string>();
  /** How many startup simulations each cluster has left. A cluster that is absent has all of them. */
  readonly #remainingStartupSimulations = new Map<string, number>();
  readonly #finished = new Emitter<string>();

  /** Fires with the id of a cluster after each evaluation, regardless of the result. */
  readonly onDidFinish: Event<string> = this.#finished.event;

  /** @param options.startsEarly skips the delay before a loaded cluster's first evaluation, for a user who waits for it. */
  constructor(model: FleetModel, clock: Clock, { startsEarly = false } = {}) {
    this.#model = model;
    model.expectFailureTolerance();
    this.#startsEarly = startsEarly;
    this.#clock = clock;
    this.#changeDetector = new PredictionChangeDetector(model);
    this.#subscription = model.onDidChange((change) => {
      for (const id of this.#changeDetector.changedClusters(change)) this.#schedule(id);
      for (const id of clustersToRecheck(model, change))
        if (model.awaitsFailureTolerance(id) && !this.#steps.has(id)) this.#schedule(id);
    });
    for (const { id } of model.clusters()) this.#schedule(id);
  }

  /** Whether a cluster's results are missing or known to be outdated. */
  isPending(clusterId: string): boolean {
    return this.#steps.has(clusterId) || !this.#evaluated.has(clusterId);
  }

  /** Computes the recovery prediction for a cluster's offline nodes now, if it is missing. */
  ensureRecovery(clusterId: string): void {
    if (this.#model.recoveryPrediction(clusterId) === undefined) this.updateRecovery(clusterId);
  }

  /** Computes the recovery prediction for a cluster's offline nodes now, and replaces an earlier one. */
  updateRecovery(clusterId: string): void {
    const offlineNodes = this.#model.offlineNodes(clusterId);
    if (offlineNodes.length === 0) return;
    const snapshot = clusterSnapshotOf(this.#model, clusterId);
    if (snapshot === null || this.#model.errors.firstErrorMessage(clusterId) !== null) return;
    this.#model.attempt(clusterId, 'prediction', () =>
      this.#model.setRecoveryPrediction(clusterId, predictRecovery(snapshot, offlineNodes)),
    );
  }

  /** Evaluates a cluster without the usual delay if its results are pending. Resolves when that evaluation ends. */
  ensureEvaluated(clusterId: string): Promise<void> {
    if (!this.isPending(clusterId)) return Promise.resolve();
    if (this.#delayed.delete(clusterId) || !this.#steps.has(clusterId)) {
      this.#steps.get(clusterId)?.dispose();
      this.#enqueue(clusterId, 0, () => this.#evaluate(clusterId), this.#isInStartupPhase(clusterId));
    }
    return new Promise((resolve) => {
      const subscription = this.onDidFinish((id) => {
        if (id !== clusterId) return;
        subscription.dispose();
        resolve();
      });
    });
  }

  dispose(): void {
    this.#finished.dispose();
    this.#subscription.dispose();
    for (const step of this.#steps.values()) step.dispose();
    this.#steps.clear();
  }

  #schedule(clusterId: string): void {
    const isUrgent =
      this.#model.offlineNodes(clusterId).length > 0 &&
      this.#model.recoveryPrediction(clusterId) === undefined;
    if (isUrgent) {
      this.#steps.get(clusterId)?.dispose();
      this.#enqueue(clusterId, 0, () => this.#evaluate(clusterId), true);
    } else if (this.#steps.has(clusterId)) this.#outdated.add(clusterId);
    else {
      this.#delayed.add(clusterId);
      const isStarting = this.#isInStartupPhase(clusterId);
      const isDue = this.#isLargeClusterAtStartup(clusterId) || this.#canStartEarly(clusterId);
      const startupDelayMs = isDue ? loadingDebounceMs : debounceMs;
      const delayMs = isStarting ? startupDelayMs : (this.#delays.get(clusterId) ?? debounceMs);
      this.#enqueue(clusterId, delayMs, () => this.#evaluate(clusterId), isStarting);
    }
  }

  #canStartEarly(clusterId: string): boolean {
    const cluster = this.#model.cluster(clusterId);
    return (
      this.#startsEarly &&
      !this.#evaluated.has(clusterId) &&
      cluster !== undefined &&
      !isLoadingCluster(cluster)
    );
  }

  #isInStartupPhase(clusterId: string): boolean {
    return (
      this.#remainingStartupSimulations.get(clusterId) !== 0 &&
      this.#model.clusterIds().length <= smallFleetSize
    );
  }

  #isLargeClusterAtStartup(clusterId: string): boolean {
    return this.#isInStartupPhase(clusterId) && this.#model.index(clusterId).ids.ha.size > largeClusterSize;
  }

  #enqueue(clusterId: string, delayMs: number, step: () => void, isUrgent = false): void {
    const runGuarded = (): void => {
      try {
        step();
      } catch (error) {
        this.#finish(clusterId, () => {
          this.#model.setFailureTolerance(clusterId, null);
          throw error;
        });
      }
    };
    this.#steps.set(clusterId, this.#model.background.schedule(delayMs, runGuarded, isUrgent));
  }

  #evaluate(clusterId: string): void {
    // The snapshot includes all changes up to now.
    this.#outdated.delete(clusterId);
    this.#delayed.delete(clusterId);
    const snapshot = clusterSnapshotOf(this.#model, clusterId);
    if (snapshot === null) {
      this.#steps.delete(clusterId);
      this.#evaluated.delete(clusterId);
      this.#finished.fire(clusterId);
      return;
    }
    this.#changeDetector.track(clusterId);
    this.#model.setDrains(clusterId, drainProgressByNode(snapshot));
    this.#model.setRecoveryPrediction(
      clusterId,
      predictRecovery(snapshot, this.#model.offlineNodes(clusterId)),
    );
    const { mode, configProgress = { loaded: 0, total: snapshot.resources.length } } = snapshot.cluster;
    if (mode !== 'cluster') this.#finish(clusterId, () => this.#model.setFailureTolerance(clusterId, null));
    else if (this.#remainingStartupSimulations.get(clusterId) !== 0 && isLoadingLargeCluster(snapshot))
      this.#finish(clusterId, () =>
        this.#model.setFailureTolerance(clusterId, loadingTolerance(configProgress)),
      );
    else this.#simulateFailures(clusterId, snapshot);
  }

  /**
   * Simulates the nodes in separate tasks, all on the same snapshot, so that no node is skipped if the membership changes
   * meanwhile.
   */
  #simulateFailures(clusterId: string, snapshot: ClusterSnapshot): void {
    const nodes = nodesToSimulate(snapshot);
    const predictions: WhatIf[] = [];
    const startedMs = this.#clock.monotonicMs();
    const sliceMs = this.#isLargeClusterAtStartup(clusterId) ? startupSliceMs : 0;
    let predict: ReturnType<typeof createFailurePredictor> | null = null;
    const step = (): void => {
      if (predictions.length === nodes.length) {
        const state = evaluateFailureTolerance(
          predictions,
          unreportedInputs(snapshot),
          snapshot.cluster.configProgress,
        );
        const backoffMs = state.tone === 'ok' ? 0 : backoffFactor * (this.#clock.monotonicMs() - startedMs);
        const remaining = this.#remainingStartupSimulations.get(clusterId) ?? startupSimulations;
        this.#remainingStartupSimulations.set(
          clusterId,
          state.tone === 'unknown' ? Math.max(0, remaining - 1) : 0,
        );
        this.#delays.set(clusterId, Math.max(debounceMs, backoffMs));
        this.#finish(clusterId, () => {
          this.#model.setFailureTolerance(clusterId, state);
          this.#model.setFailoverTargets(clusterId, failoverTargetsOf(predictions));
        });
        return;
      }
      // Preparing a large snapshot takes a task of its own.
      if (predict === null) predict = createFailurePredictor(snapshot);
      else {
        const endMs = this.#clock.monotonicMs() + sliceMs;
        for (const name of nodes.slice(predictions.length)) {
          predictions.push(predict([name]));
          if (this.#clock.monotonicMs() >= endMs) break;
        }
      }
      this.#enqueue(clusterId, 0, step, true);
    };
    // The steps are queued as urgent, ahead of other clusters, so that only one simulation is in memory at a time.
    this.#enqueue(clusterId, 0, step, true);
  }

  #finish(clusterId: string, publish: () => void): void {
    this.#steps.delete(clusterId);
    const isOutdated = this.#outdated.delete(clusterId);
    this.#evaluated.add(clusterId);
    this.#model.attempt(clusterId, 'prediction', publish);
    if (isOutdated) this.#schedule(clusterId);
    this.#finished.fire(clusterId);
  }
}

/** Returns the progress of each drain in a cluster, by node name. */
function drainProgressByNode(snapshot: ClusterSnapshot): ReadonlyMap<string, DrainProgress> {
  return new Map(
    snapshot.nodes
      .filter((node) => isInMaintenance(node) === true)
      .map(({ name }) => [name, drainProgress(snapshot, name)]),
  );
}

/** Returns the outcome of each HA resource in the prediction for its own node, by sid. */
function failoverTargetsOf(predictions: readonly WhatIf[]): ReadonlyMap<string, FailoverTarget> {
  const targets = new Map<string, FailoverTarget>();
  for (const { failedNodes, resources, isExact } of predictions)
    for (const { sid, from, to, outcome, reason } of resources)
      if (from === failedNodes[0]) targets.set(sid, { from, to, outcome, reason, isExact });
  return targets;
}
