import type {
  jobRules,
  pruningRules,
} from '../../../../../src/aggregator/changes/checks/guards/backups/jobRules.ts';
import { needReasons } from '../../../../../src/aggregator/changes/checks/guards/backups/neededMessages.ts';
import type { neededRules } from '../../../../../src/aggregator/changes/checks/guards/backups/neededRules.ts';
import { pruningMessages } from '../../../../../src/aggregator/changes/checks/guards/backups/pruningMessages.ts';
import type {
  retentionRules,
  unapprovedRules,
} from '../../../../../src/aggregator/changes/checks/guards/backups/retentionRules.ts';
import type { oldBackupRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/oldBackupRules.ts';
import type { JobChange, RetentionPreview } from '../../../../../src/contract/intent/jobChange.ts';
import type { ReclaimableSpace } from '../../../../../src/contract/intent/reclaimableSpace.ts';
import { nfs } from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { SimBackupJob } from '../../../../../src/simulator/world/model.ts';
import {
  approveDeletion,
  listReclaimable,
  requestsPath,
} from '../../../../support/alarmLifecycle/freeSpace.ts';
import {
  addDailyBackups,
  backupsOn,
  damageNewest,
  previewPath,
  queueRestore,
  requestOverwrite,
  turnOffPruning,
} from '../../../../support/alarmLifecycle/retention.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  dayMs,
  deleteBackups,
  editRows,
  minuteMs,
  setBackupJob,
  setGuest,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { answerOf, checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import type { RefusalScenario } from '../../../../support/refusals/scenario.ts';
import {
  addBrokenRow,
  administer,
  clearTasks,
  editWhere,
  logTask,
  loseThirdNode,
  setOption,
} from '../../../../support/refusals/storageSteps.ts';
import { failRead, revoke, showOnly } from '../../../../support/refusals/withholdings.ts';

const keepAll = { retention: 'keep-all=1' };
const toJob = ({ clock }: Site, fields: Partial<SimBackupJob>): SimBackupJob => ({
  id: 'other',
  storage: 'nas',
  retention: 'keep-last=5',
  nextRunMs: clock.now() + dayMs,
  settings: {},
  ...fields,
});
const addJob =
  (fields: Partial<SimBackupJob> = {}): Step =>
  (site) =>
    site.actualState.backupJobs.push(toJob(site, fields));
const setSpareJob =
  (fields: Partial<SimBackupJob> = {}): Step =>
  (site) => {
    site.spare.actualState.backupJobs = [toJob(site, fields)];
    site.spare.actualState.revision += 1;
  };
const failSpare =
  (path: string): Step =>
  ({ spare }) =>
    spare.faults.set({ kind: '500', path });
const create = (name: string, kind: 'qemu' | 'lxc' = 'qemu') =>
  administer((admin) => admin.create(kind, 100, name));
const backUp = (params = {}) => administer((admin) => admin.backUp(100, { storage: 'nas', ...params }));
const lose = administer((admin) => admin.lose(100));
const retainOnStorage =
  (retention: string): Step =>
  (site) =>
    Object.assign(site.storage('nas').configuration, { 'prune-backups': retention });
const inherit = { retention: undefined };

/** One of the ways in which the job `nightly` starts to back up guest 100. */
const path = (verb: string, options: object, job: Partial<SimBackupJob>) => ({
  site: { nodes: 1, guests: 1 },
  stage: [
    (site: Site) => {
      site.actualState.backupJobs = [toJob(site, { id: 'nightly', ...job })];
      site.actualState.pools.set('team', '');
    },
    backUp(),
  ],
  attempt: checkStep({ verb, vmid: 100, options }),
});
const add = path('add_to_backup_job', { job: 'nightly' }, { vmids: [999] });
const enable = path('enable_backup_job', { job: 'nightly' }, { isDisabled: true });
const createJob = path('create_backup_job', { storage: 'nas', schedule: '02:00' }, { vmids: [999] });
const joinPool = {
  ...path('set_pool', { pool: 'team' }, { pool: 'team' }),
} as const;
const withSpare = (base: Pick<RefusalScenario, 'attempt'> & { stage: Step }) => ({
  ...base,
  prepare: (site: Site) => site.addSpare({ nodes: 1, guests: 1 }),
  stage: [base.stage, wait(minuteMs)],
});
const sharedDirectory = {
  code: 'shared_retention',
  message: messagePattern(pruningMessages.sharedDirectory),
};
/** The next run of a job with `keep-last=2` removes the first of the two backups. */
const losesOldest = [backUp(), setBackupJob({ retention: 'keep-last=2' })];
const secondNode = { nodes: 2, guests: 1 };
const onlyOnSecondNode = setBackupJob({ node: 'sim-n02' });
const twoBackups = [backUp(), setBackupJob({ retention: 'keep-last=1' })];

describeRefusals<typeof jobRules & typeof pruningRules>('giving a guest a backup job', {
  sharedDirectory: [
    {
      ...withSpare(add),
      ...sharedDirectory,
      hazards: { 'it would prune the same VMID of another cluster': setSpareJob(keepAll) },
      harmless: {
        "the other cluster's job is disabled": setSpareJob({ isDisabled: true }),
        "the other cluster's job omits that VMID": setSpareJob({ vmids: [999] }),
        'the guests are of different types': [setSpareJob(), lose, create('dns', 'lxc')],
        'both clusters keep everything': [setSpareJob(keepAll), setBackupJob(keepAll)],
        'the other cluster is unreachable': [setSpareJob(), failSpare('/'), wait(minuteMs)],
      },
    },
    {
      ...withSpare(add),
      ...sharedDirectory,
      prepare: (site) => {
        const others = ['server', 'export', 'subdir'].map((key, index) => ({
          ...nfs,
          storage: `other${index}`,
          configuration: { ...nfs.configuration, [key]: 'other' },
        }));
        site.addSpare({
          nodes: 1,
          guests: 1,
          spec: { storages: [nfs, { ...nfs, storage: 'alias' }, ...others] },
        });
        site.spare.actualState.backupJobs = others.map(({ storage }) =>
          toJob(site, { id: storage, storage }),
        );
      },
      hazards: { 'the other cluster has another name for the share': setSpareJob({ storage: 'alias' }) },
    },
    {
      ...withSpare(createJob),
      ...sharedDirectory,
      hazards: {
        "another cluster would prune a new job's backups": setSpareJob(),
        "the other cluster's retention is unknown": [setSpareJob(inherit), failSpare('/nodes')],
      },
    },
    {
      ...withSpare(enable),
      ...sharedDirectory,
      hazards: { 'a job is enabled beside that of another cluster': setSpareJob() },
    },
    {
      ...withSpare(joinPool),
      ...sharedDirectory,
      hazards: { "a pool's job shares a folder with another cluster": setSpareJob() },
    },
    {
      ...withSpare(add),
      code: 'retention_unknown',
      hazards: {
        "the other cluster's jobs cannot be read": failSpare('/cluster/backup'),
        "the other cluster's guests cannot be read": failSpare('/cluster/resources'),
      },
    },
  ],
  sharedRetention: [
    {
      ...add,
      code: 'shared_retention',
      hazards: {
        "its pool's job uses the storage": [setGuest(100, { pool: 'team' }), addJob({ pool: 'team' })],
        'only the new job prunes': addJob(keepAll),
        "the other job uses the node's default storage": [
          addJob(),
          editWhere('backupJobs', { id: 'other' }, { storage: undefined }),
        ],
        'the other job is enabled by default': [
          addJob({ id: 'first', vmids: [999] }),
          addJob(),
          editRows('backupJobs', () => ({ enabled: undefined })),
        ],
      },
      harmless: {
        'the other jobs write elsewhere, or omit the guest': [
          addJob({ storage: 'pbs' }),
          addJob({ storage: null }),
          addJob({ node: 'elsewhere' }),
          addJob({ excludedVmids: [100] }),
          addJob({ pool: 'team' }),
        ],
      },
    },
    {
      ...createJob,
      code: 'shared_retention',
      hazards: {
        "the other job inherits the storage's retention": [addJob(inherit), retainOnStorage('keep-last=1')],
        'the other job has the old option maxfiles': addJob({ ...inherit, settings: { maxfiles: '1' } }),
        'only one rule of the other job prunes': addJob({ retention: 'keep-all=0,keep-last=0,keep-daily=1' }),
      },
      harmless: {
        'no other job prunes': [
          addJob(keepAll),
          addJob(inherit),
          addJob({ retention: 'keep-last=0' }),
          addJob({ settings: { remove: '0' } }),
        ],
      },
    },
    {
      ...enable,
      site: { nodes: 1, guests: 2 },
      code: 'shared_retention',
      hazards: { 'another of its guests has a second job': addJob({ vmids: [101] }) },
    },
    {
      ...enable,
      site: secondNode,
      code: 'shared_retention',
      hazards: { "a job for its guest's node has the guest": addJob({ node: 'sim-n01' }) },
      harmless: {
        'each node has its own job': [setBackupJob({ node: 'sim-n01' }), addJob({ node: 'sim-n02' })],
      },
    },
    {
      ...joinPool,
      code: 'shared_retention',
      hazards: { 'a guest with a job joins a pool with one': addJob() },
      harmless: {
        'it changes between pools with jobs': [
          setGuest(100, { pool: 'old' }),
          addJob({ pool: 'old' }),
          addJob({ id: 'weekly', pool: 'team' }),
        ],
      },
    },
  ],
  poolHidden: {
    ...add,
    stage: [add.stage, revoke('Pool.Audit')],
    code: 'retention_unknown',
    message: /Pool\.Audit/,
    hazards: {
      'a hidden pool has a job': addJob({ pool: 'team' }),
      'a hidden pool has a disabled job': addJob({ pool: 'team', isDisabled: true }),
    },
    harmless: { 'both jobs keep everything': [addJob({ pool: 'team' }), setBackupJob(keepAll)] },
  },
  pruning: {
    ...add,
    code: 'retention_unknown',
    message: messagePattern(pruningMessages.pruningNotChecked),
    hazards: {
      'the preview fails': failRead('prunePreview'),
      'the preview has a malformed row': addBrokenRow('prunePreview'),
      'the preview omits the VMID': editRows('prunePreview', () => ({ vmid: undefined })),
      'the preview omits the type': editRows('prunePreview', () => ({ type: undefined })),
      'the retention cannot be read': [setBackupJob(inherit), failRead('backupDefaults')],
      'the default storage cannot be read': [
        editRows('backupJobs', () => ({ storage: undefined })),
        failRead('backupDefaults'),
      ],
    },
    harmless: {
      'the job keeps everything': [failRead('prunePreview'), setBackupJob(keepAll)],
      'a renamed file has no VMID': editRows('prunePreview', () => ({ vmid: undefined, mark: 'renamed' })),
    },
  },
  membersHidden: {
    ...enable,
    site: { nodes: 1, guests: 2 },
    code: 'retention_unknown',
    message: /VM\.Audit/,
    hazards: {
      'a job for all guests includes hidden ones': showOnly(100),
      'a job lists a hidden guest': [showOnly(100), setBackupJob({ vmids: [100, 101] })],
    },
    harmless: { 'the job lists only visible guests': [showOnly(100), setBackupJob({ vmids: [100] })] },
  },
  otherGuestsBackups: [
    {
      ...add,
      code: 'other_guest_backups',
      hazards: {
        'a lost guest had its VMID': [lose, create('test'), backUp()],
        'the task log was lost with that guest': [lose, create('test'), clearTasks],
        "that guest's backup follows one of a deleted guest": [
          administer((admin) => admin.destroy(100)),
          create('mail'),
          backUp(),
          lose,
          create('test'),
        ],
      },
      harmless: {
        'that guest was deleted': [administer((admin) => admin.destroy(100)), create('test')],
        'the backups are its own, without a task log': [clearTasks, showOnly(100)],
        'the task log proves that unreadable backups are its own': failRead('savedConfig'),
      },
    },
    {
      ...add,
      site: { nodes: 2, guests: 1 },
      code: 'other_guest_backups',
      hazards: {
        'the guest was replaced on another node': [
          setOption(100, 'meta', 'ctime=1'),
          logTask('qmcreate', 100, { on: 1 }),
        ],
      },
    },
    {
      ...add,
      code: 'retention_unknown',
      message: messagePattern(pruningMessages.ownerNotChecked),
      hazards: {
        'a backup cannot be read': [clearTasks, failRead('savedConfig')],
        'the guest cannot be read': [clearTasks, failRead('guestConfig', /current/)],
        "a container's origin cannot be read": [lose, create('dns', 'lxc'), backUp(), failRead('nodeTasks')],
      },
    },
  ],
  removesBackups: [
    {
      ...add,
      code: 'shorter_retention',
      hazards: {
        "the storage's retention would remove a backup": [
          backUp(),
          setBackupJob(inherit),
          retainOnStorage('keep-last=1'),
        ],
      },
      harmless: {
        'the second backup is protected': [
          backUp({ protected: 1 }),
          setBackupJob({ retention: 'keep-last=1' }),
        ],
      },
    },
    {
      ...enable,
      site: { guests: 6 },
      stage: [enable.stage, setBackupJob({ storage: 'pbs', retention: 'keep-last=99' })],
      code: 'shorter_retention',
      hazards: {
        'the last guest of another node would lose a backup': editWhere(
          'prunePreview',
          { vmid: '105' },
          { mark: 'remove' },
        ),
      },
    },
    {
      ...joinPool,
      code: 'shorter_retention',
      hazards: {
        "a pool's job would remove a backup": twoBackups,
        "a pool's second job would remove a backup": [
          backUp(),
          addJob({ pool: 'team', retention: 'keep-last=1' }),
          editRows('backupJobs', () => ({ enabled: undefined })),
        ],
      },
      harmless: {
        "the pool's job writes to a directory": [failRead('prunePreview'), setBackupJob({ storage: null })],
        "the pool's job is disabled": [twoBackups, setBackupJob({ isDisabled: true })],
        "the pool's job runs on another node": [twoBackups, setBackupJob({ node: 'elsewhere' })],
        'the job already includes the guest': [twoBackups, setBackupJob({ pool: undefined })],
      },
    },
    {
      ...joinPool,
      site: secondNode,
      code: 'shorter_retention',
      hazards: {
        "a pool's job would remove a backup once the guest is on its node": [twoBackups, onlyOnSecondNode],
      },
    },
    {
      ...add,
      site: secondNode,
      stage: [add.stage, setBackupJob({ storage: 'local', retention: 'keep-last=1' })],
      code: 'shorter_retention',
      hazards: {
        'the guest has left backups on another node': addDailyBackups(100, 2, {
          storage: 'local',
          node: 'sim-n02',
        }),
      },
    },
  ],
  stillNeeded: [
    {
      ...add,
      stage: [add.stage, losesOldest],
      code: 'backup_needed',
      hazards: { 'the next run would remove the backup of an overwrite': requestOverwrite() },
    },
    {
      ...enable,
      stage: [enable.stage, losesOldest],
      code: 'backup_needed',
      hazards: { 'the next run would remove the only usable backup': damageNewest(1) },
    },
    {
      ...joinPool,
      stage: [joinPool.stage, losesOldest],
      code: 'backup_needed',
      hazards: { "a pool's job would remove the backup of an overwrite": requestOverwrite() },
    },
  ],
  shorterThanDisabledJob: {
    ...add,
    code: 'shorter_retention',
    message: messagePattern(pruningMessages.wouldShorten),
    hazards: {
      'a disabled job inherits a longer retention': [
        addJob({ isDisabled: true, ...inherit }),
        retainOnStorage('keep-last=6'),
      ],
      'a disabled job has a further rule': [
        addJob({ isDisabled: true }),
        addJob({ isDisabled: true, retention: 'keep-last=1,keep-yearly=1' }),
      ],
      'a disabled job keeps everything': [
        addJob({ isDisabled: true, vmids: [999] }),
        addJob({ isDisabled: true, ...keepAll }),
      ],
    },
    harmless: {
      'the disabled jobs keep as many, or omit the guest': [
        addJob({ isDisabled: true }),
        addJob({ isDisabled: true, vmids: [999], ...keepAll }),
      ],
      'the guest has no backups there': [
        addJob({ isDisabled: true, ...keepAll }),
        setBackupJob({ storage: 'local' }),
      ],
    },
  },
});

describeRefusals('enabling a job for the guests of an offline node', {
  pruning: {
    ...enable,
    site: { guests: 3 },
    stage: [enable.stage, loseThirdNode],
    code: 'retention_unknown',
    hazards: { 'its storage is local to each node': setBackupJob({ storage: 'local' }) },
  },
});

describeRefusals('joining a pool beside a job for all guests', {
  sharedRetention: {
    site: { nodes: 1, guests: 1, spec: { hasBackupJob: false, pools: { team: '' } } },
    stage: [
      { id: 'all', all: 1 },
      { id: 'pool', pool: 'team' },
    ].map(
      (job): Step =>
        (site) =>
          site.operatorApi.write('POST', '/cluster/backup', {
            storage: 'pbs',
            schedule: '03:00',
            'prune-backups': 'keep-daily=30',
            ...(job as object),
          }),
    ),
    attempt: checkStep({ verb: 'set_pool', vmid: 100, options: { pool: 'team' } }),
    code: 'shared_retention',
    hazards: {
      'their retentions differ': (site) =>
        site.operatorApi.write('PUT', '/cluster/backup/all', { 'prune-backups': 'keep-monthly=12' }),
    },
  },
});

const setRetention = (retention: string) =>
  checkStep({ verb: 'set_retention', node: 'sim-n01', options: { job: 'nightly', retention } });
/** The checks that remain when a request is approved. */
const requested = (change: JobChange = { retention: 'keep-last=2' }) => ({
  ...enable,
  attempt: (site: Site) =>
    answerOf<RetentionPreview>(
      site.send('POST', previewPath, { cluster: 'sim', change: { job: 'nightly', ...change } }),
      ({ blocker, notes }) => blocker ?? { code: null, warnings: notes },
    ),
});

/** The weekly rule keeps the newer of two backups in one week, and so displaces the last one of the earlier month. */
const spanTwoMonths: Step = (site) => {
  const times = ['2025-09-30T12:00Z', '2025-10-01T12:00Z'];
  for (const [index, backup] of backupsOn(site).entries())
    Object.assign(backup, { ctime: Date.parse(times[index] ?? '') / 1000 });
};

describeRefusals<typeof retentionRules & typeof unapprovedRules>('changing a retention', {
  sharedDirectory: {
    ...withSpare(requested()),
    ...sharedDirectory,
    hazards: { 'another cluster saves the same VMID there': setSpareJob(keepAll) },
  },
  sharedRetention: {
    ...requested({ enable: true }),
    code: 'shared_retention',
    hazards: { 'the guest would get a second job': addJob() },
  },
  poolHidden: {
    ...requested(),
    stage: [enable.stage, revoke('Pool.Audit')],
    code: 'retention_unknown',
    hazards: { 'a hidden pool has a job': addJob({ pool: 'team' }) },
  },
  membersHidden: {
    ...requested(),
    site: { nodes: 1, guests: 2 },
    code: 'retention_unknown',
    hazards: {
      'a guest is hidden': showOnly(100),
      "the job's pool is hidden": [setBackupJob({ pool: 'team' }), revoke('Pool.Audit')],
    },
  },
  previewUnread: {
    ...requested(),
    code: 'retention_unknown',
    hazards: { 'the preview fails': failRead('prunePreview') },
  },
  otherGuestsBackups: {
    ...requested(),
    code: 'other_guest_backups',
    hazards: { 'a lost guest had the VMID': [lose, create('test'), backUp()] },
  },
  stillNeeded: {
    ...requested(),
    stage: [enable.stage, backUp()],
    code: 'backup_needed',
    hazards: { 'the next run would remove the backup of an overwrite': requestOverwrite() },
    harmless: {
      'the next run keeps the backup of an overwrite': requestOverwrite(1),
      'the job already removes it, and will keep more': [
        setBackupJob({ retention: 'keep-last=1' }),
        requestOverwrite(),
      ],
    },
  },
  existingBackups: [
    {
      ...enable,
      site: secondNode,
      stage: [enable.stage, onlyOnSecondNode],
      attempt: setRetention('keep-last=9'),
      code: 'retention_needs_approval',
      hazards: {
        'its guest is on another node today': setBackupJob(keepAll),
        'that guest has left backups on a local storage': [
          setBackupJob({ ...keepAll, storage: 'local' }),
          addDailyBackups(100, 1, { storage: 'local', node: 'sim-n02' }),
        ],
      },
      harmless: {
        'the local backups are on a node where the job never runs': [
          setBackupJob({ ...keepAll, storage: 'local' }),
          addDailyBackups(100, 1, { storage: 'local' }),
        ],
      },
    },
    {
      ...enable,
      stage: [enable.stage, backUp(), setBackupJob({ retention: 'keep-monthly=2' })],
      attempt: setRetention('keep-weekly=1,keep-monthly=2'),
      code: 'retention_needs_approval',
      hazards: { 'a further rule removes a backup that the job keeps': spanTwoMonths },
    },
    {
      ...enable,
      attempt: setRetention('keep-last=9'),
      code: 'retention_needs_approval',
      hazards: {
        'the job keeps everything': setBackupJob(keepAll),
        'the job never prunes': setBackupJob({ settings: { remove: '0' } }),
        'its node never prunes': turnOffPruning(),
        "the storage's retention is longer": [setBackupJob(inherit), retainOnStorage('keep-yearly=1')],
      },
      harmless: {
        'it prunes although its node does not': [
          turnOffPruning(),
          setBackupJob({ settings: { remove: '1' } }),
        ],
        "the storage's retention is shorter": [setBackupJob(inherit), retainOnStorage('keep-last=1')],
      },
    },
  ],
});

const editOldest =
  (fields: object): Step =>
  (site) =>
    Object.assign(oldestOf(site)?.backup ?? {}, fields);
const oldestOf = (site: Site) => backupsOn(site)[0];
const deleteOldest = {
  site: add.site,
  stage: [backUp(), backUp()],
  attempt: (site: Site) =>
    answerOf<ReclaimableSpace>(
      site.send('GET', `/intent/clusters/sim/storages/nas/reclaimable?backup=${oldestOf(site)?.volid}`),
      ({ kept, volumes }) => kept[0] ?? { code: volumes.length > 0 ? null : 'not_listed' },
    ),
};

describeRefusals<typeof oldBackupRules>("deleting an existing guest's backup", {
  protected: {
    ...deleteOldest,
    code: 'protected',
    hazards: { 'it is protected': editOldest({ isProtected: true }) },
  },
  activity: {
    ...deleteOldest,
    code: 'tasks_hidden',
    hazards: { 'the tasks cannot be read': failRead('nodeTasks') },
  },
  otherOwner: {
    ...deleteOldest,
    code: 'other_owner',
    hazards: { 'a lost guest had the VMID': [lose, create('test'), backUp()] },
  },
});

/** Requests the deletion of all but two backups, and asks whether the request still applies. */
const thinning = {
  site: add.site,
  stage: [
    [backUp(), backUp(), backUp(), backUp()],
    async (site: Site) =>
      approveDeletion(site, await listReclaimable(site, 'nas', null, 'sim', 'keep-last=2')),
  ],
  attempt: (site: Site) =>
    answerOf<{ live: string; along: { message: string }[] | null }>(
      site.send('GET', `${requestsPath}/1/comparison`),
      ({ live, along }) =>
        live === 'same' ? { code: null } : { code: 'kept', message: along?.[0]?.message },
    ),
};
const deleteNewest: Step = (site) => {
  for (const backup of backupsOn(site).slice(-1)) site.actualState.volumes.free(backup);
};

describeRefusals<typeof neededRules>('removing a backup that is still needed', {
  named: [
    {
      ...deleteOldest,
      code: 'named_by_request',
      hazards: { 'an overwrite will restore it': requestOverwrite() },
      harmless: {
        'an overwrite will restore another backup': requestOverwrite(1),
        'the overwrite was rejected': [
          requestOverwrite(),
          (site) => site.request('POST', `${requestsPath}/1/reject`, { reason: 'withdrawn' }),
        ],
      },
    },
    {
      ...deleteOldest,
      code: 'named_by_run',
      hazards: {
        'a restore of it is queued': queueRestore('restore'),
        'a test of it is queued': queueRestore('test_restore'),
      },
    },
    {
      ...deleteOldest,
      stage: [deleteOldest.stage, administer((admin) => admin.destroy(100))],
      code: 'named_by_run',
      hazards: { "a deleted guest's restore is queued": queueRestore('restore') },
    },
    {
      ...deleteOldest,
      code: 'named_elsewhere',
      hazards: { 'another cluster will restore it': queueRestore('restore', 'spare') },
    },
  ],
  onlyUsable: {
    ...requested({ retention: 'keep-last=3' }),
    stage: [enable.stage, backUp(), backUp()],
    code: 'backup_needed',
    message: messagePattern(needReasons.onlyUsable),
    hazards: { 'the newer backups are damaged': damageNewest(2) },
    harmless: {
      'one newer backup is usable': damageNewest(1),
      'the usable backup is protected': [damageNewest(2), editOldest({ isProtected: true })],
      'all backups are damaged': damageNewest(3),
    },
  },
  approvedCount: {
    ...thinning,
    code: 'kept',
    message: messagePattern(needReasons.approvedCount),
    hazards: { 'a backup that it keeps was deleted': deleteNewest },
    harmless: { 'a new backup has replaced that one': [deleteNewest, backUp()] },
  },
  newestUsable: {
    ...deleteOldest,
    code: 'newest_usable',
    hazards: {
      'it is the only one': deleteBackups(100, 1),
      'the newer one cannot be read': failRead('savedConfig'),
    },
  },
  newestTested: {
    ...deleteOldest,
    code: 'newest_tested',
    hazards: { 'only it was verified': editOldest({ verification: 'ok' }) },
  },
});
