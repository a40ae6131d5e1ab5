import type {
  nodeWorkRules,
  snapshotWorkRules,
} from '../../../../../src/aggregator/changes/checks/guards/otherWorkRules.ts';
import type { stopRules } from '../../../../../src/aggregator/changes/checks/guards/ownGuest.ts';
import type { OutageRiskKind } from '../../../../../src/contract/model/nodeOutage.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { command, crash, operate, powerOff, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import { hostAggregatorIn, startRollingReboot } from '../../../../support/refusals/otherWork.ts';
import { disconnect } from '../../../../support/refusals/recoveredGuests.ts';

const rebootNode = (risks: OutageRiskKind[] = []) =>
  checkStep({ verb: 'reboot_node', node: 'sim-n02', options: { accept_risks: risks } });
const outage = { site: { guests: 3 }, attempt: rebootNode(), code: 'risk_not_accepted' };
const onCeph = { ...outage, site: { guests: 3, storage: 'ceph-vm' } } as const;

describeRefusals<Record<OutageRiskKind, unknown> & typeof nodeWorkRules>('taking a node away', {
  quorum: {
    ...outage,
    message: /"quorum"/,
    hazards: { 'another of three nodes is offline': [powerOff(2), wait(30_000)] },
  },
  migration: {
    ...outage,
    message: /"migration"/,
    hazards: {
      'a guest is migrating to it': command((world, nowMs) => world.migrateGuest(100, 'sim-n02', nowMs)),
    },
  },
  ceph_io: {
    ...onCeph,
    message: /"ceph_io"/,
    hazards: {
      'the OSDs of another node are down': ({ actualState }) => {
        for (const osd of actualState.ceph?.osds ?? []) osd.isStopped = osd.node === 'sim-n03';
      },
    },
  },
  ceph_health: {
    ...onCeph,
    message: /"ceph_health"/,
    hazards: {
      'Ceph reports an unknown error': ({ actualState }) =>
        Object.assign(actualState.ceph ?? {}, {
          checks: [{ code: 'NEW_CHECK', severity: 'HEALTH_ERR', message: 'new' }],
        }),
    },
  },
  updateOfOtherNode: {
    ...outage,
    attempt: rebootNode(['quorum', 'migration']),
    code: 'rolling_update_active',
    hazards: { 'a rolling update works on another node': startRollingReboot('sim-n03') },
    harmless: { 'it works on this node': startRollingReboot('sim-n02') },
  },
});

const requestRollback =
  (snapshot: string): Step =>
  (site) =>
    site.request('POST', requestsPath, {
      action: 'rollback',
      cluster: 'sim',
      vmid: 100,
      node: 'sim-n01',
      kind: 'qemu',
      snapshot,
    });

describeRefusals<typeof snapshotWorkRules>('removing a snapshot', {
  rollbackNeedsSnapshot: {
    site: { guests: 1, storage: 'ceph-vm' },
    stage: ['first', 'second'].map((snapname) => operate(100, 'snapshot', { snapname })),
    attempt: checkStep({ verb: 'delete_snapshot', vmid: 100, options: { name: 'first' } }),
    code: 'snapshot_in_use',
    hazards: { 'a rollback to it is requested': requestRollback('first') },
    harmless: { 'a rollback to another one is requested': requestRollback('second') },
  },
});

describeRefusals<typeof stopRules>('stopping a guest', {
  hostsAggregator: {
    site: { nodes: 1, guests: 2 },
    attempt: checkStep({ verb: 'add_to_ha', vmid: 100, options: { state: 'stopped' } }),
    code: 'own_guest',
    hazards: { 'the aggregator runs in it': hostAggregatorIn(100) },
    harmless: {
      'it runs in another guest': hostAggregatorIn(101),
      'a stopped copy has its address': [hostAggregatorIn(100), crash(100)],
      'a disconnected copy has its address': [hostAggregatorIn(100), disconnect(100)],
    },
  },
});
