import { guestVerb } from './guestVerb.ts';

export const start = guestVerb({
  title: 'Start',
  doing: 'Starting',
  icon: 'play',
  command: 'proxbox.guest.start',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@1',
  hasButton: true,
  takes: {},
  from: ['stopped'],
  // What was suspended to disk is locked, and goes on where it was.
  despiteLock: 'suspended',
  isHandedToHa: true,
  stops: null,
  done: () => 'Started.',
  call: { path: '{guest}/status/start', tasks: ['qmstart', 'vzstart', 'hastart'] },
});

export const resume = guestVerb({
  title: 'Resume',
  doing: 'Resuming',
  icon: 'debug-continue',
  command: 'proxbox.guest.resume',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@7',
  hasButton: true,
  takes: {},
  from: ['paused', 'io-error', 'suspended', 'prelaunch', 'postmigrate', 'watchdog'],
  despiteLock: 'any',
  needsQuorum: 'never',
  stops: null,
  done: () => 'Resumed.',
  call: { path: '{guest}/status/resume', tasks: ['qmresume', 'vzresume'] },
});

/** Asks the system inside to switch off. */
export const shutdown = guestVerb({
  title: 'Shut Down',
  doing: 'Shutting down',
  icon: 'debug-stop',
  command: 'proxbox.guest.shutdown',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@2',
  hasButton: true,
  takes: {},
  from: ['running'],
  needsQuorum: 'ofHa',
  isHandedToHa: true,
  isLastFirst: true,
  stops: 'Its services are down until somebody starts it again.',
  done: () => 'Shut down.',
  call: {
    path: '{guest}/status/shutdown',
    parameters: ['timeout'],
    tasks: ['qmshutdown', 'vzshutdown', 'hastop'],
  },
});

export const reboot = guestVerb({
  title: 'Reboot',
  doing: 'Rebooting',
  icon: 'debug-restart',
  command: 'proxbox.guest.reboot',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@3',
  hasButton: true,
  takes: {},
  from: ['running'],
  // It needs quorum: without it, Proxmox shuts the guest down and then refuses to start it.
  stops: 'Its services are down until it is back.',
  done: () => 'Restarted.',
  call: { path: '{guest}/status/reboot', tasks: ['qmreboot', 'vzreboot'] },
});

/** Switches it off without asking. */
export const stop = guestVerb({
  title: 'Stop',
  doing: 'Stopping',
  icon: 'circle-slash',
  command: 'proxbox.guest.stop',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@4',
  hasButton: true,
  takes: {},
  notFrom: ['stopped'],
  needsQuorum: 'ofHa',
  isHandedToHa: true,
  isLastFirst: true,
  stops: 'Switched off at once, like pulling the plug: what was not written to disk is lost.',
  done: () => 'Stopped.',
  call: {
    path: '{guest}/status/stop',
    parameters: ['overrule-shutdown'],
    tasks: ['qmstop', 'vzstop', 'hastop'],
  },
});

/** Stands still; its memory stays where it is. */
export const suspend = guestVerb({
  title: 'Pause',
  doing: 'Pausing',
  icon: 'debug-pause',
  command: 'proxbox.guest.suspend',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@6',
  hasButton: true,
  takes: {},
  from: ['running'],
  notForContainers: 'Proxmox cannot pause containers reliably.',
  needsQuorum: 'never',
  isLastFirst: true,
  stops: 'It stands still with its memory kept until somebody resumes it.',
  done: () => 'Paused.',
  call: { path: '{guest}/status/suspend', tasks: ['qmpause', 'vzsuspend'] },
});

/** Presses the reset button of a virtual machine. */
export const reset = guestVerb({
  title: 'Reset',
  doing: 'Resetting',
  icon: 'refresh',
  command: 'proxbox.guest.reset',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@5',
  hasButton: true,
  takes: {},
  from: ['running'],
  notForContainers: 'Containers have no reset. Stop and start it instead.',
  needsQuorum: 'never',
  stops: 'Restarted at once, without a shutdown: what was not written to disk is lost.',
  done: () => 'Reset.',
  call: { path: '{guest}/status/reset', tasks: ['qmreset'] },
});
