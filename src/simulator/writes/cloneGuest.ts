import { gib } from '../../base/units.ts';
import { allowedValues, flag, integer, number, type Rules, required, text, vmidRule } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import {
  diskDefaultKey,
  disksOf,
  formatDisk,
  type GuestDisk,
  isCloudInit,
  isDiskKey,
  volumeOf,
} from '../world/guestDisks.ts';
import { addGuest, newMac, newUuid, removeGuest, setConfig } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import { cloneRefusal, identityError } from '../world/identitySupport.ts';
import { moveGuest, type SimGuest } from '../world/model.ts';
import { formatSize, parseOptions } from '../world/propertyString.ts';
import { takesContent } from '../world/storage.ts';
import type { Task } from '../world/tasks.ts';
import { vmidPolicyError } from '../world/vmidPolicy.ts';
import { storageOf, type Volume } from '../world/volumes.ts';
import { requireBridgeAccess } from './bridgePrivileges.ts';
import { progressStages } from './copyProgress.ts';
import { requireDeviceAccess } from './devicePrivileges.ts';
import { freeVolumes, requireDiskStorage, requireStorage, requireStorageOnNode } from './diskWrites.ts';
import { name, nodeName, poolId, storageId } from './formats.ts';
import { withNewMac } from './storedValues.ts';
import {
  forBothGuestTypes,
  guestTypeLabel,
  requireAllocatePrivilege,
  requireAllowedVmid,
  requireFreeVmid,
  requireIdle,
  requirePool,
  requireQuorum,
  requireUnlocked,
  type WriteContext,
} from './writeContext.ts';

const common: Rules = {
  newid: required(vmidRule),
  description: text(),
  full: flag,
  pool: poolId,
  snapname: text({ maxLength: 40 }),
  storage: storageId,
  target: nodeName,
};
const rules: Readonly<Record<GuestType, Rules>> = {
  qemu: { ...common, bwlimit: integer(0), name, format: allowedValues('raw', 'qcow2', 'vmdk') },
  lxc: { ...common, bwlimit: number(0), hostname: name },
};

/** `POST /nodes/{node}/{qemu|lxc}/{vmid}/clone`: creates a full or linked clone of a guest. */
export const cloneRoutes = forBothGuestTypes((type) => [
  {
    method: 'POST',
    template: `/nodes/{node}/${type}/{vmid}/clone`,
    rules: rules[type],
    privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Clone'] }],
    handle: cloneGuest,
  },
]);

/** A validated clone request. */
interface ClonePlan {
  readonly source: SimGuest;
  /** The configuration to copy: the current one or a snapshot's. */
  readonly config: ReadonlyMap<string, string>;
  readonly newid: number;
  /** The node that makes the copy. */
  readonly node: string;
  /** The node that receives the clone. */
  readonly target: string;
  readonly full: boolean;
  readonly disks: readonly GuestDisk[];
}

