import * as z from 'zod';
import { parseJson } from '../base/parseJson.ts';
import { routes } from '../contract/fleet/routes.ts';
import type { FleetError, FleetErrorCode } from '../contract/model/fleetError.ts';
import { lenientFlag, lenientNumber, lenientText, parseRows } from '../contract/schemas/lenient.ts';
import { ClientError, errorFromResponse, toFleetError } from './clientError.ts';
import type { HttpClient } from './httpClient.ts';

/** Works around proxbox-api failing a whole request when one of its endpoints is down. */

/** An endpoint of proxbox-api. Requests select it by ID. */
const endpointSchema = z.object({ id: z.number(), name: lenientText, enabled: lenientFlag });

/** Newer releases of proxbox-api add the source endpoint to a cluster's status. */
const originSchema = z.object({ name: z.string(), db_endpoint_id: lenientNumber });

const endpointsPath = '/proxmox/endpoints';
const requestTimeoutMs = 15_000;
/** Number of endpoints probed concurrently. Each probe makes the server log in again. */
const concurrency = 4;

/** An endpoint that the server cannot log in to. The error is attributed to its cluster. */
export interface FailingEndpoint {
  readonly id: number;
  readonly name: string;
  /** The cluster's name, or `null` if the server never reported it. */
  readonly cluster: string | null;
  readonly error: FleetError;
}

/**
 * Tracks the failing endpoints of a proxbox-api server. That server logs in to all endpoints for every request and
 * fails entirely if one of them does. This class identifies the failing ones, so that polls can select the others by
 * ID, and retries them in the background.
 */
export class ProxboxApiEndpoints {
  readonly #failing = new Map<number, FleetError>();
  #names: ReadonlyMap<number, string | null> = new Map();
  readonly #clusters = new Map<number, string>();
  #isProbing = false;

  /** The query that excludes the failing endpoints, or `undefined` if there are none. */
  get query(): Readonly<Record<string, string>> | undefined {
    if (this.#failing.size === 0) return undefined;
    return { proxmox_endpoint_ids: [...this.#names.keys()].filter((id) => !this.#failing.has(id)).join(',') };
  }

  /** Whether at least one endpoint is working. */
  get hasWorkingEndpoint(): boolean {
    return this.#failing.size === 0 || this.#failing.size < this.#names.size;
  }

  get failing(): readonly FailingEndpoint[] {
    return [...this.#failing].map(([id, error]) => {
      // The NetBox plugin appends its own row ID: "lab (nb:3)".
      const name = this.#names.get(id)?.replace(/ \(nb:\d+\)$/, '') ?? '';
      return {
        id,
        name: name === '' ? `endpoint ${id}` : name,
        cluster: this.#clusters.get(id) ?? null,
        error,
      };
    });
  }

  /** Records which cluster each endpoint belongs to, from a cluster status response. */
  recordClusters(status: unknown): void {
    for (const { name, db_endpoint_id: id } of parseRows(originSchema, status).rows)
      if (id !== null) this.#clusters.set(id, name);
  }

  /** Probes failing and new endpoints, unless a probe is already running. Never rejects. */
  async probeFailing(client: HttpClient): Promise<void> {
    if (this.#isProbing || this.#failing.size === 0) return;
    this.#isProbing = true;
    try {
      await this.#probe(client, (id) => this.#failing.has(id) || !this.#names.has(id));
    } catch {
      // The next poll will report the error.
    } finally {
      this.#isProbing = false;
    }
  }

  /** Probes every endpoint individually. Rejects if the server cannot list them or rejects the key. */
  probeAll(client: HttpClient): Promise<void> {
    return this.#probe(client, () => true);
  }

  async #probe(client: HttpClient, shouldProbe: (id: number) => boolean): Promise<void> {
    const response = await client.request({
      method: 'GET',
      path: endpointsPath,
      timeoutMs: requestTimeoutMs,
    });
    const failure = errorFromResponse(response, '');
    if (failure !== null) throw new ClientError(failure);
    const { rows } = parseRows(endpointSchema, parseJson(response.body));
    const enabled = rows.filter((row) => row.enabled !== false);
    const queue = enabled.map(({ id }) => id).filter(shouldProbe);
    const tryNext = async (): Promise<void> => {
      for (let id = queue.shift(); id !== undefined; id = queue.shift()) await this.#probeOne(client, id);
    };
    await Promise.all(Array.from({ length: concurrency }, tryNext));
    this.#names = new Map(enabled.map(({ id, name }) => [id, name]));
    for (const id of this.#failing.keys()) if (!this.#names.has(id)) this.#failing.delete(id);
  }

  async #probeOne(client: HttpClient, id: number): Promise<void> {
    const path = routes.clusterStatus.path;
    const query = { proxmox_endpoint_ids: String(id) };
    try {
      const reply = await client.request({ method: 'GET', path, query, timeoutMs: requestTimeoutMs });
      const failure = errorFromResponse(reply, '');
      if (failure !== null) throw new ClientError(failure);
      this.#failing.delete(id);
      this.recordClusters(parseJson(reply.body));
    } catch (error) {
      const failure = toFleetError(error);
      // Blame the endpoint only for HTTP errors and timeouts. Other errors mean that the server itself is unreachable.
      const isEndpointError = failure.httpStatus !== null || failure.code === 'timeout';
      if (!isEndpointError || rejectionCodes.has(failure.code)) throw error;
      this.#failing.set(id, toClusterError(failure));
    }
  }
}

/** Rejections of the key or the client address. Further requests would make them worse. */
export const rejectionCodes: ReadonlySet<FleetErrorCode> = new Set([
  'unauthorized',
  'lockedOut',
  'rateLimited',
]);

/**
 * Maps an HTTP status to an error code. proxbox-api forwards 401 and 403 from Proxmox, and returns 502 to 504 if an
 * endpoint does not respond.
 */
function toClusterError(error: FleetError): FleetError {
  const codes: Readonly<Record<number, FleetErrorCode>> = {
    401: 'unauthorized',
    403: 'forbidden',
    502: 'unreachable',
    503: 'unreachable',
    504: 'timeout',
  };
  return { ...error, code: codes[error.httpStatus ?? 0] ?? error.code, endpoint: null };
}
