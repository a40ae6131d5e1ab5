import assert from 'node:assert/strict';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { nicWith, paths, syncAndAssertIdempotent, valuesOf } from '../../../support/netbox/existingData.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox, type NetBoxUnderTest } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, interfaces, disks, addresses } = paths;
const whole = fleetOf({ guests: { 101: {} } });
const stripped = fleetOf({ guests: { 101: { parts: { nics: [], disks: [] } } } });

/** Syncs a guest, and returns the IDs of its objects. */
async function syncGuest(netbox: NetBoxUnderTest) {
  await update(netbox, whole);
  const lastId = async (path: string): Promise<number> => Number((await netbox.all(path)).at(-1)?.id);
  const all = await netbox.all(addresses);
  const address = Number(all.find((row) => row.address === '10.1.0.102/16')?.id);
  const nodeAddress = Number(all.find(({ id }) => id !== address)?.id);
  return {
    vm: await lastId(vms),
    disk: await lastId(disks),
    mac: await lastId(paths.macs),
    address,
    nodeAddress,
  };
}

const counts = (netbox: NetBoxUnderTest): Promise<number[]> =>
  Promise.all([interfaces, disks].map(async (path) => (await netbox.all(path)).length));

describeOnNetBox('objects that depend on a removed part', (use, isReal) => {
  it("keep a service's address and an annotated disk, until they are gone", async () => {
    const netbox = use();
    const { vm, disk, address } = await syncGuest(netbox);
    const service = await netbox.put(paths.services, {
      parent_object_type: 'virtualization.virtualmachine',
      parent_object_id: vm,
      name: 'ssh',
      protocol: 'tcp',
      ports: [22],
      ipaddresses: [address],
    });
    const entry = await netbox.put(paths.journal, {
      assigned_object_type: 'virtualization.virtualdisk',
      assigned_object_id: disk,
      comments: 'Encrypted',
    });
    await update(netbox, fleetOf({ guests: { 101: { parts: { nics: nicWith(101, '10.1.0.9/16') } } } }));
    await syncAndAssertIdempotent(netbox, stripped);
    assert.deepEqual(await valuesOf(netbox, addresses, address, 'address'), ['10.1.0.102/16']);
    assert.deepEqual(await counts(netbox), [1, 1]);
    await netbox.remove(paths.services, service);
    await netbox.remove(paths.journal, entry);
    await syncAndAssertIdempotent(netbox, stripped);
    assert.deepEqual(await counts(netbox), [0, 0]);
  });

  it("keep an interface with an edited MAC address, and a device's out-of-band address", async () => {
    const netbox = use();
    const { mac, nodeAddress } = await syncGuest(netbox);
    const [before] = await valuesOf(netbox, addresses, nodeAddress, 'address');
    await netbox.change(paths.macs, mac, { description: 'Bound to a license' });
    await netbox.change(paths.devices, Number((await netbox.getByName(paths.devices, 'pve1')).id), {
      oob_ip: nodeAddress,
    });
    await update(netbox, fleetOf({ nodes: [{ ip: '10.9.9.9' }], guests: { 101: { parts: { nics: [] } } } }));
    assert.deepEqual(await counts(netbox), [1, 1]);
    assert.deepEqual(await valuesOf(netbox, addresses, nodeAddress, 'address'), [before]);
  });

  if (isReal) return;

  const forbid = (forbidden: string): void => {
    (use().standIn ?? assert.fail()).intercept = ({ path }) =>
      path === forbidden ? { status: 403, body: '{"detail":"No permission."}' } : null;
  };

  for (const [path, kept] of [
    [paths.journal, [1, 1]],
    [paths.services, [1, 0]],
    ['/dcim/inventory-items/', [0, 0]],
  ] as const)
    it(`keep only the parts that could have one of ${path} if the token cannot view them`, async () => {
      const netbox = use();
      await syncGuest(netbox);
      forbid(path);
      const { plan } = await syncAndAssertIdempotent(netbox, stripped);
      assert.deepEqual(await counts(netbox), kept);
      assert.deepEqual(
        plan.notes.map(({ code }) => code),
        Array(kept[0] + kept[1]).fill(netboxFindingMessages.preservedUnchecked.code),
      );
    });

  it('keep an orphaned VM if the token cannot view them', async () => {
    const netbox = use();
    await syncGuest(netbox);
    await update(netbox, fleetOf(), { sweep: 'mark' });
    forbid(paths.journal);
    await update(netbox, fleetOf(), { sweep: 'delete' });
    assert.equal((await netbox.all(vms)).length, 1);
  });
});
