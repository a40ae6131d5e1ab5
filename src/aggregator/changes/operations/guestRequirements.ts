import { parsePropertyString } from '../../../pve/propertyString.ts';
import type { GuestState } from '../probe/guestState.ts';
import type { GuestSubject } from './guestSubject.ts';

/** The requirements of a guest on its node that Proxmox's migration check does not reliably cover. */
export interface GuestRequirements {
  /** Bridges and SDN vnets. */
  readonly bridges: readonly string[];
  readonly storages: readonly string[];
  /** Bind and device mount points of a container that are not marked as shared. */
  readonly hostMounts: readonly string[];
}

const volumeKey = /^(?:rootfs|(?:mp|ide|sata|scsi|virtio|efidisk|tpmstate|unused)\d+)$/;

/** Derives a guest's needs on a migration target from its configuration. */
export function guestRequirements(
  { kind, status }: Pick<GuestSubject, 'kind' | 'status'>,
  { live, next }: GuestState,
): GuestRequirements {
  // Pending changes take effect on the target, except in a live migration.
  const targetConfig = kind === 'qemu' && status !== 'stopped' ? live : next;
  const bridges = Object.entries(targetConfig).flatMap(([key, value]) =>
    /^net\d+$/.test(key) ? (parsePropertyString(value).pairs.get('bridge') ?? []) : [],
  );
  const volumes = Object.entries(live)
    .filter(([key]) => volumeKey.test(key))
    .map(([key, value]) => {
      const { pairs } = parsePropertyString(value);
      const volume = pairs.get('volume') ?? pairs.get('file') ?? value.split(',')[0] ?? '';
      return { key, volume, isShared: pairs.get('shared') === '1' };
    });
  return {
    bridges: [...new Set(bridges)],
    storages: [...new Set(volumes.flatMap(({ volume }) => /^([\w.-]+):/.exec(volume)?.[1] ?? []))],
    hostMounts: volumes
      .filter(({ volume, isShared }) => kind === 'lxc' && volume.startsWith('/') && !isShared)
      .map(({ key }) => key),
  };
}
