import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { guestPlacementFields } from '../../domain/prediction/decidingRecords.ts';
import { snapshotForPrediction } from '../../domain/prediction/pictureOf.ts';
import { placementPart } from './placementPart.ts';
import type { PlacementPart } from './placementWords.ts';

/** Caches the placement explanation of one HA resource until one of its inputs changes. */
export class PlacementMemory {
  readonly #model: FleetModel;
  #known: {
    readonly clusterId: string;
    readonly sid: string;
    readonly basis: string;
    readonly part: PlacementPart;
  } | null = null;

  constructor(model: FleetModel) {
    this.#model = model;
  }

  /** Returns the placement explanation of a resource, or `null` if the cluster is unknown. */
  explain(clusterId: string, sid: string): PlacementPart | null {
    if (this.#known?.sid === sid && this.#known.clusterId === clusterId) return this.#known.part;
    const snapshot = snapshotForPrediction(this.#model, clusterId);
    if (snapshot === null) return null;
    const part = placementPart(snapshot, sid);
    this.#known = { clusterId, sid, basis: basisOf(this.#model, clusterId, sid), part };
    return part;
  }

  /**
   * Clears the cache if a change may affect the placement. Any node, rule, group or resource of the cluster can
   * affect it; the load of guests cannot.
   *
   * @returns whether the cache was cleared.
   */
  forget({ changed, removed, contexts }: ModelChange): boolean {
    if (this.#known === null) return false;
    const { clusterId, sid, basis } = this.#known;
    const isTouched =
      contexts.has(clusterId) ||
      basis !== basisOf(this.#model, clusterId, sid) ||
      [...changed].some(
        (id) => /^(node|ha|group|rule):/.test(id) && this.#model.clusterIdOf(id) === clusterId,
      ) ||
      // The cluster of a removed record can no longer be determined.
      [...removed].some((id) => /^(node|ha|group|rule):/.test(id));
    if (isTouched) this.#known = null;
    return isTouched;
  }
}

/**
 * Serializes the fields of the cluster and the guest that affect placement; the cluster record as a whole changes too
 * often to compare. The sizes of other guests only matter if HA compares nodes by load.
 */
function basisOf(model: FleetModel, clusterId: string, sid: string): string {
  const cluster = model.cluster(clusterId);
  const guest = model.guest(model.guestId(clusterId, Number(sid.split(':')[1])) ?? '');
  const isByLoad = cluster?.master.scheduler !== 'basic';
  return JSON.stringify([
    cluster?.mode,
    cluster?.quorum.state,
    cluster?.fencing.state,
    cluster?.master.scheduler,
    guest === undefined ? null : guestPlacementFields(guest),
    isByLoad ? sizesOf(model, clusterId) : null,
    cluster?.freshness.consecutiveFailures,
    Object.values(cluster?.sections ?? {}).map(({ state }) => state),
  ]);
}

function sizesOf(model: FleetModel, clusterId: string): unknown[] {
  return [...model.index(clusterId).ids.guest].map((id) => {
    const guest = model.guest(id);
    return [guest?.maxCpu, guest?.maxMemoryBytes];
  });
}
