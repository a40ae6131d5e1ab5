import { flag, flagValue, integer, type Params, type Rules, ruleFor, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { digestOfGuest, memoryMib } from '../world/guestConfig.ts';
import { isCdrom, isDiskKey, parseDisk, volumeOf } from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest } from '../world/model.ts';
import { storageOf } from '../world/volumes.ts';
import { requireBridgeAccess, requireValidMtu } from './bridgePrivileges.ts';
import { applyChange, type ConfigChange } from './configChange.ts';
import { configPrivileges, requireConfigPrivileges } from './configPrivileges.ts';
import { configRules } from './configRules.ts';
import { checkDisks } from './diskWrites.ts';
import { configIdList, splitList } from './formats.ts';
import {
  requireIdle,
  requireUnlocked,
  requireWritableConfig,
  type WriteContext,
  type WriteRoute,
} from './writeContext.ts';

const controlRules: Rules = { delete: configIdList, revert: configIdList, digest: text({ maxLength: 40 }) };
const qemuRules: Rules = { ...configRules.qemu, ...controlRules, force: flag, skiplock: flag };
const privileges = [{ path: '/vms/{vmid}', privileges: configPrivileges, any: true }];

/** Routes that change a guest's configuration. `PUT` is synchronous, and `POST` (VMs only) starts a task. */
export const configRoutes: readonly WriteRoute[] = [
  {
    method: 'PUT',
    template: '/nodes/{node}/qemu/{vmid}/config',
    rules: qemuRules,
    privileges,
    handle: (context) => updateSynchronously(withGuestType(context, 'qemu')),
  },
  {
    method: 'POST',
    template: '/nodes/{node}/qemu/{vmid}/config',
    rules: { ...qemuRules, background_delay: integer(1, 30) },
    privileges,
    handle: (context) => updateInTask(withGuestType(context, 'qemu')),
  },
  {
    method: 'PUT',
    template: '/nodes/{node}/lxc/{vmid}/config',
    rules: { ...configRules.lxc, ...controlRules },
    privileges,
    handle: (context) => updateSynchronously(withGuestType(context, 'lxc')),
  },
];

function withGuestType(context: WriteContext, type: GuestType): WriteContext {
  return { ...context, parameters: { ...context.parameters, type } };
}

function updateSynchronously(context: WriteContext): null {
  const guest = guestFromPath(context);
  const change = checkChange(context, guest);
  requireIdle(context, guest);
  // Proxmox does not log the update of a container.
  if (guest.type === 'qemu') logUpdate(context, guest, context.view.nowMs);
  requireWritableConfig(context, guest);
  applyChange(context, guest, context.view.nodeOf(guest), context.view.nowMs, change, []);
  return null;
}

function updateInTask(context: WriteContext): string | null {
  const { params, view, live, user } = context;
  const guest = guestFromPath(context);
  const node = view.nodeOf(guest);
  const change = checkChange(context, guest);
  const waitsForTask = params.background_delay !== undefined;
  const task = live.workers.start(
    {
      node,
      type: 'qmconfig',
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs: waitsForTask ? 0 : view.cluster.timings.guestCreateMs / 3,
      stages: [
        {
          fraction: 1,
          run(task, nowMs) {
            checkLockAndDigest(context, guest);
            task.log.push(logUpdate(context, guest, nowMs));
            applyChange(context, guest, node, nowMs, change, task.log);
          },
        },
      ],
    },
    view.nowMs,
  );
  if (!waitsForTask || task.status === undefined) return task.upid;
  if (task.status !== 'OK') throw new PveError(500, `failed to update VM ${guest.vmid}: ${task.status}\n`);
  return null;
}

/** Writes a VM's update to the cluster log, and returns the line. */
function logUpdate({ view, user, params }: WriteContext, guest: SimGuest, nowMs: number): string {
  const line = `update VM ${guest.vmid}: ${formatParams(params)}`;
  view.cluster.tasks.writeLog({ node: view.nodeOf(guest), user }, line, nowMs);
  return line;
}

