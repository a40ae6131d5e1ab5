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

/** Parses `/nodes/{node}/disks/zfs/{pool}`. */
export function parseZfsPoolDetails(data: unknown) {
  const [pool] = parsePveRows(vdevSchema, [data]).rows;
  const scan = isJsonObject(data) && typeof data.scan === 'string' ? data.scan : '';
  const resilverPercent = readResilverPercent(scan);
  const { margin = 0, isReduced = false } =
    pool === undefined ? {} : redundancyOf(pool, resilverPercent !== null);
  return {
    /** Every pool has devices. Without them, the response does not show that a failed device has been replaced. */
    hasDevices: pool !== undefined && pool.children.length > 0,
    dataDevices: pool === undefined ? [] : dataDevicesOf(pool),
    failedDevices: readFailedZfsDevices(data),
    activeSpares: findZfsDevices(data, new Set(['INUSE'])),
    errors: readZfsErrors(data),
    resilverPercent,
    isScrubbing: scan.includes('scrub in progress'),
    redundancy: Math.max(0, margin),
    isRedundancyReduced: isReduced,
    isRedundancyExceeded: margin < 0,
  };
}

/** The sections of a pool that it can lose without losing stored data. */
const expendableSections: ReadonlySet<string> = new Set(['logs', 'cache', 'spares']);

function dataDevicesOf({ children }: Vdev): string[] {
  return parsePveRows(vdevSchema, children).rows.flatMap((vdev) => {
    if (!vdev.state && expendableSections.has(vdev.name)) return [];
    return vdev.children.length === 0 ? vdev.name : dataDevicesOf(vdev);
  });
}

type Vdev = z.infer<typeof vdevSchema>;

/** `margin` is how many more devices can fail. It is negative if some data is only on failing devices. */
function redundancyOf(
  { name, state, children }: Vdev,
  isResilvering: boolean,
): { margin: number; isReduced: boolean } {
  if (children.length === 0) {
    const hasFailed = failedDeviceStates.has(state ?? '');
    return { margin: hasFailed ? -1 : 0, isReduced: hasFailed };
  }
  const members = parsePveRows(vdevSchema, children)
    // Unlike a pool with the same name, a section has no state.
    .rows.filter((vdev) => vdev.state || !expendableSections.has(vdev.name))
    .map((vdev) => redundancyOf(vdev, isResilvering));
  const failedCount = members.filter(({ margin }) => margin < 0).length;
  if (/^(?:spare|replacing)-\d+$/.test(name)) {
    // The new device has no complete copy until the resilver ends.
    const hasFailed = failedCount >= children.length - (isResilvering ? 1 : 0);
    return { margin: hasFailed ? -1 : 0, isReduced: hasFailed };
  }
  const isReduced = members.some((member) => member.isReduced);
  if (/^mirror-\d+$/.test(name)) return { margin: children.length - 1 - failedCount, isReduced };
  const parity = /^(?:raidz|draid)(\d)/.exec(name)?.[1];
  if (parity !== undefined) return { margin: Number(parity) - failedCount, isReduced };
  return { margin: members.length === 0 ? 0 : Math.min(...members.map(({ margin }) => margin)), isReduced };
}

function readResilverPercent(scan: string): number | null {
  if (!/resilver (?:\(\S{1,60}\) )?in progress/.test(scan)) return null;
  return Number(/(\d{1,3})[.,]\d\d% done/.exec(scan)?.[1] ?? 0);
}

/** ZFS lists a missing device by its GUID, followed by "was /dev/…". */
function deviceName({ name, msg }: Pick<Vdev, 'name' | 'msg'>): string {
  return /\bwas (\/\S+)/.exec(msg ?? '')?.[1] ?? name;
}

/** Returns the failed devices in the tree of a pool (`/nodes/{node}/disks/zfs/{name}`). Invalid entries are skipped. */
export function readFailedZfsDevices(data: unknown): FailedZfsDevice[] {
  return findZfsDevices(data, failedDeviceStates);
}

function findZfsDevices(data: unknown, states: ReadonlySet<string>): FailedZfsDevice[] {
  const childrenOf = (rows: readonly unknown[]) => parsePveRows(vdevSchema, rows).rows;
  const findBelow = ({ children }: Vdev): FailedZfsDevice[] =>
    childrenOf(children).flatMap((vdev) => {
      const { state } = vdev;
      if (vdev.children.length > 0) return findBelow(vdev);
      return state !== null && states.has(state) ? { name: deviceName(vdev), state } : [];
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
    parsePveRows(vdevSchema, rows).rows.flatMap(({ name, msg, read, write, cksum, children }) => {
      const below = findDevices(children);
      return below.length === 0 && (read || write || cksum) ? deviceName({ name, msg }) : below;
    });
  const errorDevices = findDevices([data]);
  const [dataErrors] = /^[1-9]\d* data errors?|^Permanent errors/i.exec(data.errors) ?? [];
  if (dataErrors === undefined && !/^No known data errors/i.test(data.errors)) return null;
  return {
    ...(dataErrors !== undefined && { dataErrors }),
    ...(errorDevices.length > 0 && { errorDevices }),
  };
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
