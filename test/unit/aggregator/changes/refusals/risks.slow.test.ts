import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import {
  operationRoutes,
  type RootCommand,
  type StepCheck,
} from '../../../../../src/contract/operate/operationRoutes.ts';
import {
  actsOn,
  type OperationName,
  operationNames,
} from '../../../../../src/contract/operate/operations.ts';
import type { RiskKind } from '../../../../../src/contract/operate/risks.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import { guestLives } from '../../../../support/alarmLifecycle/guestLives.ts';
import { operate as runSteps } from '../../../../support/alarmLifecycle/operate.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { addDirectory, setMounted } from '../../../../support/alarmLifecycle/scenarios/storageScenarios.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  crash,
  giveAddress,
  minuteMs,
  nodeOf,
  operate,
  powerOff,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../../support/refusals/attempts.ts';
import { withSite } from '../../../../support/refusals/describeRefusals.ts';
import type { RefusalScenario } from '../../../../support/refusals/scenario.ts';
import { hideGuest } from '../../../../support/refusals/storageSteps.ts';
import { showOnly } from '../../../../support/refusals/withholdings.ts';
import { byDocument, byOperation } from '../../../../support/refusals/writePaths.ts';

const cluster = 'sim';
const node = 'sim-n01';
const refused = 'risk_not_accepted';
const address = '10.0.0.7/24';
const twoStorages = { spec: { storages: [local, localZfs, nfs, backupServer] } };

const removeDisk =
  (vmid: number): Step =>
  ({ actualState: { volumes } }) =>
    volumes.free(volumes.listByGuest(vmid).find(({ volid }) => /-disk-0/.test(volid)) ?? assert.fail());
const insertMissingImage: Step = (site) => site.guest(100).config.set('ide2', 'nas:iso/gone.iso,media=cdrom');
const addToHa = (vmid: number): Step => [
  (site) => site.operatorApi.write('POST', '/cluster/ha/resources', { sid: `vm:${vmid}`, state: 'started' }),
  wait(minuteMs),
];

interface Row extends Pick<RefusalScenario, 'site' | 'prepare' | 'stage'> {
  readonly risk: RiskKind;
  readonly hazard: Step;
  /** The operation, its subject and its options. */
  readonly step: Parameters<typeof byOperation>;
  /** Steps with the same hazard that are no risk. */
  readonly harmless?: readonly Parameters<typeof byOperation>[];
}

const rows: Readonly<Record<string, Row>> = {
  'a shutdown of a guest that holds the last copy of its disk': {
    risk: 'data_loss',
    hazard: removeDisk(100),
    step: ['shutdown', 100],
    harmless: [
      ['shutdown', 103],
      ['suspend', 100],
    ],
  },
  'a reboot of a single host with such a guest': {
    site: { nodes: 1, guests: 2 },
    risk: 'data_loss',
    hazard: removeDisk(100),
    step: ['reboot_node', { node }],
  },
  'a reboot of a node with a guest that could not start again': {
    risk: 'stays_down',
    hazard: insertMissingImage,
    step: ['reboot_node', { node }],
    harmless: [
      ['shutdown', 100],
      ['reboot_node', { node: 'sim-n02' }],
    ],
  },
  'a backup that shuts such a guest down': {
    risk: 'stays_down',
    hazard: insertMissingImage,
    step: ['backup', 100, { storage: 'pbs', mode: 'stop' }],
    harmless: [['backup', 100, { storage: 'pbs', mode: 'snapshot' }]],
  },
  'a start with the address of a running guest': {
    stage: [
      operate(103, 'status/stop'),
      operate(101, 'status/stop'),
      operate(102, 'status/stop'),
      giveAddress(103, address),
      giveAddress(101, address, ',tag=20'),
      giveAddress(102, address, ',link_down=1'),
    ],
    risk: 'address_conflict',
    hazard: [giveAddress(104, address), wait(2 * minuteMs)],
    step: ['start', 103],
    harmless: [
      ['start', 101],
      ['start', 102],
    ],
  },
  'a backup to a storage that has lost its mount': {
    prepare: addDirectory('vault', false),
    risk: 'system_disk',
    hazard: [setMounted('vault', false), wait(2 * minuteMs)],
    step: ['backup', 102, { storage: 'vault', mode: 'snapshot' }],
    harmless: [['backup', 102, { storage: 'pbs', mode: 'snapshot' }]],
  },
  'a migration that deletes local disks, with a token that hides other guests': {
    site: { storage: 'local-zfs' },
    risk: 'unchecked',
    hazard: showOnly(100),
    step: ['migrate', 100, { target: 'sim-n02' }],
    harmless: [
      ['shutdown', 100],
      ['reboot', 100],
      ['snapshot', 100, { name: 'before' }],
    ],
  },
};