/** Formats parameters as the logs show them. */
function formatParams(params: Params): string {
  return Object.entries(params)
    .filter(([key]) => key !== 'background_delay' && key !== 'digest')
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `-${key} ${key === 'cipassword' ? '<hidden>' : value}`)
    .join(' ');
}

/** Runs the checks that Proxmox makes before it changes anything. */
function checkChange(context: WriteContext, guest: SimGuest): ConfigChange {
  const { params } = context;
  const { type, config } = guest;
  const rules = configRules[type];
  const settings = Object.entries(params).flatMap(([key, value]): [string, string][] => {
    if (ruleFor(rules, key) === undefined) return [];
    return [key === 'cdrom' ? ['ide2', `${value},media=cdrom`] : [key, value]];
  });
  const deletions = splitList(params.delete);
  const reverts = splitList(params.revert);
  if (settings.length + deletions.length + reverts.length === 0)
    throw new PveError(500, 'no options specified\n');
  for (const [kind, list] of [
    ['delete', deletions],
    ['revert', reverts],
  ] as const) {
    for (const key of list) {
      if (ruleFor(rules, key) === undefined) throw parameterError({ [kind]: `unknown option '${key}'` });
      if (settings.some(([name]) => name === key))
        throw parameterError({ [kind]: `you can't use '-${key}' and -${kind} ${key}' at the same time` });
    }
  }
  if (type === 'lxc' && params.unprivileged !== undefined)
    throw new PveError(500, "unable to modify read-only option: 'unprivileged'\n");
  requireConfigPrivileges(context, { ...guest, isUnprivileged: config.get('unprivileged') === '1' }, [
    ...deletions.map((key) => [key, null] as const),
    ...settings,
  ]);
  checkDisks(context, type, settings);
  requireReplicableDisks(context, guest, settings);
  requireBridgeAccess(context, settings);
  checkLockAndDigest(context, guest);
  requireValidMtu(type, settings);
  const memory = memoryMib(params.memory ?? guest.pending.get('memory') ?? config.get('memory'));
  const balloon = Number(params.balloon ?? guest.pending.get('balloon') ?? guest.config.get('balloon') ?? 0);
  if ((params.memory !== undefined || params.balloon !== undefined) && balloon > memory)
    throw new PveError(500, 'balloon value too large (must be smaller than assigned memory)\n');
  return { settings, deletions, reverts };
}

function requireReplicableDisks(
  { view: { cluster } }: WriteContext,
  guest: SimGuest,
  settings: ConfigChange['settings'],
): void {
  if (!cluster.replications.some((job) => job.guest === guest.vmid)) return;
  for (const [key, value] of settings) {
    if (!isDiskKey(guest.type, key)) continue;
    const options = parseDisk(guest.type, value);
    const volid = volumeOf(guest.type, value);
    if (
      isCdrom(options) ||
      volid.endsWith(':cloudinit') ||
      flagValue(options.get('replicate') ?? '1') === '0'
    )
      continue;
    const storage = cluster.volumes.storage(storageOf(volid));
    if (storage?.type !== 'zfspool' && storage?.shared !== true)
      throw new PveError(500, 'cannot add non-replicatable volume to a replicated VM\n');
  }
}

/** Checks the lock and the digest. This runs when the request arrives, and again in the task. */
function checkLockAndDigest(context: WriteContext, guest: SimGuest): void {
  const { params } = context;
  const digestMatches = params.digest === undefined || params.digest === digestOfGuest(guest);
  if (guest.type === 'lxc') {
    requireUnlocked(context, guest);
    if (!digestMatches)
      throw new PveError(500, 'detected modified configuration - file changed by other user? Try again.\n');
    return;
  }
  if (!digestMatches) throw new PveError(500, 'checksum mismatch (file change by other user?)\n');
  requireUnlocked(context, guest);
}
