import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import type { PageAction } from '../../../src/contract/pages/pageElements.ts';
import { rebootButton } from '../../../src/domain/alarms/advisories/advisoryFixes.ts';
import { describeRemedies } from '../../../src/domain/alarms/remedies.ts';
import { backupButton } from '../../../src/domain/alarms/rules/backupJobAlarms.ts';
import { startServiceButtons } from '../../../src/domain/alarms/rules/startServiceButtons.ts';
import {
  operationButton,
  presetButton,
  rootButton,
  withFollowUp,
} from '../../../src/domain/text/operationButtons.ts';
import { haCommandMessages } from '../../../src/ui/flows/operations/haCommandMessages.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { haImpactMessages } from '../../../src/ui/operations/haImpactMessages.ts';
import { silenceUiMessages } from '../../../src/ui/silences/silenceUiMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import type { Answer } from '../../support/flows/scriptedHost.ts';
import { putBackup, putDisk, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const clusterId = 'cluster:main.lab';
const nodeId = 'node:main.lab/pve1';
const guestId = (vmid: number): string => `guest:main.lab/${vmid}`;

describe('remedies', () => {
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
  const node = () => world().nodes.get('pve1') ?? assert.fail();
  const entry = () => flows.context.model.clusterEntry(clusterId) ?? assert.fail();
  const cli = (line: string) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  async function put(type: 'qemu' | 'lxc') {
    const guest = putGuest(world(), { vmid: nextVmid++, node: 'pve1', type });
    await flows.until(() => flows.context.model.guest(guestId(guest.vmid)) !== undefined);
    return guest;
  }
  async function select(action: PageAction, ...answers: Answer[]) {
    flows.answers.splice(0, flows.answers.length, ...answers);
    flows.shown.prompts = [];
    assert.ok(action.kind !== 'input');
    await runPageAction(flows.context, action);
    assert.deepEqual(flows.answers, []);
    return flows.shown.prompts;
  }

  describe('a command for root', () => {
    const typed: string[] = [];
    before(() =>
      Object.assign(flows.context.host, { terminal: (_name: string, line: string) => typed.push(line) }),
    );

    it('is copied, or typed into a terminal without a line break', async () => {
      const action = { kind: 'nodeCommand', id: nodeId, command: 'qm unlock 101' } as const;
      await select(action, 'copy');
      await select(action, 'terminal');
      assert.equal(flows.shown.clipboard, 'qm unlock 101');
      assert.deepEqual(typed, [`ssh -t root@${flows.context.model.node(nodeId)?.ip} "qm unlock 101"`]);
    });

    it('is computed after the prompts of its operation', async () => {
      const { vmid } = await put('qemu');
      const create = presetButton('create_backup_job', [guestId(vmid)], { storage: 'nas' });
      const prompts = await select(rootButton(create).action, 'local', 'sat 03:00', 'keep-last=2', 'yes');
      assert.match(flows.shown.clipboard ?? '', /^pvesh create .*--storage local.*'sat 03:00'.*keep-last=2/);
      assert.match(JSON.stringify(prompts.at(-1)), /system disk/);
    });

    it('is not printed for a refused operation', async () => {
      const { vmid } = await put('qemu');
      const { code, stdout } = await cli(`replicate ${vmid} --cluster lab --target pve1 --as-root`);
      assert.deepEqual([code, stdout], [exitCodes.blocked, '']);
    });

    it('can only be copied if a name needs quotes', async () => {
      const [prompt] = await select({ kind: 'nodeCommand', id: nodeId, command: "zpool clear 'a $b'" }, null);
      assert.deepEqual(prompt?.choices, ['copy']);
    });
  });

  it('changes the HA setting that the user picks', async () => {
    const [sid = ''] = world().store.resources.keys();
    const { action } = operationButton('change_ha_resource', [guestId(Number(sid.split(':')[1]))]);
    await select(action, haCommandMessages.maxRestart(), '4');
    await select(action, haCommandMessages.comment(), ' shop ');
    await select(action, haCommandMessages.maxRestart(), null);
    const resource = world().store.resources.get(sid);
    assert.deepEqual([resource?.max_restart, resource?.comment], [4, 'shop']);
  });

  describe('starting a service', () => {
    const buttons = startServiceButtons(nodeId, 'cron');
    const action = buttons[0]?.action ?? assert.fail();

    it('waits for the confirmation', async () => {
      node().stoppedServices = ['cron', 'chrony'];
      await select(action, null);
      assert.deepEqual(node().stoppedServices, ['cron', 'chrony']);
      await select(action, 'start');
      assert.deepEqual(node().stoppedServices, ['chrony']);
    });

    it('works with the command that the remedy names', async () => {
      node().stoppedServices = ['cron'];
      const command = describeRemedies(entry(), buttons)[0]?.command ?? '';
      assert.equal((await cli(`${command.replace('proxbox ', '')} --yes`)).code, exitCodes.ok);
      assert.deepEqual(node().stoppedServices, []);
    });

    it('has one command for root in the editor and the terminal, and none once the service runs', async () => {
      const expected = 'pvesh create /nodes/pve1/services/cron/start';
      const asRoot = buttons[1]?.action ?? assert.fail();
      const line = describeRemedies(entry(), buttons)[1]?.command?.replace('proxbox ', '') ?? '';
      node().stoppedServices = ['cron'];
      await select(asRoot, 'copy');
      const { code, stdout } = await cli(`${line} --yes`);
      assert.deepEqual([flows.shown.clipboard, stdout, code], [expected, `${expected}\n`, exitCodes.ok]);
      assert.equal(JSON.parse((await cli(`${line} --json`)).stdout).command, expected);
      assert.deepEqual(node().stoppedServices, ['cron']);
      node().stoppedServices = [];
      assert.deepEqual([await select(asRoot), (await cli(line)).stdout], [[], '']);
    });

    it('refuses Corosync, and all Ceph daemons at once', async () => {
      for (const name of ['corosync', 'ceph', 'osd', 'osd.1/../2']) {
        const steps = [{ verb: 'start_service', node: 'pve1', options: { service: name } }];
        const { status } = await service.request('mira', 'POST', '/operate', {
          run_uuid: name,
          cluster: 'lab',
          steps,
        });
        assert.equal(status, 422, name);
      }
    });

    it('gives way to the command if the token lacks the privilege', () => {
      const limited = {
        ...entry(),
        record: { ...entry().record, missingOptionalPrivileges: ['Sys.Modify'] },
      };
      assert.deepEqual(
        describeRemedies(limited, buttons).map(({ type }) => type),
        ['rootCommand', 'operation'],
      );
    });
  });

  describe('growing a disk', () => {
    it("suggests larger sizes for a container's root disk, and grows it", async () => {
      const container = await put('lxc');
      container.config.set('rootfs', container.config.get('rootfs')?.replace(/size=\w+/, 'size=8G') ?? '');
      const { action } = presetButton('grow_disk', [guestId(container.vmid)], { disk: 'rootfs' });
      const [sizes] = await select(action, '12', 'yes');
      assert.deepEqual(
        sizes?.choices.map((label) => /\d+/.exec(label)?.[0]),
        ['10', '12', '16'],
      );
      assert.match(container.config.get('rootfs') ?? '', /size=12G/);
    });

    it('fails if the task ends with OK although the file system did not grow', async () => {
      const { vmid } = await put('lxc');
      const { tasks } = world();
      const start = tasks.start.bind(tasks);
      tasks.start = (...args) => {
        const task = start(...args);
        if (task.id === String(vmid))
          task.log.push(
            "Failed to update the container's filesystem: command 'resize2fs' failed: exit code 1",
          );
        return task;
      };
      const result = await cli(`grow-disk ${vmid} --cluster lab --disk rootfs --size 12 --yes`);
      assert.notEqual(result.code, exitCodes.ok);
      assert.match(JSON.stringify(result), /resize2fs/);
    });

    it('neither shrinks nor adds a disk', async () => {
      const vm = await put('qemu');
      vm.config.set('scsi0', vm.config.get('scsi0')?.replace(/size=\w+/, 'size=8G') ?? '');
      const before = new Map(vm.config);
      for (const options of ['--disk scsi0 --size 1', '--disk scsi5 --size 100', '--disk scsi0 --size +10'])
        assert.notEqual(
          (await cli(`grow-disk ${vm.vmid} --cluster lab ${options} --yes`)).code,
          exitCodes.ok,
          options,
        );
      assert.deepEqual(new Map(vm.config), before);
    });
  });

  it('ignores a mount point from its row, which the command line undoes', async () => {
    const { vmid } = await put('qemu');
    await select(
      { kind: 'ignoreMount', id: guestId(vmid), mountPoint: 'd:\\' },
      silenceUiMessages.untilRemoved(),
    );
    await flows.until(() => entry().record.intentionallyOff.length === 1);
    assert.equal((await cli(`ignore-mount ${vmid} D: --cluster lab --undo`)).code, exitCodes.ok);
    await flows.until(() => entry().record.intentionallyOff.length === 0);
  });

  it('creates a backup job in a form that shows its next runs', async () => {
    const vmids = [(await put('qemu')).vmid, (await put('lxc')).vmid];
    world().backupJobs.splice(0);
    await flows.run('guest.createBackupJob', vmids.map(guestId));
    const form = await flows.form().fill({ storage: 'nas', schedule: 'sometimes' });
    assert.notEqual(form.block?.submit.disabledReason, null);
    await form.fill({ schedule: '03:17' });
    assert.equal(new Set(form.text.match(/\d 03:17/g)).size, 3);
    await form.submit({ job: 'nightly' });
    assert.deepEqual(
      world().backupJobs.map((job) => [job.id, job.vmids]),
      [['nightly', vmids]],
    );
  });

  it('estimates a new job in a dry run, and gives it a retention only on request', async () => {
    const { vmid } = await put('qemu');
    const line = `create-backup-job ${vmid} --cluster lab --job sized --storage nas --schedule 01:17`;
    const estimateOf = async (flags: string) => JSON.parse((await cli(`${line} ${flags}`)).stdout).estimate;
    const unlimited = await estimateOf('--dry-run --json');
    assert.ok(unlimited.length > 0);
    assert.notDeepEqual(await estimateOf('--dry-run --json --auto-retention'), unlimited);
    assert.equal((await cli(`${line} --auto-retention --yes`)).code, exitCodes.ok);
    assert.match(world().backupJobs.pop()?.retention ?? '', /keep-last/);
  });

  it('runs a backup job for exactly its guests, unless it is disabled', async () => {
    const vmids = [(await put('qemu')).vmid, (await put('lxc')).vmid];
    await cli(
      `create-backup-job ${vmids.join(' ')} --cluster lab --job now --storage nas --schedule 03:17 --yes`,
    );
    const job = () => entry().record.backups?.jobs?.find(({ id }) => id === 'now');
    await flows.until(() => job()?.guestCount === 2);
    const before = new Set(world().tasks.all);
    const { code, stderr } = await cli('run-backup-job now --cluster lab --yes');
    assert.equal(code, exitCodes.ok, stderr);
    Object.assign(world().backupJobs.at(-1) ?? {}, { isDisabled: true });
    await service.request('mira', 'POST', '/fleet/refresh');
    await flows.until(() => job()?.state === 'disabled');
    const history = async (flags: string) => (await cli(`history --cluster lab ${flags}`)).stdout;
    assert.match(await history('--json'), /backup-job:now/);
    for (const name of ['now', 'missing'])
      assert.equal((await cli(`run-backup-job ${name} --cluster lab --yes`)).code, exitCodes.failed);
    const backups = [...world().tasks.all].filter((task) => task.type === 'vzdump' && !before.has(task));
    assert.deepEqual(backups.map(({ id }) => Number(id)).sort(), vmids);
  });

  it('runs a backup job that also selects the copy of a test restore', async () => {
    const guest = await put('qemu');
    const copy = await put('qemu');
    await cli(
      `create-backup-job ${guest.vmid} ${copy.vmid} --cluster lab --job copy --storage nas --schedule 05:17 --yes`,
    );
    Object.assign(world().guests.get(copy.vmid) ?? {}, {
      tags: [testCopyTag],
      status: 'stopped',
      onboot: false,
    });
    world().guests.get(copy.vmid)?.config.delete('net0');
    await flows.until(
      () => entry().record.backups?.jobs?.find(({ id }) => id === 'copy')?.testCopyCount === 1,
    );
    const { code, stderr } = await cli('run-backup-job copy --cluster lab --yes');
    assert.equal(code, exitCodes.ok, stderr);
  });

  it('runs a backup job through the API once, with its compression and notes', async () => {
    const { vmid } = await put('qemu');
    await cli(`create-backup-job ${vmid} --cluster lab --job api --storage nas --schedule 04:17 --yes`);
    const job = Object.assign(world().backupJobs.at(-1) ?? {}, {
      settings: { compress: 'gzip', 'notes-template': 'of {{vmid}}' },
    });
    const run = async (id: string, uuid = id) =>
      (
        await service.request('mira', 'POST', '/operate/backup-job', {
          cluster: 'lab',
          job: id,
          run_uuid: uuid,
        })
      ).status;
    assert.equal(await run('api'), 202);
    assert.ok((await run('api')) < 300);
    const backups = () => [...world().volumes.listByGuest(vmid)].filter(({ backup }) => backup);
    await flows.until(() => JSON.stringify(backups()).includes(`of ${vmid}`));
    const tasks = [...world().tasks.all].filter(({ type, id }) => type === 'vzdump' && id === String(vmid));
    assert.equal(tasks.length, 1);
    assert.match(JSON.stringify(tasks[0]?.log), /--compress gzip/);
    Object.assign(job, { isDisabled: true });
    assert.deepEqual([await run('api', 'again'), await run('missing')], [409, 404]);
  });

  it('adds a guest to HA with the command that what-if prints on a terminal, and recovers it only from an error', async () => {
    const { vmid } = putGuest(world(), { vmid: nextVmid++, node: 'pve2', type: 'qemu' });
    await flows.until(() => flows.context.model.guest(guestId(vmid))?.status === 'running');
    const { isTTY } = process.stderr;
    const whatIf = (isTerminal: boolean) => {
      Object.assign(process.stderr, { isTTY: isTerminal });
      return cli('what-if pve2 --cluster lab').finally(() => Object.assign(process.stderr, { isTTY }));
    };
    assert.equal((await whatIf(false)).stderr, '');
    const { stderr } = await whatIf(true);
    const command = new RegExp(`add-to-ha .*${vmid}.*`).exec(stderr)?.[0] ?? assert.fail(stderr);
    assert.ok((await cli('what-if pve2 --cluster lab --json')).stdout.includes(command));
    assert.equal((await cli(`${command} --yes`)).code, exitCodes.ok);
    const state = () => flows.context.model.resource(`ha:main.lab/vm:${vmid}`)?.state;
    await flows.until(() => state() === 'started');
    const recover = `recover-ha ${vmid} --cluster lab --yes`;
    assert.equal((await cli(recover)).code, exitCodes.failed);
    service.simulator.world.command('lab', (behavior, nowMs) =>
      behavior.setHaResource(`vm:${vmid}`, { crmState: 'error' }, nowMs),
    );
    await flows.until(() => state() === 'error');
    assert.equal((await cli(recover)).code, exitCodes.ok);
    await flows.until(() => state() === 'started');
  });

  for (const [storage, isManaged] of [
    ['local-zfs', true],
    ['local', false],
  ] as const)
    it(`${isManaged ? 'adds' : 'does not add'} a replicated guest to HA if its other disk is on ${storage}`, async () => {
      const { vmid, config } = putGuest(world(), { vmid: nextVmid++, node: 'pve1', storage: 'local-zfs' });
      putDisk(world(), vmid, storage, { key: 'scsi1' });
      if (!isManaged) config.set('scsi1', `${config.get('scsi1')},replicate=0`);
      await flows.until(() => flows.context.model.guest(guestId(vmid)) !== undefined);
      await cli(`replicate ${vmid} --cluster lab --target pve3 --yes`);
      await select(
        withFollowUp(presetButton('replicate', [guestId(vmid)], { target: 'pve2' }), 'add_to_ha').action,
        'yes',
      );
      await flows.server.connection.refresh();
      const { text } = await service.request('mira', 'GET', '/fleet');
      assert.ok(text.includes(`"${vmid}-1"`));
      assert.equal(text.includes(`ha:lab/vm:${vmid}`), isManaged);
    });

  it('does not propose the system disk in the form of a job, even as the only backup storage', async () => {
    const { vmid } = await put('qemu');
    const others = world().storages.filter(({ storage }) => storage !== 'local');
    const contents = others.map(({ content }) => content);
    const takesBackups = () =>
      [...flows.context.model.index(clusterId).ids.storage]
        .map((id) => flows.context.model.storage(id))
        .some((row) => row?.name !== 'local' && row?.content.includes('backup'));
    for (const storage of others) Object.assign(storage, { content: 'images' });
    world().revision += 1;
    try {
      await flows.until(() => !takesBackups());
      await flows.run('guest.createBackupJob', [guestId(vmid)]);
      const form = await flows.form().fill({ schedule: '03:17' });
      assert.notEqual(form.block?.submit.disabledReason, null);
      await form.fill({ storage: 'local' });
      assert.equal(form.block?.submit.disabledReason, null);
    } finally {
      for (const [index, storage] of others.entries()) Object.assign(storage, { content: contents[index] });
      world().revision += 1;
    }
  });

  it('creates a job and makes its first backup with one form', async () => {
    const { vmid } = await put('qemu');
    await select(withFollowUp(presetButton('create_backup_job', [guestId(vmid)], {}), 'backup').action);
    await flows.form().submit({ storage: 'nas', schedule: '05:17' });
    await flows.until(() => [...world().volumes.listByGuest(vmid)].some(({ backup }) => backup));
  });

  it('ignores a backup warning from its row, which the command line undoes', async () => {
    await select(
      { kind: 'ignoreWarnings', id: clusterId, texts: ['-slow'] },
      silenceUiMessages.untilRemoved(),
    );
    await flows.until(() => entry().record.intentionallyOff.length === 1);
    assert.equal((await cli('ignore-warning --cluster lab --undo -- -slow')).code, exitCodes.ok);
    await flows.until(() => entry().record.intentionallyOff.length === 0);
  });

  it('asks before a backup whose storage the button has chosen', async () => {
    const vm = await put('qemu');
    await select(presetButton('backup', [guestId(vm.vmid)], { storage: 'nas' }).action, null);
    assert.ok(![...world().tasks.all].some(({ type, id }) => type === 'vzdump' && id === String(vm.vmid)));
  });

  it("repeats a failed backup at the storage's limit, and keeps the older one", async () => {
    const { vmid } = await put('qemu');
    putBackup(world(), vmid);
    const { configuration } = world().volumes.storage('nas') ?? assert.fail();
    configuration['prune-backups'] = 'keep-last=1';
    try {
      await select(backupButton([{ id: guestId(vmid) }], 'nas').action, 'yes');
      const backups = world()
        .volumes.listByGuest(vmid)
        .filter(({ backup }) => backup);
      assert.equal(backups.length, 2);
    } finally {
      delete configuration['prune-backups'];
    }
  });

  it('says how running a job now differs from its scheduled run', async () => {
    const { vmid } = await put('qemu');
    await cli(`create-backup-job ${vmid} --cluster lab --job noted --storage nas --schedule 06:17 --yes`);
    const hasNote = async (options: Record<string, string>) => {
      const { action } = presetButton('backup', [guestId(vmid)], { storage: 'nas', ...options });
      const [prompt] = await select(action, null);
      return prompt?.text.includes(haImpactMessages.backupOfJob());
    };
    for (const mode of ['snapshot', 'stop'])
      assert.deepEqual([await hasNote({ mode, job: 'noted' }), await hasNote({ mode })], [true, false], mode);
  });

  it('reboots only the nodes that need it, with the HA master last', () => {
    const { model } = flows.context;
    const master = model.cluster(clusterId)?.master.node ?? assert.fail('no master');
    const other = master === 'pve1' ? 'pve2' : 'pve1';
    assert.deepEqual(rebootButton(model, clusterId, [master, other]).action, {
      kind: 'rollingReboot',
      id: clusterId,
      nodes: [other, master],
    });
  });

  it('refuses a reboot that would lose quorum, and runs it once the other node has been woken', async () => {
    Object.assign(world().nodes.get('pve3') ?? {}, { wakeOnLanMac: '02:00:00:00:00:03' });
    service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', false, nowMs));
    await flows.until(() => flows.context.model.node('node:main.lab/pve3')?.online === false);
    const bootTime = () => world().nodes.get('pve2')?.bootedAtMs;
    const before = bootTime();
    assert.equal((await cli('reboot-node pve2 --cluster lab --yes')).code, exitCodes.blocked);
    assert.equal((await cli('wake-node pve3 --cluster lab')).code, exitCodes.ok);
    assert.equal(bootTime(), before);
    const { code, stdout } = await cli('reboot-node pve2 --cluster lab --accept-risks --yes');
    assert.equal(code, exitCodes.ok, stdout);
    assert.notEqual(bootTime(), before);
  });
});
