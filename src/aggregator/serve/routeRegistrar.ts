import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type * as z from 'zod';
import type { Clock } from '../../base/clock.ts';
import { KeyedQueue } from '../../base/keyedQueue.ts';
import type { Logger } from '../../base/logger.ts';
import { canAccessCluster } from '../../contract/access/clusterLimit.ts';
import type { AnyRoute, DeepReadonly } from '../../contract/http/routeCall.ts';
import type { Route } from '../../contract/http/routeDefinition.ts';
import { sizeLimitsOf } from '../../contract/schemas/sizeLimits.ts';
import type { SelectorQuery } from '../../contract/wire/proxboxApiRoutes.ts';
import { toWire } from '../../contract/wireNames.ts';
import { isJsonObject } from '../../pve/values.ts';
import type { ClusterList, ClusterReader } from '../collect/collector.ts';
import { isPluginKey, ownerIdOf } from '../identity/apiKeys.ts';
import { requireClusterAccess } from './access/clusterScope.ts';
import { createCallerSignal } from './callerSignal.ts';
import { selectReaders } from './compat/selectors.ts';
import { JsonError, parseUntrustedJson } from './parseUntrustedJson.ts';
import { type ClusterResponse, failureOf, queryClusters } from './queryClusters.ts';
import { ReplyError } from './replyError.ts';
import { keepLastValues, pickKnownKeys, readInput } from './requestInput.ts';
import { sendJson } from './sendJson.ts';

/** Binds the entries of the route table to their handlers, and validates their input. */

/** A route without a body schema accepts and ignores a body of up to this size. */
const ignoredBodyLimitBytes = 16 * 1024;

/** The limit for routes that do not declare one. */
const defaultBodyLimitBytes = 256 * 1024;

/** How many requests of one caller a costly route works on at the same time, for each cluster. */
const maxCostlyRequests = 2;

export type { AnyRoute };

/** The response body with the code's names, or nothing if the handler has responded itself. */
// biome-ignore lint/suspicious/noConfusingVoidType: a handler that streams its response has no return statement
export type HandlerResult<Reply extends z.ZodType> = DeepReadonly<z.output<Reply>> | FastifyReply | void;

export interface RegistrarOptions {
  readonly app: FastifyInstance;
  readonly readers: readonly ClusterReader[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stragglerGraceMs: number;
  readonly maxWaitMs: number;
  /** The registrar of the server that passes its unknown routes to `app`. */
  readonly parent?: RouteRegistrar | undefined;
  /** Returns cluster keys by the endpoint IDs of the NetBox plugin. Omit it if there is no plugin support. */
  readonly pluginClusters?: () => Promise<ReadonlyMap<number, string> | undefined>;
}

/** Binds entries of the route table to their handlers, so that paths and input validation come only from the table. */
export class RouteRegistrar {
  readonly #options: RegistrarOptions;
  readonly #registered: AnyRoute[] = [];
  /** The error code of each list that failed on its last read, by cluster and list. */
  readonly #lastErrorCodes = new Map<string, string>();
  readonly #costlyRequests = new KeyedQueue(maxCostlyRequests);

  constructor(options: RegistrarOptions) {
    this.#options = options;
    options.app.decorateRequest('callerSignal', null);
  }

