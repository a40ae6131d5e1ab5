import { plainText } from '../../base/text.ts';
import { isJsonObject, type RawRow, readFlag, readNonEmptyText, readNumber, readText } from '../values.ts';

/** Parses `GET /cluster/ceph/status`: Ceph's `status`, with `health detail`, `mon dump` and `mgr dump` merged in. */

export interface PveCephCheck {
  readonly code: string;
  readonly severity: 'warning' | 'error' | 'unknown';
  readonly message: string;
  readonly isMuted: boolean;
  readonly flags: readonly string[];
  /** The IDs of the placement groups that its details name, such as `2.1f`. */
  readonly pgIds: readonly string[];
  readonly poolNames: readonly string[];
  readonly filesystemNames: readonly string[];
  readonly osdIds: readonly number[];
}

export interface PveCephStatus {
  readonly health: 'ok' | 'warning' | 'error' | 'unknown';
  /** Sorted by code. */
  readonly checks: readonly PveCephCheck[];
  readonly flags: readonly string[];
  /** `null` without a manager. The monitors then keep serving the last states that a manager sent. */
  readonly pgs: readonly { readonly state: string; readonly count: number }[] | null;
  readonly osdCount: number | null;
  readonly osdsUp: number | null;
  readonly osdsIn: number | null;
  readonly monitors: readonly { readonly name: string; readonly address: string | null }[] | null;
  readonly quorumNames: readonly string[] | null;
  readonly isStretchMode: boolean;
}

const severities: ReadonlyMap<unknown, 'warning' | 'error'> = new Map([
  ['HEALTH_WARN', 'warning'],
  ['HEALTH_ERR', 'error'],
]);

/** Returns the status, or `null` if the response has no health section. */
export function parseCephStatus(data: unknown): PveCephStatus | null {
  if (!isJsonObject(data) || !isJsonObject(data.health)) return null;
  const checks = Object.entries(rowOf(data.health.checks))
    .map(([code, check]) => parseCheck(code, rowOf(check)))
    .sort((a, b) => (a.code < b.code ? -1 : 1));
  const osdmap = rowOf(rowOf(data.osdmap).osdmap ?? data.osdmap);
  const monmap = rowOf(data.monmap);
  const hasManager =
    readFlag(rowOf(data.mgrmap).available) !== false && !checks.some(({ code }) => code === 'MGR_DOWN');
  return {
    health: data.health.status === 'HEALTH_OK' ? 'ok' : (severities.get(data.health.status) ?? 'unknown'),
    checks,
    flags: checks.find(({ code }) => code === 'OSDMAP_FLAGS')?.flags ?? [],
    pgs: hasManager ? parsePgStates(rowOf(data.pgmap)) : null,
    osdCount: readNumber(osdmap.num_osds),
    osdsUp: readNumber(osdmap.num_up_osds),
    osdsIn: readNumber(osdmap.num_in_osds),
    monitors: parseEveryRow(monmap.mons, (row) => {
      const name = readNonEmptyText(row.name);
      return name === null ? null : { name, address: readText(row.public_addr ?? row.addr) };
    }),
    quorumNames: Array.isArray(data.quorum_names) ? data.quorum_names.map(String) : null,
    isStretchMode: readFlag(monmap.stretch_mode) === true,
  };
}

function parseCheck(code: string, check: RawRow): PveCephCheck {
  const details = Array.isArray(check.detail)
    ? check.detail.map((line) => readText(rowOf(line).message) ?? '')
    : [];
  const extractNames = (pattern: RegExp): string[] => [
    ...new Set(details.flatMap((line) => pattern.exec(line)?.[1] ?? [])),
  ];
  const message = plainText(readText(rowOf(check.summary).message) ?? code, 300);
  const flagLists = [
    /^(\S+) flag\(s\) set/.exec(message)?.[1] ?? [],
    extractNames(/ has flags (\S+)$/),
  ].flat();
  return {
    code: plainText(code, 80),
    severity: severities.get(check.severity) ?? 'unknown',
    message,
    flags: [...new Set(flagLists.flatMap((list) => list.split(',')))],
    isMuted: readFlag(check.muted) === true,
    pgIds: extractNames(/^pg (\d+\.[0-9a-f]+)/),
    poolNames: extractNames(/^pool '([^']+)'/),
    filesystemNames: extractNames(/^fs (\S+) /),
    osdIds: extractNames(/^osd\.(\d+) /).map(Number),
  };
}

function parsePgStates(pgmap: RawRow): PveCephStatus['pgs'] {
  // Ceph omits the list if there are no pools.
  if (readNumber(pgmap.num_pgs) === 0) return [];
  const states = parseEveryRow(pgmap.pgs_by_state, (row) => {
    const state = readNonEmptyText(row.state_name);
    const count = readNumber(row.count);
    return state === null || count === null ? null : { state: plainText(state, 200), count };
  });
  return states?.length === 0 ? null : states;
}

function rowOf(value: unknown): RawRow {
  return isJsonObject(value) ? value : {};
}

/** Parses a list, or returns `null` if any row is invalid. A prediction from a partial list would be wrong. */
export function parseEveryRow<T>(data: unknown, parse: (row: RawRow) => T | null): T[] | null {
  if (!Array.isArray(data)) return null;
  const rows = data.flatMap((row) => (isJsonObject(row) ? (parse(row) ?? []) : []));
  return rows.length === data.length ? rows : null;
}
