import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { pickerRejection } from '../../../../src/ui/operations/availability.ts';
import { buildFleet, buildGuest } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

describe('pickerRejection', () => {
  it('reports that a command does not apply before it reports a read-only cluster', () => {
    const guests = [buildGuest(101), buildGuest(103, { status: 'stopped', haManaged: 'notManaged' })];
    const { model } = openModel({ demo: { ...buildFleet('prod'), guests } });
    const me = { permissions: ['operate_guests' as const], writes_enabled: false, writable_clusters: [] };
    model.setPermissions('demo', { connectionName: '', clusterNameOf: String, supportsChanges: true, me });
    assert.deepEqual(
      [101, 103].map((vmid) => pickerRejection(model, `guest:demo.prod/${vmid}`, 'start')?.reason),
      ['notApplicable', 'writesOff'],
    );
  });
});
