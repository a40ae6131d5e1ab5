import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import type { FailedTasks } from '../../../contract/model/failedTasks.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { defaultJournalLines } from '../../../contract/model/nodeJournal.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import { worstCoverageFirst } from '../../../domain/queries/backupOrder.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ClusterApiClient } from '../../collect/clusterApiClient.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { FleetAddressIndex } from '../../collect/details/fleetAddressIndex.ts';
import type { FleetBackupReader } from '../../collect/details/fleetBackups.ts';
import { contradictsCoverage, readGuestBackups } from '../../collect/details/guestBackups.ts';
import { readGuestFacts } from '../../collect/details/guestFacts.ts';
import { readNodeDetail } from '../../collect/details/nodeDetail.ts';
import { readNodeJournal } from '../../collect/details/nodeJournal.ts';
import { readGuestSnapshot } from '../../collect/details/snapshotConfig.ts';
import { readStorageDetail } from '../../collect/details/storageDetail.ts';
import type { StorageForecastReader } from '../../collect/details/storageForecasts.ts';
import { readStorageUsage } from '../../collect/details/storageUsage.ts';
import { readNodeTasks, type TaskFilter } from '../../collect/tasks/nodeTasks.ts';
import type { UpdateStatusReader } from '../../collect/updates/updateStatusReader.ts';
import { ensureVisibleClustersFresh, visibleClusters } from '../access/limitedFleet.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { whileCallerWaits } from '../callerSignal.ts';
import { ReplyError, unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';
import type { AddTaskActors } from './taskActors.ts';

/** Registers the routes for guest, node, storage and task details, which are read on demand. */

export interface DetailRoutesOptions {
  readonly collector: FleetCollector;
  readonly addressIndex: FleetAddressIndex;
  readonly backups: FleetBackupReader;
  readonly updates: UpdateStatusReader;
  readonly forecasts: StorageForecastReader;
  readonly addTaskActors: AddTaskActors;
  readonly clock: Clock;
  /** The maximum age of the fleet data, and how long to wait for newer data. */
  readonly maxAgeMs: number;
  readonly waitMs: number;
}

export function registerDetailRoutes(registrar: RouteRegistrar, options: DetailRoutesOptions): void {
  const { collector, addressIndex, backups, updates, addTaskActors, clock, maxAgeMs, waitMs } = options;

  const loadCluster = async (
    key: string,
  ): Promise<{ readonly client: ClusterApiClient; readonly records: FleetRecords }> => {
    const client = collector.apiClient(key);
    if (client === null) throw unknownCluster();
    await collector.ensureFresh(maxAgeMs, waitMs, key);
    const records = collector.records(key);
    if (records === null) throw unknownCluster();
    return { client, records };
  };

  /** Also loads the replication jobs. They are read ahead of their schedule only for a guest that has one. */
  const loadWithReplication = async (key: string, vmid?: number): ReturnType<typeof loadCluster> => {
    const { client, records } = await loadCluster(key);
    const hasJob = records.clusters[0]?.replication?.jobs.some((job) => job.vmid === vmid);
    await collector.loadReplication(key, hasJob ? 2 * 60_000 : Number.POSITIVE_INFINITY);
    return { client, records: collector.records(key) ?? records };
  };

  /** Returns the key of the given cluster, or of all clusters that the caller can access. Refreshes stale data. */
  const loadClusterKeys = async (request: FastifyRequest, cluster: string | undefined): Promise<string[]> => {
    if (cluster !== undefined) return [(await loadCluster(cluster)).client.key];
    await ensureVisibleClustersFresh(collector, identityOf(request), options);
    return visibleClusters(collector, identityOf(request));
  };

  registrar.route(routes.guestFacts, async ({ params }) => {
    const { client, records } = await loadWithReplication(params.cluster, params.vmid);
    return readGuestFacts(client, records, params.vmid, clock);
  });

  registrar.route(routes.guestBackups, async ({ params }) => {
    const { client, records } = await loadCluster(params.cluster);
    const [backupList, cached] = await Promise.all([
      readGuestBackups(
        client,
        records,
        params.vmid,
        clock,
        (listings) => backups.judge(params.cluster, params.vmid, listings),
        backups.formerSeriesOf(params.cluster, params.vmid),
      ),
      backups.read([params.cluster], { vmid: params.vmid, includeContent: false }),
    ]);
    // If this list contradicts the cached ones, read them again so that the guest's record follows.
    const { guests } = contradictsCoverage(backupList, cached.guests[0])
      ? await backups.read([params.cluster], { vmid: params.vmid })
      : cached;
    // Leave `coverage.storages` empty, because `backups` already has that information.
    return { ...backupList, coverage: guests[0] === undefined ? null : { ...guests[0], storages: [] } };
  });

  registrar.route(routes.fleetBackups, async ({ query }, request) => {
    const { cluster, vmid, order, offset = 0, limit = Number.POSITIVE_INFINITY, utcOffsetMinutes } = query;
    const coverage = await backups.read(await loadClusterKeys(request, cluster), { vmid, utcOffsetMinutes });
    const guests = order === 'problems' ? worstCoverageFirst(coverage.guests) : coverage.guests;
    const page = guests.slice(offset, offset + limit);
    const clusters = coverage.clusters.map((row) =>
      collector.records(row.cluster)?.clusters[0]?.onlyMyGuests ? { ...row, onlyMyGuests: true } : row,
    );
    return { ...coverage, clusters, guests: page, total: guests.length };
  });

  registrar.route(operationRoutes.restoreTests, async ({ query }, request) => {
    const keys = await loadClusterKeys(request, query.cluster);
    const guestsOf = (key: string) => collector.records(key)?.guests ?? [];
    const { guests } = await backups.read(keys, {});
    const copies = keys.flatMap(guestsOf).filter(isTestCopy);
    return {
      tests: guests.flatMap(({ cluster, lastTest }) =>
        lastTest === undefined ? [] : { ...lastTest, cluster },
      ),
      leftovers: copies.map(({ cluster, vmid, name, node, status }) => ({
        cluster,
        vmid,
        name,
        node,
        status,
      })),
    };
  });

  registrar.route(routes.fleetUpdates, async ({ query: { cluster, maxAgeSeconds = 300 } }, request) =>
    updates.read(await loadClusterKeys(request, cluster), maxAgeSeconds * 1000),
  );

  registrar.route(routes.guestSnapshot, async ({ params }) => {
    const { client, records } = await loadCluster(params.cluster);
    return readGuestSnapshot(client, records, params, clock);
  });

  registrar.route(routes.nodeDetail, async ({ params, query }) => {
    const { client, records } = await loadCluster(params.cluster);
    const node = requireNode(records, params);
    const { parts = 'status,load', timeframe = 'hour', lines = 500 } = query;
    return readNodeDetail(client, node, { parts: parts.split(','), timeframe, lines }, clock);
  });

  registrar.route(routes.nodeJournal, async ({ params, query: { at, lines = defaultJournalLines } }) => {
    const { client, records } = await loadCluster(params.cluster);
    return readNodeJournal(client, requireNode(records, params), { atMs: at, count: lines }, clock);
  });

  registrar.route(routes.storageDetail, async ({ params, query }) => {
    const { client, records } = await loadCluster(params.cluster);
    const storage = requireStorage(records, params, query.node);
    const index = addressIndex.open(params.cluster);
    if (index === null) throw unknownCluster();
    const [detail, forecast] = await Promise.all([
      readStorageDetail(client, records, index, { storage, timeframe: query.timeframe ?? 'week' }, clock),
      options.forecasts.readOne(params.cluster, storage),
    ]);
    return { ...detail, forecast };
  });

  const readTasks = async (
    request: FastifyRequest,
    cluster: string | undefined,
    filter: TaskFilter,
  ): Promise<FailedTasks> => {
    const keys = await loadClusterKeys(request, cluster);
    const results = await Promise.all(
      keys.flatMap((key) => {
        const client = collector.apiClient(key);
        const records = collector.records(key);
        return client === null || records === null
          ? []
          : [
              readNodeTasks({ key, get: whileCallerWaits(request, client.get) }, records, filter, clock).then(
                async (result) => ({
                  ...result,
                  tasks: await addTaskActors(key, result.tasks),
                }),
              ),
            ];
      }),
    );
    return {
      serverTimeMs: clock.now(),
      tasks: results
        .flatMap(({ tasks }) => tasks)
        .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0)),
      unreadableNodes: results.flatMap(({ unreadableNodes }) => unreadableNodes),
      truncatedNodes: results.flatMap(({ truncatedNodes }) => truncatedNodes),
    };
  };

  registrar.route(routes.failedTasks, async ({ query: { cluster, node, since } }, request) =>
    readTasks(request, cluster, { failedSinceSeconds: since, node }),
  );

  registrar.route(routes.tasks, async ({ query: { cluster, node } }, request) =>
    readTasks(request, cluster, { node }),
  );

  registrar.route(routes.guestAddresses, async ({ params }) => {
    await loadCluster(params.cluster);
    return addressIndex.list(params.cluster);
  });

  registrar.route(routes.guestUsage, async ({ params: { cluster } }) => {
    const { client, records } = await loadCluster(cluster);
    // The cluster's record reports why it cannot be read, and the disk usage does not depend on this call.
    const resources = await pveApi.resources.read(client.get, { type: 'vm' }).catch(() => null);
    return {
      guests: records.guests.map(({ vmid }) => ({
        vmid,
        uptimeSeconds: resources?.uptimesByVmid.get(vmid) ?? null,
        diskRatio: collector.diskRatio(cluster, vmid),
      })),
    };
  });

  registrar.route(routes.storageUsage, async ({ params, query }) => {
    const { client, records } = await loadWithReplication(params.cluster);
    return readStorageUsage(client, records, requireStorage(records, params, query.node), clock);
  });

  registrar.route(routes.guestSearch, async ({ query }, request) => {
    const keys = await loadClusterKeys(request, query.cluster);
    return addressIndex.search(query.address, keys);
  });
}

function requireNode(
  { nodes }: FleetRecords,
  params: { readonly cluster: string; readonly node: string },
): ClusterNode {
  const found = nodes.find(({ name }) => name === params.node);
  if (found !== undefined) return found;
  throw ReplyError.application(
    404,
    apiErrorMessages.nodeNotFound(params),
    apiErrorMessages.nodeNotFoundHint(),
  );
}

function requireStorage(
  { storages }: FleetRecords,
  params: { readonly cluster: string; readonly storage: string },
  node: string | undefined,
): ClusterStorage {
  const found = storages.find(
    (storage) => storage.name === params.storage && (storage.node === null || storage.node === node),
  );
  if (found !== undefined) return found;
  throw ReplyError.application(
    404,
    node === undefined
      ? apiErrorMessages.storageNotFound(params)
      : apiErrorMessages.storageNotFoundOnNode({ ...params, node }),
    apiErrorMessages.storageNotFoundHint(),
  );
}
