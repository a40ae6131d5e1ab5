import { defineMessages } from '../../base/messageCatalog.ts';

/** Help and output of the `check` command. */
export const checkMessages = defineMessages('cliCheck', {
  summary: 'validate a configuration and test its connections and privileges',
  description:
    'Validates a configuration and tests the store, each Proxmox endpoint and its privileges, the backup servers, NetBox, and the identity provider. Does not change anything or send notifications.',
  offlineOption: 'validate the configuration and its secrets without testing any connection',
  exitCodes:
    'Exit codes:\n  0  all checks passed, possibly with warnings\n  1  a check failed\n  2  invalid arguments or configuration',
  passed: 'All checks passed.',
  failed: '{count} {count:check|checks} failed.',
  valid: '{file} is valid.',

  connected: 'Connected to {cluster} (Proxmox VE {version}).',
  unreachable: 'Cannot connect ({reason}). Check the address, the port and the firewall.',
  untrusted:
    'Cannot connect: {reason}. The server presents the fingerprint {fingerprint}. Compare it with the one under System > Certificates in Proxmox, and then set fingerprint, caFile or ca.',
  unauthorized: 'The credential was not accepted ({reason}). Check its ID, its secret and its expiry date.',
  forbidden: 'The credential lacks a privilege ({reason}). Grant it the PVEAuditor role on /.',
  notProxmox: 'the response is not a Proxmox VE cluster status',
  notVerified:
    "The server's identity is not verified, so the credential could be intercepted. Use https with fingerprint, caFile or ca.",
  differentClusters:
    'The endpoints belong to different clusters: {clusters}. Configure each cluster under its own name.',
  privilegesUnknown:
    "Proxmox returned the credential's privileges in an unexpected format. Check the address.",
  privilegeOnPath: '{privilege} on {path}',
  readPrivilegesMissing:
    'Some data is not visible because the credential lacks {privileges}. Grant the PVEAuditor role on / to the token and to its user.',
  writePrivilegesMissing:
    'Writes are enabled, but some operations will fail because the credential lacks {privileges}. Grant the privileges that you need.',
  readPrivileges: 'The credential has full read access. Some operations would also require {privileges}.',
  guestPrivileges:
    'The credential can read its guests. Nodes, storages and backups are not monitored because onlyMyGuests is set.',
  guestPrivilegesMissing:
    'No guest is visible because the credential lacks VM.Audit. Grant it on your pool or guests to the token and to its user.',
  allPrivileges: 'The credential has all required privileges.',

  noStore:
    'No store is configured. The aggregator is read-only and will lose its alarm history when it restarts.',
  storeWritable: 'The store at {location} is intact and writable.',
  storeMissing: 'No store exists at {location} yet. It will be created when the aggregator first starts.',
  storeNotCreatable:
    'No store exists at {location}, and this user cannot create it. Check the path and its permissions.',
  storeOutdated:
    'The store at {location} is from an older version. It will be upgraded when the aggregator next starts, so run the backup command first.',
  storeDamaged:
    'The store is corrupt ({problem}). Check its disk, then stop the aggregator and restore a backup.',
  storeUnusable: "Cannot use the store ({reason}). Check the free disk space and this user's permissions.",
  trailingComment:
    'The value of {name} includes a "#" and the text after it. Move a comment to its own line, or quote the value.',
  noKey: 'No API keys have been created, so all requests will be rejected. Run "keys bootstrap".',
  suspendedKeys:
    '{count} {count:key is|keys are} suspended, because the store was restored from a backup. Review "keys list", and run "keys confirm" or "keys revoke".',
  unownedApproverKey:
    'The key {id} of {actor} can approve requests but belongs to no person, so its holder could approve their own request. Run "people link", revoke the key, or set approvals.peopleOnly.',
  channelType:
    'The URL of the channel {name} appears to belong to a service with its own message format. Set "type: {type}".',
  channelClusterUnknown:
    'The channel {name} lists the cluster {cluster}, which is not in this file. Unless NetBox registers that cluster, correct the name.',
  noChannelForCluster: 'No channel receives the alarms of {cluster}. Add it to the clusters of a channel.',
  noChannelForAggregator:
    'No channel receives alarms about the aggregator itself, such as a failed store. Add a channel without a clusters setting.',
  noChannel:
    'No notification channels are configured, so alarms are only shown in the editor. Add notifications.channels.',
  channels: '{count} {count:channel is|channels are} configured. Run "test-notification" to test delivery.',
  backupServerConnected: 'Connected to Proxmox Backup Server {version}.',
  backupServerFailed: 'Cannot read the backup server ({reason}). Check its URL and token.',
  backupServerUntrusted:
    "Cannot connect: {reason}. The server presents the fingerprint {fingerprint}. Compare it with the one on the backup server's dashboard, and then set fingerprint or caFile.",
  netboxConnected: 'Connected to NetBox {version}.',
  netboxFailed: 'Cannot use NetBox ({reason}). Check its URL and token.',
});
