import assert from 'node:assert/strict';
import { allClusters } from '../../../../src/domain/fleet/clusterNames.ts';
import { allClearState } from '../../../../src/ui/alarms/noAlarmsLine.ts';
import { buildFleet, buildStorage } from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../support.ts';

describe('the all-clear', () => {
  it('is green on an aggregator, but not on proxbox-api', () => {
    const fixture = openModel({ c0: buildFleet() });
    assert.equal(allClearState(fixture.model, allClusters, []).tone, 'ok');
    onlyConnection(fixture).capabilities = { version: '0.0.27', fleet: false, ha: true };
    assert.equal(allClearState(fixture.model, allClusters, []).tone, 'unknown');
  });

  it('is not green if the server does not report the health of Ceph', () => {
    const { model } = openModel({
      c0: { ...buildFleet(), storages: [buildStorage('pool', { type: 'rbd' })] },
    });
    assert.equal(allClearState(model, allClusters, []).tone, 'unknown');
  });
});
