import type { Clock } from '../../../../../base/clock.ts';
import type { OutageInputs } from '../../../../../ha/prediction/checkOutage.ts';
import type { VoteSnapshot } from '../../../../../ha/prediction/quorumAfter.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { isStandalone } from '../../../../../pve/clusterStatus.ts';
import { CephPoller, type ObservedRecords } from '../../../../collect/ceph/cephPoller.ts';
import { computeQuorum } from '../../../../collect/model/quorum.ts';
import { isShuttingDown, readTime, readUptime } from '../../../facts/cluster/nodeActivity.ts';
import type { ClusterApi, IntentCluster, WorkInProgress } from '../../../facts/clusterAccess.ts';
import { mergeMigrations, readHaMigrations, readMigrationsFrom } from './readMigrations.ts';

/** Reads the inputs of `checkOutage` from the live cluster and the store. */

/** The access to a cluster that the check needs. */
export type ReadableCluster = Pick<IntentCluster, 'api' | 'knownQuorumDevice'>;

/** Reads everything anew, with the fastest-changing data last. Never rejects: what cannot be read is unknown. */
export async function readOutageInputs(cluster: ReadableCluster, clock: Clock): Promise<OutageInputs> {
  const { api } = cluster;
  const ceph = await readCeph(api, clock);
  // The store comes before Proxmox, so that work which ends in between is seen in one of them.
  const work = await api.readWorkInProgress?.().catch(() => 'unreadable' as const);
  const [votes, haMigrations] = await Promise.all([readVotes(cluster), readHaMigrations(api)]);
  const activities = await Promise.all(
    votes.nodes.flatMap(({ name, online }) => (online === false ? [] : readActivity(api, name))),
  );
  const inputs: OutageInputs = {
    ...votes,
    ceph,
    shuttingDownNodes: activities.flatMap(({ name, isStopping }) => (isStopping === true ? name : [])),
    unconfirmedNodes: activities.flatMap(({ name, isConfirmed }) => (isConfirmed ? [] : name)),
    migrations:
      votes.nodes.length === 0 ||
      haMigrations === null ||
      work === 'unreadable' ||
      activities.some(({ migrations }) => migrations === null)
        ? null
        : mergeMigrations([...activities.flatMap(({ migrations }) => migrations ?? []), ...haMigrations]),
  };
  return work === 'unreadable' ? inputs : withWorkInProgress(inputs, work);
}

/** Adds what the aggregators have started. */
export function withWorkInProgress(
  inputs: OutageInputs,
  work: WorkInProgress | null | undefined,
): OutageInputs {
  if (work == null) return inputs;
  const isOnline = (node: string): boolean =>
    inputs.nodes.some(({ name, online }) => name === node && online !== false);
  return {
    ...inputs,
    shuttingDownNodes: [
      ...new Set([...inputs.shuttingDownNodes, ...work.shuttingDownNodes.filter(isOnline)]),
    ],
    migrations: inputs.migrations && mergeMigrations([...inputs.migrations, ...work.migrations]),
  };
}

/** Corosync lists a node that has crashed as online for several seconds, so each node must respond itself. */
async function readActivity(api: ClusterApi, name: string) {
  // Without Sys.Audit on the node, its task list silently omits other users' tasks. Its status is refused.
  const [uptime, time, isStopping, migrations] = await Promise.all([
    orNull(readUptime(api, name)),
    orNull(readTime(api, name)),
    orNull(isShuttingDown(api, name)),
    orNull(readMigrationsFrom(api, name)),
  ]);
  // The time becomes unreadable several seconds before the task list shows a shutdown.
  const isConfirmed = uptime !== null && isStopping !== null && (isStopping || time !== null);
  return { name, isStopping, isConfirmed, migrations: isConfirmed ? migrations : null };
}

async function readMembers(api: ClusterApi) {
  const { rows, dropped } = (await orNull(pveApi.clusterStatus.read(api))) ?? { rows: [], dropped: 0 };
  const cluster = rows.find(({ type }) => type === 'cluster');
  const nodes: ObservedRecords['nodes'] = rows.flatMap(({ type, name, ip, online, local }) =>
    type === 'node' && name !== null ? { name, ip, online, local } : [],
  );
  const mode = cluster !== undefined ? 'cluster' : isStandalone(rows, dropped) ? 'standalone' : null;
  return { mode, quorate: cluster?.quorate ?? null, nodes: dropped > 0 ? [] : nodes } as const;
}

async function readVotes(cluster: ReadableCluster): Promise<VoteSnapshot> {
  const { api } = cluster;
  const [{ mode, quorate, nodes }, config, device] = await Promise.all([
    readMembers(api),
    orNull(pveApi.configNodes.read(api)),
    orNull(pveApi.qdevice.read(api)),
  ]);
  const { rows, dropped } = config ?? { rows: [], dropped: 0 };
  const algorithm = cluster.knownQuorumDevice?.()?.algorithm ?? null;
  const hasDeviceVanished = device?.present === false && algorithm !== null;
  const members = rows.map(({ name, votes }) => ({
    votes,
    online: nodes.find((node) => node.name === name)?.online ?? null,
  }));
  const quorum = computeQuorum({
    mode,
    statusQuorate: quorate,
    haQuorate: null,
    respondingNode: null,
    views: [],
    // A device whose daemon has stopped gives no votes, but still raises the number that is needed.
    device: hasDeviceVanished ? { present: true, state: 'stopped', algorithm, host: null } : device,
    members: dropped > 0 ? null : members,
  });
  return {
    cluster: { mode: mode ?? 'unknown', quorum },
    nodes: nodes.map(({ name, online }) => {
      const votes = rows.find((row) => row.name === name)?.votes;
      return { name, online, votes: typeof votes === 'number' ? votes : null };
    }),
  };
}

async function readCeph(api: ClusterApi, clock: Clock): Promise<OutageInputs['ceph']> {
  const [{ nodes }, resources] = await Promise.all([
    readMembers(api),
    orNull(pveApi.resources.read(api, { type: 'storage' })),
  ]);
  if (resources === null || resources.dropped > 0 || nodes.length === 0) return 'unknown';
  const storages = resources.exactStorages.map(({ storage, plugintype, content }) => ({
    name: storage,
    type: plugintype,
    content: content?.split(',') ?? [],
  }));
  const poller = new CephPoller({
    get: (path, timeoutMs) => api.getWithoutFailover?.(path, timeoutMs) ?? api.get(path, timeoutMs),
    clock,
    changed: () => undefined,
    shouldPollWithoutStorage: true,
  });
  poller.observe(
    { clusters: [{ sections: { status: { state: 'read', error: null } } }], nodes, storages },
    '',
  );
  await poller.poll();
  poller.dispose();
  return poller.record;
}
