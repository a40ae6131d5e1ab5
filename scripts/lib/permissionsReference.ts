import { expandRoles, roles } from '../../src/contract/access/roles.ts';
import { type Permission, permissions } from '../../src/contract/intent/permissions.ts';
import { table } from './markdownTable.ts';

const descriptions: Readonly<Record<Permission, string>> = {
  view: 'Read everything, plan changes, and acknowledge alarms. Every key needs it.',
  intent_create_vm: 'Create VMs, and download ISO images.',
  intent_update_vm: 'Edit VMs, and request their rollback.',
  intent_delete_vm: 'Request that a VM is deleted, or overwritten with a backup.',
  intent_create_lxc: 'Create containers, and download their templates.',
  intent_update_lxc: 'Edit containers, and request their rollback.',
  intent_delete_lxc: 'Request that a container is deleted, or overwritten with a backup.',
  authorize_deletion_request: "Approve and reject other people's requests.",
  operate_guests:
    'Power, migrate, clone and back up guests, restore to a new VMID, move disks, change pools, take and delete snapshots, and revert pending changes.',
  operate_nodes: 'Reboot, shut down and wake nodes. A rolling update also needs `operate_guests`.',
  manage_ha: 'Change HA resources, rules and groups, and arm and disarm HA.',
  manage_jobs: 'Create and change backup and replication jobs.',
  delete_volumes: 'Request the deletion of unused disks, images and backups, and execute it once approved.',
  open_console: 'Open the consoles of guests and nodes.',
  update_netbox: 'Write to NetBox.',
  netbox_plugin: 'Act as the NetBox plugin: register clusters, and sync its NetBox instance.',
  admin: 'Manage keys, sessions, people and settings. It includes no other permission.',
};

/** Returns the blocks of the page that lists each permission with the roles that have it. */
export function permissionsPage(): string[] {
  return [
    '# Permissions and roles',
    '[Access](../admin/access.md) explains how to assign them, and [HTTP API](http-api.md) lists what each route requires. Some permissions can [lose data without an approval](security-model.md#what-a-single-key-can-destroy).',
    'A refusal says what the user may not do. If a route or an operation needs it, the 403 response also has `permissions`, a list of IDs of which one is enough.',
    table(
      ['Permission', 'Allows', ...roles.map((role) => `\`${role}\``)],
      permissions.map((permission) => [
        `\`${permission}\``,
        descriptions[permission],
        ...roles.map((role) => (expandRoles({ roles: [role] }).includes(permission) ? 'yes' : '')),
      ]),
    ),
  ];
}
