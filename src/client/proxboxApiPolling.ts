import type { Clock } from '../base/clock.ts';
import { routes } from '../contract/fleet/routes.ts';
import type { FleetSnapshot } from '../contract/model/fleet.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { GuestDetail } from '../contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import type { ServerCapabilities } from '../domain/store/fleetSource.ts';
import type { FleetStore } from '../domain/store/fleetStore.ts';
import { looksLikeHtml } from '../http/html.ts';
import { httpMessages } from '../http/httpMessages.ts';
import { ClientError, errorFromResponse, fleetError, toFleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { HttpClient } from './httpClient.ts';
import { type FailingEndpoint, type ProxboxApiEndpoints, rejectionCodes } from './proxboxApiEndpoints.ts';
import {
  type ProxboxApiResponses,
  parseClusterResources,
  parseClusterStatus,
  parseHaSummary,
  type RouteResult,
} from './proxboxApiResponses.ts';
import { proxboxApiToFleet } from './proxboxApiToFleet.ts';

/** Polls a proxbox-api server, which has no fleet stream, and builds fleet snapshots from its responses. */

const requestTimeoutMs = 15_000;

export interface PollResult {
  readonly snapshot: FleetSnapshot;
  readonly capabilities: ServerCapabilities;
}

/**
 * Polls a server that has only the proxbox-api routes. Each response is used independently: the HA summary alone
 * provides quorum and HA, and one broken cluster, which makes some routes of older servers fail, does not hide the
 * others. The connection fails only if every request fails or the key is rejected.
 */
export async function pollProxboxApi(
  client: HttpClient,
  endpoints: ProxboxApiEndpoints,
  store: FleetStore,
  clock: Clock,
): Promise<PollResult> {
  const versionRequest = fetchRoute(
    client,
    { path: routes.version.path },
    (body): RouteResult<unknown> => ({ state: 'read', value: body, dropped: 0 }),
  );
  const { responses, failing } = await readAll(client, endpoints);
  const version = await versionRequest;
  const { summary } = responses;
  const parsedVersion = routes.version.reply.safeParse(version.state === 'read' ? version.value : null);
  return {
    snapshot: proxboxApiToFleet(responses, failing, store, clock.now()),
    capabilities: {
      version: parsedVersion.success ? parsedVersion.data.version : null,
      fleet: false,
      ha: summary.state !== 'unsupported',
    },
  };
}

interface PollRound {
  readonly responses: ProxboxApiResponses;
  /** The failing endpoints that the responses exclude. */
  readonly failing: readonly FailingEndpoint[];
}

/** Requests everything, and retries once without the endpoints that make the server fail. */
async function readAll(client: HttpClient, endpoints: ProxboxApiEndpoints): Promise<PollRound> {
  // Runs in the background, so that the poll does not wait for failing endpoints.
  void endpoints.probeFailing(client);
  const first = await readOnce(client, endpoints);
  const failure = failureOf(first.responses);
  if (failure === null) return first;
  if (rejectionCodes.has(failure.code) || failure.code === 'unsupported') throw new ClientError(failure);
  try {
    await endpoints.probeAll(client);
  } catch (error) {
    const { code } = toFleetError(error);
    throw rejectionCodes.has(code) ? error : new ClientError(failure);
  }
  if (endpoints.failing.length === 0) throw new ClientError(failure);
  const second = await readOnce(client, endpoints);
  const persistentFailure = failureOf(second.responses);
  if (persistentFailure !== null) throw new ClientError(persistentFailure);
  return second;
}

async function readOnce(client: HttpClient, endpoints: ProxboxApiEndpoints): Promise<PollRound> {
  const { query, failing } = endpoints;
  if (!endpoints.hasWorkingEndpoint) {
    const none = { state: 'read', value: [], dropped: 0 } as const;
    return { responses: { summary: parseHaSummary({ status: [] }), status: none, resources: none }, failing };
  }
  const parseStatusAndRecordClusters = (body: unknown): ReturnType<typeof parseClusterStatus> => {
    endpoints.recordClusters(body);
    return parseClusterStatus(body);
  };
  const [summary, status, resources] = await Promise.all([
    fetchRoute(client, { path: routes.haSummary.path, query }, parseHaSummary),
    fetchRoute(client, { path: routes.clusterStatus.path, query }, parseStatusAndRecordClusters),
    fetchRoute(client, { path: routes.clusterResources.path, query }, parseClusterResources),
  ]);
  return { responses: { summary, status, resources }, failing };
}

/** Returns the error if nothing can be shown, or `null` if any request succeeded. */
function failureOf({ summary, status, resources }: ProxboxApiResponses): FleetError | null {
  const responses: readonly RouteResult<unknown>[] = [summary, status, resources];
  const errors = responses.flatMap((response) => (response.state === 'failed' ? [response.error] : []));
  const rejection = errors.find(({ code }) => rejectionCodes.has(code));
  if (rejection !== undefined) return rejection;
  if (responses.some(({ state }) => state === 'read')) return null;
  return errors[0] ?? fleetError('unsupported', clientMessages.noSupportedRoutes());
}

/**
 * Builds guest details from the stored records, for a server without guest routes. The other parts are marked as
 * `unsupported`.
 */
export function proxboxApiGuestDetail(
  store: FleetStore,
  cluster: string,
  vmid: number,
  timeframe: LoadTimeframe,
  clock: Clock,
): GuestDetail {
  const unsupported = fleetError('unsupported', clientMessages.notProvided());
  const resources = [...store.idsOf(cluster, 'resources')].map((id) => store.list('resources').get(id));
  const resource = resources.find((candidate) => candidate?.vmid === vmid) ?? null;
  const rules = [...store.idsOf(cluster, 'rules')].flatMap((id) => store.list('rules').get(id) ?? []);
  return {
    serverTimeMs: clock.now(),
    cluster,
    vmid,
    guest: store.list('guests').get(`guest:${cluster}/${vmid}`) ?? null,
    resource,
    haError: null,
    rules: resource === null ? [] : rules.filter((rule) => rule.resources.includes(resource.sid)),
    config: null,
    pending: null,
    configError: unsupported,
    status: null,
    statusError: unsupported,
    snapshots: null,
    snapshotsError: unsupported,
    tasks: [],
    tasksError: unsupported,
    load: [],
    loadTimeframe: timeframe,
    loadError: unsupported,
  };
}

interface RouteRequest {
  readonly path: string;
  readonly query?: Readonly<Record<string, string>> | undefined;
}

async function fetchRoute<T>(
  client: HttpClient,
  request: RouteRequest,
  read: (body: unknown) => RouteResult<T>,
): Promise<RouteResult<T>> {
  try {
    return read(await get(client, request));
  } catch (error) {
    const failure = toFleetError(error);
    return failure.code === 'unsupported' ? { state: 'unsupported' } : { state: 'failed', error: failure };
  }
}

async function get(client: HttpClient, { path, query }: RouteRequest): Promise<unknown> {
  const reply = await client.request({
    method: 'GET',
    path,
    ...(query === undefined ? {} : { query }),
    timeoutMs: requestTimeoutMs,
  });
  const failure = errorFromResponse(reply, '');
  if (failure !== null) throw new ClientError(failure);
  try {
    return JSON.parse(reply.body);
  } catch {
    throw new ClientError(
      looksLikeHtml(reply.contentType, reply.body)
        ? fleetError('htmlInsteadOfJson', httpMessages.htmlResponse())
        : fleetError('invalidJson', httpMessages.invalidJson()),
    );
  }
}
