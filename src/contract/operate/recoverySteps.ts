import { noEffects } from './effects.ts';
import { addToBackupJob } from './guest/backupJobs.ts';
import { start } from './guest/power.ts';
import { type OperationTable, privilegesOn } from './operationDeclaration.ts';
import { operationMessages as messages } from './operationMessages.ts';

/** A step needs a free `vmid` and a `node`. The options have their own schemas. */
const restore = {
  subject: 'newGuest',
  effects: noEffects,
  options: {},
  permission: 'operate_guests',
  preconditions: { quorum: 'always' },
  isCancellable: true,
} as const;

const edit = {
  subject: 'guest',
  progressTitle: messages.configureProgress(),
  command: null,
  cli: { stepOf: 'recover' },
  permission: 'operate_guests',
  preconditions: { quorum: 'always', needsNode: true },
} as const;

/** A step for a guest whose configuration `root` moves away from an offline node. */
const moved = {
  subject: 'guest',
  command: null,
  cli: { stepOf: 'recover' },
  options: { from: { type: 'text', description: messages.movedFromOption() } },
  permission: 'operate_guests',
} as const;

/** The operations that restore or move a guest, put back its settings, and take its original out of service. */
export const recoveryOperations = {
  /** Restores a backup as a new, stopped guest. */
  restore: {
    ...restore,
    title: messages.restoreBackup(),
    shortTitle: messages.restore(),
    progressTitle: messages.restoreProgress(),
    command: 'proxbox.guest.restoreBackup',
    cli: { stepOf: 'restore' },
    requiredPrivileges: ({ guestPath }) => privilegesOn(guestPath, 'VM.Allocate'),
    preview: 'placement',
  },
  /** Restores a backup as a disconnected copy, starts it and stops it. */
  test_restore: {
    ...restore,
    title: messages.testRestore(),
    progressTitle: messages.testRestoreProgress(),
    command: 'proxbox.guest.testRestore',
    cli: { stepOf: 'test-restore' },
    requiredPrivileges: ({ guestPath }) =>
      privilegesOn(guestPath, 'VM.Allocate', 'VM.PowerMgmt', 'VM.Config.Options', 'VM.Config.Network'),
  },
  /** Changes nothing, and ends once the guest has left the offline node. */
  await_move: {
    ...moved,
    title: messages.awaitMove(),
    progressTitle: messages.awaitMoveProgress(),
    // VM.Audit belongs to monitoring. Here, it would make a token for watching count as one that can operate.
    requiredPrivileges: () => [],
    preconditions: { quorum: 'always', ignoredLocks: 'any' },
    effects: noEffects,
  },
  /** A start before which the guards check the former node again. */
  start_moved: {
    ...moved,
    title: messages.startMoved(),
    progressTitle: start.progressTitle,
    requiredPrivileges: ({ guestPath }) => privilegesOn(guestPath, 'VM.PowerMgmt'),
    preconditions: { quorum: 'always', needsNode: true, needsHa: 'ifManaged', ignoredLocks: 'suspended' },
    effects: ({ from }) => [{ kind: 'runGuest', movedFrom: String(from) }],
  },
  /** Makes HA release a frozen resource, starts its guest if `state` is `started`, and requests that state. */
  unfreeze: {
    ...moved,
    title: messages.unfreeze(),
    progressTitle: messages.unfreezeProgress(),
    options: {
      ...moved.options,
      state: {
        type: 'enum',
        values: ['started', 'stopped', 'disabled'],
        description: messages.stateOption(),
      },
    },
    permission: 'manage_ha',
    requiredPrivileges: () => privilegesOn('/', 'Sys.Console'),
    preconditions: { quorum: 'always', needsNode: true, needsHa: 'always', ignoredLocks: 'any' },
    effects: ({ from, state }) =>
      state === 'started' ? [{ kind: 'runGuest', movedFrom: String(from) }] : [],
  },
  configure: {
    ...edit,
    title: messages.configure(),
    options: {},
    requiredPrivileges: ({ guestPath }) => privilegesOn(guestPath, 'VM.Config.Network'),
    preview: 'placement',
    effects: noEffects,
  },
  set_boot: {
    ...edit,
    title: messages.setBoot(),
    options: {
      start_at_boot: { type: 'flag', description: messages.startAtBootOption(), isOptional: true },
      eject_missing: { type: 'flag', description: messages.ejectOption(), isOptional: true },
    },
    requiredPrivileges: ({ guestPath }) => privilegesOn(guestPath, 'VM.Config.Options'),
    effects: ({ start_at_boot: isOn }) => (isOn ? [{ kind: 'runGuest' }] : []),
  },
  remove_from_backup_job: {
    subject: 'guest',
    title: messages.removeFromBackupJob(),
    progressTitle: messages.removeFromBackupJobProgress(),
    command: null,
    cli: { stepOf: 'retire-originals' },
    options: { job: { ...addToBackupJob.options.job, description: messages.leftJobOption() } },
    permission: 'manage_jobs',
    requiredPrivileges: () => privilegesOn('/', 'Sys.Modify'),
    preconditions: { quorum: 'always', ignoredLocks: 'any' },
    effects: noEffects,
  },
} as const satisfies OperationTable;
