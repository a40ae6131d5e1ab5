import type { NodeCapabilities } from '../../../contract/model/nodeCapabilities.ts';

/** The last known capabilities of a cluster's nodes. */
export interface KnownCapabilities {
  /** By node name. A node that was never read is absent. */
  readonly byNode: ReadonlyMap<string, NodeCapabilities>;
  /** The storages that a node reports as inactive, as `<node>/<storage>`. */
  readonly inactiveStorages: ReadonlySet<string>;
}

/** The capabilities of a node that has not been read. */
export const unknownCapabilities: NodeCapabilities = {
  bridges: null,
  inactiveBridges: [],
  cpu: null,
  newestMachineVersion: null,
  mappings: null,
};
