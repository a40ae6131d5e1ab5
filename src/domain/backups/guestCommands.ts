import { shellWord } from '../../base/shellLine.ts';
import { storageOfVolume } from '../../base/volumeId.ts';

/** Builds the commands for `root` that repair what a recovery leaves behind. */

interface CommandGuest {
  readonly kind: string;
  readonly vmid: number;
}

/** The settings that are in the way of renaming a disk. */
export interface DiskSettings {
  readonly isProtected?: boolean | undefined;
  readonly bootOrder?: string | undefined;
}

interface DiskOwner extends DiskSettings {
  readonly kind: string;
  readonly vmid: number | string;
}

interface Disk {
  readonly key: string;
  readonly volume: string;
}

type Call = readonly (string | number)[];

/** If a guest has this VMID, the command ends before it renames a disk. */
const helperVmid = 999_999;

/** Returns the path of a guest's configuration file as one word. Every node of a cluster with quorum can edit it. */
export function configFileWord({ kind, vmid }: CommandGuest, node: string | null): string {
  return shellWord(`/etc/pve/nodes/${node}/${kind === 'lxc' ? 'lxc' : 'qemu-server'}/${vmid}.conf`);
}

/** Removes Start at boot from the files that follow it. The sections of snapshots stay as they are. */
export const bootOffScript = String.raw`sed -i '1,/^\[/{/^onboot:/d}'`;

/** Returns the command that turns off Start at boot for guests of an offline node, which the API cannot reach. */
export function bootOffCommand(guests: readonly CommandGuest[], node: string | null): string {
  return `${bootOffScript} ${guests.map((guest) => configFileWord(guest, node)).join(' ')}`;
}

/**
 * Returns the command that names disks after their stopped guest. Proxmox renames a volume only when it reassigns it,
 * so each one moves away and back. The command ends at its first error, and deletes no volume.
 *
 * @param attach the arguments of `set` that attach the disks first.
 */
export function renameDisksCommand(
  guest: DiskOwner,
  disks: readonly Disk[],
  attach: readonly string[] = [],
): string {
  const tool = guest.kind === 'lxc' ? 'pct' : 'qm';
  const attaching = attach.length === 0 ? [] : [[tool, 'set', guest.vmid, ...attach]];
  const calls =
    guest.kind === 'lxc'
      ? whileUnprotected(guest, [...attaching, ...disks.flatMap((disk) => renameMount(guest, disk))])
      : [...attaching, ...renameVmDisks(guest, disks)];
  return [
    `${tool} status ${guest.vmid} | grep stopped`,
    ...calls.map((words) => words.map(shellWord).join(' ')),
  ].join(' && ');
}

/** After a failure, the temporary VM can have the only copy of a disk. It is therefore protected until it is empty. */
function renameVmDisks({ vmid, bootOrder }: DiskOwner, disks: readonly Disk[]): Call[] {
  return [
    ['qm', 'create', helperVmid, '--name', `holds-disk-of-${vmid}`, '--protection', 1],
    ...disks.flatMap(({ key }) => [
      ['qm', 'disk', 'move', vmid, key, '--target-vmid', helperVmid],
      ['qm', 'disk', 'move', helperVmid, key, '--target-vmid', vmid],
    ]),
    ...(bootOrder === undefined ? [] : [['qm', 'set', vmid, '--boot', bootOrder]]),
    ['qm', 'set', helperVmid, '--protection', 0],
    ['qm', 'destroy', helperVmid],
  ];
}

function renameMount({ vmid }: DiskOwner, { key, volume }: Disk): Call[] {
  const move = ['pct', 'move-volume', vmid];
  // Proxmox cannot reassign a root disk, or a volume that is a directory, so those are copied.
  if (key === 'rootfs' || volume.endsWith('.subvol')) return [[...move, key, storageOfVolume(volume)]];
  return [
    [...move, key, '--target-vmid', vmid, '--target-volume', 'mp255'],
    [...move, 'mp255', '--target-vmid', vmid, '--target-volume', key],
  ];
}

/** A container's protection would refuse a disk after it was renamed, and may have been turned on since the last read. */
function whileUnprotected({ vmid, isProtected }: DiskOwner, calls: readonly Call[]): Call[] {
  const set = ['pct', 'set', vmid, '--protection'];
  return [[...set, 0], ...calls, ...(isProtected ? [[...set, 1]] : [])];
}
