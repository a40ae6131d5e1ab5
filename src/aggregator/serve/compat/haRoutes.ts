import { routes } from '../../../contract/fleet/routes.ts';
import type {
  HaSectionError,
  HaStatusItem,
  HaSummary,
  HaWireGroup,
  HaWireResource,
  HaWireRule,
} from '../../../contract/wire/ha.ts';
import type { RawRow } from '../../../pve/values.ts';
import type { ClusterList, ListResult } from '../../collect/collector.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import {
  type ClusterResponse,
  failureOf,
  joinRows,
  malformedCount,
  malformedEntriesText,
  rowsOf,
} from '../queryClusters.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import {
  runtimeBySid,
  toHaStatusErrorItem,
  toHaStatusItem,
  toHaWireGroup,
  toHaWireResource,
  toHaWireRule,
} from './haRows.ts';
import { unreachableError } from './unreachableClusters.ts';

type HaResponse<List extends ClusterList> = Pick<ClusterResponse<List>, 'clusterName' | 'results'>;

/** Registers the proxbox-api-compatible HA routes. Each request reads each list of a cluster once. */
export function registerHaRoutes(registrar: RouteRegistrar): void {
  registrar.proxboxApiRoute(routes.haStatus, ['haStatus'], (responses) => joinRows(responses, statusItems));
  registrar.proxboxApiRoute(routes.haResources, ['haStatus', 'haResources'], (responses) =>
    joinRows(responses, resourceRows),
  );
  registrar.proxboxApiRoute(routes.haGroups, ['haGroups'], (responses) => joinRows(responses, groupRows));
  registrar.proxboxApiRoute(routes.haRules, ['haRules'], (responses) => joinRows(responses, ruleRows));
  registrar.proxboxApiRoute(
    routes.haSummary,
    ['haStatus', 'haResources', 'haGroups', 'haRules'],
    async (responses): Promise<HaSummary> => ({
      status: await joinRows(responses, statusItems),
      groups: await joinRows(responses, groupRows),
      resources: await joinRows(responses, resourceRows),
      rules: await joinRows(responses, ruleRows),
      errors: await joinRows(responses, sectionErrors),
    }),
  );
  registrar.proxboxApiRoute(
    routes.haResourceByVm,
    ['haStatus', 'haResources'],
    (responses, { vmid }) => findOrNull(responses, 'haResources', (response) => findResource(response, vmid)),
    (responses, { vmid }) => isMatchFinal(responses, (response) => findResource(response, vmid)),
  );
  registrar.proxboxApiRoute(
    routes.haGroup,
    ['haGroups'],
    (responses, { group }) => findOrNull(responses, 'haGroups', (response) => findGroup(response, group)),
    (responses, { group }) => isMatchFinal(responses, (response) => findGroup(response, group)),
  );
}

/** Returns the status rows, followed by an error row if the status failed or is incomplete. */
function statusItems({ clusterName, results }: HaResponse<'haStatus'>): HaStatusItem[] {
  const rows = rowsOf(results.haStatus).map((row) => toHaStatusItem(clusterName, row));
  const reason = incompleteReason(results.haStatus, sections.haStatus.idKey);
  return reason === null ? rows : [...rows, toHaStatusErrorItem(clusterName, reason)];
}

/** If only the status failed, the rows are returned with `null` in their runtime fields. */
function resourceRows({ clusterName, results }: HaResponse<'haStatus' | 'haResources'>): HaWireResource[] {
  const runtime = runtimeBySid(rowsOf(results.haStatus));
  return rowsOf(results.haResources).map((row) =>
    toHaWireResource(clusterName, row, findStatusRow(runtime, row)),
  );
}

function findStatusRow(runtime: ReadonlyMap<string, RawRow>, row: RawRow): RawRow | undefined {
  return typeof row.sid === 'string' ? runtime.get(row.sid) : undefined;
}

function groupRows({ clusterName, results }: HaResponse<'haGroups'>): HaWireGroup[] {
  return rowsOf(results.haGroups).map((row) => toHaWireGroup(clusterName, row));
}

function ruleRows({ clusterName, results }: HaResponse<'haRules'>): HaWireRule[] {
  return rowsOf(results.haRules).map((row) => toHaWireRule(clusterName, row));
}

/** The summary section of each list, and the field that identifies its rows. */
const sections = {
  haStatus: { section: 'status', idKey: 'type' },
  haGroups: { section: 'groups', idKey: 'group' },
  haResources: { section: 'resources', idKey: 'sid' },
  haRules: { section: 'rules', idKey: 'rule' },
} as const;

function sectionErrors({ clusterName, results }: HaResponse<keyof typeof sections>): HaSectionError[] {
  return Object.entries(sections).flatMap(([list, { section, idKey }]) => {
    const message = incompleteReason(results[list as keyof typeof sections], idKey);
    return message === null ? [] : [{ cluster_name: clusterName, section, message }];
  });
}

/** Finds the HA resource of a VMID. A VM takes precedence over a container with the same ID, as in proxbox-api. */
function findResource(
  response: HaResponse<'haStatus' | 'haResources'>,
  vmid: number,
): HaWireResource | undefined {
  const rows = rowsOf(response.results.haResources);
  const row =
    rows.find((candidate) => candidate.sid === `vm:${vmid}`) ??
    rows.find((candidate) => candidate.sid === `ct:${vmid}`);
  if (row === undefined) return undefined;
  const runtime = runtimeBySid(rowsOf(response.results.haStatus));
  return toHaWireResource(response.clusterName, row, findStatusRow(runtime, row));
}

function findGroup(response: HaResponse<'haGroups'>, group: string): HaWireGroup | undefined {
  const row = rowsOf(response.results.haGroups).find((candidate) => candidate.group === group);
  return row === undefined ? undefined : toHaWireGroup(response.clusterName, row);
}

/**
 * Returns the first match in configuration order, or `null` if every cluster responded without one. Throws a 502 if a
 * cluster could not be read, because an outage must not look like "not managed".
 */
function findOrNull<List extends ClusterList, Row>(
  responses: readonly ClusterResponse<List>[],
  list: NoInfer<List> & keyof typeof sections,
  find: (response: ClusterResponse<List>) => Row | undefined,
): Row | null {
  for (const response of responses) {
    const found = find(response);
    if (found !== undefined) return found;
  }
  const failures = responses.flatMap((response) => {
    const reason = incompleteReason(response.results[list], sections[list].idKey);
    return reason === null ? [] : [{ response, reason }];
  });
  if (failures.length === 0) return null;
  throw unreachableError(failures);
}

/** Returns why a list cannot prove that an item is absent: it failed, it has malformed entries, or a row has no ID. */
function incompleteReason(result: ListResult, idKey: string): string | null {
  const failure = failureOf(result);
  if (failure !== null) return failure.message;
  const malformed = malformedCount(result);
  if (malformed > 0) return malformedEntriesText(malformed);
  const isReadable = rowsOf(result).every((row) => typeof row[idKey] === 'string');
  return isReadable ? null : apiErrorMessages.rowsWithoutId({ field: idKey });
}

/** Whether a match is final, because all earlier clusters have responded. */
function isMatchFinal<List extends ClusterList>(
  responses: readonly (ClusterResponse<List> | undefined)[],
  find: (response: ClusterResponse<List>) => unknown,
): boolean {
  for (const response of responses) {
    if (response === undefined) return false;
    if (find(response) !== undefined) return true;
  }
  return false;
}
