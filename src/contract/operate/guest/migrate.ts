import type { TextOption } from '../verbOption.ts';
import { guestVerb } from './guestVerb.ts';

export const targetNode = {
  type: 'text',
  means: 'Node that it moves to.',
  isListed: true,
  fault: (name) =>
    /^(?=.{1,63}$)[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?$/.test(name) ? null : 'Enter the name of a node.',
} as const satisfies TextOption;

/** Virtual machines keep running; containers are stopped and started again. */
export const migrate = guestVerb({
  title: 'Migrate',
  doing: 'Migrating',
  icon: 'arrow-swap',
  command: 'proxbox.guest.migrate',
  privileges: ['VM.Migrate'],
  menu: '2_operate@8',
  hasButton: true,
  takes: { target: targetNode },
  from: ['running', 'stopped', 'paused'],
  isHandedToHa: true,
  stops: null,
  done: ({ target }) => `Moved to ${target}.`,
  already: ({ target }) => `Already on ${target}.`,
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
