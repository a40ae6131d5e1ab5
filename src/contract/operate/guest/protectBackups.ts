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
    successor: { type: 'text', description: messages.protectSuccessorOption(), isOptional: true },
  },
  supportsTemplates: true,
  ignoredLocks: 'any',
  confirmsWithNotes: true,
  successMessage: (options) => describeOne(options) ?? messages.protected(options),
  noOpMessage: (options) => describeOne(options) ?? messages.nothingToProtect(options),
  effects: noEffects,
  call: {
    method: 'PUT',
    path: '{node}/storage/{storage}/content/{volume}',
    parameters: ['protected'],
    buildParams: ({ successor }) => ({ protected: successor === undefined ? 1 : 0 }),
    taskTypes: [],
  },
});

function describeOne({ backup, successor }: { backup?: string | undefined; successor?: string | undefined }) {
  if (backup === undefined) return null;
  return successor === undefined
    ? messages.backupProtected({ backup })
    : messages.protectionMoved({ backup, successor });
}
