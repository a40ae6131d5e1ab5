import type { NetBoxObject } from '../../contract/netboxObjects.ts';

/** What is known of a cluster, node or guest in NetBox. */
export interface NetBoxNote {
  /** `null`: NetBox has none, or a change that an update would make is all that is known. */
  readonly object: NetBoxObject | null;
  /** What an update would write, a few words for each, as of the last comparison. */
  readonly drift: readonly string[];
}
