import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../../pve/guestIdentity.ts';
import type { BackupListing } from '../../../collect/backups/backupListing.ts';
import type { CheckResult } from '../../checks/findings/checkResult.ts';
import { inspectBackup } from '../../checks/restore/inspectBackup.ts';
import type { GuestSeries } from '../../facts/backupOwners/splitBackups.ts';
import { maxReadsPerVmid, splitBackups } from '../../facts/backupOwners/splitBackups.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';

/** The backups on one storage of the target. */
export type TargetListing = BackupListing & { readonly isShared: boolean };

/** Reads each backup of the target at most once, so it must not outlive one plan. */
export class TargetBackups {
  readonly #probe: ClusterProbe;
  readonly #maxReads: number;
  readonly #results = new Map<string, Promise<InspectedBackup | CheckResult>>();

  constructor(probe: ClusterProbe, vmidCount: number) {
    this.#probe = probe;
    this.#maxReads = maxReadsPerVmid(vmidCount);
  }

  /** See {@link inspectBackup}. */
  inspect(listing: TargetListing, { volume }: ListedBackup): Promise<InspectedBackup | CheckResult> {
    const key = `${listing.node} ${volume}`;
    const result =
      this.#results.get(key) ?? inspectBackup(this.#probe.api, this.#probe, listing.node, volume, listing);
    this.#results.set(key, result);
    return result;
  }

  /** Divides the backups of one VMID and type among their guests. Rejects with `HttpFailure`. */
  split(
    listing: TargetListing,
    rows: readonly ListedBackup[],
    depth: 'newest' | 'samples' | 'thorough',
  ): Promise<GuestSeries[]> {
    return splitBackups(rows, {
      maxReads: depth === 'newest' ? 1 : this.#maxReads,
      isThorough: depth === 'thorough',
      identityIn: async (row) => {
        const result = await this.inspect(listing, row);
        return 'code' in result ? null : toGuestIdentity(parseGuestConfig(result.config.values));
      },
    });
  }
}

/** Orders backups by their time, newest first. */
export function byNewest(a: ListedBackup, b: ListedBackup): number {
  return (b.taken_at ?? 0) - (a.taken_at ?? 0);
}
