import { roundWithHysteresis } from '../base/hysteresis.ts';
import { fieldIndexes, type RowCollector, RowList, type RowValues, valuesOf } from './rowValues.ts';
import {
  isRow,
  type PveRows,
  type RawRow,
  readFlag,
  readKeyNumber,
  readKeyText,
  readNumber,
  readText,
} from './values.ts';

/** Parses the guest, node and storage rows of `/cluster/resources`. */

/** Guest entry of `/cluster/resources`. */
export interface PveGuestRow {
  readonly type: 'qemu' | 'lxc';
  readonly vmid: number;
  readonly node: string | null;
  readonly name: string | null;
  readonly status: string | null;
  /** Present exactly if the guest is managed by HA. `null` if the value is invalid. */
  readonly hastate: string | null | undefined;
  readonly template: boolean | null;
  readonly lock: string | null;
  readonly tags: string | null;
  readonly pool: string | null;
  readonly cpu: number | null;
  readonly maxcpu: number | null;
  readonly mem: number | null;
  readonly maxmem: number | null;
  readonly maxdisk: number | null;
}

function guestOf(row: RowValues): PveGuestRow | null {
  const type = row[at.type];
  const vmid = readKeyNumber(row[at.vmid]);
  if ((type !== 'qemu' && type !== 'lxc') || vmid === null) return null;
  return {
    type,
    vmid,
    node: readText(row[at.node]),
    name: readText(row[at.name]),
    status: readText(row[at.status]),
    hastate: row[at.hastate] === undefined ? undefined : readText(row[at.hastate]),
    template: readFlag(row[at.template]),
    lock: readText(row[at.lock]),
    tags: readText(row[at.tags]),
    pool: readText(row[at.pool]),
    cpu: readNumber(row[at.cpu]),
    maxcpu: readNumber(row[at.maxcpu]),
    mem: readNumber(row[at.mem]),
    maxmem: readNumber(row[at.maxmem]),
    maxdisk: readNumber(row[at.maxdisk]),
  };
}

/** Load fluctuates constantly, and every change beyond this many steps is sent to all clients. */
const hysteresisSteps = 2;

/**
 * Rounds a guest's load and returns the previous row if nothing else changed and the load is within two steps.
 * Without this, every running guest would change on every poll.
 */
export function reuseGuestRow(row: PveGuestRow, known: PveGuestRow | undefined): PveGuestRow {
  const cpu = roundWithHysteresis(row.cpu, known?.cpu, 0.01, hysteresisSteps);
  const mem = roundWithHysteresis(row.mem, known?.mem, (row.maxmem ?? 0) / 100, hysteresisSteps);
  const isSame =
    known?.cpu === cpu &&
    known.mem === mem &&
    known.type === row.type &&
    known.vmid === row.vmid &&
    known.node === row.node &&
    known.name === row.name &&
    known.status === row.status &&
    known.hastate === row.hastate &&
    known.template === row.template &&
    known.lock === row.lock &&
    known.tags === row.tags &&
    known.pool === row.pool &&
    known.maxcpu === row.maxcpu &&
    known.maxmem === row.maxmem &&
    known.maxdisk === row.maxdisk;
  return isSame ? known : { ...row, cpu, mem };
}

/** Node entry of `/cluster/resources`, and row of `/nodes`. */
export interface PveNodeRow {
  readonly node: string;
  readonly status: string | null;
  readonly hastate: string | null;
  readonly cpu: number | null;
  readonly maxcpu: number | null;
  readonly mem: number | null;
  readonly maxmem: number | null;
  readonly disk: number | null;
  readonly maxdisk: number | null;
  readonly uptime: number | null;
  readonly level: string | null;
  readonly ssl_fingerprint: string | null;
}

function nodeOf(row: RowValues): PveNodeRow | null {
  const node = readKeyText(row[at.node]);
  if (node === null) return null;
  return {
    node,
    status: readText(row[at.status]),
    hastate: readText(row[at.hastate]),
    cpu: readNumber(row[at.cpu]),
    maxcpu: readNumber(row[at.maxcpu]),
    mem: readNumber(row[at.mem]),
    maxmem: readNumber(row[at.maxmem]),
    disk: readNumber(row[at.disk]),
    maxdisk: readNumber(row[at.maxdisk]),
    uptime: readNumber(row[at.uptime]),
    level: readText(row[at.level]),
    ssl_fingerprint: readText(row[at.ssl_fingerprint]),
  };
}

