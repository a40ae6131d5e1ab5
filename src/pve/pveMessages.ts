import { defineMessages } from '../base/messageCatalog.ts';

/** Causes of failed Proxmox API calls, as lowercase clauses. */
export const pveMessages = defineMessages('pve', {
  secondFactorRequired: 'the account requires two-factor authentication, so use an API token instead',
  ticketMissing: 'the login response contains no ticket',
  damagedArchive: 'the backup archive is damaged ({reason})',
  malformedResponse: 'the response from {path} has an unexpected format',
  dataMissing: 'the response has no data field',
  terminalLoginRejected: 'the terminal rejected the login',
  consoleResponseInvalid: 'the console response has an unexpected format',
  consoleTicketRejected: 'the console ticket was rejected',
  consoleClosedEarly: 'the console connection closed before it was established',
  unreadableRuleConflict: 'conflict details could not be parsed',
  uploadEnded: 'The server responded before the file was complete.',
});
