import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { exitCodes } from '../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../src/cli/operator/operatorCommands.ts';
import type { GuestConfigValues } from '../../src/contract/intent/options/guestOptions.ts';
import type { PlanFinding } from '../../src/contract/intent/plan.ts';
import { publicKey } from '../support/publicKey.ts';
import { runCommand } from '../support/runCommand.ts';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';
import { eventually } from './harness.ts';
import { people } from './intentHarness.ts';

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
  /** Asserts that every command stops with exactly these warnings. */
  async function stops(codes: readonly string[], ...guests: Entry[]) {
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

  it("cannot remove or change the MAC address in a container's identity", async () => {
    const vmid = await create('lxc');
    const before = await documents.config(vmid);
    const entry = { ...(await exportGuest(vmid)), nics: undefined };
    for (const fields of [
      { complete: true },
      { reset: ['net0'] },
      { nics: [{ key: 'net0', hwaddr: 'BC:24:11:00:00:02' }] },
    ])
      for (const command of [...plans, 'apply --yes']) {
        const { stdout } = await exits(blocked, `${command} --json`, { ...entry, ...fields });
        assert.equal(JSON.parse(stdout).verdicts[0].reason, 'identity_lost');
      }
    assert.deepEqual(await documents.config(vmid), before);
    await exits(ok, 'apply --yes', { ...entry, reset: ['net0'], identity: `name=${before.hostname}` });
  });

  describe('with --fail-on-warning', () => {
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
