import { roundWithHysteresis } from '../base/hysteresis.ts';
import { mib } from '../base/units.ts';
import { fieldIndexes, type RowCollector, RowList, type RowValues, valuesOf } from './rowValues.ts';
import { withDiskContents } from './storageContent.ts';
import {
  isJsonObject,
  type PveRows,
  type RawRow,
  readFlag,
  readNonEmptyText,
  readNumber,
  readPositiveInteger,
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
  /** Present only if the guest is managed by HA. `null` if the value is invalid. */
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
  /** The usage of a container's root disk in whole percent. `null` for VMs and stopped containers. */
  readonly diskPercent: number | null;
  /** Whether it reports that it has neither read from a disk nor sent a packet since its process started. */
  readonly hasNoIo: boolean;
  /** Whether it reports no bytes read from its disks. That is also the case while QEMU does not respond. */
  readonly hasNoReads: boolean;
}

/** Slightly above 5%, because the image is larger than the size that its file system reports. */
const rootReserveRatio = 0.054;

/**
 * Estimates the usage that `df` shows in a container. Proxmox formats images with ext4, and reports a size that includes
 * two reserves: 5% of the image for the host's root user, and 2% up to 16 MiB for metadata. A ZFS subvolume has
 * no reserve. Its size is its quota, which is a whole number of MiB, unlike the size of ext4 after its overhead.
 */
function rootDiskPercent(usedBytes: number, totalBytes: number): number {
  const reservedBytes =
    totalBytes % mib === 0 ? 0 : rootReserveRatio * totalBytes + Math.min(0.02 * totalBytes, 16 * mib);
  return Math.min(100, Math.floor((usedBytes / (totalBytes - reservedBytes)) * 100));
}

function parseGuestValues(row: RowValues): PveGuestRow | null {
  const type = row[column.type];
  const vmid = readPositiveInteger(row[column.vmid]);
  if ((type !== 'qemu' && type !== 'lxc') || vmid === null) return null;
  const disk = readNumber(row[column.disk]);
  const maxdisk = readNumber(row[column.maxdisk]);
  return {
    type,
    vmid,
    node: readText(row[column.node]),
    name: readText(row[column.name]),
    status: readText(row[column.status]),
    hastate: row[column.hastate] === undefined ? undefined : readText(row[column.hastate]),
    template: readFlag(row[column.template]),
    lock: readText(row[column.lock]),
    tags: readText(row[column.tags]),
    pool: readText(row[column.pool]),
    cpu: readNumber(row[column.cpu]),
    maxcpu: readNumber(row[column.maxcpu]),
    mem: readNumber(row[column.mem]),
    maxmem: readNumber(row[column.maxmem]),
    maxdisk,
    diskPercent: type === 'lxc' && disk && maxdisk ? rootDiskPercent(disk, maxdisk) : null,
    hasNoReads: readNumber(row[column.diskread]) === 0,
    hasNoIo: readNumber(row[column.diskread]) === 0 && readNumber(row[column.netout]) === 0,
  };
}

/** Load changes within this many rounding steps are ignored, because every change is sent to all clients. */
const hysteresisSteps = 2;

/**
 * Rounds a guest's load and returns the previous row if nothing else changed and the load is within two steps.
 * Without this, every running guest would change on every poll.
 */
