import * as z from 'zod';
import { pveFlag, pveFlagDefaultFalse, pveNumber, pvePositiveInteger, pveText } from './values.ts';

/** Schemas for the responses about a node. */

const name = z.string().min(1);

function optionalObject<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.object(shape).nullable().catch(null).default(null);
}

const numberList = z
  .array(pveNumber)
  .catch([])
  .default([])
  .transform((values) => values.filter((value) => value !== null));

/** `/nodes/{node}/status`. */
export const pveNodeStatus = z.object({
  /** `pve-manager/9.1.1/42db4a6cf33dac83`. */
  pveversion: pveText,
  /** `Linux 6.17.2-1-pve #1 SMP …`. */
  kversion: pveText,
  uptime: pveNumber,
  'boot-info': optionalObject({ mode: pveText, secureboot: pveFlag }),
  cpuinfo: optionalObject({ vendor: pveText, model: pveText, flags: pveText, sockets: pveNumber }),
  loadavg: numberList,
  swap: optionalObject({ used: pveNumber, total: pveNumber }),
  rootfs: optionalObject({ avail: pveNumber }),
  ksm: optionalObject({ shared: pveNumber }),
});
export type PveNodeStatus = z.infer<typeof pveNodeStatus>;

/** Row of `/nodes/{node}/rrddata`. */
export const pveNodeRrdPoint = z.object({
  time: pvePositiveInteger,
  cpu: pveNumber,
  /**
   * The share of CPU time spent waiting for I/O. `wait` in the node's status is no substitute: it covers the time since
   * the same worker's previous response, and is 0 in its first.
   */
  iowait: pveNumber,
  swapused: pveNumber,
  /** The size of the ZFS cache, since Proxmox VE 9. */
  arcsize: pveNumber,
  memused: pveNumber,
  memtotal: pveNumber,
  netin: pveNumber,
  netout: pveNumber,
  roottotal: pveNumber.optional(),
  rootused: pveNumber.optional(),
});
export type PveNodeRrdPoint = z.infer<typeof pveNodeRrdPoint>;

/** The fields of a row of `/nodes/{node}/disks/list` that the health check does not need. */
export const pveDiskLayout = z.object({
  type: pveText,
  size: pveNumber,
  used: pveText,
  /** The disk of a partition. */
  parent: pveText,
  by_id_link: pveText,
  wwn: pveText,
  mounted: pveFlag,
  'osdid-list': numberList,
  /** -1 without an OSD. */
  osdid: pveNumber,
});

/** Row of `/nodes/{node}/network`. Its raw options are not read, because they can contain keys and passwords. */
export const pveInterfaceRow = z.object({
  iface: name,
  type: pveText,
  /** Proxmox omits the flag for an inactive interface. */
  active: pveFlag,
  autostart: pveFlagDefaultFalse,
  method: pveText,
  method6: pveText,
  cidr: pveText,
  cidr6: pveText,
  gateway: pveText,
  gateway6: pveText,
  /** Only for an SDN VNet. */
  vlanaware: pveFlag,
  bridge_ports: pveText,
  slaves: pveText,
  ovs_ports: pveText,
  ovs_bonds: pveText,
  'vlan-raw-device': pveText,
  bond_mode: pveText,
  'vlan-id': pveNumber,
  ovs_tag: pveNumber,
  bridge_vlan_aware: pveFlagDefaultFalse,
  mtu: pveNumber,
  comments: pveText,
});
export type PveInterface = z.infer<typeof pveInterfaceRow>;

/** Row of `/nodes/{node}/services`. */
export const pveServiceRow = z.object({
  name,
  desc: pveText,
  state: pveText,
  'active-state': pveText,
  'unit-state': pveText,
});
export type PveService = z.infer<typeof pveServiceRow>;

/** Row of `/nodes/{node}/apt/versions` and `…/apt/update`. `OldVersion` is the installed version, and `Version` is APT's candidate. */
export const pvePackageRow = z.object({
  Package: name,
  Title: pveText,
  OldVersion: pveText,
  Version: pveText,
  CurrentState: pveText,
});
export type PvePackage = z.infer<typeof pvePackageRow>;

/** `/version` and `/nodes/{node}/version`. */
export const pveVersion = z.object({ version: pveText });

/** `/nodes/{node}/time`, in epoch seconds. */
export const pveNodeTime = z.object({ time: pveNumber, localtime: pveNumber, timezone: pveText });

/** `/nodes/{node}/config`. */
export const pveNodeConfig = z.object({ wakeonlan: pveText });

/** Row of `/nodes/{node}/capabilities/qemu/machines`. */
export const pveMachine = z.object({ id: z.string() });

/** Row of `/nodes/{node}/aplinfo`. */
export const pveCatalogRow = z.object({
  template: name,
  headline: pveText,
  architecture: pveText,
  section: pveText,
});

/** Returns the release of the kernel in a package, or `null` for any other package, including the meta packages. */
export function kernelOfPackage(packageName: string): string | null {
  return /^(?:pve|proxmox)-kernel-(\d+\.\d+\.\d+-[\w.-]*?pve)(?:-signed)?$/.exec(packageName)?.[1] ?? null;
}
