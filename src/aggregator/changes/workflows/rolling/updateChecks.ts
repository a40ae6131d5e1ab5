import { formatBytes } from '../../../../base/format.ts';
import type { Message } from '../../../../base/messageCatalog.ts';
import { dayMs, mib } from '../../../../base/units.ts';
import type { NodeUpdates } from '../../../../contract/model/updateStatus.ts';
import type { RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import { gateMessages, previewMessages } from './rollingMessages.ts';

/** Judges whether a node needs an update, and whether it can take one. */

/** A kernel needs room for its download, its modules and its initramfs. A boot must be able to write `/etc/pve`. */
const requiredFreeBytes = { kernel: 2048 * mib, packages: 512 * mib, boot: 256 * mib } as const;

/** Proxmox refreshes the package lists every night. */
const maxRefreshAgeDays = 3;

/** Returns why the system disk is too full for a step, or `null` if it is not known to be. */
export function explainFullDisk(
  { node, pending, systemDiskFreeBytes: free }: NodeUpdates,
  step: 'update' | 'reboot',
): Message | null {
  const hasKernel = pending.some(({ name }) => /^(?:proxmox|pve)-kernel-\d/.test(name));
  const required = requiredFreeBytes[step === 'reboot' ? 'boot' : hasKernel ? 'kernel' : 'packages'];
  return free === null || free >= required
    ? null
    : gateMessages.systemDiskFull.message({ node, free: formatBytes(free), required: formatBytes(required) });
}

/**
 * Returns why a node's package lists may hide updates, or `null`. It never blocks a run, because Proxmox does not record
 * a refresh from a shell.
 */
export function explainStaleLists(
  { node, hasRefreshFailed, refreshedAtMs }: NodeUpdates,
  nowMs: number,
): RankedMessage | null {
  if (hasRefreshFailed === true) return previewMessages.refreshFailed.ranked({ node });
  if (refreshedAtMs === null) return previewMessages.refreshUnknown.ranked({ node });
  const days = Math.floor((nowMs - refreshedAtMs) / dayMs);
  return days < maxRefreshAgeDays ? null : previewMessages.refreshOld.ranked({ node, days });
}

/** Returns whether a reboot is known not to activate a newer kernel. */
export function runsIntendedKernel({ reboot }: NodeUpdates): boolean {
  return reboot === 'notNeeded' || reboot === 'pinned';
}

/** Returns whether current package lists prove that a node needs neither packages nor a new kernel. */
export function isUpToDate(updates: NodeUpdates, nowMs: number): boolean {
  const { pendingScope, pending, incompletePackages } = updates;
  return (
    pendingScope === 'all' &&
    pending.length + incompletePackages.length === 0 &&
    runsIntendedKernel(updates) &&
    explainStaleLists(updates, nowMs) === null
  );
}