  /** The routes registered so far, including those of the parent. */
  get registered(): readonly AnyRoute[] {
    return [...(this.#options.parent?.registered ?? []), ...this.#registered];
  }

  /** Registers a native route. Unknown query parameters and body fields are rejected. */
  route<
    Params extends z.ZodType,
    Query extends z.ZodType,
    Reply extends z.ZodType,
    Body extends z.ZodType = z.ZodNever,
  >(
    route: Route<Params, Query, Reply, Body>,
    handler: (
      input: {
        readonly params: z.output<Params>;
        readonly query: z.output<Query>;
        readonly body: z.output<Body>;
      },
      request: FastifyRequest,
      reply: FastifyReply,
    ) => HandlerResult<Reply> | Promise<HandlerResult<Reply>>,
  ): void {
    this.#add(route, (request, reply) => {
      const input = {
        params: readParams(route.params, request),
        query: readInput(route.query, 'query', request.query) as z.output<Query>,
        body: readBody(route.body, request) as z.output<Body>,
      };
      if (request.identity !== null) requireClusterAccess(request.identity, route, Object.values(input));
      const handle = () => handler(input, request, reply);
      if (route.isCostly !== true) return handle();
      const signal = createCallerSignal(reply);
      request.callerSignal = signal;
      // The turn lasts until the response is sent, because its data stays in memory until then.
      return this.#costlyRequests.run(this.#queueKey(route, request, Object.values(input)), async () => {
        if (!signal.aborted) await respond(route, request, reply, await handle());
      });
    });
  }

  /** Each cluster has its own queue, so that one that hangs does not delay the requests for the others. */
  #queueKey(route: AnyRoute, { identity }: FastifyRequest, inputs: readonly unknown[]): string {
    const named = inputs.map((input) => (isJsonObject(input) ? input.cluster : undefined));
    const cluster = this.#options.readers.find(({ key }) => named.includes(key));
    return [identity && ownerIdOf(identity), route.path, cluster?.key].join(' ');
  }

  /**
   * Registers a proxbox-api-compatible route that is built from lists of the selected clusters. Unknown query
   * parameters are ignored. `Cache-Control: no-cache` bypasses the cache.
   */
  proxboxApiRoute<
    Params extends z.ZodType,
    Query extends z.ZodObject & z.ZodType<SelectorQuery>,
    Reply extends z.ZodType,
    List extends ClusterList,
  >(
    route: Route<Params, Query, Reply>,
    lists: readonly List[],
    toBody: (
      responses: readonly ClusterResponse<List>[],
      params: z.output<Params>,
      query: z.output<Query>,
    ) => z.output<Reply> | Promise<z.output<Reply>>,
    canStopEarly: (
      responses: readonly (ClusterResponse<List> | undefined)[],
      params: z.output<Params>,
    ) => boolean = () => false,
  ): void {
    const { clock, stragglerGraceMs, maxWaitMs } = this.#options;
    this.#add(route, async (request) => {
      const params = readParams(route.params, request);
      const knownParams = pickKnownKeys(
        route.query,
        keepLastValues(request.query as Record<string, unknown>),
      );
      const query = readInput(route.query, 'query', knownParams) as z.output<Query>;
      const selected = await this.select(request, query);
      const responses = await queryClusters(selected, lists, {
        clock,
        stragglerGraceMs,
        maxWaitMs,
        bypassCache: /\bno-cache\b/i.test(request.headers['cache-control'] ?? ''),
        canStopEarly: (current) => canStopEarly(current, params),
      });
      this.#logFailures(lists, responses);
      return toBody(responses, params, query);
    });
  }

  /** Returns the clusters that a request selects. The NetBox plugin uses its own endpoint IDs. */
  async select(request: FastifyRequest, query: SelectorQuery): Promise<readonly ClusterReader[]> {
    const { readers, pluginClusters } = this.#options;
    const { identity } = request;
    const isPlugin = identity !== null && isPluginKey(identity);
    const visible = readers.filter(({ key }) => identity !== null && canAccessCluster(identity, key));
    return selectReaders(visible, query, isPlugin ? ((await pluginClusters?.()) ?? null) : null);
  }

  /** Logs a failure as a warning once, and at debug level while it persists. */
  #logFailures<List extends ClusterList>(
    lists: readonly List[],
    responses: readonly ClusterResponse<List>[],
  ): void {
    for (const { reader, results } of responses) {
      for (const list of lists) {
        const listKey = `${reader.key} ${list}`;
        const known = this.#lastErrorCodes.get(listKey);
        this.#lastErrorCodes.delete(listKey);
        const error = failureOf(results[list]);
        if (error === null) continue;
        this.#lastErrorCodes.set(listKey, error.code);
        this.#options.logger[known === error.code ? 'debug' : 'warn']('could not read a cluster list', {
          cluster: reader.key,
          list,
          code: error.code,
          httpStatus: error.httpStatus,
          cause: error.message,
        });
      }
    }
  }

  #add(route: AnyRoute, handle: (request: FastifyRequest, reply: FastifyReply) => unknown): void {
    this.#registered.push(route);
    this.#options.app.route({
      // Load balancers use HEAD for health checks.
      method: route.method === 'GET' && route.isPublic ? ['GET', 'HEAD'] : route.method,
      url: route.path.replace(/\{(\w+)\}/g, ':$1'),
      config: {
        isPublic: route.isPublic,
        isReadOnly: route.isReadOnly === true,
        isFilePart: route.isFilePart === true,
        acceptsBearerToken: route.acceptsBearerToken === true,
        scope: route.scope ?? 'fleet',
        permission: route.permission === undefined ? 'view' : route.permission,
      },
      bodyLimit:
        route.maxBodyBytes ?? (route.body === undefined ? ignoredBodyLimitBytes : defaultBodyLimitBytes),
      handler: async (request, reply) => respond(route, request, reply, await handle(request, reply)),
    });
  }
}

/** Sends the result of a handler. Resolves when the response has ended. */
async function respond(
  route: AnyRoute,
  request: FastifyRequest,
  reply: FastifyReply,
  body: unknown,
): Promise<void> {
  if (reply.raw.destroyed) return;
  // The handler may have streamed its own response.
  await (reply.sent || reply.raw.headersSent ? reply : sendJson(request, reply, toWire(route.reply, body)));
}

/** Validates the path parameters. IDs must be plain digits, so `1e2`, ` 7` and `0x10` are rejected. */
function readParams<Params extends z.ZodType>(schema: Params, request: FastifyRequest): z.output<Params> {
  const raw = request.params as Record<string, string>;
  const vmid = raw.vmid;
  const checkedParams =
    vmid === undefined || /^-?\d{1,15}$/.test(vmid) ? raw : { ...raw, vmid: 'not a number' };
  return readInput(schema, 'path', checkedParams) as z.output<Params>;
}

/** Bodies arrive as bytes regardless of their content type. Only routes with a body schema parse them. */
function readBody(schema: z.ZodType | undefined, request: FastifyRequest): unknown {
  if (schema === undefined) return undefined;
  const bytes = request.body;
  let value: unknown;
  try {
    value =
      Buffer.isBuffer(bytes) && bytes.length > 0
        ? parseUntrustedJson(bytes.toString('utf8'), sizeLimitsOf(schema))
        : undefined;
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    throw ReplyError.detail(422, [{ type: error.code, loc: ['body', ...error.path], msg: error.message }]);
  }
  return readInput(schema, 'body', value);
}
