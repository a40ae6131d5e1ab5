import { busyNodes, isQuiet, type Scenario, seconds, until } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: one node loses power and is fenced, its guests are recovered, and it returns. */
export const nodeFailure: Scenario = {
  id: 'node-failure',
  title: scenarioMessages.nodeFailureTitle(),
  description: scenarioMessages.nodeFailureDescription(),
  fits: (cluster) => cluster.nodes.size >= 3 && cluster.store.resources.size > 0,
  *play({ cluster, say, do: act }) {
    const master = cluster.store.managerStatus?.master_node;
    const node = busyNodes(cluster).find((name) => name !== master) ?? [...cluster.nodes.keys()][0] ?? '';
    try {
      say(scenarioMessages.powerLost({ node }));
      act((behaviour, nowMs) => behaviour.setNodePower(node, false, nowMs));
      yield until(() => cluster.store.managerStatus?.node_status[node] === 'fence', 120);
      say(scenarioMessages.fencing({ node }));
      yield until(() => cluster.store.managerStatus?.node_status[node] !== 'fence', 120);
      say(scenarioMessages.recovered({ node }));
      yield seconds(180);
      say(scenarioMessages.powerRestored({ node }));
    } finally {
      act((behaviour, nowMs) => behaviour.setNodePower(node, true, nowMs));
    }
    yield until(() => isQuiet(cluster), 300);
    say(scenarioMessages.nodeReturned({ node }));
  },
};
