import { PveError } from '../pveError.ts';
import {
  hasManagerVersion,
  managerVersion,
  pendingKernel,
  pendingUpdates,
  type SimPackage,
} from '../world/packages.ts';
import { requirePrivileges } from '../writes/writeContext.ts';
import { get, integerParameter, nodeFromPath, type Route, type RouteContext, reply } from './route.ts';

/** Routes that list a node's main packages (a subset of `pveversion -v`), and its past and pending updates. */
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
  get('/nodes/{node}/apt/history', ['/nodes/{node}', 'Sys.Audit'], (context) => {
    const { name, packages } = nodeFromPath(context);
    if (!hasAuditableApt(context))
      throw new PveError(501, `Method 'GET /nodes/${name}/apt/history' not implemented`);
    const limit = integerParameter(context.query, 'limit', packages.history.length);
    return reply(
      packages.history
        .toReversed()
        .slice(0, limit)
        .map(({ atMs, upgrades }) => ({
          'start-time': Math.floor(atMs / 1000),
          'end-time': Math.floor(atMs / 1000),
          'command-line': 'apt dist-upgrade',
          packages: upgrades.map(({ name, from, to }) => ({
            action: 'upgrade',
            package: name,
            arch: 'amd64',
            'old-version': from,
            'new-version': to,
          })),
        })),
    );
  }),
  get('/nodes/{node}/apt/update', null, (context) => {
    const privileges = hasAuditableApt(context) ? ['Sys.Audit', 'Sys.Modify'] : ['Sys.Modify'];
    requirePrivileges(context, { path: '/nodes/{node}', privileges, any: true });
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

/** The node that receives a call checks its route and privileges before it forwards the call, so both nodes count. */
function hasAuditableApt(context: RouteContext): boolean {
  const target = nodeFromPath(context);
  return [context.receiver ?? target, target].every(({ packages }) => hasManagerVersion(packages, '9.2.31'));
}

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
