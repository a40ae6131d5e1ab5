/** What holds a guest, by the word that Proxmox writes into its configuration. */
const reasons: Readonly<Record<string, string>> = {
  backup: 'A backup holds it. One that was killed leaves the lock behind.',
  clone: 'It is being cloned, or that was interrupted.',
  create: 'It is being created, or that was interrupted.',
  migrate: 'It is being moved to another node, or that was interrupted.',
  rollback:
    'It is being rolled back to a snapshot, or that was interrupted halfway: its disks may be a mixture.',
  snapshot: 'A snapshot is being taken.',
  'snapshot-delete': 'A snapshot is being deleted.',
  suspending: 'It is being suspended to disk.',
  suspended: 'It is suspended to disk. Start it instead: it resumes where it was.',
  disk: 'One of its disks is being worked on.',
  mounted: 'Its disks are mounted on the node.',
  fstrim: 'Its disks are being trimmed.',
  destroyed: 'It was being destroyed: its disks may be gone.',
};

/** Why a guest is locked, in a sentence. */
export function lockReason(lock: string): string {
  return reasons[lock] ?? 'A job of Proxmox holds it.';
}
