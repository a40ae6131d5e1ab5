import assert from 'node:assert/strict';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { healthChecksSchema } from '../../../src/contract/model/healthChecks.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { maintenanceReadiness } from '../../../src/ha/prediction/maintenance.ts';
import { storageOutageMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { whatIf } from '../../../src/ha/prediction/whatIf.ts';
import { buildCluster, buildLocalResources } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { guest, service, snapshotWith } from './snapshotBuilders.ts';

const unmanaged = { haManaged: 'notManaged', haState: null } as const;
const pinned = { localResources: buildLocalResources({ hostDevices: [{ key: 'hostpci0', mapping: null }] }) };

/** VM 100 on pve1 serves 101 on its node and 102, which itself serves 103. */
function withNas(fields: Partial<Guest>): ClusterSnapshot {
  const servedStorages = [
    { storage: 'tank', vmid: 100, users: [101, 102] },
    { storage: 'inner', vmid: 102, users: [103] },
  ];
  const nas = guest(100, 'pve1', fields);
  const { guests, resources } = snapshotWith();
  return snapshotWith({
    cluster: buildCluster('prod', { checks: healthChecksSchema.parse({ servedStorages }) }),
    guests: [nas, ...guests],
    resources: nas.haManaged === 'managed' ? [service(100, 'pve1'), ...resources] : resources,
  });
}

function predict(snapshot: ClusterSnapshot, node: string) {
  const { resources, frozen } = whatIf(snapshot, [node]);
  return [resources.map(({ sid, outcome }) => `${sid} ${outcome}`), frozen.map(({ sid }) => sid)];
}

describe('the failure of a node with a guest that serves a storage', () => {
  it('freezes the direct and indirect users, and keeps HA from starting them', () => {
    assert.deepEqual(predict(withNas(unmanaged), 'pve1'), [['vm:101 fails'], ['vm:102', 'vm:103']]);
  });

  it('freezes them only for a while if HA restarts that guest', () => {
    const snapshot = withNas({});
    assert.deepEqual(predict(snapshot, 'pve1'), [['vm:100 recovers', 'vm:101 unknown'], []]);
    const pattern = messagePattern(storageOutageMessages.guestsFreezeUntilRestart, { count: 2 });
    assert.ok(whatIf(snapshot, ['pve1']).timeline.some(({ text }) => pattern.test(text)));
  });

  it('is not blamed for a guest that is already stopped', () => {
    assert.deepEqual(predict(withNas({ ...unmanaged, status: 'stopped' }), 'pve1'), [
      ['vm:101 recovers'],
      [],
    ]);
  });

  it('is the only one that matters', () => {
    assert.deepEqual(predict(withNas(unmanaged), 'pve3'), [['vm:103 recovers'], []]);
  });
});

describe('the maintenance of a node with a guest that serves a storage', () => {
  const frozenOf = (fields: Partial<Guest>) =>
    maintenanceReadiness(withNas(fields), 'pve1').frozen.map(({ sid }) => sid);

  it('freezes its users, including those that have moved, if it cannot migrate', () => {
    assert.deepEqual(frozenOf({ ...unmanaged, ...pinned }), ['vm:101', 'vm:102', 'vm:103']);
  });

  it('freezes no guest if it can migrate', () => {
    assert.deepEqual(frozenOf(unmanaged), []);
  });
});
