import assert from 'node:assert/strict';
import { toAddressLists } from '../../../../src/ui/guestTable/guestAddresses.ts';

describe('the sort keys of addresses', () => {
  it('order IPv4 before IPv6, and each numerically', () => {
    const ips = ['9.0.0.255', '10.0.0.9', '10.0.0.10', '10.0.1.0', '200.1.1.1'];
    ips.push('::1', '2001:db8::', '2001:db8::f', '2001:db8::10', '2001:db8:0:0:0:0:1:0', 'fd00::1');
    const lists = toAddressLists({ guests: ips.map((ip, vmid) => ({ vmid, addresses: [ip] })) });
    const keys = [...lists.values()].map(({ sortKey }) => sortKey);
    assert.equal(new Set(keys).size, ips.length);
    assert.deepEqual(keys.toSorted(), keys);
  });
});
