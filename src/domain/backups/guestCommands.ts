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

/** If a guest has this VMID, the command ends before it touches a disk. */
const helperVmid = 999_999;

/** Returns the path of a guest's configuration file as one word. Every node of a cluster with quorum can edit it. */
export function configFileWord({ kind, vmid }: CommandGuest, node: string | null): string {
  return shellWord(`/etc/pve/nodes/${node}/${kind === 'lxc' ? 'lxc' : 'qemu-server'}/${vmid}.conf`);
}

/** Returns the command that turns off Start at boot for guests of an offline node, which the API cannot reach. */
export function bootOffCommand(guests: readonly CommandGuest[], node: string | null): string {
  return `sed -i '/^onboot:/d' ${guests.map((guest) => configFileWord(guest, node)).join(' ')}`;
}

/**
 * Returns the command that names disks after their stopped guest. Proxmox renames a volume only when it reassigns it,
 * so each one moves away and back. The command ends at its first error, and deletes no volume.
 *
 * @param attach the arguments of `set` that attach the disks first.
 */
export function renameDisksCommand(
  {
    kind,
    vmid,
    isProtected,
    bootOrder,
  }: DiskSettings & { readonly kind: string; readonly vmid: number | string },
  disks: readonly { readonly key: string; readonly volume: string }[],
  attach: readonly string[] = [],
): string {
  const tool = kind === 'lxc' ? 'pct' : 'qm';
  const set = (...words: string[]) => [tool, 'set', vmid, ...words];
  const moveMount = (from: string, to: string) => [
    'pct',
    'move-volume',
    vmid,
    from,
    '--target-vmid',
    vmid,
    '--target-volume',
    to,
  ];
  const moves =
    kind === 'lxc'
      ? disks.flatMap(({ key, volume }) =>
          // A root disk cannot be reassigned, so it is copied.
          key === 'rootfs'
            ? [['pct', 'move-volume', vmid, key, storageOfVolume(volume)]]
            : [moveMount(key, 'mp255'), moveMount('mp255', key)],
        )
      : [
          ['qm', 'create', helperVmid],
          ...disks.flatMap(({ key }) => [
            ['qm', 'disk', 'move', vmid, key, '--target-vmid', helperVmid],
            ['qm', 'disk', 'move', helperVmid, key, '--target-vmid', vmid],
          ]),
          ...(bootOrder === undefined ? [] : [set('--boot', bootOrder)]),
          ['qm', 'destroy', helperVmid],
        ];
  const calls = [
    // Protection would refuse a disk after it was renamed, and may have been turned on since the last read.
    set('--protection', '0'),
    ...(attach.length === 0 ? [] : [set(...attach)]),
    ...moves,
    ...(isProtected ? [set('--protection', '1')] : []),
  ];
  return [
    `${tool} status ${vmid} | grep stopped`,
    ...calls.map((words) => words.map(shellWord).join(' ')),
  ].join(' && ');
}
