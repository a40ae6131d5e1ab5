import { defaultReplicationSchedule } from '../../model/storage/replicationSchedule.ts';
import { noEffects } from '../effects.ts';
import type { OptionValues } from '../optionDeclarations.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { replicationMessages as messages } from './replicationMessages.ts';

/** The operations on a guest's replication jobs. A guest has at most one job to each node, so `target` identifies it. */

const common = {
  icon: 'sync',
  menu: null,
  permission: 'manage_jobs',
  // Proxmox VE 9 needs the first on the guest, and 8 the second on `/storage`.
  privileges: ['VM.Replicate', 'Datastore.Allocate'],
  otherPrivilegePath: '/storage',
  supportsTemplates: true,
  confirmsWithNotes: true,
} as const;

const target = {
  type: 'text',
  description: messages.targetOption(),
  hasServerChoices: true,
  autoSelectsOnlyChoice: true,
  validate: (name: string) => (/^[a-z\d][a-z\d.-]{0,62}$/i.test(name) ? null : messages.invalidNode()),
} as const;

const schedule = {
  type: 'text',
  description: messages.scheduleOption(),
  validate: (text: string) =>
    /^[\w*][\w*/:,.~ -]{0,127}$/.test(text) && !text.endsWith(' ') ? null : messages.invalidSchedule(),
} as const;

const newerData = {
  type: 'enum',
  values: ['overwrite'],
  description: messages.newerDataOption(),
  isOptional: true,
} as const;

const syncOf = ({ target: node, newer_data: newer }: OptionValues) =>
  ({ kind: 'overwriteReplica', target: String(node), acceptsNewerData: newer === 'overwrite' }) as const;

const jobPath = '/cluster/replication/{job}';

/** Creates a job, and waits for its first sync. */
export const replicate = declareGuestOperation({
  ...common,
  title: 'Replicate',
  commandTitle: 'Replicate Guest',
  progressTitle: messages.replicateProgress(),
  command: 'proxbox.guest.replicate',
  preview: 'placement',
  options: {
    target: { ...target, description: messages.newTargetOption() },
    schedule: { ...schedule, description: messages.newScheduleOption(), isOptional: true },
  },
  successMessage: messages.replicated,
  noOpMessage: messages.alreadyReplicated,
  effects: ({ target }) => [{ kind: 'createReplica', target: String(target) }],
  call: {
    path: '/cluster/replication',
    parameters: ['id', 'type', 'target', 'schedule', 'rate', 'comment', 'skip-freeze-fs'],
    buildParams: (options) => ({
      type: 'local',
      target: options.target,
      ...(options.schedule !== undefined && { schedule: options.schedule }),
    }),
    taskTypes: [],
  },
});

/** Runs a job now, and waits for the result. */
export const syncReplication = declareGuestOperation({
  ...common,
  title: 'Sync Now',
  commandTitle: 'Sync Replica Now',
  progressTitle: messages.replicateProgress(),
  command: 'proxbox.guest.syncReplication',
  options: { target, newer_data: newerData },
  successMessage: messages.synced,
  effects: (options) => [syncOf(options)],
  call: { path: '{node}/replication/{job}/schedule_now', taskTypes: [] },
});

export const scheduleReplication = declareGuestOperation({
  ...common,
  title: 'Change Schedule',
  commandTitle: 'Change Replication Schedule',
  progressTitle: messages.changeProgress(),
  command: 'proxbox.guest.scheduleReplication',
  ignoredLocks: 'any',
  options: { target, schedule, newer_data: newerData },
  defaultOptions: () => ({ schedule: defaultReplicationSchedule }),
  successMessage: messages.scheduled,
  noOpMessage: messages.scheduled,
  effects: (options) => [{ ...syncOf(options), ifJobIs: 'enabled' }],
  call: {
    method: 'PUT',
    path: jobPath,
    parameters: ['schedule', 'digest'],
    buildParams: (options) => ({ schedule: options.schedule }),
    taskTypes: [],
  },
});

export const enableReplication = declareGuestOperation({
  ...common,
  title: 'Enable Replication',
  progressTitle: messages.changeProgress(),
  command: 'proxbox.guest.enableReplication',
  ignoredLocks: 'any',
  options: { target, newer_data: newerData },
  successMessage: messages.enabled,
  noOpMessage: messages.enabled,
  effects: (options) => [syncOf(options)],
  call: {
    method: 'PUT',
    path: jobPath,
    parameters: ['disable', 'digest'],
    buildParams: () => ({ disable: 0 }),
    taskTypes: [],
  },
});

export const disableReplication = declareGuestOperation({
  ...common,
  title: 'Disable Replication',
  progressTitle: messages.changeProgress(),
  command: 'proxbox.guest.disableReplication',
  ignoredLocks: 'any',
  options: { target },
  successMessage: messages.disabled,
  noOpMessage: messages.disabled,
  effects: noEffects,
  call: {
    method: 'PUT',
    path: jobPath,
    parameters: ['disable', 'digest'],
    buildParams: () => ({ disable: 1 }),
    taskTypes: [],
  },
});

/** Removes a job with its replica, and creates it again. That is the only repair for a job without a common snapshot. */
export const repairReplication = declareGuestOperation({
  ...common,
  title: 'Repair Replication',
  progressTitle: messages.repairProgress(),
  command: 'proxbox.guest.repairReplication',
  options: { target },
  successMessage: messages.repaired,
  effects: ({ target }) => [{ kind: 'removeReplica', target: String(target) }],
  call: { isDelete: true, path: jobPath, taskTypes: [] },
});

/** Removes a job with its replica. A replica that was kept would make every later job fail. */
export const removeReplication = declareGuestOperation({
  ...common,
  title: 'Remove Replication',
  progressTitle: messages.removeProgress(),
  command: 'proxbox.guest.removeReplication',
  preview: 'placement',
  options: { target },
  successMessage: messages.removed,
  noOpMessage: messages.noJob,
  effects: ({ target }) => [{ kind: 'removeReplica', target: String(target) }],
  call: { isDelete: true, path: jobPath, taskTypes: [] },
});
