import type { NewBackupJob } from '../newBackupJob.ts';
import { newJobParams } from '../newBackupJob.ts';
import { validateRetention } from '../retention.ts';
import { backupJobMessages as messages } from './backupJobMessages.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';

/** The operations that put a guest into a backup job. None ends a guest's backups, or changes a retention. */

const common = {
  icon: 'calendar',
  menu: null,
  permission: 'manage_jobs',
  privileges: ['Sys.Modify'],
  privilegePath: '/',
  storagePrivilege: 'Datastore.Allocate',
  supportsTemplates: true,
  ignoredLocks: 'any',
  confirmsWithNotes: true,
} as const;

const job = {
  type: 'text',
  description: messages.jobOption(),
  hasServerChoices: true,
  autoSelectsOnlyChoice: true,
  // The ID of a job in the old file `vzdump.cron` has a colon.
  validate: (id: string) => (/^\w[\w:.-]{0,63}$/.test(id) ? null : messages.invalidJob()),
} as const;

const validateVmids = (text: string): string | null =>
  /^[1-9]\d{2,8}(?:,[1-9]\d{2,8}){0,999}$/.test(text) ? null : messages.invalidVmids();

/** Parses an option that lists VMIDs. */
export function parseVmidList(text: unknown): number[] {
  return typeof text === 'string' ? text.split(',').map(Number) : [];
}

const jobPath = '/cluster/backup/{job}';

/** The schedule that is proposed for a new job. */
export const defaultBackupSchedule = '02:00';

/** Adds a guest to a job's list, or removes it from the job's exclusions. */
export const addToBackupJob = declareGuestOperation({
  ...common,
  title: 'Add to Backup Job',
  progressTitle: messages.addProgress(),
  command: 'proxbox.guest.addToBackupJob',
  options: { job },
  successMessage: messages.added,
  noOpMessage: messages.added,
  effects: ({ job }) => [{ kind: 'scheduleBackups', by: { job: String(job) } }],
  call: { method: 'PUT', path: jobPath, parameters: ['vmid', 'exclude', 'delete'], taskTypes: [] },
});

/** Creates a job for a guest. Further guests with the same options join that job. */
export const createBackupJob = declareGuestOperation({
  ...common,
  title: 'Create Backup Job',
  progressTitle: messages.addProgress(),
  command: 'proxbox.guest.createBackupJob',
  options: {
    storage: {
      type: 'text',
      description: messages.storageOption(),
      hasServerChoices: true,
      autoSelectsOnlyChoice: true,
    },
    schedule: {
      type: 'text',
      description: messages.scheduleOption(),
      validate: (text: string) =>
        /^[\w*][\w*/:,.~ -]{0,127}$/.test(text) && !text.endsWith(' ') ? null : messages.invalidSchedule(),
    },
    job: {
      type: 'text',
      description: messages.newJobOption(),
      isOptional: true,
      // Proxmox creates a job with a longer ID, but cannot delete it.
      validate: (id: string) => (/^[a-z][\w-]{1,49}$/i.test(id) ? null : messages.invalidNewJob()),
    },
    retention: {
      type: 'text',
      description: messages.newRetentionOption(),
      isOptional: true,
      validate: validateRetention,
    },
    all: { type: 'flag', description: messages.allOption(), isOptional: true },
    exclude: {
      type: 'text',
      description: messages.excludeOption(),
      isOptional: true,
      validate: validateVmids,
    },
    pool: { type: 'pool', description: messages.poolOption(), isOptional: true },
  },
  validate({ all, exclude, pool }) {
    if (all === true) return pool === undefined ? null : messages.allOrPool();
    return exclude === undefined ? null : messages.excludeNeedsAll();
  },
  defaultOptions: () => ({ schedule: defaultBackupSchedule }),
  successMessage: ({ storage, schedule }) => messages.created({ storage, schedule }),
  noOpMessage: ({ storage, schedule }) => messages.created({ storage, schedule }),
  effects: (options) => [{ kind: 'createBackupJob', job: options as NewBackupJob }],
  call: {
    path: '/cluster/backup',
    parameters: [
      'id',
      'vmid',
      'all',
      'exclude',
      'pool',
      'storage',
      'schedule',
      'mode',
      'compress',
      'prune-backups',
      'remove',
      'notes-template',
    ],
    buildParams: (options, { vmid }) => newJobParams(options, [vmid]),
    taskTypes: [],
  },
});

function describeEnabled({
  job,
  without,
}: {
  readonly job: string;
  readonly without?: string | undefined;
}): string {
  return without === undefined ? messages.enabled({ job }) : messages.enabledWithout({ job, without });
}

/** Enables a job that selects the guest, and thereby also resumes the backups of the job's other guests. */
export const enableBackupJob = declareGuestOperation({
  ...common,
  title: 'Enable Backup Job',
  progressTitle: messages.enableProgress(),
  command: 'proxbox.guest.enableBackupJob',
  options: {
    job,
    without: {
      type: 'text',
      description: messages.withoutOption(),
      isOptional: true,
      validate: validateVmids,
    },
  },
  successMessage: describeEnabled,
  noOpMessage: describeEnabled,
  effects: ({ job, without }) => [
    {
      kind: 'scheduleBackups',
      by: { job: String(job), ...(without !== undefined && { without: parseVmidList(without) }) },
    },
  ],
  call: {
    method: 'PUT',
    path: jobPath,
    parameters: ['enabled', 'vmid', 'exclude'],
    buildParams: () => ({ enabled: 1 }),
    taskTypes: [],
  },
});