/** Storage entry of `/cluster/resources`: one for each node that has the storage. */
export interface PveStorageRow {
  readonly storage: string;
  readonly node: string;
  /** `available` while the node reports the storage's usage, otherwise `unknown`. */
  readonly status: string | null;
  readonly shared: boolean | null;
  /** Usage from 0 to 1, rounded to whole percent so that the row rarely changes. `null` if not reported. */
  readonly usedRatio: number | null;
  /** Rounded to three digits, because for some storage types it changes with other data on the same disks. */
  readonly maxBytes: number | null;
  /** `dir`, `lvmthin`, … */
  readonly type: string | null;
  /** Comma-separated content types. */
  readonly content: string | null;
}

function storageOf(row: RowValues): PveStorageRow | null {
  const storage = readKeyText(row[at.storage]);
  const node = readKeyText(row[at.node]);
  if (storage === null || node === null) return null;
  const used = readNumber(row[at.disk]);
  const max = readNumber(row[at.maxdisk]);
  return {
    storage,
    node,
    status: readText(row[at.status]),
    shared: readFlag(row[at.shared]),
    usedRatio: used === null || max === null || max <= 0 ? null : Math.floor((used / max) * 100) / 100,
    maxBytes: max === null ? null : Number(max.toPrecision(3)),
    type: readText(row[at.plugintype]),
    content: readText(row[at.content]),
  };
}

/** The rows of `/cluster/resources`, split by type. */
export interface PveResources {
  readonly guests: PveRows<PveGuestRow>;
  readonly nodes: PveRows<PveNodeRow>;
  readonly storages: PveRows<PveStorageRow>;
  /** Number of rows of types that the product does not use. */
  readonly others: number;
  /** Number of entries without a type. */
  readonly untyped: number;
}

const everyField: Record<
  keyof PveGuestRow | keyof PveNodeRow | 'storage' | 'shared' | 'plugintype' | 'content',
  true
> = {
  type: true,
  vmid: true,
  node: true,
  name: true,
  status: true,
  hastate: true,
  template: true,
  lock: true,
  tags: true,
  pool: true,
  cpu: true,
  maxcpu: true,
  mem: true,
  maxmem: true,
  disk: true,
  maxdisk: true,
  uptime: true,
  level: true,
  ssl_fingerprint: true,
  storage: true,
  shared: true,
  plugintype: true,
  content: true,
};

/** The fields to read, in their order in {@link RowValues}. */
export const resourceFields: readonly string[] = Object.keys(everyField);

const at = fieldIndexes(everyField);

/** Parses a guest row. Returns `null` if it has no type or VMID. */
export function pveGuestRow(row: RawRow): PveGuestRow | null {
  return guestOf(valuesOf(row, resourceFields));
}

/** Parses a node row. Returns `null` if it has no name. */
export function pveNodeRow(row: RawRow): PveNodeRow | null {
  return nodeOf(valuesOf(row, resourceFields));
}

/** Collects the rows of `/cluster/resources` by type. */
export class ResourceRows implements RowCollector<PveResources> {
  readonly #guests = new RowList(guestOf);
  readonly #nodes = new RowList(nodeOf);
  readonly #storages = new RowList(storageOf);
  #others = 0;
  #untyped = 0;

  take(row: RowValues): void {
    const type = row[at.type];
    if (type === 'qemu' || type === 'lxc') this.#guests.take(row);
    else if (type === 'node') this.#nodes.take(row);
    else if (type === 'storage') this.#storages.take(row);
    else if (typeof type === 'string') this.#others += 1;
    else this.#untyped += 1;
  }

  get result(): PveResources {
    return {
      guests: this.#guests.result,
      nodes: this.#nodes.result,
      storages: this.#storages.result,
      others: this.#others,
      untyped: this.#untyped,
    };
  }
}

/** Splits the entries of `/cluster/resources` by type. */
export function parseResources(entries: readonly unknown[]): PveResources {
  const rows = new ResourceRows();
  for (const entry of entries) rows.take(isRow(entry) ? valuesOf(entry, resourceFields) : []);
  return rows.result;
}
