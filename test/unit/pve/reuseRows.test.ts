import assert from 'node:assert/strict';
import { pveGuestRow, reuseGuestRow } from '../../../src/pve/clusterResources.ts';
import { pveHaResource, reuseHaResource } from '../../../src/pve/haConfig.ts';
import { pveHaStatusRow, reuseHaStatusRow } from '../../../src/pve/haStatus.ts';

function assertDetectsEveryField<Row extends object>(
  row: Row | null,
  reuse: (row: Row, known: Row | undefined) => Row,
): void {
  assert.ok(row !== null);
  const known = reuse(row, undefined);
  assert.equal(reuse({ ...known }, known), known);
  for (const name of Object.keys(known)) assert.notEqual(reuse({ ...known, [name]: 7 }, known), known, name);
}

describe('a previous row is reused until any field changes', () => {
  it('in the list of guests', () =>
    assertDetectsEveryField(pveGuestRow({ type: 'qemu', vmid: 100 }), reuseGuestRow));

  it('in the HA status', () =>
    assertDetectsEveryField(pveHaStatusRow({ type: 'service', sid: 'vm:100' }), reuseHaStatusRow));

  it('in the HA resources', () => assertDetectsEveryField(pveHaResource({ sid: 'vm:100' }), reuseHaResource));
});
