import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { replicationOf } from '../../../contract/model/replicationOf.ts';
import type { BackupServer } from '../../../contract/model/storage/backupServer.ts';
import type { DataLoss, LossTarget } from '../../../contract/model/storage/dataLoss.ts';
import type { LossCluster } from '../../../domain/backups/predictDataLoss.ts';
import { findFailedStorages, predictDataLoss } from '../../../domain/backups/predictDataLoss.ts';
import { isRejection } from '../../../domain/states/freshnessStates.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { FleetAddressIndex } from '../../collect/details/fleetAddressIndex.ts';
import type { BackupSources, FleetBackupReader } from '../../collect/details/fleetBackups.ts';
import type { RecoveryStore } from '../../store/repositories/recoveryRepository.ts';
import { ensureVisibleClustersFresh, visibleClusters } from '../access/limitedFleet.ts';
import { apiErrorMessages as messages } from '../apiErrorMessages.ts';
import { ReplyError, unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';
import { markRecovered } from './markRecovered.ts';

export interface BackupRoutesOptions {
  readonly collector: FleetCollector;
  readonly sources: BackupSources | undefined;
  readonly recoveries: RecoveryStore | undefined;
  readonly backups: FleetBackupReader;
  readonly addressIndex: FleetAddressIndex;
  readonly clock: Clock;
  readonly maxAgeMs: number;
  readonly waitMs: number;
}

/** Registers the routes for backup servers and for the prediction of data loss. */
export function registerBackupRoutes(registrar: RouteRegistrar, options: BackupRoutesOptions): void {
  const { collector, sources, backups, addressIndex, clock, waitMs } = options;
  const servers = sources?.servers;

  /** The storages of the clusters show which servers they use. */
  const loadServers = async (caller: ClusterLimit): Promise<readonly BackupServer[]> => {
    if (servers === undefined) return [];
    const readStorages = async (): Promise<void> => {
      await ensureVisibleClustersFresh(collector, caller, options);
      const reads = visibleClusters(collector, caller).map((key) => servers.readStorages(key));
      await waitWithTimeout(Promise.all(reads), clock, waitMs);
    };
    await Promise.all([readStorages(), servers.ensureCurrent(waitMs)]);
    return caller.clusters === null ? servers.all : servers.limitedTo(caller.clusters);
  };

  registrar.route(routes.backupServers, async (_input, request) => ({
    servers: servers?.all.length ? [...(await loadServers(identityOf(request)))] : [],
    serverTimeMs: clock.now(),
  }));

  const predict = async (
    target: LossTarget,
    keys: readonly string[],
    caller: ClusterLimit,
    known: readonly BackupServer[],
  ): Promise<DataLoss> => {
    const { cluster } = target;
    const loadReplication = () => Promise.all(keys.map((key) => collector.loadReplication(key, 30_000)));
    const [addresses] = await Promise.all([
      cluster === undefined ? null : addressIndex.list(cluster, waitMs),
      loadReplication(),
      backups.load(keys, {}),
    ]);
    // The configurations that were just read can name volumes that have to be located.
    await loadReplication();
    const clusters: LossCluster[] = [];
    for (const key of keys) {
      sources?.maps.recordAddresses(key, addresses?.guests ?? []);
      const report = await backups.report(key, {});
      const records = collector.records(key);
      if (report === null || records === null) continue;
      const { lastKnownAtMs, uninspectedCount } = report.cluster;
      const error = records.clusters[0]?.freshness.error;
      // A cluster that rejects the token is still running.
      const failedSinceMs = error == null || isRejection(error.code) ? null : error.sinceMs;
      clusters.push({
        ...report,
        key,
        lastKnownAtMs,
        uninspectedCount,
        failedSinceMs,
        replication: replicationOf(records.clusters[0]),
        failedStorages: findFailedStorages(records),
      });
    }
    const otherStorages = visibleClusters(collector, caller).flatMap((key) =>
      key === cluster ? [] : (servers?.storagesOf(key) ?? []),
    );
    return predictDataLoss(target, {
      clusters,
      servers: known,
      otherKeys: new Set(otherStorages.flatMap(({ key }) => key ?? [])),
      nowMs: clock.now(),
    });
  };

  registrar.route(routes.dataLoss, async ({ params: { cluster }, query: { storage, node } }, request) => {
    if (collector.records(cluster) === null) throw unknownCluster();
    const known = await loadServers(identityOf(request));
    if (storage !== undefined && servers?.storagesOf(cluster)?.some(({ name }) => name === storage) === false)
      throw ReplyError.application(
        404,
        messages.lostStorageNotFound({ cluster, storage }),
        messages.lostStorageHint(),
      );
    const listed = collector.records(cluster)?.nodes ?? [];
    if (listed.length === 0) await sources?.maps.read(cluster, 'request');
    const nodes = listed.length > 0 ? listed : (sources?.maps.evidenceOf(cluster)?.nodes ?? []);
    if (node !== undefined && nodes.length > 0 && !nodes.some(({ name }) => name === node))
      throw ReplyError.application(
        404,
        messages.nodeNotFound({ cluster, node }),
        messages.nodeNotFoundHint(),
      );
    const prediction = await predict({ cluster, storage, node }, [cluster], identityOf(request), known);
    return markRecovered(prediction, cluster, identityOf(request), options);
  });

  registrar.route(routes.backupServerLoss, async ({ params: { server } }, request) => {
    const caller = identityOf(request);
    const known = await loadServers(caller);
    const users = known.find(({ name }) => name === server)?.clusters;
    if (users === undefined)
      throw ReplyError.application(
        404,
        messages.backupServerNotFound({ server }),
        messages.backupServerHint(),
      );
    // A cluster whose storages are not known may use the server too.
    const keys = visibleClusters(collector, caller).filter(
      (key) => users.includes(key) || !servers?.storagesOf(key),
    );
    return predict({ server }, keys, caller, known);
  });
}
