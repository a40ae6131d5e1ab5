import { text } from '../parameters.ts';
import { disksOf } from '../world/guestDisks.ts';
import { newUuid } from '../world/guestLifecycle.ts';
import { isAtLeast } from '../world/release.ts';
import { defaultBootOrder, formatBootOrder } from './bootOrder.ts';
import { requireGuestPrivilege } from './configPrivileges.ts';
import { qemuConfigRules } from './configRules.ts';
import { checkCreation, checkSettings, creationRules, startCreation } from './guestCreation.ts';
import { machineForOsType, requireConsistentHardware } from './machineSettings.ts';
import { restoreGuest } from './restoreGuest.ts';
import { storedOption } from './storedValues.ts';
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
  if (params.start === '1' && isAtLeast(view.cluster.release, '9.2'))
    requireGuestPrivilege(context, { vmid, pool: params.pool ?? null }, ['VM.PowerMgmt']);
  checkCreation(context, vmid);
  const settings = settingsOf(params);
  checkSettings(context, { type: 'qemu', vmid, isUnprivileged: false }, settings);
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
  { parameters, view, random }: WriteContext,
  nowMs: number,
): Map<string, string> {
  for (const [key, value] of entries) {
    requireConsistentHardware(key, value);
    entries.set(key, storedOption('qemu', key, value, random));
  }
  const machine = machineForOsType(
    view.cluster,
    parameters.node ?? '',
    entries.get('machine'),
    entries.get('ostype'),
  );
  if (machine !== '') entries.set('machine', machine);
  if (!entries.has('boot')) entries.set('boot', formatBootOrder(defaultBootOrder(entries)));
  if (!entries.has('smbios1')) entries.set('smbios1', `uuid=${newUuid(random)}`);
  if (!entries.has('vmgenid') || entries.get('vmgenid') === '1') entries.set('vmgenid', newUuid(random));
  entries.set('meta', `creation-qemu=${view.cluster.release.qemu},ctime=${Math.floor(nowMs / 1000)}`);
  return entries;
}
