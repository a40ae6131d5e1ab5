import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as z from 'zod';
import { failedTasksSchema } from '../../../src/contract/model/failedTasks.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { guestAddressesSchema } from '../../../src/contract/model/guests/guestAddresses.ts';
import { guestDetailSchema } from '../../../src/contract/model/guests/guestDetail.ts';
import { guestBackupsSchema, guestFactsSchema } from '../../../src/contract/model/guests/guestFacts.ts';
import { guestSearchSchema } from '../../../src/contract/model/guests/guestSearch.ts';
import { guestSnapshotSchema } from '../../../src/contract/model/guests/guestSnapshot.ts';
import { storageDetailSchema } from '../../../src/contract/model/storage/storageDetail.ts';
import { createSnapshot } from '../../../src/simulator/world/snapshots.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { type Service, startService } from '../harness.ts';

describe('guest, storage and task details', () => {
  let service: Service;
  before(async () => {
    service = await startService({ simulator: { clusters: ['lab'] } });
  });
  after(() => service.stop());

  const ask = async <Reply extends z.ZodType>(path: string, reply: Reply): Promise<z.output<Reply>> => {
    const { status, text, body } = await service.request(path);
    assert.equal(status, 200, text);
    return parseResponse(reply, body);
  };
  const world = () => service.simulator.world.cluster('lab').world;

  it("include a guest's network and disk rates", async () => {
    const { load } = await ask('/fleet/clusters/lab/guests/101', guestDetailSchema);
    const { netInBytesPerSecond, netOutBytesPerSecond, diskReadBytesPerSecond, diskWriteBytesPerSecond } =
      load.at(-1) ?? assert.fail('no load');
    for (const rate of [
      netInBytesPerSecond,
      netOutBytesPerSecond,
      diskReadBytesPerSecond,
      diskWriteBytesPerSecond,
    ])
      assert.ok((rate ?? 0) > 0);
  });

  it('the fleet snapshot includes storages', async () => {
    const { storages } = await ask('/fleet', fleetSnapshotSchema);
    const shared = storages.filter(({ node }) => node === null);
    assert.ok(shared.length > 0 && storages.length > shared.length);
    for (const { usedRatio, maxBytes, type, unresponsiveNodes } of storages) {
      assert.ok(usedRatio !== null && usedRatio > 0 && usedRatio < 1);
      assert.ok(maxBytes !== null && maxBytes > 2 ** 30 && type !== null);
      assert.deepEqual(unresponsiveNodes, []);
    }
  });

  it('guest facts include addresses, operating system, backups and replication', async () => {
    world().replications.push({
      guest: 101,
      target: 'pve3',
      lastSync: 1_700_000_000,
      failCount: 3,
      error: 'gone',
      fault: 'gone',
    });
    const facts = await ask('/fleet/clusters/lab/guests/101/facts', guestFactsSchema);
    assert.match(facts.nics[0]?.addresses?.[0] ?? '', /^10\.\d+\.\d+\.\d+\/24$/);
    assert.deepEqual([facts.agent, facts.guestInfoError], ['responding', null]);
    assert.match(facts.osName ?? '', /Debian/);
    const before = await ask('/fleet/clusters/lab/guests/101/backups', guestBackupsSchema);
    assert.deepEqual([before.backups, before.hasAllBackups], [[], true]);
    assert.deepEqual(
      facts.replications?.map(({ id, failures, error }) => [id, failures, error]),
      [['101-0', 3, 'gone']],
    );
    const missing = await service.request('/fleet/clusters/nowhere/guests/101/facts');
    assert.equal(missing.status, 404);
  });

  it("a snapshot's configuration is returned without secrets", async () => {
    const guest = world().guests.get(101);
    assert.ok(guest);
    const path = '/fleet/clusters/lab/guests/101/snapshots';
    const missing = await ask(`${path}/nowhere`, guestSnapshotSchema);
    assert.equal(missing.config, null);
    assert.match(missing.error?.message ?? '', /does not exist/);
    const unlisted = await ask('/fleet/clusters/lab/guests/9999/snapshots/first', guestSnapshotSchema);
    assert.deepEqual([unlisted.config, unlisted.error?.httpStatus], [null, 404]);
    guest.config.set('cipassword', 'hunter2');
    createSnapshot(guest, 'first', { takenAtSeconds: 1_700_000_000, description: '', includesMemory: false });
    const { config, error } = await ask(`${path}/first`, guestSnapshotSchema);
    assert.equal(error, null);
    assert.equal(config?.memory, guest.config.get('memory'));
    assert.ok(config !== null && !('cipassword' in config));
  });

  it('storage details include the usage history and the guests with disks there', async () => {
    const { storages } = await ask('/fleet', fleetSnapshotSchema);
    const shared = storages.find(({ node, content }) => node === null && content.includes('images'));
    const detail = await ask(`/fleet/clusters/lab/storages/${shared?.name}`, storageDetailSchema);
    assert.deepEqual([detail.statusError, detail.growthError, detail.thinPool], [null, null, null]);
    assert.ok((detail.usedBytes ?? 0) > 0 && detail.growth.length > 50);
    assert.deepEqual([detail.loadedGuests, detail.totalGuests > 5], [detail.totalGuests, true]);
    const expected = [...world().guests.values()].filter((guest) =>
      [...guest.config].some(
        ([key, value]) =>
          /^(?:scsi|virtio|sata|ide|mp)\d|^rootfs/.test(key) &&
          value.startsWith(`${shared?.name}:`) &&
          !/cdrom|cloudinit/.test(value),
      ),
    );
    assert.deepEqual(
      detail.guests.map(({ vmid }) => vmid).sort((a, b) => a - b),
      expected.map(({ vmid }) => vmid).sort((a, b) => a - b),
    );
    const local = storages.find(({ node }) => node !== null);
    assert.equal((await service.request(`/fleet/clusters/lab/storages/${local?.name}`)).status, 404);
    await ask(
      `/fleet/clusters/lab/storages/${local?.name}?node=${local?.node}&timeframe=day`,
      storageDetailSchema,
    );
  });

  it('a guest is found by address, and invalid searches are rejected', async () => {
    const { nics } = await ask('/fleet/clusters/lab/guests/103/facts', guestFactsSchema);
    const address = nics[0]?.addresses?.[0]?.replace(/\/\d+$/, '') ?? '';
    for (;;) {
      const found = await ask(`/fleet/guests?address=${address}`, guestSearchSchema);
      if (found.loadedGuests < found.totalGuests) {
        await sleep(50);
        continue;
      }
      assert.deepEqual(found.hits[0], { cluster: 'lab', vmid: 103, address });
      break;
    }
    const byMac = await ask(`/fleet/guests?cluster=lab&address=${nics[0]?.mac}`, guestSearchSchema);
    assert.deepEqual(
      byMac.hits.map(({ vmid }) => vmid),
      [103],
    );
    const listed = await ask('/fleet/clusters/lab/guest-addresses', guestAddressesSchema);
    assert.ok(listed.guests.find(({ vmid }) => vmid === 103)?.addresses.includes(address));
    assert.equal((await service.request('/fleet/clusters/nowhere/guest-addresses')).status, 404);
    for (const bad of ['', 'db-01', '10', '%25.%25', '1'.repeat(46), "10.0'--"])
      assert.equal((await service.request(`/fleet/guests?address=${bad}`)).status, 422, bad);
    assert.equal((await service.request('/fleet/guests?address=10.0&cluster=nowhere')).status, 404);
  });

  it('failed tasks include those from before the aggregator started', async () => {
    const tasks = world().tasks;
    const nowMs = Date.now();
    const failed = tasks.start('pve2', 'vzdump', '103', nowMs - 3_600_000);
    tasks.finish(failed, nowMs - 3_500_000, 'job errors');
    const old = tasks.start('pve2', 'qmstart', '103', nowMs - 3 * 86_400_000);
    tasks.finish(old, nowMs - 3 * 86_400_000, 'start failed');
    const since = Math.floor(nowMs / 1000) - 86_400;
    const { tasks: rows, unreadableNodes: unread } = await ask(
      `/fleet/failed-tasks?since=${since}`,
      failedTasksSchema,
    );
    assert.deepEqual(unread, []);
    assert.ok(rows.every(({ status, startSeconds }) => status !== 'OK' && (startSeconds ?? 0) >= since));
    const found = rows.find(({ upid }) => upid === failed.upid);
    assert.deepEqual(
      [found?.cluster, found?.node, found?.vmid, found?.status],
      ['lab', 'pve2', 103, 'job errors'],
    );
    const one = await ask(`/fleet/failed-tasks?since=0&cluster=lab&node=pve2`, failedTasksSchema);
    assert.ok(
      one.tasks.some(({ upid }) => upid === old.upid) && one.tasks.every(({ node }) => node === 'pve2'),
    );
    for (const bad of ['', '?since=x', '?since=0&errors=1'])
      assert.equal((await service.request(`/fleet/failed-tasks${bad}`)).status, 422, bad);
    await service.fault('lab', { kind: 'down' });
    const unreachable = await ask('/fleet/failed-tasks?since=0', failedTasksSchema);
    assert.equal(unreachable.unreadableNodes.length, 3);
    await service.fault('lab', { kind: 'none' });
  });

  it('failing replications and missed starts are reported while a client is watching', async () => {
    // Configurations are cached for 30 minutes, so this test needs a new aggregator.
    await service.stop();
    service = await startService({ simulator: { clusters: ['lab'] } });
    const { guests, tasks, replications } = world();
    replications.length = 0;
    replications.push({ guest: 102, target: 'pve3', lastSync: 0, failCount: 1, error: 'gone' });
    guests.get(150)?.config.set('onboot', '1');
    const started = tasks.start('pve1', 'qmstart', '150', Date.now() - 5 * 86_400_000);
    tasks.finish(started, Date.now() - 5 * 86_400_000);
    const watch = service.collector.watch({ guestConfigs: true });
    const reported = () => service.collector.records('lab')?.clusters[0];
    try {
      while ((reported()?.failedReplications ?? []).length === 0 || reported()?.missedStarts.length === 0)
        await sleep(50);
      assert.deepEqual(reported()?.missedStarts, [150]);
      assert.deepEqual(
        reported()?.failedReplications?.map(({ id }) => id),
        ['102-0'],
      );
    } finally {
      watch.dispose();
    }
  });
});
