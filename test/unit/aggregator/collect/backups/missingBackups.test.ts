import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { buildGuest, buildStorage } from '../../../../support/fleetBuilders.ts';
import { BackupCluster, finishedLine, hourMs, jobStartLine, nightly } from './backupCluster.ts';

const contentPath = '/nodes/pve1/storage/pbs/content';
const auditor = { '/': { 'Sys.Audit': 1, 'Datastore.Audit': 1 } };
const operator = { '/': { 'Sys.Audit': 1, 'Datastore.Allocate': 1 } };

describe('a backup that was removed from its storage', () => {
  let cluster: BackupCluster;

  const list = (...vmids: number[]): void =>
    void cluster.responses.set(
      contentPath,
      vmids.map((vmid) => ({ volid: `pbs:${vmid}`, vmid, ctime: 1 })),
    );
  const grant = (permissions: object): void => {
    cluster.permissions = permissions;
    cluster.responses.set('/access/permissions', permissions);
  };
  /** Runs some polling rounds, and returns the job's missing guests and whether its storage was checked. */
  async function checkAfter(durationMs: number) {
    await cluster.clock.advance(durationMs);
    for (let round = 0; round < 3; round += 1) {
      await cluster.tracker.readAll();
      await cluster.clock.advance(5_000);
    }
    const job = cluster.tracker.summary.status?.jobs?.[0];
    return [job?.missingVmids, job?.isStorageChecked];
  }
  const listCount = (): number => cluster.calls.filter((path) => path === contentPath).length;

  beforeEach(() => {
    cluster = new BackupCluster();
    const storages = [buildStorage('pbs', { node: null, nodes: ['pve1'], content: ['backup'] })];
    cluster.records = { ...cluster.records, storages };
    cluster.jobs = [nightly];
    cluster.addRun(10);
    grant(operator);
    list(101, 103, 201);
  });

  it('is missing in the first result', async () => {
    assert.deepEqual(await cluster.states(), ['ok', 'missing', 'ok', 'ok']);
    assert.equal(cluster.tracker.summary.status?.jobs?.[0]?.state, 'missing');
  });

  for (const [kind, onSecondNode, missing, nodes] of [
    ['local', [201], [], ['pve1']],
    ['really shared', [101, 102, 103], [201], [null]],
  ] as const)
    it(`is looked for on every node of a directory that is marked as shared, and is ${kind}`, async () => {
      const storages = [
        buildStorage('pbs', { type: 'dir', node: null, nodes: ['pve1', 'pve2'], content: ['backup'] }),
      ];
      cluster.records = { ...cluster.records, storages };
      list(101, 102, 103);
      cluster.responses.set(
        '/nodes/pve2/storage/pbs/content',
        onSecondNode.map((vmid) => ({ volid: `pbs:${vmid}`, vmid, ctime: 1 })),
      );
      assert.deepEqual(await checkAfter(0), [missing, true]);
      assert.deepEqual(
        cluster.record(101).copies.map(({ node }) => node),
        nodes,
      );
    });

  const availability = () => [...cluster.tracker.availability.values()].map(({ state }) => state);

  it('is not found although its job succeeded, and not checked without the privilege', async () => {
    await checkAfter(0);
    assert.deepEqual(availability(), ['usable', 'notFound', 'usable', 'usable']);
    grant(auditor);
    cluster.restart();
    await checkAfter(0);
    assert.deepEqual(availability(), Array(4).fill('notVisible'));
  });

  it('differs from a corrupt one, which stays corrupt while the storage cannot be listed', async () => {
    const results = { 101: ['failed', 'failed'], 102: ['ok', 'failed'], 103: ['failed', 'ok'], 201: [null] };
    cluster.responses.set(
      contentPath,
      Object.entries(results).flatMap(([vmid, states]) =>
        states.map((state, ctime) => ({
          volid: `pbs:${vmid}/${ctime}`,
          vmid,
          ctime,
          verification: state && { state, upid: 'UPID:pbs:1:2:3:6B34E857:verificationjob:main:root@pam:' },
        })),
      ),
    );
    assert.deepEqual(await cluster.states(), ['corrupt', 'corrupt', 'ok', 'ok']);
    assert.deepEqual(availability(), ['corrupt', 'newestCorrupt', 'usable', 'usable']);
    cluster.responses.set(contentPath, new Error('offline'));
    await checkAfter(hourMs);
    assert.deepEqual(cluster.tracker.summary.status?.corruptVmids, [101, 102]);
    assert.deepEqual(availability().slice(2), ['unknown', 'unknown']);
  });

  it('is noticed guest by guest on a storage that is too slow to list', async () => {
    cluster.responses.set(contentPath, new HttpFailure('timeout', '', 'too slow'));
    for (const vmid of [101, 102, 103, 201])
      cluster.responses.set(
        `${contentPath}?vmid=${vmid}`,
        vmid === 102 ? [] : [{ volid: `pbs:${vmid}`, vmid }],
      );
    assert.deepEqual(await checkAfter(0), [[102], true]);
    await checkAfter(hourMs / 2);
    assert.equal(listCount(), 1 + 2 * 4);
  });

  it('is looked for less and less often on a storage that keeps failing', async () => {
    cluster.responses.set(contentPath, new Error('offline'));
    for (let step = 0; step < 24; step += 1) await checkAfter(hourMs / 12);
    assert.equal(listCount(), 5);
  });

  it('is noticed with one request per half hour', async () => {
    list(101, 102, 103, 201);
    assert.deepEqual(await checkAfter(0), [[], true]);
    list(101, 103, 201);
    assert.deepEqual([await checkAfter(hourMs / 4), listCount()], [[[], true], 1]);
    assert.deepEqual([await checkAfter(hourMs / 4), listCount()], [[[102], true], 2]);
  });

  it('stays missing while the storage cannot be listed', async () => {
    await checkAfter(0);
    cluster.responses.set(contentPath, new Error('timeout'));
    assert.deepEqual(await checkAfter(hourMs), [[102], true]);
    cluster.restart();
    assert.deepEqual(await checkAfter(0), [[], false]);
  });

  it('is not reported for a guest that is newer than the last run', async () => {
    const guests = [...cluster.records.guests, buildGuest(104, { node: 'pve1' })];
    cluster.records = { ...cluster.records, guests };
    assert.deepEqual(await checkAfter(0), [[102], true]);
  });

  it('is not reported for a new guest that reuses the VMID', async () => {
    const startMs = cluster.clock.now() - hourMs;
    const task = { upid: 'destroy', type: 'qmdestroy', node: 'pve1', vmid: 102, user: null, status: 'OK' };
    cluster.tracker.reader.vmids.addTasks([{ ...task, startMs, endMs: startMs }]);
    assert.deepEqual(await checkAfter(0), [[], true]);
  });

  it('is neither reported nor listed without the privileges', async () => {
    grant(auditor);
    list();
    assert.deepEqual([await checkAfter(0), listCount()], [[[], false], 0]);
  });

  it('is not reported if the privileges were revoked since they were last read', async () => {
    cluster.responses.set('/access/permissions', auditor);
    list();
    assert.deepEqual(await checkAfter(0), [[], false]);
  });

  it('is not reported if a row of the list is invalid', async () => {
    cluster.responses.set(contentPath, [{ vmid: 102 }]);
    assert.deepEqual(await checkAfter(0), [[], false]);
  });

  it('is not reported from a list that is older than the last backup', async () => {
    await checkAfter(0);
    cluster.addTask(0, [jobStartLine('102 --storage pbs'), finishedLine(102)], { vmid: 102, durationMs: 0 });
    await cluster.clock.advance(5 * 60_000);
    cluster.responses.set(contentPath, new Error('timeout'));
    assert.deepEqual(await checkAfter(0), [[], false]);
    list(101, 102, 103, 201);
    assert.deepEqual(await checkAfter(5 * 60_000), [[], true]);
  });

  it('does not delay the other results if the storage responds slowly', async () => {
    cluster.responses.set(contentPath, new Promise(() => undefined));
    const reading = cluster.tracker.readAll();
    await cluster.clock.advance(5_000);
    await reading;
    assert.equal(cluster.tracker.summary.status?.jobs?.[0]?.isStorageChecked, false);
  });
});
