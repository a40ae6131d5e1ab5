import type { NetBoxObject } from '../../contract/netbox/netboxObjects.ts';

/** The NetBox data of a cluster, node or guest. */
export interface NetBoxStatus {
  /** `null` if NetBox has no matching object, or if only the pending changes are known. */
  readonly object: NetBoxObject | null;
  /** A short description of each change that a sync would write, as of the last comparison. */
  readonly drift: readonly string[];
}
