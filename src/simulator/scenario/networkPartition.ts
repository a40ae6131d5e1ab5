import { isSettled, type Scenario, seconds, until } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenario: a network partition leaves a minority without quorum while the majority continues. */
export const networkPartition: Scenario = {
  id: 'split',
  title: scenarioMessages.partitionTitle(),
  description: scenarioMessages.partitionDescription(),
  isApplicable: (cluster) => cluster.nodes.size >= 3 && !cluster.standalone,
  *run({ cluster, report, runCommand }) {
    const master = cluster.store.managerStatus?.master_node ?? '';
    const names = [...cluster.nodes.keys()];
    const minority = [master, ...names.filter((name) => name !== master)]
      .filter((name) => names.includes(name))
      .slice(0, Math.ceil(names.length / 2) - 1);
    try {
      report(scenarioMessages.isolated({ nodes: minority.join(' and ') }));
      for (const node of minority)
        runCommand((behavior, nowMs) => behavior.setNodeIsolated(node, true, nowMs));
      yield until(() => minority.some((node) => cluster.nodes.get(node)?.power === 'booting'), 120);
      report(scenarioMessages.selfFencing());
      yield until(() => !minority.includes(cluster.store.managerStatus?.master_node ?? ''), 180);
      const newMaster = cluster.store.managerStatus?.master_node;
      report(
        newMaster === undefined
          ? scenarioMessages.newUnnamedMaster()
          : scenarioMessages.newMaster({ node: newMaster }),
      );
      yield seconds(180);
      report(scenarioMessages.reconnected());
    } finally {
      for (const node of minority)
        runCommand((behavior, nowMs) => behavior.setNodeIsolated(node, false, nowMs));
    }
    yield until(() => isSettled(cluster), 300);
    report(scenarioMessages.settled());
  },
};
