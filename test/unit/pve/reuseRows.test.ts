import assert from 'node:assert/strict';
import { pveGuestRow, reuseGuestRow } from '../../../src/pve/clusterResources.ts';
import { pveHaResource, reuseHaResource } from '../../../src/pve/haConfig.ts';
import { pveHaStatusRow, reuseHaStatusRow } from '../../../src/pve/haStatus.ts';

function noticesEveryField<Row extends object>(
  row: Row | null,
  keep: (row: Row, known: Row | undefined) => Row,
): void {
  assert.ok(row !== null);
  const known = keep(row, undefined);
  assert.equal(keep({ ...known }, known), known);
  for (const name of Object.keys(known)) assert.notEqual(keep({ ...known, [name]: 7 }, known), known, name);
}

describe('a previous row is reused until any field changes', () => {
  it('in the list of guests', () =>
    noticesEveryField(pveGuestRow({ type: 'qemu', vmid: 100 }), reuseGuestRow));

  it('in the HA status', () =>
    noticesEveryField(pveHaStatusRow({ type: 'service', sid: 'vm:100' }), reuseHaStatusRow));

  it('in the HA resources', () => noticesEveryField(pveHaResource({ sid: 'vm:100' }), reuseHaResource));
});
