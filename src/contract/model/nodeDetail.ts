import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { fleetErrorSchema } from './fleetError.ts';
import { loadTimeframes } from './loadTimeframe.ts';

/** The details of one node that are loaded on demand. */

export const nodePartNames = ['status', 'load', 'disks', 'network', 'services', 'packages', 'log'] as const;
export type NodePartName = (typeof nodePartNames)[number];

const partName = `(?:${nodePartNames.join('|')})`;

/** The maximum number of rows in a list, and of lines in the log. */
export const maxNodeRows = 2_000;

/** Query of `GET /fleet/clusters/{cluster}/nodes/{node}`. */
export const nodeDetailQuerySchema = lazyStrictObject(() => ({
  parts: z
    .string()
    .max(100)
    .regex(new RegExp(`^${partName}(?:,${partName})*$`))
    .optional()
    .describe(`The parts to read, separated by commas: ${nodePartNames.join(', ')}. Default: status,load.`),
  timeframe: z.enum(loadTimeframes).optional().describe('The period of `load`. Default: hour.'),
  lines: z.coerce
    .number()
    .int()
    .min(1)
    .max(maxNodeRows)
    .optional()
    .describe('The number of lines in `log`. Default: 500.'),
}));

const nodeStatusSchema = lazyObject(() => ({
  /** The version of the running pve-manager, such as `9.1.1`. */
  managerVersion: lenientText,
  /** The release of the running kernel. */
  kernel: lenientText,
  /** `efi` or `legacy-bios`. */
  bootMode: lenientText,
  isSecureBoot: lenientFlag,
  cpuModel: lenientText,
  sockets: lenientNumber,
  /** The load averages over 1, 5 and 15 minutes. */
  loadAverage: lenientRows(z.number()),
  swapBytes: lenientNumber,
  maxSwapBytes: lenientNumber,
  ksmSharedBytes: lenientNumber,
}));
export type NodeStatus = z.infer<typeof nodeStatusSchema>;

/** One point of the load series; `null` is a gap. */
const nodeLoadPointSchema = lazyObject(() => ({
  timeSeconds: wireName('timeS', z.number()),
  cpuRatio: lenientNumber,
  ioWaitRatio: lenientNumber,
  memoryBytes: lenientNumber,
  maxMemoryBytes: lenientNumber,
  netInBytesPerSecond: lenientNumber,
  netOutBytesPerSecond: lenientNumber,
}));
export type NodeLoadPoint = z.infer<typeof nodeLoadPointSchema>;

const nodeDiskSchema = lazyObject(() => ({
  path: z.string(),
  /** `ssd`, `hdd`, `nvme`, `usb` or `unknown`. */
  type: lenientText,
  model: lenientText,
  serial: lenientText,
  sizeBytes: lenientNumber,
  /** What Proxmox found on the disk, such as `ZFS` or `LVM`. `null` if it is unused. */
  usage: lenientText,
  /** The Ceph OSDs on the disk. */
  osds: lenientRows(z.number()),
  smart: openEnum(['passed', 'failed']),
  /** The verdict of `smartctl`. */
  smartText: lenientText,
  /** The remaining write endurance of an SSD, from 0 to 100. */
  lifeLeftPercent: lenientNumber,
}));
export type NodeDisk = z.infer<typeof nodeDiskSchema>;

const nodeInterfaceSchema = lazyObject(() => ({
  name: z.string(),
  /** `eth`, `bridge`, `bond`, `vlan`, `OVSBridge`, … */
  type: lenientText,
  /** Whether the interface is up. This is not the state of its link. */
  isActive: lenientFlag,
  isAutostart: lenientFlag,
  /** In CIDR notation, or `dhcp`. */
  addresses: lenientRows(z.string()),
  gateways: lenientRows(z.string()),
  /** The ports of a bridge, the members of a bond, or the parent of a VLAN. */
  ports: lenientRows(z.string()),
  bondMode: lenientText,
  isVlanAware: lenientFlag,
  mtu: lenientNumber,
  comment: lenientText,
}));
export type NodeInterface = z.infer<typeof nodeInterfaceSchema>;

const nodeServiceSchema = lazyObject(() => ({
  name: z.string(),
  description: lenientText,
  /** systemd's `SubState` (`running`, `exited`, `dead`, …), or the result of a one-shot service. */
  state: lenientText,
  /** systemd's `ActiveState`: `active`, `inactive`, `failed`, `activating`, … */
  activeState: lenientText,
  /** systemd's `UnitFileState` (`enabled`, `disabled`, `masked`, …), or `not-found`. */
  unitState: lenientText,
}));
export type NodeService = z.infer<typeof nodeServiceSchema>;

const nodePackageSchema = lazyObject(() => ({
  name: z.string(),
  title: lenientText,
  installedVersion: lenientText,
  /** The version that APT would install, as of the node's last refresh of its package list. */
  candidateVersion: lenientText,
  /** dpkg's state: `Installed`, `NotInstalled`, `HalfConfigured`, … */
  state: lenientText,
}));
export type NodePackage = z.infer<typeof nodePackageSchema>;

/** A part is `null` if it was not requested. Otherwise it has either data or an error. */
function part<T>(data: z.ZodType<T>) {
  return z
    .object({
      data: data.nullable().catch(null).default(null),
      error: fleetErrorSchema.nullable().catch(null).default(null),
      /** The privilege to grant on `/nodes/{node}`, if Proxmox denied the request. */
      missingPrivilege: lenientText,
      /** The number of rows that were malformed or over the limit. */
      omittedRows: z.number().catch(0).default(0),
    })
    .nullable()
    .catch(null)
    .default(null);
}

/** Body of `GET /fleet/clusters/{cluster}/nodes/{node}`. Each part fails independently. */
export const nodeDetailSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  cluster: z.string(),
  node: z.string(),
  status: part(nodeStatusSchema),
  load: part(lenientRows(nodeLoadPointSchema)),
  disks: part(lenientRows(nodeDiskSchema)),
  network: part(lenientRows(nodeInterfaceSchema)),
  services: part(lenientRows(nodeServiceSchema)),
  /** The packages that `pveversion -v` lists. */
  packages: part(lenientRows(nodePackageSchema)),
  /** The end of the system journal, oldest line first, with recognizable secrets redacted. */
  log: part(lenientRows(z.string())),
}));
export type NodeDetail = z.infer<typeof nodeDetailSchema>;

/** The data of a part. */
export type NodePartData<Name extends NodePartName> = NonNullable<NonNullable<NodeDetail[Name]>['data']>;
