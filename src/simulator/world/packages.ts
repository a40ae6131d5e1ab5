import { compareNatural } from '../../base/text.ts';
import type { Release } from './release.ts';

/** The packages and kernels of a simulated node. */

export interface SimPackage {
  readonly title: string;
  /** Whether `pveversion -v` lists the package. */
  readonly isMain: boolean;
  installed: string;
  candidate: string;
}

export interface SimPackages {
  /** By name. The images of the kernels are not included. */
  readonly byName: Map<string, SimPackage>;
  /** The installed kernels, oldest first. */
  readonly kernels: string[];
  runningKernel: string;
  /** The versions of Ceph, if the node runs it. Its daemons keep their version until they restart. */
  readonly ceph: { candidate: string; installed: string; running: string };
  /** The kernel that the node boots instead of the newest one. */
  pinnedKernel: string | null;
  /** The runs of APT, oldest first. */
  readonly history: {
    readonly atMs: number;
    readonly upgrades: readonly { readonly name: string; readonly from: string; readonly to: string }[];
  }[];
}

/**
 * `current`: no updates. `minor`: a few updates that need no reboot. `kernel`: also a new kernel and pve-manager.
 * `installed`: those updates are installed, but the node has not rebooted.
 */
export type UpdateState = 'current' | 'minor' | 'kernel' | 'installed';

type Row = readonly [name: string, title: string, version: string];

const cephVersion = '19.2.3';

const debianPackages: readonly Row[] = [
  ['libssl3t64', 'Secure Sockets Layer toolkit - shared libraries', '3.5.4-1'],
  ['tzdata', 'time zone and daylight-saving time data', '2026a-1'],
];

export function buildPackages(release: Release, state: UpdateState): SimPackages {
  const entries = (rows: readonly Row[], isMain: boolean) =>
    rows.map(
      ([name, title, installed]) => [name, { title, isMain, installed, candidate: installed }] as const,
    );
  const packages: SimPackages = {
    byName: new Map([...entries(mainPackages(release), true), ...entries(debianPackages, false)]),
    kernels: [release.kernel],
    runningKernel: release.kernel,
    pinnedKernel: null,
    history: [],
    ceph: { candidate: cephVersion, installed: cephVersion, running: cephVersion },
  };
  if (state !== 'current') publishUpdates(packages, { withKernel: state !== 'minor' });
  if (state === 'installed') installUpdates(packages);
  return packages;
}

/** Makes new versions available, as a refresh of the package lists does. */
export function publishUpdates(
  packages: SimPackages,
  { withKernel }: { readonly withKernel: boolean },
): void {
  const names = ['pve-firmware', 'pve-qemu-kvm', 'libssl3t64'];
  if (withKernel) names.push('pve-manager', kernelSeriesPackage(packages.runningKernel));
  for (const [name, entry] of packages.byName)
    if (names.includes(name)) entry.candidate = entry.installed.replace(/\d+$/, (n) => String(Number(n) + 1));
}

export function pendingUpdates({ byName }: SimPackages): [name: string, entry: SimPackage][] {
  return [...byName].filter(([, { installed, candidate }]) => installed !== candidate);
}

/** Returns the kernel that the pending updates will install, if any. */
export function pendingKernel({ byName, kernels, runningKernel }: SimPackages): string | null {
  const candidate = byName.get(kernelSeriesPackage(runningKernel))?.candidate;
  return candidate === undefined || kernels.includes(`${candidate}-pve`) ? null : `${candidate}-pve`;
}

/** Installs all pending updates, as `apt dist-upgrade` does. Without a time, the run is older than APT's history. */
export function installUpdates(packages: SimPackages, atMs?: number): void {
  const upgrades = pendingUpdates(packages).map(([name, { installed, candidate }]) => ({
    name,
    from: installed,
    to: candidate,
  }));
  if (atMs !== undefined && upgrades.length > 0) packages.history.push({ atMs, upgrades });
  const kernel = pendingKernel(packages);
  if (kernel !== null) packages.kernels.push(kernel);
  for (const entry of packages.byName.values()) entry.installed = entry.candidate;
  packages.ceph.installed = packages.ceph.candidate;
}

/** Starts the pinned kernel, or else the newest one, and the installed Ceph. */
export function bootKernel(packages: SimPackages): void {
  packages.ceph.running = packages.ceph.installed;
  packages.runningKernel = packages.pinnedKernel ?? packages.kernels.at(-1) ?? packages.runningKernel;
}

/** Returns the version of the installed pve-manager. Its daemons restart when it is updated. */
export function managerVersion({ byName }: SimPackages): string {
  return byName.get('pve-manager')?.installed ?? '';
}

/** Returns whether a node has what a version of pve-manager introduced. Nodes differ during an upgrade. */
export function hasManagerVersion(packages: SimPackages, version: string): boolean {
  return compareNatural(managerVersion(packages), version) >= 0;
}

/** Returns a node's reply to `GET /version`. */
export function versionInfo(packages: SimPackages, { repoid }: Release): Record<string, string> {
  const version = managerVersion(packages);
  return { version, release: version.split('.').slice(0, 2).join('.'), repoid };
}

function kernelSeriesPackage(kernel: string): string {
  return `proxmox-kernel-${kernel.split('.').slice(0, 2).join('.')}`;
}

function mainPackages({ name, version, kernel, qemu, haRules }: Release): Row[] {
  return [
    ['proxmox-ve', 'Proxmox Virtual Environment', `${name}.0`],
    ['pve-manager', 'Proxmox Virtual Environment Management Tools', version],
    [kernelSeriesPackage(kernel), 'Latest Proxmox Kernel Image', kernel.replace('-pve', '')],
    ['corosync', 'cluster engine daemon and utilities', '3.1.9-pve2'],
    ['ifupdown2', 'Network Interface Management tool similar to ifupdown', '3.3.0-1+pmx11'],
    ['lxc-pve', 'Linux containers userspace tools', haRules ? '6.0.5-3' : '6.0.0-1'],
    ['pve-cluster', '"pmxcfs" distributed cluster filesystem for Proxmox Virtual Environment', `${name}.1`],
    ['pve-container', 'Proxmox VE Container management tool', haRules ? '6.0.18' : '5.3.3'],
    ['pve-firmware', 'Binary firmware code for the pve-kernel', '3.17-1'],
    ['pve-qemu-kvm', 'Full virtualization on x86 hardware', `${qemu}-1`],
    ['qemu-server', 'Qemu Server Tools', `${name}.4`],
    [
      'zfsutils-linux',
      'command-line tools to manage OpenZFS filesystems',
      haRules ? '2.3.4-pve1' : '2.2.8-pve1',
    ],
  ];
}
