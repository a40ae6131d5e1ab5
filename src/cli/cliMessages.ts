import { defineMessages } from '../base/messageCatalog.ts';

/** Output and errors of the aggregator's command line. */
export const cliMessages = defineMessages('cli', {
  outputFailed:
    'The output could not be written ({code}). Check the free space and the permissions of its file.',
  tryHelp: 'Run with --help for usage.',
  unexpectedArgument: "Unexpected argument '{argument}'.",
  valueMissing: '{option} requires a value. If the value starts with a dash, use {option}=VALUE.',
  configRequired: '--config FILE is required.',
  configUnreadable:
    'Cannot read the configuration file {file} ({code}). Check the path and its permissions, or create the file with init.',
  secretUnreadable:
    'Cannot read the token or key file ({code}). Pass the path of a file, not the secret itself.',
  invalidPort: '--port must be a number from 0 to 65535.',
  invalidLogLevel: '--log-level must be one of {levels}.',
  embeddedConflict: '--embedded cannot be combined with --config, --port or --host.',
  inputNotJson: 'The first line of standard input is not valid JSON.',
  inputInvalid:
    'The first line of standard input must be an object with "config" and "apiKey" (at least 32 characters), and optionally "actor", "permissions" and "proxy".',
  inputTooLong: 'The first line of standard input is too long.',
  inputClosed: 'Standard input closed before the first line was complete.',
  inputUnreadable: 'Cannot read standard input.',
  cannotListen:
    'Cannot listen on {host} port {port} ({code}). Choose another address with listen in the configuration, or with --port or --host.',
  cannotCreate:
    'Cannot create {file} ({code}). Check that its directory exists and that this user can write to it.',
  unknownErrorCode: 'unknown error',
  unexpectedError: 'An unexpected error occurred: {cause}',

  storeRequired:
    'This command requires a store, but the configuration has none. Add store.sqlite or store.postgres.',
  actionRequired: 'Specify an action: {actions}.',
  unknownAction: "Unknown action '{action}'. Use one of {actions}.",
  idRequired: '--id ID is required. Run "keys list" to see the IDs.',
  actorRequired:
    '--actor requires a valid name. Use at most 80 ASCII letters, digits, spaces and the characters . _ - @ +',
  labelTooLong: '--label must be at most 80 characters long.',
  invalidPermissions:
    'Pass --roles, or --permissions with a comma-separated list without duplicates. Valid permissions: {permissions}.',
  invalidRoles: '--roles must be a comma-separated list. Valid roles: {roles}.',
  invalidClusters: '--clusters must be a comma-separated list of cluster names.',
  clustersOnlyOnCreate:
    '--clusters works only with "keys create". The first key has access to all clusters, and a key\'s cluster access cannot be changed later.',
  keyClusters: 'limited to {clusters}',
  invalidExpiry: '--expires-in-days must be a number from 1 to 3650.',
  noKeys: 'There are no keys yet. Run "keys bootstrap" to create the first one.',
  noSuspendedKeys: 'No key is suspended.',
  allOnlyOnConfirm: '--all works only with "confirm", and not together with --id. Remove one of them.',
  keyCreated: 'created {date} by {actor}',
  keyExpires: 'expires {date}',
  keyLastUsed: 'last used {date}',

  sweepWithDryRun: '--sweep cannot be combined with --dry-run.',
  deleteRequiresSweep: '--delete requires --sweep CODE. Run with --dry-run to get the code.',
  invalidAdopt: '--adopt must be NAME, NAME=ID (the ID of the object in NetBox), NAME=new or all.',
  invalidDuration: '"{text}" is not a duration. Use a number and a unit, such as 90s, 15m, 2h or 7d.',
  confirmationRequired:
    'Cannot prompt for confirmation without a terminal. Nothing was changed. Use {option} to continue.',
  continuePrompt: 'Continue? [y/N]',
  acceptRiskOption: 'make the change despite this risk, which its refusal names (repeatable)',
  unknownRisk: 'The risks are {kinds}.',
  risksNotAccepted:
    'Nothing was changed. To accept {count:this risk|these risks}, add --accept-risk {kinds}.',
  notConfirmed: 'Nothing was changed.',
  invalidTimeout: '--timeout must be a number of seconds from 1 to 999999.',
  netboxMissing: '{file} has no netbox section.',
  unknownCluster: '{file} has no cluster named {cluster}.',
  clusterNotRegistered:
    'No cluster named {cluster} is configured or registered by the NetBox plugin yet. Check the name.',
  syncTimedOut:
    'The sync timed out after {seconds}s. Completed changes are kept, and the next run will continue from there.',
  syncBusy: 'Another sync to this NetBox instance is running. Use --wait to wait until it finishes.',
  progressWaiting: 'Waiting for another sync',
  progressClusters: 'Reading clusters',
  progressGuests: 'Reading guests',
  progressNetBox: 'Reading NetBox',
  progressWriting: 'Writing changes',
  progressCount: '{step} ({done} of {total})',
});

