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

/** Returns a guest's name, or `null` if it has none. Proxmox lists such a guest as "VM 151" or "CT151". */
export function ownName({ vmid, name }: NamedGuest): string | null {
  return !name || name === `VM ${vmid}` || name === `CT${vmid}` || name === `CT ${vmid}` ? null : name;
}

/**
 * Writes a guest as the API, webhooks and the command line do: "VM 101 (web-1)". Without a type, it starts with "VMID".
 * Lists in alarms use only the name, for brevity, and findings about the HA configuration quote its IDs.
 */
export function guestLabel({ kind, vmid, name }: NamedGuest): string {
  const id = `${prefixes.get(kind ?? '') ?? 'VMID '}${vmid}`;
  const shown = ownName({ vmid, name });
  return shown === null ? id : `${id} (${plainText(shown, 60)})`;
}

/** Writes a guest as screens do, where users look for its name: "web-1 (VM 101)". */
export function guestTitle(guest: NamedGuest): string {
  const id = guestLabel({ kind: guest.kind, vmid: guest.vmid });
  const name = ownName(guest);
  return name === null ? id : `${plainText(name, 60)} (${id})`;
}

/** Returns whether a guest has this VMID and name. */
export type GuestTest = (vmid: number, name: string) => boolean;

/** The result of `guestLabel` with a name, which is a DNS name. A backup's log has the guest's type in that place. */
const labelPattern = /\b((?:VM|CT|VMID) \d+) \((?!qemu\)|lxc\))([A-Za-z0-9][A-Za-z0-9.…-]*)\)/g;

/**
 * Turns each `guestLabel` in a text into a `guestTitle`. Screens show texts from servers of any version, and those keep
 * their released form for scripts.
 *
 * @param isGuest for a text that a user may have written, in which the parentheses can hold something else.
 */
export function withNameFirst(text: string, isGuest: GuestTest = () => true): string {
  if (!text.includes(' (')) return text;
  return text.replace(labelPattern, (label, id: string, name: string) =>
    isGuest(Number(id.split(' ')[1]), name) ? `${name} (${id})` : label,
  );
}

/** Like `guestLabel`, for a guest that is known by its HA resource ID, such as `vm:101`. */
export function sidLabel(sid: string, name: string | null = null, format = guestLabel): string {
  const [, kind, vmid] = /^(vm|ct):(\d+)$/.exec(sid) ?? [];
  return vmid === undefined ? plainText(sid, 60) : format({ kind, vmid, name });
}

/** Names a guest of an alarm. Alarms from earlier releases have no label, and repeat the VMID as a missing name. */
export function alarmGuestLabel({
  vmid,
  name,
  label,
}: NamedGuest & { readonly label?: string | undefined }): string {
  return label ?? guestLabel({ vmid, name: name === String(vmid) ? null : name });
}
