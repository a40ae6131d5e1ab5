import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the banners at the top of pages. */
export const bannerMessages = defineMessages('banner', {
  showAlarms: 'Show {count} {count:Alarm|Alarms}',
  showDetails: 'Show Details',
  withMoreWarnings: '{headline} (and {count} more {count:warning|warnings})',
  withMoreCritical: '{headline} (and {count} more critical {count:alarm|alarms})',

  waiting: 'Waiting for data from {connection}…',
  noData: 'No data could be loaded from {connection}.',
  fallbackUnavailable: 'The fallback address {endpoint} is unavailable: {error}',

  serverWithoutHa: '{connection}: This server does not provide the HA API.',
  versionWithoutHa: '{connection}: Version {version} does not provide the HA API.',
  haRouteMissing:
    '{route} is missing. Guests and nodes are shown, but HA requires version {minimum} or later.',
  updateServer: 'Update the server to version {minimum} or later.',
  certificateNotVerified: '{endpoint}: The certificate is not verified.',
  serverImpersonationRisk: 'An attacker on the network could impersonate the server and read the API key.',
  nodeImpersonationRisk: 'An attacker on the network could impersonate this node and read the API token.',
  pinOrVerify: 'Pin the certificate or turn on "Verify SSL".',
  configureFingerprint: "Add the certificate's fingerprint to the aggregator's configuration.",
  reviewCertificate: 'Review Certificate',
  notEncrypted: '{connection}: The connection is not encrypted.',
  notEncryptedRisk: 'The API key and all data are sent in plain text.',
  useHttps: 'Use HTTPS if the server supports it.',
  enableHttps: 'Turn On HTTPS',
  demo: 'Demo data: These clusters are simulated on this machine.',
  demoBadge: 'Demo data',
  demoExplanation: 'Actions do not affect any real Proxmox cluster.',
  removeDemo: 'Remove Demo',

  sectionStatus: 'cluster status',
  sectionResources: 'guests and resource usage',
  sectionHaStatus: 'HA status',
  sectionHaResources: 'HA resources',
  sectionHaGroups: 'HA groups',
  sectionHaRules: 'HA rules',
  sectionConfigNodes: 'votes',
  sectionQdevice: 'quorum device',
  sectionManagerStatus: 'HA manager status',
  missingSections: 'Missing data: {sections}. All other data is current.',
  droppedRows: '{cluster}: {count} {count:entry|entries} could not be parsed.',
  droppedRowsExplanation: 'Entries that cannot be parsed are omitted, so lists may be incomplete.',
  droppedRowsNextStep: 'See the log for details. A newer version of Proxbox may support these entries.',

  hiddenByPrivileges: 'Lists may look empty because Proxmox omits objects that the token cannot access.',
  privilegeOnPath: '{privilege} on {path}',
  grantOnObject: 'Grant the token {privileges}. Roles assigned on a specific path override inherited roles.',
  restoreOwnGuests:
    "Ask an administrator to check the members of your pool, and the token's role on the pool or guests.",
  grantAuditor:
    'Grant {privileges} to the token and to its user. The PVEAuditor role on / includes all required privileges.',

  duplicateCluster: '{cluster} appears to be the same cluster as {other}.',
  duplicateExplanation:
    'Their certificates, nodes and guests are identical. If they are the same cluster, its objects are listed and counted twice.',
  duplicateNextStep:
    'Compare the addresses of both entries. Remove one only if both point to the same nodes.',
  editConnection: 'Edit Connection',

  groupMigration: '{cluster}: HA groups are being migrated to rules.',
  migrationBlocked: 'The migration is blocked: {blockers}.',
  migrationNeedsQuorum: 'The migration is waiting for quorum.',
  migrationNeedsNodes:
    'The migration will start when all nodes are online and running Proxmox VE 9, and all LRMs are in active mode.',
  migrationEffect: 'Until the migration completes, constraints are listed twice and rules cannot be changed.',
  migrationNextStep: 'Make sure that all nodes are online, running Proxmox VE 9 and not in maintenance mode.',
  blockerOffline: '{node} is offline',
  blockerNotDetected: 'the HA manager has not detected {node} yet',
  blockerMaintenance: '{node} is in maintenance mode',
  blockerLrm: 'the LRM on {node} is not in active mode',
});
