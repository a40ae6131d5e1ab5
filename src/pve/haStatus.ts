import { fieldIndexes, type RowValues, valuesOf } from './rowValues.ts';
import { type RawRow, readFlag, readNumber, readSetting, readText } from './values.ts';

/** Parses the rows and status texts of `/cluster/ha/status/current`. */

/** Row of `/cluster/ha/status/current`, any type. */
export interface PveHaStatusRow {
  readonly type: string;
  readonly id: string | null;
  readonly node: string | null;
  readonly status: string | null;
  readonly quorate: boolean | null;
  readonly timestamp: number | null;
  readonly sid: string | null;
  readonly state: string | null;
  readonly crm_state: string | null;
  readonly request_state: string | null | undefined;
  readonly max_restart: number | null | undefined;
  readonly max_relocate: number | null | undefined;
  readonly failback: boolean | null | undefined;
  readonly group: string | null;
  readonly comment: string | null;
  readonly 'armed-state': string | null;
  readonly resource_mode: string | null;
}

const allFields: Record<keyof PveHaStatusRow, true> = {
  type: true,
  id: true,
  node: true,
  status: true,
  quorate: true,
  timestamp: true,
  sid: true,
  state: true,
  crm_state: true,
  request_state: true,
  max_restart: true,
  max_relocate: true,
  failback: true,
  group: true,
  comment: true,
  'armed-state': true,
  resource_mode: true,
};

/** The fields to read, in their order in {@link RowValues}. */
export const haStatusFields: readonly string[] = Object.keys(allFields);

const column = fieldIndexes(allFields);

/** Parses a status row. Returns `null` if it has no type, or is a service or LRM row without an ID. */
export function parseHaStatusValues(row: RowValues): PveHaStatusRow | null {
  const type = readText(row[column.type]);
  const sid = readText(row[column.sid]);
  const node = readText(row[column.node]);
  if (type === null || (type === 'service' && sid === null) || (type === 'lrm' && node === null)) return null;
  return {
    type,
    id: readText(row[column.id]),
    node,
    status: readText(row[column.status]),
    quorate: readFlag(row[column.quorate]),
    timestamp: readNumber(row[column.timestamp]),
    sid,
    state: readText(row[column.state]),
    crm_state: readText(row[column.crm_state]),
    request_state: readSetting(readText, row[column.request_state]),
    max_restart: readSetting(readNumber, row[column.max_restart]),
    max_relocate: readSetting(readNumber, row[column.max_relocate]),
    failback: readSetting(readFlag, row[column.failback]),
    group: readText(row[column.group]),
    comment: readText(row[column.comment]),
    'armed-state': readText(row[column['armed-state']]),
    resource_mode: readText(row[column.resource_mode]),
  };
}

/** Returns the previous row if the new one is equal to it. */
export function reuseHaStatusRow(row: PveHaStatusRow, previous: PveHaStatusRow | undefined): PveHaStatusRow {
  const isSame =
    previous !== undefined &&
    previous.type === row.type &&
    previous.id === row.id &&
    previous.node === row.node &&
    previous.status === row.status &&
    previous.quorate === row.quorate &&
    previous.timestamp === row.timestamp &&
    previous.sid === row.sid &&
    previous.state === row.state &&
    previous.crm_state === row.crm_state &&
    previous.request_state === row.request_state &&
    previous.max_restart === row.max_restart &&
    previous.max_relocate === row.max_relocate &&
    previous.failback === row.failback &&
    previous.group === row.group &&
    previous.comment === row.comment &&
    previous['armed-state'] === row['armed-state'] &&
    previous.resource_mode === row.resource_mode;
  return isSame ? previous : row;
}

export function pveHaStatusRow(row: RawRow): PveHaStatusRow | null {
  return parseHaStatusValues(valuesOf(row, haStatusFields));
}

/** The parsed status text of a master or LRM row: `NODE (STATE, EXTRAS…)SUFFIX`. */
export interface HaStatusText {
  readonly node: string;
  /** The first item in the parentheses, such as `active` or `old timestamp - dead?`. */
  readonly state: string;
  /** The watchdog state, such as `active` from `watchdog active`. */
  readonly watchdog: string | null;
  /** The text after the parentheses, without the leading dash. */
  readonly suffix: string;
}

/**
 * Parses the status text of a row of `/cluster/ha/status/current`. The watchdog part exists since HA manager 5.1.3.
 * Returns `null` for any other format.
 */
export function parseHaStatusText(text: string): HaStatusText | null {
  const match = /^(\S+) \(([^()]*)\)(.*)$/.exec(text);
  if (match === null) return null;
  const [, node = '', parenthesized = '', rest = ''] = match;
  const parts = parenthesized.split(', ');
  const watchdog = parts.find((part) => part.startsWith('watchdog '));
  return {
    node,
    state: parts[0] ?? '',
    watchdog: watchdog?.slice('watchdog '.length) ?? null,
    suffix: rest.replace(/^\s*-\s*/, ''),
  };
}

export type MasterState = 'active' | 'idle' | 'unresponsive' | 'clockDrift' | 'unknown';

/** A Map, because a key such as `constructor` would match an object's prototype. */
const masterStates: ReadonlyMap<string, MasterState> = new Map(
  Object.entries({
    active: 'active',
    idle: 'idle',
    'old timestamp - dead?': 'unresponsive',
    'detected time drift!': 'clockDrift',
  } satisfies Record<string, MasterState>),
);

/** Returns the state of the CRM master from its status text. */
export function masterState(text: HaStatusText | null): MasterState {
  return masterStates.get(text?.state ?? '') ?? 'unknown';
}

/** Returns the scheduler mode from the suffix of the master row. No suffix means `basic`. */
export function schedulerOf(text: HaStatusText | null): 'basic' | 'static' | 'dynamic' | 'unknown' {
  if (text === null) return 'unknown';
  const method = /(?<!\w)(\w+) load CRS/.exec(text.suffix)?.[1];
  if (method === undefined) return 'basic';
  return method === 'static' || method === 'dynamic' ? method : 'unknown';
}

export type LrmState =
  | 'active'
  | 'idle'
  | 'waitingForLock'
  | 'lostLock'
  | 'maintenance'
  | 'restarting'
  | 'shuttingDown'
  | 'disarmed'
  | 'unresponsive'
  | 'clockDrift'
  | 'unreadable'
  | 'unknown';

/** A Map, because a key such as `constructor` would match an object's prototype. */
const lrmStates: ReadonlyMap<string, LrmState> = new Map(
  Object.entries({
    active: 'active',
    idle: 'idle',
    wait_for_agent_lock: 'waitingForLock',
    lost_agent_lock: 'lostLock',
    maintenance: 'maintenance',
    'maintenance mode': 'maintenance',
    'restart mode': 'restarting',
    'reboot mode': 'restarting',
    'shutdown mode': 'shuttingDown',
    'disarm mode': 'disarmed',
    'old timestamp - dead?': 'unresponsive',
    'detected time drift!': 'clockDrift',
    'unable to read lrm status': 'unreadable',
  } satisfies Record<string, LrmState>),
);

/** Returns the state of a node's LRM from its status text. */
export function lrmState(text: HaStatusText | null): LrmState {
  return lrmStates.get(text?.state ?? '') ?? 'unknown';
}