/** Help and errors of the `backup` command. */
export const backupMessages = defineMessages('cliBackup', {
  summary: 'back up the store',
  description:
    'Writes a consistent copy of the store and prints its path. You do not need to stop the aggregator. A PostgreSQL store requires pg_dump.',
  outputOption: 'file to create, or a directory in which to create a timestamped file',
  exitCodes:
    'Exit codes:\n  0  the backup is complete\n  1  the store could not be copied\n  2  invalid arguments, configuration or output path',
  outputRequired: '--output PATH is required.',
  outputExists: '{file} already exists and was not overwritten. Choose another path or a directory.',
});

/** Help and output of the `create-store` command. */
export const createStoreMessages = defineMessages('cliCreateStore', {
  summary: 'start anew after the store was lost',
  description:
    'Creates an empty store in place of a missing one. Its keys, saved guests and history do not come back, so restore a backup if you have one. You do not need to stop the aggregator.',
  exists: 'Nothing was changed, because there is a store at {location}. To start anew, move it away first.',
  created:
    'Created an empty store at {location}. Writes are off. Create a key with "proxbox-aggregator keys create".',
});

/** Options and errors of the commands that connect to a running aggregator. */
export const serverConnectionMessages = defineMessages('cliServer', {
  urlOption: 'address of a running aggregator, such as http://127.0.0.1:8800 (default: PROXBOX_URL)',
  keyFileOption: 'file containing the API key for --url (default: the {variable} environment variable)',
  caFileOption: 'PEM file containing the CAs to trust for --url (default: PROXBOX_CA_FILE)',
  fingerprintOption: 'SHA-256 fingerprint of the only certificate to trust for --url',
  serverOption: 'name of a server saved by "proxbox login" (default: PROXBOX_SERVER)',
  invalidUrl: 'Run "proxbox login URL", or set --url or PROXBOX_URL to a URL such as http://127.0.0.1:8800.',
  invalidFingerprint: 'The fingerprint must have 64 hexadecimal digits, with or without colons.',
  untrusted:
    'The certificate of {server} is not trusted, so the key was not sent. Its fingerprint is {fingerprint}. If that is right, pass it with --fingerprint. Otherwise, use --ca-file.',
  unknownServer: 'No server is saved as "{name}". List them with "proxbox servers".',
  savedUnreadable: 'The saved servers in {file} cannot be read ({reason}). Repair or delete the file.',
  savedInvalid: 'unexpected content',
  savedExposed:
    'Other users can access the keys in {file}. Run "chmod 600" on it, and consider replacing the keys.',
  saveFailed: 'The servers could not be saved in {file} ({code}). Check the permissions of its folder.',
  ambiguousRun: 'Several runs start with "{text}". Specify one of these: {ids}',
  keyIgnored:
    '{variable} is ignored without PROXBOX_URL. This command uses the key that is saved for {name}.',
  keyRequired:
    'An API key is required. Set {variable}, or use --key-file with a file that contains only the key.',
  unreachable:
    'Cannot connect to {server} ({reason}). Check the address and make sure the aggregator is running.',
  rejected: "{server} responded with HTTP {status} ({reason}). Check the API key and the aggregator's log.",
  notSupported:
    '{server} does not support this command. Check the address, and make sure that the aggregator is up to date and has a store.',
  reconnecting: '{reason} Retrying.',
  invalidReply:
    'The response from {server} could not be parsed. Check the address, or upgrade this command-line tool.',
});

