import assert from 'node:assert/strict';
import { hourMs, ServerFleet } from './serverFleet.ts';

const dayMs = 24 * hourMs;

describe('the time limits of a backup server', () => {
  let fleet: ServerFleet;
  beforeEach(() => {
    fleet = new ServerFleet();
  });
  /** Backs up once a day, and prunes the source. */
  const passDays = (days: number, daily?: () => void, { path = 'vm/100', keep = 3 } = {}): void => {
    for (let day = 0; day < days; day++) {
      fleet.clock.sleep(dayMs - hourMs);
      fleet.backUp(path);
      fleet.main
        .group('store', path)
        .snapshots.splice(0, fleet.main.group('store', path).snapshots.length - keep);
      daily?.();
    }
  };
  const syncState = () =>
    fleet.servers.all.flatMap(({ jobs }) => jobs).find(({ type }) => type === 'sync')?.state;
  const isCopyBehind = (): boolean => fleet.copies().some(({ behindSinceMs }) => behindSinceMs !== null);
  const addPush = () =>
    fleet.main.addJob({
      type: 'sync',
      id: 'push',
      store: 'store',
      sync: { remote: fleet.offsite, remoteStore: 'copies', isPush: true },
    });

  /** Each runs a sync once, stops it, and returns what then happens daily. */
  const stoppedSyncs: Record<string, () => (() => void) | undefined> = {
    'a push to a server that may be off keeps failing': () => {
      fleet.settings = { offsite: { mayBeOff: true } };
      const job = addPush();
      fleet.main.run(job);
      return () => fleet.main.run(job, { error: 'authentication failed' });
    },
    'its drive was never seen': () => {
      const job = fleet.addPull();
      fleet.offsite.run(job);
      fleet.offsite.datastore('copies').mountStatus = 'notmounted';
      return () => fleet.offsite.run(job, { error: 'not mounted' });
    },
    'its sync hangs': () => {
      const job = fleet.addPull();
      fleet.offsite.run(job);
      fleet.offsite.hang(job, fleet.offsite.now + 60);
    },
    'its sync has no schedule': () => {
      fleet.offsite.run(Object.assign(fleet.addPull(), { isManual: true }));
    },
    'a manual push has a target that is not monitored': () => {
      fleet.monitored = [fleet.main];
      fleet.main.run(Object.assign(addPush(), { isManual: true }));
    },
    'a pull from a server that is not monitored reports OK': () => {
      fleet.monitored = [fleet.offsite];
      const hiddenGroups: string[] = [];
      const job = fleet.addPull({ hiddenGroups });
      fleet.offsite.run(job);
      hiddenGroups.push('vm/100', 'ct/100');
      return () => fleet.offsite.run(job);
    },
  };
  for (const [situation, stop] of Object.entries(stoppedSyncs))
    for (const retention of [
      { path: 'vm/100', keep: 3 },
      { path: 'ct/100', keep: 1 },
    ])
      it(`the copy of ${retention.path} is behind after two weeks if ${situation}`, async () => {
        passDays(3, undefined, retention);
        const daily = stop();
        passDays(12, daily, retention);
        assert.ok(!(await fleet.poll()).includes('backupCopyBehind'));
        assert.ok(!isCopyBehind());
        await fleet.restart();
        passDays(4, daily, retention);
        assert.ok((await fleet.poll()).includes('backupCopyBehind'));
        assert.ok(isCopyBehind());
      });

  it('a drive that is mounted only between polls is not checked, and not behind', async () => {
    const job = fleet.addPull();
    passDays(2, () => fleet.offsite.run(job));
    await fleet.poll();
    fleet.offsite.datastore('copies').mountStatus = 'notmounted';
    passDays(20, () => fleet.offsite.run(job));
    assert.deepEqual(await fleet.poll(), []);
    assert.equal(syncState(), 'unknown');
  });

  it('the first backup after a long pause may wait for an unplugged drive', async () => {
    const job = fleet.addPull();
    passDays(3, () => fleet.offsite.run(job));
    fleet.clock.sleep(60 * dayMs);
    fleet.offsite.run(job);
    await fleet.poll();
    fleet.offsite.datastore('copies').mountStatus = 'notmounted';
    passDays(4);
    assert.deepEqual(await fleet.poll(), []);
  });

  it('a new sync job is not behind because of old backups', async () => {
    passDays(40, undefined, { keep: 40 });
    fleet.addPull();
    fleet.offsite.datastore('copies').mountStatus = 'notmounted';
    assert.deepEqual(await fleet.poll(), []);
  });

  it('a skipped guest stays behind when its backup is pruned, and when the target stops responding', async () => {
    const job = addPush();
    Object.assign(job.sync ?? {}, { hiddenGroups: ['vm/100'] });
    fleet.offsite.datastore('copies');
    fleet.backUp();
    fleet.clock.sleep(dayMs);
    fleet.main.run(job);
    assert.deepEqual(await fleet.poll(), ['backupCopyBehind']);
    passDays(1, undefined, { keep: 1 });
    assert.deepEqual(await fleet.poll(), ['backupCopyBehind']);
    fleet.offsite.fault = 'down';
    fleet.clock.sleep(hourMs);
    fleet.main.run(job);
    assert.deepEqual(await fleet.poll(2), ['backupCopyBehind', 'backupServerUnreachable']);
  });

  it('the lag of a skipped guest starts at its first missing backup, which was pruned', async () => {
    const hiddenGroups: string[] = [];
    const job = fleet.addPull({ hiddenGroups });
    const copied = fleet.backUp();
    fleet.offsite.run(job);
    hiddenGroups.push('vm/100');
    passDays(40, () => fleet.offsite.run(job));
    await fleet.poll();
    assert.equal(fleet.copies()[0]?.behindSinceMs, copied.time * 1000 + dayMs);
  });

  it('a server that is configured twice is still compared with its copies', async () => {
    fleet.monitored.push(fleet.main);
    fleet.storages.set('prod', { server: '203.0.113.9' });
    const job = fleet.addPull({ hiddenGroups: ['vm/100'] });
    passDays(3, () => fleet.offsite.run(job));
    assert.deepEqual(await fleet.poll(), ['backupCopyBehind']);
    assert.ok(isCopyBehind());
  });

  for (const type of ['sync', 'verify', 'prune', 'gc'] as const)
    it(`a daily ${type} job may run for three days`, async () => {
      const job = type === 'sync' ? addPush() : fleet.main.addJob({ type, id: 'store', store: 'store' });
      fleet.main.run(job);
      fleet.clock.sleep(10 * dayMs);
      fleet.main.hang(job);
      fleet.clock.sleep(2.9 * dayMs);
      assert.deepEqual(await fleet.poll(), []);
      fleet.clock.sleep(0.2 * dayMs);
      assert.deepEqual(await fleet.poll(), ['backupServerJobOverdue']);
    });

  it('a garbage collection is due only after the change of its schedule', async () => {
    const end = fleet.main.now - 5 * 86_400;
    const row = {
      store: 'store',
      upid: 'UPID',
      'last-run-state': 'OK',
      'last-run-endtime': end,
      schedule: 'weekly',
      'next-run': end + 7 * 86_400,
    };
    fleet.intercept = (_server, path) => (path === '/admin/gc' ? [row] : undefined);
    await fleet.poll();
    Object.assign(row, { schedule: 'daily', 'next-run': end + 86_400 });
    assert.deepEqual(await fleet.poll(), []);
    fleet.clock.sleep(3 * dayMs);
    assert.deepEqual(await fleet.poll(), ['backupServerJobOverdue']);
  });

  it('a server that was never seen may be off for two weeks', async () => {
    fleet.settings = { offsite: { mayBeOff: true } };
    fleet.offsite.fault = 'down';
    assert.deepEqual(await fleet.poll(2), []);
    fleet.clock.sleep(15 * dayMs);
    await fleet.restart();
    assert.deepEqual(await fleet.poll(), ['backupServerUnreachable']);
  });

  describe('for work without a listed job:', () => {
    const path = 'office/host/files';
    const addTask = (type: string, id: string, status?: string): void => {
      const { now } = fleet.main;
      fleet.main.addTask({
        worker_type: type,
        worker_id: id,
        starttime: now,
        endtime: status === undefined ? undefined : now,
        status,
      });
      fleet.clock.sleep(hourMs);
    };

    it('the nightly backups of a host may skip a weekend, but not stop', async () => {
      fleet.backUp('host/retired');
      passDays(10, undefined, { path });
      fleet.clock.sleep(3 * dayMs);
      assert.deepEqual(await fleet.poll(), []);
      fleet.clock.sleep(dayMs);
      assert.deepEqual(await fleet.poll(), ['backupServerJobOverdue']);
      fleet.backUp(path);
      assert.deepEqual(await fleet.poll(), []);
    });

    it('two failures of a host are an alarm until it has a backup', async () => {
      addTask('backup', 'store:host/files', 'connection error');
      assert.deepEqual(await fleet.poll(), []);
      addTask('backup', 'store:host/files', 'connection error');
      assert.deepEqual(await fleet.poll(3), ['backupServerJobFailed']);
      fleet.backUp(path);
      assert.deepEqual(await fleet.poll(), []);
    });

    it('the first backup of a host may run for a week', async () => {
      addTask('backup', 'store:host/files');
      fleet.clock.sleep(6 * dayMs);
      assert.deepEqual(await fleet.poll(), []);
      fleet.clock.sleep(dayMs);
      assert.deepEqual(await fleet.poll(), ['backupServerJobOverdue']);
    });

    it('a failed tape job is an alarm until it succeeds', async () => {
      addTask('tape-backup-job', 'store:pool:drive:weekly', 'no media');
      assert.deepEqual(await fleet.poll(3), ['backupServerJobFailed']);
      addTask('tape-backup-job', 'store:pool:drive:weekly', 'OK');
      assert.deepEqual(await fleet.poll(), []);
    });
  });
});