describe('a risk', function () {
  this.timeout(120_000);

  for (const [title, row] of Object.entries(rows))
    it(`refuses ${title}, unless the call names it`, () =>
      withSite(row, async (site) => {
        const [verb, subject, options] = row.step;
        const accepting = (...risks: RiskKind[]) =>
          byOperation(verb, subject, { ...options, accept_risks: risks });
        const plain = byOperation(...row.step);
        assert.equal((await plain.previews.check?.(site))?.code, null);
        await perform(site, row.hazard);
        site.forgetResponses();
        for (const step of row.harmless ?? [])
          assert.equal((await byOperation(...step).previews.check?.(site))?.code, null, step[0]);
        for (const { previews, executions } of [plain, accepting('quorum')])
          for (const [name, attempt] of Object.entries({ ...previews, ...executions }))
            assert.equal((await attempt(site)).code, refused, name);
        assert.ok((await plain.executions?.run?.(site))?.message?.includes(JSON.stringify([row.risk])));
        assert.notEqual((await accepting(row.risk).executions?.run?.(site))?.code, refused);
        const { entries } = await site.request<{
          entries: { action: string; details: { risks?: { kind: string }[] } }[];
        }>('GET', '/audit');
        const risks = entries.find(({ action }) => action === `operate_${verb}`)?.details.risks;
        assert.deepEqual([...new Set(risks?.map(({ kind }) => kind))], [row.risk]);
      }));

  it('refuses the shutdown of a node that quorum needs, without any setting or option', () =>
    withSite({}, async (site) => {
      const { previews, executions } = byOperation('shut_down_node', { node: 'sim-n02' });
      assert.equal((await previews.check?.(site))?.code, null);
      await perform(site, [powerOff(2), wait(minuteMs)]);
      assert.equal((await executions?.run?.(site))?.code, refused);
      assert.equal(site.node(1).power, 'on');
    }));

  it('lets a node reboot with a guest that could not start again, but is not meant to', () =>
    withSite({ stage: insertMissingImage }, async (site) => {
      site.guest(100).config.delete('onboot');
      site.forgetResponses();
      assert.equal((await byOperation('reboot_node', { node }).previews.check?.(site))?.code, null);
    }));

  it('sees no conflict between two nodes on a bridge without ports', () =>
    withSite(
      { stage: [operate(103, 'status/stop'), giveAddress(103, address), giveAddress(104, address)] },
      async (site) => {
        for (const { config } of [site.guest(103), site.guest(104)])
          config.set('net0', config.get('net0')?.replace('vmbr0', 'vmbr1') ?? '');
        site.forgetResponses();
        assert.equal((await byOperation('start', 103).executions?.run?.(site))?.code, null);
        await site.run(5 * minuteMs);
        assert.ok(site.aggregator.alarms.all().every(({ kind }) => kind !== 'addressConflict'));
      },
    ));

  it('refuses a document that gives a running container the address of another running guest', () =>
    withSite({ stage: [giveAddress(104, address), wait(2 * minuteMs)] }, async (site) => {
      const apply = (ip: string, risks: RiskKind[] = []) => {
        const payload = { vmid: 103, node: nodeOf(site, 103), nics: [{ key: 'net0', ip }] };
        const body = {
          run_uuid: randomUUID(),
          diffs: [{ op: 'update', kind: 'lxc', payload }],
          accept_risks: risks,
        };
        return site.send('POST', `/intent/apply?cluster=${cluster}`, body);
      };
      const hasAddress = (ip: string) => site.guest(103).config.get('net0')?.includes(ip);
      assert.match((await apply(address)).body, new RegExp(refused));
      assert.equal(hasAddress(address), false);
      await apply('192.0.2.77/24');
      assert.equal(hasAddress('192.0.2.77/24'), true);
      await apply(address, ['address_conflict']);
      assert.equal(hasAddress(address), true);
    }));

  const free = '192.0.2.77/24';
  const withIp = (ip: string) => ({ nics: [{ key: 'net0', ip }] });
  const copy = { op: 'create', vmid: 300, name: 'copy', template_vmid: 202 };
  for (const [title, entries, isRefused] of [
    [
      'gives two running containers one address',
      [
        { vmid: 200, ...withIp(free) },
        { vmid: 201, ...withIp(free) },
      ],
      true,
    ],
    [
      'hands an address over',
      [
        { vmid: 200, ...withIp(free) },
        { vmid: 201, ...withIp(address) },
      ],
      false,
    ],
    [
      'uses an address on another VLAN',
      [{ vmid: 201, nics: [{ key: 'net0', ip: address, tag: 20 }] }],
      false,
    ],
    ['starts a clone with a used address', [{ ...copy, ...withIp(address), start: true }], true],
    ['lets such a clone start at boot', [{ ...copy, ...withIp(address), onboot: true }], true],
    ['leaves such a clone off', [{ ...copy, ...withIp(address) }], false],
  ] as const)
    it(`${isRefused ? 'refuses' : 'applies'} a document that ${title}`, () =>
      withSite({}, async (site) => {
        for (const vmid of [200, 201, 202]) {
          const net0 = `name=eth0,bridge=vmbr0,ip=${vmid === 200 ? address : 'dhcp'}`;
          await guestLives(site).create('lxc', vmid, `ct-${vmid}`, { net0 });
          await perform(site, [operate(vmid, vmid === 202 ? 'template' : 'status/start'), wait(minuteMs)]);
        }
        const diffs = entries.map((entry) => {
          const { op = 'update', ...payload } = { node, ...entry } as Record<string, unknown>;
          return { op, kind: 'lxc', payload };
        });
        const { body } = await site.send('POST', `/intent/apply?cluster=${cluster}`, {
          run_uuid: randomUUID(),
          diffs,
        });
        assert.match(body, isRefused ? new RegExp(refused) : /"overall":"succeeded"/);
      }));

  for (const [title, fields, onboot] of [
    ["keeps its template's address", {}, '0'],
    ['gets its own address', { nics: [{ key: 'net0', ip: '192.0.2.77/24' }] }, '1'],
    ['asks for it', { onboot: true }, '1'],
  ] as const)
    it(`${onboot === '1' ? 'leaves' : 'turns off'} Start at boot of a document's clone that ${title}`, () =>
      withSite({ stage: [operate(103, 'status/stop'), giveAddress(103, address)] }, async (site) => {
        site.guest(103).config.set('onboot', '1');
        await perform(site, [operate(103, 'template'), wait(minuteMs)]);
        const payload = { vmid: 300, node, name: 'copy', template_vmid: 103, ...fields };
        const body = { run_uuid: randomUUID(), diffs: [{ op: 'create', kind: 'lxc', payload }] };
        await site.request('POST', `/intent/apply?cluster=${cluster}`, body);
        await site.run(minuteMs);
        assert.equal(site.guest(300).config.get('onboot') ?? '0', onboot);
      }));

  it('refuses a whole document before any of it is applied', () =>
    withSite({ stage: [addToHa(100), removeDisk(100)] }, async (site) => {
      const fields = { ha: { state: 'stopped' }, description: 'retired' };
      assert.equal((await byDocument(100, fields).executions?.apply?.(site))?.code, refused);
      assert.notEqual(site.guest(100).config.get('description'), 'retired');
      const diffs = [{ op: 'update', kind: 'qemu', payload: { vmid: 100, node, ...fields } }];
      const body = { run_uuid: randomUUID(), diffs, accept_risks: ['data_loss'] };
      await site.request('POST', `/intent/apply?cluster=${cluster}`, body);
      assert.equal(site.guest(100).status, 'stopped');
    }));

  it("refuses the plugin's Stop", () =>
    withSite({ stage: removeDisk(100) }, async (site) => {
      const stop = (vmid: number) => site.send('POST', `/proxmox/qemu/${vmid}/stop?endpoint_id=1`, {});
      assert.match((await stop(100)).body, new RegExp(refused));
      assert.equal((await stop(101)).statusCode, 200);
      await site.run(minuteMs);
      assert.deepEqual([site.guest(100).status, site.guest(101).status], ['running', 'stopped']);
    }));

  for (const [title, hide] of [
    ['a token for some guests', showOnly(100)],
    ['the role NoAccess', hideGuest(101)],
  ] as const) {
    const withHiddenGuest = (test: (site: Site) => Promise<unknown>) =>
      withSite({ site: { nodes: 1, guests: 2, ...twoStorages }, stage: [crash(100), hide] }, test);

    for (const isAccepted of [false, true])
      it(`${isAccepted ? 'deletes' : 'keeps'} the source of a moved disk with ${title}, if it is ${isAccepted ? '' : 'not '}accepted`, () =>
        withHiddenGuest(async (site) => {
          const [source = ''] = site.guest(100).config.get('scsi0')?.split(',') ?? [];
          const options = {
            disk: 'scsi0',
            storage: 'local-zfs',
            ...(isAccepted && { accept_risks: ['unchecked'] }),
          };
          const { overall } = await runSteps(site, [{ verb: 'move_disk', vmid: 100, options }]);
          const isKept = site.actualState.volumes.find(node, source) !== undefined;
          assert.deepEqual([overall, isKept], ['succeeded', !isAccepted]);
        }));

    it(`refuses the approval of a deletion with ${title}, unless it names the risk`, () =>
      withHiddenGuest(async (site) => {
        await site.request('PATCH', '/intent/settings', {
          intent_apply_authorization_self_approve_allowed: true,
        });
        const target = { node, vmid: 100, kind: 'qemu' };
        const { id } = await site.request<{ id: number }>('POST', requestsPath, { cluster, ...target });
        const approve = async (fields: object) =>
          (await answerOf(site.send('POST', `${requestsPath}/${id}/approve`, { ...target, ...fields }))).code;
        assert.equal(await approve({}), refused);
        assert.equal(await approve({ accept_risks: ['unchecked'] }), null);
      }));
  }
});

