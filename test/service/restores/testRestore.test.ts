import assert from 'node:assert/strict';
import { testRestoreMessages as messages } from '../../../src/aggregator/changes/checks/restore/testRestoreMessages.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { fleetBackupsSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { testRestoreRoutes } from '../../../src/contract/operate/testRestore.ts';
import { restoreTestState } from '../../../src/domain/backups/restoreTestState.ts';
import { limitedPermissions } from '../../../src/simulator/limitedToken.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimCluster, SimGuest } from '../../../src/simulator/world/model.ts';
import type { ReceivedWrite } from '../../../src/simulator/world/world.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { tabInput } from '../../../src/ui/pages/blocks.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';

describe('test restores', () => {
  let service: IntentService;
  let world: SimCluster;
  let nextVmid = 600;
  let writes: ReceivedWrite[] = [];
  let onWrite: (write: ReceivedWrite) => void;
  before(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    await enableWrites(service);
    world = worldOf(service, 'lab');
    service.simulator.world.cluster('lab').writes.event((write) => {
      writes.push(write);
      onWrite(write);
    });
  });
  beforeEach(() => {
    writes = [];
    onWrite = () => undefined;
  });
  after(() => service.stop());

  /** Creates a running guest with these settings, and a backup of it. */
  const backedUp = (spec: Partial<GuestSpec> = {}, settings: Record<string, string> = {}) => {
    const guest = putGuest(world, { vmid: nextVmid++, node, ...spec });
    for (const [key, value] of Object.entries(settings)) guest.config.set(key, value);
    return { guest, vmid: guest.vmid, backup: putBackup(world, guest.vmid) };
  };
  const guestOf = (vmid: number): SimGuest => world.guests.get(vmid) ?? assert.fail(`no guest ${vmid}`);
  const starts = () => writes.filter(({ template }) => template.endsWith('/status/start'));
  const run = async (vmid: number, options: object): Promise<RunItem> => {
    const { route, body, results } = runRequest(service, [
      { operation: 'test_restore', vmid, node, options: { ...options } },
    ]);
    const { status, text } = await service.request('mira', 'POST', route, body);
    assert.ok(status < 300, text);
    return (await eventually(results, (found) => found !== null))?.[0] as RunItem;
  };
  const plan = async (vmids: number[], more: object = {}) => {
    const { body } = await service.request('mira', 'POST', '/operate/test-restore-plan', {
      cluster: 'lab',
      vmids,
      ...more,
    });
    return parseResponse(testRestoreRoutes.testRestorePlan.reply, body).tests;
  };
  const served = async () =>
    parseResponse(
      testRestoreRoutes.restoreTests.reply,
      (await service.request('mira', 'GET', '/fleet/restore-tests')).body,
    );
  const resultOf = async (vmid: number) => {
    const find = async () => (await served()).tests.find((test) => test.vmid === vmid);
    return (await eventually(find, (test) => test !== undefined)) ?? assert.fail();
  };

  for (const [type, stage] of [
    ['qemu', 'agentAnswered'],
    ['lxc', 'started'],
  ] as const)
    it(`starts a disconnected ${type} copy, stops it and requests its deletion`, async () => {
      const net1 =
        type === 'qemu' ? 'virtio=02:00:00:00:00:07,bridge=vmbr0' : 'name=eth1,bridge=vmbr0,ip=dhcp';
      const { vmid, backup } = backedUp({ type, onboot: true, tags: ['web'] }, { net1, protection: '1' });
      const copyVmid = nextVmid++;
      let nicsAtStart: string[] | undefined;
      onWrite = ({ template }) => {
        if (template.endsWith('/status/start'))
          nicsAtStart = [...guestOf(copyVmid).config].flatMap(([key, value]) =>
            /^net\d/.test(key) ? value : [],
          );
      };
      const item = await run(copyVmid, { backup });
      assert.deepEqual([item.status, item.reason], ['succeeded', null], item.message ?? '');
      assert.deepEqual(
        nicsAtStart?.map((nic) => nic.includes('link_down=1')),
        type === 'qemu' ? [] : [true, true],
      );
      assert.deepEqual(
        new Set(writes.map(({ pathParameters, params }) => Number(pathParameters.vmid ?? params.vmid))),
        new Set([copyVmid]),
      );
      assert.ok(writes.every(({ method, params }) => method !== 'DELETE' && !('force' in params)));
      const copy = guestOf(copyVmid);
      assert.deepEqual(
        [copy.status, copy.onboot, copy.tags.includes(testCopyTag), copy.tags.includes('web')],
        ['stopped', false, true, false],
      );
      assert.match(item.message ?? '', messagePattern(messages.deletionRequested));

      const result = await resultOf(vmid);
      assert.deepEqual(
        [result.stage, result.hasFailed, result.actor, result.backup],
        [stage, false, 'mira', backup],
      );
      assert.ok((result.durationMs ?? 0) > 0);
      const { body } = await service.request('mira', 'GET', `/fleet/backups?cluster=lab&vmid=${vmid}`);
      assert.equal(parseResponse(fleetBackupsSchema, body).guests[0]?.lastTest?.stage, stage);
      await eventually(served, ({ leftovers }) => leftovers.some((leftover) => leftover.vmid === copyVmid));
    });

  it('shows the result on the open Backups tab of the guest', async () => {
    const { vmid, backup } = backedUp();
    const flows = await openFlows(service, 'aggregator');
    const id = `guest:main.lab/${vmid}`;
    await flows.until(() => flows.context.model.guest(id) !== undefined);
    const page = createPage(flows.context, 'proxbox.guest', id) ?? assert.fail();
    try {
      page.setVisible?.(true);
      await page.handle({ kind: 'input', name: tabInput, value: 'backups' });
      await run(nextVmid++, { backup });
      const { label } = restoreTestState(await resultOf(vmid));
      await flows.context.poller.refresh();
      await flows.until(() => pageText(page.build(Date.now())).includes(label));
    } finally {
      page.dispose();
      flows.dispose();
    }
  });

  for (const [key, value] of [
    ['hookscript', 'nas:snippets/hook.sh'],
    ['args', '-netdev user,id=n'],
    ['scsi1', 'nas:101/vm-101-disk-0.raw,backup=0'],
    ['scsi2', '/dev/disk/by-id/ata-1'],
    ['net5', 'virtio=02:00:00:00:00:08,bridge=vmbr0'],
  ] as const)
    it(`does not start a copy that has ${key} when it is read back`, async () => {
      const { vmid, backup } = backedUp();
      const copyVmid = nextVmid++;
      onWrite = ({ method, params }) => {
        if (method === 'PUT' && 'delete' in params)
          setImmediate(() => guestOf(copyVmid).config.set(key, value));
      };
      await run(copyVmid, { backup });
      const { stage, problem } = await resultOf(vmid);
      assert.deepEqual([stage, starts()], ['restored', []]);
      assert.match(problem ?? '', new RegExp(key));
    });

  it('announces that a copy with a hookscript will only be restored', async () => {
    const { vmid } = backedUp({}, { hookscript: 'nas:snippets/hook.sh' });
    const [test] = await plan([vmid]);
    assert.equal(test?.copy?.notStartedReason, messages.hostAccess({ keys: 'hookscript' }));
  });

  it('records a start without an answer from the agent, and stops the copy', async () => {
    const { vmid, backup } = backedUp();
    const copyVmid = nextVmid++;
    onWrite = ({ template }) => {
      if (template.endsWith('/status/start')) Object.assign(guestOf(copyVmid), { isAgentStopped: true });
    };
    await run(copyVmid, { backup, agent_timeout_seconds: 1 });
    const { stage, problem } = await resultOf(vmid);
    assert.deepEqual([stage, guestOf(copyVmid).status], ['started', 'stopped']);
    assert.match(problem ?? '', messagePattern(messages.agentSilent));
  });

  it('starts a container without its bind mount, and keeps its volumes', async () => {
    const { vmid, backup } = backedUp(
      { type: 'lxc' },
      { mp0: '/srv,mp=/srv', mp1: 'nas:1/vm-1-disk-1.raw,mp=/data,backup=1,size=512M' },
    );
    const omission = messages.withoutBindMounts({ keys: 'mp0' });
    assert.deepEqual((await plan([vmid]))[0]?.copy?.omissions, [omission]);
    const copyVmid = nextVmid++;
    const { outcome, message } = await run(copyVmid, { backup });
    assert.deepEqual([outcome, message?.includes(omission)], ['done', true], message ?? '');
    assert.partialDeepStrictEqual(
      { ...writes[0]?.params },
      { rootfs: 'nas:1', mp1: 'nas:0.5,mp=/data,backup=1' },
    );
    assert.equal(guestOf(copyVmid).config.has('mp0'), false);
  });

  it('ejects a deleted ISO image from the copy', async () => {
    const { backup } = backedUp({}, { ide2: 'local:iso/deleted.iso,media=cdrom' });
    const copyVmid = nextVmid++;
    const { outcome, message } = await run(copyVmid, { backup });
    assert.deepEqual(
      [outcome, guestOf(copyVmid).config.get('ide2')],
      ['done', 'none,media=cdrom'],
      message ?? '',
    );
  });

  it('gives different VMIDs to tests that are planned together', async () => {
    const { vmid } = backedUp();
    const plans = await Promise.all([plan([vmid]), plan([vmid]), plan([vmid])]);
    assert.equal(new Set(plans.flatMap(([test]) => test?.copy?.vmid ?? [])).size, 3);
  });

  it('records a failed start', async () => {
    const { vmid, backup } = backedUp();
    const copyVmid = nextVmid++;
    await service.admin('/tasks/fault', {
      kind: 'fail',
      type: 'qmstart',
      vmid: copyVmid,
      error: 'no boot disk',
    });
    assert.notEqual((await run(copyVmid, { backup })).status, 'succeeded');
    const { stage, hasFailed } = await resultOf(vmid);
    assert.deepEqual([stage, hasFailed], ['restored', true]);
  });

  it('records a corrupt backup, and lists the empty VM as a leftover', async () => {
    const { vmid, backup } = backedUp();
    await service.admin('/storages/nas/damage', { volid: backup, part: 'data' });
    const copyVmid = nextVmid++;
    await run(copyVmid, { backup });
    assert.deepEqual([(await resultOf(vmid)).stage, starts()], ['failed', []]);
    assert.ok(guestOf(copyVmid).config.has('name'));
    await eventually(served, ({ leftovers }) => leftovers.some((leftover) => leftover.vmid === copyVmid));
  });

  it('sends nothing if the VMID is in use, or if memory or space is short', async () => {
    const { vmid, backup } = backedUp();
    const large = backedUp({ status: 'stopped', memoryGib: 4_096 });
    const wide = backedUp({ diskGib: 500_000 });
    const items = [
      await run(vmid, { backup }),
      await run(nextVmid++, { backup: large.backup }),
      await run(nextVmid++, { backup: wide.backup }),
    ];
    assert.deepEqual([items.map(({ status }) => status), writes], [['failed', 'failed', 'failed'], []]);
    assert.match(items[1]?.message ?? '', messagePattern(messages.memoryShort));
    const tests = await plan([large.vmid, wide.vmid]);
    assert.deepEqual(
      tests.map(({ copy }) => copy),
      [null, null],
    );
  });

  it('plans the newest usable backup, with a VMID of its own for each copy', async () => {
    const first = backedUp();
    const second = backedUp({ type: 'lxc' });
    putBackup(world, first.vmid, { hoursAgo: 30 });
    const bare = putGuest(world, { vmid: nextVmid++, node }).vmid;
    const tests = await plan([first.vmid, second.vmid, bare]);
    assert.deepEqual(
      tests.map(({ copy, refusal }) => copy?.backup ?? refusal),
      [first.backup, second.backup, messages.noBackup()],
    );
    assert.notEqual(tests[0]?.copy?.vmid, tests[1]?.copy?.vmid);
    assert.deepEqual(writes, []);
  });

  it('tests a selection after one confirmation', async () => {
    const vmids = [backedUp().vmid, backedUp({ type: 'lxc' }).vmid];
    const flows = await openFlows(service, 'proxmox');
    try {
      const ids = vmids.map((vmid) => `guest:main.lab/${vmid}`);
      await flows.until(() => ids.every((id) => flows.context.model.guest(id) !== undefined));
      await flows.run('guest.testRestore', ids, 'yes');
      for (const vmid of vmids) assert.equal((await resultOf(vmid)).hasFailed, false);
    } finally {
      flows.dispose();
    }
  });

  const cli = (line: string) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );

  it('finds a guest by its name after a test', async () => {
    const { vmid } = backedUp({ name: 'tested-twice' });
    await eventually(
      () => cli(`show ${vmid}`),
      ({ code }) => code === exitCodes.ok,
    );
    assert.equal((await cli('test-restore tested-twice --yes')).code, exitCodes.ok);
    await eventually(
      () => cli('guests tested-twice tag:proxbox-test-restore --json'),
      ({ stdout }) => JSON.parse(stdout).guests.length === 1,
    );
    assert.equal((await cli('show tested-twice')).code, exitCodes.ok);
    const again = await cli('test-restore tested-twice --yes');
    assert.equal(again.code, exitCodes.ok, again.stderr);
  });

  it('exits with 0 only if every guest passed', async () => {
    const good = backedUp().vmid;
    const bare = putGuest(world, { vmid: nextVmid++, node }).vmid;
    await eventually(
      () => cli(`show ${bare}`),
      ({ code }) => code === exitCodes.ok,
    );
    const passed = await cli(`test-restore ${good} --yes`);
    assert.equal(passed.code, exitCodes.ok, passed.stdout + passed.stderr);
    assert.equal((await cli(`test-restore ${good} ${bare} --yes --json`)).code, exitCodes.incomplete);
  });

  it('tests a VM like one without an agent if the token may not query it', async () => {
    const { vmid, backup } = backedUp();
    const [id = '', secret = ''] = (service.simulator.clusters[0]?.token ?? '').split('=');
    const permissions = limitedPermissions().map(({ path, privileges }) => ({
      path,
      privileges: privileges.filter((name) => !name.includes('GuestAgent')),
    }));
    await service.admin('/tokens', { action: 'set', id, secret, permissions });
    const { outcome, message } = await run(nextVmid++, { backup });
    assert.equal(outcome, 'done', message ?? '');
    assert.partialDeepStrictEqual(await resultOf(vmid), { stage: 'started', problem: null });
  });
});
