import * as z from 'zod';
import type { PveNodeRrdPoint } from './nodeDetail.ts';
import { isJsonObject, parsePveRows, pveNumber, pveText } from './values.ts';

/** Parsers for a node's ZFS pools, physical disks and ZFS cache. */

/** Row of `/nodes/{node}/disks/zfs`. */
export const pveZfsPool = z.object({
  name: z.string().min(1),
  health: z.string(),
  size: pveNumber,
  free: pveNumber,
});
/** A ZFS pool (`/nodes/{node}/disks/zfs`). */
export type ZfsPoolRow = z.infer<typeof pveZfsPool>;

/** Body of `/nodes/{node}/disks/lvm`: the volume groups, each with its physical volumes. */
export const pveVolumeGroups = z.object({
  children: z.array(
    z.object({
      name: z.string().min(1),
      size: pveNumber,
      free: pveNumber,
      children: z.array(z.object({ name: z.string() })).catch([]),
    }),
  ),
});

/** A device of a ZFS pool that is not working properly. */
export interface FailedZfsDevice {
  readonly name: string;
  readonly state: string;
}

const vdevSchema = z.object({
  name: z.string().min(1),
  state: pveText,
  msg: pveText,
  read: pveNumber,
  write: pveNumber,
  cksum: pveNumber,
  children: z.array(z.unknown()).catch([]),
});

/** A device is `DEGRADED` after too many errors. Unused and active spares are `AVAIL` and `INUSE`. */
const failedDeviceStates: ReadonlySet<string> = new Set([
  'DEGRADED',
  'FAULTED',
  'OFFLINE',
  'REMOVED',
  'UNAVAIL',
]);

/** The fields of a disk that its health check needs. */
export const diskSchema = z.object({
  devpath: z.string().min(1),
  model: pveText,
  serial: pveText,
  /** The verdict of `smartctl`, `UNKNOWN` or `SMART Disabled`. */
  health: pveText,
  /** Despite its name, the endurance that is left, in percent. Negative once the rated endurance is exceeded. */
  wearout: pveNumber,
});
/** A physical disk (`/nodes/{node}/disks/list`). */
export type DiskRow = z.infer<typeof diskSchema>;

/** Parses `/nodes/{node}/disks/zfs/{pool}`. */
export function parseZfsPoolDetails(data: unknown) {
  const [pool] = parsePveRows(vdevSchema, [data]).rows;
  return {
    /** Every pool has devices. Without them, the response does not show that a failed device has been replaced. */
    hasDevices: pool !== undefined && pool.children.length > 0,
    dataDevices: pool === undefined ? [] : dataDevicesOf(pool),
    failedDevices: readFailedZfsDevices(data),
    activeSpares: findZfsDevices(data, new Set(['INUSE'])),
    errors: readZfsErrors(data),
    isRedundancyExceeded: pool !== undefined && exceedsRedundancy(pool),
  };
}

/** The sections of a pool that it can lose without losing stored data. */
const expendableSections: ReadonlySet<string> = new Set(['logs', 'cache', 'spares']);

function dataDevicesOf({ children }: z.infer<typeof vdevSchema>): string[] {
  return parsePveRows(vdevSchema, children).rows.flatMap((vdev) => {
    if (!vdev.state && expendableSections.has(vdev.name)) return [];
    return vdev.children.length === 0 ? vdev.name : dataDevicesOf(vdev);
  });
}

/** Whether some data is only on failing devices. ZFS keeps using such a device, and calls it `DEGRADED`. */
function exceedsRedundancy({ name, state, children }: z.infer<typeof vdevSchema>): boolean {
  if (children.length === 0) return failedDeviceStates.has(state ?? '');
  // Unlike a pool with the same name, a section has no state.
  if (!state && expendableSections.has(name)) return false;
  const tolerated = /^(?:mirror|spare|replacing)-\d+$/.test(name)
    ? children.length - 1
    : Number(/^(?:raidz|draid)(\d)/.exec(name)?.[1] ?? 0);
  return parsePveRows(vdevSchema, children).rows.filter(exceedsRedundancy).length > tolerated;
}

const smartSchema = z.object({
  type: z.string(),
  attributes: z.array(z.object({ name: z.string(), raw: pveText })).optional(),
});

/**
 * Parses `/nodes/{node}/disks/smart` into the number of sectors that the disk cannot read, which does not affect SMART's
 * verdict. Only ATA disks report it. Returns `null` if `smartctl` failed.
 */
