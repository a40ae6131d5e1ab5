/** The commands for what Proxmox's API cannot do. A user enters them in a root shell on a node. */

export const upgradeCommand = 'apt update && apt dist-upgrade';
export const rebootCommand = 'systemctl reboot';

export function maintenanceCommand(action: 'enable' | 'disable', node: string): string {
  // The name comes from the cluster, and is sanitized to prevent command injection.
  return `ha-manager crm-command node-maintenance ${action} ${node.replace(/[^\w.-]/g, '_')}`;
}

export function nooutCommand(action: 'set' | 'unset'): string {
  return `ceph osd ${action} noout`;
}
