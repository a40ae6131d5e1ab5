import assert from 'node:assert/strict';
import { fleetBackupsSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { setConfig } from '../../../src/simulator/world/guestLifecycle.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { approvedRequest, runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';
const guests = [
  { kind: 'qemu', vmid: 600 },
  { kind: 'lxc', vmid: 601 },
] as const;

describe('the result of a test restore, on two aggregators', () => {
  let service: IntentService;
  let world: SimCluster;
  let nextVmid = 700;
  const backups = new Map<number, { older: string; newest: string }>();
  before(async () => {
    service = await startIntentService({ processes: 2, pollIntervalMs: 500 });
    world = worldOf(service, 'lab');
    for (const { kind, vmid } of guests) {
      putGuest(world, { vmid, node, type: kind, status: 'stopped' });
      backups.set(vmid, { older: putBackup(world, vmid, { hoursAgo: 2 }), newest: putBackup(world, vmid) });
    }
    await enableWrites(service);
  });
  after(() => service.stop());

  const test = async (backup: string): Promise<void> => {
    const { route, body, results } = runRequest(service, [
      { operation: 'test_restore', vmid: nextVmid++, node, options: { backup } },
    ]);
    await service.request('mira', 'POST', route, body);
    await eventually(results, (found) => found !== null);
  };
  const reportOf = async (vmid: number) => {
    const { body } = await service.request(
      'tom',
      'GET',
      `/fleet/backups?cluster=lab&vmid=${vmid}`,
      undefined,
      1,
    );
    return parseResponse(fleetBackupsSchema, body).guests[0];
  };
  const untilState = (vmid: number, state: string) =>
    eventually(
      () => reportOf(vmid),
      (guest) => guest?.backup?.state === state,
    );

  for (const { kind, vmid } of guests) {
    it(`blocks an overwrite with a damaged ${kind} backup until that backup passes`, async () => {
      const { older, newest } = backups.get(vmid) ?? assert.fail();
      const target = { action: 'restore', backup: newest, vmid, node, kind };
      const { route, body } = await approvedRequest(service, target);
      await service.admin('/storages/nas/damage', { volid: newest, part: 'data' });
      await test(newest);
      await test(older);
      await untilState(vmid, 'newestCorrupt');
      assert.match((await service.request('tom', 'POST', route, body, 1)).text, /"backup_corrupt"/);
      await service.request('tom', 'POST', route.replace('execute', 'reject'), { reason: 'damaged' });
      const request = () =>
        service.request('mira', 'POST', '/intent/deletion-requests', { ...target, cluster: 'lab' }, 1);
      assert.match((await request()).text, /"backup_corrupt"/);

      delete world.volumes.find(node, newest)?.backup?.damage;
      await test(newest);
      await untilState(vmid, 'usable');
      assert.ok((await request()).status < 300);
    });

    it(`stays with a renamed ${kind} guest`, async () => {
      const { newest } = backups.get(vmid) ?? assert.fail();
      await test(newest);
      const guest = world.guests.get(vmid) ?? assert.fail();
      setConfig(world, guest, node, new Map(guest.config).set(kind === 'qemu' ? 'name' : 'hostname', 'new'));
      world.revision += 1;
      await eventually(
        () => reportOf(vmid),
        (found) => found?.name === 'new' && found.lastTest?.backup === newest,
      );
    });
  }
});
