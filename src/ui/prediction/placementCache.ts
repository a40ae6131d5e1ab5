import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { guestPlacementFields } from '../../domain/prediction/predictionChangeDetector.ts';
import { placementView } from './placementView.ts';
import type { PlacementView } from './placementViewTypes.ts';

/** Caches the placement explanation of one HA resource until one of its inputs changes. */
export class PlacementCache {
  readonly #model: FleetModel;
  #cached: {
    readonly clusterId: string;
    readonly sid: string;
    readonly fingerprint: string;
    readonly view: PlacementView;
  } | null = null;

  constructor(model: FleetModel) {
    this.#model = model;
  }

  /** Returns the placement explanation of a resource, or `null` if the cluster is unknown. */
  explain(clusterId: string, sid: string): PlacementView | null {
    if (this.#cached?.sid === sid && this.#cached.clusterId === clusterId) return this.#cached.view;
    const snapshot = snapshotForPrediction(this.#model, clusterId);
    if (snapshot === null) return null;
    const view = placementView(snapshot, sid);
    this.#cached = { clusterId, sid, fingerprint: fingerprintOf(this.#model, clusterId, sid), view };
    return view;
  }

  /**
   * Clears the cache if a change may affect the placement. Any node, rule, group or resource of the cluster can
   * affect it; the load of guests cannot.
   *
   * @returns whether the cache was cleared.
   */
  invalidate({ changed, removed, contexts }: ModelChange): boolean {
    if (this.#cached === null) return false;
    const { clusterId, sid, fingerprint } = this.#cached;
    const isAffected =
      contexts.has(clusterId) ||
      fingerprint !== fingerprintOf(this.#model, clusterId, sid) ||
      [...changed].some(
        (id) => /^(node|ha|group|rule):/.test(id) && this.#model.clusterIdOf(id) === clusterId,
      ) ||
      // The cluster of a removed record can no longer be determined.
      [...removed].some((id) => /^(node|ha|group|rule):/.test(id));
    if (isAffected) this.#cached = null;
    return isAffected;
  }
}

/**
 * Serializes the fields of the cluster and the guest that affect placement; the cluster record as a whole changes too
 * often to compare. The sizes of other guests only matter if HA compares nodes by load.
 */
function fingerprintOf(model: FleetModel, clusterId: string, sid: string): string {
  const cluster = model.cluster(clusterId);
  const guest = model.guest(model.guestId(clusterId, Number(sid.split(':')[1])) ?? '');
  const isLoadBased = cluster?.master.scheduler !== 'basic';
  return JSON.stringify([
    cluster?.mode,
    cluster?.quorum.state,
    cluster?.fencing.state,
    cluster?.master.scheduler,
    guest === undefined ? null : guestPlacementFields(guest),
    isLoadBased ? guestResourceLimits(model, clusterId) : null,
    cluster?.freshness.consecutiveFailures,
    Object.values(cluster?.sections ?? {}).map(({ state }) => state),
  ]);
}

function guestResourceLimits(model: FleetModel, clusterId: string): unknown[] {
  return [...model.index(clusterId).ids.guest].map((id) => {
    const guest = model.guest(id);
    return [guest?.maxCpu, guest?.maxMemoryBytes];
  });
}
