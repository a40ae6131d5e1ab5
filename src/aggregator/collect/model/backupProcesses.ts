import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { ClusterParts } from './clusterParts.ts';

/** The cluster's list has the current lock, but the status of the node's last report, which a busy node sends late. */
const statusLagMs = 60_000;

/**
 * Keeps a stopped VM stopped during its backup, for which Proxmox starts a QEMU process that never runs the guest.
 * Proxmox lists that process as `prelaunch`, or as `running` whenever it does not respond. A user can start the guest
 * in it, which shows as disk or network I/O.
 */
export class BackupProcesses {
  /** When each process was last seen with its lock, or else first seen. */
  #seenAtMs: ReadonlyMap<number, number> = new Map();

  /** Returns the lists with the status `stopped` for these VMs. */
  apply(parts: ClusterParts, previous: readonly Guest[]): ClusterParts {
    const { readAtMs } = parts.sections.resources;
    if (parts.guests === null || readAtMs === null) return parts;
    const seenAtMs = new Map<number, number>();
    for (const row of parts.guests) {
      if (!isGuestIdle(row)) continue;
      const beforeMs = this.#seenAtMs.get(row.vmid);
      if (beforeMs === undefined && !isNewBackupProcess(row, previous)) continue;
      const atMs = row.lock === 'backup' ? readAtMs : (beforeMs ?? readAtMs);
      if (Math.abs(readAtMs - atMs) < statusLagMs) seenAtMs.set(row.vmid, atMs);
    }
    this.#seenAtMs = seenAtMs;
    if (seenAtMs.size === 0) return parts;
    return {
      ...parts,
      guests: parts.guests.map((row) => (seenAtMs.has(row.vmid) ? { ...row, status: 'stopped' } : row)),
    };
  }
}

function isGuestIdle({ type, status, hasNoIo }: PveGuestRow): boolean {
  return status === 'running' ? hasNoIo && type === 'qemu' : status === 'prelaunch';
}

function isNewBackupProcess({ vmid, status, lock }: PveGuestRow, previous: readonly Guest[]): boolean {
  if (status === 'running' && lock !== 'backup') return false;
  const statusBefore = previous.find((guest) => guest.vmid === vmid)?.status;
  if (status === 'running') return statusBefore !== 'running';
  // The lock of a short backup can come and go between two polls.
  return lock === 'backup' || statusBefore === 'stopped';
}
