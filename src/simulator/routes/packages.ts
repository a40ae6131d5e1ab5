import type { Release } from '../world/release.ts';
import { get, type Route, reply } from './route.ts';

type Package = readonly [name: string, title: string, installed: string, candidate?: string];

/** `/nodes/{node}/apt/versions`: a selection of the packages that `pveversion -v` lists. Two have an update. */
export const packageRoutes: readonly Route[] = [
  get('/nodes/{node}/apt/versions', ['/nodes/{node}', 'Sys.Audit'], ({ view: { cluster } }) => {
    const { release } = cluster;
    return reply(
      packagesOf(release).map(([name, title, installed, candidate = installed]) => ({
        Package: name,
        Title: title,
        Description: title,
        Origin: 'Proxmox',
        Section: 'admin',
        Arch: 'amd64',
        Priority: 'optional',
        CurrentState: 'Installed',
        OldVersion: installed,
        Version: candidate,
        ...(name === 'proxmox-ve' ? { RunningKernel: release.kernel } : {}),
        ...(name === 'pve-manager' ? { ManagerVersion: `${release.version}/${release.repoid}` } : {}),
      })),
    );
  }),
];

function packagesOf({ name, version, kernel, qemu, haRules }: Release): Package[] {
  const kernelVersion = kernel.replace('-pve', '');
  const kernelSeries = kernel.split('.').slice(0, 2).join('.');
  return [
    ['proxmox-ve', 'Proxmox Virtual Environment', `${name}.0`],
    ['pve-manager', 'Proxmox Virtual Environment Management Tools', version],
    [`proxmox-kernel-${kernel}-signed`, 'Proxmox Kernel Image (signed)', kernelVersion],
    [`proxmox-kernel-${kernelSeries}`, 'Latest Proxmox Kernel Image', kernelVersion],
    ['corosync', 'cluster engine daemon and utilities', '3.1.9-pve2'],
    ['ifupdown2', 'Network Interface Management tool similar to ifupdown', '3.3.0-1+pmx11'],
    ['lxc-pve', 'Linux containers userspace tools', haRules ? '6.0.5-3' : '6.0.0-1'],
    ['pve-cluster', '"pmxcfs" distributed cluster filesystem for Proxmox Virtual Environment', `${name}.1`],
    ['pve-container', 'Proxmox VE Container management tool', haRules ? '6.0.18' : '5.3.3'],
    ['pve-firmware', 'Binary firmware code for the pve-kernel', '3.17-1', '3.17-2'],
    ['pve-qemu-kvm', 'Full virtualization on x86 hardware', `${qemu}-1`, `${qemu}-2`],
    ['qemu-server', 'Qemu Server Tools', `${name}.4`],
    [
      'zfsutils-linux',
      'command-line tools to manage OpenZFS filesystems',
      haRules ? '2.3.4-pve1' : '2.2.8-pve1',
    ],
  ];
}
