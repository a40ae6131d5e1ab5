import { defineMessages } from '../../base/messageCatalog.ts';

/** Buttons and messages that the hosts and several flows share. */
export const hostMessages = defineMessages('host', {
  open: 'Open',
  openGuest: 'Open Guest',
  openHaStatus: 'Open HA Status',
  openLog: 'Open Log',
  openSettings: 'Open Settings',
  openTaskLog: 'Open Task Log',
  timedNotification: '{time} · {text}',
  continuesAfterEnabling: 'The action will continue once you have enabled write access.',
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
  badgeUnknown: 'Not checked',
  secretsChangedElsewhere:
    'Keys were saved in another browser tab after this tab was loaded. To avoid overwriting them, nothing was saved. Reload this tab and try again.',
  secretFormatUnknown: 'The stored secret is in a format that this version does not support.',
  channelsLost:
    "Notifications are no longer sent to {names}, because VS Code has lost its stored secrets. Check your system's keyring, and set up the channels again.",
  backupServersLost:
    "Proxbox no longer monitors {names}, because VS Code has lost its stored secrets. Check your system's keyring, and add the backup servers again.",
  storeLost:
    'The stored data of {name} is missing from {folder}, so Proxbox cannot notice lost guests, and refuses changes. Restore that folder, or start anew without the saved guests, silences and history.',
  startAnew: 'Start Anew',
  setUpAgain: 'Set Up Again…',
  forgetLost: 'Do Not Show Again',
  keyNotStored:
    "No API key is stored for this connection. If VS Code loses it at every exit, check your system's keyring.",
  tokenNotStored:
    "No API token is stored for {clusters}. If VS Code loses it at every exit, check your system's keyring.",
  caFileUnreadable: 'The CA file {file} could not be read.',
  connectionClosed: 'The connection is closed.',
  turnOff: 'Settings…',
});