function cloneGuest(context: WriteContext): string {
  const { params, view, live, user } = context;
  const plan = checkClone(context);
  const { source, newid, node, target, full, disks } = plan;
  const isVm = source.type === 'qemu';
  // Proxmox reserves the VMID of a VM's clone only in the task.
  if (isVm && vmidPolicyError(view.cluster, newid) !== null) {
    const stages = [{ fraction: 0, run: () => requireAllowedVmid(context, newid) }];
    const job = { node, type: 'qmclone', id: String(source.vmid), user, lockedVmids: [], durationMs: 0 };
    return live.workers.start({ ...job, stages }, view.nowMs).upid;
  }
  requireAllowedVmid(context, newid);
  const guest = addGuest(view.cluster, {
    vmid: newid,
    type: source.type,
    node,
    lock: isVm ? 'clone' : 'create',
    pool: null,
    nowMs: view.nowMs,
  });
  // A container is locked during the copy. A VM is not, so a template can be cloned concurrently.
  if (!isVm) source.lock = 'disk';
  const volumes: Volume[] = [];
  const bytes = disks.reduce((total, disk) => total + disk.sizeBytes, 0);
  const { guestCreateMs, copyMsPerGib } = view.cluster.timings;
  const entries = clonedConfig(context, plan);
  const task = live.workers.start(
    {
      node,
      type: isVm ? 'qmclone' : 'vzclone',
      id: String(source.vmid),
      user,
      lockedVmids: [newid],
      durationMs: guestCreateMs + (full ? (bytes / gib) * copyMsPerGib : 0),
      undo() {
        freeVolumes(context, volumes);
        removeGuest(view.cluster, guest);
        if (!isVm) source.lock = null;
      },
      stages: [
        {
          fraction: 0,
          run(task, nowMs) {
            if (view.cluster.release.namesCloneTarget)
              task.log.push(
                `creating a clone of ${isVm ? 'VM' : 'container'} ${source.vmid} with ID ${newid}`,
              );
            try {
              for (const disk of disks)
                entries.set(disk.key, copyDisk(context, plan, disk, volumes, task, nowMs));
            } catch (error) {
              throw new Error(`clone failed: ${error instanceof Error ? error.message : 'unknown error'}`);
            }
          },
        },
        ...(full ? progressStages(bytes) : []),
        {
          fraction: 1,
          run() {
            setConfig(view.cluster, guest, node, entries);
            guest.lock = null;
            guest.pool = params.pool ?? null;
            if (!isVm) source.lock = null;
            if (target !== node) moveGuest(view.cluster, guest, target);
          },
        },
      ],
    },
    view.nowMs,
  );
  return task.upid;
}

/** Runs the checks that Proxmox makes before the task starts. */
function checkClone(context: WriteContext): ClonePlan {
  const { params, view } = context;
  const source = guestFromPath(context);
  requireQuorum(context);
  const { type } = source;
  const newid = Number(params.newid);
  const node = view.nodeOf(source);
  const { storage, pool } = params;
  const target = params.target === undefined || params.target === 'localhost' ? node : params.target;
  requireAllocatePrivilege(context, newid, pool);
  requirePool(context, pool);
  if (!view.cluster.nodes.has(target)) throw new PveError(500, `no such cluster node '${target}'\n`);
  const refusal = cloneRefusal(view.cluster, source, target);
  if (refusal !== null) throw new PveError(500, identityError(target, refusal));
  if (storage !== undefined) {
    const found = requireStorage(context, storage);
    for (const name of [node, target]) requireStorageOnNode(found, name);
    if (target !== node && !found.shared)
      throw new PveError(500, `can't clone to non-shared storage '${storage}'\n`);
    if (type === 'qemu' && !takesContent(found, 'images'))
      throw parameterError({ storage: `storage '${storage}' does not support vm images` });
  }
  requireUnlocked(context, source);
  if (type === 'lxc') requireIdle(context, source);
  const { snapname } = params;
  const config = snapname === undefined ? source.config : source.snapshots.get(snapname)?.config;
  if (config === undefined) throw new PveError(500, `snapshot '${snapname}' does not exist\n`);
  const full = params.full === undefined ? !source.template : params.full === '1';
  if (storage !== undefined && !full)
    throw new PveError(500, "parameter 'storage' not allowed for linked clones\n");
  if (params.format !== undefined && !full)
    throw new PveError(500, "parameter 'format' not allowed for linked clones\n");
  if (full && snapname === undefined && source.startedAtMs !== null && config.has('tpmstate0'))
    throw new PveError(500, 'cannot clone TPM state while VM is running\n');
  for (const [key, value] of type === 'lxc' ? config : [])
    if (isDiskKey(type, key) && value.startsWith('/'))
      throw new PveError(500, `unable to clone mountpoint '${key}' (type bind)\n`);
  const disks = disksOf(type, config);
  // A VM needs shared sources, including its CD images. A container needs only a shared destination.
  const usesLocalStorage = [...config].some(
    ([key, value]) =>
      isDiskKey(type, key) &&
      view.cluster.volumes.storage(storageOf(volumeOf(type, value)))?.shared === false,
  );
  if (target !== node && usesLocalStorage && (type === 'qemu' || storage === undefined))
    throw new PveError(
      500,
      `can't clone ${guestTypeLabel(type)} to node '${target}' (${guestTypeLabel(type)} uses local storage)\n`,
    );
  for (const { key, volid } of disks) {
    if (isCloudInit(volid)) continue;
    requireDiskStorage(context, type, storage ?? storageOf(volid));
    if (!full && !source.template)
      throw new PveError(
        500,
        type === 'qemu'
          ? `Linked clone feature is not supported for ${snapname === undefined ? '' : 'a snapshot of '}'${volid}' (${key})\n`
          : `Linked clone feature for '${volid}' is not available\n`,
      );
  }
  requireBridgeAccess(context, config);
  requireDeviceAccess(context, config);
  if (type === 'lxc' && full && snapname === undefined && source.startedAtMs !== null)
    throw new PveError(
      500,
      view.cluster.release.haRules
        ? 'Full clone of a running container is only possible from a snapshot\n'
        : 'Cannot do full clones on a running container without snapshots\n',
    );
  const existing = view.cluster.guests.get(newid);
  if (type === 'qemu' && existing?.type === 'qemu' && view.nodeOf(existing) === node)
    throw new PveError(500, `unable to create VM ${newid}: config file already exists\n`);
  requireFreeVmid(context, newid);
  return { source, config, newid, node, target, full, disks };
}

