import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('snapshots and disks', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  let guest: Guest | undefined;
  afterEach(() => lab.destroy(guest));

  it('takes and deletes a snapshot', async () => {
    guest = await lab.createVm(layout.nodeB);
    const { vmid } = guest;
    await aggregator.expectSuccess({
      operation: 'snapshot',
      vmid,
      options: { name: 'first', description: 'Zähler' },
    });
    assert.deepEqual(await guest.snapshots(), ['first']);
    await aggregator.expectSuccess({ operation: 'delete_snapshot', vmid, options: { name: 'first' } });
    assert.deepEqual(await guest.snapshots(), []);
  });

  it('refuses the reserved snapshot name "pending" right after another snapshot', async () => {
    guest = await lab.createVm(layout.nodeB);
    const { vmid } = guest;
    await aggregator.expectSuccess({ operation: 'snapshot', vmid, options: { name: 'first' } });
    await aggregator.expectRejected({ operation: 'snapshot', vmid, options: { name: 'pending' } });
    assert.deepEqual(await guest.snapshots(), ['first']);
  });

  for (const [label, disk] of [
    ['VM', 'scsi0'],
    ['container', 'rootfs'],
  ] as const) {
    it(`grows the disk of a ${label}, and does not shrink it`, async () => {
      guest = await (label === 'VM' ? lab.createVm(layout.nodeB) : lab.createContainer(layout.nodeB));
      const { vmid } = guest;
      await aggregator.expectSuccess({ operation: 'grow_disk', vmid, options: { disk, size: '2' } });
      await aggregator.expectRejected({ operation: 'grow_disk', vmid, options: { disk, size: '1' } });
      assert.match(String((await guest.config())[disk]), /size=2G/);
    });

    it(`moves the disk of a ${label} to another storage`, async () => {
      guest = await (label === 'VM' ? lab.createVm(layout.nodeB) : lab.createContainer(layout.nodeB));
      await aggregator.expectSuccess({
        operation: 'move_disk',
        vmid: guest.vmid,
        options: { disk, storage: settings.localStorage },
      });
      const config = await guest.config();
      assert.equal(String(config[disk]).split(':')[0], settings.localStorage);
      assert.equal(config.unused0, undefined);
    });
  }
}
