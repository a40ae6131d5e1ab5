import { gib } from '../../base/units.ts';
import { allowedValues, flag, integer, number, type Rules, required, text, vmidRule } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { digestOfGuest } from '../world/guestConfig.ts';
import {
  diskDefaultKey,
  type GuestDisk,
  isCdrom,
  isDiskKey,
  markUnused,
  parseDisk,
} from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest } from '../world/model.ts';
import { formatPropertyString, formatSize, parseSize } from '../world/propertyString.ts';
import { isAtLeast } from '../world/release.ts';
import { defaultFormat, storageOf, type Volume } from '../world/volumes.ts';
import { progressStages } from './copyProgress.ts';
import { freeVolumes, requireDiskStorage } from './diskWrites.ts';
import { storageId } from './formats.ts';
import { forBothGuestTypes, requireUnlocked, type WriteContext } from './writeContext.ts';

const common: Rules = { delete: flag, digest: text({ maxLength: 40 }), 'target-vmid': vmidRule };
const rules: Readonly<Record<GuestType, Rules>> = {
  qemu: {
    ...common,
    bwlimit: integer(0),
    disk: required(text()),
    format: allowedValues('raw', 'qcow2', 'vmdk'),
    storage: storageId,
    'target-digest': text({ maxLength: 40 }),
    'target-disk': text(),
  },
  lxc: {
    ...common,
    bwlimit: number(0),
    storage: storageId,
    'target-digest': text({ maxLength: 40 }),
    'target-volume': text(),
    volume: required(text()),
  },
};

/** `POST …/qemu/{vmid}/move_disk` and `…/lxc/{vmid}/move_volume`: moves a disk to another storage. */
export const moveDiskRoutes = forBothGuestTypes((type) => [
  {
    method: 'POST',
    template: `/nodes/{node}/${type}/{vmid}/${type === 'qemu' ? 'move_disk' : 'move_volume'}`,
    rules: rules[type],
    privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Config.Disk'] }],
    handle: moveDisk,
  },
]);

function moveDisk(context: WriteContext): string {
  const { params, view, live, user } = context;
  const guest = guestFromPath(context);
  const isVm = guest.type === 'qemu';
  const node = view.nodeOf(guest);
  const { volumes, timings } = view.cluster;
  const disk = checkMove(context, guest);
  const { storage = '' } = params;
  let created: Volume | null = null;
  return live.workers.start(
    {
      node,
      type: isVm ? 'qmmove' : 'move_volume',
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs: timings.secondMs + (disk.sizeBytes / gib) * timings.copyMsPerGib,
      undo() {
        if (created !== null) freeVolumes(context, [created]);
        if (!isVm) guest.lock = null;
      },
      stages: [
        {
          fraction: 0,
          run(task, nowMs) {
            requireUnlocked(context, guest);
            const before = volumes.find(node, disk.volid);
            if (before === undefined) throw new Error(`volume '${disk.volid}' does not exist`);
            const [noun, label] = isVm ? ['disk', 'VM'] : ['volume', 'CT'];
            const line = `move ${noun} ${label} ${guest.vmid}: move --${noun} ${disk.key} --storage ${params.storage}`;
            view.cluster.tasks.writeLog(task, line, nowMs);
            if (isVm) task.log.push(`create full clone of drive ${disk.key} (${disk.volid})`);
            const format = params.format ?? before.format;
            created = volumes.allocate(node, storage, {
              vmid: guest.vmid,
              type: guest.type,
              sizeBytes: before.sizeBytes,
              format,
              nowMs,
            });
            if (!isVm) guest.lock = 'disk';
          },
        },
        ...progressStages(disk.sizeBytes),
        {
          fraction: 1,
          run(task) {
            if (created === null) return;
            const before = guest.config.get(disk.key) ?? '';
            const options = new Map(disk.options);
            options.set(diskDefaultKey[guest.type], created.volid);
            options.set('size', formatSize(created.sizeBytes));
            guest.config.set(disk.key, formatPropertyString(options, diskDefaultKey[guest.type]));
            const old = volumes.find(node, disk.volid);
            if (params.delete === '1' && old !== undefined) {
              volumes.free(old);
              task.log.push(`removing source volume '${disk.volid}' after successful copy`);
            } else {
              const key = markUnused(guest.type, guest.config, before);
              task.log.push(`adding source volume '${disk.volid}' as '${key}' to config`);
            }
            if (!isVm) guest.lock = null;
          },
        },
      ],
    },
    view.nowMs,
  ).upid;
}

/** Returns the disk to move, or throws if it cannot be moved. */
function checkMove(context: WriteContext, guest: SimGuest): GuestDisk {
  const { params, view } = context;
  const { type } = guest;
  const key = params.disk ?? params.volume ?? '';
  const { storage } = params;
  if (storage === undefined)
    throw new PveError(500, 'reassigning a disk to another guest is not simulated\n');
  const target = requireDiskStorage(context, type, storage);
  if (type === 'lxc' && guest.status === 'running')
    throw new PveError(500, 'cannot move volumes of a running container\n');
  if (type === 'lxc' && guest.protected && isAtLeast(view.cluster.release, '9.3'))
    throw new PveError(500, 'cannot move volumes of a protected container - protection mode enabled\n');
  requireUnlocked(context, guest);
  if (params.digest !== undefined && params.digest !== digestOfGuest(guest))
    throw new PveError(500, 'checksum mismatch (file change by other user?)\n');
  const value = guest.config.get(key);
  if (value === undefined || !isDiskKey(type, key)) throw new PveError(500, `disk '${key}' does not exist\n`);
  const options = parseDisk(type, value);
  const volid = options.get(diskDefaultKey[type]) ?? '';
  if (isCdrom(options)) throw new PveError(500, "you can't move a cdrom\n");
  const volume = view.cluster.volumes.find(view.nodeOf(guest), volid);
  const format = params.format ?? volume?.format ?? defaultFormat(target, type);
  if (storageOf(volid) === storage && (type === 'lxc' || format === volume?.format))
    throw new PveError(500, "you can't move to the same storage with same format\n");
  const isInSnapshot = [...guest.snapshots.values()].some(({ config }) =>
    (config.get(key) ?? '').includes(volid),
  );
  if (params.delete === '1' && isInSnapshot)
    throw new PveError(500, "you can't move a disk with snapshots and delete the source\n");
  return { key, volid, options, sizeBytes: volume?.sizeBytes ?? parseSize(options.get('size') ?? '') ?? 0 };
}
