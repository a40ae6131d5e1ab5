import { defineMessages } from '../../base/messageCatalog.ts';
import { type Permission, permissionSchema } from '../intent/permissions.ts';

/** What each permission allows, to follow "the permission to". */
export const permissionMessages = defineMessages('permission', {
  view: 'view clusters',
  intent_create_vm: 'create VMs',
  intent_update_vm: 'edit VMs',
  intent_delete_vm: 'request the deletion or overwriting of VMs',
  intent_create_lxc: 'create containers',
  intent_update_lxc: 'edit containers',
  intent_delete_lxc: 'request the deletion or overwriting of containers',
  authorize_deletion_request: 'approve requests',
  operate_guests: 'operate guests',
  operate_nodes: 'operate nodes',
  manage_ha: 'manage HA',
  manage_jobs: 'edit backup and replication jobs',
  delete_volumes: 'delete unused volumes',
  open_console: 'open consoles',
  update_netbox: 'write to NetBox',
  // No role has it, so an administrator must type its ID.
  netbox_plugin: 'act as the NetBox plugin (netbox_plugin)',
  admin: 'manage keys and settings',
} satisfies Record<Permission, string>);

/** Returns the parameters of a message about a missing permission: its ID for programs, and its `action` for people. */
export function permissionParams(permission: string): {
  readonly permission: string;
  readonly action: string;
} {
  const known = permissionSchema.safeParse(permission).data;
  return { permission, action: known === undefined ? permission : permissionMessages[known]() };
}
