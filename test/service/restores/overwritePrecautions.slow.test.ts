import assert from 'node:assert/strict';
import {
  approvalRequestSchema,
  requestComparisonSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import { riskNotAccepted, risksIn } from '../../../src/contract/operate/risks.ts';
import { registrationIn, setRegistration } from '../../../src/simulator/world/guestUid.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { releaseOf } from '../../../src/simulator/world/release.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { approveRequest, type ChangeRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';
const requests = '/intent/deletion-requests';

describe('an overwrite with an unverified backup', () => {
  let service: IntentService;
  let world: SimCluster;
  let nextVmid = 600;
  let usedBefore: Map<string, number>[];
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
    world = worldOf(service, 'lab');
    usedBefore = storages().map(({ usedBytes }) => new Map(usedBytes));
  });
  afterEach(() => {
    for (const [index, { usedBytes }] of storages().entries())
      for (const [key, bytes] of usedBefore[index] ?? []) usedBytes.set(key, bytes);
    world.revision += 1;
  });
  after(() => service.stop());

  const storages = () =>
    ['local', 'local-zfs', 'nas', 'pbs'].flatMap((name) => world.volumes.storage(name) ?? []);
  /** Leaves this much free on each storage. */
  const leaveFree = (freeBytes: number): void => {
    for (const { usedBytes, totalBytes } of storages())
      for (const key of usedBytes.keys()) usedBytes.set(key, totalBytes - freeBytes);
    world.revision += 1;
  };
  const backupsOf = (vmid: number): string[] =>
    [...world.volumes.all]
      .filter((volume) => volume.vmid === vmid && volume.backup != null)
      .map(({ volid }) => volid);
  const post = (person: 'mira' | 'tom', route: string, body: object) =>
    service.request(person, 'POST', `${requests}${route}`, body);
  const findingsOf = async (id: number) =>
    parseResponse(
      requestComparisonSchema,
      (await service.request('tom', 'GET', `${requests}/${id}/comparison`)).body,
    ).ranked_findings ?? [];
  const execute = async ({ person, route, body, results }: ChangeRequest) => {
    const { status, text } = await service.request(person, 'POST', route, body);
    assert.equal(status, 200, text);
    return (await eventually(results, (found) => found !== null))?.[0] ?? assert.fail();
  };

  /** Requests the overwrite of a guest that has changed since its backup. */
  async function request(kind: 'qemu' | 'lxc', vmid = nextVmid++) {
    const guest =
      world.guests.get(vmid) ?? putGuest(world, { vmid, node, type: kind, status: 'stopped', cores: 2 });
    const backup = backupsOf(vmid)[0] ?? putBackup(world, vmid);
    guest.config.set('cores', '7');
    const target = { action: 'restore', backup, vmid, node, kind };
    const { id } = parseResponse(
      approvalRequestSchema,
      (await post('mira', '', { ...target, cluster: 'lab' })).body,
    );
    const cores = () => world.guests.get(vmid)?.config.get('cores');
    return { id, target, vmid, backup, cores };
  }

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`tests the backup of a ${kind} guest first, and removes the copy`, async () => {
      const { id, target, vmid, cores } = await request(kind);
      const vmids = [...world.guests.keys()];
      assert.ok((await findingsOf(id)).some(({ code }) => code === 'overwrite.testsFirst'));
      const { outcome, message } = await execute(await approveRequest(service, id, target));
      assert.equal(outcome, 'done', message ?? '');
      assert.equal(cores(), '2');
      assert.deepEqual([...world.guests.keys()].sort(), vmids.sort());

      const second = await request(kind, vmid);
      leaveFree(1024 ** 2);
      const codes = (await findingsOf(second.id)).map(({ code }) => code);
      assert.deepEqual(
        codes.filter((code) => /testsFirst|backsUpFirst|unproven/.test(code)),
        [],
      );
    });

    it(`leaves a ${kind} guest intact if the backup is corrupt`, async () => {
      const { id, target, backup, cores } = await request(kind);
      await service.admin('/storages/nas/damage', { volid: backup, part: 'data' });
      const approved = await approveRequest(service, id, target);
      assert.equal((await execute(approved)).outcome, 'refused');
      assert.equal(cores(), '7');
      assert.match((await post('tom', `/${id}/execute`, target)).text, /"backup_corrupt"/);
    });
  }

  it('backs the guest up if there is no room for a copy, and prunes nothing', async () => {
    const { id, target, vmid, backup, cores } = await request('qemu');
    await service.admin('/storages/nas/retention', { pruneBackups: 'keep-last=1' });
    leaveFree(900 * 1024 ** 2);
    assert.ok((await findingsOf(id)).some(({ code }) => code === 'overwrite.backsUpFirst'));
    const { outcome, message } = await execute(await approveRequest(service, id, target));
    assert.equal(outcome, 'done', message ?? '');
    assert.equal(cores(), '2');
    assert.equal(backupsOf(vmid).length, 2);
    assert.ok(backupsOf(vmid).includes(backup));
  });

  it('leaves the guest intact if that backup fails, and names the risk in a new request', async () => {
    const { id, target, vmid, cores } = await request('qemu');
    leaveFree(900 * 1024 ** 2);
    await service.admin('/tasks/fault', { kind: 'fail', type: 'vzdump', vmid, error: 'Input/output error' });
    assert.equal((await execute(await approveRequest(service, id, target))).outcome, 'refused');
    assert.equal(cores(), '7');
    await post('tom', `/${id}/reject`, { reason: 'no backup' });
    assert.deepEqual(risksIn(await findingsOf((await request('qemu', vmid)).id)), ['unproven_backup']);
  });

  it('needs its risk named if there is room for neither', async () => {
    const { id, target, vmid, cores } = await request('qemu');
    leaveFree(1024 ** 2);
    assert.deepEqual(risksIn(await findingsOf(id)), ['unproven_backup']);
    assert.ok((await post('tom', `/${id}/approve`, target)).text.includes(riskNotAccepted));
    const approved = await approveRequest(service, id, { ...target, accept_risks: ['unproven_backup'] });
    leaveFree(900 * 1024 ** 2);
    assert.equal((await execute(approved)).outcome, 'done');
    assert.equal(cores(), '2');
    assert.equal(backupsOf(vmid).length, 1);
  });

  for (const isSaved of [false, true])
    it(`${isSaved ? 'needs no risk named for' : 'needs the loss named of'} a mount point that the backup ${isSaved ? 'has' : 'lacks'}`, async () => {
      const vmid = nextVmid++;
      const guest = putGuest(world, { vmid, node, type: 'lxc', status: 'stopped', cores: 2 });
      guest.config.set(
        'mp0',
        `nas:${vmid}/vm-${vmid}-disk-1.raw,mp=/data,size=1G${isSaved ? ',backup=1' : ''}`,
      );
      const { id, target } = await request('lxc', vmid);
      assert.deepEqual(risksIn(await findingsOf(id)), isSaved ? [] : ['data_loss']);
      assert.equal((await post('tom', `/${id}/approve`, target)).text.includes(riskNotAccepted), !isSaved);
      if (!isSaved) await approveRequest(service, id, { ...target, accept_risks: ['data_loss'] });
    });

  it("needs the loss named if the backup is another guest's", async () => {
    const vmid = nextVmid++;
    const guest = putGuest(world, { vmid, node, type: 'qemu', status: 'stopped', cores: 2 });
    putBackup(world, vmid);
    guest.config.set('smbios1', 'uuid=00000000-0000-4000-a000-000000000000');
    const { id, target } = await request('qemu', vmid);
    assert.ok((await post('tom', `/${id}/approve`, target)).text.includes(riskNotAccepted));
    await approveRequest(service, id, { ...target, accept_risks: ['data_loss'] });
  });

  for (const kind of ['qemu', 'lxc'] as const)
    it(`replaces a ${kind} guest that has another uid only once that loss is named`, async () => {
      const { release } = world;
      world.release = releaseOf('9.3');
      try {
        const vmid = nextVmid++;
        const guest = putGuest(world, { vmid, node, type: kind, status: 'stopped', cores: 2 });
        putBackup(world, vmid);
        const registration = { uid: 'a'.repeat(20), rtime: Date.now() };
        setRegistration(guest.config, registration);
        const { id, target, cores } = await request(kind, vmid);
        assert.ok((await post('tom', `/${id}/approve`, target)).text.includes(riskNotAccepted));
        const approved = await approveRequest(service, id, { ...target, accept_risks: ['data_loss'] });
        const { outcome, message } = await execute({ ...approved, body: target });
        assert.deepEqual(
          [outcome, cores(), registrationIn(guest.config)],
          ['done', '2', registration],
          message ?? '',
        );
      } finally {
        world.release = release;
      }
    });

  it('is refused if the room has gone since the approval', async () => {
    const { id, target, cores } = await request('qemu');
    await approveRequest(service, id, target);
    leaveFree(1024 ** 2);
    assert.ok((await post('tom', `/${id}/execute`, target)).text.includes(riskNotAccepted));
    assert.equal(cores(), '7');
  });
});
