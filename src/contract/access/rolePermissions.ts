import type { Permission } from '../intent/permissions.ts';

/** The permissions of each role. The extension loads this at activation, so it must not import a schema. */

const operator: readonly Permission[] = [
  'view',
  'intent_create_vm',
  'intent_update_vm',
  'intent_delete_vm',
  'intent_create_lxc',
  'intent_update_lxc',
  'intent_delete_lxc',
  'operate_guests',
  'operate_nodes',
  'manage_ha',
  'open_console',
  'update_netbox',
];

/**
 * No role has `netbox_plugin`, so a signed-in person is never taken for NetBox. A released role never gains a permission,
 * because the keys in a configuration file would gain it too.
 */
export const rolePermissions = {
  viewer: ['view'],
  operator,
  approver: ['view', 'authorize_deletion_request'],
  administrator: [...operator, 'authorize_deletion_request', 'admin'],
  job_manager: ['view', 'manage_jobs'],
  storage_manager: ['view', 'delete_volumes'],
} satisfies Record<string, readonly Permission[]>;

/** The permissions of a person who runs the aggregator. The token and the write switches still limit what they can change. */
export const ownerPermissions: readonly Permission[] = [...new Set(Object.values(rolePermissions).flat())];

/** Returns the name of the smallest role that has a permission. */
export function roleWith(permission: Permission): string | undefined {
  return Object.entries<readonly Permission[]>(rolePermissions).find(([, list]) =>
    list.includes(permission),
  )?.[0];
}
