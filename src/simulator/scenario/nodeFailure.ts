import { busyNodes, isSettled, type Scenario, seconds, until } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: one node loses power and is fenced, its guests are recovered, and it returns. */
export const nodeFailure: Scenario = {
  id: 'node-failure',
  title: scenarioMessages.nodeFailureTitle(),
  description: scenarioMessages.nodeFailureDescription(),
  isApplicable: (cluster) => cluster.nodes.size >= 3 && cluster.store.resources.size > 0,
  *run({ cluster, report, runCommand }) {
    const master = cluster.store.managerStatus?.master_node;
    const node = busyNodes(cluster).find((name) => name !== master) ?? [...cluster.nodes.keys()][0] ?? '';
    try {
      report(scenarioMessages.powerLost({ node }));
      runCommand((behavior, nowMs) => behavior.setNodePower(node, false, nowMs));
      yield until(() => cluster.store.managerStatus?.node_status[node] === 'fence', 120);
      report(scenarioMessages.fencing({ node }));
      yield until(() => cluster.store.managerStatus?.node_status[node] !== 'fence', 120);
      report(scenarioMessages.recovered({ node }));
      yield seconds(180);
      report(scenarioMessages.powerRestored({ node }));
    } finally {
      runCommand((behavior, nowMs) => behavior.setNodePower(node, true, nowMs));
    }
    yield until(() => isSettled(cluster), 300);
    report(scenarioMessages.nodeReturned({ node }));
  },
};
