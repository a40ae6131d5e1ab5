/**
 * Configuration keys that only a stopped guest takes at once (contract, dispatcher behaviour: offline keys). A running container
 * takes cores, memory and swap: Proxmox changes its control group.
 */
const offline = {
  qemu: /^(cores|memory)$|^(scsi|virtio|ide|sata|efidisk|tpmstate)/,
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
  return config[key] !== undefined || !plugged[kind].test(key) || (kind === 'qemu' && !plugsDisks(config));
}

/** `hotplug` lists what a running virtual machine takes; without it, and as `1`, disks are among them. */
function plugsDisks({ hotplug = '1' }: Readonly<Record<string, string>>): boolean {
  return hotplug === '1' || hotplug.split(/[,; ]+/).includes('disk');
}
