import { flag, type Rule, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { digestOfGuest, refreshDerivedFields } from '../world/guestConfig.ts';
import { diskDefaultKey, isCdrom, isDiskKey, parseDisk } from '../world/guestDisks.ts';
import type { SimGuest } from '../world/model.ts';
import { formatPropertyString, formatSize, parseSize } from '../world/propertyString.ts';
import { storageOf, type Volume } from '../world/volumes.ts';
import {
  forBothGuestTypes,
  guestTypeLabel,
  requirePrivileges,
  requireUnlocked,
  type WriteContext,
} from './writeContext.ts';

const size: Rule = text({ pattern: /^\+?\d+(?:\.\d+)?[KMGT]?$/ });

/** `PUT /nodes/{node}/{qemu|lxc}/{vmid}/resize`: resizes a disk. Disks can only grow. */
export const resizeRoutes = forBothGuestTypes((type) => [
  {
    method: 'PUT',
    template: `/nodes/{node}/${type}/{vmid}/resize`,
    rules: {
      disk: required(
        text({
          pattern:
            type === 'qemu'
              ? /^(?:ide[0-3]|sata[0-5]|scsi(?:[12]?\d|30)|virtio(?:1[0-5]|\d)|efidisk0|tpmstate0)$/
              : /^(?:rootfs|mp\d{1,3})$/,
        }),
      ),
      size: required(size),
      digest: text({ maxLength: 40 }),
      ...(type === 'qemu' ? { skiplock: flag } : {}),
    },
    privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Config.Disk'] }],
    handle: resizeDisk,
  },
]);

function resizeDisk(context: WriteContext): string {
  const { view, live, user } = context;
  const guest = guestFromPath(context);
  const node = view.nodeOf(guest);
  // A container's disk is validated before the task starts, and a VM's only in the task.
  if (guest.type === 'lxc') checkResize(context, guest, node);
  const task = live.workers.start(
    {
      node,
      type: 'resize',
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs: view.cluster.timings.guestCreateMs / 3,
      stages: [
        {
          fraction: 1,
          run(task, nowMs) {
            const { volume, newBytes } = checkResize(context, guest, node);
            if (newBytes === volume.sizeBytes) return;
            const { disk: key = '', size } = context.params;
            const line = `update ${guestTypeLabel(guest.type)} ${guest.vmid}: resize --disk ${key} --size ${size}`;
            view.cluster.tasks.writeLog(task, line, nowMs);
            view.cluster.volumes.resize(volume, newBytes);
            const options = parseDisk(guest.type, guest.config.get(key) ?? '');
            options.set('size', formatSize(newBytes));
            guest.config.set(key, formatPropertyString(options, diskDefaultKey[guest.type]));
            refreshDerivedFields(guest);
          },
        },
      ],
    },
    view.nowMs,
  );
  return task.upid;
}

/** Returns the volume and its new size, or throws if it cannot be resized. */
function checkResize(
  context: WriteContext,
  guest: SimGuest,
  node: string,
): { readonly volume: Volume; readonly newBytes: number } {
  const { params, view } = context;
  const { disk = '', size: requested = '', digest } = params;
  if (digest !== undefined && digest !== digestOfGuest(guest))
    throw new PveError(
      500,
      guest.type === 'qemu'
        ? 'checksum mismatch (file change by other user?)\n'
        : 'detected modified configuration - file changed by other user? Try again.\n',
    );
  requireUnlocked(context, guest);
  const value = guest.config.get(disk);
  if (value === undefined || !isDiskKey(guest.type, disk))
    throw new PveError(500, `disk '${disk}' does not exist\n`);
  const options = parseDisk(guest.type, value);
  if (isCdrom(options)) throw new PveError(500, "you can't resize a cdrom\n");
  const volid = options.get(diskDefaultKey[guest.type]) ?? '';
  requirePrivileges(context, {
    path: `/storage/${storageOf(volid)}`,
    privileges: ['Datastore.AllocateSpace'],
  });
  const volume = view.cluster.volumes.find(node, volid);
  if (volume === undefined)
    throw new PveError(500, `Could not determine current size of volume '${volid}'\n`);
  const bytes = parseSize(requested.replace(/^\+/, '')) ?? 0;
  const newBytes = requested.startsWith('+') ? volume.sizeBytes + bytes : bytes;
  if (newBytes < volume.sizeBytes)
    throw new PveError(
      500,
      guest.type === 'qemu' ? 'shrinking disks is not supported\n' : 'unable to shrink disk size\n',
    );
  if (guest.type === 'lxc' && newBytes === volume.sizeBytes)
    throw new PveError(500, 'disk is already at specified size\n');
  return { volume, newBytes };
}
