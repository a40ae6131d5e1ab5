import { defineMessages } from '../../base/messageCatalog.ts';
/** Texts for connecting to a reinstalled host again, in all clients. */
export const reconnectMessages = defineMessages('reconnect', {
  button: 'Reconnect…',
  title: 'Reconnect {cluster}',
  nextStep: 'If the host was reinstalled, select Reconnect.',
  nextStepOnServer: 'If the host was reinstalled, run "{command}" on the aggregator\'s machine.',
  runOnServer:
    "If the host was reinstalled, run this command as root on the aggregator's machine. Without the Debian package, run it as the owner of the configuration, and add --config FILE.\n\n{command}\n\nIt shows the new fingerprint, and gives the commands for a token and the storages. All saved data is kept.",
  copyCommand: 'Copy Command',
  summary: 'take the new certificate and token of a reinstalled host',
  description:
    'Replaces the certificate and the token of a cluster in the configuration, and keeps its saved guests, history and settings. It keeps a token that still works with a changed certificate. Otherwise, it prints the commands that create one and add the former storages. No secret is sent before the certificate is trusted.',
  nameOption: 'name of the cluster in the configuration (default: the only one)',
  accessOption: 'what the new token may do: watch, operate or full (default: as the former token)',
  urlOption: 'address of the reinstalled node (default: the first configured one that responds)',
  nameRequired: 'Choose the cluster with --name. The configuration has: {names}',
  oneUrl: 'Use --url only once.',
  otherAddress: 'If the host has a new address, pass it as --url.',
  stillRunning:
    'Nothing was changed, because {address} still has its trusted certificate. Join the reinstalled node to that cluster instead.',
  otherCluster: 'Nothing was changed, because this host is configured as {name}. Check the address.',
  notTrusted: 'The certificate was not accepted, so no secret was sent and nothing was changed.',
  withoutLogs: 'The new token will not read system logs. To allow that, cancel and add --logs.',
  formerAccess: 'The former token had the access "{level}". A complete recovery needs "full".',
  sameAccess:
    'Like the former token, the new one gets full access. To give it less, cancel and add --access.',
  sameLogs:
    'Like the former token, the new one will read system logs. To prevent that, cancel and add --no-logs.',
  tokenKept: 'The token still works, so only the certificate of {name} was replaced.',
  storagesUnreadable: 'The former storages could not be read. The plan of the recovery will list them.',
  reconnected: 'Reconnected {name}. Its saved guests, history and settings are kept.',
  nextRecover: 'To restore its guests, select Recover Guests in its alarm, or run: {command}',
  selectAccess: 'Choose what the new token may do. Its commands will be copied.',
  watch: 'Watch',
  operate: 'Operate',
  full: 'Everything, including recovery',
});
