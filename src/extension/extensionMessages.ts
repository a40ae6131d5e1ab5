import { defineMessages } from '../base/messageCatalog.ts';

/** Buttons and messages that several parts of the extension share. */
export const extensionMessages = defineMessages('extension', {
  open: 'Open',
  openGuest: 'Open Guest',
  openHaStatus: 'Open HA Status',
  openLog: 'Open Log',
  openSettings: 'Open Settings',
  openTaskLog: 'Open Task Log',
  settings: 'Settings',
  turnOnWrites: 'Enable Write Access…',
  current: 'Current',
  unexpectedError: 'An unexpected error occurred.',
  connectionDisabled: 'The connection {name} is disabled. Enable it first.',
  guestConnectionDisabled: 'The connection for this guest is disabled. Enable it first.',
  requestConnectionDisabled: 'The connection for this request is disabled. Enable it first.',
  maxLength: 'Enter at most {max} characters.',
  progressCount: '{done} of {total}',
  typedConfirmationMismatch: '{mismatchMessage} Type {expected} to confirm.',
  pageUnavailable: 'Cannot open a page for "{key}".',
  statusBarName: 'Proxbox Quorum',
  badgeCritical: 'Critical',
  badgeWarning: 'Warning',
  badgeStale: 'Stale data',
  badgeUnknown: 'Unknown',
  secretsChangedElsewhere:
    'Another browser tab has stored keys since this tab was loaded. Nothing was saved, because those keys would be lost. Reload this tab and try again.',
  secretFormatUnknown: 'The stored secret has a format that this version does not support.',
  keyNotStored: 'No API key is stored for this connection.',
  tokenNotStored: 'No API token is stored for {clusters}.',
  caFileUnreadable: 'The CA file {file} could not be read.',
  connectionClosed: 'The connection is closed.',
});
