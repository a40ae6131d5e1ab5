import type { IncomingMessage } from 'node:http';
import type { Clock } from '../base/clock.ts';
import { plainText } from '../base/text.ts';
import type { AccessControl, Identity } from './auth.ts';
import { withPoolMembers } from './auth.ts';
import { corruptTypes, htmlPage } from './faults/corruptResponse.ts';
import type { Fault } from './faults/fault.ts';
import { checkParamsWithVmid, type Params } from './parameters.ts';
import { PveError, parameterError } from './pveError.ts';
import { receiveUpload } from './receiveUpload.ts';
import { isDaemonPath } from './routes/daemonPaths.ts';
import { queryRules } from './routes/queryRules.ts';
import type { RouteReply } from './routes/route.ts';
import { matchRoute } from './routes/routeTable.ts';
import { ClusterView } from './world/clusterView.ts';
import { isServiceStopped } from './world/connectivity.ts';
import type { SimNode } from './world/model.ts';
import { hasManagerVersion } from './world/packages.ts';
import type { LiveCluster } from './world/world.ts';
import { runWrite } from './writes/runWrite.ts';
import { uploadRoute } from './writes/upload.ts';
import type { WriteRoute } from './writes/writeContext.ts';
import { matchWrite } from './writes/writeRoutes.ts';

/** Handles the API calls to one simulated node, as pvedaemon does. */

const maxBodyBytes = 512 * 1024;
const maxCacheEntries = 400;

/**
 * Only the long lists of large fleets are worth caching. All other responses reflect a change immediately, even
 * one that a test makes between two simulation steps.
 */
const minCachedLength = 100_000;
const perlSourceLocation = '/usr/share/perl5/PVE/APIServer/AnyEvent.pm line 934.';

/** The cluster services that a node's API needs. */
export interface ApiServices {
  readonly cluster: LiveCluster;
  readonly access: AccessControl;
  readonly clock: Clock;
}

/** A call as a node received it. */
export interface ApiCall {
  readonly request: IncomingMessage;
  readonly method: string;
  /** Below `/api2/json`; null for anything else. */
  readonly path: string | null;
  readonly target: URL;
  /** The fault that applies to this call. */
  readonly fault: Fault | null;
  /** Restarts or stops the idle timeout of the connection, which also applies during an upload. */
  readonly setIdle?: (isIdle: boolean) => void;
}

/** An HTTP response, before it is sent. */
export interface ApiResponse {
  readonly status: number;
  readonly reason: string;
  readonly body: string;
  /** Empty if the response has no content type. */
  readonly contentType: string;
  /** The response time of a real node. */
  readonly delayMs: number;
  /** Whether it was proxied from pvedaemon or another node, whose `Connection: close` header stays in the response. */
  readonly isProxied: boolean;
}

/** The API of one node: the equivalent of pvedaemon. */
export class NodeApi {
  readonly node: SimNode;
  readonly #services: ApiServices;
  readonly #cache = new Map<string, { revision: number; body: string }>();

  constructor(node: SimNode, services: ApiServices) {
    this.node = node;
    this.#services = services;
  }

