import { defineMessages } from '../../base/messageCatalog.ts';

/** Help, questions and output of `init` and the `add-…` commands. */
export const initMessages = defineMessages('cliInit', {
  summary: 'set up the first cluster and create the first API key',
  description:
    'Connects to a Proxmox VE cluster and creates a configuration file, a secrets file, a store and the first API key, and optionally a certificate for HTTPS. When run in a terminal, it prompts for missing values. Only the key is printed to standard output. Existing files are never overwritten.',
  addClusterSummary: 'add a cluster to the configuration',
  addClusterDescription:
    'Connects to a Proxmox VE cluster, and adds it to the configuration and its token to the secrets file. When run in a terminal, it prompts for missing values.',
  addChannelSummary: 'add a notification channel to the configuration',
  addChannelDescription:
    'Adds a notification channel to the configuration, and its secrets to the secrets file. When run in a terminal, it prompts for missing values.',
  addBackupServerSummary: 'add a Proxmox Backup Server to the configuration',
  addBackupServerDescription:
    'Connects to a Proxmox Backup Server, and adds it to the configuration and its token to the secrets file. When run in a terminal, it suggests the servers that the clusters use, and prompts for missing values.',
  backupServerNameOption: 'name of the server in alarms (default: its host name)',
  backupServerUrlOption: 'address of the server, such as pbs.example.net',
  backupServerFingerprintOption:
    "SHA-256 fingerprint of its certificate (default: the one in a cluster's storage)",
  mayBeOffOption: 'raise no alarm while the server is unreachable',
  backupServerTokenVariable: 'API token of the backup server, as user@realm!tokenid:secret',
  existingConfigOption: 'configuration file to change (default: {file})',
  channelNameOption: 'name of the channel (default: its type)',
  configOption: 'configuration file to create (default: {file})',
  urlOption: 'address of a node, such as pve1.example.net; repeat for other nodes in the same cluster',
  nameOption: 'name of the cluster in the aggregator (default: its name in Proxmox)',
  tokenFileOption: 'file containing the Proxmox API token, or - for standard input',
  fingerprintOption: "SHA-256 fingerprint of the first node's certificate",
  caFileOption: 'PEM file containing the CAs to trust, instead of --fingerprint',
  noDiscoverOption: "do not add the cluster's other nodes as endpoints",
  storeOption: 'SQLite file to create (default: next to the configuration)',
  actorOption: 'owner of the first key (default: your user name)',
  accessOption:
    'what Proxbox may do: watch, operate, or full, which includes fixes and recovery (default: watch)',
  uniqueVmidsOption: 'let the commands for the new token also make Proxmox refuse used VMIDs',
  logsOption: "let the new token read the nodes' system logs",
  noLogsOption: 'do not offer that',
  enableWritesOption: 'enable write access to the cluster; the phrase is {phrase}',
  selfApprovalOption: 'let users approve their own deletions, for a person who works alone',
  httpsOption:
    'serve HTTPS to other machines with a generated certificate, under this name or address and optional port, or none (default: loopback only)',
  channelOption: 'type of the notification channel: {types} or none',
  mailFromOption: 'sender for --channel email',
  advisoriesOption: 'also send informational advisories, once the channel has "minSeverity: info"',
  mailToOption: 'recipient for --channel email (repeatable)',
  noInputOption: 'never prompt; fail if a value is missing',
  variablesHeading: 'Environment variables for secrets:',
  tokenVariable: 'Proxmox API token, as user@realm!tokenid=secret',
  channelVariable: 'URL of the channel; for email, smtp://user:password@host:port or smtps://…',
  channelTokenVariable: 'token for Telegram, Gotify or Pushover, or PagerDuty integration key',
  channelRecipientVariable: 'Telegram chat ID or Pushover user key',
  storeVariable: 'connection string of a PostgreSQL store, instead of SQLite',

  askUrl: 'Address of a Proxmox node:',
  askAccess: 'What may Proxbox do (watch, operate, full)? [{level}]:',
  askUniqueVmids: 'Enforce unique VMIDs? [y/N]',
  askLogs: 'Allow reading system logs? [Y/n]',
  askWrites:
    "With write access, Proxbox makes two changes by itself: it protects a backup that another guest's job would prune, and turns off returning originals after a recovery. To enable write access now, type {phrase}, or press Enter to stay read-only:",
  selfApprovalIntro:
    'Deletions, rollbacks and overwrites need the approval of a second person. With self-approval, you will see what will be lost, and confirm by typing its name.',
  askSelfApproval: 'Allow self-approval, because you work alone? [y/N]',
  createToken:
    'To create an API token with this access, paste these commands into a root shell on any Proxmox node:\n\n{commands}',
  askTokenId: 'API token ID (user@realm!tokenid), or the table that pveum printed:',
  askTokenSecret: 'API token secret (hidden):',
  certificate:
    "This system does not trust the certificate of {subject}, which was issued by {issuer}.\nIts SHA-256 fingerprint is {fingerprint}\nCompare it with the fingerprint shown in Proxmox under the node's System > Certificates.",
  backupServerInUse: '{url} keeps the backups of {clusters}.',
  askBackupServer: 'Address of the backup server:',
  askSuggestedBackupServer: 'Address of the backup server [{url}]:',
  createPbsToken:
    'If you have no API token, create a read-only one as root on the backup server:\n\n{commands}',
  askPbsToken: 'The value that was printed, or another token as user@realm!tokenid:secret (hidden):',
  backupServerCertificate:
    "The certificate of {url} is not trusted. Its fingerprint is {fingerprint}. Compare it with the one on the backup server's dashboard.",
  passFingerprint: 'Then pass it as --fingerprint, or use --ca-file.',
  askTrust: 'Do the fingerprints match? [y/N]',
  askChannel: 'Notification channel ({types}) [none]:',
  askChannelUrl: 'Channel URL (hidden):',
  askBotToken: 'Bot token (hidden):',
  askApplicationToken: 'Application token (hidden):',
  askIntegrationKey: 'Integration key (hidden):',
  askChatId: 'Chat ID (hidden):',
  askUserKey: 'User or group key (hidden):',
  askSmtpUrl: 'Mail server, as smtp://user:password@host:port or smtps://… (hidden):',
  askMailFrom: 'Sender address:',
  askMailTo: 'Recipient address:',
  askHttps: 'Allow access from other machines, over HTTPS with a generated certificate? [Y/n]',
  askPublicAddress: 'Name or address that others will use for this machine [{suggestion}]:',

  connected: 'Connected to {cluster} (Proxmox VE {version}).',
  endpoints: 'The aggregator will use these endpoints: {urls}',
  oneEndpoint:
    'The cluster has only one endpoint, so the aggregator cannot monitor it while that node is down. Add the other nodes under endpoints in the configuration.',
  created: 'Created {files}',
  newKeyIntro: 'This is the API key for {actor}. Save it now, because it will not be shown again:',
  added: 'Added {name} to {file}.',
  noServiceManager:
    'systemd is not running, so the service was not started. As the user proxbox, run: proxbox-aggregator --config {file}',
  writesEnabled: 'Write access to {cluster} is enabled.',
  tokenIncomplete:
    'For the chosen access, the token lacks {privileges}. The Access page and "proxbox access" will show the commands that grant them.',
  nextWrites: 'The cluster is read-only until you run: {command}',
  nextStart: 'Start the aggregator: {command}',
  nextTest: 'Send a test notification: {command}',
  nextChannel: 'Add a notification channel: {command}',
  nextBackupServer: 'Monitor the backup server that this cluster uses: {command}',
  nextCheck: 'Check the configuration: {command}',
  nextReload: 'To apply the change, send the aggregator SIGHUP, or run: systemctl reload proxbox-aggregator',

  notWritable:
    'This user cannot write to the folder of {file}. Run the command as its owner, or choose another path.',
  storeUnusable: '{reason} The variable {variable} selects a PostgreSQL store.',
  storeInUse:
    'This database already has a store with API keys. Use an empty database, or copy the configuration of the aggregator that uses it.',
  nameTaken:
    'The name {name} is already in use, so nothing was changed. Choose another one with --name. For a reinstalled host, use reconnect.',
  clusterConfigured:
    'This cluster is already configured as {name}, which has the same address or CA. If it was reinstalled, use reconnect. To add another node or a cloned cluster, edit the configuration.',
  backupServerConfigured: 'This backup server is already configured as {name}.',
  oneBackupServer: 'Use --url only once. Run the command again for each backup server.',
  invalidBackupServerUrl: 'The address must be a host name or a URL such as https://pbs.example.net:8007.',
  invalidPbsToken:
    'The token must have the format user@realm!tokenid:secret, or be the output of generate-token.',
  channelTypeRequired: 'No channel was added, because no type was chosen. Use --channel.',
  secretsUnused:
    '{file} exists, but the configuration does not use it. Set secretsFile to that file, or move it away.',
  listIsAlias: 'Nothing was changed, because {key} is a YAML alias. Add the entry in an editor.',
  exists:
    '{file} already exists, so nothing was changed. Use add-cluster or add-channel, or choose another path with --config or --store.',
  canceled: 'The command was canceled. No files were changed.',
  notUtf8: 'Nothing was changed, because {file} has characters that are not valid UTF-8. Save it as UTF-8.',
  cannotSave:
    'Cannot save {file} ({code}). Run the command as the owner of the configuration, and check that the disk has free space.',
  notTrusted: 'The certificate was not accepted, so the token was not sent and no files were created.',
  fingerprintRequired:
    'The certificate of {url} is not trusted. Its fingerprint is {fingerprint}. Compare it with the one under System > Certificates in Proxmox, and then pass it as --fingerprint, or use --ca-file.',
  otherCluster:
    '{url} belongs to a different cluster than the first --url. Set up one cluster first, then add the others with add-cluster.',
  urlRequired: '--url is required when not running interactively.',
  tokenRequired: 'A Proxmox API token is required. Set {variable}, or use --token-file.',
  channelRequired: '--channel is required when {variable} is set.',
  channelVariableRequired: '--channel {type} requires {variable} to be set.',
  emailAddressesRequired: '--channel email requires --mail-from and --mail-to.',
  conflictingTrustOptions: '--fingerprint cannot be combined with --ca-file.',
  storeNotFile: '--store must be the path of a SQLite file. For PostgreSQL, omit it and set {variable}.',
  invalidName:
    '--name must be at most 63 characters long and contain only letters, digits, dots, hyphens and underscores.',
  invalidFingerprint: '--fingerprint must be a SHA-256 fingerprint (32 hexadecimal pairs).',
  invalidUrl: 'The address must be a host name or a URL such as https://pve1.example.net:8006.',
  invalidPublicAddress:
    'The address for other machines must be a host name or an IP address with an optional port, such as proxbox.example.net:8800, or an https:// URL without a path.',
  portUnavailable:
    'Cannot listen on port {port} ({code}). Add a free port above 1023 to the address, as in proxbox.example.net:8443.',
  invalidAccess: 'The access must be watch, operate or full.',
  invalidPhrase: 'Enabling write access requires the exact phrase {phrase}.',
  writesNeedAccess: '--enable-writes and --self-approval require --access operate or --access full.',
  yesOrNo: 'Answer y or n.',
  invalidToken: 'The token must have the format user@realm!tokenid=secret, or be the output of pveum.',
  invalidChannel: 'The channel must be one of {types} or none.',
});
