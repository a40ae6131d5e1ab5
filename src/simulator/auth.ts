import { createHmac, randomBytes, randomUUID, timingSafeEqual } from 'node:crypto';
import { PveError } from './pveError.ts';

/** Simulates Proxmox's authentication and privileges. */

const ticketLifetimeMs = 2 * 3_600_000;

/** The authenticated caller and its privileges. */
export interface Identity {
  readonly user: string;
  /** Separates cached responses that depend on privileges. */
  readonly cacheKey: string;
  /** Whether the caller authenticated with a ticket, and so needs the CSRF header for writes. */
  readonly usesTicket: boolean;
  /** Paths on which the caller has privileges. */
  readonly grantedPaths: readonly string[];
  hasPrivilege(path: string, privilege: string): boolean;
}

/** A permission of a restricted token: privileges on a path and everything below it. */
export interface TokenPermission {
  readonly path: string;
  readonly privileges: readonly string[];
  /** Cancels what is granted above the path, as a role does in Proxmox. Otherwise, the entry adds to that. */
  readonly replacesInherited?: boolean | undefined;
}

interface Token {
  secret: string;
  /** Null for all privileges. */
  permissions: readonly TokenPermission[] | null;
  /** Changes with the permissions, which invalidates cached responses. */
  readonly version: number;
}

interface Ticket {
  readonly user: string;
  readonly csrfToken: string;
  readonly issuedAtMs: number;
}

/** The response of `POST /access/ticket`. */
export interface TicketReply {
  readonly username: string;
  readonly ticket: string;
  readonly CSRFPreventionToken: string;
  readonly cap: Record<string, Record<string, 1>>;
  readonly clustername?: string;
}

/** Users, API tokens and tickets of one cluster. */
export class AccessControl {
  readonly #tokens = new Map<string, Token>();
  #version = 0;
  readonly #passwords = new Map<string, string>();
  readonly #tickets = new Map<string, Ticket>();
  readonly #signingKey = randomBytes(32);
  readonly #clusterName: string | null;

  constructor(clusterName: string | null) {
    this.#clusterName = clusterName;
  }

  /** Adds a token or replaces its secret. Returns the value for the Authorization header. */
  setToken(
    id: string,
    permissions: readonly TokenPermission[] | null = null,
    secret: string = randomUUID(),
  ): string {
    this.#version += 1;
    this.#tokens.set(id, { secret, permissions, version: this.#version });
    return `${id}=${secret}`;
  }

  /** Revokes a token. Returns false if it does not exist. */
  revokeToken(id: string): boolean {
    return this.#tokens.delete(id);
  }

  get tokenIds(): string[] {
    return [...this.#tokens.keys()];
  }

  setPassword(user: string, password: string): void {
    this.#passwords.set(user, password);
  }

  /** Expires all tickets, as if two hours had passed. */
  expireTickets(): void {
    this.#tickets.clear();
  }

  /** Checks a user's password (or a still valid ticket in its place) and issues a ticket. */
  issueTicket(user: string, password: string, nowMs: number): TicketReply {
    const previousTicket = this.#tickets.get(password);
    const isRenewal =
      previousTicket !== undefined && previousTicket.user === user && this.#isFresh(previousTicket, nowMs);
    const expected = this.#passwords.get(user);
    if (!isRenewal && (expected === undefined || !constantTimeEquals(expected, password))) {
      throw new PveError(401, 'authentication failure\n');
    }
    const timestamp = Math.floor(nowMs / 1000)
      .toString(16)
      .toUpperCase();
    const ticket = `PVE:${user}:${timestamp}::${randomBytes(192).toString('base64')}`;
    const csrfToken = `${timestamp}:${createHmac('sha256', this.#signingKey).update(`${timestamp}:${user}`).digest('base64').replaceAll('=', '')}`;
    this.#tickets.set(ticket, { user, csrfToken, issuedAtMs: nowMs });
    const systemPrivileges = { 'Sys.Audit': 1, 'Sys.Console': 1, 'Sys.Modify': 1 } as const;
    return {
      username: user,
      ticket,
      CSRFPreventionToken: csrfToken,
      cap: {
        dc: systemPrivileges,
        nodes: systemPrivileges,
        vms: { 'VM.Audit': 1, 'VM.Migrate': 1, 'VM.PowerMgmt': 1 },
        sdn: { 'SDN.Audit': 1 },
        access: {},
        storage: { 'Datastore.Audit': 1 },
        mapping: { 'Mapping.Audit': 1 },
      },
      ...(this.#clusterName === null ? {} : { clustername: this.#clusterName }),
    };
  }

  /** Identifies the caller. Throws 401 with pveproxy's reason phrase, which is specific only for missing credentials. */
  authenticate(
    headers: Readonly<Record<string, string | string[] | undefined>>,
    method: string,
    nowMs: number,
  ): Identity {
    const authorization = headerValue(headers.authorization);
    const prefix = /^PVEAPIToken[= ]/;
    if (authorization !== null && prefix.test(authorization)) {
      return this.#authenticateToken(authorization.replace(prefix, ''));
    }
    const cookie = /(?:^|;\s*)PVEAuthCookie=([^;]*)/.exec(headerValue(headers.cookie) ?? '')?.[1];
    if (cookie === undefined) throw new PveError(401, 'No ticket', { body: 'none' });
    return this.#authenticateTicket(
      decodeCookie(cookie),
      headerValue(headers.csrfpreventiontoken),
      method,
      nowMs,
    );
  }

  #authenticateToken(value: string): Identity {
    const [, id, secret] = /^([^=]+)=(.+)$/.exec(value) ?? [];
    if (id === undefined || secret === undefined || !id.includes('!')) throw unauthorized();
    const token = this.#tokens.get(id);
    if (token === undefined || !constantTimeEquals(token.secret, secret)) throw unauthorized();
    const { permissions, version } = token;
    return {
      user: id,
      cacheKey: permissions === null ? '' : `${id} ${version}`,
      usesTicket: false,
      grantedPaths: permissions?.map(({ path }) => path) ?? [],
      hasPrivilege: (path, privilege) => permissions === null || isGranted(permissions, path, privilege),
    };
  }

