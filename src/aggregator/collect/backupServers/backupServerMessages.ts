import { defineMessages } from '../../../base/messageCatalog.ts';

/** What could not be read from a backup server. */
export const backupServerMessages = defineMessages('backupServerRead', {
  datastores: 'Some datastores may be hidden. Grant the role Audit on / to the token and its user.',
  tasks:
    'Manual verifications are noticed late, because tasks are hidden. Grant the role Audit on / to the token and its user.',
  remotes: 'Sync jobs are hidden. Grant the role RemoteAudit on /remote to the token and its user.',
  limited:
    'The token is limited to datastores or namespaces. Their backups are checked, but jobs and tasks may be hidden.',
  notMonitored: 'Backup server {server} is not monitored.',
  offTooLong: 'It has not responded for {duration}, which is longer than its copies may lag behind.',
  datastoreHidden: 'The token may no longer audit this datastore.',
  listFailed: 'The request for {path} failed: {reason}',
  unreachable: 'Backup server {server} is not responding.',
  datastoreUnavailable: 'Datastore {datastore} on {server} cannot be read now.',
  notListedRecently: 'Datastore {datastore} on {server} has not been listed recently.',
  route: '{source} to {target}',
});
