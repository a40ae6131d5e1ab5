import { guestOperationMessages } from './guestOperationMessages.ts';
import { declareGuestOperation } from './guestVerb.ts';

/** Clones a guest or template to the next free VMID. */
export const clone = declareGuestOperation({
  title: 'Clone',
  doing: guestOperationMessages.cloneProgress(),
  icon: 'copy',
  command: 'proxbox.guest.clone',
  privileges: ['VM.Clone'],
  menu: '3_upkeep@2',
  hasButton: true,
  takes: {
    name: {
      type: 'text',
      means: guestOperationMessages.cloneNameOption(),
      fault: (name) =>
        /^(?=.{1,253}$)[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(name)
          ? null
          : guestOperationMessages.invalidCloneName(),
    },
    linked: {
      type: 'flag',
      means: guestOperationMessages.cloneLinkedOption(),
      isOptional: true,
    },
  },
  suggested: ({ name }) => ({ name: `${name ?? 'guest'}-copy` }),
  oneAtATime: guestOperationMessages.cloneOneAtATime(),
  isForTemplates: true,
  stops: null,
  done: ({ name }) => guestOperationMessages.cloned({ name }),
  call: {
    path: '{guest}/clone',
    parameters: ['newid', 'name', 'hostname', 'full'],
    with: ({ name, linked }, { kind }) => ({
      [kind === 'lxc' ? 'hostname' : 'name']: name,
      ...(linked === true ? {} : { full: 1 }),
    }),
    tasks: ['qmclone', 'vzclone'],
  },
  isCancellable: true,
  // Only containers are locked during the copy.
  lock: 'disk',
});
