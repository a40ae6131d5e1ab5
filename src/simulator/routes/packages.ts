import { managerVersion, pendingKernel, pendingUpdates, type SimPackage } from '../world/packages.ts';
import { get, nodeFromPath, type Route, reply } from './route.ts';

/** Routes that list a node's main packages (a subset of `pveversion -v`) and its pending updates. */
export const packageRoutes: readonly Route[] = [
  get('/nodes/{node}/apt/versions', ['/nodes/{node}', 'Sys.Audit'], (context) => {
    const { packages } = nodeFromPath(context);
    const main = [...packages.byName].filter(([, { isMain }]) => isMain);
    const kernels = packages.kernels.toReversed().map(kernelImage);
    return reply(
      main.toSpliced(2, 0, ...kernels).map(([name, entry]) => ({
        ...packageRow(name, entry),
        OldVersion: entry.installed,
        CurrentState: 'Installed',
        ...(name === 'proxmox-ve' ? { RunningKernel: packages.runningKernel } : {}),
        ...(name === 'pve-manager'
          ? { ManagerVersion: `${managerVersion(packages)}/${context.view.cluster.release.repoid}` }
          : {}),
      })),
    );
  }),
  get('/nodes/{node}/apt/update', ['/nodes/{node}', 'Sys.Modify'], (context) => {
    const { packages } = nodeFromPath(context);
    const kernel = pendingKernel(packages);
    return reply(
      context.random.shuffle([
        ...pendingUpdates(packages).map(([name, entry]) => ({
          ...packageRow(name, entry),
          OldVersion: entry.installed,
        })),
        // A new dependency has no installed version.
        ...(kernel === null ? [] : [packageRow(...kernelImage(kernel))]),
      ]),
    );
  }),
];

function kernelImage(kernel: string): [name: string, entry: SimPackage] {
  const version = kernel.replace('-pve', '');
  return [
    `proxmox-kernel-${kernel}-signed`,
    { title: 'Proxmox Kernel Image (signed)', isMain: true, installed: version, candidate: version },
  ];
}

function packageRow(name: string, { title, isMain, candidate }: SimPackage): Record<string, string> {
  return {
    Package: name,
    Title: title,
    Description: title,
    Origin: isMain ? 'Proxmox' : 'Debian',
    Section: 'admin',
    Arch: 'amd64',
    Priority: 'optional',
    Version: candidate,
  };
}
