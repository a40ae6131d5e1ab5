import type { SimOsd } from '../world/cephModel.ts';
import { type Scenario, seconds } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: OSDs stop on one node after another until I/O blocks, while every node stays online. Then Ceph recovers. */
export const cephOsdFailure: Scenario = {
  id: 'ceph-osd-failure',
  title: scenarioMessages.cephOsdFailureTitle(),
  description: scenarioMessages.cephOsdFailureDescription(),
  isApplicable: ({ ceph }) => ceph !== null && ceph.nodes.length >= 3,
  *run({ cluster: { ceph }, report, runCommand }) {
    const [pool] = ceph?.pools ?? [];
    if (ceph === null || pool === undefined) return;
    const spareCopies = pool.size - pool.minSize;
    const nodes = ceph.nodes.toReversed().slice(0, spareCopies + 1);
    const change = (names: readonly string[], state: Pick<SimOsd, 'isStopped' | 'isRecovering'>): void =>
      runCommand(() => {
        for (const osd of ceph.osds) if (names.includes(osd.node)) Object.assign(osd, state);
      });
    try {
      for (const [index, node] of nodes.entries()) {
        change([node], { isStopped: true, isRecovering: false });
        report((index < spareCopies ? scenarioMessages.osdsStopped : scenarioMessages.cephBlocked)({ node }));
        yield seconds(120);
      }
      change(nodes, { isStopped: false, isRecovering: true });
      report(scenarioMessages.cephRecovering());
      yield seconds(120);
    } finally {
      change(nodes, { isStopped: false, isRecovering: false });
    }
    report(scenarioMessages.cephHealthy());
  },
};

/** Scenario: monitors stop until they lose their majority, while Corosync keeps quorum. */
export const cephMonitorFailure: Scenario = {
  id: 'ceph-monitor-failure',
  title: scenarioMessages.cephMonitorFailureTitle(),
  description: scenarioMessages.cephMonitorFailureDescription(),
  isApplicable: ({ ceph }) => ceph !== null && ceph.monitors.length >= 3,
  *run({ cluster: { ceph }, report, runCommand }) {
    if (ceph === null) return;
    const stop = (names: readonly string[]): void =>
      runCommand(() => {
        ceph.stoppedMonitors = names;
      });
    const failing = ceph.monitors.slice(Math.floor(ceph.monitors.length / 2));
    try {
      stop(failing.slice(1));
      report(scenarioMessages.monitorsStopped({ nodes: failing.slice(1).join(', ') }));
      yield seconds(120);
      stop(failing);
      report(scenarioMessages.monitorQuorumLost());
      yield seconds(120);
    } finally {
      stop([]);
    }
    report(scenarioMessages.cephHealthy());
  },
};