  #authenticateTicket(value: string, csrfToken: string | null, method: string, nowMs: number): Identity {
    const ticket = this.#tickets.get(value);
    if (ticket === undefined || !this.#isFresh(ticket, nowMs)) {
      this.#tickets.delete(value);
      throw unauthorized();
    }
    if (method !== 'GET' && (csrfToken === null || !constantTimeEquals(ticket.csrfToken, csrfToken))) {
      throw unauthorized();
    }
    return { user: ticket.user, cacheKey: '', usesTicket: true, grantedPaths: [], hasPrivilege: () => true };
  }

  #isFresh(ticket: Ticket, nowMs: number): boolean {
    return nowMs - ticket.issuedAtMs < ticketLifetimeMs;
  }
}

/** pveproxy never reveals what was wrong with a token, user or ticket. */
function unauthorized(): PveError {
  return new PveError(401, 'Authentication failed!', { body: 'none' });
}

/** An entry without privileges is the role `NoAccess`, which cancels what is granted above it. */
function isGranted(permissions: readonly TokenPermission[], path: string, privilege: string): boolean {
  const nearestFirst = permissions
    .filter((entry) => entry.path === '/' || path === entry.path || path.startsWith(`${entry.path}/`))
    .sort((a, b) => b.path.length - a.path.length);
  const deciding = nearestFirst.find(
    ({ privileges, replacesInherited }) =>
      replacesInherited || privileges.length === 0 || privileges.includes(privilege),
  );
  return deciding?.privileges.includes(privilege) === true;
}

function constantTimeEquals(a: string, b: string): boolean {
  const left = Buffer.from(a);
  const right = Buffer.from(b);
  return left.length === right.length && timingSafeEqual(left, right);
}

function headerValue(header: string | string[] | undefined): string | null {
  return typeof header === 'string' ? header : null;
}

function decodeCookie(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}

/** Extends the privileges on a pool to its guests. */
export function withPoolMembers(
  identity: Identity,
  guests: ReadonlyMap<number, { readonly vmid: number; readonly pool: string | null }>,
): Identity {
  const { grantedPaths, hasPrivilege } = identity;
  if (!grantedPaths.some((path) => path.startsWith('/pool/'))) return identity;
  const poolPaths = new Map(
    [...guests.values()].flatMap(({ vmid, pool }): [string, string][] =>
      grantedPaths.includes(`/pool/${pool}`) ? [[`/vms/${vmid}`, `/pool/${pool}`]] : [],
    ),
  );
  return {
    ...identity,
    grantedPaths: [...grantedPaths, ...poolPaths.keys()],
    hasPrivilege: (path, privilege) =>
      hasPrivilege(path, privilege) || hasPrivilege(poolPaths.get(path) ?? path, privilege),
  };
}