export function reuseGuestRow(row: PveGuestRow, previous: PveGuestRow | undefined): PveGuestRow {
  const cpu = roundWithHysteresis(row.cpu, previous?.cpu, 0.01, hysteresisSteps);
  const mem = roundWithHysteresis(row.mem, previous?.mem, (row.maxmem ?? 0) / 100, hysteresisSteps);
  const isSame =
    previous?.cpu === cpu &&
    previous.mem === mem &&
    previous.type === row.type &&
    previous.vmid === row.vmid &&
    previous.node === row.node &&
    previous.name === row.name &&
    previous.status === row.status &&
    previous.hastate === row.hastate &&
    previous.template === row.template &&
    previous.lock === row.lock &&
    previous.tags === row.tags &&
    previous.pool === row.pool &&
    previous.maxcpu === row.maxcpu &&
    previous.maxmem === row.maxmem &&
    previous.maxdisk === row.maxdisk &&
    previous.diskPercent === row.diskPercent &&
    previous.hasNoReads === row.hasNoReads &&
    previous.hasNoIo === row.hasNoIo;
  if (isSame) return previous;
  // The fields are listed explicitly, because an object that is created with a spread uses more memory.
  const { type, vmid, node, name, status, hastate, template, lock, tags, pool, maxcpu, maxmem, maxdisk } =
    row;
  return {
    type,
    vmid,
    node,
    name,
    status,
    hastate,
    template,
    lock,
    tags,
    pool,
    cpu,
    maxcpu,
    mem,
    maxmem,
    maxdisk,
    diskPercent: row.diskPercent,
    hasNoReads: row.hasNoReads,
    hasNoIo: row.hasNoIo,
  };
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

function parseNodeValues(row: RowValues): PveNodeRow | null {
  const node = readNonEmptyText(row[column.node]);
  if (node === null) return null;
  return {
    node,
    status: readText(row[column.status]),
    hastate: readText(row[column.hastate]),
    cpu: readNumber(row[column.cpu]),
    maxcpu: readNumber(row[column.maxcpu]),
    mem: readNumber(row[column.mem]),
    maxmem: readNumber(row[column.maxmem]),
    disk: readNumber(row[column.disk]),
    maxdisk: readNumber(row[column.maxdisk]),
    uptime: readNumber(row[column.uptime]),
    level: readText(row[column.level]),
    ssl_fingerprint: readText(row[column.ssl_fingerprint]),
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
  /**
   * The capacity, rounded to three significant digits so that the row rarely changes. For some storage types, it varies
   * with the amount of other data on the same disks.
   */
  readonly maxBytes: number | null;
  /** `dir`, `lvmthin`, … */
  readonly type: string | null;
  /** Comma-separated content types, after {@link withDiskContents}. */
  readonly content: string | null;
}

function parseStorageValues(row: RowValues): PveStorageRow | null {
  const storage = readNonEmptyText(row[column.storage]);
  const node = readNonEmptyText(row[column.node]);
  if (storage === null || node === null) return null;
  return {
    storage,
    node,
    status: readText(row[column.status]),
    shared: readFlag(row[column.shared]),
    ...roundStorageUsage(readNumber(row[column.disk]), readNumber(row[column.maxdisk])),
    type: readText(row[column.plugintype]),
    content: withDiskContents(readText(row[column.content])),
  };
}

/** Converts the used and total bytes of a storage to the rounded figures of its row. */
export function roundStorageUsage(
  used: number | null,
  max: number | null,
): Pick<PveStorageRow, 'usedRatio' | 'maxBytes'> {
  return {
    usedRatio: used === null || max === null || max <= 0 ? null : Math.floor((used / max) * 100) / 100,
    maxBytes: max === null ? null : Number(max.toPrecision(3)),
  };
}

/** The rows of `/cluster/resources`, split by type. */
export interface PveResources {
  readonly guests: PveRows<PveGuestRow>;
  readonly nodes: PveRows<PveNodeRow>;
  readonly storages: PveRows<PveStorageRow>;
  /** The longest uptime of a guest in seconds, by node. The rows omit it, because it changes with every report. */
  readonly guestUptimes: ReadonlyMap<string, number>;
  /** Number of rows of types that the product does not use. */
  readonly otherCount: number;
  /** Number of entries without a type. */
  readonly untypedCount: number;
}

const allFields: Record<
  | Exclude<keyof PveGuestRow, 'diskPercent' | 'hasNoIo' | 'hasNoReads'>
  | 'diskread'
  | 'netout'
  | keyof PveNodeRow
  | 'storage'
  | 'shared'
  | 'plugintype'
  | 'content',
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
  diskread: true,
  netout: true,
  uptime: true,
  level: true,
  ssl_fingerprint: true,
  storage: true,
  shared: true,
  plugintype: true,
  content: true,
};

/** The fields to read, in their order in {@link RowValues}. */
export const resourceFields: readonly string[] = Object.keys(allFields);

const column = fieldIndexes(allFields);

/** Parses a guest row. Returns `null` if it has no type or VMID. */
export function pveGuestRow(row: RawRow): PveGuestRow | null {
  return parseGuestValues(valuesOf(row, resourceFields));
}

/** Parses a node row. Returns `null` if it has no name. */
export function pveNodeRow(row: RawRow): PveNodeRow | null {
  return parseNodeValues(valuesOf(row, resourceFields));
}

/** Collects the rows of `/cluster/resources` by type. */
export class ResourceRows implements RowCollector<PveResources> {
  readonly #guests = new RowList(parseGuestValues);
  readonly #nodes = new RowList(parseNodeValues);
  readonly #storages = new RowList(parseStorageValues);
  readonly #guestUptimes = new Map<string, number>();
  #otherCount = 0;
  #untypedCount = 0;

  add(row: RowValues): void {
    const type = row[column.type];
    if (type === 'qemu' || type === 'lxc') this.#addGuest(row);
    else if (type === 'node') this.#nodes.add(row);
    else if (type === 'storage') this.#storages.add(row);
    else if (typeof type === 'string') this.#otherCount += 1;
    else this.#untypedCount += 1;
  }

  get result(): PveResources {
    return {
      guests: this.#guests.result,
      nodes: this.#nodes.result,
      storages: this.#storages.result,
      guestUptimes: this.#guestUptimes,
      otherCount: this.#otherCount,
      untypedCount: this.#untypedCount,
    };
  }

  #addGuest(row: RowValues): void {
    this.#guests.add(row);
    const node = readText(row[column.node]);
    const uptime = readNumber(row[column.uptime]) ?? 0;
    if (node !== null && uptime > (this.#guestUptimes.get(node) ?? 0)) this.#guestUptimes.set(node, uptime);
  }
}

/** Splits the entries of `/cluster/resources` by type. */
export function parseResources(entries: readonly unknown[]): PveResources {
  const rows = new ResourceRows();
  for (const entry of entries) rows.add(isJsonObject(entry) ? valuesOf(entry, resourceFields) : []);
  return rows.result;
}
