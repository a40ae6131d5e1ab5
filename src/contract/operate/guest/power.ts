import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** Declarations of the operations that change the power state of a guest. */

export const start = declareGuestOperation({
  title: 'Start',
  commandTitle: 'Start Guest',
  progressTitle: guestOperationMessages.startProgress(),
  icon: 'play',
  command: 'proxbox.guest.start',
  isImmediate: true,
  preview: 'placement',
  privileges: ['VM.PowerMgmt'],
  menu: 'daily@2',
  options: {},
  allowedStates: ['stopped'],
  // A hibernated guest has this lock, and starting it resumes it.
  ignoredLocks: 'suspended',
  isForwardedToHa: true,
  successMessage: () => guestOperationMessages.started(),
  effects: () => [{ kind: 'runGuest' }],
  call: { path: '{guest}/status/start', taskTypes: ['qmstart', 'vzstart', 'hastart'] },
});

export const resume = declareGuestOperation({
  title: 'Resume',
  commandTitle: 'Resume Guest',
  progressTitle: guestOperationMessages.resumeProgress(),
  icon: 'debug-continue',
  command: 'proxbox.guest.resume',
  isImmediate: true,
  privileges: ['VM.PowerMgmt'],
  menu: 'daily@2',
  options: {},
  allowedStates: ['paused', 'io-error', 'suspended', 'prelaunch', 'postmigrate', 'watchdog'],
  ignoredLocks: 'any',
  needsQuorum: 'never',
  successMessage: () => guestOperationMessages.resumed(),
  effects: () => [{ kind: 'runGuest' }],
  call: { path: '{guest}/status/resume', taskTypes: ['qmresume', 'vzresume'] },
});

/** Asks the guest OS to shut down. */
export const shutdown = declareGuestOperation({
  title: 'Shut Down',
  commandTitle: 'Shut Down Guest',
  progressTitle: guestOperationMessages.shutdownProgress(),
  icon: 'stop-circle',
  command: 'proxbox.guest.shutdown',
  privileges: ['VM.PowerMgmt'],
  menu: 'daily@3',
  options: {},
  allowedStates: ['running'],
  needsQuorum: 'ifManaged',
  isForwardedToHa: true,
  runsInReverseOrder: true,
  warning: guestOperationMessages.shutdownWarning(),
  successMessage: () => guestOperationMessages.shutDown(),
  effects: () => [{ kind: 'stopGuest' }],
  call: {
    path: '{guest}/status/shutdown',
    parameters: ['timeout'],
    taskTypes: ['qmshutdown', 'vzshutdown', 'hastop'],
  },
});

export const reboot = declareGuestOperation({
  title: 'Reboot',
  commandTitle: 'Reboot Guest',
  progressTitle: guestOperationMessages.rebootProgress(),
  icon: 'debug-restart',
  command: 'proxbox.guest.reboot',
  privileges: ['VM.PowerMgmt'],
  menu: 'daily@4',
  options: {},
  allowedStates: ['running'],
  // A reboot needs quorum. Without it, Proxmox shuts the guest down and then refuses to start it.
  warning: guestOperationMessages.rebootWarning(),
  warnsWithNotes: true,
  successMessage: () => guestOperationMessages.rebooted(),
  effects: () => [{ kind: 'interruptGuest' }],
  call: { path: '{guest}/status/reboot', taskTypes: ['qmreboot', 'vzreboot'] },
});

/** Powers the guest off without a shutdown. */
export const stop = declareGuestOperation({
  title: 'Stop',
  commandTitle: 'Stop Guest',
  progressTitle: guestOperationMessages.stopProgress(),
  icon: 'circle-slash',
  command: 'proxbox.guest.stop',
  privileges: ['VM.PowerMgmt'],
  menu: 'daily@5',
  options: {},
  excludedStates: ['stopped'],
  needsQuorum: 'ifManaged',
  isForwardedToHa: true,
  runsInReverseOrder: true,
  warning: guestOperationMessages.stopWarning(),
  successMessage: () => guestOperationMessages.stopped(),
  effects: () => [{ kind: 'stopGuest' }],
  call: {
    path: '{guest}/status/stop',
    parameters: ['overrule-shutdown'],
    taskTypes: ['qmstop', 'vzstop', 'hastop'],
  },
});

/** Pauses a VM and keeps its state in RAM. */
export const suspend = declareGuestOperation({
  title: 'Pause',
  commandTitle: 'Pause Guest',
  progressTitle: guestOperationMessages.pauseProgress(),
  icon: 'debug-pause',
  command: 'proxbox.guest.suspend',
  privileges: ['VM.PowerMgmt'],
  menu: 'manage@5',
  options: {},
  allowedStates: ['running'],
  containerUnsupportedReason: guestOperationMessages.pauseNotForContainers(),
  needsQuorum: 'never',
  runsInReverseOrder: true,
  warning: guestOperationMessages.pauseWarning(),
  successMessage: () => guestOperationMessages.paused(),
  effects: () => [{ kind: 'stopGuest', isPause: true }],
  call: { path: '{guest}/status/suspend', taskTypes: ['qmpause', 'vzsuspend'] },
});

/** Performs a hard reset of a VM. */
export const reset = declareGuestOperation({
  title: 'Reset',
  commandTitle: 'Reset Guest',
  progressTitle: guestOperationMessages.resetProgress(),
  icon: 'refresh',
  command: 'proxbox.guest.reset',
  privileges: ['VM.PowerMgmt'],
  menu: 'manage@6',
  options: {},
  allowedStates: ['running'],
  containerUnsupportedReason: guestOperationMessages.resetNotForContainers(),
  needsQuorum: 'never',
  warning: guestOperationMessages.resetWarning(),
  successMessage: () => guestOperationMessages.reset(),
  effects: () => [{ kind: 'interruptGuest' }],
  call: { path: '{guest}/status/reset', taskTypes: ['qmreset'] },
});
