import assert from 'node:assert/strict';
import { guestNameCell } from '../../../../src/ui/table/guestNameCells.ts';

describe('the name of a guest in a table', () => {
  it('comes before its VMID', () => {
    assert.deepEqual(guestNameCell({ kind: 'lxc', vmid: 151, name: 'CT15' }), {
      text: 'CT15',
      detail: '(CT 151)',
    });
  });

  it('does not repeat the VMID if Proxmox made it up', () => {
    assert.deepEqual(guestNameCell({ kind: 'qemu', vmid: 151, name: 'VM 151' }), { text: 'VM 151' });
    assert.deepEqual(guestNameCell({ kind: 'lxc', vmid: 151, name: 'CT151' }), { text: 'CT 151' });
  });
});
