import { guestVerb } from './guestVerb.ts';

/** Proxmox saves a change that a running guest cannot take, and applies it at the next start. This takes it back. */
export const revert = guestVerb({
  title: 'Revert Pending Changes',
  doing: 'Reverting pending changes of',
  icon: 'discard',
  command: 'proxbox.guest.revert',
  privileges: ['Options', 'CPU', 'Memory', 'Disk', 'CDROM', 'Network', 'HWType', 'Cloudinit'].map(
    (part) => `VM.Config.${part}`,
  ),
  menu: null,
  takes: {
    settings: {
      type: 'texts',
      means:
        'Changes that are not to be made at the next start. A running guest stays as it is. For a stopped VM, Proxmox applies its other pending changes at once.',
      fault: (key) =>
        /^[a-z][a-z0-9_-]{1,39}$/.test(key) ? null : 'Name settings of the guest, such as memory.',
    },
  },
  oneAtATime: 'each has its own.',
  // The choice of settings says what becomes of each.
  stops: null,
  done: ({ settings }) => `Reverted ${settings.join(', ')}: the next start changes nothing about it.`,
  already: ({ settings }) => `${settings.join(', ')}: nothing waits for the next start.`,
  call: {
    method: 'PUT',
    path: '{guest}/config',
    // Other settings are changed by plans alone.
    parameters: ['revert'],
    with: ({ settings }) => ({ revert: settings.join(',') }),
    tasks: [],
  },
});
