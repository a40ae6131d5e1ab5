import assert from 'node:assert/strict';
import { volumeUseMessages } from '../../../src/aggregator/changes/checks/feasibility/volumeUseMessages.ts';
import { guestLabel } from '../../../src/contract/guestName.ts';
import { approvalRequestSchema, volumeInUse } from '../../../src/contract/intent/approvalRequest.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';
import { planFixture } from '../support/planFixture.ts';

export default {
  runningGuests: 0,
  define: (lab) => {
    for (const kind of ['qemu', 'lxc'] as const)
      describe(`volumes that two guests share (${kind})`, () => defineTests(lab, kind));
  },
} satisfies AcceptanceTests;

function defineTests(lab: Lab, kind: Guest['kind']): void {
  const { aggregator, layout, pve, settings } = lab;
  const { cluster } = aggregator;
  const node = layout.nodeA;
  const { plan } = planFixture(lab);
  const requests = '/intent/deletion-requests';
  const ownKey = kind === 'qemu' ? 'scsi0' : 'rootfs';
  const borrowedKey = kind === 'qemu' ? 'scsi1' : 'mp0';
  let owner: Guest;
  let user: Guest;

  const target = (action = {}) => ({ ...action, vmid: owner.vmid, node, kind });
  const assertNamesUser = (reply: unknown) =>
    assert.match(
      JSON.stringify(reply),
      messagePattern(volumeUseMessages.usedAs, {
        guest: guestLabel({ kind, vmid: user.vmid, name: `acceptance-${user.vmid}` }),
        key: borrowedKey,
      }),
    );
  async function attach(): Promise<void> {
    const [volume] = String((await owner.config())[ownKey]).split(',');
    await user.write('PUT', '/config', { [borrowedKey]: `${volume}${kind === 'lxc' ? ',mp=/data' : ''}` });
  }

  before(async () => {
    owner =
      kind === 'qemu'
        ? await lab.createVm(node, { scsi0: await lab.newDisk(settings.localStorage) })
        : await lab.createContainer(node, { rootfs: `${settings.localStorage}:1` });
    user = kind === 'qemu' ? await lab.createVm(node) : await lab.createContainer(node);

    await pve.until('its name in the resource list', async () =>
      (await pve.get<{ name?: string }[]>('/cluster/resources', { type: 'vm' })).some(
        ({ name }) => name === `acceptance-${user.vmid}`,
      ),
    );
  });
  after(() => lab.destroy(user, owner));

  it('stop a deletion that was approved before they were shared', async () => {
    const created = await aggregator.ok('POST', requests, { ...target(), cluster });
    const route = `${requests}/${parseResponse(approvalRequestSchema, created).id}`;
    await aggregator.ok('POST', `${route}/approve`, target(), 'approver');
    await attach();
    const { body } = await aggregator.send('POST', `${route}/execute`, target());
    await aggregator.ok('POST', `${route}/reject`, { reason: 'shared' }, 'approver');
    assertNamesUser(body);
    assert.ok(await owner.exists());
  });

  it('block the plan, preview and request of a deletion, but only for their owner', async () => {
    await attach();
    const deletion = ({ vmid }: Guest) => plan({ op: 'delete', kind, payload: { vmid, node } });
    assert.equal((await deletion(owner)).verdicts[0]?.reason, volumeInUse);
    assert.ok((await deletion(user)).permitted);
    assertNamesUser(await aggregator.ok('POST', `${requests}/preview`, { ...target(), cluster }));
    assertNamesUser((await aggregator.send('POST', requests, { ...target(), cluster })).body);
  });

  it('block a disk move and a migration of their owner', async () => {
    await attach();
    const { vmid } = owner;
    assertNamesUser(
      await aggregator.attempt({
        operation: 'move_disk',
        vmid,
        options: { disk: ownKey, storage: settings.sharedStorage },
      }),
    );
    assertNamesUser(
      await aggregator.attempt({ operation: 'migrate', vmid, options: { target: layout.nodeB } }),
    );
  });

  it('block a migration of their user, as Proxmox does', async () => {
    await attach();
    const options = { target: layout.nodeB };
    assert.equal(
      (await aggregator.attempt({ operation: 'migrate', vmid: user.vmid, options })).reason,
      'target_not_allowed',
    );
    await assert.rejects(user.write('POST', '/migrate', options));
  });

  it('block an overwrite', async function () {
    await attach();
    const storage = settings.backupStorage;
    const skipReason = await lab.tryBackUp(owner);
    if (skipReason !== null) lab.skip(this, skipReason);
    const [backup] = await pve.get<{ volid: string }[]>(`/nodes/${node}/storage/${storage}/content`, {
      content: 'backup',
      vmid: owner.vmid,
    });
    assertNamesUser(
      (
        await aggregator.send('POST', requests, {
          ...target({ action: 'restore', backup: backup?.volid }),
          cluster,
        })
      ).body,
    );
  });

  if (kind === 'qemu')
    it('block a rollback', async () => {
      await attach();
      await owner.write('POST', '/snapshot', { snapname: 'before' });
      assertNamesUser(
        (
          await aggregator.send('POST', requests, {
            ...target({ action: 'rollback', snapshot: 'before' }),
            cluster,
          })
        ).body,
      );
    });
}
