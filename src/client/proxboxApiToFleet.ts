import { fleetSchemaVersion } from '../contract/http/version.ts';
import { emptyRecords, type FleetRecords, type FleetSnapshot } from '../contract/model/fleet.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { MemberListName } from '../contract/model/fleetLists.ts';
import { privilegesFromHiddenGuests } from '../contract/model/missingPrivilege.ts';
import type { FleetStore } from '../domain/store/fleetStore.ts';
import { toCluster } from './proxboxApiCluster.ts';
import type { FailingEndpoint } from './proxboxApiEndpoints.ts';
import { toGuests, toResources } from './proxboxApiGuests.ts';
import { lastKnownNodes, toNodes } from './proxboxApiNodes.ts';
import { toGroups, toRules } from './proxboxApiPlacement.ts';
import type { ProxboxApiResponses } from './proxboxApiResponses.ts';
import {
  collectClusterNames,
  extractClusterSections,
  failedSections,
  rowsOrEmpty,
} from './proxboxApiSections.ts';

/**
 * Converts proxbox-api responses to fleet records. Votes and the quorum device are `null`, because proxbox-api does
 * not report them. Quorum comes only from the HA quorum row, because the cluster status of proxbox-api treats a
 * missing flag as quorate. Sections that failed keep their previous data.
 *
 * @param failingEndpoints the endpoints that the responses exclude, because the server cannot log in to them.
 */
export function proxboxApiToFleet(
  responses: ProxboxApiResponses,
  failingEndpoints: readonly FailingEndpoint[],
  store: FleetStore,
  nowMs: number,
): FleetSnapshot {
  const records = emptyRecords();
  const names = clusterNames(responses, store);
  const failing = failingClusters(failingEndpoints, names, store);
  for (const name of new Set([...names, ...failing.keys()])) {
    const error = failing.get(name);
    const sections = error === undefined ? extractClusterSections(name, responses) : failedSections(error);
    const previous = store.list('clusters').get(`cluster:${name}`);
    const resources =
      sections.haStatus.state === 'failed'
        ? storedRecords(store, name, 'resources')
        : toResources(name, sections, store, nowMs);
    records.resources.push(...resources);
    records.nodes.push(
      ...(sections.status.state === 'read'
        ? toNodes(name, sections, store, nowMs)
        : lastKnownNodes(storedRecords(store, name, 'nodes'), sections, nowMs)),
    );
    const guests =
      sections.resources.state === 'read'
        ? toGuests(name, rowsOrEmpty(sections.resources), resources, isHaComplete(sections))
        : storedRecords(store, name, 'guests');
    records.guests.push(...guests);
    const isListComplete = sections.resources.state === 'read' && sections.resources.dropped === 0;
    records.clusters.push({
      ...toCluster(name, sections, previous, nowMs),
      missingReadPrivileges: isListComplete
        ? privilegesFromHiddenGuests(resources, guests)
        : (previous?.missingReadPrivileges ?? null),
    });
    records.groups.push(
      ...(sections.haGroups.state === 'failed'
        ? storedRecords(store, name, 'groups')
        : toGroups(name, rowsOrEmpty(sections.haGroups))),
    );
    records.rules.push(
      ...(sections.haRules.state === 'failed'
        ? storedRecords(store, name, 'rules')
        : toRules(name, rowsOrEmpty(sections.haRules))),
    );
  }
  const position = store.position;
  return {
    schemaVersion: fleetSchemaVersion,
    epoch: 'polling',
    seq: (position?.seq ?? 0) + 1,
    serverTimeMs: nowMs,
    aggregatorVersion: 'unknown',
    ...records,
  };
}

/** A cluster that appears in no response is removed only if all requests succeeded. */
function clusterNames(responses: ProxboxApiResponses, store: FleetStore): Set<string> {
  const names = collectClusterNames(responses);
  const isComplete = Object.values(responses).every(({ state }) => state !== 'failed');
  if (!isComplete) for (const { key } of store.list('clusters').values()) names.add(key);
  return names;
}

/**
 * Maps the clusters of failing endpoints to their errors. An endpoint whose cluster was never reported is matched
 * with a known cluster that appears in no response.
 */
function failingClusters(
  endpoints: readonly FailingEndpoint[],
  reported: ReadonlySet<string>,
  store: FleetStore,
): ReadonlyMap<string, FleetError> {
  const failing = new Map<string, FleetError>();
  const identified = new Set(endpoints.map(({ cluster }) => cluster));
  const unreportedClusters = [...store.list('clusters').values()].flatMap(({ key }) =>
    reported.has(key) || identified.has(key) ? [] : [key],
  );
  for (const { id, name, cluster, error } of endpoints) {
    const clusterName = cluster ?? unreportedClusters.shift() ?? name;
    failing.set(
      reported.has(clusterName) || failing.has(clusterName) ? `${clusterName} (endpoint ${id})` : clusterName,
      error,
    );
  }
  return failing;
}

/** Returns whether the HA lists are complete, so that a guest missing from them is certainly unmanaged. */
function isHaComplete({ haStatus, haResources }: ReturnType<typeof extractClusterSections>): boolean {
  return [haStatus, haResources].every((section) => section.state === 'read' && section.dropped === 0);
}

/** Returns a cluster's stored records from one list. */
function storedRecords<List extends MemberListName>(
  store: FleetStore,
  name: string,
  list: List,
): FleetRecords[List][number][] {
  return [...store.idsOf(name, list)].flatMap((id) => store.list(list).get(id) ?? []);
}