  /** Handles a call. Never rejects. */
  async handle(call: ApiCall): Promise<ApiResponse> {
    const { request, method, path, target, fault } = call;
    if (fault?.kind === 'html')
      return { ...json(200, htmlPage, false), contentType: 'text/html; charset=utf-8' };
    try {
      const isUpload = method === 'POST' && matchWrite(method, path ?? '')?.route === uploadRoute;
      const body = method === 'GET' || isUpload ? '' : await readBody(request);
      if (fault?.kind === '500') throw new PveError(500, 'got timeout\n');
      if (fault?.kind === '401') throw new PveError(401, 'Authentication failed!', { body: 'none' });
      if (path === null) throw new PveError(404, `no such file '${target.pathname}'`, { body: 'none' });
      if (path === '/access/ticket' && method === 'POST')
        return json(200, { data: this.#issueTicket(request, body) }, true);
      const identity = withPoolMembers(
        this.#services.access.authenticate(request.headers, method, this.#services.clock.now()),
        this.#services.cluster.world.guests,
      );
      if (isUpload)
        return json(200, { data: this.#write(identity, path, call, '', await this.#receive(call)) }, true);
      if (method !== 'GET') return json(200, { data: this.#write(identity, path, call, body) }, true);
      return this.#read(identity, path, call);
    } catch (error) {
      return this.#errorResponse(error);
    }
  }

  #read(identity: Identity, path: string, { target, fault }: ApiCall): ApiResponse {
    const match = matchRoute('GET', path);
    if (match === null) throw new PveError(501, `Method 'GET ${path}' not implemented`);
    const { route, parameters } = match;
    // Every node has a copy of the other nodes' statistics, so Proxmox does not proxy this request.
    const view = route.template === '/nodes/{node}/rrddata' ? this.#view() : this.#viewFor(parameters.node);
    if (route.privilege !== undefined) {
      const privilegePath = route.privilege[0].replace(
        /\{(\w+)\}/g,
        (_all, name: string) => parameters[name] ?? '',
      );
      if (!identity.hasPrivilege(privilegePath, route.privilege[1])) {
        throw new PveError(403, `Permission check failed (${privilegePath}, ${route.privilege[1]})\n`);
      }
    }
    if (isDaemonPath(route.template) && isServiceStopped(view.node, 'pvedaemon')) throw connectionRefused();
    const isProxied = view.node !== this.node || isDaemonPath(route.template);
    const query = new URLSearchParams(
      checkParamsWithVmid(
        parameters.vmid,
        Object.fromEntries(target.searchParams),
        queryRules(route.template),
      ),
    );
    const compute = (): RouteReply =>
      route.handle({
        view,
        receiver: this.node,
        parameters,
        query,
        random: this.#services.cluster.random,
        user: identity.user,
        grantedPaths: identity.grantedPaths,
        hasPrivilege: identity.hasPrivilege,
      });
    if (fault?.kind === 'wrongTypes') return json(200, { data: corruptTypes(compute().data) }, isProxied);
    const key = `${identity.cacheKey} ${target.pathname}${target.search}`;
    const { revision } = view.cluster;
    const cached = this.#cache.get(key);
    if (cached?.revision === revision) return json(200, cached.body, isProxied);
    const { data, total, rawBody } = compute();
    const body = rawBody ?? JSON.stringify(total === undefined ? { data } : { data, total });
    if (this.#cache.size >= maxCacheEntries) this.#cache.clear();
    if (body.length >= minCachedLength) this.#cache.set(key, { revision, body });
    return json(200, body, isProxied);
  }

  #receive({ request, setIdle }: ApiCall): ReturnType<typeof receiveUpload> {
    const freeBytes = this.node.rootBytes - this.node.usedRootBytes;
    return receiveUpload(request, freeBytes, () => setIdle?.(true)).finally(() => setIdle?.(false));
  }

  /** Performs a write and returns its `data`. */
  #write(
    identity: Identity,
    path: string,
    { method, target, request }: ApiCall,
    body: string,
    upload?: Awaited<ReturnType<typeof receiveUpload>>,
  ): unknown {
    const match = matchWrite(method, path);
    if (match === null || !this.#hasRoute(match.route)) {
      if (isGuestOrHaPath(path) && !this.#view().quorate) {
        throw new PveError(500, 'cluster not ready - no quorum?\n');
      }
      throw new PveError(501, `Method '${method} ${path}' not implemented`);
    }
    const provided: Params =
      method === 'DELETE'
        ? Object.fromEntries(target.searchParams)
        : (upload?.fields ?? readFields(request.headers['content-type'], body));
    const { cluster } = this.#services;
    const view = match.route.isHandledLocally === true ? this.#view() : this.#viewFor(match.parameters.node);
    if (isServiceStopped(view.node, 'pvedaemon')) throw connectionRefused();
    return runWrite({ match, view, live: cluster, identity, rawParams: provided, file: upload?.file });
  }

  #hasRoute({ sinceVersion }: WriteRoute): boolean {
    return sinceVersion === undefined || hasManagerVersion(this.node.packages, sinceVersion);
  }

  #view(): ClusterView {
    return new ClusterView(this.#services.cluster.world, this.node, this.#services.clock.now());
  }

  /** Calls for another node are proxied to it, which fails if it is unreachable. */
  #viewFor(name: string | undefined): ClusterView {
    const view = this.#view();
    if (name === undefined || name === this.node.name || name === 'localhost') return view;
    const node = view.cluster.nodes.get(name);
    // Without the address that a member broadcasts, Proxmox resolves its name, and the simulated site has no DNS.
    if (node === undefined || view.hasBootedAlone) {
      throw new PveError(
        500,
        `hostname lookup '${name}' failed - failed to get address info for: ${name}: Temporary failure in name resolution\n`,
      );
    }
    const isPartitioned = node.isolated || this.node.isolated || node.isManagementLinkDown;
    if (node.power !== 'on' || isPartitioned) throw this.#unreachable(node, view);
    if (isServiceStopped(node, 'pveproxy')) throw connectionRefused();
    return view.fromNode(node);
  }

  /** Returns pveproxy's error for an unreachable node: a connection timeout at first, and "no route to host" later. */
  #unreachable(node: SimNode, { cluster, nowMs }: ClusterView): PveError {
    const { connectTimeoutMs, noRouteMs } = cluster.timings;
    const lostAtMs = Math.min(node.lostAtMs ?? nowMs, this.node.lostAtMs ?? nowMs);
    return nowMs - lostAtMs < connectTimeoutMs
      ? new PveError(595, 'Connection timed out', { body: 'none', delayMs: connectTimeoutMs })
      : new PveError(595, 'No route to host', { body: 'none', delayMs: noRouteMs });
  }

  #issueTicket(request: IncomingMessage, body: string): unknown {
    const fields = readFields(request.headers['content-type'], body);
    const missing = ['username', 'password'].filter((name) => fields[name] === undefined);
    if (missing.length > 0) {
      throw parameterError(
        Object.fromEntries(missing.map((name) => [name, 'property is missing and it is not optional'])),
      );
    }
    let username = fields.username ?? '';
    if (!username.includes('@') && fields.realm !== undefined) username = `${username}@${fields.realm}`;
    if (!/^[^\s:/]+@[A-Za-z][A-Za-z0-9.\-_]+$/.test(username)) {
      throw parameterError({ username: 'invalid format - value does not look like a valid user name' });
    }
    return this.#services.access.issueTicket(username, fields.password ?? '', this.#services.clock.now());
  }

