/** Configuration keys that are changed only while their guest is off (contract, dispatcher behaviour: offline keys): its disks. */
const offline = {
  qemu: /^(scsi|virtio|ide|sata|efidisk|tpmstate)/,
  lxc: /^(mp|rootfs)/,
} as const;

/** Disks that a running guest takes as new ones. */
const plugged = { qemu: /^(?:scsi|virtio)\d+$/, lxc: /^mp\d+$/ } as const;

/**
 * Whether changing this key of a running guest would need it stopped.
 *
 * @param config what the guest has
 */
export function needsGuestOff(
  kind: 'qemu' | 'lxc',
  key: string,
  config: Readonly<Record<string, string>>,
): boolean {
  if (!offline[kind].test(key)) return false;
  return config[key] !== undefined || !plugged[kind].test(key) || (kind === 'qemu' && !plugs('disk', config));
}

/**
 * Whether a running guest takes this key only at its next start; Proxmox keeps it as a pending change until then. A container
 * takes cores and memory at once, in its control group.
 */
export function waitsForStart(
  kind: 'qemu' | 'lxc',
  key: string,
  config: Readonly<Record<string, string>>,
): boolean {
  return kind === 'qemu' && (key === 'cores' || (key === 'memory' && !plugs('memory', config)));
}

/** `hotplug` lists what a running virtual machine takes; without it, and as `1`, disks are among them and memory is not. */
function plugs(what: 'disk' | 'memory', { hotplug = '1' }: Readonly<Record<string, string>>): boolean {
  return hotplug === '1' ? what === 'disk' : hotplug.split(/[,; ]+/).includes(what);
}
