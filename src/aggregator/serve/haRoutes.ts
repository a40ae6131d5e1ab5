import { routes } from '../../contract/routes.ts';
import type {
  HaSectionError,
  HaStatusItem,
  HaSummary,
  HaWireGroup,
  HaWireResource,
  HaWireRule,
} from '../../contract/wire/ha.ts';
import type { RawRow } from '../../pve/values.ts';
import type { ClusterList, ListResult } from '../collector.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { type ClusterAnswer, failureOf, malformedOf, notUnderstood, rowsOf } from './askClusters.ts';
import {
  runtimeBySid,
  toHaStatusErrorItem,
  toHaStatusItem,
  toHaWireGroup,
  toHaWireResource,
  toHaWireRule,
} from './haRows.ts';
import { outage } from './outage.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';
import { rowsOfEach } from './rowsOfEach.ts';

type Answer<List extends ClusterList> = Pick<ClusterAnswer<List>, 'clusterName' | 'results'>;

/** Registers the proxbox-api-compatible HA routes. Each request reads each list of a cluster once. */
export function registerHaRoutes(registrar: RouteRegistrar): void {
  registrar.reference(routes.haStatus, ['haStatus'], (answers) => rowsOfEach(answers, statusItems));
  registrar.reference(routes.haResources, ['haStatus', 'haResources'], (answers) =>
    rowsOfEach(answers, resources),
  );
  registrar.reference(routes.haGroups, ['haGroups'], (answers) => rowsOfEach(answers, groups));
  registrar.reference(routes.haRules, ['haRules'], (answers) => rowsOfEach(answers, rules));
  registrar.reference(
    routes.haSummary,
    ['haStatus', 'haResources', 'haGroups', 'haRules'],
    async (answers): Promise<HaSummary> => ({
      status: await rowsOfEach(answers, statusItems),
      groups: await rowsOfEach(answers, groups),
      resources: await rowsOfEach(answers, resources),
      rules: await rowsOfEach(answers, rules),
      errors: await rowsOfEach(answers, sectionErrors),
    }),
  );
  registrar.reference(
    routes.haResourceByVm,
    ['haStatus', 'haResources'],
    (answers, { vmid }) => findOrNull(answers, 'haResources', (answer) => resourceOf(answer, vmid)),
    (answers, { vmid }) => isDecided(answers, (answer) => resourceOf(answer, vmid)),
  );
  registrar.reference(
    routes.haGroup,
    ['haGroups'],
    (answers, { group }) => findOrNull(answers, 'haGroups', (answer) => groupOf(answer, group)),
    (answers, { group }) => isDecided(answers, (answer) => groupOf(answer, group)),
  );
}

/** Returns the status rows, followed by an error row if the status failed or is incomplete. */
function statusItems({ clusterName, results: readings }: Answer<'haStatus'>): HaStatusItem[] {
  const rows = rowsOf(readings.haStatus).map((row) => toHaStatusItem(clusterName, row));
  const why = whySilent(readings.haStatus, sections.haStatus.idKey);
  return why === null ? rows : [...rows, toHaStatusErrorItem(clusterName, why)];
}

/** If only the status failed, the rows are returned with `null` in their runtime fields. */
function resources({ clusterName, results: readings }: Answer<'haStatus' | 'haResources'>): HaWireResource[] {
  const runtime = runtimeBySid(rowsOf(readings.haStatus));
  return rowsOf(readings.haResources).map((row) =>
    toHaWireResource(clusterName, row, runtimeOf(runtime, row)),
  );
}

function runtimeOf(runtime: ReadonlyMap<string, RawRow>, row: RawRow): RawRow | undefined {
  return typeof row.sid === 'string' ? runtime.get(row.sid) : undefined;
}

function groups({ clusterName, results: readings }: Answer<'haGroups'>): HaWireGroup[] {
  return rowsOf(readings.haGroups).map((row) => toHaWireGroup(clusterName, row));
}

function rules({ clusterName, results: readings }: Answer<'haRules'>): HaWireRule[] {
  return rowsOf(readings.haRules).map((row) => toHaWireRule(clusterName, row));
}

/** The summary section of each list, and the field that identifies its rows. */
const sections = {
  haStatus: { section: 'status', idKey: 'type' },
  haGroups: { section: 'groups', idKey: 'group' },
  haResources: { section: 'resources', idKey: 'sid' },
  haRules: { section: 'rules', idKey: 'rule' },
} as const;

function sectionErrors({ clusterName, results: readings }: Answer<keyof typeof sections>): HaSectionError[] {
  return Object.entries(sections).flatMap(([list, { section, idKey }]) => {
    const message = whySilent(readings[list as keyof typeof sections], idKey);
    return message === null ? [] : [{ cluster_name: clusterName, section, message }];
  });
}

/** A VM takes precedence over a container with the same ID, as in proxbox-api. */
function resourceOf(answer: Answer<'haStatus' | 'haResources'>, vmid: number): HaWireResource | undefined {
  const rows = rowsOf(answer.results.haResources);
  const row =
    rows.find((candidate) => candidate.sid === `vm:${vmid}`) ??
    rows.find((candidate) => candidate.sid === `ct:${vmid}`);
  if (row === undefined) return undefined;
  const runtime = runtimeBySid(rowsOf(answer.results.haStatus));
  return toHaWireResource(answer.clusterName, row, runtimeOf(runtime, row));
}

function groupOf(answer: Answer<'haGroups'>, group: string): HaWireGroup | undefined {
  const row = rowsOf(answer.results.haGroups).find((candidate) => candidate.group === group);
  return row === undefined ? undefined : toHaWireGroup(answer.clusterName, row);
}

/**
 * Returns the first match in configuration order, or `null` if every cluster responded without one. Throws a 502 if a
 * cluster could not be read, because an outage must not look like "not managed".
 */
function findOrNull<List extends ClusterList, Row>(
  answers: readonly ClusterAnswer<List>[],
  list: NoInfer<List> & keyof typeof sections,
  find: (answer: ClusterAnswer<List>) => Row | undefined,
): Row | null {
  for (const answer of answers) {
    const found = find(answer);
    if (found !== undefined) return found;
  }
  const silent = answers.flatMap((answer) => {
    const why = whySilent(answer.results[list], sections[list].idKey);
    return why === null ? [] : [{ from: answer, why }];
  });
  if (silent.length === 0) return null;
  throw outage(silent);
}

/** Returns why a list cannot prove that an item is absent: it failed, it has malformed entries, or a row has no ID. */
function whySilent(result: ListResult, idKey: string): string | null {
  const failure = failureOf(result);
  if (failure !== null) return failure.message;
  const malformed = malformedOf(result);
  if (malformed > 0) return notUnderstood(malformed);
  const isReadable = rowsOf(result).every((row) => typeof row[idKey] === 'string');
  return isReadable ? null : apiErrorMessages.rowsWithoutId({ field: idKey });
}

/** Whether a match is final, because all earlier clusters have responded. */
function isDecided<List extends ClusterList>(
  answers: readonly (ClusterAnswer<List> | undefined)[],
  find: (answer: ClusterAnswer<List>) => unknown,
): boolean {
  for (const answer of answers) {
    if (answer === undefined) return false;
    if (find(answer) !== undefined) return true;
  }
  return false;
}
