import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the HA configuration document and of the severities of findings. */
export const haDocumentMessages = defineMessages('haDocument', {
  header: 'HA configuration of {cluster} (read-only). Make changes in Proxmox.',
  groups: 'Groups',
  rules: 'Rules',
  resources: 'Resources',
  staleSection: '{section}: {reason} The last known entries are shown.',
  emptySection: '{section}: none',
  unmanagedGuests: 'Running guests that are not managed by HA',
  unmanagedGuest: '{guest} on {node}',
  unmanagedGuestWithoutNode: '{guest} (node not checked)',
  notReported: 'not checked',
  invalidPriority: 'invalid',

  severityError: 'Error',
  severityUnknown: 'Not checked',
  severityWarning: 'Warning',
  severityInformation: 'Info',
});
