import type { GuestBroadcast, SimGuest } from './model.ts';
import type { Release } from './release.ts';

/** Simulates the guest status and usage metrics that each node shares with the rest of its cluster. */

/** Returns the guest status that its node currently broadcasts to the cluster. */
export function broadcastOf(guest: SimGuest, release: Release, nowMs: number): GuestBroadcast {
  const broadcast = {
    status: guest.status,
    name: guest.name,
    template: guest.template ? (1 as const) : (0 as const),
    maxcpu: guest.cores,
    cpu: guest.cpu,
    maxmem: guest.memoryBytes,
    mem: guest.usedMemoryBytes,
    maxdisk: guest.diskBytes,
    disk: guest.type === 'lxc' && guest.startedAtMs !== null ? usedFilesystemBytes(guest) : 0,
    netin: guest.netInBytes,
    netout: guest.netOutBytes,
    diskread: guest.isHung ? 0 : guest.diskReadBytes,
    diskwrite: guest.isHung ? 0 : guest.diskWriteBytes,
    uptime: guest.startedAtMs === null ? 0 : Math.max(0, Math.floor((nowMs - guest.startedAtMs) / 1000)),
  };
  return release.hasHostMemoryStats ? { ...broadcast, memhost: hostMemory(guest) } : broadcast;
}

/** Returns the memory that a guest uses on its host. */
export function hostMemory(guest: SimGuest): number {
  return guest.startedAtMs === null ? 0 : Math.floor(guest.usedMemoryBytes * 1.04) + 180_000_000;
}

/** Returns the used space of a running guest's root file system. */
export function usedFilesystemBytes({ filesystemRatio, usedDiskBytes, diskBytes }: SimGuest): number {
  return Math.ceil(
    filesystemRatio === undefined ? usedDiskBytes || diskBytes / 4 : diskBytes * filesystemRatio,
  );
}
