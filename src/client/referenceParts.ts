import type { Section } from '../contract/model/cluster.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { ClusterResource, ClusterStatus } from '../contract/wire/cluster.ts';
import type { HaStatusItem, HaWireGroup, HaWireResource, HaWireRule } from '../contract/wire/ha.ts';
import { fleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { ReferenceResponses, RouteResult, SummaryLists } from './referenceResponses.ts';

/** Splits proxbox-api responses by cluster and section. */

/** The proxbox-api data of one cluster, by section. */
export interface ReferenceParts {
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
export function namesIn({ summary, status, resources }: ReferenceResponses): Set<string> {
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
export function partsOf(name: string, responses: ReferenceResponses): ReferenceParts {
  if (isAmbiguous(name, responses)) {
    const why = clientMessages.ambiguousCluster({ name });
    return { ...failedParts(fleetError('unexpectedShape', why)), isAmbiguous: true };
  }
  const haStatus = haStatusOf(name, responses.summary);
  return {
    status: statusOf(name, responses.status),
    resources: resourcesOf(name, responses.resources),
    haStatus,
    haResources: haListOf('resources', name, responses.summary, haStatus),
    haGroups: haListOf('groups', name, responses.summary, haStatus),
    haRules: haListOf('rules', name, responses.summary, haStatus),
    isAmbiguous: false,
  };
}

/** Returns sections that have all failed with the same error. */
export function failedParts(error: FleetError): ReferenceParts {
  const part = { state: 'failed', error } as const;
  return {
    status: part,
    resources: part,
    haStatus: part,
    haResources: part,
    haGroups: part,
    haRules: part,
    isAmbiguous: false,
  };
}

function isAmbiguous(name: string, { summary, status, resources }: ReferenceResponses): boolean {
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

function statusOf(name: string, status: ReferenceResponses['status']): RouteResult<ClusterStatus> {
  if (status.state !== 'read') return status;
  const row = status.value.find((candidate) => candidate.name === name);
  if (row === undefined) return failed('internal', clientMessages.statusMissing());
  if (row.error !== null) return failed('internal', row.error);
  // proxbox-api reports this mode if the credential cannot read the status.
  if (row.mode === 'restricted') return failed('forbidden', clientMessages.statusForbidden());
  const nameless = row.node_list.filter((member) => member.name === null).length;
  return { state: 'read', value: row, dropped: status.dropped + nameless };
}

function resourcesOf(
  name: string,
  resources: ReferenceResponses['resources'],
): RouteResult<readonly ClusterResource[]> {
  if (resources.state !== 'read') return resources;
  const own = resources.value.flatMap((entry) => (Object.hasOwn(entry, name) ? (entry[name] ?? []) : []))[0];
  if (own === undefined) return failed('internal', clientMessages.guestsMissing());
  for (const row of own.rows) {
    if (row.type !== null) continue;
    if (typeof row.error === 'string') return failed('internal', row.error);
    if (row.status?.startsWith('error: ')) return failed('internal', row.status.slice('error: '.length));
  }
  const unnamed = own.rows.filter(
    ({ type, vmid }) => type === null || ((type === 'qemu' || type === 'lxc') && vmid === null),
  ).length;
  return { state: 'read', value: own.rows, dropped: resources.dropped + own.dropped + unnamed };
}

function haStatusOf(
  name: string,
  summary: ReferenceResponses['summary'],
): RouteResult<readonly HaStatusItem[]> {
  if (summary.state !== 'read') return summary;
  const problem = sectionError('status', name, summary.value);
  if (problem !== null) return failed('internal', problem);
  const rows = rowsOf(summary.value.status?.rows ?? [], name);
  const bad = rows.find((row) => row.type === null && row.status?.startsWith('error: ') === true);
  if (bad?.status) return failed('internal', bad.status.slice('error: '.length));
  // Proxmox always returns a quorum row, so an empty list means that the request failed.
  if (rows.length === 0) return failed('internal', clientMessages.haStatusMissing());
  const unclear = rows.filter((row) => row.type === null).length;
  return { state: 'read', value: rows, dropped: (summary.value.status?.dropped ?? 0) + unclear };
}

type HaListName = 'resources' | 'groups' | 'rules';
type HaRow<List extends HaListName> = NonNullable<SummaryLists[List]>['rows'][number];

/** A server without error entries returns an empty list on failure. A failed HA status reveals that case. */
function haListOf<List extends HaListName>(
  list: List,
  name: string,
  summary: ReferenceResponses['summary'],
  haStatus: RouteResult<unknown>,
): RouteResult<readonly HaRow<List>[]> {
  if (summary.state !== 'read') return summary;
  const problem = sectionError(list, name, summary.value);
  if (problem !== null) return failed('internal', problem);
  const reported = summary.value[list];
  if (reported === null) return { state: 'notOffered' };
  const rows = rowsOf<HaRow<List>>(reported.rows, name);
  if (rows.length === 0 && haStatus.state === 'failed' && summary.value.errors === null) return haStatus;
  const unnamed = reported.rows.filter((row) => row.cluster_name === null).length;
  return { state: 'read', value: rows, dropped: reported.dropped + unnamed + rows.filter(lacksName).length };
}

function lacksName(row: object): boolean {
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
export function toSection(part: RouteResult<unknown>, known: Section | undefined, nowMs: number): Section {
  if (part.state === 'read')
    return { state: 'read', readAtMs: nowMs, error: null, droppedRows: part.dropped };
  if (part.state === 'notOffered')
    return { state: 'notOffered', readAtMs: nowMs, error: null, droppedRows: 0 };
  const before = known?.state === 'failed' ? known.error : null;
  const sinceMs = before?.code === part.error.code ? (before.sinceMs ?? nowMs) : nowMs;
  return {
    state: 'failed',
    readAtMs: known?.readAtMs ?? null,
    error: { ...part.error, sinceMs },
    droppedRows: known?.droppedRows ?? 0,
  };
}

/** Returns a section's rows, or none if it was not loaded. */
export function rowsIn<T>(part: RouteResult<readonly T[]>): readonly T[] {
  return part.state === 'read' ? part.value : [];
}
