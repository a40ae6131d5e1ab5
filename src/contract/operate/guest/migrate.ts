import type { TextOption } from '../verbOption.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';
import { declareGuestOperation } from './guestVerb.ts';

/** The option that names the target node of a migration. */
export const targetNode = {
  type: 'text',
  means: guestOperationMessages.targetNodeOption(),
  isListed: true,
  fault: (name) =>
    /^(?=.{1,63}$)[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?$/.test(name)
      ? null
      : guestOperationMessages.invalidNodeName(),
} as const satisfies TextOption;

/** Migrates a guest to another node. VMs keep running; containers are restarted. */
export const migrate = declareGuestOperation({
  title: 'Migrate',
  doing: guestOperationMessages.migrateProgress(),
  icon: 'arrow-swap',
  command: 'proxbox.guest.migrate',
  privileges: ['VM.Migrate'],
  menu: '2_operate@8',
  hasButton: true,
  takes: { target: targetNode },
  from: ['running', 'stopped', 'paused'],
  isHandedToHa: true,
  stops: null,
  done: ({ target }) => guestOperationMessages.migrated({ target }),
  already: ({ target }) => guestOperationMessages.alreadyOnNode({ target }),
  call: {
    path: '{guest}/migrate',
    parameters: ['target', 'online', 'restart', 'with-local-disks'],
    with: ({ target }, { kind, status }) => ({
      target,
      ...(status === 'stopped' ? {} : kind === 'lxc' ? { restart: 1 } : { online: 1 }),
    }),
    tasks: ['qmigrate', 'vzmigrate', 'hamigrate'],
  },
  isCancellable: true,
  lock: 'migrate',
});