describe('a clone', () => {
  it('does not start at boot, also if root makes it', () =>
    withSite({ prepare: (site) => site.guest(100).config.set('onboot', '1') }, async (site) => {
      const steps = [{ verb: 'clone', vmid: 100, options: { name: 'twin', newid: '200' } }];
      const { command } = await site.request<RootCommand>('POST', operationRoutes.rootCommand.path, {
        cluster,
        steps,
      });
      assert.match(command ?? '', /\/200\/config'? --onboot '?0/);
      assert.equal((await runSteps(site, steps)).results[0]?.outcome, 'done');
      assert.deepEqual(
        [100, 200].map((vmid) => site.guest(vmid).config.get('onboot')),
        ['1', '0'],
      );
    }));
});

/** The options without which an operation that can end a guest's process is invalid, or does something else. */
const requiredOptions: Partial<Record<OperationName, readonly object[]>> = {
  migrate: [{ target: 'sim-n02' }],
  migrate_with_ha: [{ target: 'sim-n02' }],
  relocate_with_ha: [{ target: 'sim-n02' }],
  backup: ['snapshot', 'suspend', 'stop'].map((mode) => ({ storage: 'pbs', mode })),
  snapshot: [{ name: 'now' }],
  clone: [{ name: 'twin' }],
  add_to_ha: [{ state: 'stopped' }, { state: 'disabled' }],
  set_ha_state: [{ state: 'stopped' }, { state: 'disabled' }],
};

