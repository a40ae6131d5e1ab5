import type { Clock } from '../../base/clock.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import { routes } from '../../contract/routes.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import type { FleetCollector } from '../collector.ts';
import { readFailedTasks } from '../details/failedTasks.ts';
import type { FleetAddressIndex } from '../details/fleetAddressIndex.ts';
import { readGuestBackups } from '../details/guestBackups.ts';
import { readGuestFacts } from '../details/guestFacts.ts';
import { readGuestSnapshot } from '../details/guestSnapshot.ts';
import { readStorageDetail } from '../details/storageDetail.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { ReplyError, unknownCluster } from './replyError.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

export interface FactsRoutesOptions {
  readonly collector: FleetCollector;
  readonly addressIndex: FleetAddressIndex;
  readonly clock: Clock;
  /** The maximum age of the fleet data, and how long to wait for newer data. */
  readonly maxAgeMs: number;
  readonly waitMs: number;
}

/** Registers the routes for guest, storage and task details, which are read on demand. */
export function registerFactsRoutes(registrar: RouteRegistrar, options: FactsRoutesOptions): void {
  const { collector, addressIndex, clock, maxAgeMs, waitMs } = options;

  const fresh = async (
    key: string,
  ): Promise<{ readonly paths: ClusterPaths; readonly records: FleetRecords }> => {
    const paths = collector.paths(key);
    if (paths === null) throw unknownCluster();
    await collector.ensureFresh(maxAgeMs, waitMs, key);
    const records = collector.records(key);
    if (records === null) throw unknownCluster();
    return { paths, records };
  };

  registrar.route(routes.guestFacts, async ({ params }) => {
    const { paths, records } = await fresh(params.cluster);
    return readGuestFacts(paths, records, params.vmid, clock);
  });

  registrar.route(routes.guestBackups, async ({ params }) => {
    const { paths, records } = await fresh(params.cluster);
    return readGuestBackups(paths, records, params.vmid, clock);
  });

  registrar.route(routes.guestSnapshot, async ({ params }) => {
    const { paths, records } = await fresh(params.cluster);
    return readGuestSnapshot(paths, records, params, clock);
  });

  registrar.route(routes.storageDetail, async ({ params, query }) => {
    const { paths, records } = await fresh(params.cluster);
    const storage = records.storages.find(
      ({ name, node }) => name === params.storage && (node === null || node === query.node),
    );
    const index = addressIndex.open(params.cluster);
    if (storage === undefined || index === null)
      throw ReplyError.application(
        404,
        query.node === undefined
          ? apiErrorMessages.storageNotFound(params)
          : apiErrorMessages.storageNotFoundOnNode({ ...params, node: query.node }),
        apiErrorMessages.storageNotFoundHint(),
      );
    return readStorageDetail(paths, records, index, { storage, timeframe: query.timeframe ?? 'week' }, clock);
  });

  registrar.route(routes.failedTasks, async ({ query }) => {
    const { cluster, node, since } = query;
    if (cluster !== undefined) await fresh(cluster);
    else await collector.ensureFresh(maxAgeMs, waitMs);
    const keys = cluster === undefined ? collector.readers.map(({ key }) => key) : [cluster];
    const answers = await Promise.all(
      keys.flatMap((key) => {
        const paths = collector.paths(key);
        const records = collector.records(key);
        return paths === null || records === null
          ? []
          : [readFailedTasks(paths, records, { sinceS: since, node }, clock)];
      }),
    );
    return {
      serverTimeMs: clock.now(),
      tasks: answers.flatMap(({ tasks }) => tasks).sort((a, b) => (b.startS ?? 0) - (a.startS ?? 0)),
      unread: answers.flatMap(({ unread }) => unread),
      cut: answers.flatMap(({ cut }) => cut),
    };
  });

  registrar.route(routes.guestSearch, async ({ query }) => {
    if (query.cluster !== undefined) await fresh(query.cluster);
    else await collector.ensureFresh(maxAgeMs, waitMs);
    const keys = query.cluster === undefined ? collector.readers.map(({ key }) => key) : [query.cluster];
    return addressIndex.search(query.address, keys);
  });
}
