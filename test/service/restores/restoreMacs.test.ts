import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { restoreMessages } from '../../../src/aggregator/changes/checks/restore/restoreMessages.ts';
import { runSchema } from '../../../src/contract/intent/run.ts';
import { defaultClusterSpecs } from '../../../src/simulator/world/defaultWorld.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { deleteGuest } from '../../support/deleteGuest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { approvedRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';

describe('the MAC addresses of a restore without keep_mac_addresses', () => {
  let service: IntentService;
  let nextVmid = 600;
  before(async () => {
    const lab = defaultClusterSpecs(false).find(({ name }) => name === 'lab') ?? assert.fail();
    service = await startIntentService({
      processes: 2,
      clusters: ['lab', 'drill'],
      specs: [lab, { ...lab, name: 'drill' }],
    });
    await enableWrites(service, ['lab', 'drill']);
  });
  after(() => service.stop());

  const macOf = (vmid: number, cluster = 'lab'): string =>
    /(?:\w\w:){5}\w\w/.exec(worldOf(service, cluster).guests.get(vmid)?.config.get('net0') ?? '')?.[0] ??
    assert.fail();
  function lostGuest(type: 'qemu' | 'lxc', cluster = 'lab', vmid = nextVmid++, mac?: string) {
    const world = worldOf(service, cluster);
    const guest = putGuest(world, { vmid, node, type, status: 'stopped' });
    if (mac !== undefined) guest.config.set('net0', `virtio=${mac},bridge=vmbr0`);
    const lost = { vmid, backup: putBackup(world, vmid), mac: macOf(vmid, cluster) };
    deleteGuest(world, guest);
    world.revision += 1;
    return lost;
  }
  function putOwner(mac: string, cluster = 'lab'): SimGuest {
    const guest = putGuest(worldOf(service, cluster), { vmid: 70_000 + nextVmid++, node, status: 'stopped' });
    guest.config.set('net1', `virtio=${mac.toLowerCase()},bridge=vmbr0,link_down=1`);
    return guest;
  }
  const step = ({ vmid, backup }: { vmid: number; backup: string }, options = {}) => ({
    verb: 'restore',
    vmid,
    node,
    options: { backup, ...options },
  });
  async function run(steps: object[], cluster = 'lab', process = 0): Promise<string> {
    const uuid = randomUUID();
    await service.request(
      'mira',
      'POST',
      '/operate',
      { run_uuid: uuid, cluster, steps, at_once: 2 },
      process,
    );
    await service.opened[process]?.waitForRuns();
    const { body, text } = await service.request('mira', 'GET', `/intent/runs/${uuid}`);
    assert.equal(body.overall, 'succeeded', text);
    return parseResponse(runSchema, body).results[0]?.message ?? '';
  }
  const preview = async (body: object) =>
    (await service.request('mira', 'POST', '/operate/restore-preview', { cluster: 'lab', ...body })).text;

  for (const type of ['qemu', 'lxc'] as const) {
    it(`are kept by lost ${type} guests that are restored together`, async () => {
      const guests = [lostGuest(type), lostGuest(type), lostGuest(type)];
      assert.ok((await run(guests.map((guest) => step(guest)))).includes(restoreMessages.macsKept()));
      for (const { vmid, mac } of guests) assert.equal(macOf(vmid), mac);
    });

    for (const cluster of ['lab', 'drill'])
      it(`are new for a ${type} guest if a guest in ${cluster} has just received one`, async () => {
        const lost = lostGuest(type);
        assert.match(await preview({ backup: lost.backup }), /identity_kept/);
        const owner = putOwner(lost.mac, cluster);
        const previewed = await preview({ backup: lost.backup });
        assert.match(previewed, /identity_renewed/);
        const checked = await service.request('mira', 'POST', '/operate/check', {
          cluster: 'lab',
          steps: [step(lost)],
        });
        for (const text of [previewed, checked.text, await run([step(lost)])]) {
          assert.equal(new RegExp(`\\b${owner.vmid}\\b`).test(text), cluster === 'lab');
          assert.doesNotMatch(text, /drill/);
        }
        assert.notEqual(macOf(lost.vmid), lost.mac);
      });

    it(`are new for an overwritten ${type} guest whose saved address another guest has taken`, async () => {
      const lost = lostGuest(type);
      const { vmid, backup, mac } = lost;
      putOwner(mac, 'drill');
      await run([step(lost)]);
      const before = macOf(vmid);
      assert.match(await preview({ backup, overwrite: true }), /identity_renewed/);
      const { person, route, body, results } = await approvedRequest(service, {
        vmid,
        node,
        kind: type,
        action: 'restore',
        backup,
      });
      await service.request(person, 'POST', route, body);
      await eventually(results, (found) => found !== null);
      assert.ok(![mac, before].includes(macOf(vmid)));
    });
  }

  for (const process of [0, 1])
    it(`differ after simultaneous restores to two clusters by ${process + 1} aggregators`, async () => {
      const first = lostGuest('qemu');
      const second = lostGuest('qemu', 'drill', first.vmid, first.mac);
      await Promise.all([run([step(first)]), run([step(second)], 'drill', process)]);
      const macs = [macOf(first.vmid), macOf(first.vmid, 'drill')];
      assert.notEqual(macs[0], macs[1]);
      if (process === 0) assert.ok(macs.includes(first.mac));
    });

  it('are left to another step of the run that asks for them', async () => {
    const lost = lostGuest('qemu');
    const vmid = nextVmid++;
    await run([step(lost), step({ ...lost, vmid }, { keep_mac_addresses: true })]);
    assert.equal(macOf(vmid), lost.mac);
    assert.notEqual(macOf(lost.vmid), lost.mac);
  });

  for (const [title, route, fault, repair] of [
    ['a cluster is unreachable', '/fault', { kind: 'refuse' }, { kind: 'none' }],
    ['a node is offline', '/nodes/pve3/power', { on: false }, { on: true }],
  ] as const)
    it(`depend on the last known addresses while ${title}`, async () => {
      const free = lostGuest('qemu');
      const taken = lostGuest('qemu');
      const world = worldOf(service, 'drill');
      putGuest(world, { vmid: nextVmid++, node: 'pve3', status: 'stopped' }).config.set(
        'net0',
        `virtio=${taken.mac},bridge=vmbr0`,
      );
      const { collector } = service.opened[0] ?? assert.fail();
      await collector.refresh('drill');
      for (const vmid of world.guests.keys())
        await service.request('mira', 'GET', `/fleet/history?cluster=drill&vmid=${vmid}`);
      await service.admin(route, fault, 'drill');
      await run([step(free), step(taken)]);
      await service.admin(route, repair, 'drill');
      assert.equal(macOf(free.vmid), free.mac);
      assert.notEqual(macOf(taken.vmid), taken.mac);
    });

  it('are new while a guest has never been read', async () => {
    const lost = lostGuest('qemu');
    await service.admin('/nodes/pve3/power', { on: false }, 'drill');
    putGuest(worldOf(service, 'drill'), { vmid: nextVmid++, node: 'pve3', status: 'stopped' });
    assert.ok((await run([step(lost)])).includes(restoreMessages.macsUnchecked()));
    assert.notEqual(macOf(lost.vmid), lost.mac);
  });
});
