import { guestOperationMessages } from './guestOperationMessages.ts';
import { declareGuestOperation } from './guestVerb.ts';

/** Declarations of the operations that change the power state of a guest. */

export const start = declareGuestOperation({
  title: 'Start',
  doing: guestOperationMessages.startProgress(),
  icon: 'play',
  command: 'proxbox.guest.start',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@1',
  hasButton: true,
  takes: {},
  from: ['stopped'],
  // A hibernated guest has this lock, and starting it resumes it.
  despiteLock: 'suspended',
  isHandedToHa: true,
  stops: null,
  done: () => guestOperationMessages.started(),
  call: { path: '{guest}/status/start', tasks: ['qmstart', 'vzstart', 'hastart'] },
});

export const resume = declareGuestOperation({
  title: 'Resume',
  doing: guestOperationMessages.resumeProgress(),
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
  done: () => guestOperationMessages.resumed(),
  call: { path: '{guest}/status/resume', tasks: ['qmresume', 'vzresume'] },
});

/** Asks the guest OS to shut down. */
export const shutdown = declareGuestOperation({
  title: 'Shut Down',
  doing: guestOperationMessages.shutdownProgress(),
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
  stops: guestOperationMessages.shutdownWarning(),
  done: () => guestOperationMessages.shutDown(),
  call: {
    path: '{guest}/status/shutdown',
    parameters: ['timeout'],
    tasks: ['qmshutdown', 'vzshutdown', 'hastop'],
  },
});

export const reboot = declareGuestOperation({
  title: 'Reboot',
  doing: guestOperationMessages.rebootProgress(),
  icon: 'debug-restart',
  command: 'proxbox.guest.reboot',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@3',
  hasButton: true,
  takes: {},
  from: ['running'],
  // A reboot needs quorum. Without it, Proxmox shuts the guest down and then refuses to start it.
  stops: guestOperationMessages.rebootWarning(),
  done: () => guestOperationMessages.rebooted(),
  call: { path: '{guest}/status/reboot', tasks: ['qmreboot', 'vzreboot'] },
});

/** Powers the guest off without a shutdown. */
export const stop = declareGuestOperation({
  title: 'Stop',
  doing: guestOperationMessages.stopProgress(),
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
  stops: guestOperationMessages.stopWarning(),
  done: () => guestOperationMessages.stopped(),
  call: {
    path: '{guest}/status/stop',
    parameters: ['overrule-shutdown'],
    tasks: ['qmstop', 'vzstop', 'hastop'],
  },
});

/** Pauses a VM and keeps its state in RAM. */
export const suspend = declareGuestOperation({
  title: 'Pause',
  doing: guestOperationMessages.pauseProgress(),
  icon: 'debug-pause',
  command: 'proxbox.guest.suspend',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@6',
  hasButton: true,
  takes: {},
  from: ['running'],
  notForContainers: guestOperationMessages.pauseNotForContainers(),
  needsQuorum: 'never',
  isLastFirst: true,
  stops: guestOperationMessages.pauseWarning(),
  done: () => guestOperationMessages.paused(),
  call: { path: '{guest}/status/suspend', tasks: ['qmpause', 'vzsuspend'] },
});

/** Performs a hard reset of a VM. */
export const reset = declareGuestOperation({
  title: 'Reset',
  doing: guestOperationMessages.resetProgress(),
  icon: 'refresh',
  command: 'proxbox.guest.reset',
  privileges: ['VM.PowerMgmt'],
  menu: '2_operate@5',
  hasButton: true,
  takes: {},
  from: ['running'],
  notForContainers: guestOperationMessages.resetNotForContainers(),
  needsQuorum: 'never',
  stops: guestOperationMessages.resetWarning(),
  done: () => guestOperationMessages.reset(),
  call: { path: '{guest}/status/reset', tasks: ['qmreset'] },
});
