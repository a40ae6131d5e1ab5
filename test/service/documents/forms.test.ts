import assert from 'node:assert/strict';
import { consequenceMessages } from '../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { harmfulValueMessages } from '../../../src/aggregator/changes/checks/documentEntries/harmfulValueMessages.ts';
import { preflightMessages } from '../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import type { GuestPayload } from '../../../src/contract/intent/guestPayload.ts';
import { parseRemovalDate, removalDateIn } from '../../../src/domain/snapshots/removalDate.ts';
import { formMessages } from '../../../src/ui/forms/formMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const cluster = 'cluster:main.lab';
const id = (vmid: number): string => `guest:main.lab/${vmid}`;

describe('forms', () => {
  let service: IntentService;
  let flows: FlowHarness;
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod', 'edge'] });
    await enableWrites(service, ['lab', 'prod', 'edge']);
    flows = await openFlows(service, 'proxmox');
  });
  beforeEach(() => flows.context.host.drafts.save({}));
  afterEach(() => flows.context.host.settings.setProtection(cluster, null));
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  const world = (name = 'lab') => service.simulator.world.cluster(name).world;
  const named = (name: string) => [...world().guests.values()].find((guest) => guest.name === name);
  const open = async (command: string, argument: unknown, ...answers: string[]) => {
    await flows.run(command, argument, ...answers);
    return flows.form().settled();
  };
  const template = { source: 'debian-12-template' };

  describe('for a new guest', () => {
    it('clone a template with its own network, start it, and become the page of the run', async () => {
      const form = await open('guest.clone', id(named('debian-12-template')?.vmid ?? 0));
      await form.submit({
        name: 'app-1',
        cores: '3',
        memory: '1',
        vlan: '20',
        address: '192.0.2.11/24',
        gateway: '192.0.2.1',
        start: 'true',
      });
      const { config, status, cores } = named('app-1') ?? assert.fail(form.text);
      assert.deepEqual(
        [status, cores, config.get('memory'), config.get('ipconfig0')],
        ['running', 3, '1024', 'ip=192.0.2.11/24,gw=192.0.2.1'],
      );
      assert.match(config.get('net0') ?? '', /^virtio=.*tag=20/);
      assert.notEqual(
        config.get('net0')?.slice(0, 24),
        named('debian-12-template')?.config.get('net0')?.slice(0, 24),
      );
      assert.match(form.page.pageKey, /^run:main\//);
      assert.equal(flows.shown.drafts, '{}');
    });

    it('drop the VLAN of a template if its field is cleared, and inherit an empty size', async () => {
      const template = named('ubuntu-24.04-template') ?? assert.fail();
      template.config.set('net0', 'virtio=BC:24:11:00:00:09,bridge=vmbr0,tag=30');
      await (await open('guest.clone', id(template.vmid))).submit({ name: 'untagged', vlan: '', cores: '' });
      assert.match(named('untagged')?.config.get('net0') ?? '', /bridge=vmbr0$/);
    });

    it('put it in a pool and under HA', async () => {
      const form = await open('guest.createVm', 'cluster:main.prod');
      await form.fill({ name: 'app-2' });
      const pool = form.field('pool')?.options?.at(-1)?.value ?? assert.fail();
      await form.submit({ pool, ha: 'true' });
      const guest =
        [...world('prod').guests.values()].find(({ name }) => name === 'app-2') ?? assert.fail(form.text);
      assert.deepEqual(
        [guest.pool, world('prod').store.resources.get(`vm:${guest.vmid}`)?.state],
        [pool, 'stopped'],
      );
    });

    it('offer HA only in a cluster', async () => {
      const offersHa = async (target: string) =>
        (await open('guest.createVm', target)).field('ha') !== undefined;
      assert.deepEqual([await offersHa(cluster), await offersHa('cluster:main.edge')], [true, false]);
    });

    it('warn that HA cannot recover a guest on local storage', async () => {
      const form = await open('guest.createVm', 'cluster:main.prod');
      await form.fill({ name: 'app-3', ha: 'true', storage: 'local-zfs' });
      assert.match(form.notices('ha'), messagePattern(consequenceMessages.cannotFailOver));
      await form.fill({ storage: 'ceph-vm' });
      assert.equal(form.notices('ha'), '');
      await form.fill({ start: 'true' });
      assert.doesNotMatch(form.text, /Not reported|not been checked/);
    });

    it('warn at the field about an address in use, a missing gateway and too little memory', async () => {
      const other = putGuest(world(), { vmid: 640, node: 'pve1', name: 'db-7', status: 'stopped' });
      other.config.set('ipconfig0', 'ip=198.51.100.7/24');
      await flows.until(() => flows.context.model.guest(id(640)) !== undefined);
      const form = await open('guest.createVm', cluster);
      await eventually(
        () => form.fill({ ...template, name: 'twin', memory: '16 MiB', address: '198.51.100.7/24' }),
        () =>
          messagePattern(consequenceMessages.addressInUse, { guest: 'VM 640 (db-7)' }).test(
            form.notices('address'),
          ),
      );
      assert.match(form.notices('gateway'), messagePattern(harmfulValueMessages.gatewayMissing));
      assert.match(form.notices('memory'), messagePattern(harmfulValueMessages.memoryTooSmall));
      assert.equal(form.block?.planState.tone, 'warn');
    });

    it('never apply the plan of earlier values', async () => {
      const form = await (await open('guest.createVm', cluster)).fill({ ...template, name: 'first' });
      const stale = form.block?.submit.action;
      assert.ok(stale?.kind === 'input');
      await form.send('field.name', 'second');
      await form.page.handle(stale);
      await form.settled();
      await form.page.handle(stale);
      assert.deepEqual([named('first'), named('second')], [undefined, undefined]);
      await form.submit();
      assert.ok(named('second'));
    });

    it('keep a draft without its secrets, until it is reset', async () => {
      const form = await open('guest.createContainer', cluster);
      await form.fill({
        source: 'alpine',
        name: 'cache',
        password: 'correct horse',
        sshKey: 'b3BlbnNzaC1rZXktdjEAAAAA',
      });
      assert.doesNotMatch(flows.shown.drafts, /correct horse|b3Bl/);
      const restored = await flows.showForm(form.page.pageKey).settled();
      assert.deepEqual([restored.field('name')?.value, restored.field('password')?.value], ['cache', '']);
      await restored.send('reset');
      assert.equal((await flows.showForm(form.page.pageKey).settled()).field('name')?.value, '');
    });

    it('ask for the name of a protected cluster, and keep the draft if it is not typed', async () => {
      await flows.context.host.settings.setProtection(cluster, 'protected');
      const form = await open('guest.createVm', cluster);
      flows.answers.push(null);
      await form.submit({ ...template, name: 'guarded' });
      assert.equal(named('guarded'), undefined);
      flows.answers.push('lab');
      await form.submit();
      assert.ok(named('guarded'));
    });

    it('create nothing if the VMID is taken after the plan', async () => {
      const form = await (await open('guest.createVm', cluster)).fill({
        ...template,
        name: 'late',
        vmid: '701',
      });
      putGuest(world(), { vmid: 701, node: 'pve1', name: 'early' });
      await form.submit();
      await form.settled();
      assert.deepEqual([named('late'), form.block?.planState.tone], [undefined, 'fail']);
      assert.notEqual(form.notices('vmid'), '');
    });

    it('give Windows its own sizes, except those that the user has entered', async () => {
      const form = await (await open('guest.createVm', cluster)).fill({
        source: 'ubuntu-24.04.3',
        cores: '8',
        system: 'windows',
      });
      assert.deepEqual(
        ['cores', 'memory', 'disk'].map((name) => form.field(name)?.value),
        ['8', '4', '64'],
      );
    });
  });

  it('start the clone of an ordinary guest only after it has its own VLAN', async () => {
    await (await open('guest.clone', id(150))).submit({ name: 'copy-1', vlan: '30', start: 'true' });
    assert.match(named('copy-1')?.config.get('net0') ?? '', /tag=30/);
    assert.equal(named('copy-1')?.status, 'running');
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmclone', error: 'no space' });
    await (await open('guest.clone', id(150))).submit({ name: 'copy-2', start: 'true' });
    await service.admin('/tasks/faults/clear', {});
    assert.deepEqual([named('copy-2'), world().guests.get(150)?.status], [undefined, 'stopped']);
  });

  it('clone to a chosen VMID, storage, node and address', async () => {
    await (await open('guest.clone', id(named('debian-12-template')?.vmid ?? 0))).submit({
      name: 'original',
      vmid: '776',
      node: 'pve1',
    });
    await flows.until(() => flows.context.model.guest(id(776))?.name === 'original');
    const form = await open('guest.clone', id(776));
    await form.fill({ name: 'copy-4', vmid: '101' });
    assert.match(form.notices('vmid'), messagePattern(preflightMessages.vmidTaken));
    await form.submit({
      vmid: '777',
      storage: 'local-zfs',
      node: 'pve2',
      address: '192.0.2.77/24',
      gateway: '192.0.2.1',
    });

    const { vmid, config } = named('copy-4') ?? assert.fail(form.text);
    assert.deepEqual(
      [vmid, world().store.guestNodes.get(777), config.get('ipconfig0')],
      [777, 'pve2', 'ip=192.0.2.77/24,gw=192.0.2.1'],
      flows.shown.notifications.at(-1),
    );
    assert.match(config.get('scsi0') ?? '', /^local-zfs:vm-777/);
  });

  it('submit a clone with its network, pool and HA as one run', async () => {
    const form = await open('guest.clone', id(150));
    await form.submit({ name: 'copy-3', vlan: '31', pool: 'tools', ha: 'true' });
    const uuid = form.page.pageKey.split('/').at(-1) ?? '';
    const run = await service.opened[0]?.changes?.intent.store.runs.find(uuid);
    assert.deepEqual(
      run?.items.map(({ op, status }) => `${op} ${status}`),
      ['clone succeeded', 'configure succeeded', 'add_to_ha succeeded'],
    );
    assert.equal(named('copy-3')?.pool, 'tools');
    assert.equal(world().store.resources.get(`vm:${named('copy-3')?.vmid}`)?.state, 'stopped');
  });

  it('take snapshots of a selection with RAM and a removal date, and refuse the same name again', async () => {
    const form = await open('guest.snapshot', [id(110), id(251)]);
    const dates = [removalDateIn(7, Date.now())];
    await flows
      .showForm(form.page.pageKey)
      .submit({ name: 'pre-patch', days: '7', description: 'Kernel', ram: 'true' });
    dates.push(removalDateIn(7, Date.now()));
    const taken = [110, 251].map(
      (vmid) => world().guests.get(vmid)?.snapshots.get('pre-patch') ?? assert.fail(),
    );
    assert.deepEqual(
      taken.map(({ includesMemory }) => includesMemory),
      [true, false],
    );
    assert.ok(dates.includes(parseRemovalDate(taken[1]?.description ?? null) ?? ''));
    const again = await (await open('guest.snapshot', id(110))).fill({ name: 'pre-patch' });
    assert.deepEqual([again.block?.planState.tone, again.notices('name') === ''], ['fail', false]);
  });

  it('restore to a chosen VMID, and never preselect overwriting from a draft', async () => {
    putBackup(world(), 150);
    await (await open('guest.restoreBackup', id(150), '150')).fill({ mode: 'overwrite' });
    const form = await open('guest.restoreBackup', id(150), '150');
    assert.equal(form.field('mode')?.value, 'new');
    await form.fill({ vmid: '101' });
    assert.equal(form.block?.planState.tone, 'fail');
    await form.submit({ vmid: '778', start: 'true' });
    assert.equal(world().guests.get(778)?.status, 'running');
  });

  describe('for HA', () => {
    it('create a group with priorities, after the name of a protected cluster', async () => {
      await flows.context.host.settings.setProtection(cluster, 'protected');
      const form = await open('ha.createGroup', cluster);
      flows.answers.push('lab');
      await form.submit({ kind: 'only', nodes: '+pve2 +pve3', 'priority.pve3': '2' });
      const group = await eventually(
        async () => flows.context.model.group('group:main.lab/on-pve2'),
        Boolean,
      );
      assert.deepEqual(
        [flows.answers, group?.restricted, group?.nodes.find(({ name }) => name === 'pve3')?.priority],
        [[], true, 2],
      );
    });

    it('submit a group after a change to HA that leaves its preview as it was', async () => {
      const form = await (await open('ha.createGroup', cluster)).fill({ kind: 'only', nodes: '+pve1' });
      await flows.server.intent.operate('lab', {
        runUuid: 'unrelated',
        steps: [{ operation: 'add_to_ha', vmid: 150, options: { state: 'ignored' } }],
      });
      await flows.until(() => flows.context.model.resource('ha:main.lab/vm:150') !== undefined);
      await form.submit();
      assert.ok(world().store.groups.has('on-pve1'), form.text);
    });

    it("create a rule, and do not overwrite another user's later change", async () => {
      const { model } = flows.context;
      const prod = 'cluster:main.prod';
      const ruled = new Set(
        [...model.index(prod).ids.rule].flatMap((ruleId) => model.rule(ruleId)?.resources ?? []),
      );
      const resource = [...model.index(prod).ids.ha].find(
        (haId) => !ruled.has(model.resource(haId)?.sid ?? ''),
      );
      await (await open('ha.createRule', resource)).submit({
        kind: 'prefer',
        nodes: '+px-01 +px-02 +px-03 +px-04',
        name: 'mine',
      });
      const rule = await eventually(async () => model.rule('rule:main.prod/mine'), Boolean);
      assert.deepEqual(rule?.resources, [model.resource(resource ?? '')?.sid]);
      const form = await open('ha.changeRule', 'rule:main.prod/mine');
      assert.equal(form.block?.planState.label, formMessages.noChanges());
      const options = {
        type: 'node-affinity',
        resources: rule?.resources,
        nodes: [{ name: 'px-01' }],
        disabled: true,
      };
      await flows.server.intent.operate('prod', {
        runUuid: 'theirs',
        steps: [{ operation: 'change_ha_rule', name: 'mine', options }],
      });
      await flows.until(() => model.rule('rule:main.prod/mine')?.disabled === true);
      assert.equal((await form.fill({ comment: 'ours' })).block?.planState.tone, 'fail');
    });
  });

  describe('rely on a plan that', () => {
    const codes = async (...ipconfigs: string[]) => {
      const diffs = ipconfigs.map((ipconfig0, index) => {
        const payload: GuestPayload = {
          vmid: 800 + index,
          node: 'pve1',
          name: 'a',
          cloud_init: { network: { ipconfig0 } },
        };
        return { op: 'create', kind: 'qemu', payload } as const;
      });
      const { verdicts } = await flows.server.intent.plan('lab', diffs);
      return verdicts.map(({ findings }) =>
        findings.flatMap(({ code }) => (/^(?:address|gateway)_/.test(code) ? code : [])),
      );
    };

    it('warns about addresses and gateways that cannot work, but not about unusual ones', async () => {
      const expected = {
        'ip=203.0.113.5/24,gw=203.0.113.1': [],
        'ip=203.0.113.5/25,gw=203.0.113.1': ['address_in_use'],
        'ip=203.0.113.6/32,gw=198.51.100.1': [],
        'ip=203.0.113.7/24,gw=198.51.100.1': ['gateway_not_usable'],
        'ip=203.0.113.8/24,gw=203.0.113.8': ['gateway_not_usable'],
        'ip=203.0.113.255/24,gw=203.0.113.1': ['address_not_usable'],
        'ip=dhcp,ip6=2001:db8::5/64': [],
      };
      assert.deepEqual(await codes(...Object.keys(expected)), Object.values(expected));
    });

    it('starts a guest only when it creates it', async () => {
      const guest = putGuest(world(), { vmid: 650, node: 'pve1', name: 'idle', status: 'stopped' });
      const payload = { vmid: guest.vmid, name: 'idle', start: true };
      const { verdicts } = await flows.server.intent.plan('lab', [{ op: 'ensure', kind: 'qemu', payload }]);
      assert.equal(verdicts[0]?.no_change, true);
    });
  });

  it("name the offline node if a guest's settings cannot be read", async () => {
    await service.admin('/nodes/px-04/power', { on: false }, 'prod');
    const { body } = await eventually(
      () => service.request('mira', 'GET', '/intent/clusters/prod/guests/1060/settings'),
      ({ status }) => status === 409,
    );
    await service.admin('/nodes/px-04/power', { on: true }, 'prod');
    assert.equal(body.reason, 'node_offline');
  });
});
