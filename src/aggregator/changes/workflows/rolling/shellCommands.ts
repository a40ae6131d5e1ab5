/** Root shell commands that the user runs on a node when a rolling update cannot perform a step through the API. */

export const upgradeCommand = 'apt update && apt dist-upgrade';
export const rebootCommand = 'systemctl reboot';

export function maintenanceCommand(action: 'enable' | 'disable', node: string): string {
  // The name comes from the cluster, and is sanitized to prevent command injection.
  return `ha-manager crm-command node-maintenance ${action} ${node.replace(/[^\w.-]/g, '_')}`;
}

export function nooutCommand(action: 'set' | 'unset'): string {
  return `ceph osd ${action} noout`;
}
