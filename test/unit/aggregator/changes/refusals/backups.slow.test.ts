import assert from 'node:assert/strict';
import type { unknownBackupRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/unknownBackupRules.ts';
import type { backupRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/volumeRules.ts';
import type { backupOwnerMessages } from '../../../../../src/aggregator/changes/facts/backupOwners/backupOwnerMessages.ts';
import type { ReclaimableSpace } from '../../../../../src/contract/intent/reclaimableSpace.ts';
import { storeBackup } from '../../../../../src/simulator/world/backups.ts';
import { attachBackups } from '../../../../../src/simulator/world/disasters.ts';
import { guestLives } from '../../../../support/alarmLifecycle/guestLives.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import { editRows, rename, setGuest, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import {
  administer,
  editWhere,
  firstBackup,
  freeVolume,
  hideGuest,
  logTask,
  loseThirdNode,
  setOption,
} from '../../../../support/refusals/storageSteps.ts';
import { failRead } from '../../../../support/refusals/withholdings.ts';

const backupOf = (site: Site) => firstBackup(site, 300);
const create = (vmid: number, name = 'wiki') => administer((admin) => admin.create('qemu', vmid, name));
const backUp = administer((admin) => admin.backUp(300));
const destroy = (vmid: number) => administer((admin) => admin.destroy(vmid));
const lose = (vmid: number) => administer((admin) => admin.lose(vmid));
const restoreAs = (vmid: number, params = {}) =>
  administer((admin, site) => admin.restore(backupOf(site), vmid, params));
const omitTasks =
  (type: string): Step =>
  (site) =>
    site.responseEdits.set('nodeTasks', (rows) =>
      (rows as { type: string }[]).filter((row) => row.type !== type),
    );
/** Stores a backup of VMID 300 that no task of this cluster has created. */
const putForeignBackup: Step = [
  (site) => {
    const guest = {
      ...site.guest(300),
      config: new Map([
        ['name', 'foreign'],
        ['meta', 'ctime=1'],
      ]),
    };
    const place = { node: site.node(0).name, storage: 'pbs', startedMs: site.clock.now() };
    storeBackup(site.actualState, { ...place, guest, sizeBytes: 1024, notes: null, isProtected: false });
  },
  wait(5_000),
];
const saveGuests: Step = [wait(90_000), (site) => site.request('GET', '/fleet/backups')];

const deleted = {
  site: { nodes: 1, guests: 0 },
  stage: [create(300), backUp, destroy(300)],
  attempt: freeVolume(backupOf),
};
/** The guest is deleted only by the attempt. */
const living = {
  ...deleted,
  stage: [create(300), backUp],
  executes: true,
  async attempt(site: Site) {
    if (site.actualState.guests.has(300)) await perform(site, destroy(300));
    site.degrader.forgetResponses();
    return deleted.attempt(site);
  },
};
/** Before version 9.2, no log shows which VMID a clone took. */
const withUnnamedClones = { ...deleted.site, release: '8.4' } as const;
const twoClusters = {
  ...deleted,
  prepare: (site: Site) => site.addSpare({ nodes: 1, guests: 1 }),
  stage: [deleted.stage, saveGuests],
};
const failSpare =
  (path: string): Step =>
  ({ spare }) =>
    spare.faults.set({ kind: '500', path });

describeRefusals<typeof backupRules & Omit<typeof backupOwnerMessages, 'mayBeSameGuest' | 'otherCluster'>>(
  'deleting a backup',
  {
    protected: {
      ...deleted,
      code: 'protected',
      hazards: { 'it is protected': editRows('storageContent', () => ({ protected: 1 })) },
    },
    activity: [
      {
        ...deleted,
        code: 'task_running',
        hazards: { 'a restore is running': logTask('vzrestore', 400, { status: 'running' }) },
      },
      {
        ...deleted,
        site: { guests: 0 },
        code: 'node_offline',
        hazards: { 'a node is offline': loseThirdNode },
      },
    ],
    notDeleted: {
      ...deleted,
      code: 'not_deleted',
      hazards: {
        'a restore of its guest has failed': logTask('qmrestore', 300, { status: 'no space' }),
        'the deletion has failed': editWhere('nodeTasks', { type: 'qmdestroy' }, { status: 'locked' }),
      },
    },
    claimed: { ...deleted, code: 'unlisted', hazards: { 'a guest has its VMID': create(300) } },
    ownerHidden: {
      ...deleted,
      site: withUnnamedClones,
      code: 'guests_hidden',
      hazards: {
        'a hidden guest has its VMID': [
          hideGuest(300),
          create(310, 'base'),
          administer((admin) => admin.clone(310, 300)),
        ],
      },
    },
    foreignBackup: {
      ...deleted,
      code: 'foreign_backup',
      hazards: {
        'no task has created it': omitTasks('vzdump'),
        'it has no time': editRows('storageContent', () => ({ ctime: undefined })),
      },
    },
    earlierGuest: {
      ...living,
      site: withUnnamedClones,
      code: 'earlier_guest',
      hazards: {
        'a clone took the VMID of its lost guest': [
          lose(300),
          create(310, 'base'),
          administer((admin) => admin.clone(310, 300)),
          backUp,
        ],
        'a clone without backups took the VMID of a saved guest': [
          saveGuests,
          lose(300),
          create(310, 'base'),
          administer((admin) => admin.clone(310, 300)),
        ],
        'a new guest took that VMID': [lose(300), create(300)],
      },
      harmless: {
        'another guest was cloned between two of its backups': [
          create(310, 'base'),
          administer((admin) => admin.clone(310, 311)),
          backUp,
        ],
      },
    },
    backupUnreadable: {
      ...deleted,
      code: 'backup_unreadable',
      hazards: { 'its configuration cannot be read': failRead('savedConfig') },
    },
    guestNotDeleted: [
      {
        ...deleted,
        code: 'guest_not_deleted',
        hazards: {
          'it was restored with new IDs and a new name': [restoreAs(301, { unique: 1 }), rename(301)],
          'an unsaved guest with its IDs has just been renamed': [
            restoreAs(301),
            omitTasks('qmrestore'),
            rename(301),
          ],
          'a guest has its IDs, without a logged restore': [restoreAs(301), omitTasks('qmrestore')],
          'such a guest has just been lost': [restoreAs(301), omitTasks('qmrestore'), saveGuests, lose(301)],
          'such a guest was lost earlier': [
            restoreAs(301),
            omitTasks('qmrestore'),
            saveGuests,
            lose(301),
            saveGuests,
          ],
          'such a guest has replaced a saved one': [
            create(301, 'mail'),
            saveGuests,
            destroy(301),
            restoreAs(301),
            omitTasks('qmrestore'),
          ],
        },
        harmless: { 'the restored guest was deleted too': [restoreAs(301), saveGuests, destroy(301)] },
      },
      {
        ...living,
        code: 'guest_not_deleted',
        hazards: {
          'a guest has its IDs, and a later backup is foreign': [
            restoreAs(301),
            omitTasks('qmrestore'),
            putForeignBackup,
          ],
          'a guest has the IDs of a later backup': [
            backUp,
            setOption(300, 'smbios1', 'uuid=00000000-0000-4000-8000-000000000001'),
            rename(300),
            administer(async (admin) => admin.restore(await admin.backUp(300), 301)),
            omitTasks('qmrestore'),
          ],
        },
      },
    ],
    ownerUnknown: [
      {
        ...deleted,
        code: 'owner_unknown',
        hazards: {
          'a guest of unknown origin cannot be read': [
            failRead('guestConfig'),
            create(301, 'mail'),
            omitTasks('qmcreate'),
          ],
          'a guest of unknown origin is being created': [
            create(301, 'mail'),
            omitTasks('qmcreate'),
            setGuest(301, { lock: 'create' }),
          ],
        },
      },
      {
        ...twoClusters,
        code: 'owner_unknown',
        hazards: {
          'another cluster has restored it': (site) => {
            attachBackups(site.spare.actualState, site.actualState, 'pbs');
            return guestLives(site, site.spare).restore(`old-${backupOf(site)}`, 400, { unique: 1 });
          },
          'a cluster with its storage does not respond': failSpare('/'),
          'that cluster does not list its tasks': (site) =>
            perform(site, failSpare(`/nodes/${site.spare.nodes[0]}/tasks`)),
          'that cluster hides guests': ({ spare }) =>
            spare.setPermissions([{ path: '/', privileges: ['Sys.Audit', 'Datastore.Audit'] }]),
        },
      },
      {
        ...twoClusters,
        code: 'owner_unknown',
        prepare: [
          twoClusters.prepare,
          ({ spare }) => Object.assign(spare.storage('pbs').configuration, { datastore: 'other' }),
        ],
        stage: [twoClusters.stage, failSpare('/')],
        hazards: {
          'an unreadable cluster was never saved, so that its storages are unknown': (site) =>
            site.configure({
              clusters: site.config.clusters.map((each, index) =>
                index === 1 ? { ...each, name: 'new' } : each,
              ),
            }),
        },
      },
    ],
  },
);

/** The answer has the verdict of the backup's row as its code. */
const unknownOwner = {
  ...deleted,
  stage: [deleted.stage, omitTasks('vzdump')],
  attempt: (site: Site) =>
    answerOf<ReclaimableSpace>(
      site.send('GET', '/intent/clusters/sim/storages/pbs/reclaimable'),
      ({ backup_groups: [row] = [] }) =>
        row?.deletable.length ? { code: null } : { code: row?.verdict ?? 'unlisted', message: row?.message },
    ),
};

describeRefusals<typeof unknownBackupRules>('deleting a backup of an unknown owner', {
  neededOrUnread: [
    { ...unknownOwner, code: 'in_use', hazards: { 'its guest was restored': restoreAs(301) } },
    {
      ...unknownOwner,
      code: 'not_checked',
      hazards: {
        'its configuration cannot be read': failRead('savedConfig'),
        'the log of a backup cannot be read': [
          (site) => site.responseEdits.delete('nodeTasks'),
          failRead('taskLog'),
        ],
      },
    },
    {
      ...unknownOwner,
      prepare: twoClusters.prepare,
      code: 'not_checked',
      hazards: { 'another cluster does not respond': [failSpare('/'), wait(90_000)] },
    },
  ],
  protected: {
    ...unknownOwner,
    code: 'unknown_owner',
    hazards: { 'it is protected': editRows('storageContent', () => ({ protected: 1 })) },
  },
  activity: {
    ...unknownOwner,
    code: 'unknown_owner',
    hazards: { 'a clone is running': logTask('qmclone', 400, { status: 'running' }) },
  },
  ownerHidden: {
    ...unknownOwner,
    code: 'unknown_owner',
    hazards: {
      'a hidden guest has its VMID': [
        hideGuest(300),
        create(310, 'base'),
        administer((admin) => admin.clone(310, 300)),
      ],
    },
  },
  unusualName: {
    ...unknownOwner,
    code: 'unknown_owner',
    hazards: {
      'its name has a space': (site) => {
        const { volumes } = site.actualState;
        const volume = volumes.find(site.node(0).name, backupOf(site)) ?? assert.fail();
        volumes.free(volume);
        volumes.put({ ...volume, volid: `${volume.volid} copy` });
      },
    },
  },
});
