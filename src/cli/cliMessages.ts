import { defineMessages } from '../base/messageCatalog.ts';

/** Output and errors of the aggregator's command line. */
export const cliMessages = defineMessages('cli', {
  tryHelp: 'Run with --help for usage.',
  unexpectedArgument: "Unexpected argument '{argument}'.",
  valueMissing: '{option} requires a value. If the value starts with a dash, use {option}=VALUE.',
  configRequired: '--config FILE is required.',
  configUnreadable: 'Cannot read the configuration file {file} ({code}).',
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
    'Cannot listen on {host} port {port} ({code}). Use --port or --host to choose another address.',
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
