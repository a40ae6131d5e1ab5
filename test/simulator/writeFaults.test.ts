import assert from 'node:assert/strict';
import { WritingClient } from './support/writingClient.ts';

describe('injected faults of simulated writes', () => {
  let pve: WritingClient;
  beforeEach(async () => {
    pve = await WritingClient.start('lab');
  });
  afterEach(() => pve.close());

  const clone = '/nodes/pve1/qemu/900/clone';

  it('a create task that fails halfway removes the guest and its volumes and logs the error', async () => {
    await pve.admin('/tasks/fault', {
      kind: 'fail',
      type: 'qmclone',
      error: 'clone failed: copy failed',
      times: 1,
    });
    const upid = String(await pve.sendAccepted('POST', clone, { newid: 300, full: 1 }));
    assert.equal(await pve.taskResult(upid), 'clone failed: copy failed');
    assert.equal((await pve.taskLog(upid)).at(-1), 'TASK ERROR: clone failed: copy failed');
    assert.equal(await pve.guest(300), undefined);
    assert.equal((await pve.rows('/nodes/pve1/storage/nas/content?vmid=300')).length, 0);
    assert.equal(
      await pve.runTask('POST', clone, { newid: 300, full: 1 }),
      'OK',
      'it hits as often as asked',
    );
  });

  it('a destroy task that fails halfway leaves a marked guest without disks', async () => {
    await pve.admin('/tasks/fault', { kind: 'fail', vmid: 150 });
    const end = await pve.runTask('DELETE', '/nodes/pve1/qemu/150');
    assert.notEqual(end, 'OK');
    assert.equal((await pve.guest(150))?.lock, 'destroyed');
    assert.deepEqual(Object.keys(await pve.row('/nodes/pve1/qemu/150/config')), ['lock', 'digest']);
  });

  it('a slow task is delayed by the requested amount', async () => {
    await pve.admin('/tasks/fault', { kind: 'slow', factor: 100 });
    const upid = String(await pve.sendAccepted('POST', '/nodes/pve1/qemu', { vmid: 301 }));
    await pve.advanceSeconds(250);
    assert.equal((await pve.taskStatus(upid)).status, 'running');
    await pve.advanceSeconds(60);
    assert.equal((await pve.taskStatus(upid)).exitstatus, 'OK');
    await pve.admin('/tasks/faults/clear', {});
    assert.equal(await pve.runTask('DELETE', '/nodes/pve1/qemu/301'), 'OK');
  });

  it('a task can end with warnings', async () => {
    await pve.admin('/tasks/fault', { kind: 'warn', error: 'disk is nearly full', times: 1 });
    const upid = String(await pve.sendAccepted('POST', '/nodes/pve1/qemu', { vmid: 305 }));
    assert.equal(await pve.taskResult(upid), 'WARNINGS: 1');
    assert.deepEqual((await pve.taskLog(upid)).slice(-2), ['WARN: disk is nearly full', 'TASK WARNINGS: 1']);
    assert.equal((await pve.guest(305))?.lock, undefined);
  });

  it('a call returns an error while its task continues, and the task is listed only after it ends', async () => {
    await pve.admin('/tasks/fault', { kind: 'unlisted', type: 'qmdestroy', times: 1 });
    const rejected = pve.rejection('DELETE', '/nodes/pve1/qemu/150');
    while (pve.simulator.requests.get('lab')?.counts.total !== 1) await pve.advanceSeconds(0);
    const listed = (source: string) =>
      pve.rows(`/nodes/pve1/tasks?vmid=150&typefilter=qmdestroy&source=${source}`);
    assert.deepEqual(await listed('all'), []);
    const [row] = await pve.rows('/cluster/log?max=1');
    const upid = /^starting task (UPID:pve1:.*:qmdestroy:150:.*)$/.exec(String(row?.msg))?.[1] ?? '';
    assert.equal((await pve.taskStatus(upid)).status, 'running');
    assert.equal(await pve.taskResult(upid), 'OK');
    await pve.advanceSeconds(10);
    assert.deepEqual((await rejected).slice(0, 2), [
      500,
      "can't lock file '/var/log/pve/tasks/.active.lock' - got timeout",
    ]);
    assert.equal((await listed('archive'))[0]?.upid, upid);
  });

  it('a partly rejected change stays pending on a VM and is discarded on a container', async () => {
    await pve.admin('/tasks/fault', { kind: 'partly', key: 'net0', error: 'still busy in guest?' });
    const change = { description: 'new card', net0: 'virtio,bridge=vmbr1' };
    const machine = '/nodes/pve2/qemu/110/config';
    const before = await pve.row(machine);
    assert.deepEqual(await pve.rejection('PUT', machine, change), [
      400,
      'Parameter verification failed.',
      { net0: 'hotplug problem - still busy in guest?\n' },
    ]);
    const now = await pve.row(`${machine}?current=1`);
    assert.deepEqual([now.description, now.net0], ['new card', before.net0]);
    assert.match(String((await pve.row(machine)).net0), /bridge=vmbr1/);
    const container = '/nodes/pve3/lxc/250/config';
    const { digest } = await pve.row(container);
    const card = { description: 'new card', net0: 'name=eth0,bridge=vmbr1' };
    assert.equal((await pve.rejection('PUT', container, card))[0], 400);
    assert.equal((await pve.row(container)).digest, digest);
  });

  it('a failed disk allocation aborts a change and leaves the earlier settings pending', async () => {
    await pve.admin('/storages/local-zfs/room', { freeBytes: 0 });
    const path = '/nodes/pve1/qemu/150/config';
    const [status] = await pve.rejection('PUT', path, { cores: 7, scsi3: 'local-zfs:4', name: 'other' });
    assert.equal(status, 500);
    const now = await pve.row(`${path}?current=1`);
    const next = await pve.row(path);
    assert.notEqual(now.cores, 7);
    assert.deepEqual([next.cores, next.scsi3, next.name], [7, undefined, now.name]);
  });

  for (const http of [true, false]) {
    it(`a write over ${http ? 'HTTP' : 'HTTPS'} takes effect although its response is lost`, async () => {
      await pve.close();
      pve = await WritingClient.start('lab', { http });
      await pve.admin('/fault', { kind: 'lostReply' });
      await assert.rejects(pve.send('POST', '/nodes/pve1/qemu', { vmid: 302 }));
      await assert.rejects(pve.send('PUT', '/nodes/pve1/qemu/150/config', { cores: 7 }));
      assert.equal((await pve.row('/nodes/pve1/qemu/150/config')).cores, 7, 'reading works');
      const [task] = await pve.rows('/nodes/pve1/tasks?vmid=302&source=all');
      assert.equal(task?.type, 'qmcreate');
      assert.equal(await pve.taskResult(String(task?.upid)), 'OK');
      await pve.admin('/fault', { kind: 'none' });
      assert.equal((await pve.guest(302))?.status, 'stopped');
    });
  }

  it('a full storage appears in every list and fails with the error of its type', async () => {
    // On a sparse pool, a disk allocates space as it is written but needs some initial space.
    const free = 1.5 * 1024 ** 3;
    await pve.admin('/storages/local-zfs/room', { freeBytes: free, node: 'pve1' });
    assert.equal((await pve.row('/nodes/pve1/storage/local-zfs/status')).avail, free);
    const row = (await pve.rows('/cluster/resources?type=storage')).find(
      ({ id }) => id === 'storage/pve1/local-zfs',
    );
    assert.equal(Number(row?.maxdisk) - Number(row?.disk), free);
    assert.equal(
      await pve.runTask('POST', '/nodes/pve1/qemu', {
        vmid: 303,
        scsi0: 'local-zfs:4',
        scsi1: 'local-zfs:4',
      }),
      "unable to create VM 303 - zfs error: cannot create 'rpool/data/vm-303-disk-1': out of space",
    );
    assert.equal(await pve.guest(303), undefined);
    assert.equal(
      (await pve.row('/nodes/pve1/storage/local-zfs/status')).avail,
      free,
      'the first disk was freed',
    );
    await pve.admin('/storages/nas/room', { freeBytes: 8 * 1024 ** 2 });
    assert.match(
      await pve.runTask('POST', clone, { newid: 303, full: 1 }),
      /^clone failed: .*No space left on device$/,
    );
    assert.equal(
      await pve.runTask('POST', clone, { newid: 303, full: 0 }),
      'OK',
      'a linked clone takes its cloud-init drive only',
    );
  });

  it('a node failure ends its tasks', async () => {
    const upid = String(await pve.sendAccepted('POST', '/nodes/pve3/qemu', { vmid: 304 }));
    await pve.admin('/nodes/pve3/power', { on: false });
    await pve.advanceSeconds(3);
    const listed = (await pve.rows('/cluster/tasks')).find((row) => row.upid === upid);
    assert.equal(listed?.status, 'unexpected status');
    assert.equal((await pve.guest(304))?.lock, 'create');
  });

  it('admin calls name unknown targets', async () => {
    assert.equal((await pve.admin('/storages/attic/room', { freeBytes: 0 })).status, 404);
    assert.equal((await pve.admin('/storages/local/room', { freeBytes: 0, node: 'pve9' })).status, 404);
    assert.equal((await pve.admin('/guests/999/lock', { lock: 'backup' })).status, 404);
    assert.equal((await pve.admin('/tasks/fault', { kind: 'explode' })).status, 400);
  });
});