/** Returns the source's configuration with new addresses, identifiers and name. */
function clonedConfig({ params, random }: WriteContext, { source, config }: ClonePlan): Map<string, string> {
  const entries = new Map<string, string>();
  for (const [key, value] of config) {
    // Snapshots stay with the source.
    if (key === 'parent' || /^unused\d+$/.test(key)) continue;
    entries.set(key, /^net\d+$/.test(key) ? withNewMac(source.type, value, newMac(random)) : value);
  }
  if (params.description !== undefined) entries.set('description', params.description);
  if (source.type === 'lxc') {
    if (params.hostname !== undefined) entries.set('hostname', params.hostname);
    return entries;
  }
  entries.set('name', params.name ?? `Copy-of-VM-${config.get('name') ?? source.vmid}`);
  const smbios = parseOptions(entries.get('smbios1') ?? '', 'uuid');
  smbios.set('uuid', newUuid(random));
  entries.set('smbios1', [...smbios].map(([key, value]) => `${key}=${value}`).join(','));
  if (entries.has('vmgenid')) entries.set('vmgenid', newUuid(random));
  return entries;
}

/** Copies one disk, either in full or linked to the template's disk. */
function copyDisk(
  { params, live }: WriteContext,
  { source, newid, node, full }: ClonePlan,
  disk: GuestDisk,
  volumes: Volume[],
  task: Task,
  nowMs: number,
): string {
  const { world } = live;
  const base = world.volumes.find(node, disk.volid);
  if (base === undefined) throw new Error(`volume '${disk.volid}' does not exist`);
  task.log.push(
    `create ${full ? 'full' : 'linked'} clone of ${source.type === 'qemu' ? 'drive' : 'mountpoint'} ${disk.key} (${disk.volid})`,
  );
  const isCloudInitDrive = isCloudInit(disk.volid);
  const volume = world.volumes.allocate(node, full ? (params.storage ?? base.storage) : base.storage, {
    vmid: newid,
    type: source.type,
    sizeBytes: base.sizeBytes,
    format: params.format ?? base.format,
    nowMs,
    ...(full || isCloudInitDrive || disk.key === 'tpmstate0' ? {} : { parent: base }),
    ...(isCloudInitDrive ? { suffix: 'cloudinit' } : {}),
  });
  volumes.push(volume);
  const options = new Map(disk.options);
  options.set(diskDefaultKey[source.type], volume.volid);
  options.set('size', formatSize(volume.sizeBytes));
  return formatDisk(source.type, options);
}