describe('a guest that holds the last copy of its disk', function () {
  this.timeout(300_000);

  for (const [title, vmid, stage] of [
    ['a VM', 100, []],
    ['a container', 103, []],
    ['a VM in HA', 100, addToHa(100)],
  ] as const)
    it(`survives every operation that accepts no risk, as ${title}`, () =>
      withSite({ stage: [stage, removeDisk(vmid)] }, async (site) => {
        let checkedCount = 0;
        // These take the guest out of HA or pause it, which would change what the later ones do.
        const last: readonly OperationName[] = ['suspend', 'remove_from_ha'];
        for (const verb of [...operationNames.filter((name) => !last.includes(name)), ...last])
          for (const options of requiredOptions[verb] ?? [{}]) {
            const steps = [{ verb, options, ...(actsOn(verb, 'node') ? { node } : { vmid }) }];
            const reply = await site.send('POST', operationRoutes.check.path, { cluster, steps });
            if (reply.statusCode === 422) continue;
            const [{ verdict, ranked_findings: findings = [] }]: [StepCheck] = JSON.parse(reply.body).results;
            const losses = findings.filter(({ rank }) => rank === 'loses_data');
            assert.ok(verdict !== 'ready' || losses.length === 0, `${verb}: ${losses[0]?.value}`);
            const { results } = await runSteps(site, steps);
            assert.notEqual(site.guest(vmid).status, 'stopped', verb);
            assert.equal(nodeOf(site, vmid), node, `${verb}: ${results[0]?.message}`);
            checkedCount += 1;
          }
        assert.ok(checkedCount > 20);
      }));
});
