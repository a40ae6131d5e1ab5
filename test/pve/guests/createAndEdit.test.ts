import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import {
  type CreationSource,
  placementSuggestionSchema,
} from '../../../src/contract/intent/guidedChanges.ts';
import { documentToDiffs } from '../../../src/contract/intent/intentDocument.ts';
import {
  creationEntry,
  defaultSize,
  type NewGuest,
  placeGuest,
  placementRequest,
} from '../../../src/ui/drafts/newGuest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { publicKey } from '../../support/publicKey.ts';
import { assertSucceeded } from '../support/aggregatorApi.ts';
import { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';
import { planFixture } from '../support/planFixture.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('creating and editing guests without a document', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings, pve } = lab;
  const { cluster } = aggregator;
  const { base, track, plan, settingsOf, update, apply, findSource } = planFixture(lab);

  /** Returns the change that the editor makes from these answers, and the node that was suggested. */
  async function guidedChange({ kind, vmid }: Guest, source: CreationSource, answers: Partial<NewGuest>) {
    const guest = {
      ...(source.type !== 'template' && defaultSize(kind, answers.system)),
      ...(source.type === 'iso' && { system: 'linux' as const }),
      ...(source.type === 'ostemplate' && { address: { ip: 'dhcp' } }),
      kind,
      vmid,
      source,
      template: null,
      name: 'guided',
      tags: [lab.tag],
      ...answers,
    };
    const suggestion = parseResponse(
      placementSuggestionSchema,
      await aggregator.ok('POST', `${base}/placement`, placementRequest(guest)),
    );
    const placed = placeGuest(guest, suggestion) ?? assert.fail('no node was suggested');
    const [diff = assert.fail()] = documentToDiffs({ version: 1, cluster, guests: [creationEntry(placed)] });
    return { diff, node: placed.node };
  }

  const containerSource = async (guest: Guest) =>
    (await findSource(
      guest,
      (source) => source.type === 'ostemplate' && source.volume === settings.ctTemplate,
    )) ?? assert.fail(`${settings.ctTemplate} is not listed`);

  it('suggests the node of a template on local storage, and clones it there', async () => {
    const scsi0 = await lab.newDisk(settings.localStorage);
    const template = track(
      await lab.createVm(layout.nodeB, { scsi0, ide2: `${settings.localStorage}:cloudinit` }),
    );
    await template.write('POST', '/template');
    const vm = track(lab.reserve('qemu'));
    const source = await pve.until('the template to be listed', () =>
      findSource(vm, (candidate) => candidate.type === 'template' && candidate.vmid === template.vmid).then(
        (found) => found ?? null,
      ),
    );
    const address = { ip: '192.0.2.5/24', gw: '192.0.2.1' };
    const { diff, node } = await guidedChange(vm, source, {
      diskGib: 2,
      user: 'ops',
      sshKey: publicKey,
      address,
    });
    assert.deepEqual([node.value, node.unavailableReason], [layout.nodeB, null]);
    assertSucceeded(await apply(diff));
    const config = await vm.config();
    assert.deepEqual(
      [config.name, config.ciuser, config.ipconfig0],
      ['guided', 'ops', 'ip=192.0.2.5/24,gw=192.0.2.1'],
    );
    assert.match(String(config.scsi0), /size=2G/);
  });

  for (const [system, ostype, disk] of [
    ['linux', 'l26', 'scsi0'],
    ['windows', 'win11', 'ide0'],
  ] as const)
    it(`creates a ${system} VM from an ISO image on the suggested node`, async function () {
      const vm = track(lab.reserve('qemu'));
      const source =
        (await findSource(vm, ({ type }) => type === 'iso')) ??
        lab.skip(this, 'the cluster has no ISO image');
      const { diff, node } = await guidedChange(vm, source, {
        system,
        diskGib: 1,
        memoryMib: 128,
        storage: settings.sharedStorage,
      });
      assertSucceeded(await apply(diff));
      const config = await vm.config();
      assert.deepEqual([await vm.node(), config.ostype, config.cpu], [node.value, ostype, 'x86-64-v2-AES']);
      assert.match(String(config.ide2), /\.iso,media=cdrom/);
      assert.match(String(config.boot), new RegExp(`${disk};ide2`));
      assert.equal(await vm.status(), 'stopped');
      const snapshot = await aggregator.attempt({
        operation: 'snapshot',
        vmid: vm.vmid,
        options: { name: 'fresh' },
      });
      if (system === 'linux' || node.tpm_format === node.disk_format) assertSucceeded([snapshot]);
      else assert.match(snapshot.message ?? '', /tpmstate0 \(raw\)/);
      if (system === 'linux') return;
      assert.match(
        `${config.bios} ${config.machine} ${config.efidisk0} ${config.tpmstate0}`,
        /^ovmf .*q35.*efitype=4m.*pre-enrolled-keys=1.*version=v2\.0/,
      );
    });

  it('creates an unprivileged container with nesting and DHCP', async () => {
    const container = track(lab.reserve('lxc'));
    const { diff, node } = await guidedChange(container, await containerSource(container), {
      diskGib: 1,
      memoryMib: 64,
    });
    assertSucceeded(await apply(diff));
    const { unprivileged, features, net0 } = await container.config();
    assert.deepEqual([await container.node(), Number(unprivileged), features], [node.value, 1, 'nesting=1']);
    assert.match(String(net0), /ip=dhcp/);
  });

  it('refuses a plan whose VMID was taken meanwhile, and leaves that guest alone', async () => {
    const container = lab.reserve('lxc');
    const { diff } = await guidedChange(container, await containerSource(container), { diskGib: 1 });
    const { plan_hash } = await plan(diff);
    await pve.write('POST', `/nodes/${layout.nodeA}/qemu`, {
      vmid: container.vmid,
      name: 'first',
      tags: lab.tag,
    });
    const vm = track(new Guest(pve, 'qemu', container.vmid));
    const body = { run_uuid: randomUUID(), plan_hash, diffs: [diff] };
    assert.equal((await aggregator.send('POST', `/intent/apply?cluster=${cluster}`, body)).status, 409);
    assert.equal((await plan(diff)).verdicts[0]?.reason, 'vmid_taken');
    assert.equal((await vm.config()).name, 'first');
  });

  it('edits the tags of two guests, and keeps a tag that was added meanwhile', async () => {
    const vm = track(await lab.createVm(layout.nodeA));
    const container = track(await lab.createContainer(layout.nodeB));
    await vm.write('PUT', '/config', { tags: `${lab.tag};old;theirs` });
    const edit = { add_tags: ['new'], remove_tags: ['old'] };
    assertSucceeded(await apply(update(vm, edit), update(container, edit)));
    assert.deepEqual((await vm.tags()).sort(), [lab.tag, 'new', 'theirs'].sort());
    assert.deepEqual((await container.tags()).sort(), [lab.tag, 'new'].sort());
  });

  for (const kind of ['qemu', 'lxc'] as const)
    it(`edits each setting of a ${kind === 'qemu' ? 'VM' : 'container'}, but not over a concurrent change`, async () => {
      const options = { description: '# Owner\n\nops: 100% ä\npassword: hunter22\n' };
      const guest = track(
        await (kind === 'qemu'
          ? lab.createVm(layout.nodeA, options)
          : lab.createContainer(layout.nodeA, options)),
      );
      const { name, description, onboot, cores, memory_mib, disks } = await settingsOf(guest);
      const [{ key, size_gib } = assert.fail()] = disks;
      const expect = { name, description, onboot, cores, memory_mib, disks: { [key]: size_gib } };
      const desired = { name: 'renamed', onboot: true, cores: 2, memory_mib: 192 };
      const fields = {
        ...desired,
        description: `${description}\nmore`,
        disks: [{ key, size_gib: 2 }],
        expect,
      };
      assertSucceeded(await apply(update(guest, fields)));
      const after = await settingsOf(guest);
      assert.deepEqual(after, {
        ...after,
        ...desired,
        tags: [lab.tag],
        disks: [{ ...disks[0], size_gib: 2 }],
      });
      assert.equal(String((await guest.config()).description).trimEnd(), `${options.description}more`);
      await guest.write('PUT', '/config', { description: 'theirs' });
      const stale = update(guest, { description: 'mine', expect: { description: after.description } });
      assert.equal((await plan(stale)).verdicts[0]?.reason, 'changed_since_edit');
    });

  it('saves the cores and memory of a running VM as pending changes only when asked', async function () {
    lab.requireRunningVms(this);
    const vm = track(await lab.createVm(layout.nodeA, { cores: 1 }));
    await vm.ensure('running');
    const pid = await vm.pid();
    const before = await settingsOf(vm);
    const fields = { cores: 2, memory_mib: before.memory_mib + 32 };
    assert.equal((await plan(update(vm, fields))).verdicts[0]?.reason, 'update_requires_vm_stop');
    const [item] = await apply(update(vm, { ...fields, allow_pending: true }));
    assert.equal(item?.outcome, 'waits_for_restart', item?.message ?? undefined);
    const rows = await vm.get<{ key: string; pending?: unknown }[]>('/pending');
    const pending = rows.filter((row) => row.pending !== undefined).map((row) => `${row.key}=${row.pending}`);
    assert.deepEqual(pending.sort(), ['cores=2', `memory=${fields.memory_mib}`]);
    assert.equal(await vm.pid(), pid);
  });
}
