import { systemClock } from '../../base/clock.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterAddresses } from '../../contract/model/clusterAddresses.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ConnectionSetting } from '../settings/connectionSettings.ts';
import { type OpenConnectionOptions, openConnection } from './openConnection.ts';

/** Tests a connection setting by opening it temporarily. */

/** The test result for one cluster. */
export interface ProbedCluster {
  /** The cluster's key in routes. */
  readonly key: string;
  readonly name: string;
  /** Whether the token sees some guests, but not all of them or not the cluster. */
  readonly isLimitedToGuests?: boolean;
  readonly nodeCount: number;
  readonly error: FleetError | null;
  readonly endpoints: readonly ProbedEndpoint[];
  /** The nodes that the cluster reports, or `null` if they were not requested or not reported. */
  readonly addresses: ClusterAddresses | null;
}

/** The test result for one address of a cluster. */
export interface ProbedEndpoint {
  /** `host:port`. */
  readonly address: string;
  /** Name of the node that responded. */
  readonly node: string | null;
  readonly error: FleetError | null;
}

/** The result of a connection test. */
export type ProbeResult =
  | {
      readonly state: 'connected';
      readonly version: string | null;
      readonly clusters: readonly ProbedCluster[];
    }
  | { readonly state: 'failed'; readonly error: FleetError }
  | { readonly state: 'timedOut' }
  /** Canceled by the user. */
  | { readonly state: 'canceled' };

/** Default timeout for the whole test. */
const probeTimeoutMs = 20_000;

/** How long the built-in aggregator may take to start. On a busy machine, that says nothing about the address. */
const startupTimeoutMs = 60_000;

/** Extends the timeout for slow clusters, to allow for startup and two consecutive API calls. */
function probeTimeoutFor(setting: ConnectionSetting): number {
  const callTimeoutSeconds = setting.kind === 'proxmox' ? (setting.callDeadlineSeconds ?? 0) : 0;
  return Math.max(probeTimeoutMs, 2_000 * callTimeoutSeconds + 10_000);
}

/**
 * Opens a connection, waits until every cluster has responded or failed, and closes it. It uses the event stream, as
 * a real connection does, so that a passing test means the connection will work.
 */
export async function probeConnection(
  setting: ConnectionSetting,
  options: OpenConnectionOptions,
  signal: AbortSignal,
  { withAddresses = false } = {},
): Promise<ProbeResult> {
  const disposables = new DisposableStore();
  const { connection } = disposables.add(openConnection(setting, { ...options, storeFolder: null }));
  try {
    const result = await new Promise<ProbeResult>((resolve) => {
      /** The partial result to return on timeout, if some addresses have not responded. */
      let partialResult: ProbeResult | null = null;
      const timeOutAfter = (delayMs: number) =>
        disposables.add(
          systemClock.setTimeout(() => resolve(partialResult ?? { state: 'timedOut' }), delayMs),
        );
      let isStarting = setting.kind === 'proxmox';
      timeOutAfter(probeTimeoutFor(setting) + (isStarting ? startupTimeoutMs : 0));
      const check = (): void => {
        const { state } = connection;
        if (state.kind === 'halted' || state.kind === 'waiting')
          resolve({ state: 'failed', error: state.error });
        if (state.kind !== 'live') return;
        if (isStarting) timeOutAfter(probeTimeoutFor(setting));
        isStarting = false;
        const clusters = [...connection.store.list('clusters').values()];
        if (clusters.some((cluster) => cluster.freshness.lastAttemptMs === null)) return;
        if (connection.store.position === null) return;
        partialResult = {
          state: 'connected',
          version: connection.capabilities?.version ?? null,
          clusters: clusters.map((cluster) => ({
            key: cluster.key,
            name: cluster.name,
            nodeCount: connection.store.idsOf(cluster.key, 'nodes').size,
            isLimitedToGuests: isLimitedToGuests(cluster),
            error: cluster.freshness.error,
            endpoints: cluster.endpoints.map(({ url, node, error }) => ({
              address: addressOf(url),
              node,
              error,
            })),
            addresses: null,
          })),
        };
        // A cluster is loaded once one address responds. Wait for the others, so that the result covers all of them.
        const hasPendingEndpoints = clusters.some(
          ({ freshness, endpoints }) =>
            freshness.error === null &&
            endpoints.some(({ state: endpointState }) => endpointState === 'pending'),
        );
        const awaitsPrivileges = clusters.some(
          ({ freshness, missingReadPrivileges }) =>
            freshness.error?.code === 'forbidden' && missingReadPrivileges === null,
        );
        if (setting.kind !== 'proxmox' || !(hasPendingEndpoints || awaitsPrivileges)) resolve(partialResult);
      };
      disposables.add(connection.onDidChangeState(check));
      disposables.add(connection.store.onDidChange(check));
      signal.addEventListener('abort', () => resolve({ state: 'canceled' }), { once: true });
      disposables.add(connection.watch());
      check();
    });
    if (!withAddresses || result.state !== 'connected') return result;
    const clusters = result.clusters.map(async (cluster) => ({
      ...cluster,
      addresses: cluster.error === null ? await connection.addresses(cluster.key).catch(() => null) : null,
    }));
    return { ...result, clusters: await Promise.all(clusters) };
  } finally {
    disposables.dispose();
  }
}

function isLimitedToGuests({ freshness, missingReadPrivileges }: Cluster): boolean {
  const hidden = missingReadPrivileges?.find(({ part }) => part === 'guests');
  return hidden === undefined
    ? freshness.error?.code === 'forbidden'
    : hidden.extent === 'some' && hidden.path === '/vms';
}

/** Returns the `host:port` of a URL. */
function addressOf(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname}:${port || (protocol === 'https:' ? '443' : '80')}`;
}
