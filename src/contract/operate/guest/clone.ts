import { guestVerb } from './guestVerb.ts';

export const clone = guestVerb({
  title: 'Clone',
  doing: 'Cloning',
  icon: 'copy',
  command: 'proxbox.guest.clone',
  privileges: ['VM.Clone'],
  menu: '3_upkeep@2',
  hasButton: true,
  takes: {
    name: {
      type: 'text',
      means:
        'Name of the new guest. It gets the next free number, a copy of the disks, and the same settings, including static addresses and start at boot.',
      fault: (name) =>
        /^(?=.{1,253}$)[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(name)
          ? null
          : 'Use letters, digits, dot and dash, as in a DNS name.',
    },
    linked: {
      type: 'flag',
      means: 'Shares the disks of a template instead of copying them.',
      isOptional: true,
    },
  },
  suggested: ({ name }) => ({ name: `${name ?? 'guest'}-copy` }),
  oneAtATime: 'each needs a name of its own.',
  isForTemplates: true,
  stops: null,
  done: ({ name }) => `Cloned as ${name}.`,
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
  // Of a container, while it is copied.
  lock: 'disk',
});
