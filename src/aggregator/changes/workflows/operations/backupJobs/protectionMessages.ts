import { defineFindings, informs } from '../../../../../contract/operate/findingCatalog.ts';

/** Texts of the operation that protects other guests' backups. */
export const protectionMessages = defineFindings('backupProtection', {
  willProtect: informs(
    'Protected',
    '{count} {count:backup|backups} of {guest}',
    '{count} {count:backup|backups} of {guest} on {storage} will be protected.',
  ),
  willProtectOne: informs('Protected', '{backup}', '{backup} will be protected.'),
  notListed:
    '{node} does not list {backup} among the backups of {guest} on {storage}. Check the volume ID, and that the token has VM.Backup, or protect the backup in Proxmox.',
  lastingEffect: informs(
    'Space',
    'Used until the protection is removed',
    'A protected backup keeps its space until you remove the protection in Proxmox.',
  ),
  protectionKept:
    'Proxbox removes only a protection that it has set by itself, once a newer backup is protected. Remove any other in Proxmox.',
  notProtected: 'Proxmox does not list the backup as protected.',
  ownersUnknown:
    'The guests in the backups on {storage} could not be determined. Check the storage, and that the token has VM.Backup, or protect the backups in Proxmox.',
  unfinished:
    'The newest backup is protected, but some older ones are not. If the limit was reached, raise max-protected-backups of {storage}. Then repeat the operation.',
});
