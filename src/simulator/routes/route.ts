import { PveError, parameterError } from '../pveError.ts';
import type { ClusterView } from '../world/clusterView.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest, SimNode } from '../world/model.ts';
import type { Random } from '../world/random.ts';

/** Types and helpers for defining the simulator's read routes. */

/** The context that a route handler receives. */
export interface RouteContext {
  readonly view: ClusterView;
  /** For a read: the node that has received it, which may have forwarded it to the node of `view`. */
  readonly receiver?: SimNode;
  readonly parameters: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  /** Shuffles lists whose order Proxmox does not define. */
  readonly random: Random;
  /** The caller: a user, or a full token ID. */
  readonly user: string;
  /** Paths on which the caller has privileges. */
  readonly grantedPaths: readonly string[];
  /** Whether the caller has a privilege on a path. */
  hasPrivilege(path: string, privilege: string): boolean;
}

/** The JSON body of a successful response. */
export interface RouteReply {
  readonly data: unknown;
  /** The number of rows before the limit is applied. */
  readonly total?: number;
  /** Replaces the JSON body. */
  readonly rawBody?: string;
}

export interface Route {
  readonly method: 'GET';
  /** The path below `/api2/json`, with `{name}` for parameters. A call with `{node}` is proxied to that node. */
  readonly template: string;
  /** Path and privilege the caller needs; `{name}` in the path is filled in. */
  readonly privilege?: readonly [path: string, privilege: string];
  handle(context: RouteContext): RouteReply;
}

export function get(
  template: string,
  privilege: readonly [path: string, privilege: string] | null,
  handle: (context: RouteContext) => RouteReply,
): Route {
  return privilege === null
    ? { method: 'GET', template, handle }
    : { method: 'GET', template, privilege, handle };
}

export function reply(data: unknown): RouteReply {
  return { data };
}

/** Returns the node named in the path. Throws if it does not exist. */
export function nodeFromPath({ view, parameters }: RouteContext): SimNode {
  const node = view.cluster.nodes.get(parameters.node ?? '');
  if (node === undefined) throw new PveError(500, `hostname lookup '${parameters.node}' failed\n`);
  return node;
}

/** Returns the guest named in the path, which must be on the node named in the path. */
export function guestFromPath(context: RouteContext): SimGuest {
  const { view, parameters } = context;
  const type: GuestType = parameters.type === 'lxc' ? 'lxc' : 'qemu';
  const vmid = Number(parameters.vmid);
  if (!Number.isInteger(vmid))
    throw parameterError({ vmid: `type check ('integer') failed - got '${parameters.vmid}'` });
  const guest = view.cluster.guests.get(vmid);
  const node = nodeFromPath(context).name;
  if (guest === undefined || guest.type !== type || view.nodeOf(guest) !== node) {
    const folder = type === 'qemu' ? 'qemu-server' : 'lxc';
    throw new PveError(500, `Configuration file 'nodes/${node}/${folder}/${vmid}.conf' does not exist\n`);
  }
  return guest;
}

/** Reads an integer from the query, validating it as Proxmox does. */
export function integerParameter(
  query: URLSearchParams,
  name: string,
  fallback: number,
  minimum = 0,
): number {
  const text = query.get(name);
  if (text === null) return fallback;
  if (!/^-?\d+$/.test(text))
    throw parameterError({ [name]: `type check ('integer') failed - got '${text}'` });
  const value = Number(text);
  if (value < minimum) throw parameterError({ [name]: `value must have a minimum value of ${minimum}` });
  return value;
}

/** Reads an enum value from the query. */
export function enumParameter<T extends string>(
  query: URLSearchParams,
  name: string,
  allowed: readonly T[],
): T | null {
  const text = query.get(name);
  if (text === null) return null;
  const found = allowed.find((value) => value === text);
  if (found === undefined) {
    throw parameterError({
      [name]: `value '${text}' does not have a value in the enumeration '${allowed.join(', ')}'`,
    });
  }
  return found;
}
