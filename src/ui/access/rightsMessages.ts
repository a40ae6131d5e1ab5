import { defineMessages } from '../../base/messageCatalog.ts';

/** The features of a cluster, the rights that they lack, and how to get them. */
export const rightsMessages = defineMessages('rights', {
  monitoring: 'Watch nodes, guests and storages',
  logs: 'Read system logs',
  backups: 'Check the backups on storages',
  guests: 'Operate, create, edit and delete guests',
  nodes: 'Reboot nodes and manage HA',
  consoles: 'Open consoles',
  downloads: 'Download images and templates',
  jobs: 'Edit backup and replication jobs',
  space: 'Free space',
  services: 'Start services and OSDs, and switch maintenance mode',
  recovery: 'Recover guests with their pools and jobs',

  available: 'Works',
  limited: 'Limited',
  unavailable: 'Not allowed',
  unknown: 'Not checked',
  limitedDetail: 'The token has these privileges only for some guests, nodes or storages.',
  unknownDetail: 'Proxmox did not report the privileges of the token. Check the connection.',

  refused: '{action} needs more access to {cluster}.',
  consoleAction: 'The console',
  planRefused: 'This plan needs more access',
  allowTitle: 'Allow more in {cluster}',
  lacksPrivileges: 'The Proxmox token lacks {privileges}.',
  grantsFurther: 'For related actions, they also grant {privileges}.',
  lacksRoles: 'You lack the {count:role|roles} {roles}.',
  privilegeCount: '{count} Proxmox privileges',
  role: 'role {role}',
  writeAccess: 'write access',
  writesOff: 'Write access is off.',
  writesFollow: 'You will be asked to enable write access.',
  keyFollows: 'You will get a new key with all roles.',
  needsAdministrator: 'An administrator of this aggregator can allow this on the Access page.',
  needsGroup:
    'Your roles come from your groups. Map a group to the role under oidc in the configuration, and sign in again.',
  needsProxmoxAdministrator:
    'The administrator of the cluster can grant the privileges on your pool or guests.',
  stillMissing: 'The privileges are still missing. Check the output of the commands.',
  continue: 'Continue',
  openAccess: 'Open Access Page',
  allow: 'Allow…',
  allowAll: 'Allow Full Access…',
  grantOrRoot: 'You can grant it and continue here, or delete the volumes in a root shell.',
  showRootCommand: 'Show Command for root',
  getAccess: 'Get Access…',
  listingBackups: 'listing backups',

  runAsRoot: 'To grant the privileges, run these commands as root on any node:',
  runForNewToken:
    'To create a dedicated token, run these commands as root on any node. Then pass it to "proxbox-aggregator reconnect".',
  keyCommand: 'Create a key on the Access page, or run this on the server: {command}',
  writesCommand: 'Enable write access on the Access page, or run this on the server: {command}',
  retry: 'When you have done that, the command can start again.',
  headings: 'FEATURE,STATE,MISSING',
  commandsHint:
    'To see how to allow a feature, name it, or name a level: proxbox access full --cluster {cluster}',
  needArgument: 'a level ({levels}), a feature or an operation',
  invalidNeed: 'Name a level ({levels}), a feature ({features}) or an operation.',
});
