import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts that offer to confirm that a guest is the same as before, and those of its prompts. */
export const confirmGuestMessages = defineMessages('confirmGuest', {
  title: 'Confirm Same Guest',
  button: 'Confirm Same Guest…',
  buttonFor: 'Confirm Same Guest ({vmid})…',
  advice: 'If VMID {vmid} has the same guest, confirm that with "proxbox confirm-guest {vmid}".',
  checking: 'Reading the backups of the guest',
  needsApproval: 'This needs an approved request.',
  confirmed: '{guest} was confirmed as the same guest.',
});
