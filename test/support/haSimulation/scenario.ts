import type { ServiceCapacity, ServiceLoad } from '../../../src/ha/haEnvironment.ts';
import type { HaEvent } from '../../../src/ha/haEvent.ts';
import {
  type ManagerRecord,
  type NodeStatus,
  newManagerRecord,
  type ServiceConfig,
  type ServiceRecord,
  type ServiceState,
} from '../../../src/ha/haRecords.ts';
import type { Section } from '../../../src/ha/rules/sections.ts';
import { serviceConfig } from './serviceConfig.ts';

/** Parses the JSON scenarios of the HA simulation. */

/** The initial hardware state of a node. */
export interface NodeHardware {
  power: boolean;
  network: boolean;
  maxcpu: number | null;
  maxmem: number | null;
  version: string | null;
  /** Faults of the cluster file system (see the `cfs` command). Powering the node on clears them. */
  cannotReadWrite: boolean;
  cannotUpdate: boolean;
}

/** A cluster, the commands to run on it, and optionally the expected events. */
export interface Scenario {
  readonly name: string;
  readonly hardware: ReadonlyMap<string, NodeHardware>;
  readonly manager: ManagerRecord;
  readonly services: Readonly<Record<string, ServiceConfig>>;
  readonly staticStats: Readonly<Record<string, ServiceCapacity>> | null;
  readonly dynamicStats: Readonly<Record<string, ServiceLoad>> | null;
  readonly crs: Readonly<Record<string, string | number>>;
  readonly shutdownPolicy: string | null;
  readonly rules: readonly Section[];
  readonly groups: readonly Section[];
  readonly batches: readonly (readonly string[])[];
  readonly expect: readonly HaEvent[] | null;
}

type Fields = Readonly<Record<string, unknown>>;

const defaultNodes = ['node1', 'node2', 'node3'];
const defaultHardware: NodeHardware = {
  power: false,
  network: false,
  maxcpu: 24,
  maxmem: 131_072 * 1024 ** 2,
  version: null,
  cannotReadWrite: false,
  cannotUpdate: false,
};

/**
 * Parses a scenario from JSON data. Missing fields get the format's defaults. Invalid fields are skipped, so that one
 * of them does not invalidate the whole scenario.
 */
export function readScenario(value: unknown): Scenario {
  const fields = fieldsOf(value);
  const datacenter = fieldsOf(fields.datacenter);
  return {
    name: textOf(fields.name) ?? 'scenario',
    hardware: readHardware(fields.hardware_status),
    manager: readManager(fields.manager_status),
    services: readServices(fields.service_config),
    staticStats: readStats(fields.static_service_stats),
    dynamicStats: readStats(fields.dynamic_service_stats),
    crs: plainValues(datacenter.crs),
    shutdownPolicy: textOf(fieldsOf(datacenter.ha).shutdown_policy),
    rules: readSections(fields.rules),
    groups: readSections(fields.groups),
    batches: listOf(fields.cmdlist).map((batch) =>
      typeof batch === 'string' ? [batch] : listOf(batch).map(String),
    ),
    expect: Array.isArray(fields.expect) ? (fields.expect as HaEvent[]) : null,
  };
}

function readHardware(value: unknown): Map<string, NodeHardware> {
  if (isMissing(value)) return new Map(defaultNodes.map((node) => [node, { ...defaultHardware }]));
  return new Map(
    Object.entries(fieldsOf(value)).map(([node, raw]) => {
      const fields = fieldsOf(raw);
      const faults = fieldsOf(fields.cfs);
      return [
        node,
        {
          power: fields.power === 'on',
          network: fields.network === 'on',
          maxcpu: numberOf(fields.maxcpu),
          maxmem: numberOf(fields.maxmem),
          version: textOf(fields['pve-manager-version']),
          cannotReadWrite: faults.rw === 'fail',
          cannotUpdate: faults.update === 'fail',
        },
      ];
    }),
  );
}

function readManager(value: unknown): ManagerRecord {
  const fields = fieldsOf(value);
  const record = newManagerRecord();
  const master = textOf(fields.master_node);
  if (master !== null) record.master_node = master;
  for (const [node, view] of Object.entries(fieldsOf(fields.node_status)))
    record.node_status[node] = String(view) as NodeStatus;
  for (const [node, request] of Object.entries(fieldsOf(fields.node_request)))
    record.node_request[node] = { maintenance: Number(fieldsOf(request).maintenance ?? 0) };
  for (const [sid, raw] of Object.entries(fieldsOf(fields.service_status))) {
    record.service_status[sid] = readRecord(fieldsOf(raw));
  }
  const disarm = fieldsOf(fields.disarm);
  const mode = textOf(disarm.mode);
  if (mode !== null) record.disarm = { mode, state: disarm.state === 'disarmed' ? 'disarmed' : 'disarming' };
  return record;
}

function readRecord(fields: Fields): ServiceRecord {
  const record: ServiceRecord = {
    state: (textOf(fields.state) ?? '') as ServiceState,
    uid: textOf(fields.uid) ?? '',
  };
  for (const name of ['node', 'target', 'timeout', 'maintenance_node'] as const) {
    const text = textOf(fields[name]);
    if (text !== null) record[name] = text;
  }
  if (fields.running === true || Number(fields.running) === 1) record.running = 1;
  if (Array.isArray(fields.failed_nodes)) record.failed_nodes = fields.failed_nodes.map(String);
  if (Array.isArray(fields.cmd)) record.cmd = [String(fields.cmd[0]), String(fields.cmd[1])];
  return record;
}

function readServices(value: unknown): Record<string, ServiceConfig> {
  if (isMissing(value))
    return Object.fromEntries(
      [1, 2, 3, 1, 2, 3].map((node, index) => {
        const sid = `vm:${101 + index}`;
        return [sid, serviceConfig(sid, { node: `node${node}` })];
      }),
    );
  return Object.fromEntries(
    Object.entries(fieldsOf(value)).map(([sid, raw]) => [sid, serviceConfig(sid, plainValues(raw))]),
  );
}

function readStats(value: unknown): Record<string, Record<string, number>> | null {
  if (isMissing(value)) return null;
  return Object.fromEntries(
    Object.entries(fieldsOf(value)).map(([sid, raw]) => [
      sid,
      Object.fromEntries(
        Object.entries(fieldsOf(raw)).flatMap(([name, rawValue]) => {
          const number = numberOf(rawValue);
          return number === null ? [] : [[name, number]];
        }),
      ),
    ]),
  );
}

function readSections(value: unknown): Section[] {
  return listOf(value).flatMap((raw) => {
    const { type: rawType, id: rawId, ...rest } = fieldsOf(raw);
    const type = textOf(rawType);
    const id = textOf(rawId);
    if (type === null || id === null) return [];
    const presentEntries = Object.entries(rest).filter(([, text]) => !isMissing(text));
    return [
      {
        type,
        id,
        properties: Object.fromEntries(presentEntries.map(([name, text]) => [name, String(text)])),
      },
    ];
  });
}

function isMissing(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function plainValues(value: unknown): Record<string, string | number> {
  return Object.fromEntries(
    Object.entries(fieldsOf(value)).flatMap(([name, plain]) => {
      if (typeof plain === 'boolean') return [[name, plain ? 1 : 0]];
      return typeof plain === 'string' || typeof plain === 'number' ? [[name, plain]] : [];
    }),
  );
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : typeof value === 'number' ? String(value) : null;
}

function numberOf(value: unknown): number | null {
  const number = typeof value === 'string' && value !== '' ? Number(value) : value;
  return typeof number === 'number' && Number.isFinite(number) ? number : null;
}
