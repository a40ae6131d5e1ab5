/** The values of a guest's `lock` setting. */
export const guestLocks = [
  'backup',
  'clone',
  'create',
  'destroyed',
  'disk',
  'migrate',
  'rollback',
  'snapshot',
  'snapshot-delete',
  'suspended',
  'suspending',
] as const;
