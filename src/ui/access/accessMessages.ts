import { defineMessages } from '../../base/messageCatalog.ts';

/** The Access page and its actions. */
export const accessMessages = defineMessages('access', {
  title: 'Access',
  selectServer: 'Select an aggregator to manage its access',
  notLoaded: 'Keys and sessions could not be loaded.',
  stale: 'These lists may be out of date.',
  connectionDisabled: 'The connection was disabled or removed.',
  summary: '{sessions} {sessions:session|sessions}, {keys} {keys:key|keys}',
  filter: 'Filter by name or role',
  noMatches: 'No matches',

  people: 'People',
  sessions: 'Sessions',
  keys: 'API keys',
  noSessions: 'No active sessions',
  noKeys: 'No active keys',
  userColumn: 'User',
  rolesColumn: 'Roles',
  linksColumn: 'Links',
  clientColumn: 'Client',
  keyColumn: 'Key',
  issuerColumn: 'Issued by',
  signedInColumn: 'Signed in',
  lastUsedColumn: 'Last used',
  expiresColumn: 'Expires',
  actionsColumn: 'Actions',
  limitedRoles: '{roles} in {clusters}',
  noRole: 'No role',
  noLinks: 'None',
  never: 'Never',
  current: 'You',
  browser: 'Browser',
  browserWithKey: 'Browser ({id})',
  editor: 'Editor',
  configured: 'Configuration file',
  keyLink: 'Keys of {name}',
  netboxLink: 'NetBox user {name}',

  revoke: 'Revoke…',
  revokeButton: 'Revoke',
  revokeKeyQuestion: 'Revoke key {id} of {user}?',
  revokeKeyDetail:
    'Its sessions, streams and consoles will end, and its runs will stop before their next step. This cannot be undone.',
  revokeSessionQuestion: 'Revoke this session of {user}?',
  revokeSessionDetail:
    'Its streams and consoles will end. Its runs will continue, and the user can sign in again.',
  revokePersonQuestion: 'Revoke all access of {user}?',
  revokePersonDetail:
    'All sessions will end, and runs will stop before their next step. To prevent another sign-in, also disable the account at the identity provider.',
  keysWillBeRevoked: 'These keys will be revoked permanently: {keys}.',
  keysWillRemain: 'This person may also know these keys, which will stay valid: {keys}.',
  approvalsWillBeWithdrawn: 'These requests will need a new approval: {ids}.',
  revokesOwn: 'You are using it now and will lose access.',
  keysRemain:
    '{user} may know keys that are still valid: {keys}. Rotate or revoke them, or replace them in the configuration file.',
  requestsRemain: 'Review these open requests, which involve {user}: {ids}.',
  keyOfUser: '{id} ({user})',
  unownedKeys:
    '{count} {count:key can approve requests but belongs|keys can approve requests but belong} to no person.',
  unownedKeysDetail:
    'The holder of such a key can approve a request that they made while signed in: {keys}. Link each key to its holder, revoke it, or limit approvals to signed-in people in the configuration file.',

  link: 'Link…',
  linkButton: 'Link',
  linkTitle: 'Link to {user}',
  selectLink: 'Select what belongs to this person',
  netboxUser: 'NetBox User…',
  netboxUserPrompt: "Enter this person's user name in NetBox.",
  invalidName: 'Enter a name of at most 150 characters, without parentheses.',
  linkQuestion: 'Link {name} to {user}?',
  linkDetail:
    'The two-person rule will count both as one person. No permissions change. A link can be removed only on the server, with "proxbox-aggregator people unlink".',
});