  #errorResponse(error: unknown): ApiResponse {
    const pveError = error instanceof PveError ? error : new PveError(500, 'internal error\n');
    const reason = plainText(pveError.message.split('\n', 1)[0] ?? '').replace(/[^\x20-\x7e\xa0-\xff]/g, '?');
    const response = { ...json(pveError.status, '', false), reason, delayMs: pveError.delayMs };
    if (pveError.body === 'none') return response;
    if (pveError.body === 'text') return { ...response, body: pveError.message, contentType: '' };
    const body: Record<string, unknown> = { data: null };
    if (pveError.errors !== null) body.errors = pveError.errors;
    if (this.#services.cluster.world.release.hasMessageInErrorBody) body.message = pveError.message;
    return { ...response, body: JSON.stringify(body) };
  }
}

function json(status: number, body: unknown, isProxied: boolean): ApiResponse {
  return {
    status,
    reason: 'OK',
    body: typeof body === 'string' ? body : JSON.stringify(body),
    contentType: 'application/json;charset=UTF-8',
    delayMs: 0,
    isProxied,
  };
}

function connectionRefused(): PveError {
  return new PveError(595, 'Connection refused', { body: 'none' });
}

function isGuestOrHaPath(path: string): boolean {
  return path.startsWith('/cluster/ha/') || /^\/nodes\/[^/]+\/(qemu|lxc)(\/|$)/.test(path);
}

async function readBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > maxBodyBytes) throw new PveError(501, 'for data too large', { body: 'none' });
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Parses the parameters of a write. Proxmox accepts form encoding and JSON; pveproxy rejects anything else. */
function readFields(contentType: string | undefined, body: string): Record<string, string> {
  const type = contentType?.split(';')[0]?.trim() ?? '';
  if (!['', 'application/json', 'application/x-www-form-urlencoded'].includes(type))
    throw new PveError(506, `upload 'Content-Type '${type}' not implemented`, { body: 'text' });
  if (contentType?.startsWith('application/json') === true) {
    try {
      const parsed: unknown = JSON.parse(body);
      if (parsed === null || typeof parsed !== 'object') return {};
      return Object.fromEntries(
        Object.entries(parsed).map(([key, value]) => [
          key,
          String(typeof value === 'boolean' ? Number(value) : value),
        ]),
      );
    } catch {
      throw new PveError(
        500,
        `malformed JSON string, neither tag, array, object, number, string or atom, at character offset 0 (before "${body.slice(0, 20)}") at ${perlSourceLocation}\n`,
        { body: 'text' },
      );
    }
  }
  const form = new URLSearchParams(body);
  // A repeated field is a list, and Proxmox joins its items like this.
  return Object.fromEntries([...new Set(form.keys())].map((key) => [key, form.getAll(key).join('\0')]));
}
