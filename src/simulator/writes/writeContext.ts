import type { Params, Rules } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import type { ReceivedFile } from '../receiveUpload.ts';
import type { RouteContext } from '../routes/route.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest } from '../world/model.ts';
import { vmidPolicyError } from '../world/vmidPolicy.ts';
import { configPath, lockTimeoutMessage } from '../world/workers.ts';
import type { LiveCluster } from '../world/world.ts';

/** Types and checks that the simulator's write routes share. */

/** The context that a write handler receives. */
export interface WriteContext extends RouteContext {
  readonly live: LiveCluster;
  /** The form or query parameters, validated against the route's rules. */
  readonly params: Params;
  readonly file?: ReceivedFile | undefined;
}

/** A route that changes the cluster. */
export interface WriteRoute {
  readonly method: 'POST' | 'PUT' | 'DELETE';
  /** Path below `/api2/json`, with `{name}` for parameters. */
  readonly template: string;
  /** The first version of pve-manager that has the route. */
  readonly sinceVersion?: string;
  readonly rules: Rules;
  /** Returns stricter rules when parameters depend on each other. */
  rulesFor?(provided: Params): Rules;
  /** Set if the receiving node handles the call even when the path names another node. */
  readonly isHandledLocally?: boolean;
  /** The privileges that the route requires. They are checked before the parameters. */
  readonly privileges?: readonly PrivilegeCheck[];
  /** Returns the response's `data`, usually a task ID. */
  handle(context: WriteContext): unknown;
}

/** The privileges required on a path. `{name}` in the path is replaced by that path parameter. */
export interface PrivilegeCheck {
  readonly path: string;
  readonly privileges: readonly string[];
  /** Any one of them is enough. */
  readonly any?: boolean;
}

/** Defines routes for both guest types. The handler receives the type in `parameters.type`. */
export function forBothGuestTypes(createRoutes: (type: GuestType) => readonly WriteRoute[]): WriteRoute[] {
  return (['qemu', 'lxc'] as const).flatMap((type) =>
    createRoutes(type).map((route) => ({
      ...route,
      handle: (context: WriteContext) =>
        route.handle({ ...context, parameters: { ...context.parameters, type } }),
    })),
  );
}

/** Throws 403 unless the caller has the privileges. */
export function requirePrivileges(
  { hasPrivilege, parameters }: Pick<WriteContext, 'hasPrivilege' | 'parameters'>,
  { path, privileges, any }: PrivilegeCheck,
): void {
  const resolvedPath = path.replace(/\{(\w+)\}/g, (_all, name: string) => parameters[name] ?? '');
  const granted =
    any === true
      ? privileges.some((privilege) => hasPrivilege(resolvedPath, privilege))
      : privileges.every((privilege) => hasPrivilege(resolvedPath, privilege));
  if (!granted)
    throw new PveError(403, `Permission check failed (${resolvedPath}, ${privileges.join('|')})\n`);
}

/** Throws the cluster file system's 500 error if the node has no quorum. */
export function requireQuorum({ view }: WriteContext): void {
  if (!view.quorate) throw new PveError(500, 'cluster not ready - no quorum?\n');
}

/** Throws 500 if the guest's configuration is read-only, with the error that the operation would report. */
export function requireWritableConfig({ view }: WriteContext, guest: SimGuest): void {
  if (view.quorate) return;
  const path = configPath(view.nodeOf(guest), guest.type, guest.vmid);
  throw new PveError(500, `unable to open file '${path}.tmp.${process.pid}' - Permission denied\n`);
}

/** Returns `VM` or `CT`, as in Proxmox's messages. */
export function guestTypeLabel(type: GuestType): 'VM' | 'CT' {
  return type === 'qemu' ? 'VM' : 'CT';
}

/** Throws 500 if the guest's configuration is locked. Root can skip this check. */
export function requireUnlocked({ params }: Pick<WriteContext, 'params'>, guest: SimGuest): void {
  if (guest.lock !== null && params.skiplock !== '1')
    throw new PveError(500, `${guestTypeLabel(guest.type)} is locked (${guest.lock})\n`);
}

/** Throws 500 if a task holds the guest's lock file. A real node waits for the lock and then times out. */
export function requireIdle({ live, view }: WriteContext, { vmid }: SimGuest): void {
  if (live.workers.isLocked(vmid)) throw new PveError(500, `${lockTimeoutMessage(view.cluster, vmid)}\n`);
}

/** Throws 500 `VM 100 already exists on node …` if the VMID is in use anywhere in the cluster. */
export function requireFreeVmid({ view }: WriteContext, vmid: number, prefix = ''): void {
  const other = view.cluster.guests.get(vmid);
  if (other === undefined) return;
  throw new PveError(
    500,
    `${prefix}${guestTypeLabel(other.type)} ${vmid} already exists on node '${view.nodeOf(other)}'\n`,
  );
}

/** Throws 500 if the datacenter does not allow a new guest with this VMID. */
export function requireAllowedVmid({ view }: WriteContext, vmid: number, prefix = ''): void {
  const error = vmidPolicyError(view.cluster, vmid);
  if (error !== null) throw new PveError(500, `${prefix}${error}\n`);
}

/** Throws 403 if the named pool does not exist. */
export function requirePool({ view }: WriteContext, pool: string | undefined): void {
  if (pool !== undefined && !view.cluster.pools.has(pool))
    throw new PveError(403, `Permission check failed (pool '${pool}' does not exist)\n`);
}

/** Throws 403 without VM.Allocate on the guest or on its pool. */
export function requireAllocatePrivilege(
  context: WriteContext,
  vmid: number,
  pool: string | undefined,
): void {
  if (context.hasPrivilege(`/vms/${vmid}`, 'VM.Allocate')) return;
  if (pool !== undefined && context.hasPrivilege(`/pool/${pool}`, 'VM.Allocate')) return;
  throw new PveError(403, 'Permission check failed\n');
}
