/** The Proxmox tag of a guest that a test restore created. */
export const testCopyTag = 'proxbox-test-restore';

interface GuestMarks {
  readonly tags?: readonly string[];
  readonly isCopyInUse?: boolean | undefined;
  readonly isReplaced?: boolean | undefined;
  readonly intended?: readonly string[] | undefined;
  readonly lock?: string | null;
  readonly template?: boolean;
}

/** Whether a guest is the unused copy of a test restore. It raises no alarms, needs no backup, and stays out of NetBox. */
export function isTestCopy({ tags, isCopyInUse }: GuestMarks): boolean {
  return tags?.includes(testCopyTag) === true && isCopyInUse !== true;
}

/** Whether a guest is a copy or may become one. Proxmox sets the tag at the end of a restore, which holds the lock `create`. */
export function mayBeTestCopy(guest: GuestMarks): boolean {
  return isTestCopy(guest) || guest.lock === 'create';
}

/** Whether a guest without a backup is a problem. */
export function needsBackup(guest: GuestMarks): boolean {
  return (
    guest.template !== true &&
    guest.isReplaced !== true &&
    !isExemptFromBackups(guest) &&
    !mayBeTestCopy(guest)
  );
}

/** Whether a user has marked a guest as needing no backup. */
export function isExemptFromBackups({ intended }: Pick<GuestMarks, 'intended'>): boolean {
  return intended?.includes('noBackup') === true;
}
