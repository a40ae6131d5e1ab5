import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import type { FleetBackups } from '../../../contract/model/storage/backupCoverage.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { explainUnknownFilter, needsProtectionData } from '../../../domain/queries/filters.ts';
import { queryNodes, queryStorages, summarizeCluster } from '../../../domain/queries/fleetQueries.ts';
import { toProtection } from '../../../domain/queries/guestFacets.ts';
import {
  explainImpossibleFilter,
  explainUnknownNames,
  queryGuests,
} from '../../../domain/queries/guestQueries.ts';
import { queryMessages } from '../../../domain/queries/queryMessages.ts';
import { isAddressTerm, parseQuery } from '../../../domain/queries/searchTerms.ts';
import type { AdvisoryMonitor } from '../../alarms/advisories/advisoryMonitor.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { FleetAddressIndex } from '../../collect/details/fleetAddressIndex.ts';
import { normalizeAddress } from '../../collect/details/guestAddressIndex.ts';
import { authorize } from '../../identity/authorize.ts';
import type { ClusterNameRepository } from '../../store/repositories/clusterNameRepository.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';
import { loadClusterEntries } from './loadClusterEntries.ts';

export interface QueryRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly clock: Clock;
  readonly addressIndex: FleetAddressIndex;
  readonly advisories: Pick<AdvisoryMonitor, 'ensureCurrent'>;
  readonly readBackups: (clusterKeys: string[]) => Promise<FleetBackups>;
  readonly clusterNames: Pick<ClusterNameRepository, 'listUnwatched'> | null;
}

const defaultLimit = 1_000;
/** How long a search waits for the addresses of guests. Those that are still missing count as undecided. */
const addressTimeoutMs = 5_000;
/** The summary must not wait for a store that hangs. */
const storeTimeoutMs = 1_000;

/** Registers the routes that return the effective state of guests and clusters. */
export function registerQueryRoutes(
  registrar: RouteRegistrar,
  { alarms, clock, addressIndex, advisories, readBackups, clusterNames }: QueryRoutesOptions,
): void {
  const loadClusters = (request: FastifyRequest, key: string | undefined) =>
    loadClusterEntries(alarms, request, key);

  const readAddresses = async (entries: readonly ClusterEntry[]): Promise<Map<string, readonly string[]>> => {
    const lists = entries.map(async ({ record: { key } }) => {
      const { guests } = await addressIndex.list(key, addressTimeoutMs);
      return guests.map(({ vmid, addresses }) => [`${key}/${vmid}`, addresses] as const);
    });
    return new Map((await Promise.all(lists)).flat());
  };

  const readUnwatched = async (request: FastifyRequest): Promise<string[]> => {
    const names: string[] = [];
    const watched = alarms.entries().map(({ record }) => record.key);
    const read = async () => names.push(...((await clusterNames?.listUnwatched(watched, clock.now())) ?? []));
    // A failed store has its own alarm.
    await waitWithTimeout(read(), clock, storeTimeoutMs).catch(() => undefined);
    return names.filter((cluster) => authorize(identityOf(request), 'view', { cluster }));
  };

  registrar.route(queryRoutes.guestStates, async ({ query }, request) => {
    const { cluster, q = '', offset = 0, limit = defaultLimit, order } = query;
    const terms = parseQuery(q).map((term) =>
      isAddressTerm(term) ? { ...term, value: normalizeAddress(term.value) } : term,
    );
    const entries = await loadClusters(request, cluster);
    const error =
      explainUnknownFilter(terms) ??
      explainImpossibleFilter(terms) ??
      explainUnknownNames(alarms.model, entries, terms)[0] ??
      null;
    if (error !== null) throw ReplyError.application(422, queryMessages.invalid(), error);
    const listsAddresses = query.addresses === 'true';
    const addresses = await readAddresses(listsAddresses || terms.some(isAddressTerm) ? entries : []);
    const addressesOf = ({ record }: ClusterEntry, vmid: number) => addresses.get(`${record.key}/${vmid}`);
    const backups = needsProtectionData(terms)
      ? await readBackups(entries.map(({ record }) => record.key))
      : null;
    const byGuest = new Map(
      backups?.guests.map((guest) => [`${guest.cluster}/${guest.vmid}`, toProtection(guest)]),
    );
    const protectionOf = ({ record }: ClusterEntry, vmid: number) => byGuest.get(`${record.key}/${vmid}`);
    return queryGuests(
      alarms.model,
      entries,
      {
        terms,
        offset,
        limit,
        order,
        protectionOf,
        addressesOf,
        listsAddresses,
        listsUsage: query.usage === 'true',
      },
      clock.now(),
    );
  });

  registrar.route(queryRoutes.nodeStates, async ({ query }, request) =>
    queryNodes(alarms.model, await loadClusters(request, query.cluster), clock.now()),
  );

  registrar.route(queryRoutes.storageStates, async ({ query }, request) =>
    queryStorages(alarms.model, await loadClusters(request, query.cluster), clock.now()),
  );

  registrar.route(queryRoutes.summary, async ({ query }, request) => {
    const entries = await loadClusters(request, query.cluster);
    await Promise.all(entries.map(({ record }) => advisories.ensureCurrent(record.key)));
    const unwatchedClusters = query.cluster === undefined ? await readUnwatched(request) : [];
    const { model } = alarms;
    return {
      ...(unwatchedClusters.length > 0 && { unwatchedClusters }),
      clusters: entries.map((entry) =>
        summarizeCluster(model, model.clusterEntry(entry.id) ?? entry, clock.now()),
      ),
    };
  });
}
