import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';
import { toFleetError } from '../toFleetError.ts';

/** QEMU is often too busy to respond for a moment, as when a backup or a snapshot starts. */
const minHangMs = 90_000;
/** A VM that has never read from a disk stays a suspect, although it responds. */
const intervalsMs = { silent: 30_000, responsive: 10 * 60_000 };

interface Suspect {
  /** On the monotonic clock. */
  dueAtMs: number;
  silentSinceMs: number | null;
  error: string | null;
}

/**
 * Finds VMs whose QEMU process does not respond. Proxmox lists them as running, but without the values that it gets
 * from QEMU: the disk counters in the resource list, and the version in the VM's status.
 */
export class HangCheck implements BackgroundCheck {
  hung = new Set<number>();
  readonly #options: CheckOptions;
  #suspects = new Map<number, Suspect>();
  #isReading = false;

  constructor(options: CheckOptions) {
    this.#options = options;
  }

  update({ records, guestRows, onlineNodes }: CheckInput): Promise<void> | void {
    const nowMs = this.#options.clock.monotonicMs();
    const isStopped = (vmid: number): boolean => {
      const guest = records.guests.find((other) => other.vmid === vmid);
      return guest === undefined ? !unlistedVmids(records.clusters[0]).has(vmid) : guest.status === 'stopped';
    };
    for (const vmid of this.hung) if (isStopped(vmid)) this.hung.delete(vmid);
    const rows = guestRows.filter(
      ({ vmid, node, type, status, hasNoReads }) =>
        (this.hung.has(vmid) || (hasNoReads && type === 'qemu' && status === 'running')) &&
        onlineNodes.includes(node ?? ''),
    );
    const suspects = rows.map((row) => ({
      row,
      suspect: this.#suspects.get(row.vmid) ?? {
        dueAtMs: nowMs + intervalsMs.silent,
        silentSinceMs: null,
        error: null,
      },
    }));
    this.#suspects = new Map(suspects.map(({ row, suspect }) => [row.vmid, suspect]));
    // A hung VM blocks one of the node's three API workers for seconds, so only one VM is read at a time.
    const [next] = suspects.sort((a, b) => a.suspect.dueAtMs - b.suspect.dueAtMs);
    if (next === undefined || next.suspect.dueAtMs > nowMs || this.#isReading) return;
    next.suspect.dueAtMs = nowMs + intervalsMs.silent;
    // The process that backs up a stopped VM runs no guest.
    if (!isStopped(next.row.vmid)) return this.#read(next.row, next.suspect);
  }

  gaps(): CheckGap[] {
    return [...this.#suspects].flatMap(([vmid, { error }]) => readGaps('qemu', error, { vmid }));
  }

  async #read({ vmid, node }: PveGuestRow, suspect: Suspect): Promise<void> {
    const { get, clock, changed } = this.#options;
    this.#isReading = true;
    try {
      const status = await pveApi.guestStatus.read(get, { node: node ?? '', kind: 'qemu', vmid });
      const nowMs = clock.monotonicMs();
      suspect.error = null;
      // The resource list does not show that a VM has stopped while its node sends no statistics.
      if (status['running-qemu'] !== null || status.status === 'stopped') {
        suspect.silentSinceMs = null;
        suspect.dueAtMs = nowMs + intervalsMs.responsive;
        this.hung.delete(vmid);
      } else if (status.status === 'running') {
        suspect.silentSinceMs ??= nowMs;
        if (nowMs - suspect.silentSinceMs >= minHangMs) this.hung.add(vmid);
      }
    } catch (error) {
      suspect.error = toFleetError(error, clock.now(), null).message;
    }
    this.#isReading = false;
    changed();
  }
}
