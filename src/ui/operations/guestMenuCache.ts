import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { WritePermissions } from '../../domain/model/writePermissions.ts';
import type { GuestTarget } from './availability.ts';
import type { GuestOperationState } from './operationChecks.ts';

/** Shares the menu tags of guests that are in the same state. */

interface ClusterTags {
  readonly permissions: WritePermissions | undefined;
  readonly byState: Map<string, string>;
}

/**
 * Caches the menu tags of guests by everything that the checks of their operations read. A menu needs about forty
 * checks, and the thousands of guests of a cluster are in only a few distinct states.
 */
export class GuestMenuCache {
  readonly #clusters = new WeakMap<Cluster, ClusterTags>();

  /** Returns the cached tags for a guest's state, and computes them if there are none. */
  get(model: FleetModel, target: GuestTarget, compute: () => string): string {
    const { record, connection } = target.entry;
    const permissions = model.permissions(connection.id);
    let tags = this.#clusters.get(record);
    if (tags === undefined || tags.permissions !== permissions) {
      tags = { permissions, byState: new Map() };
      this.#clusters.set(record, tags);
    }
    const key = stateKey(target);
    const value = tags.byState.get(key) ?? compute();
    tags.byState.set(key, value);
    return value;
  }
}

function stateKey({ guest, resource, isNodeOffline }: GuestTarget): string {
  const { kind, template, status, lock, haManaged, haState } = guest;
  // The type makes this fail to compile if the checks start to read another field. No tag contains the node's name.
  const state: Omit<GuestOperationState, 'node'> = { kind, template, status, lock, haManaged, haState };
  return JSON.stringify([state, resource?.state === 'error', isNodeOffline]);
}
