import { isNodeName } from '../nodeName.ts';
import { privilegesOn } from '../operationDeclaration.ts';
import type { TextOption } from '../optionDeclarations.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** The declaration of the operation that migrates a guest to another node. */

/** The option that names the target node of a migration. */
export const targetNode = {
  type: 'text',
  description: guestOperationMessages.targetNodeOption(),
  hasServerChoices: true,
  validate: (name) => (isNodeName(name) ? null : guestOperationMessages.invalidNodeName()),
} as const satisfies TextOption;

/** Migrates a guest to another node. VMs keep running; containers are restarted. */
export const migrate = declareGuestOperation({
  title: 'Migrate',
  commandTitle: 'Migrate Guest',
  progressTitle: guestOperationMessages.migrateProgress(),
  icon: 'arrow-swap',
  command: 'proxbox.guest.migrate',
  preview: 'placement',
  privileges: ['VM.Migrate'],
  optionPrivileges: ({ guestPath, options }) =>
    options.storage === undefined ? [] : privilegesOn(guestPath, 'VM.Config.Disk'),
  menu: 'top@1',
  options: {
    target: targetNode,
    storage: {
      type: 'text',
      description: guestOperationMessages.migrateStorageOption(),
      isOptional: true,
      // Proxmox would read `1` or `a:b` as a mapping.
      validate: (name) =>
        /^[A-Za-z][\w.-]{0,62}$/.test(name) ? null : guestOperationMessages.invalidStorageName(),
    },
  },
  allowedStates: ['running', 'stopped', 'paused'],
  isForwardedToHa: true,
  successMessage: ({ target }) => guestOperationMessages.migrated({ target }),
  noOpMessage: ({ target }) => guestOperationMessages.alreadyOnNode({ target }),
  // Proxmox runs even a disabled replication job first. An enabled one would run anyway.
  effects: ({ target }) => [
    { kind: 'overwriteReplica', target: String(target), isMigration: true },
    { kind: 'interruptGuest', ifKind: 'lxc' },
  ],
  call: {
    path: '{guest}/migrate',
    parameters: [
      'target',
      'online',
      'restart',
      'with-local-disks',
      'with-conntrack-state',
      'targetstorage',
      'target-storage',
    ],
    buildParams: ({ target, storage }, { kind, status }) => ({
      target,
      ...(storage !== undefined && { [kind === 'lxc' ? 'target-storage' : 'targetstorage']: storage }),
      ...(status === 'stopped' ? {} : kind === 'lxc' ? { restart: 1 } : { online: 1 }),
    }),
    taskTypes: ['qmigrate', 'vzmigrate', 'hamigrate'],
  },
  isCancellable: true,
  lock: 'migrate',
});
