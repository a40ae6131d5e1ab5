import assert from 'node:assert/strict';
import { hourMs, ServerFleet } from './serverFleet.ts';

const dayMs = 24 * hourMs;

describe('a backup server', () => {
  let fleet: ServerFleet;
  beforeEach(() => {
    fleet = new ServerFleet();
  });
  const snapshotRequests = (): string[] =>
    fleet.requests.splice(0).filter((path) => path.includes('/snapshots'));
  const offsiteCopy = () => fleet.offsite.group('copies', 'vm/100').snapshots.at(-1) ?? assert.fail();

  describe('is polled cheaply:', () => {
    it('an idle poll lists no snapshot, and a backup only those of its guest', async () => {
      for (const path of ['vm/100', 'vm/101', 'deep/er/ct/200']) fleet.backUp(path);
      fleet.main.verifyAll('store');
      assert.deepEqual(await fleet.poll(), []);
      assert.equal(snapshotRequests().length, 3);
      await fleet.poll(3);
      assert.deepEqual(snapshotRequests(), []);
      fleet.backUp('vm/101');
      await fleet.poll();
      assert.deepEqual(snapshotRequests(), ['/admin/datastore/store/snapshots?backup-type=vm&backup-id=101']);
    });

    it('a verification by hand makes it list the snapshots again', async () => {
      fleet.backUp();
      await fleet.poll();
      fleet.main.verifyAll('store');
      await fleet.poll();
      assert.equal(fleet.original()?.verification, 'ok');
    });
  });

  describe('is judged by its snapshots:', () => {
    it('damage stays an alarm after the verify job reports OK, and puts older backups in doubt', async () => {
      const job = fleet.main.addJob({ type: 'verify', id: 'daily', store: 'store' });
      fleet.backUp();
      fleet.main.run(job);
      fleet.backUp('vm/100', { isCorrupt: true });
      fleet.main.run(job);
      assert.deepEqual(await fleet.poll(), ['datastoreDamaged']);
      fleet.main.run(job);
      assert.equal(job.lastTask?.status, 'OK');
      assert.deepEqual(await fleet.poll(), ['datastoreDamaged']);
      assert.partialDeepStrictEqual(fleet.original(), { verdict: 'damaged', usableCount: 0 });
    });

    it("a copy does not count as verified because of its original's verification", async () => {
      fleet.backUp();
      fleet.main.verifyAll('store');
      fleet.offsite.run(fleet.addPull());
      await fleet.poll();
      assert.equal(fleet.original()?.verification, 'ok');
      assert.partialDeepStrictEqual(fleet.copies(), [{ server: 'offsite', verification: 'inherited' }]);
      fleet.offsite.verifyAll('copies');
      await fleet.poll();
      assert.equal(fleet.copies()[0]?.verification, 'ok');
    });

    it('not even if both servers and both datastores have the same name', async () => {
      fleet.offsite.node = fleet.main.node;
      fleet.backUp();
      fleet.main.verifyAll('store');
      fleet.offsite.run(fleet.addPull({}, 'store'));
      await fleet.poll();
      assert.equal(fleet.copies()[0]?.verification, 'inherited');
      fleet.offsite.verifyAll('store');
      await fleet.poll();
      assert.equal(fleet.copies()[0]?.verification, 'ok');
    });

    it('a damaged copy stays damaged when a pull resets its verification, also across a restart', async () => {
      const pull = fleet.addPull();
      fleet.backUp();
      fleet.main.verifyAll('store');
      fleet.offsite.run(pull);
      const copy = offsiteCopy();
      copy.isCorrupt = true;
      fleet.offsite.verifyAll('copies');
      assert.deepEqual(await fleet.poll(), ['datastoreDamaged']);
      fleet.backUp();
      fleet.offsite.run(pull);
      assert.equal(copy.verification?.state, 'ok');
      await fleet.restart();
      assert.deepEqual(
        fleet.alarms.map(({ kind }) => kind),
        ['datastoreDamaged'],
      );
      assert.deepEqual(await fleet.poll(), ['datastoreDamaged']);
      copy.isCorrupt = false;
      fleet.offsite.verifyAll('copies');
      assert.deepEqual(await fleet.poll(), []);
    });

    it('an unfinished backup counts only once it has finished', async () => {
      const snapshot = fleet.backUp('vm/100', { size: undefined });
      fleet.offsite.run(fleet.addPull());
      assert.deepEqual(await fleet.poll(), []);
      assert.partialDeepStrictEqual(fleet.original(), { verdict: 'unfinished', usableCount: 0 });
      snapshot.size = 1_000_000;
      assert.deepEqual(await fleet.poll(), []);
      assert.equal(fleet.original()?.verdict, 'usable');
    });

    it('the remains of a backup fail the verify job without damage', async () => {
      fleet.backUp('vm/100', { size: undefined });
      fleet.main.run(fleet.main.addJob({ type: 'verify', id: 'daily', store: 'store' }));
      assert.deepEqual(await fleet.poll(), ['backupServerJobFailed']);
    });

    it('a verified backup with another key is not usable', async () => {
      fleet.storages.set('prod', { 'encryption-key': 'aa:bb' });
      fleet.backUp('vm/100', { fingerprint: 'cc:dd' });
      fleet.main.verifyAll('store');
      await fleet.poll();
      assert.partialDeepStrictEqual(fleet.original(), {
        verdict: 'needsKey',
        verification: 'ok',
        usableCount: 0,
      });
    });

    for (const direction of ['pull', 'push'])
      it(`a ${direction} that reports OK but skips a guest is behind`, async () => {
        for (const path of ['vm/100', 'vm/101', 'vm/102']) fleet.backUp(path);
        const settings = { hiddenGroups: ['vm/100'], groupFilter: ['exclude:group:vm/102'] };
        const owner = direction === 'pull' ? fleet.offsite : fleet.main;
        const push = { remote: fleet.offsite, remoteStore: 'copies', isPush: true, ...settings };
        const job =
          direction === 'pull'
            ? fleet.addPull(settings)
            : owner.addJob({ type: 'sync', id: 'push', store: 'store', sync: push });
        fleet.offsite.datastore('copies');
        assert.deepEqual(await fleet.poll(), []);
        fleet.clock.sleep(hourMs);
        owner.run(job);
        assert.deepEqual(await fleet.poll(), ['backupCopyBehind']);
        assert.deepEqual(
          fleet.servers.all.flatMap(({ jobs }) => jobs.flatMap(({ behindGroups }) => behindGroups)),
          ['vm/100'],
        );
        assert.notEqual(fleet.copies()[0]?.behindSinceMs ?? null, null);
        assert.deepEqual(fleet.copies(102), []);
      });

    it('a backup that was running during the sync is not behind', async () => {
      const snapshot = fleet.backUp('vm/100', { size: undefined });
      await fleet.poll();
      fleet.offsite.run(fleet.addPull());
      snapshot.size = 1_000_000;
      assert.deepEqual(await fleet.poll(2), []);
    });
  });

  describe('raises an alarm for', () => {
    for (const version of ['3.1', '3.2', '4.2'])
      it(`a garbage collection that has only ever failed, in version ${version}`, async () => {
        fleet.main.version = version;
        fleet.main.run(fleet.main.addJob({ type: 'gc', id: 'store', store: 'store' }), { error: 'EACCES' });
        assert.deepEqual(await fleet.poll(), ['backupServerJobFailed']);
      });

    it('a failed job until a run has succeeded', async () => {
      const job = fleet.main.addJob({ type: 'prune', id: 'daily', store: 'store' });
      fleet.main.run(job, { error: 'no space' });
      assert.deepEqual(await fleet.poll(), ['backupServerJobFailed']);
      job.lastTask = { ...(job.lastTask ?? assert.fail()), status: undefined, endtime: undefined };
      assert.deepEqual(await fleet.poll(), ['backupServerJobFailed']);
      fleet.main.run(job);
      assert.deepEqual(await fleet.poll(), []);
    });

    it('a job that has not started an hour after its time', async () => {
      fleet.main.addJob({ type: 'verify', id: 'daily', store: 'store' });
      fleet.clock.sleep(dayMs);
      assert.deepEqual(await fleet.poll(), []);
      fleet.clock.sleep(hourMs);
      assert.deepEqual(await fleet.poll(), ['backupServerJobOverdue']);
    });

    it('a full datastore, once for five clusters', async () => {
      for (const key of ['b', 'c', 'd', 'e']) fleet.storages.set(key, { namespace: key });
      const datastore = fleet.main.datastore('store');
      datastore.usedBytes = datastore.totalBytes * 0.96;
      await fleet.poll();
      assert.partialDeepStrictEqual(fleet.alarms, [{ kind: 'datastoreFull', severity: 'critical' }]);
      assert.equal(fleet.alarms.length, 1);
    });

    it('an unreachable server, but not for the sync that fails because of it', async () => {
      const pull = fleet.addPull();
      fleet.backUp();
      await fleet.poll();
      fleet.main.fault = 'down';
      assert.deepEqual(await fleet.poll(), []);
      fleet.offsite.run(pull, { error: 'client error (Connect)' });
      assert.deepEqual(await fleet.poll(), ['backupServerUnreachable']);
      assert.equal(fleet.servers.backupsOf('prod')?.covers('pbs', 100), false);
      assert.notEqual(fleet.original()?.staleReason ?? null, null);
    });

    for (const mode of ['read-only', 'offline,message=disk%20swap'])
      it(`the maintenance mode ${mode}`, async () => {
        fleet.backUp();
        await fleet.poll();
        fleet.main.datastore('store').maintenance = mode;
        assert.deepEqual(await fleet.poll(), ['datastoreUnavailable']);
        assert.equal(fleet.original()?.usableCount, 1);
      });

    it('missing privileges, which end no alarm and remove no backup', async () => {
      fleet.backUp('vm/100', { isCorrupt: true });
      fleet.main.verifyAll('store');
      fleet.offsite.run(fleet.addPull(), { error: 'failed' });
      await fleet.poll();
      fleet.main.role = 'none';
      fleet.offsite.role = 'auditOnly';
      assert.deepEqual(await fleet.poll(2), [
        'backupServerNotChecked',
        'datastoreDamaged',
        'backupServerNotChecked',
        'backupServerJobFailed',
      ]);
      assert.equal(fleet.servers.backupsOf('prod')?.covers('pbs', 100), false);
    });
  });

  for (const situation of ['off on a schedule', 'unplugged'])
    it(`raises no alarm while it is ${situation}, until its copies are two weeks behind`, async () => {
      fleet.settings = { offsite: { mayBeOff: true } };
      fleet.backUp();
      fleet.offsite.run(fleet.addPull());
      await fleet.poll();
      if (situation === 'unplugged') fleet.offsite.datastore('copies').mountStatus = 'notmounted';
      else fleet.offsite.fault = 'down';
      fleet.backUp();
      fleet.clock.sleep(13 * dayMs);
      await fleet.restart();
      assert.deepEqual(await fleet.poll(2), []);
      assert.partialDeepStrictEqual(fleet.copies(), [{ usableCount: 1, behindSinceMs: null }]);
      assert.notEqual(fleet.copies()[0]?.staleReason, null);
      fleet.clock.sleep(2 * dayMs);
      assert.deepEqual(await fleet.poll(), ['backupCopyBehind']);
    });

  it('raises no alarm for a push that finds its target off on a schedule', async () => {
    fleet.settings = { offsite: { mayBeOff: true } };
    const sync = { remote: fleet.offsite, remoteStore: 'copies', isPush: true };
    const push = fleet.main.addJob({ type: 'sync', id: 'push', store: 'store', sync });
    fleet.offsite.datastore('copies');
    fleet.backUp();
    await fleet.poll();
    fleet.clock.sleep(hourMs);
    fleet.main.run(push, { error: 'client error (Connect)' });
    assert.deepEqual(await fleet.poll(), []);
  });

  describe('keeps equal VMIDs apart', () => {
    it('by namespace', async () => {
      fleet.storages.set('lab', { namespace: 'lab' });
      fleet.backUp('lab/vm/100');
      fleet.offsite.run(fleet.addPull({ ns: 'mirror' }));
      await fleet.poll();
      assert.deepEqual([fleet.original()?.usableCount, fleet.copies()], [0, []]);
      assert.partialDeepStrictEqual(fleet.copies(100, 'lab'), [{ namespace: 'mirror/lab', usableCount: 1 }]);
    });

    it('by owner within one namespace', async () => {
      fleet.storages.set('lab', { username: 'lab@pbs' });
      fleet.backUp('vm/100', {}, 'lab@pbs');
      fleet.offsite.run(fleet.addPull());
      await fleet.poll();
      assert.deepEqual([fleet.original(), fleet.copies()], [undefined, []]);
      assert.deepEqual([fleet.original(100, 'lab')?.usableCount, fleet.copies(100, 'lab').length], [1, 1]);
    });

    it('and attributes the backups to neither cluster if the owner is the same too', async () => {
      fleet.storages.set('lab', {});
      fleet.backUp();
      await fleet.poll();
      assert.deepEqual([fleet.original(), fleet.original(100, 'lab')], [undefined, undefined]);
    });

    it('where two datastores are copied into one namespace', async () => {
      fleet.backUp();
      fleet.offsite.run(fleet.addPull());
      const [own] = fleet.main.group('store', 'vm/100').snapshots;
      fleet.main.group('other', 'vm/100').snapshots.push({ time: fleet.main.now, size: 1_000_000 });
      fleet.offsite.run(
        fleet.offsite.addJob({
          type: 'sync',
          id: 'other',
          store: 'copies',
          sync: { remote: fleet.main, remoteStore: 'other' },
        }),
      );
      await fleet.poll();
      assert.partialDeepStrictEqual(fleet.copies(), [{ usableCount: 1, usableMs: (own?.time ?? 0) * 1000 }]);
    });

    it('on servers with the same private address but different certificates', async () => {
      fleet.storages.set('prod', { fingerprint: 'aa:bb' });
      fleet.storages.set('lab', {
        server: 'pbs.example.net',
        fingerprint: fleet.main.fingerprint.toUpperCase(),
      });
      await fleet.poll();
      assert.deepEqual(fleet.servers.all[0]?.clusters, ['lab']);
    });
  });

  it('finds the copies of a server that is not monitored itself', async () => {
    fleet.monitored = [fleet.offsite];
    fleet.backUp();
    fleet.offsite.run(fleet.addPull());
    await fleet.poll();
    assert.partialDeepStrictEqual(fleet.copies(), [{ server: 'offsite', usableCount: 1 }]);
  });

  it('shows a caller with one cluster neither the jobs nor the other datastores', async () => {
    fleet.storages.set('lab', { datastore: 'lab' });
    fleet.main.addJob({ type: 'verify', id: 'daily', store: 'lab' });
    await fleet.poll();
    assert.deepEqual(
      fleet.servers
        .limitedTo(['prod'])
        .map(({ name, clusters, datastores, jobs }) => [
          name,
          clusters,
          datastores.map((store) => store.name),
          jobs,
        ]),
      [['main', ['prod'], ['store'], []]],
    );
  });
});