export function parsePendingSectors(data: unknown): number | null {
  const smart = smartSchema.safeParse(data).data;
  if (smart === undefined || (smart.type === 'ata' && smart.attributes === undefined)) return null;
  const pending = smart.attributes?.find(({ name }) => name === 'Current_Pending_Sector');
  if (pending === undefined) return 0;
  const count = Number.parseInt(pending.raw ?? '', 10);
  return Number.isNaN(count) ? null : count;
}

/** Returns the failed devices in the tree of a pool (`/nodes/{node}/disks/zfs/{name}`). Invalid entries are skipped. */
export function readFailedZfsDevices(data: unknown): FailedZfsDevice[] {
  return findZfsDevices(data, failedDeviceStates);
}

function findZfsDevices(data: unknown, states: ReadonlySet<string>): FailedZfsDevice[] {
  const childrenOf = (rows: readonly unknown[]) => parsePveRows(vdevSchema, rows).rows;
  const findBelow = ({ children }: z.infer<typeof vdevSchema>): FailedZfsDevice[] =>
    childrenOf(children).flatMap((vdev) => {
      const { name, state, msg } = vdev;
      if (vdev.children.length > 0) return findBelow(vdev);
      // ZFS lists a missing device by its GUID, followed by "was /dev/…".
      return state !== null && states.has(state)
        ? { name: /\bwas (\/\S+)/.exec(msg ?? '')?.[1] ?? name, state }
        : [];
    });
  // The top level has the pool itself and sections such as `logs`, but no devices.
  return childrenOf(childrenOf([data])[0]?.children ?? []).flatMap(findBelow);
}

/**
 * Returns the errors in the details of a pool, or `null` if the response has no error summary. Only the names of
 * devices are returned, because Proxmox reads a counter such as `1.2K` as 1.2.
 */
export function readZfsErrors(data: unknown): { dataErrors?: string; errorDevices?: string[] } | null {
  if (!isJsonObject(data) || typeof data.errors !== 'string') return null;
  const findDevices = (rows: readonly unknown[]): string[] =>
    parsePveRows(vdevSchema, rows).rows.flatMap(({ name, read, write, cksum, children }) => {
      const below = findDevices(children);
      return below.length === 0 && (read || write || cksum) ? name : below;
    });
  const errorDevices = findDevices([data]);
  const [dataErrors] = /^[1-9]\d* data errors?|^Permanent errors/i.exec(data.errors) ?? [];
  if (dataErrors === undefined && !/^No known data errors/i.test(data.errors)) return null;
  return {
    ...(dataErrors !== undefined && { dataErrors }),
    ...(errorDevices.length > 0 && { errorDevices }),
  };
}

/** WD Blue, Green and Red SATA SSDs. Their wear attribute can count upward, and Proxmox passes it on unchanged. */
const unreliableWearPattern =
  /WDS\d{3}[GT]\d[BGR]0[AB]|WD[ _]+(?:Blue|Red)[ _]+SA5\d0|WD[ _]+Green[ _]+(?:2\.5|M\.2)/i;

/** Returns the remaining write endurance of an SSD from 0 to 100, or `null` if it is unknown. */
export function lifeLeftOf({ wearout, model }: DiskRow): number | null {
  return wearout === null || unreliableWearPattern.test(model ?? '')
    ? null
    : Math.min(100, Math.max(0, wearout));
}

/**
 * Classifies the verdict of `smartctl`. ATA and NVMe disks report `PASSED` or `FAILED!`. SCSI disks report `OK`, or
 * describe the failure together with its sense code.
 */
export function smartStatus(health: string | null): 'passed' | 'failed' | 'unknown' {
  if (/^(PASSED|OK)\b/i.test(health ?? '')) return 'passed';
  return /FAIL|THRESHOLD EXCEEDED|\[asc=/i.test(health ?? '') ? 'failed' : 'unknown';
}

/** Returns the latest size of the ZFS cache in a node's `rrddata`, or `null` before Proxmox VE 9. */
export function zfsCacheBytesOf(points: readonly PveNodeRrdPoint[]): number | null {
  const latest = points.toSorted((a, b) => a.time - b.time).findLast(({ arcsize }) => arcsize !== null);
  return latest?.arcsize == null ? null : Math.round(latest.arcsize);
}
