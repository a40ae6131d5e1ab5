import { text } from '../parameters.ts';
import { disksOf } from '../world/guestDisks.ts';
import { newUuid } from '../world/guestLifecycle.ts';
import { qemuConfigRules } from './configRules.ts';
import { checkCreation, checkSettings, creationRules, startCreation } from './guestCreation.ts';
import { restoreGuest } from './restoreGuest.ts';
import { uniqueTags, withMac } from './storedValues.ts';
import { requireFreeVmid, requireQuorum, type WriteContext, type WriteRoute } from './writeContext.ts';

/** `POST /nodes/{node}/qemu`: creates a VM, or restores one. */
export const createQemuRoute: WriteRoute = {
  method: 'POST',
  template: '/nodes/{node}/qemu',
  rules: { ...qemuConfigRules, ...creationRules, archive: text({ maxLength: 255 }) },
  handle: (context) =>
    context.params.archive === undefined
      ? createQemu(context)
      : restoreGuest(context, 'qemu', context.params.archive, settingsOf(context.params)),
};

function createQemu(context: WriteContext): string {
  const { params, view } = context;
  const vmid = Number(params.vmid);
  requireQuorum(context);
  checkCreation(context, vmid);
  const settings = settingsOf(params);
  checkSettings(context, 'qemu', vmid, settings);
  requireFreeVmid(context, vmid, `unable to create VM ${vmid} - `);
  return startCreation(context, {
    type: 'qemu',
    vmid,
    settings,
    durationMs: view.cluster.timings.guestCreateMs,
    complete({ entries }, task, nowMs) {
      for (const { key, volid } of disksOf('qemu', entries))
        task.log.push(`${key}: successfully created disk '${volid}'`);
      return withDefaults(entries, context, nowMs);
    },
  });
}

/** Returns the configuration entries among the parameters, resolving the `cdrom` alias. */
function settingsOf(params: WriteContext['params']): [key: string, value: string][] {
  return Object.entries(params).flatMap(([key, value]): [string, string][] => {
    if (key in creationRules || key === 'archive') return [];
    return [key === 'cdrom' ? ['ide2', `${value},media=cdrom`] : [key, value]];
  });
}

/** Adds the values that Proxmox generates: MAC addresses, boot order, identifiers and metadata. */
function withDefaults(
  entries: Map<string, string>,
  { view, random }: WriteContext,
  nowMs: number,
): Map<string, string> {
  for (const [key, value] of entries) {
    if (/^net\d+$/.test(key)) entries.set(key, withMac(value, random));
    if (key === 'tags') entries.set(key, uniqueTags(value));
  }
  if (!entries.has('boot')) entries.set('boot', `order=${defaultBootOrder(entries).join(';')}`);
  if (!entries.has('smbios1')) entries.set('smbios1', `uuid=${newUuid(random)}`);
  if (!entries.has('vmgenid') || entries.get('vmgenid') === '1') entries.set('vmgenid', newUuid(random));
  entries.set('meta', `creation-qemu=${view.cluster.release.qemu},ctime=${Math.floor(nowMs / 1000)}`);
  return entries;
}

/** Returns the first disk, the first CD drive and the first NIC. */
function defaultBootOrder(entries: ReadonlyMap<string, string>): string[] {
  const drives = [...entries].filter(([key]) => /^(?:ide|sata|scsi|virtio)\d+$/.test(key));
  const disk = drives.find(([, value]) => !value.includes('media=cdrom'))?.[0];
  const cd = drives.find(([, value]) => value.includes('media=cdrom') && !value.includes('cloudinit'))?.[0];
  const nic = [...entries.keys()].filter((key) => /^net\d+$/.test(key)).sort()[0];
  return [disk, cd, nic].filter((key) => key !== undefined);
}
