import { backupJobMessages as messages } from './backupJobMessages.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';

/** The operations that put a guest into a backup job. None removes a guest from a job, or changes a retention. */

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
  },
  defaultOptions: () => ({ schedule: defaultBackupSchedule }),
  successMessage: ({ storage, schedule }) => messages.created({ storage, schedule }),
  noOpMessage: ({ storage, schedule }) => messages.created({ storage, schedule }),
  effects: ({ storage }) => [{ kind: 'scheduleBackups', by: { newJobTo: String(storage) } }],
  call: {
    path: '/cluster/backup',
    parameters: ['id', 'vmid', 'storage', 'schedule', 'mode', 'compress', 'prune-backups', 'notes-template'],
    // Without its own retention, the job would apply that of the storage to all of the guest's backups there.
    buildParams: ({ storage, schedule }, { vmid }) => ({
      vmid,
      storage,
      schedule,
      mode: 'snapshot',
      'prune-backups': 'keep-all=1',
      'notes-template': '{{guestname}}',
    }),
    taskTypes: [],
  },
});

/** Enables a job that selects the guest, and thereby also resumes the backups of the job's other guests. */
export const enableBackupJob = declareGuestOperation({
  ...common,
  title: 'Enable Backup Job',
  progressTitle: messages.enableProgress(),
  command: 'proxbox.guest.enableBackupJob',
  options: { job },
  successMessage: messages.enabled,
  noOpMessage: messages.enabled,
  effects: ({ job }) => [{ kind: 'scheduleBackups', by: { job: String(job) } }],
  call: {
    method: 'PUT',
    path: jobPath,
    parameters: ['enabled'],
    buildParams: () => ({ enabled: 1 }),
    taskTypes: [],
  },
});
