import assert from 'node:assert/strict';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import type { NetBoxPlan } from '../../../../src/netbox/reconcile/plan.ts';
import { fleetOf, macOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox } from '../../../support/netbox/netboxUnderTest.ts';

/** Omits the note that the real NetBox's plugin has no endpoint for the cluster. */
function noteParams({ notes }: NetBoxPlan): unknown[] {
  return notes
    .filter(({ code }) => code !== netboxFindingMessages.noPluginEndpoint.message().code)
    .map(({ params }) => params);
}

describeOnNetBox('the note about a skipped address', (getNetBox) => {
  it('counts the addresses of interfaces without a NIC, unless they are excluded', async () => {
    const addresses = Array.from({ length: 30 }, (_, index) => `10.7.0.${index + 1}/24`);
    const otherInterfaces = [{ name: 'vrrp.7', mac: '00:00:5E:00:01:07', addresses }];
    const fleet = fleetOf({ guests: { 101: { parts: { otherInterfaces } } } });
    const { plan } = await update(getNetBox(), fleet);
    assert.deepEqual(noteParams(plan), [{ count: 30, interfaces: 'vrrp.7' }]);
    const config = { excludePrefixes: ['10.7.0.0/24'] };
    assert.deepEqual(noteParams((await update(getNetBox(), fleet, { config })).plan), []);
  });

  it('names both interfaces of a guest that reports one address twice', async () => {
    const nics = partsOf(101).nics.flatMap((nic) => [nic, { ...nic, name: 'net1', mac: macOf(1) }]);
    const fleet = fleetOf({ guests: { 101: { name: 'web', parts: { nics } } } });
    await update(getNetBox(), fleet);
    const { plan } = await update(getNetBox(), fleet);
    assert.deepEqual(noteParams(plan), [{ nic: 'web net1', owner: 'web net0' }]);
  });
});
