import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { planFindingMessages } from '../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { redactUrls } from '../../../src/base/redactUrls.ts';
import type { GuestPayload } from '../../../src/contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../src/contract/intent/reasonCodes.ts';
import { guestAlarmMessages } from '../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { deviceFixButton } from '../../../src/domain/alarms/rules/startObstacleAlarms.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { editMessages } from '../../../src/ui/drafts/editMessages.ts';
import { proxmoxPageMessages } from '../../../src/ui/proxmoxPageMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const id = (vmid: number): string => `guest:main.lab/${vmid}`;
const node = 'node:main.lab/pve1';
const image = 'nas:iso/debian-12.11.0-amd64-netinst.iso';

describe('everyday hardware', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let nextVmid = 600;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service, ['lab']);
    flows = await openFlows(service, 'proxmox');
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  const world = () => service.simulator.world.cluster('lab').world;
  function put(config: Record<string, string>, spec: Partial<GuestSpec> = {}) {
    const guest = putGuest(world(), { vmid: nextVmid++, node: 'pve1', ...spec });
    for (const [key, value] of Object.entries(config)) guest.config.set(key, value);
    return guest;
  }
  async function open(command: string, { vmid }: SimGuest) {
    await flows.until(() => flows.context.model.guest(id(vmid)) !== undefined);
    await flows.run(`guest.${command}`, id(vmid));
    return flows.form().settled();
  }
  async function edit(command: string, guest: SimGuest, values: Record<string, string>) {
    await (await open(command, guest)).submit(values);
  }
  async function blockers(payload: GuestPayload, op: 'create' | 'update' = 'update') {
    const { verdicts } = await flows.server.intent.plan('lab', [{ op, kind: 'qemu', payload }]);
    return verdicts[0]?.findings.filter(({ verdict }) => verdict === 'blocked').map(({ code }) => code);
  }

  it('warns before unlocking the stopped source of a migration', async () => {
    const vm = put({}, { status: 'stopped' });
    vm.lock = 'migrate';
    await flows.until(() => flows.context.model.guest(id(vm.vmid))?.lock === 'migrate');
    const [prompt] = await flows.run('guest.unlock', id(vm.vmid), null);
    assert.match(prompt?.text ?? '', messagePattern(guestAlarmMessages.checkMigration));
  });

  describe('advanced options', () => {
    it('sets and resets options, and includes a disk of a running VM in backups', async () => {
      const vm = put({ cpulimit: '2' });
      vm.config.set('scsi0', `${vm.config.get('scsi0')},backup=0`);
      await edit('changeIso', vm, {
        advanced: 'true',
        numa: 'true',
        cpu_limit: '',
        start_order: '3',
        'scsi0.backup': 'true',
      });
      assert.deepEqual(
        [vm.pending.get('numa'), vm.config.get('cpulimit'), vm.config.get('startup')],
        ['1', undefined, 'order=3'],
      );
      assert.doesNotMatch(vm.config.get('scsi0') ?? '', /backup=0/);
    });

    it('says which values are pending, and does not resize such a disk', async () => {
      const vm = put({});
      vm.pending.set('scsi0', `${vm.config.get('scsi0')},ssd=1`);
      assert.ok((await open('changeIso', vm)).text.includes(editMessages.showsPending({ keys: 'scsi0' })));
      assert.deepEqual(await blockers({ vmid: vm.vmid, disks: [{ key: 'scsi0', size_gib: 64 }] }), [
        'disk_change_pending',
      ]);
    });

    it('does not overwrite an option that another user has changed', async () => {
      const { vmid } = put({ cpulimit: '2' });
      assert.deepEqual(await blockers({ vmid, cpu_limit: 1, expect: { options: { cpu_limit: 0 } } }), [
        'changed_since_edit',
      ]);
    });
  });

  describe('drives', () => {
    it('adds a drive beside a cloud-init drive, and ejects its image', async () => {
      const ide2 = 'nas:1/vm-1-cloudinit.qcow2,media=cdrom';
      const vm = put({ ide2 }, { status: 'stopped' });
      await edit('changeIso', vm, { ide0: 'debian-12.11' });
      assert.ok(vm.config.get('ide0')?.startsWith(image));
      await edit('changeIso', vm, { ide0: 'none' });
      assert.deepEqual([vm.config.get('ide0'), vm.config.get('ide2')], ['none,media=cdrom', ide2]);
    });

    it('proposes to eject the image that an alarm names', async () => {
      const vm = put({ ide2: 'nas:iso/gone.iso,media=cdrom' });
      await flows.until(() => flows.context.model.guest(id(vm.vmid)) !== undefined);
      await flows.run('guest.changeIso', {
        ...deviceFixButton('iso', id(vm.vmid), 'ide2').action,
        id: id(vm.vmid),
      });
      await (await flows.form().settled()).submit({});
      assert.equal(vm.config.get('ide2'), 'none,media=cdrom');
    });

    it('never turns a volume of the guest into a CD/DVD drive', async () => {
      const { vmid } = put(
        { ide2: 'nas:1/vm-1-cloudinit.qcow2,media=cdrom', ide3: 'nas:1/vm-1-disk-7.raw,media=cdrom' },
        { status: 'stopped' },
      );
      const disks = ['scsi0', 'ide2', 'ide3'].flatMap((key) => [image, 'none'].map((iso) => ({ key, iso })));
      for (const disk of [...disks, { key: 'scsi0', media: 'cdrom' }])
        assert.deepEqual(await blockers({ vmid, disks: [disk] }), [reasonCodes.diskMoveUnsupported]);
    });

    it('does not reuse the key of a disk whose removal is pending', async () => {
      const { vmid, pending } = put({}, { status: 'stopped' });
      pending.set('scsi0', null);
      assert.notEqual(
        (await flows.server.intent.guestSettings('lab', vmid)).hardware?.free_keys.disk,
        'scsi0',
      );
      assert.deepEqual(await blockers({ vmid, disks: [{ key: 'scsi0', value: 'nas:1' }] }), [
        'removal_pending',
      ]);
    });

    it('blocks a missing image, a missing boot device, and the loss of a pending boot order', async () => {
      const { vmid, pending } = put({ ide2: 'none,media=cdrom', boot: 'order=scsi0' });
      assert.deepEqual(await blockers({ vmid, disks: [{ key: 'ide2', iso: 'nas:iso/x.iso' }] }), [
        'iso_missing',
      ]);
      assert.deepEqual(await blockers({ vmid, boot_order: ['sata4'], allow_pending: true }), [
        'boot_device_missing',
      ]);
      pending.set('boot', 'order=net0');
      assert.deepEqual(await blockers({ vmid, disks: [{ key: 'ide2', iso: image }] }), [
        'boot_order_overwritten',
      ]);
    });

    it('adds a qcow2 disk to a VM, and a mount point with backups to a container', async () => {
      const vm = put({});
      const container = put({}, { type: 'lxc' });
      await edit('addDisk', vm, { newStorage: 'nas', newDisk: '3' });
      await edit('addDisk', container, { newStorage: 'nas', newDisk: '2', mountPath: '/srv/' });
      assert.match(vm.config.get('scsi1') ?? '', /\.qcow2,.*size=3G/);
      assert.match(container.config.get('mp0') ?? '', /^(?=.*backup=1).*mp=\/srv,/);
    });

    it('does not resize a disk that another user has added at the same key', async () => {
      const vm = put({});
      const theirs = 'nas:1/vm-1-disk-1.qcow2,iothread=1,size=1G';
      const form = await open('addDisk', vm);
      vm.config.set('scsi1', theirs);
      await form.fill({ newStorage: 'nas', newDisk: '3' });
      assert.match(form.text, messagePattern(planFindingMessages.changedSinceEdit));
      assert.notEqual(form.block?.submit.disabledReason, null);
    });

    it('says that the boot order of a running VM stays pending', async () => {
      const vm = put({ boot: 'order=scsi0' });
      const form = await (await open('editBootOrder', vm)).fill({ bootOrder: 'net0 scsi0' });
      assert.match(form.text, messagePattern(planFindingMessages.savedAsPending));
      assert.equal(form.block?.submit.label, editMessages.saveAsPending());
      await form.submit();
      assert.equal(vm.pending.get('boot'), 'order=net0;scsi0');
    });
  });

  it('removes a VLAN tag, and adds a network device of the same model', async () => {
    world().bridgeNodes.set('vmbr1', ['pve1']);
    const vm = put({ net0: 'e1000=BC:24:11:00:00:01,bridge=vmbr0,rate=5,tag=7' });
    await edit('editNetworkDevice', vm, { 'net0.bridge': 'vmbr1', 'net0.vlan': '' });
    await edit('addNetworkDevice', vm, { 'newNic.vlan': '9' });
    assert.equal(vm.config.get('net0'), 'e1000=BC:24:11:00:00:01,bridge=vmbr1,rate=5');
    assert.match(vm.config.get('net1') ?? '', /^e1000=.*tag=9/);
  });

  it('focuses the field of each command, and applies several changes together', async () => {
    const vm = put({}, { status: 'stopped' });
    for (const [command, field] of Object.entries({
      editCpu: 'cores',
      resizeDisk: 'scsi0',
      editNetworkDevice: 'net0.bridge',
      editMemory: 'memory',
    }))
      assert.equal((await open(command, vm)).block?.focus?.field, field);
    assert.notEqual(flows.form().block?.submit.disabledReason, null);
    const before = vm.diskBytes;
    await flows.form().submit({ cores: '3', memory: '1.5', scsi0: '+2' });
    assert.deepEqual([vm.cores, vm.config.get('memory'), vm.diskBytes - before], [3, '1536', 2 * 1024 ** 3]);
  });

  it('creates a VM without x86 hardware on an Arm node', async () => {
    Object.assign(world().nodes.get('pve3') ?? {}, { isArm: true });
    world().revision += 1;
    await flows.run('guest.createVm', 'node:main.lab/pve3');
    await flows.form().submit({ source: 'debian-12.11', name: 'arm' });
    const { config } =
      [...world().guests.values()].find(({ name }) => name === 'arm') ??
      assert.fail(flows.shown.notifications.at(-1));
    assert.deepEqual(
      [
        config.get('cpu'),
        config.get('bios'),
        config.has('efidisk0'),
        config.has('scsi2'),
        config.has('ide2'),
      ],
      ['host', 'ovmf', true, true, false],
    );
    assert.deepEqual(await blockers({ vmid: 699, node: 'pve3', name: 'a', machine: 'q35' }, 'create'), [
      'not_on_arm',
    ]);
  });

  it('opens the tab of the web interface that a task needs', async () => {
    await flows.run('row.manageInProxmox', id(101), proxmoxPageMessages.firewall());
    await flows.run('row.openInProxmox', { id: id(101), page: 'backupJobs' });
    await flows.run('row.openInProxmox', { id: node, page: 'osds' });
    assert.deepEqual(
      flows.shown.urls.map((url) => new URL(url).hash),
      [
        '#v1:0:=qemu/101:=tasks:::::=firewall::',
        '#v1:0:=root:=tasks:::::::=backup',
        '#v1:0:=node/pve1:=tasks:=ceph-osdtree::::::',
      ],
    );
  });

  describe('downloads', () => {
    const url = 'https://me:hunter22@images.example/hunter22/a.iso?x=hunter22';
    const step = (options: object, on = 'pve1') =>
      ({ operation: 'download_iso', node: on, options: { storage: 'nas', url, ...options } }) as const;
    const reason = async (options: object) =>
      (await flows.server.intent.checkSteps('lab', [step(options)]))[0]?.reason;

    it('stores only the host of a link', async () => {
      await flows.run('node.downloadIso', node, 'nas', url, 'a.iso', '', 'download');
      assert.ok(world().volumes.find('pve1', 'nas:iso/a.iso'));
      assert.ok(service.store.kind === 'sqlite');
      const folder = path.dirname(service.store.file);
      const stored = readdirSync(folder)
        .map((name) => readFileSync(path.join(folder, name), 'latin1'))
        .join();
      assert.deepEqual([stored.includes('images.example'), stored.includes('hunter22')], [true, false]);
      assert.equal(await reason({ filename: 'b.iso', url: redactUrls(url) }), 'url_not_stored');
    });

    it("shows only the host of a link in the task's log", async () => {
      await flows.run('node.downloadIso', node, 'nas', url, 'logged.iso', '', 'download');
      const task = [...world().tasks.all].find(({ id }) => id === 'logged.iso') ?? assert.fail('no task');
      const route = `/intent/clusters/lab/tasks/${encodeURIComponent(task.upid)}/log`;
      const { text } = await service.request('mira', 'GET', route);
      assert.deepEqual([text.includes('images.example'), text.includes('hunter22')], [true, false], text);
    });

    it('downloads a template from the catalog', async () => {
      await flows.run('node.downloadTemplate', node, 'fedora', 'download');
      assert.ok(
        world()
          .volumes.listByStorage('pve1', 'local')
          .some(({ volid }) => volid.includes('fedora')),
      );
    });

    it('refuses a name that exists, that Proxmox would change, or that another node is downloading', async () => {
      assert.equal(await reason({ filename: path.basename(image) }), 'file_exists');
      for (const filename of ['../a.iso', 'a b.iso', 'a.txt']) await assert.rejects(reason({ filename }));
      await service.admin('/tasks/fault', { kind: 'slow', type: 'download', factor: 10_000 });
      await flows.server.intent.operate('lab', {
        runUuid: 'slow',
        steps: [step({ filename: 'c.iso' }, 'pve2')],
      });
      await flows.until(() => [...world().tasks.all].some((task) => task.id === 'c.iso'));
      assert.equal(await reason({ filename: 'c.iso' }), 'download_in_progress');
      await service.request('mira', 'POST', '/intent/runs/slow/cancel');
      await eventually(
        () => reason({ filename: 'c.iso' }),
        (code) => code === null,
      );
    });
  });
});
