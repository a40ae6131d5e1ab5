import assert from 'node:assert/strict';
import { type DrainStep, drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import { installQemu } from '../../../src/simulator/world/machineVersions.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { runRequest, worldOf } from './proxmoxCallCases.ts';

describe('migration targets', () => {
  let service: IntentService;
  let cluster: SimCluster;
  let nextVmid = 5_000;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
    cluster = worldOf(service, 'lab');
    cluster.bridgeNodes.set('vmbr1', ['pve1', 'pve3']);
    cluster.deviceMappings.set('dongle', { kind: 'usb', nodes: ['pve1', 'pve3'] });
    cluster.deviceMappings.set('vgpu', { nodes: ['pve1', 'pve3'], isLiveMigratable: true });
  });
  after(() => service.stop());

  const guestWith = (config: Record<string, string>, spec: Partial<GuestSpec> = {}): number => {
    nextVmid += 1;
    const guest = putGuest(cluster, { vmid: nextVmid, node: 'pve1', ...spec });
    for (const [key, value] of Object.entries(config)) guest.config.set(key, value);
    return guest.vmid;
  };
  const planned = async (vmid: number): Promise<DrainStep | undefined> => {
    const find = async () => {
      const { body } = await service.request('mira', 'GET', '/operate/clusters/lab/nodes/pve1/drain');
      return parseResponse(drainPlanSchema, body).steps.find((step) => step.vmid === vmid);
    };
    return eventually(find, (step) => step !== undefined);
  };
  const allowed = async (vmid: number): Promise<string[]> => {
    const route = `/operate/clusters/lab/guests/${vmid}/choices/migrate/target`;
    const { body } = await eventually(
      () => service.request('mira', 'GET', route),
      ({ status }) => status === 200,
    );
    const { unavailableReason, choices } = parseResponse(optionChoicesSchema, body);
    return unavailableReason === null
      ? choices
          .filter((item) => item.unavailableReason === null)
          .map(({ value }) => value)
          .sort()
      : [];
  };
  const migrate = async (vmid: number, target: string) => {
    const changeRequest = runRequest(service, [{ operation: 'migrate', vmid, options: { target } }]);
    await service.request('mira', 'POST', changeRequest.route, changeRequest.body);
    const results = await eventually(changeRequest.results, (found) => found !== null);
    return [results?.[0]?.status, cluster.store.guestNodes.get(vmid), cluster.guests.get(vmid)?.status];
  };

  it('the check of a migration states its risks', async () => {
    const vmid = guestWith({ machine: 'pc-q35-99.0' }, { status: 'stopped' });
    await allowed(vmid);
    const steps = [{ verb: 'migrate', vmid, options: { target: 'pve2' } }];
    const { text } = await service.request('mira', 'POST', '/operate/check', { cluster: 'lab', steps });
    assert.match(text, /"verdict":"ready".*"notes":.*99\.0/);
  });

  for (const [title, spec, config, isPossible] of [
    ['a running VM', {}, { scsi0: 'vm-N-disk-0,size=1G' }, true],
    ['a stopped VM', { status: 'stopped' }, { scsi0: 'vm-N-disk-0,size=1G' }, false],
    ['a running VM with a TPM', {}, { tpmstate0: 'vm-N-disk-1,size=4M' }, false],
    ['a running container', { type: 'lxc' }, { rootfs: 'subvol-N-disk-0,size=1G' }, false],
  ] as const)
    it(`${title} ${isPossible ? 'can' : 'cannot'} migrate from ZFS to NFS`, async () => {
      const disks = Object.entries(config).map(([key, disk]) => [
        key,
        `local-zfs:${disk.replace('N', String(nextVmid + 1))}`,
      ]);
      const vmid = guestWith(Object.fromEntries(disks), spec);
      const [model = assert.fail()] = cluster.volumes.listByStorage('pve1', 'local-zfs');
      const content = 'rootfs' in config ? 'rootdir' : 'images';
      for (const [, disk = ''] of disks)
        cluster.volumes.put({ ...model, vmid, content, volid: disk.split(',')[0] ?? '' });
      await allowed(vmid);
      const steps = [{ verb: 'migrate', vmid, options: { target: 'pve2', storage: 'nas' } }];
      const { text } = await service.request('mira', 'POST', '/operate/check', { cluster: 'lab', steps });
      assert.match(text, isPossible ? /"verdict":"ready"/ : /target_not_allowed.*zfspool/);
    });

  it('a cloud-init drive on local storage migrates with its VM', async () => {
    const vmid = guestWith({ ide2: `local-zfs:vm-${nextVmid + 1}-cloudinit,media=cdrom` });
    assert.equal((await planned(vmid))?.action, 'migrate');
    assert.deepEqual(await migrate(vmid, 'pve2'), ['succeeded', 'pve2', 'running']);
  });

  it('a node whose QEMU is too old is excluded from the list, the drain, the migration and a plan', async () => {
    installQemu(cluster, 'pve2', '8.1.5');
    try {
      const vmid = guestWith({});
      assert.deepEqual(await allowed(vmid), ['pve3']);
      assert.equal((await planned(vmid))?.target, 'pve3');
      assert.deepEqual(await migrate(vmid, 'pve2'), ['failed', 'pve1', 'running']);
      assert.deepEqual(await migrate(guestWith({ machine: 'pc-q35-8.1' }), 'pve2'), [
        'succeeded',
        'pve2',
        'running',
      ]);
      cluster.guests.get(900)?.config.set('machine', 'pc-q35-9.0');
      for (const node of ['pve2', 'pve3']) {
        const diffs = [
          { op: 'create', kind: 'qemu', payload: { vmid: 777, node, name: 'copy', template_vmid: 900 } },
        ];
        const { body } = await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs });
        assert.equal(JSON.stringify(body).includes('qemu_too_old'), node === 'pve2');
      }
    } finally {
      installQemu(cluster, 'pve2', cluster.release.qemu);
    }
  });

  it('a node without the bridge is excluded from the list, the drain and the migration', async () => {
    const vmid = guestWith({ net1: 'name=eth1,bridge=vmbr1' }, { type: 'lxc' });
    assert.deepEqual(await allowed(vmid), ['pve3']);
    assert.equal((await planned(vmid))?.target, 'pve3');
    assert.deepEqual(await migrate(vmid, 'pve2'), ['failed', 'pve1', 'running']);
    assert.deepEqual(
      [...cluster.tasks.all].filter(({ id }) => id === String(vmid)),
      [],
    );
  });

  it('an HA guest that no other node can run is not left to HA maintenance', async () => {
    cluster.bridgeNodes.set('vmbr2', ['pve1']);
    const vmid = guestWith({ net1: 'name=eth1,bridge=vmbr2' }, { type: 'lxc', ha: {} });
    assert.equal((await planned(vmid))?.action, 'shutdown');
  });

  it('a bridge that no node lists is reported as unchecked and blocks nothing', async () => {
    cluster.bridgeNodes.set('hidden', []);
    const step = await planned(guestWith({ net1: 'virtio,bridge=hidden' }));
    assert.equal(step?.action, 'migrate');
    assert.match(step.reason ?? '', /hidden/);
  });

  it('a VM with a live-migratable mapped device goes only where the mapping exists', async () => {
    const vmid = guestWith({ hostpci0: 'mapping=vgpu' });
    assert.deepEqual(await allowed(vmid), ['pve3']);
    assert.equal((await planned(vmid))?.target, 'pve3');
  });

  it('a mapped USB device blocks a running VM but not a stopped one', async () => {
    assert.deepEqual(await allowed(guestWith({ usb0: 'mapping=dongle' })), []);
    const vmid = guestWith({ usb0: 'mapping=dongle' }, { status: 'stopped' });
    assert.deepEqual(await allowed(vmid), ['pve3']);
    assert.deepEqual(await migrate(vmid, 'pve3'), ['succeeded', 'pve3', 'stopped']);
  });

  it('a bind mount blocks a container unless it is marked as shared', async () => {
    assert.deepEqual(await allowed(guestWith({ mp0: '/srv/data,mp=/data' }, { type: 'lxc' })), []);
    const shared = guestWith({ mp0: '/srv/data,mp=/data,shared=1' }, { type: 'lxc' });
    assert.deepEqual(await allowed(shared), ['pve2', 'pve3']);
  });

  for (const type of ['qemu', 'lxc'] as const)
    it(`a drain plan neither moves nor shuts down a locked ${type} guest`, async () => {
      const vmid = guestWith({}, { type });
      const guest = cluster.guests.get(vmid);
      assert.ok(guest);
      guest.lock = 'migrate';
      assert.equal((await planned(vmid))?.action, 'migrating');
      guest.lock = 'backup';
      assert.equal((await planned(vmid))?.action, 'undecided');
    });
});
