import { type WorldBehavior, WorldCommandError } from '../world/behavior.ts';
import type { SimNode } from '../world/model.ts';
import { installUpdates, managerVersion, pendingKernel, pendingUpdates } from '../world/packages.ts';
import type { ShellCommand } from './terminal.ts';

/** Simulates the commands in a node's shell, such as `apt`. */

/** Returns the commands that only a node's shell has. They change the simulation. */
export function nodeShellCommands(
  { packages }: SimNode,
  behavior: WorldBehavior,
  now: () => number,
): ReadonlyMap<string, ShellCommand> {
  const upgrade = (): string => {
    const kernel = pendingKernel(packages);
    const updates = pendingUpdates(packages);
    installUpdates(packages, now());
    return [
      `${updates.length} upgraded, ${kernel === null ? 0 : 1} newly installed, 0 to remove and 0 not upgraded.`,
      ...updates.map(([name, { candidate }]) => `Setting up ${name} (${candidate}) ...`),
    ].join('\n');
  };
  const apt: ShellCommand = (args) => {
    const action = args.find((arg) => !arg.startsWith('-')) ?? '';
    if (action === 'update')
      return `Reading package lists... Done\n${pendingUpdates(packages).length} packages can be upgraded.`;
    return ['dist-upgrade', 'full-upgrade'].includes(action) ? upgrade() : `E: Invalid operation ${action}`;
  };
  const bootTool: ShellCommand = ([subject, action, kernel = '']) => {
    if (subject !== 'kernel') return 'USAGE: proxmox-boot-tool kernel <list|pin VERSION|unpin>';
    if (action === 'pin' && !packages.kernels.includes(kernel))
      return `E: Not possible to pin '${kernel}' - no such kernel found`;
    if (action === 'pin' || action === 'unpin') packages.pinnedKernel = action === 'pin' ? kernel : null;
    const pinned = packages.pinnedKernel === null ? [] : ['', 'Pinned kernel:', packages.pinnedKernel];
    return ['Automatically selected kernels:', ...packages.kernels, ...pinned].join('\n');
  };
  const haManager: ShellCommand = (args) => {
    const [, action, node] =
      /^crm-command node-maintenance (enable|disable) (\S+)$/.exec(args.join(' ')) ?? [];
    if (node === undefined) return 'USAGE: ha-manager crm-command node-maintenance <enable|disable> <node>';
    try {
      behavior.setNodeMaintenance(node, action === 'enable', now());
      return '';
    } catch (error) {
      if (error instanceof WorldCommandError) return error.message;
      throw error;
    }
  };
  return new Map<string, ShellCommand>([
    ['apt', apt],
    ['apt-get', apt],
    ['ha-manager', haManager],
    ['proxmox-boot-tool', bootTool],
    ['pveupgrade', upgrade],
    [
      'pveversion',
      () => `pve-manager/${managerVersion(packages)} (running kernel: ${packages.runningKernel})`,
    ],
  ]);
}
