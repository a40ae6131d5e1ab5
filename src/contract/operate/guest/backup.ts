import { backupJobMessages } from './backupJobMessages.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** Backs up a guest with vzdump. */
export const backup = declareGuestOperation({
  title: 'Back Up Now',
  commandTitle: 'Back Up Guest',
  progressTitle: guestOperationMessages.backupProgress(),
  icon: 'archive',
  command: 'proxbox.guest.backup',
  privileges: ['VM.Backup'],
  menu: 'daily@7',
  options: {
    storage: {
      type: 'text',
      description: guestOperationMessages.backupStorageOption(),
      hasServerChoices: true,
      autoSelectsOnlyChoice: true,
    },
    mode: {
      type: 'enum',
      values: ['snapshot', 'suspend', 'stop'],
      description: guestOperationMessages.backupModeOption(),
      isOptional: true,
    },
    at_limit: {
      type: 'enum',
      values: ['refuse', 'exceed'],
      description: guestOperationMessages.backupLimitOption(),
      isOptional: true,
    },
    job: { type: 'text', description: backupJobMessages.settingsOption(), isOptional: true },
    protected: {
      type: 'flag',
      description: guestOperationMessages.backupProtectedOption(),
      isOptional: true,
    },
  },
  supportsTemplates: true,
  successMessage: ({ storage }) => guestOperationMessages.backedUp({ storage }),
  effects: ({ mode }) => {
    if (mode === 'stop') return [{ kind: 'restartGuest' }];
    return mode === 'suspend' ? [{ kind: 'interruptGuest' }] : [];
  },
  warnsWithNotes: true,
  call: {
    path: '{node}/vzdump',
    parameters: [
      'vmid',
      'storage',
      'mode',
      'remove',
      'protected',
      'compress',
      'prune-backups',
      'notes-template',
    ],
    // Without `remove=0`, Proxmox prunes the guest's older backups according to the storage's retention settings.
    buildParams: ({ storage, mode = 'snapshot', protected: isProtected }, { vmid }) => ({
      vmid,
      storage,
      mode,
      remove: 0,
      ...(isProtected === true ? { protected: 1 } : {}),
    }),
    taskTypes: ['vzdump'],
  },
  isCancellable: true,
  lock: 'backup',
});

/** Returns the options of a backup that replaces a run of a job. Unlike the job, it never prunes. */
export function jobRunOptions(job: { id: string; storage: string | null; mode?: string | null | undefined }) {
  const { id, storage, mode } = job;
  return { job: id, at_limit: 'exceed', ...(storage !== null && { storage }), ...(mode != null && { mode }) };
}
