import assert from 'node:assert/strict';
import { consequenceMessages as messages } from '../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { previewMessages } from '../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { type OperationStep, toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import { obstacleMessages } from '../../../src/ha/localResources/obstacleMessages.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { countVerdicts, warningsOf } from '../../../src/ui/changes/planText.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { predictionPageKey } from '../../../src/ui/prediction/scenarioKeys.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const id = (vmid: number): string => `guest:main.prod/${vmid}`;
const mac = 'BC:24:11:00:00:01';
const vmids = {
  local: 1060,
  shared: 700,
  replicated: 701,
  stoppedHa: 702,
  addressed: 703,
  template: 704,
  twin: 705,
  large: 706,
  server: 707,
  standby: 708,
};

describe('the preview of consequences', () => {
  let service: IntentService;
  let flows: FlowHarness;
  const world = () => service.simulator.world.cluster('prod').world;
  const setJobs = (...limits: { node?: string; pool?: string }[]): void => {
    const nextRunMs = Date.now() + 3_600_000;
    world().backupJobs = limits.map((limit, index) => ({
      id: `job${index}`,
      storage: null,
      nextRunMs,
      ...limit,
    }));
  };
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    const put = (vmid: number, spec: Partial<GuestSpec> = {}) =>
      putGuest(world(), { vmid, node: 'px-04', storage: 'ceph-vm', ...spec });
    put(vmids.shared);
    put(vmids.replicated, { storage: 'local-zfs', status: 'stopped' });
    put(vmids.stoppedHa, { status: 'stopped', ha: { state: 'stopped' } });
    put(vmids.addressed, { type: 'lxc', status: 'stopped' }).config.set(
      'net0',
      `name=eth0,bridge=vmbr0,hwaddr=${mac},ip=203.0.113.5/24`,
    );
    put(vmids.template, { template: true, cloudInitUser: 'debian' }).config.set(
      'ipconfig0',
      'ip=203.0.113.9/24',
    );
    const setAddress = (guest: SimGuest, host: number) =>
      guest.config.set('net0', `name=eth0,bridge=vmbr0,ip=203.0.113.${host}/24`);
    setAddress(put(vmids.twin, { type: 'lxc', status: 'stopped' }), 21);
    setAddress(put(vmids.server, { type: 'lxc' }), 20);
    setAddress(put(vmids.standby, { type: 'lxc', status: 'stopped' }), 20);
    put(vmids.large, { status: 'stopped', ha: { state: 'stopped' } }).config.set('memory', String(1024 ** 2));
    world().replications.push({
      guest: vmids.replicated,
      target: 'px-05',
      lastSync: Math.floor(Date.now() / 1000),
      failCount: 0,
    });
    world().bridgeNodes.set('vmbr7', ['px-04']);
    await enableWrites(service, ['prod']);
    flows = await openFlows(service, 'proxmox', 'mira', 'prod');
    await flows.until(() => flows.context.model.guest(id(vmids.shared))?.status === 'running');
  });
  beforeEach(() => setJobs({}));
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  const preview = async (...steps: OperationStep[]) =>
    (await flows.server.intent.previewSteps('prod', steps)).consequences.map(({ code }) => code);
  const migration = (vmid: number): OperationStep => ({
    operation: 'migrate',
    vmid,
    options: { target: 'px-05' },
  });
  const diskMove = (vmid: number, storage: string): OperationStep => ({
    operation: 'move_disk',
    vmid,
    options: { disk: 'scsi0', storage },
  });
  const update = (vmid: number, fields: object) => ({ op: 'update', kind: 'qemu', vmid, ...fields });
  const creation = (vmid: number, fields: object) => ({
    op: 'create',
    kind: 'qemu',
    vmid,
    name: `new-${vmid}`,
    node: 'px-04',
    ...fields,
  });
  async function plan(guests: object[], sections = {}): Promise<string[][]> {
    const document = intentDocumentSchema.parse({ version: 1, cluster: 'prod', guests, ...sections });
    const { verdicts, permitted } = await flows.server.intent.plan('prod', documentToDiffs(document));
    assert.ok(permitted, verdicts.find(({ verdict }) => verdict === 'blocked')?.message ?? '');
    return verdicts.map(({ findings }) =>
      findings
        .map(({ code }) => code)
        .filter((code) => /^(?:failover|backup|replication|ha|address|mac|consequences)_/.test(code)),
    );
  }

  it('comes with the check of a migration only on request', async () => {
    setJobs({ node: 'px-04' });
    const { intent } = flows.server;
    const steps = [migration(vmids.shared)];
    const review = await intent.reviewSteps('prod', steps);
    assert.ok(review.preview?.consequences.some(({ topic }) => topic === 'backup'));
    assert.deepEqual(review, {
      results: await intent.checkSteps('prod', steps),
      preview: await intent.previewSteps('prod', steps),
    });
    const { text } = await service.request('mira', 'POST', '/operate/check', {
      cluster: 'prod',
      steps: steps.map(toWireStep),
    });
    assert.deepEqual(Object.keys(JSON.parse(text)), ['results']);
  });

  it('is empty for harmless changes', async () => {
    assert.deepEqual(
      await preview(migration(vmids.shared), {
        operation: 'set_pool',
        vmid: vmids.local,
        options: { pool: 'shop' },
      }),
      [],
    );
    assert.deepEqual(await plan([update(vmids.stoppedHa, { memory_mib: 1024 })]), [[]]);
  });

  it('checks the disks of existing and new guests that join HA', async () => {
    const ha = { state: 'started' };
    assert.deepEqual(
      await plan([
        update(vmids.local, { ha }),
        update(vmids.shared, { ha }),
        creation(800, { ha, storage: 'local-zfs', disk_gb: 1 }),
        creation(801, { ha, storage: 'ceph-vm', disk_gb: 1 }),
        creation(802, {
          ha,
          template_vmid: vmids.template,
          cloud_init: { network: { ipconfig0: 'ip=dhcp' } },
          full_clone: true,
          storage: 'local-zfs',
        }),
      ]),
      [['failover_local_disk'], [], ['failover_local_disk'], [], ['failover_local_disk']],
    );
  });

  it('does not blame a start for the group that ties a guest to its node', async () => {
    const step = (state: string): OperationStep => ({
      operation: 'set_ha_state',
      vmid: 104,
      options: { state },
    });
    await enableWrites(service, ['lab']);
    await flows.server.intent.operate('lab', { runUuid: 'stop', steps: [step('stopped')] });
    await flows.until(() => flows.context.model.resource('ha:main.lab/vm:104')?.state === 'stopped');
    assert.deepEqual((await flows.server.intent.previewSteps('lab', [step('started')])).consequences, []);
    await flows.server.intent.operate('lab', { runUuid: 'start', steps: [step('started')] });
    await flows.until(() => flows.context.model.resource('ha:main.lab/vm:104')?.state === 'started');
  });

  it('judges the steps of a run together', async () => {
    assert.deepEqual(
      await preview(diskMove(vmids.local, 'ceph-vm'), { operation: 'add_to_ha', vmid: vmids.local }),
      [],
    );
    assert.deepEqual(
      await preview(
        { operation: 'clone', vmid: vmids.local, options: { name: 'copy' } },
        { operation: 'add_to_ha', guest_from: 0 },
      ),
      ['failover_local_disk'],
    );
  });

  it('warns when a running or stopped HA guest is tied to its node', async () => {
    for (const vmid of [1021, vmids.stoppedHa]) {
      assert.deepEqual(await preview(diskMove(vmid, 'local-zfs')), ['failover_local_disk']);
      assert.deepEqual(
        await preview({
          operation: 'configure',
          vmid,
          options: { nics: [{ key: 'net0', bridge: 'vmbr7' }] },
        }),
        ['failover_impossible'],
      );
    }
  });

  it('names the rules that lose a guest or are deleted', async () => {
    const ha = { state: 'unmanaged' };
    assert.deepEqual(await plan([update(1040, { ha }), update(1001, { ha })]), [
      ['ha_rule_deleted'],
      ['ha_rule_changed'],
    ]);
    assert.deepEqual(
      await preview({ operation: 'set_ha_state', vmid: 1001, options: { state: 'ignored' } }),
      [],
    );
  });

  it('warns when a guest leaves the pool of a backup job', async () => {
    const document = [update(vmids.local, { pool: 'shop' })];
    setJobs({ pool: 'infra' });
    assert.deepEqual(await plan(document), [['backup_job_lost']]);
    setJobs({ pool: 'infra' }, {});
    assert.deepEqual(await plan(document), [['backup_job_changed']]);
  });

  it('warns when a rule moves a guest off the node of its backup job', async () => {
    setJobs({ node: 'px-04' });
    const rule = { name: 'away', type: 'node-affinity', nodes: [{ name: 'px-05' }], resources: ['vm:1021'] };
    assert.deepEqual(await plan([], { ha_rules: [rule] }), [['backup_job_lost']]);
  });

  it('warns when backups or replication will omit a disk', async () => {
    const disks = [{ key: 'scsi0', backup: false, replicate: false }];
    assert.deepEqual(await plan([update(vmids.replicated, { disks })]), [
      ['backup_omits_disk', 'replication_omits_disk'],
    ]);
  });

  it('follows a replication job through migrations and disk moves', async () => {
    assert.deepEqual(await preview(migration(vmids.replicated)), ['replication_changed']);
    assert.deepEqual(await preview(diskMove(vmids.replicated, 'local')), ['replication_fails']);
    assert.deepEqual(await preview(diskMove(vmids.replicated, 'ceph-vm')), []);
  });

  it('finds a MAC address that another guest has or gets', async () => {
    const withMac = (vmid: number, address: string) =>
      creation(vmid, { nics: [{ key: 'net0', value: `virtio=${address},bridge=vmbr0` }] });
    const other = 'BC:24:11:00:00:02';
    assert.deepEqual(
      await plan([withMac(800, mac.toLowerCase()), withMac(801, other), withMac(802, other)]),
      [['mac_in_use'], [], ['mac_in_use']],
    );
  });

  it('accepts an IP address that the same plan releases', async () => {
    const taker = creation(800, {
      template_vmid: vmids.template,
      cloud_init: { network: { ipconfig0: 'ip=203.0.113.5/24' } },
    });
    const giver = update(vmids.addressed, {
      kind: 'lxc',
      nics: [{ key: 'net0', value: 'name=eth0,bridge=vmbr0,ip=dhcp' }],
    });
    assert.deepEqual(await plan([taker]), [['address_in_use']]);
    assert.deepEqual(await plan([giver, taker]), [[], []]);
  });

  it('warns that clones inherit an IP address, but not a MAC address', async () => {
    const clones = [800, 801].map((vmid) => creation(vmid, { template_vmid: vmids.template }));
    assert.deepEqual(await plan(clones), [['address_inherited'], ['address_inherited']]);
    assert.deepEqual(
      await preview({ operation: 'clone', vmid: vmids.addressed, options: { name: 'copy' } }),
      ['address_inherited'],
    );
  });

  it('is shown before a migration and a drain', async () => {
    setJobs({ node: 'px-04' });
    const migrate = await flows.run('guest.migrate', id(vmids.shared), 'px-05', null);
    const drain = await flows.run('node.drain', 'node:main.prod/px-04', null);
    for (const prompts of [migrate, drain])
      assert.match(prompts.at(-1)?.text ?? '', messagePattern(messages.losesLastJob));
    assert.equal(world().store.guestNodes.get(vmids.shared), 'px-04');
  });

  it('warns about a start only if the address is in use or the spare memory is needed', async () => {
    const start = (vmid: number): OperationStep => ({ operation: 'start', vmid });
    assert.deepEqual(await preview(start(vmids.twin), start(vmids.stoppedHa)), []);
    assert.deepEqual(await preview(start(vmids.standby)), ['address_in_use']);
    assert.deepEqual(await preview({ operation: 'shutdown', vmid: vmids.server }, start(vmids.standby)), []);
    assert.deepEqual(await preview(start(vmids.large)), ['failover_capacity']);
    const [prompt] = await flows.run('guest.start', [id(vmids.standby)], null);
    assert.match(prompt?.text ?? '', messagePattern(messages.addressInUse));
  });

  it('warns before a guest whose disk is gone is shut down or stopped', async () => {
    const { volumes } = world();
    const disks = volumes.listByGuest(vmids.shared).filter(({ content }) => content === 'images');
    for (const disk of disks) volumes.free(disk);
    try {
      for (const command of ['guest.shutdown', 'guest.stop'] as const) {
        const [prompt] = await flows.run(command, [id(vmids.shared)], null);
        assert.match(prompt?.text ?? '', messagePattern(obstacleMessages.stopLosesData), command);
      }
    } finally {
      for (const disk of disks) volumes.put(disk);
    }
  });

  it('uses the address that a clone is given', async () => {
    for (const vmid of [vmids.template, vmids.twin]) {
      const cloneWith = (ip: string) =>
        preview(
          { operation: 'clone', vmid, options: { name: 'copy' } },
          { operation: 'configure', guest_from: 0, options: { nics: [{ key: 'net0' }], address: { ip } } },
        );
      assert.deepEqual(await cloneWith('203.0.113.77/24'), []);
      assert.deepEqual(await cloneWith('203.0.113.5/24'), ['address_in_use']);
    }
  });

  it('covers a restore, and the steps that follow it', async () => {
    const restore = (vmid: number, options = {}): OperationStep => ({
      operation: 'restore',
      vmid: 810,
      node: 'px-04',
      options: { backup: putBackup(world(), vmid, { storage: 'pbs' }), ...options },
    });
    const manage: OperationStep = { operation: 'add_to_ha', guest_from: 0 };
    assert.deepEqual(await preview(restore(vmids.shared), manage), []);
    assert.deepEqual(await preview(restore(vmids.shared, { storage: 'local-zfs' }), manage), [
      'failover_local_disk',
    ]);
    assert.deepEqual(await preview(restore(vmids.addressed)), ['address_in_use']);
    assert.deepEqual(await preview(restore(vmids.addressed, { disconnect_network: true })), []);
  });

  it('tells the requester and the approver that an overwrite ties an HA guest to its node', async () => {
    const vmid = vmids.stoppedHa;
    const backup = putBackup(world(), vmid, { storage: 'pbs' });
    for (const storage of ['ceph-vm', 'local-zfs']) {
      const request = { cluster: 'prod', backup, storage };
      const { findings } = await flows.server.intent.restorePreview({ ...request, overwrite: true });
      const { side_effects: effects } = await flows.server.intent.previewRequest({
        ...request,
        vmid,
        kind: 'qemu',
        node: 'px-04',
        action: 'restore',
      });
      const expected = storage === 'local-zfs' ? ['failover_local_disk'] : [];
      assert.deepEqual(
        findings.map(({ code }) => code),
        expected,
      );
      assert.deepEqual(
        effects?.flatMap((effect) => effect.id?.match(/^failover_.*/) ?? []),
        expected,
      );
    }
  });

  it('names the jobs that a deletion in a document removes', async () => {
    assert.deepEqual(
      await plan([{ op: 'delete', kind: 'qemu', vmid: vmids.replicated, reason: 'No longer used' }]),
      [['replication_changed']],
    );
  });

  it('names the backups that a rolling update can interrupt', async () => {
    const request = { cluster: 'prod', mode: 'reboot', nodes: ['px-04'] };
    const read = async () =>
      (await service.request('mira', 'POST', '/rolling-updates/preview', request)).text;
    assert.doesNotMatch(await read(), messagePattern(previewMessages.whileMoved));
    setJobs({ node: 'px-04' });
    assert.match(await read(), messagePattern(messages.losesLastJob));
  });

  it('returns the moves that a new rule causes', async () => {
    const options = { type: 'node-affinity', resources: ['vm:1021'], nodes: [{ name: 'px-05' }] };
    const { moves } = await flows.server.intent.previewSteps('prod', [
      { operation: 'create_ha_rule', name: 'far', options },
    ]);
    assert.deepEqual(moves, [{ sid: 'vm:1021', to: 'px-05', blocker: null }]);
  });

  it('counts every warning of a change', async () => {
    setJobs({ pool: 'infra' });
    const guests = [update(vmids.local, { pool: 'shop', ha: { state: 'started' } })];
    const document = intentDocumentSchema.parse({ version: 1, cluster: 'prod', guests });
    const { verdicts } = await flows.server.intent.plan('prod', documentToDiffs(document));
    const warnings = verdicts.flatMap(warningsOf);
    assert.match(warnings.join(), messagePattern(messages.losesLastJob));
    assert.match(warnings.join(), messagePattern(messages.cannotFailOver));
    assert.equal(countVerdicts(verdicts).warnings, warnings.length);
  });

  it('is printed by the command line, where a warning fails a dry run and needs a confirmation', async () => {
    setJobs({ pool: 'infra' });
    const env = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const cli = (line: string) =>
      runCommand(`--cluster prod ${line}`.split(' '), env, runOperatorCommandLine);
    assert.equal((await cli('set-pool 1061 --pool shop --dry-run')).code, exitCodes.blocked);
    assert.equal(world().guests.get(1061)?.pool, 'infra');
    assert.equal((await cli('migrate 1064 --target px-99 --dry-run')).code, exitCodes.blocked);
    setJobs({ node: 'px-04' });
    assert.equal((await cli('migrate 1064 --target px-05')).code, exitCodes.failed);
    const { code, stderr } = await cli('migrate 1064 --target px-05 --yes');
    assert.equal(code, exitCodes.ok);
    assert.match(stderr, messagePattern(messages.losesLastJob));
  });

  for (const isOlder of [false, true])
    it(`is in a migration's confirmation ${isOlder ? 'if the server is too old for the combined request' : 'without a request of its own'}`, async () => {
      setJobs({ node: 'px-04' });
      const { transport } = flows;
      const request = transport.request.bind(transport);
      const paths: string[] = [];
      transport.request = async (options) => {
        paths.push(options.path);
        const reply = await request(options);
        return isOlder && options.path === '/version' ? { ...reply, body: '{"version":"0.6.0"}' } : reply;
      };
      try {
        const prompts = await flows.run('guest.migrate', id(vmids.server), 'px-05', null);
        assert.match(prompts.at(-1)?.text ?? '', messagePattern(messages.losesLastJob));
        assert.equal(paths.includes('/operate/preview'), isOlder);
        const { results } = await flows.server.intent.reviewSteps('prod', [migration(vmids.server)]);
        assert.equal(results === undefined, isOlder);
      } finally {
        transport.request = request;
      }
    });

  it('is shown before guests are added to HA', async () => {
    const [prompt] = await flows.run('ha.add', [id(vmids.local), id(vmids.shared)], null);
    assert.match(
      prompt?.text ?? '',
      messagePattern(messages.cannotFailOver, { guest: 'ci-runner-1 (VM 1060)' }),
    );
    assert.equal(world().store.resources.has('vm:1060'), false);
  });

  it('warns if a wider group gives a guest only nodes that it cannot start on', async () => {
    const options = { nodes: [{ name: 'pve3', priority: 2 }, { name: 'pve1' }], restricted: true };
    const { consequences } = await flows.server.intent.previewSteps('lab', [
      { operation: 'change_ha_group', name: 'dongle', options },
    ]);
    assert.ok(
      consequences.some(({ vmid, topic }) => vmid === 104 && topic === 'failover'),
      JSON.stringify(consequences),
    );
    const key = predictionPageKey({ clusterId: 'cluster:main.lab', nodes: ['pve3'], mode: 'failure' });
    const page = createPage(flows.context, 'proxbox.whatIf', key) ?? assert.fail();
    try {
      const text = () => JSON.stringify(page.build(Date.now()));
      await flows.until(() =>
        text().includes(JSON.stringify({ kind: 'open', id: 'guest:main.lab/104', tab: 'hardware' })),
      );
      assert.ok(!text().includes('dongle"]'));
    } finally {
      page.dispose();
    }
  });

  it('lets What If offer HA only after a local disk has moved', async () => {
    const key = predictionPageKey({ clusterId: 'cluster:main.prod', nodes: ['px-04'], mode: 'failure' });
    const page = createPage(flows.context, 'proxbox.whatIf', key) ?? assert.fail();
    const action = (operation: 'add_to_ha' | 'move_disk', vmid: number) => ({
      kind: 'operate' as const,
      operation,
      ids: [id(vmid)],
    });
    const offers = (expected: object) =>
      JSON.stringify(page.build(Date.now())).includes(JSON.stringify(expected));
    try {
      assert.equal(offers(action('add_to_ha', vmids.shared)), false);
      page.setVisible?.(true);
      await flows.until(() => offers({ ...action('move_disk', vmids.local), followUp: 'add_to_ha' }));
      assert.equal(offers(action('add_to_ha', vmids.shared)), true);
      assert.equal(offers(action('add_to_ha', vmids.local)), false);
      flows.answers.push('ceph-vm');
      await runPageAction(flows.context, action('move_disk', vmids.local));
      await flows.until(() => offers(action('add_to_ha', vmids.local)));
    } finally {
      page.dispose();
    }
  });
});
