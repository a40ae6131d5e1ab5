import type { PveDeleteClient, PveParams } from '../../pve/pveClient.ts';

/** Interfaces for reading and changing a cluster. Used by plans, operations and approval requests. */

/** Reads and changes one cluster through any reachable endpoint. Methods reject with `HttpFailure`. */
export interface ClusterApi {
  /** @param timeoutMs overrides the timeout for slow requests */
  get(path: string, timeoutMs?: number): Promise<unknown>;
  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown>;
}

/** A configured cluster with its API access. */
export interface IntentCluster {
  /** Name in the configuration. */
  readonly key: string;
  /** IDs of the cluster's endpoints, which requests can use as `endpoint_id`. */
  readonly endpointIds: readonly number[];
  /** The Proxmox users and tokens of its endpoints, as they appear in task ids. */
  readonly users: readonly string[];
  readonly api: ClusterApi;
  /** Sends DELETE requests. Only `irreversible/` and `operations/sendDelete.ts` may use it. */
  readonly deleteClient: PveDeleteClient;
}

/** Returns the API path of a guest. */
export function guestPath(node: string, kind: 'qemu' | 'lxc', vmid: number): string {
  return `/nodes/${encodeURIComponent(node)}/${kind}/${vmid}`;
}
