import { deepEqual } from '../../base/deepEqual.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import { toneRank } from '../../contract/stateView.ts';
import type { Finding, StaleReason } from '../../ha/checks/finding.ts';
import { type FailureTolerance, withUnknownBadge } from '../states/failureTolerance.ts';
import { lastKnownState } from '../states/states.ts';
import type { NetBoxStatus } from './netboxStatus.ts';
import type { FailoverTarget, RecoveryPrediction } from './recoveryPrediction.ts';
import type { WritePermissions } from './writePermissions.ts';

/**
 * Stores results that are computed or loaded in the background, by the id of their connection, cluster, node or
 * guest. They are deleted with their record, so a record that reappears starts without stale results.
 */
export class BackgroundResults {
  readonly #failureTolerance = new Map<string, FailureTolerance>();
  readonly #findings = new Map<
    string,
    { readonly findings: readonly Finding[]; readonly staleReason: StaleReason | null }
  >();
  readonly #drains = new Map<string, DrainProgress>();
  readonly #recoveryPredictions = new Map<string, RecoveryPrediction>();
  readonly #failoverTargets = new Map<string, ReadonlyMap<string, FailoverTarget>>();
  readonly #netbox = new Map<string, NetBoxStatus>();
  readonly #permissions = new Map<string, WritePermissions>();

  /** Returns the failure tolerance of a cluster. It is marked as last known while the cluster's data is stale. */
  failureTolerance(clusterId: string, staleReason: StaleReason | null): FailureTolerance | undefined {
    const state = this.#failureTolerance.get(clusterId);
    if (state === undefined || staleReason === null) return state;
    return withUnknownBadge(lastKnownState(state));
  }

  /** Stores the failure tolerance (`null` if it does not apply), and returns whether it changed. */
  setFailureTolerance(clusterId: string, state: FailureTolerance | null): boolean {
    const before = this.#failureTolerance.get(clusterId) ?? null;
    if (JSON.stringify(before) === JSON.stringify(state)) return false;
    if (state === null) this.#failureTolerance.delete(clusterId);
    else this.#failureTolerance.set(clusterId, state);
    return true;
  }

  /**
   * Discards a "tolerated" result, which may no longer hold after a node has gone offline. Other results are kept until
   * they are recomputed.
   */
  discardToleratedResult(clusterId: string): void {
    const state = this.#failureTolerance.get(clusterId);
    if (state !== undefined && toneRank[state.tone] < toneRank.warn) this.#failureTolerance.delete(clusterId);
  }

  /** Returns a cluster's findings, or `undefined` if its stale reason has changed since they were computed. */
  findings(clusterId: string, staleReason: StaleReason | null): readonly Finding[] | undefined {
    const found = this.#findings.get(clusterId);
    return found?.staleReason === staleReason ? found.findings : undefined;
  }

  /** Stores the findings of a cluster, and returns whether they changed. */
  setFindings(clusterId: string, findings: readonly Finding[], staleReason: StaleReason | null): boolean {
    const before = this.findings(clusterId, staleReason);
    if (before !== undefined && JSON.stringify(before) === JSON.stringify(findings)) return false;
    this.#findings.set(clusterId, { findings, staleReason });
    return true;
  }

  recoveryPrediction(clusterId: string): RecoveryPrediction | undefined {
    return this.#recoveryPredictions.get(clusterId);
  }

  /** Stores the predicted outcomes for a cluster's offline nodes, and returns whether they changed. */
  setRecoveryPrediction(clusterId: string, newPrediction: RecoveryPrediction | null): boolean {
    const serialize = (prediction: RecoveryPrediction | null | undefined): string =>
      prediction == null ? '' : JSON.stringify([prediction.offlineNodes, ...prediction.outcomes.values()]);
    if (serialize(this.#recoveryPredictions.get(clusterId)) === serialize(newPrediction)) return false;
    if (newPrediction === null) this.#recoveryPredictions.delete(clusterId);
    else this.#recoveryPredictions.set(clusterId, newPrediction);
    return true;
  }

  /** Returns the predicted outcome of each HA resource if its node fails, by sid. */
  failoverTargets(clusterId: string): ReadonlyMap<string, FailoverTarget> | undefined {
    return this.#failoverTargets.get(clusterId);
  }

  /** Stores the failover targets of a cluster, and returns whether they changed. */
  setFailoverTargets(clusterId: string, targets: ReadonlyMap<string, FailoverTarget>): boolean {
    const before = this.#failoverTargets.get(clusterId) ?? new Map<string, FailoverTarget>();
    if (
      before.size === targets.size &&
      [...targets].every(([sid, target]) => deepEqual(before.get(sid), target))
    )
      return false;
    this.#failoverTargets.set(clusterId, targets);
    return true;
  }

  /** Returns the drain progress of a node in maintenance mode. */
  drain(nodeId: string): DrainProgress | undefined {
    return this.#drains.get(nodeId);
  }

  /** Stores the drain progress of a node, and returns whether it changed. */
  setDrain(nodeId: string, progress: DrainProgress | undefined): boolean {
    if (JSON.stringify(this.#drains.get(nodeId)) === JSON.stringify(progress)) return false;
    if (progress === undefined) this.#drains.delete(nodeId);
    else this.#drains.set(nodeId, progress);
    return true;
  }

  /** Returns the NetBox data of a cluster, node or guest. */
  netbox(id: string): NetBoxStatus | undefined {
    return this.#netbox.get(id);
  }

  /** Replaces the NetBox data of a connection, and returns the ids whose data changed. */
  setNetBox(connectionId: string, statuses: ReadonlyMap<string, NetBoxStatus>): string[] {
    const belongsToConnection = (id: string): boolean =>
      id.slice(id.indexOf(':') + 1).startsWith(`${connectionId}.`);
    const dropped = [...this.#netbox.keys()].filter((id) => belongsToConnection(id) && !statuses.has(id));
    for (const id of dropped) this.#netbox.delete(id);
    const changed = [...statuses].filter(
      ([id, status]) => JSON.stringify(this.#netbox.get(id)) !== JSON.stringify(status),
    );
    for (const [id, status] of changed) this.#netbox.set(id, status);
    return [...dropped, ...changed.map(([id]) => id)];
  }

  /** Returns the user's permissions on a connection's server. */
  permissions(connectionId: string): WritePermissions | undefined {
    return this.#permissions.get(connectionId);
  }

  /** Stores the user's permissions, and returns whether they changed. */
  setPermissions(
    connectionId: string,
    { connectionName, clusterNameOf, supportsChanges, me }: WritePermissions,
  ): boolean {
    const permissions = {
      connectionName,
      clusterNameOf,
      supportsChanges,
      me:
        me === null
          ? null
          : {
              permissions: me.permissions,
              grants: me.grants,
              writes_enabled: me.writes_enabled,
              writable_clusters: me.writable_clusters,
              is_demo: me.is_demo,
              works_alone: me.works_alone,
              guarded_actions: me.guarded_actions,
            },
    };
    if (JSON.stringify(this.#permissions.get(connectionId)) === JSON.stringify(permissions)) return false;
    this.#permissions.set(connectionId, permissions);
    return true;
  }

  /** Deletes everything stored for a connection, cluster or node that was removed. */
  delete(id: string): void {
    this.#failureTolerance.delete(id);
    this.#findings.delete(id);
    this.#drains.delete(id);
    this.#recoveryPredictions.delete(id);
    this.#failoverTargets.delete(id);
    this.#netbox.delete(id);
    this.#permissions.delete(id);
  }
}
