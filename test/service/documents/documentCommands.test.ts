import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { consequenceMessages } from '../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { GuestConfigValues } from '../../../src/contract/intent/options/guestOptions.ts';
import type { PlanFinding } from '../../../src/contract/intent/plan.ts';
import { isIgnored, recordOf } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { intentEditorMessages } from '../../../src/ui/documents/intentEditorMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { publicKey } from '../../support/publicKey.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { people } from '../intentHarness.ts';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';

const { ok, blocked, changes } = exitCodes;
const plans = ['plan', 'plan --read-only'];

describe('scripts that export, plan and apply', () => {
  let documents: Documents;
  let folder: string;
  let nextVmid = 3_000;
  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-documents-'));
    documents = await startDocuments({ pollIntervalMs: 500 });
  });
  after(async () => {
    await documents.service.stop();
    rmSync(folder, { recursive: true });
  });

  const cli = (line: string, ...args: string[]) =>
    runCommand(
      [...line.split(' '), ...args],
      { PROXBOX_URL: documents.service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  async function exits(expected: number, line: string, ...guests: Entry[]) {
    const file = path.join(folder, 'lab.json');
    writeFileSync(file, JSON.stringify({ version: 1, cluster: 'lab', guests }));
    const result = await cli(line, file);
    assert.equal(result.code, expected, `${line}\n${result.stdout}${result.stderr}`);
    return result;
  }
  async function exportAll(...flags: string[]): Promise<Entry[]> {
    const { stdout } = await eventually(
      () => cli('export --cluster lab --json', ...flags),
      ({ code }) => code === ok,
    );
    return JSON.parse(stdout).guests;
  }
  const exportGuest = async (vmid: number, ...flags: string[]) =>
    (await exportAll(...flags)).find((entry) => entry.vmid === vmid) ?? assert.fail('not exported');
  async function create(kind: 'qemu' | 'lxc', fields: Entry = {}): Promise<number> {
    nextVmid += 1;
    await documents.apply({ ...documents.newGuest(kind, nextVmid), ...fields });
    return nextVmid;
  }
  /** Until Proxmox has reported a new guest's size and HA state, a plan also warns that failover is unknown. */
  async function isFullyReported(): Promise<boolean> {
    const { collector } = documents.service.opened[0] ?? assert.fail('no aggregator');
    await collector.refresh('lab');
    const { guests, resources } = collector.records('lab') ?? assert.fail('no records');
    return (
      guests.every(({ maxMemoryBytes }) => maxMemoryBytes !== null) &&
      resources.every((resource) => isIgnored(resource) || recordOf(resource) !== null)
    );
  }
  /** Asserts that every command stops with exactly these warnings. */
  async function stops(codes: readonly string[], ...guests: Entry[]) {
    await eventually(isFullyReported, Boolean);
    for (const command of [...plans, 'apply --yes']) {
      const { stdout } = await exits(blocked, `${command} --fail-on-warning --json`, ...guests);
      assert.deepEqual(
        JSON.parse(stdout)
          .warnings.map(({ code }: PlanFinding) => code)
          .sort(),
        codes,
        `${command}\n${stdout}`,
      );
    }
  }

  it("print a guest's replication job, and the note that a new disk has no replica yet", async () => {
    assert.match((await cli('show 111 --cluster lab')).stdout, /111-0 .*pve2/);
    const disks = [{ key: 'scsi5', value: 'local-zfs:1' }];
    const { stdout } = await exits(changes, 'plan', { op: 'update', kind: 'qemu', vmid: 111, disks });
    assert.match(stdout, messagePattern(consequenceMessages.replicaIncomplete));
  });

  it('list the addresses of guests on request', async () => {
    const addresses = async (...flags: string[]) =>
      JSON.parse((await cli('guests 101 --json', ...flags)).stdout).guests[0].addresses;
    const shown: string[] = JSON.parse((await cli('show 101 --json')).stdout).addresses;
    assert.equal((await addresses('--addresses'))[0], shown[0]?.split('/')[0] ?? assert.fail());
    assert.equal(await addresses(), undefined);
  });

  it('are asked for a list instead of a shorter text', async () => {
    const file = path.join(folder, 'hotplug.yaml');
    writeFileSync(
      file,
      'version: 1\ncluster: lab\nguests: [{ op: update, kind: qemu, vmid: 101, hotplug: "network,disk,usb" }]',
    );
    assert.match((await cli('plan', file)).stderr, messagePattern(intentEditorMessages.expectedList));
  });

  it('get no warning for unchanged guests, or for new tags and notes', async () => {
    const entries = await exportAll();
    const edited = entries
      .filter(({ vmid }) => !documents.world.guests.get(Number(vmid))?.template)
      .map((entry) => ({ ...entry, tags: ['new'], description: 'New notes' }));
    for (const plan of plans) {
      await exits(ok, `${plan} --fail-on-warning`, ...entries);
      await exits(
        ok,
        `${plan} --fail-on-warning`,
        ...entries.map((entry) => ({ ...entry, op: 'update', complete: true })),
      );
      await exits(changes, `${plan} --fail-on-warning`, ...edited);
    }
  });

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`reset nothing by deleting fields from an export (${kind})`, async () => {
      const vmid = await create(kind, {
        onboot: true,
        pool: 'tools',
        start: true,
        nics: [{ bridge: 'vmbr0', tag: 20 }],
      });
      const before = await documents.config(vmid);
      const edited = {
        ...(await exportGuest(vmid)),
        nics: undefined,
        pool: undefined,
        onboot: undefined,
        tags: ['new'],
      };
      await exits(ok, 'apply --yes --fail-on-warning', edited);
      assert.deepEqual(await documents.config(vmid), { ...before, tags: 'new' });
      assert.equal((await exportGuest(vmid)).pool, 'tools');
      for (const plan of plans) await exits(ok, plan, edited);
    });

    it(`see what was added since an export, and keep it (${kind})`, async () => {
      const vmid = await create(kind);
      const exported = await exportGuest(vmid);
      const added =
        kind === 'qemu'
          ? { net1: 'virtio,bridge=vmbr0,tag=5', scsi1: 'nas:1' }
          : { net1: 'name=eth1,bridge=vmbr0', mp0: 'nas:1,mp=/srv' };
      await documents.editInProxmox(vmid, {
        ...Object.fromEntries(Object.entries(added)),
        net0: `${(await documents.config(vmid)).net0},tag=99`,
        cpulimit: 1,
        protection: 1,
      });
      await documents.apply({ op: 'update', kind, vmid, pool: 'tools', ha: { state: 'ignored' } });
      const before = await documents.exportEntry(vmid);
      const names = [...Object.keys(added), 'net0.tag', 'cpu_limit', 'protection', 'pool', 'ha'];
      for (const plan of plans) {
        const { stdout, stderr } = await exits(changes, `${plan} --json`, exported);
        const findings: PlanFinding[] = JSON.parse(stdout).verdicts[0].findings;
        assert.equal(findings.length, names.length, stderr);
        for (const name of names)
          assert.ok(
            findings.some(({ message }) => message.split(' ').includes(name) && stderr.includes(message)),
            name,
          );
        await exits(ok, plan, { ...exported, unmanaged: names });
      }
      await exits(ok, 'apply --yes', exported);
      assert.deepEqual(await documents.exportEntry(vmid), before);
    });
  }

  it('put no empty disk in the place of an exported one, but can add a disk', async () => {
    const vmid = await create('qemu');
    const exported = await exportGuest(vmid);
    await exits(changes, 'plan --fail-on-warning', {
      ...exported,
      disks: [{ key: 'scsi1', storage: 'nas', size_gib: 1 }],
    });
    await documents.editInProxmox(vmid, { delete: 'scsi0' });
    await exits(blocked, 'apply --yes', exported);
  });

  it("cannot remove the network device in a container's identity", async () => {
    const vmid = await create('lxc');
    const before = await documents.config(vmid);
    const entry = { ...(await exportGuest(vmid)), nics: undefined };
    for (const fields of [{ complete: true }, { reset: ['net0'] }])
      for (const command of [...plans, 'apply --yes']) {
        const { stdout } = await exits(blocked, `${command} --json`, { ...entry, ...fields });
        assert.equal(JSON.parse(stdout).verdicts[0].reason, 'identity_lost');
      }
    assert.deepEqual(await documents.config(vmid), before);
    await exits(ok, 'apply --yes', { ...entry, reset: ['net0'], identity: `name=${before.hostname}` });
  });

  it("can change the MAC address in a container's identity", async () => {
    const hwaddr = 'BC:24:11:00:00:02';
    const entry = { ...(await exportGuest(await create('lxc'))), nics: [{ key: 'net0', hwaddr }] };
    await stops(['identity_changed', 'may_cut_off'], entry);
    assert.ok((await exits(ok, 'apply --yes', entry)).stderr.includes(`mac=${hwaddr}`));
    await exits(ok, 'plan', { ...entry, identity: `mac=${hwaddr}` });
  });

  describe('with --fail-on-warning', () => {
    const apply = 'apply --yes --fail-on-warning';
    const update = (vmid: number, fields: Entry): Entry => ({ op: 'update', kind: 'qemu', vmid, ...fields });

    it('pass an allowed pending change, later changes, and a request to delete a running guest', async () => {
      const vmid = await create('qemu', { start: true });
      await exits(blocked, 'plan --read-only --fail-on-warning', update(vmid, { cores: 4 }));
      const pending = update(vmid, { cores: 4, allow_pending: true });
      for (const entry of [
        pending,
        pending,
        { ...pending, tags: ['a'] },
        update(vmid, { op: 'delete', reason: 'unused' }),
      ])
        assert.match((await exits(ok, apply, entry)).stderr, /warning: .*--fail-on-warning/);
    });

    it('stop for advice about a new guest only if that is requested too', async () => {
      const entry = documents.newGuest('qemu', 4242);
      const { stdout } = await exits(blocked, 'apply --yes --fail-on-advice --json', entry);
      const { verdicts, warnings } = JSON.parse(stdout);
      assert.deepEqual([verdicts[0].verdict, warnings[0].exemption], ['permitted', 'advice']);
      await exits(changes, 'plan --fail-on-warning', entry);
      await exits(changes, 'plan --fail-on-advice', update(101, { tags: ['a'] }));
    });

    it('apply nothing through a server that does not classify risks', async () => {
      const { stdout: plan } = await exits(changes, 'plan --json', update(101, { tags: ['a'] }));
      const server = createServer((_request, response) => {
        response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
        response.end(JSON.stringify({ ...JSON.parse(plan), risks_classified: undefined }));
      }).listen(0, '127.0.0.1');
      await once(server, 'listening');
      const { code, stderr } = await runCommand(
        [...apply.split(' '), path.join(folder, 'lab.json')],
        {
          PROXBOX_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
          PROXBOX_API_KEY: people.mira,
        },
        runOperatorCommandLine,
      ).finally(() => server.close());
      assert.equal(code, exitCodes.unknown, stderr);
      assert.match(stderr, /--fail-on-warning/);
    });

    it('pass drift that the apply keeps, and do not count it as an update', async () => {
      const vmid = await create('qemu');
      const entry = await exportGuest(vmid);
      await documents.editInProxmox(vmid, { description: 'A note' });
      const full = await exits(changes, 'plan --fail-on-warning', entry);
      assert.equal((await exits(changes, 'plan --read-only --fail-on-warning', entry)).stdout, full.stdout);
      await exits(ok, apply, { ...entry, tags: ['a'] });
      await stops(['may_not_boot'], { ...entry, machine: 'q35' });
    });

    it('stop before HA starts a stopped guest, or releases one without onboot', async () => {
      const ha = { state: 'started' };
      await stops(['may_expose'], update(await create('qemu', { ha: { state: 'stopped' } }), { ha }));
      await stops(['may_expose'], update(await create('qemu'), { ha }));
      assert.ok(
        !(await documents.plan({ ...documents.newGuest('qemu', 3_900), ha })).codes.includes('may_expose'),
      );
      const vmid = await create('qemu', { start: true });
      await exits(ok, apply, update(vmid, { ha }));
      for (const state of ['unmanaged', 'ignored']) {
        await stops(['may_not_boot'], update(vmid, { ha: { state } }));
        await exits(changes, 'plan --fail-on-warning', update(vmid, { ha: { state }, onboot: true }));
      }
    });

    it('stop at limits that starve a guest, and at too many cores', async () => {
      const vmid = await create('qemu');
      const disks = [{ key: 'scsi0', iops_wr: 1 }];
      const starved = update(vmid, {
        balloon_mib: 2,
        cpu_limit: 0.01,
        disks,
        nics: [{ key: 'net0', rate: 0.001 }],
      });
      await stops(Array(4).fill('limit_too_low'), starved);
      await exits(ok, 'apply --yes', starved);
      await exits(
        ok,
        apply,
        update(vmid, { balloon_mib: 0, cpu_limit: 0.5, disks: [{ key: 'scsi0', mbps: 50 }] }),
      );
      await stops(['cores_exceed_node'], update(vmid, { cores: 120 }));
    });

    it("stop a new guest that takes another's address, or drops its template's VLAN", async () => {
      const nics = [{ bridge: 'vmbr0', ip: '192.0.2.5/24', gw: '192.0.2.1' }];
      await create('lxc', { nics });
      await documents.createTemplate({
        ...documents.newGuest('qemu', 3_901),
        nics: [{ bridge: 'vmbr0', tag: 30 }],
      });
      const clone = (tag: number | string) =>
        update(3_902, {
          op: 'ensure',
          node: 'pve1',
          name: 'copy',
          template_vmid: 3_901,
          nics: [{ key: 'net0', tag }],
        });
      for (const plan of [documents.plan, documents.compare]) {
        assert.ok(
          (await plan({ ...documents.newGuest('lxc', 3_902), nics })).codes.includes('address_in_use'),
        );
        assert.ok((await plan(clone('none'))).codes.includes('network_options_removed'));
        assert.ok(!(await plan(clone(40))).codes.includes('network_options_removed'));
      }
    });

    const edits: [string, (config: GuestConfigValues) => Record<string, string>, string[]][] = [
      ['UEFI and q35', () => ({ bios: 'ovmf', machine: 'q35' }), ['may_not_boot', 'may_not_boot']],
      ['a VLAN tag', ({ net0 }) => ({ net0: `${net0},tag=20` }), ['network_options_removed']],
      ['a second network device', () => ({ net1: 'virtio,bridge=vmbr0' }), ['network_device_removed']],
      ['the firewall', ({ net0 }) => ({ net0: `${net0},firewall=1` }), ['may_expose']],
      ['a disconnected link', ({ net0 }) => ({ net0: `${net0},link_down=1` }), ['may_expose']],
      [
        'ro and a serial number',
        ({ scsi1 }) => ({ scsi1: `${scsi1},ro=1,serial=data` }),
        ['may_expose', 'may_not_boot'],
      ],
      ['a cloud-init address', () => ({ ipconfig0: 'ip=10.9.0.5/24,gw=10.9.0.1' }), ['may_cut_off']],
    ];
    for (const [title, edit, codes] of edits)
      it(`stop before a complete export undoes ${title}`, async () => {
        const vmid = await create('qemu', {
          disk_gb: undefined,
          disks: [
            { key: 'scsi0', size_gib: 1 },
            { key: 'scsi1', size_gib: 1 },
          ],
        });
        const exported = await exportGuest(vmid, '--complete');
        await documents.editInProxmox(vmid, edit(await documents.config(vmid)));
        const edited = await documents.config(vmid);
        await stops(codes, exported);
        assert.deepEqual(await documents.config(vmid), edited);
      });

    it('apply no entry if one changes UEFI to BIOS', async () => {
      const uefi = await create('qemu', { bios: 'ovmf' });
      const other = await create('qemu');
      const harmless = { ...documents.newGuest('qemu', other), memory_mib: 1024, cores: 2, onboot: true };
      const risky = { ...documents.newGuest('qemu', uefi), bios: 'seabios' };
      await stops(['may_not_boot'], harmless, risky);
      assert.equal((await documents.config(other)).onboot, undefined);
      await exits(ok, 'apply --yes --fail-on-warning', harmless);
      await exits(ok, 'apply --yes', risky);
      assert.equal((await documents.config(uefi)).bios, 'seabios');
    });

    it('stop at a warning of the preview, and before HA stops a guest', async () => {
      const entry = { op: 'update', kind: 'qemu', vmid: 101 };
      await stops(['backup_omits_disk'], { ...entry, disks: [{ key: 'scsi0', backup: false }] });
      await stops(['may_cut_off'], { ...entry, ha: { state: 'stopped' } });
    });

    it("can repeat a container's SSH keys, and request a deletion", async () => {
      const keys = { cloud_init: { ssh_keys: [publicKey] } };
      const vmid = await create('lxc', keys);
      const deletion = { op: 'delete', kind: 'lxc', vmid, reason: 'unused' };
      for (const entry of [{ ...documents.newGuest('lxc', vmid), ...keys }, deletion, deletion])
        await exits(ok, 'apply --yes --fail-on-warning', entry);
    });
  });
});
