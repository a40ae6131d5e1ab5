import { flag, integer, type Params, type Rules, required, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { localVolumes } from '../world/migration.ts';
import type { SimGuest } from '../world/model.ts';
import { type Task, warn } from '../world/tasks.ts';
import { nodeName } from './formats.ts';
import { migrateGuest } from './migrateGuest.ts';
import { suspendOrResume } from './pauseGuest.ts';
import { runPowerAction } from './power.ts';
import { guestTypeLabel, requirePrivileges, type WriteContext, type WriteRoute } from './writeContext.ts';

/** Routes that start, stop or migrate many guests at once. */

type BulkAction = 'start' | 'shutdown' | 'suspend' | 'migrate';

/** The default shutdown timeout, in seconds. */
const defaultTimeoutSeconds = 180;
const shutdownRules: Rules = { 'force-stop': flag, timeout: integer(0, 7200) };
const migrateRules: Rules = {
  maxworkers: integer(1, 64),
  target: required(nodeName),
  'with-local-disks': flag,
};

/**
 * Bulk actions on a node's guests. Each guest's own task reports its result; the bulk task can succeed even if some
 * fail.
 */
const nodeRoutes = (
  [
    ['startall', 'start', { force: flag, vms: text() }],
    ['stopall', 'shutdown', { ...shutdownRules, vms: text() }],
    ['suspendall', 'suspend', { vms: text() }],
    ['migrateall', 'migrate', { ...migrateRules, vms: text() }],
  ] satisfies [string, BulkAction, Rules][]
).map(
  ([type, action, rules]): WriteRoute => ({
    method: 'POST',
    template: `/nodes/{node}/${type}`,
    rules,
    handle: (context) => runBulkAction(context, type, action, false),
  }),
);

/** Bulk actions on all guests of the cluster, since Proxmox VE 9. */
const clusterRoutes = (
  [
    ['start', { timeout: integer(0), vms: text() }],
    ['shutdown', { ...shutdownRules, vms: text() }],
    ['suspend', { statestorage: text(), 'to-disk': flag, vms: text() }],
    ['migrate', { ...migrateRules, online: flag, vms: text() }],
  ] satisfies [BulkAction, Rules][]
).map(
  ([action, rules]): WriteRoute => ({
    method: 'POST',
    template: `/cluster/bulk-action/guest/${action}`,
    rules: { ...rules, 'max-workers': integer(1, 64) },
    handle: (context) => runBulkAction(context, `bulk-${action}`, action, true),
  }),
);

export const bulkRoutes: readonly WriteRoute[] = [...nodeRoutes, ...clusterRoutes];

function runBulkAction(
  context: WriteContext,
  type: string,
  action: BulkAction,
  isClusterWide: boolean,
): string {
  const { params, parameters, view, live, user } = context;
  if (isClusterWide && !view.cluster.release.haRules)
    throw new PveError(501, `Method 'POST /cluster/bulk-action/guest/${action}' not implemented`);
  const vmids = (params.vms ?? '').split(/[\0,;\s]+/).filter((vmid) => vmid !== '');
  const privilege = action === 'migrate' ? 'VM.Migrate' : 'VM.PowerMgmt';
  const paths = vmids.length === 0 ? ['/'] : vmids.map((vmid) => `/vms/${vmid}`);
  for (const path of paths) requirePrivileges(context, { path, privileges: [privilege] });
  const node = parameters.node ?? view.node.name;
  if (action === 'migrate' && !isClusterWide) {
    if (params.target === node) throw parameterError({ target: 'target is local node.' });
    if (params.maxworkers === undefined)
      throw new PveError(
        500,
        "either 'max-workers' parameter or max_workers in datacenter.cfg must be set!\n",
      );
  }
  const started: string[] = [];
  return live.workers.start(
    {
      node,
      type,
      id: '',
      user,
      lockedVmids: [],
      isLocal: true,
      durationMs: view.cluster.timings.secondMs,
      isWaiting: () => started.some((upid) => view.cluster.tasks.byUpid(upid)?.endtime === undefined),
      stages: [
        {
          fraction: 0,
          run(task) {
            if (isClusterWide)
              task.log.push(`${headings[action]}${params.target ?? ''}: ${vmids.join(', ')}`);
            for (const guest of selectedGuests(context, vmids, isClusterWide ? null : node)) {
              const upid = startGuestTask(context, guest, action, isClusterWide, task);
              if (upid !== null) started.push(upid);
            }
          },
        },
        {
          fraction: 1,
          run(task) {
            if (type === 'migrateall')
              task.log.push(`All jobs finished, used ${started.length} workers in total.`);
          },
        },
      ],
    },
    view.nowMs,
  ).upid;
}

const headings: Readonly<Record<BulkAction, string>> = {
  start: 'Starting guests',
  shutdown: 'Shutting down guests',
  suspend: 'Suspending guests',
  migrate: 'Migrating guests to ',
};

/** Returns the named guests, or all guests, optionally of one node. Unknown VMIDs are skipped. */
function selectedGuests({ view }: WriteContext, vmids: readonly string[], node: string | null): SimGuest[] {
  return [...view.cluster.guests.values()]
    .filter((guest) => !guest.template && (node === null || view.nodeOf(guest) === node))
    .filter(({ vmid }) => vmids.length === 0 || vmids.includes(String(vmid)))
    .sort((a, b) => a.vmid - b.vmid);
}

/** Starts a guest's own task. Returns null if the guest is skipped, and logs the skip in the same cases as Proxmox. */
function startGuestTask(
  context: WriteContext,
  guest: SimGuest,
  action: BulkAction,
  isClusterWide: boolean,
  task: Task,
): string | null {
  const { params, view } = context;
  const { vmid, type } = guest;
  const name = `${guestTypeLabel(type)} ${vmid}`;
  const isRunning = guest.startedAtMs !== null;
  const guestContext = (provided: Params): WriteContext => ({
    ...context,
    parameters: { node: view.nodeOf(guest), vmid: String(vmid), type },
    params: provided,
  });
  try {
    switch (action) {
      case 'start':
        if (isRunning) {
          if (isClusterWide) warn(task, `Skipping ${name}, already running.`);
          return null;
        }
        if (!isClusterWide && params.force !== '1' && !guest.onboot) return null;
        task.log.push(`Starting ${name}`);
        return runPowerAction(guestContext({}), 'start');
      case 'shutdown': {
        if (!isRunning) return null;
        const timeout = params.timeout ?? String(defaultTimeoutSeconds);
        task.log.push(
          isClusterWide
            ? `Shutting down ${name} (Timeout = ${timeout} seconds)`
            : `Stopping ${name} (timeout = ${timeout} seconds)`,
        );
        return runPowerAction(guestContext({ timeout, forceStop: params['force-stop'] ?? '1' }), 'shutdown');
      }
      case 'suspend':
        if (type === 'lxc') {
          warn(task, `skipping ${vmid}, only VMs can be suspended`);
          return null;
        }
        if (!isRunning) return null;
        task.log.push(`Suspending ${name}`);
        return suspendOrResume(guestContext({ todisk: params['to-disk'] ?? '0' }), 'suspend');
      default:
        return startMigrationTask(guestContext, context, guest, isClusterWide, task);
    }
  } catch (error) {
    // One guest's failure does not affect the others.
    warn(task, `${name}: ${error instanceof Error ? error.message.trim() : 'failed'}`);
    return null;
  }
}

function startMigrationTask(
  guestContext: (provided: Params) => WriteContext,
  { params, view }: WriteContext,
  guest: SimGuest,
  isClusterWide: boolean,
  task: Task,
): string | null {
  const { target = '' } = params;
  const name = `${guestTypeLabel(guest.type)} ${guest.vmid}`;
  if (view.nodeOf(guest) === target) {
    warn(task, `${name} already on ${target}, skipping.`);
    return null;
  }
  const localDisks = guest.type === 'qemu' ? localVolumes(view.cluster, guest) : [];
  if (!isClusterWide && guest.type === 'qemu') {
    if (localDisks.length > 0 && params['with-local-disks'] !== '1') {
      task.log.push(
        `Check ${name}: skip ${name} - precondition check failed:`,
        `  Has local disks: ${localDisks.map(({ volid }) => volid).join(', ')}`,
      );
      return null;
    }
    task.log.push(`Check ${name}: precondition check passed`);
  }
  task.log.push(`Migrating ${name}`);
  const isRunning = guest.startedAtMs !== null ? '1' : '0';
  return migrateGuest(
    guestContext(
      guest.type === 'qemu'
        ? { target, online: isRunning, 'with-local-disks': params['with-local-disks'] ?? '0' }
        : { target, restart: isRunning },
    ),
  );
}
