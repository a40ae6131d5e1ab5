import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { decidingFields } from '../../domain/prediction/decidingRecords.ts';
import { pictureNow } from '../../domain/prediction/pictureOf.ts';
import { placementPart } from './placementPart.ts';
import type { PlacementPart } from './placementWords.ts';

/** The explanation of one resource's place, kept while nothing changes that decides about it. */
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

  /** `null` when the console does not know the cluster. */
  explain(clusterId: string, sid: string): PlacementPart | null {
    if (this.#known?.sid === sid && this.#known.clusterId === clusterId) return this.#known.part;
    const picture = pictureNow(this.#model, clusterId);
    if (picture === null) return null;
    const part = placementPart(picture, sid);
    this.#known = { clusterId, sid, basis: basisOf(this.#model, clusterId, sid), part };
    return part;
  }

  /**
   * Forgets what a change may have made wrong: any node, rule or resource of the cluster may decide where a guest belongs;
   * load of guests does not.
   *
   * @returns whether something was forgotten.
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
      // What is gone has no cluster any more.
      [...removed].some((id) => /^(node|ha|group|rule):/.test(id));
    if (isTouched) this.#known = null;
    return isTouched;
  }
}

/**
 * What of the cluster itself and of the guest decides about placement; the cluster's record changes with every guest. Sizes
 * of the other guests decide where HA compares nodes by load.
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
    guest === undefined ? null : decidingFields(guest),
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
