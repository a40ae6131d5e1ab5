/** The two ways to switch a node's HA maintenance mode: an operation, and a command for `root`. */

export type MaintenanceAction = 'enable' | 'disable';

/** The operation for each action. */
export const maintenanceOperations = { enable: 'enter_maintenance', disable: 'leave_maintenance' } as const;

/** Returns the words of the command, which works on every version. */
export function maintenanceArgs(action: MaintenanceAction, node: string): string[] {
  return ['ha-manager', 'crm-command', 'node-maintenance', action, node];
}

/** Returns the command as a line. The name comes from the cluster, and is sanitized to prevent command injection. */
export function maintenanceCommand(action: MaintenanceAction, node: string): string {
  return maintenanceArgs(action, node.replace(/[^\w.-]/g, '_')).join(' ');
}
