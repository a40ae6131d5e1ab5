import {
  isSettled,
  type Scenario,
  type ScenarioContext,
  seconds,
  until,
  type WaitCondition,
} from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: each node that can be drained is drained, rebooted and returned to service in turn. */
export const rollingReboot: Scenario = {
  id: 'rolling-reboot',
  title: scenarioMessages.rollingRebootTitle(),
  description: scenarioMessages.rollingRebootDescription(),
  isApplicable: (cluster) => cluster.nodes.size >= 3 && cluster.store.managerStatus !== null,
  *run(context) {
    for (const node of [...context.cluster.nodes.keys()]) yield* rebootNode(context, node);
    context.report(scenarioMessages.rollingRebootCompleted());
  },
};

function* rebootNode(
  { cluster, report, runCommand }: ScenarioContext,
  node: string,
): Generator<WaitCondition, void, void> {
  const countRemainingServices = (): number =>
    Object.values(cluster.store.managerStatus?.service_status ?? {}).filter(
      (record) => record.node === node && !['stopped', 'error'].includes(record.state),
    ).length;
  yield until(() => isSettled(cluster), 300);
  try {
    report(scenarioMessages.draining({ node }));
    runCommand((behavior, nowMs) => behavior.setNodeMaintenance(node, true, nowMs));
    yield until(() => cluster.store.managerStatus?.node_status[node] === 'maintenance', 60);
    yield until(() => countRemainingServices() === 0, 180);
    const remaining = countRemainingServices();
    if (remaining > 0) {
      // The node's LRM would wait for these guests forever, which would block the reboot.
      report(scenarioMessages.nodeSkipped({ node, count: remaining }));
      return;
    }
    report(scenarioMessages.rebooting({ node }));
    const isUp = (): boolean => cluster.nodes.get(node)?.power === 'on';
    runCommand((behavior, nowMs) => behavior.shutDownNode(node, 'reboot', nowMs));
    yield until(() => !isUp(), 180);
    yield until(isUp, 180);
    yield seconds(15);
  } finally {
    report(scenarioMessages.leavingMaintenance({ node }));
    runCommand((behavior, nowMs) => behavior.setNodeMaintenance(node, false, nowMs));
  }
}
