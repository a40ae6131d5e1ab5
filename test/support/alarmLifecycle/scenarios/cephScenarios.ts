import assert from 'node:assert/strict';
import type { cephKinds } from '../../../../src/domain/alarms/kinds/cephKinds.ts';
import type { SimCeph, SimCephCheck } from '../../../../src/simulator/world/cephModel.ts';
import { reasons } from '../reasons.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import { deleteStorage, fill, renameAndMigrate, setCluster } from '../steps.ts';

const setCeph =
  (fields: Partial<SimCeph>): Step =>
  (site) =>
    Object.assign(site.actualState.ceph ?? assert.fail('no Ceph'), fields);
const report = (code: string, severity: SimCephCheck['severity']): Step =>
  setCeph({ checks: [{ code, severity, message: code }] });

/** Stops the OSDs of these nodes, and starts all others. */
const stopOsds =
  (...nodes: string[]): Step =>
  (site) => {
    for (const osd of site.actualState.ceph?.osds ?? []) osd.isStopped = nodes.includes(osd.node);
  };
const setReplicas =
  (size: number, minSize: number): Step =>
  (site) => {
    for (const pool of site.actualState.ceph?.pools ?? []) Object.assign(pool, { size, minSize });
  };

const loseMonitors = { 'the monitors lose quorum': setCeph({ stoppedMonitors: ['sim-n02', 'sim-n03'] }) };
const aboutCeph = {
  site: { storage: 'ceph-vm' },
  evidence: ['clusterCephStatus'],
  move: reasons.wholeCluster,
  worse: { 'I/O is blocked': stopOsds('sim-n02', 'sim-n03'), ...loseMonitors },
  recovery: setCeph({ checks: [] }),
  removal: [deleteStorage('ceph-vm'), setCluster({ ceph: null })],
} as const;

/** The scenarios of Ceph. */
export const cephScenarios: ScenariosOf<typeof cephKinds> = {
  cephBlocked: {
    ...aboutCeph,
    site: { storage: 'ceph-vm', ha: 1 },
    harmless: stopOsds('sim-n03'),
    fault: stopOsds('sim-n02', 'sim-n03'),
    worse: { 'the managers stop': setCeph({ areManagersStopped: true }), ...loseMonitors },
    recovery: stopOsds(),
  },
  cephError: {
    ...aboutCeph,
    harmless: report('MON_DISK_LOW', 'HEALTH_WARN'),
    fault: report('OSD_SCRUB_ERRORS', 'HEALTH_ERR'),
  },
  cephDegraded: {
    ...aboutCeph,
    harmless: setCeph({ flags: ['noout'] }),
    fault: stopOsds('sim-n03'),
    remedy: { times: 2 },
    recovery: stopOsds(),
  },
  cephNoRedundancy: {
    ...aboutCeph,
    site: { storage: 'ceph-vm', ha: 2 },
    harmless: setReplicas(2, 1),
    fault: setReplicas(2, 2),
    evidence: ['cephPools'],
    move: renameAndMigrate(101),
    recovery: setReplicas(3, 2),
  },
  cephWarning: {
    ...aboutCeph,
    harmless: report('RECENT_CRASH', 'HEALTH_WARN'),
    fault: report('MON_DISK_LOW', 'HEALTH_WARN'),
    worse: { 'the warning becomes an error': report('MON_DISK_CRIT', 'HEALTH_ERR'), ...loseMonitors },
  },
  cephUnknown: {
    ...aboutCeph,
    harmless: setCeph({ stoppedMonitors: ['sim-n03'] }),
    fault: setCeph({ areManagersStopped: true }),
    recovery: setCeph({ areManagersStopped: false }),
  },
  cephNotice: { ...aboutCeph, harmless: fill('ceph-vm', 0.7), fault: report('RECENT_CRASH', 'HEALTH_WARN') },
};
