import { defineMessages } from '../base/messageCatalog.ts';

/** The texts of the browser console's own frame and dialogs. */
export const webMessages = defineMessages('web', {
  product: 'Proxbox',
  signInTitle: 'Sign in to Proxbox',
  signInWith: 'Sign In with {provider}',
  signInWithKey: 'Sign In with Key',
  apiKey: 'API key',
  keyHint: 'An administrator creates a key with "proxbox-aggregator keys create".',
  keyRejected: 'The key was not accepted. Check it, or ask an administrator for a new one.',
  cookieRejected: 'The browser did not keep the session. Allow cookies for this site, and try again.',
  httpsRequired:
    'Signing in requires HTTPS. Ask an administrator to enable TLS on the aggregator or on its proxy.',
  serverFailed: 'The aggregator could not be reached: {reason}. Check your connection, and try again.',
  retry: 'Try Again',
  signOut: 'Sign Out',
  signedInAs: 'Signed in as {user}',
  signOutFailed: 'You are still signed in, because the request failed: {reason}. Try again.',

  search: 'Search',
  commands: 'Commands',
  actions: 'Actions for {subject}',
  account: 'Account',
  theme: 'Theme',
  systemTheme: 'System',
  lightTheme: 'Light',
  darkTheme: 'Dark',
  log: 'Log',
  catchingUp: 'Reconnecting. This page shows data from {time}, which may be out of date.',
  pageNotFound: 'This address does not lead to a page. A draft exists only in the tab that created it.',
  editorOnly: 'This command is available only in the Proxbox extension for VS Code.',
  loadFailed:
    'A part of the console could not be loaded. The aggregator may have been updated, so reload the page.',

  ok: 'OK',
  cancel: 'Cancel',
  close: 'Close',
  confirm: 'Confirm',
  copy: 'Copy',
  select: 'Select',
  filter: 'Filter',
  noMatches: 'No matches.',
  moreMatches: '{count} more. Type to narrow the list.',
  notifications: 'Notifications',
  consoles: 'Consoles',
  toggleConsoles: 'Hide or show the consoles',
  closeConsole: 'Close {title}',
});
