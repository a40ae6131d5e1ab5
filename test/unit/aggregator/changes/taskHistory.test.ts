import assert from 'node:assert/strict';
import type { TaskHistory } from '../../../../src/aggregator/changes/facts/cluster/taskHistory.ts';
import {
  deletionAfter,
  isUnbrokenSince,
  lastGapBetween,
  lifeAt,
} from '../../../../src/aggregator/collect/vmids/vmidTimeline.ts';
import {
  archiveName,
  backupTask,
  failed,
  historyOf,
  type LoggedTask,
  restoreTask,
  running,
  task,
} from './taskLogs.ts';

type Cases = Record<string, readonly LoggedTask[]>;

function describeProof(
  claim: string,
  ask: (history: TaskHistory) => unknown,
  cases: { holds: Cases; fails: Cases },
): void {
  describe(claim, () => {
    for (const [verdict, table] of Object.entries(cases))
      for (const [title, tasks] of Object.entries(table))
        it(`${verdict} with ${title}`, async () =>
          assert.equal(Boolean(await ask(await historyOf(tasks))), verdict === 'holds'));
  });
}

describe('the evidence in the task logs', () => {
  const elsewhere = { node: 'pve2' };
  const early = task('qmstart', 999, 1);
  const destroy = task('qmdestroy', 300, 200);
  const name = archiveName(300, 100);
  const wideTypes = [
    'qmcreate',
    'vzrestore',
    'qmclone',
    'move_volume',
    'qmimport',
    'imgcopy',
    'download',
    'ociregistrypull',
    'qmtunnel',
  ];

  describeProof('that a task may use the volumes of VM 300', (history) => history.runningFor(300), {
    holds: Object.fromEntries(
      wideTypes.map((type) => [`any running ${type}`, [task(type, 999, 1, running)]]),
    ),
    fails: { 'a finished task': [task('qmmove', 300, 1)] },
  });

  describeProof('that VM 300 was deleted', (history) => history.deletionOf(300), {
    holds: {
      'a later failed start': [destroy, task('qmstart', 300, 300, failed)],
      'a later deletion of a volume': [destroy, task('imgdel', 300, 300)],
    },
    fails: {
      'a failed deletion': [{ ...destroy, ...failed }],
      'the deletion of another guest': [task('qmdestroy', 3000, 200)],
      'a later start': [destroy, task('vzstart', 300, 300)],
      'a later failed restore': [destroy, task('vzrestore', 300, 300, failed)],
    },
  });

  describeProof(
    'that a disk from second 100 is of the last VM 300',
    (history) => history.isFromLastGuest(300, 'pve1', 100),
    {
      holds: {
        'a creation in that second': [task('qmcreate', 300, 100)],
        'a later failed creation': [early, task('qmcreate', 300, 200, failed)],
      },
      fails: {
        'a later restore': [task('qmcreate', 300, 1), task('qmrestore', 300, 101)],
        'only the log of another node': [{ ...early, ...elsewhere }],
      },
    },
  );

  describeProof('that they reach back to second 100', (history) => history.reachesBackTo(100), {
    holds: { 'a task in that second': [task('qmstart', 999, 100), destroy] },
    fails: { 'no tasks': [], 'one shorter log': [early, task('qmstart', 999, 101, elsewhere)] },
  });

  it('does not reach back while a node is unread', async () =>
    assert.ok(!(await historyOf([early], ['pve2'])).reachesBackTo(100)));

  describeProof(
    'that VM 300 was created empty',
    (history) => history.currentPeriodOf(300).start?.type === 'created',
    {
      holds: { 'a later clone of it': [task('qmcreate', 300, 1), task('qmclone', 300, 2)] },
      fails: {
        'no tasks': [],
        'a failed creation': [task('qmcreate', 300, 1, failed)],
        'a running restore': [task('qmcreate', 300, 1), task('qmrestore', 300, 2, running)],
      },
    },
  );

  describeProof(
    'that a clone may have taken VMID 300 from second 100 to 200',
    (history) => lastGapBetween(history.timelines.of(300), 100, 200),
    {
      holds: {
        'one at the start': [task('qmclone', 999, 100)],
        'one at the end': [task('vzclone', 999, 200)],
      },
      fails: {
        'a clone that names its VMID': [
          task('qmclone', 999, 150, { log: 'creating a clone of VM 999 with ID 301' }),
        ],
        'clones outside of that time': [task('qmclone', 999, 99), destroy, task('qmclone', 999, 201)],
      },
    },
  );

  describeProof(
    'that VM 300 may have been replaced since second 100',
    (history) => !isUnbrokenSince(history.timelines.of(300), 100),
    {
      holds: {
        'a restore in that second': [task('qmrestore', 300, 100)],
        'any clone': [task('qmclone', 999, 200)],
      },
      fails: { 'earlier and unrelated tasks': [task('qmcreate', 300, 99), task('qmcreate', 301, 200)] },
    },
  );

  it('limits a life by the nearest creation and deletion, but not by a restore', async () => {
    const { timelines } = await historyOf([
      task('qmdestroy', 300, 50),
      task('qmcreate', 300, 100),
      task('qmrestore', 300, 150),
      destroy,
      task('qmcreate', 300, 250),
    ]);
    assert.deepEqual(lifeAt(timelines.of(300), 101), { fromSeconds: 100, untilSeconds: 200 });
    assert.deepEqual(lifeAt(timelines.of(301), 100), {
      fromSeconds: Number.NEGATIVE_INFINITY,
      untilSeconds: Number.POSITIVE_INFINITY,
    });
  });

  describeProof(
    'that the VM 300 of second 100, formerly 299, was deleted',
    (history) => deletionAfter(history.timelines.of(300), 'qemu', 100, 299),
    {
      holds: {
        'a restore of its own backup': [restoreTask(300, 150, name), destroy],
        'a restore of its former VMID': [restoreTask(300, 150, archiveName(299, 1)), destroy],
      },
      fails: {
        'an earlier deletion': [task('qmdestroy', 300, 99)],
        'a restore after the deletion': [backupTask(300, 100), destroy, restoreTask(300, 250, name)],
        'a running deletion': [{ ...destroy, ...running }],
        'a failed deletion': [{ ...destroy, ...failed }],
        'the deletion of a container': [task('vzdestroy', 300, 200)],
        'a creation in between': [task('qmcreate', 300, 150), destroy],
        "a restore of another guest's backup": [restoreTask(300, 150, archiveName(400, 1)), destroy],
        'a restore of a container': [task('vzrestore', 300, 150, { log: name }), destroy],
        'a restore with an unreadable log': [task('qmrestore', 300, 150), destroy],
      },
    },
  );

  const backup = backupTask(300, 100);
  const withLog = (from: string, to: string) => [{ ...backup, log: backup.log?.replace(from, to) }];
  describeProof(
    'that this cluster created a backup',
    (history) => history.hasCreatedBackup({ volid: `pbs:backup/${name}`, vmid: 300, ctime: 100 }),
    {
      holds: {
        'a task that ended in that second': [{ ...backup, endtime: 100 }],
        'a running job for all guests': [{ ...backup, id: '', ...running }],
      },
      fails: {
        'another storage': withLog('pbs', 'pbs2'),
        'the default storage': withLog(' --storage pbs', ''),
        'another archive': withLog("Z'", "Z.old'"),
        'an unfinished backup': withLog('VM 300', 'VM 3000'),
        'an unreadable log': [{ ...backup, log: undefined }],
        'a later task': [{ ...backup, startSeconds: 101 }],
        'an earlier task': [{ ...backup, startSeconds: 90, endtime: 99 }],
        'other tasks': [
          { ...backup, id: '301' },
          { ...backup, type: 'qmrestore' },
        ],
      },
    },
  );

  const always = { fromSeconds: 0, untilSeconds: Number.POSITIVE_INFINITY };
  const archive = { name, vmid: 300, namedSeconds: 100 };
  describeProof(
    'that this cluster may have written an archive',
    (history) => history.mayHaveWritten(archive, always),
    {
      holds: {
        'its task': [backup],
        'an unreadable log': [{ ...backup, log: undefined }],
        'logs that begin later': [destroy],
      },
      fails: { 'a task for another archive': withLog(name, 'other') },
    },
  );

  it('rules out an archive from outside a life', async () => {
    for (const life of [{ fromSeconds: 101 }, { untilSeconds: 99 }])
      assert.equal(await (await historyOf([backup])).mayHaveWritten(archive, { ...always, ...life }), false);
  });

  const file = { name: 'vzdump-qemu-300', vmid: 300, namedSeconds: 100_000 };
  const writtenAt = (hours: number) => [
    early,
    backupTask(300, file.namedSeconds + hours * 3_600, { log: file.name }),
  ];
  describeProof(
    'that this cluster may have written a file',
    (history) => history.mayHaveWritten(file, always),
    {
      holds: { 'an eastern time zone': writtenAt(-14), 'a western time zone': writtenAt(12) },
      fails: { 'no such time zone': writtenAt(15) },
    },
  );
});
