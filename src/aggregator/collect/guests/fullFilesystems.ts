import { normalizeMountPoint } from '../../../contract/model/alarms/suppressionScope.ts';
import type { FullFilesystem } from '../../../contract/model/healthChecks.ts';
import type { UsageLevels } from '../../../contract/model/thresholds.ts';
import { usageLevel } from '../../../contract/model/usageLevel.ts';
import type { GuestFilesystems } from '../../../pve/guestFilesystems.ts';
import { withHysteresis } from '../checks/levelTracker.ts';

/** A full boot partition blocks only kernel updates, and some distributions fill it by design. */
const bootPartitionPattern = /^\/(?:boot(?:\/efi|\/firmware)?|efi)$/i;
/** The guest controls its agent's response, so the number of its alarms is limited. */
const maxPerGuest = 20;

/** The settings that apply to the file systems of one guest. */
export interface FilesystemThresholds {
  readonly guestDisk: UsageLevels;
  readonly ignoredMountPoints: readonly string[];
}

/** The file systems that have reached a threshold. Each stays until its guest reports it as recovered or unmounted. */
export class FullFilesystems {
  readonly byVmid = new Map<number, readonly FullFilesystem[]>();

  /** The usage of each guest's fullest file system in its last report, also below the thresholds. */
  readonly usedRatios = new Map<number, number>();

  get list(): FullFilesystem[] {
    return [...this.byVmid.values()].flat();
  }

  restore(list: readonly FullFilesystem[]): void {
    for (const { vmid } of list)
      this.#set(
        vmid,
        list.filter((entry) => entry.vmid === vmid),
      );
  }

  /** Applies a guest's report. */
  record(
    vmid: number,
    report: GuestFilesystems,
    { guestDisk, ignoredMountPoints }: FilesystemThresholds,
  ): void {
    const before = this.byVmid.get(vmid) ?? [];
    const full = new Map(
      before.filter((entry) => mayBeMounted(entry, report)).map((entry) => [entry.mountPoint, entry]),
    );
    this.usedRatios.delete(vmid);
    for (const { mountPoint, usedRatio } of report.filesystems) {
      if (usedRatio === null || isIgnored(mountPoint, ignoredMountPoints)) continue;
      if (!bootPartitionPattern.test(mountPoint))
        this.usedRatios.set(vmid, Math.max(usedRatio, this.usedRatios.get(vmid) ?? 0));
      const last = full.get(mountPoint);
      const level = usageLevel(usedRatio, withHysteresis(guestDisk, reachedLevel(last)));
      const isCritical = level === 'critical' && !bootPartitionPattern.test(mountPoint);
      // Only the first has the alarm ID without a mount point, so that no other inherits its acknowledgment.
      const isAdditional = last === undefined ? before.length + full.size > 0 : last.isAdditional;
      if (level === null) full.delete(mountPoint);
      else
        full.set(mountPoint, {
          vmid,
          mountPoint,
          usedRatio,
          isCritical,
          ...(isAdditional && { isAdditional }),
        });
    }
    this.#set(vmid, [...full.values()].slice(0, maxPerGuest));
  }

  /** Applies new exemptions without waiting for the guest's next report. */
  dropIgnored(vmid: number, { ignoredMountPoints }: FilesystemThresholds): void {
    this.#set(
      vmid,
      this.byVmid.get(vmid)?.filter(({ mountPoint }) => !isIgnored(mountPoint, ignoredMountPoints)) ?? [],
    );
  }

  #set(vmid: number, entries: readonly FullFilesystem[]): void {
    if (entries.length === 0) this.byVmid.delete(vmid);
    else this.byVmid.set(vmid, entries);
  }
}

function reachedLevel(entry: FullFilesystem | undefined): 'warning' | 'critical' | null {
  if (entry === undefined) return null;
  return entry.isCritical ? 'critical' : 'warning';
}

function mayBeMounted(
  { mountPoint }: FullFilesystem,
  { filesystems, hasRoot, isComplete }: GuestFilesystems,
): boolean {
  if (!isComplete || (!hasRoot && (mountPoint === '/' || filesystems.length === 0))) return true;
  return filesystems.some((other) => other.mountPoint === mountPoint);
}

function isIgnored(mountPoint: string, ignored: readonly string[]): boolean {
  return ignored.some((path) => normalizeMountPoint(path) === normalizeMountPoint(mountPoint));
}
