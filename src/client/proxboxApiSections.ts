import type { Section } from '../contract/model/cluster.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { ClusterResource, ClusterStatus } from '../contract/wire/cluster.ts';
import type { HaStatusItem, HaWireGroup, HaWireResource, HaWireRule } from '../contract/wire/ha.ts';
import { fleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { ProxboxApiResponses, RouteResult, SummaryLists } from './proxboxApiResponses.ts';

/** Splits proxbox-api responses by cluster and section. */

/** The proxbox-api data of one cluster, by section. */
export interface ProxboxApiSections {
  readonly status: RouteResult<ClusterStatus>;
  readonly resources: RouteResult<readonly ClusterResource[]>;
  readonly haStatus: RouteResult<readonly HaStatusItem[]>;
  readonly haResources: RouteResult<readonly HaWireResource[]>;
  readonly haGroups: RouteResult<readonly HaWireGroup[]>;
  readonly haRules: RouteResult<readonly HaWireRule[]>;
  /** Whether several clusters have this name. Even the previous data may then belong to another one. */
  readonly isAmbiguous: boolean;
}

/** Returns the names of all clusters that appear in any response. */
export function collectClusterNames({ summary, status, resources }: ProxboxApiResponses): Set<string> {
  const names = new Set<string>();
  const add = (name: string | null): void => {
    if (name !== null) names.add(name);
  };
  if (status.state === 'read') for (const row of status.value) add(row.name);
  if (resources.state === 'read')
    for (const entry of resources.value) for (const name of Object.keys(entry)) add(name);
  if (summary.state === 'read')
    for (const list of Object.values(summary.value))
      for (const row of list?.rows ?? []) add(row.cluster_name);
  return names;
}

/**
 * Extracts the rows of one cluster. proxbox-api identifies clusters only by name, so all sections fail if the name is
 * not unique.
 */
export function extractClusterSections(name: string, responses: ProxboxApiResponses): ProxboxApiSections {
  if (isAmbiguous(name, responses)) {
    const message = clientMessages.ambiguousCluster({ name });
    return { ...failedSections(fleetError('unexpectedShape', message)), isAmbiguous: true };
  }
  const haStatus = extractHaStatus(name, responses.summary);
  return {
    status: extractStatus(name, responses.status),
    resources: extractResources(name, responses.resources),
    haStatus,
    haResources: extractHaList('resources', name, responses.summary, haStatus),
    haGroups: extractHaList('groups', name, responses.summary, haStatus),
    haRules: extractHaList('rules', name, responses.summary, haStatus),
    isAmbiguous: false,
  };
}

/** Returns sections that have all failed with the same error. */
export function failedSections(error: FleetError): ProxboxApiSections {
  const result = { state: 'failed', error } as const;
  return {
    status: result,
    resources: result,
    haStatus: result,
    haResources: result,
    haGroups: result,
    haRules: result,
    isAmbiguous: false,
  };
}

function isAmbiguous(name: string, { summary, status, resources }: ProxboxApiResponses): boolean {
  const counts = [
    status.state === 'read' ? status.value.filter((row) => row.name === name).length : 0,
    resources.state === 'read' ? resources.value.filter((entry) => Object.hasOwn(entry, name)).length : 0,
    summary.state === 'read'
      ? (summary.value.status?.rows ?? []).filter((row) => row.cluster_name === name && row.type === 'quorum')
          .length
      : 0,
  ];
  return counts.some((count) => count > 1);
}

function extractStatus(name: string, status: ProxboxApiResponses['status']): RouteResult<ClusterStatus> {
  if (status.state !== 'read') return status;
  const row = status.value.find((candidate) => candidate.name === name);
  if (row === undefined) return failed('internal', clientMessages.statusMissing());
  if (row.error !== null) return failed('internal', row.error);
  // proxbox-api reports this mode if the credential cannot read the status.
  if (row.mode === 'restricted') return failed('forbidden', clientMessages.statusForbidden());
  const unnamedCount = row.node_list.filter((member) => member.name === null).length;
  return { state: 'read', value: row, dropped: status.dropped + unnamedCount };
}

function extractResources(
  name: string,
  resources: ProxboxApiResponses['resources'],
): RouteResult<readonly ClusterResource[]> {
  if (resources.state !== 'read') return resources;
  const clusterRows = resources.value.flatMap((entry) =>
    Object.hasOwn(entry, name) ? (entry[name] ?? []) : [],
  )[0];
  if (clusterRows === undefined) return failed('internal', clientMessages.guestsMissing());
  for (const row of clusterRows.rows) {
    if (row.type !== null) continue;
    if (typeof row.error === 'string') return failed('internal', row.error);
    if (row.status?.startsWith('error: ')) return failed('internal', row.status.slice('error: '.length));
  }
  const unnamed = clusterRows.rows.filter(
    ({ type, vmid }) => type === null || ((type === 'qemu' || type === 'lxc') && vmid === null),
  ).length;
  return {
    state: 'read',
    value: clusterRows.rows,
    dropped: resources.dropped + clusterRows.dropped + unnamed,
  };
}

function extractHaStatus(
  name: string,
  summary: ProxboxApiResponses['summary'],
): RouteResult<readonly HaStatusItem[]> {
  if (summary.state !== 'read') return summary;
  const problem = sectionError('status', name, summary.value);
  if (problem !== null) return failed('internal', problem);
  const rows = rowsOf(summary.value.status?.rows ?? [], name);
  const errorRow = rows.find((row) => row.type === null && row.status?.startsWith('error: ') === true);
  if (errorRow?.status) return failed('internal', errorRow.status.slice('error: '.length));
  // Proxmox always returns a quorum row, so an empty list means that the request failed.
  if (rows.length === 0) return failed('internal', clientMessages.haStatusMissing());
  const untypedCount = rows.filter((row) => row.type === null).length;
  return { state: 'read', value: rows, dropped: (summary.value.status?.dropped ?? 0) + untypedCount };
}

type HaListName = 'resources' | 'groups' | 'rules';
type HaRow<List extends HaListName> = NonNullable<SummaryLists[List]>['rows'][number];

/**
 * Extracts one HA list of a cluster. A server that does not report errors returns an empty list on failure, so an empty
 * list counts as failed if the HA status has failed too.
 */
function extractHaList<List extends HaListName>(
  list: List,
  name: string,
  summary: ProxboxApiResponses['summary'],
  haStatus: RouteResult<unknown>,
): RouteResult<readonly HaRow<List>[]> {
  if (summary.state !== 'read') return summary;
  const problem = sectionError(list, name, summary.value);
  if (problem !== null) return failed('internal', problem);
  const reported = summary.value[list];
  if (reported === null) return { state: 'unsupported' };
  const rows = rowsOf<HaRow<List>>(reported.rows, name);
  if (rows.length === 0 && haStatus.state === 'failed' && summary.value.errors === null) return haStatus;
  const unnamed = reported.rows.filter((row) => row.cluster_name === null).length;
  return { state: 'read', value: rows, dropped: reported.dropped + unnamed + rows.filter(isUnnamed).length };
}

function isUnnamed(row: object): boolean {
  return (
    ('sid' in row && row.sid === null) ||
    ('group' in row && !('sid' in row) && row.group === null) ||
    ('rule' in row && row.rule === null)
  );
}

function sectionError(section: string, name: string, { errors }: SummaryLists): string | null {
  const entry = errors?.rows.find((row) => row.cluster_name === name && row.section === section);
  return entry === undefined ? null : entry.message;
}

function rowsOf<Row extends { readonly cluster_name: string | null }>(
  rows: readonly Row[],
  name: string,
): Row[] {
  return rows.filter((row) => row.cluster_name === name);
}

function failed(code: 'internal' | 'unexpectedShape' | 'forbidden', message: string): RouteResult<never> {
  return { state: 'failed', error: fleetError(code, message) };
}

/**
 * Converts a result to a cluster section. A failing section keeps its last read time and the time when it started
 * failing.
 */
export function toSection(
  result: RouteResult<unknown>,
  previous: Section | undefined,
  nowMs: number,
): Section {
  if (result.state === 'read')
    return { state: 'read', readAtMs: nowMs, error: null, droppedRows: result.dropped };
  if (result.state === 'unsupported')
    return { state: 'unsupported', readAtMs: nowMs, error: null, droppedRows: 0 };
  const previousError = previous?.state === 'failed' ? previous.error : null;
  const sinceMs = previousError?.code === result.error.code ? (previousError.sinceMs ?? nowMs) : nowMs;
  return {
    state: 'failed',
    readAtMs: previous?.readAtMs ?? null,
    error: { ...result.error, sinceMs },
    droppedRows: previous?.droppedRows ?? 0,
  };
}

/** Returns a section's rows, or none if it was not loaded. */
export function rowsOrEmpty<T>(result: RouteResult<readonly T[]>): readonly T[] {
  return result.state === 'read' ? result.value : [];
}
