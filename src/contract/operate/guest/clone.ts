import { noEffects } from '../effects.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';
import { poolPrivileges } from './setPool.ts';

/** Clones a guest or template on its node. */
export const clone = declareGuestOperation({
  title: 'Clone',
  commandTitle: 'Clone Guest',
  progressTitle: guestOperationMessages.cloneProgress(),
  icon: 'copy',
  command: 'proxbox.guest.clone',
  preview: 'placement',
  privileges: ['VM.Clone'],
  optionPrivileges: poolPrivileges,
  menu: 'top@2',
  options: {
    name: {
      type: 'text',
      description: guestOperationMessages.cloneNameOption(),
      validate: (name) =>
        /^(?=.{1,253}$)[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(name)
          ? null
          : guestOperationMessages.invalidCloneName(),
    },
    pool: {
      type: 'text',
      description: guestOperationMessages.clonePoolOption(),
      isOptional: true,
      validate: (name: string) =>
        /^[\w./-]{1,255}$/.test(name) ? null : guestOperationMessages.invalidPool(),
    },
    storage: {
      type: 'text',
      description: guestOperationMessages.cloneStorageOption(),
      isOptional: true,
      validate: (name: string) =>
        /^[A-Za-z][\w.-]{0,62}$/.test(name) ? null : guestOperationMessages.invalidStorageName(),
    },
    newid: {
      type: 'text',
      description: guestOperationMessages.cloneVmidOption(),
      isOptional: true,
      validate: (text: string) =>
        /^[1-9]\d{2,8}$/.test(text) ? null : guestOperationMessages.invalidCloneVmid(),
    },
    linked: {
      type: 'flag',
      description: guestOperationMessages.cloneLinkedOption(),
      isOptional: true,
    },
  },
  defaultOptions: ({ name }) => ({ name: `${name ?? 'guest'}-copy` }),
  singleGuestReason: guestOperationMessages.cloneOneAtATime(),
  supportsTemplates: true,
  successMessage: ({ name }) => guestOperationMessages.cloned({ name }),
  effects: noEffects,
  call: {
    path: '{guest}/clone',
    parameters: ['newid', 'name', 'hostname', 'full', 'pool', 'storage'],
    buildParams: ({ name, linked, pool, storage }, { kind }) => ({
      [kind === 'lxc' ? 'hostname' : 'name']: name,
      ...(linked === true ? {} : { full: 1 }),
      ...(pool !== undefined && { pool }),
      ...(storage !== undefined && { storage }),
    }),
    taskTypes: ['qmclone', 'vzclone'],
  },
  isCancellable: true,
  // Only containers are locked during the copy.
  lock: 'disk',
});
