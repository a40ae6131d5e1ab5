import { plainText } from '../base/text.ts';

const prefixes = new Map([
  ['qemu', 'VM '],
  ['vm', 'VM '],
  ['lxc', 'CT '],
  ['ct', 'CT '],
]);

/** A guest in any record. `kind` is Proxmox's type or the prefix of an HA resource. */
export interface NamedGuest {
  readonly kind?: string | null | undefined;
  readonly vmid: number | string;
  readonly name?: string | null | undefined;
}

/**
 * Writes a guest as every screen and message does: "VM 101 (web-1)". Without a type, it starts with "VMID".
 * Lists in alarms use only the name, for brevity, and findings about the HA configuration quote its IDs.
 */
export function guestLabel({ kind, vmid, name }: NamedGuest): string {
  const id = `${prefixes.get(kind ?? '') ?? 'VMID '}${vmid}`;
  return name ? `${id} (${plainText(name, 60)})` : id;
}

/** Like `guestLabel`, for a guest that is known by its HA resource ID, such as `vm:101`. */
export function sidLabel(sid: string, name: string | null = null): string {
  const [, kind, vmid] = /^(vm|ct):(\d+)$/.exec(sid) ?? [];
  return vmid === undefined ? plainText(sid, 60) : guestLabel({ kind, vmid, name });
}

/** Names a guest of an alarm. Alarms from earlier releases have no label, and repeat the VMID as a missing name. */
export function alarmGuestLabel({
  vmid,
  name,
  label,
}: NamedGuest & { readonly label?: string | undefined }): string {
  return label ?? guestLabel({ vmid, name: name === String(vmid) ? null : name });
}
