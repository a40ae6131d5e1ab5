import { noEffects } from '../effects.ts';
import { backupJobMessages as messages } from './backupJobMessages.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';

/** Protects the backups that other guests have under a guest's VMID, or one named backup, so that no retention removes them. */
export const protectBackups = declareGuestOperation({
  title: 'Protect Backups',
  commandTitle: 'Protect Backups of Earlier Guests',
  progressTitle: messages.protectProgress(),
  icon: 'shield',
  command: 'proxbox.guest.protectBackups',
  menu: null,
  privileges: ['VM.Backup'],
  options: {
    storage: { type: 'text', description: messages.protectStorageOption() },
    backup: { type: 'text', description: messages.protectBackupOption(), isOptional: true },
  },
  supportsTemplates: true,
  ignoredLocks: 'any',
  confirmsWithNotes: true,
  successMessage: ({ storage, backup }) =>
    backup === undefined ? messages.protected({ storage }) : messages.backupProtected({ backup }),
  noOpMessage: ({ storage, backup }) =>
    backup === undefined ? messages.nothingToProtect({ storage }) : messages.backupProtected({ backup }),
  effects: noEffects,
  call: {
    method: 'PUT',
    path: '{node}/storage/{storage}/content/{volume}',
    parameters: ['protected'],
    buildParams: () => ({ protected: 1 }),
    taskTypes: [],
  },
});
