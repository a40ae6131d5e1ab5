import { limitedKeyReason } from '../contract/access/clusterLimit.ts';
import type { NetBoxObject } from '../contract/netbox/netboxObjects.ts';
import type { NetBoxReport } from '../contract/netbox/netboxReport.ts';
import { type NetBoxState, type NetBoxUpdate, netboxRoutes } from '../contract/netbox/netboxRoutes.ts';
import { createApiCaller, isUnsupportedRoute, ServerRejectionError } from './apiCaller.ts';
import type { HttpClient } from './httpClient.ts';

/**
 * The client for an aggregator's NetBox sync. Promises reject with `ServerRejectionError` if the server rejects the
 * request, and with `ClientError` if it is unreachable or its response is invalid.
 */
export interface NetBoxClient {
  /** Returns `null` if the server has no NetBox configured, or the key is limited to clusters and cannot sync. */
  state(): Promise<NetBoxState | null>;
  /** Returns what a sync would write now. The server reads both Proxmox and NetBox for this. */
  difference(): Promise<NetBoxReport>;
  /** Returns the clusters, nodes and guests stored in NetBox. */
  objects(): Promise<readonly NetBoxObject[]>;
  /** Starts a sync. Its progress appears in {@link state}. */
  update(request: NetBoxUpdate): Promise<NetBoxState>;
}

/** The timeout of a comparison. It is long because a comparison reads the whole fleet from both Proxmox and NetBox. */
const comparisonTimeoutMs = 600_000;
const readTimeoutMs = 120_000;

/**
 * Creates the client. `client` is called for each request, because the HTTP client is replaced after a key change or
 * a restart.
 */
export function createNetBoxClient(client: () => Promise<HttpClient>): NetBoxClient {
  const { call } = createApiCaller(client);
  return {
    async state() {
      try {
        return await call(netboxRoutes.netboxState);
      } catch (error) {
        const isLimitedKey = error instanceof ServerRejectionError && error.reason === limitedKeyReason;
        if (isUnsupportedRoute(error) || isLimitedKey) return null;
        throw error;
      }
    },
    difference: () => call(netboxRoutes.netboxDiff, { timeoutMs: comparisonTimeoutMs }),
    objects: async () => (await call(netboxRoutes.netboxObjects, { timeoutMs: readTimeoutMs })).objects,
    update: (request) => call(netboxRoutes.updateNetBox, { body: request }),
  };
}
