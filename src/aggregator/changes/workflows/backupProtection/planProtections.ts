import { minuteMs } from '../../../../base/units.ts';
import { type BackupProtection, isSameSeries } from '../../../collect/backups/backupProtections.ts';
import type { NewestBackup } from '../../../collect/backups/ownership.ts';

/** Decides which backups Proxbox protects without a click, and which of its protections it removes. */

/** How long a failed change waits for its next attempt. */
export const retryMs = 10 * minuteMs;

/** A protection to set, or with a `successor`, one to remove. */
export interface ProtectionChange {
  readonly backup: Omit<NewestBackup, 'isProtected'>;
  readonly isFirst: boolean;
  readonly successor?: string;
}

export interface ProtectionInputs {
  /** The own guests come first. */
  readonly newest: readonly NewestBackup[];
  /** None is being changed. */
  readonly protections: readonly BackupProtection[];
  /** Whether a backup is protected now; `undefined` if it is gone. */
  readonly isProtected: (volume: string) => boolean | undefined;
  /** Whether a person has asked for the protection of these backups too, which makes it theirs. */
  readonly isTakenOver: (protection: BackupProtection) => boolean;
  readonly nowMs: number;
}

/** Returns the protections as they are now, and the next change for each guest that needs one. */
export function planProtections(inputs: ProtectionInputs): {
  protections: BackupProtection[];
  changes: ProtectionChange[];
} {
  const { newest, isProtected, isTakenOver, nowMs } = inputs;
  const protections = inputs.protections.flatMap((row): BackupProtection | [] => {
    const current = newest.find((backup) => isSameSeries(backup, row));
    if (current === undefined) return row.state === 'failed' ? [] : row;
    if (row.state === 'declined') return row;
    if (row.state === 'failed') return isProtected(current.volume) === false ? row : [];
    if (isProtected(row.volume) === false) return { ...row, state: 'declined' };
    return isProtected(row.volume) === undefined || isTakenOver(row) ? [] : row;
  });
  const changes = newest.flatMap((backup): ProtectionChange | [] => {
    const rows = protections.filter((row) => isSameSeries(row, backup));
    const isWaiting = (row: BackupProtection): boolean =>
      row.error !== undefined && nowMs - row.atMs < retryMs;
    if (rows.some((row) => row.state === 'declined' || isWaiting(row))) return [];
    const held = rows.filter(({ state }) => state === 'held');
    if (isProtected(backup.volume) === false) return { backup, isFirst: held.length === 0 };
    // The newest usable backup is an older one again if a later one is found to be damaged.
    const outdated = held.find(({ volume }) => volume !== backup.volume);
    return outdated === undefined || isProtected(backup.volume) === undefined
      ? []
      : { backup: outdated, isFirst: false, successor: backup.volume };
  });
  return { protections, changes };
}
