import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors of restores. Each follows the name of the invalid field. */
export const restoreValidationMessages = defineMessages('restoreValidation', {
  invalidBackup: 'must be the volume ID of a backup, such as pbs:backup/vm/100/2026-01-31T02:00:00Z',
  invalidStorage: 'must be the name of a storage',
  backupOnlyForRestore: 'is required for a restore and not allowed for other actions',
  storageOnlyForRestore: 'is allowed only for a restore',
});