/** Help and output of the `test-notification` command. */
export const testNotificationMessages = defineMessages('testNotification', {
  summary: 'send a test message through the notification channels',
  description:
    'Sends a test message through each notification channel, regardless of its minimum severity and cluster filter. The aggregator does not need to be running.',
  channelOption: 'test only this channel (repeatable)',
  exitCodes:
    'Exit codes:\n  0  every receiver accepted the message\n  1  at least one channel failed\n  2  invalid arguments or configuration',
  noChannels: '{file} has no notification channels. Add one with "proxbox-aggregator add-channel".',
  unknownChannel: '{file} has no channel named {name}. Use one of {known}.',
  sent: '{name} ({type}): The test message was sent.',
  failed: '{name} ({type}): The test failed. {reason}',
});

/** Help and output of the `writes` command. */
export const writesMessages = defineMessages('cliWrites', {
  summary: 'enable or disable changes in Proxmox',
  description:
    'Shows or sets which clusters the aggregator can modify. Changes are recorded in the audit journal and take effect immediately on running aggregators.',
  clusterOption: 'cluster to enable or disable (repeatable)',
  allOption: 'all configured clusters',
  show: 'list the clusters and whether writes are enabled',
  enable: 'enable writes to the given clusters (default: the only cluster, if there is just one)',
  disable: 'disable writes to the given clusters (default: all clusters)',

  allWithCluster: '--all cannot be combined with --cluster.',
  clusterRequired: 'Choose the clusters with --cluster NAME, or use --all.',
  allDisabled: 'Writes are disabled for all clusters.',
  enabled: 'Writes to {cluster} are enabled.',
  disabled: 'Writes to {cluster} are disabled.',
});

/** The help and output of the `people` command. */
export const peopleMessages = defineMessages('peopleCommand', {
  summary: 'link keys and NetBox users to people',
  description:
    'Lists the people who have used single sign-on, and links their keys and NetBox users to them for the two-person rule.',
  list: 'list all people with their links',
  link: 'count keys or a NetBox user as this person',
  unlink: 'remove a link',
  idOption: 'ID of the person (link, unlink)',
  keyOption: "actor name of the person's keys",
  netboxOption: "the person's user name in NetBox",
  none: 'No user has signed in through the identity provider yet.',
  linkRequired: 'Pass --id and either --key-actor or --netbox-user, with a name that has no parentheses.',
  unknownPerson: 'No person with this ID was found. Run "people list" to see the IDs.',
  unknownLink: 'This person has no such link. Run "people list" to see the links.',
});

/** Help and output of `renew-certificate`. */
export const renewMessages = defineMessages('cliRenew', {
  summary: 'replace the self-signed certificate with a new one',
  description:
    'Replaces the self-signed certificate with a new one for the same names. The old files are kept with the suffix ".previous".',
  noCertificate: 'The configuration has no "tls" section, so there is no certificate to renew.',
  notSelfSigned:
    '{file} was issued by a certificate authority, so it was not replaced. Renew it there, and reload the aggregator.',
  cannotWrite:
    'Cannot write {file} ({code}). Correct that, put back any files that end in ".previous", and try again.',
  renewed: 'The new certificate is valid until {date}. Its fingerprint is {fingerprint}',
  nextSteps:
    'Give the fingerprint to your users, and then run "systemctl reload proxbox-aggregator". Clients that have pinned the old certificate will ask them to confirm the new one.',
});
