import { runBackupJob } from '../world/backupJobs.ts';
import type { SimCluster, SimNode } from '../world/model.ts';
import { attemptSync } from '../world/replication.ts';
import { isOnNode } from '../world/storage.ts';
import { type Scenario, seconds } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** Scenarios in which backups, replication or a disk fail. */

/** The aggregator reads replication jobs every five minutes, so a fault lasts well beyond that. */
const faultSeconds = 720;

/** Scenario: the backup job fails for two guests, and a second run backs them up. */
export const backupFailure: Scenario = {
  id: 'backup-failure',
  title: scenarioMessages.backupFailureTitle(),
  description: scenarioMessages.backupFailureDescription(),
  isApplicable: (cluster) => cluster.backupJobs.length > 0 && nodeWithGuests(cluster) !== undefined,
  *run({ cluster, report, runCommand }) {
    const node = nodeWithGuests(cluster)?.name;
    if (node === undefined) return;
    const guests = [...(cluster.guestsByNode.get(node) ?? [])]
      .filter(({ template }) => !template)
      .slice(0, 2);
    const errors = new Map(
      guests.map(({ vmid }) => [vmid, 'backup write data failed: connection reset by peer']),
    );
    try {
      report(scenarioMessages.backupFailed({ node, count: errors.size }));
      runCommand((_, nowMs) =>
        runBackupJob(cluster, node, { startMs: nowMs - 60_000, endMs: nowMs }, { errors }),
      );
      yield seconds(240);
      report(scenarioMessages.backupRetried({ node }));
    } finally {
      runCommand((_, nowMs) => runBackupJob(cluster, node, { startMs: nowMs, endMs: nowMs }));
    }
  },
};

/** Scenario: replication jobs fail, so the replicas become outdated. */
export const replicationFailure: Scenario = {
  id: 'replication-failure',
  title: scenarioMessages.replicationFailureTitle(),
  description: scenarioMessages.replicationFailureDescription(),
  isApplicable: ({ replications }) => replications.length > 0,
  *run({ cluster, report, runCommand }) {
    const syncAll = (): void =>
      runCommand((_, nowMs) => {
        for (const job of cluster.replications) attemptSync(cluster, job, nowMs);
      });
    try {
      report(scenarioMessages.replicationFailing());
      for (const job of cluster.replications) job.fault = 'cannot receive incremental stream: out of space';
      syncAll();
      yield seconds(faultSeconds);
      report(scenarioMessages.replicationRecovered());
    } finally {
      for (const job of cluster.replications) delete job.fault;
      syncAll();
    }
  },
};

/** Scenario: one disk of a ZFS mirror fails and is replaced. */
export const diskFailure: Scenario = {
  id: 'disk-failure',
  title: scenarioMessages.diskFailureTitle(),
  description: scenarioMessages.diskFailureDescription(),
  isApplicable: (cluster) => zfsNode(cluster) !== undefined,
  *run({ cluster, report }) {
    const node = zfsNode(cluster);
    if (node === undefined) return;
    const before = node.diskFaults;
    try {
      report(scenarioMessages.diskFailed({ node: node.name }));
      node.diskFaults = { ...before, poolHealth: 'DEGRADED', smartHealth: 'FAILED!' };
      yield seconds(faultSeconds);
      report(scenarioMessages.diskReplaced({ node: node.name }));
    } finally {
      node.diskFaults = before;
    }
  },
};

function nodeWithGuests({ nodes, guestsByNode }: SimCluster): SimNode | undefined {
  return [...nodes.values()].find(
    ({ name, power }) => power === 'on' && (guestsByNode.get(name)?.size ?? 0) > 0,
  );
}

function zfsNode({ nodes, storages }: SimCluster): SimNode | undefined {
  return [...nodes.values()].findLast(({ name }) =>
    storages.some((storage) => storage.type === 'zfspool' && isOnNode(storage, name)),
  );
}
