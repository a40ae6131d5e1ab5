import * as z from 'zod';
import { intentValidationMessages } from './intentValidationMessages.ts';

/** The permissions that an API key can have. */

/**
 * Permissions of an API key.
 * - `admin` manages keys and settings. It does not include the other permissions, but an admin can issue any key to
 * themselves. For the two-person rule, a key therefore counts as its issuer.
 * - `operate_guests` starts, stops and migrates guests. `operate_nodes` powers nodes off and on.
 * - `manage_ha` configures HA resources, and arms or disarms HA.
 * - `manage_jobs` edits backup and replication jobs.
 * - `delete_volumes` requests the deletion of unused disks, images and backups.
 * - `open_console` opens guest and node consoles, with whatever access those provide.
 * - `authorize_deletion_request` is deliberately separate from `intent_delete_…`.
 * - `netbox_plugin` is for the NetBox plugin's key, which registers clusters and starts syncs of that NetBox.
 */
export const permissions = [
  'view',
  'intent_create_vm',
  'intent_update_vm',
  'intent_delete_vm',
  'intent_create_lxc',
  'intent_update_lxc',
  'intent_delete_lxc',
  'authorize_deletion_request',
  'operate_guests',
  'operate_nodes',
  'manage_ha',
  'manage_jobs',
  'delete_volumes',
  'open_console',
  'update_netbox',
  'netbox_plugin',
  'admin',
] as const;
export const permissionSchema = z.enum(permissions);
export type Permission = z.infer<typeof permissionSchema>;

/** Returns a warning for a key with these permissions, or `null` when the key is usable. */
export function permissionWarning(list: readonly Permission[]): string | null {
  return list.includes('view') ? null : intentValidationMessages.viewPermissionMissing();
}

/**
 * The name of an actor, as recorded in the audit log. Only ASCII is allowed, because the two-person rule compares
 * names, and Unicode has lookalike letters and invisible characters.
 */
export const actorSchema = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(/^[A-Za-z0-9 ._@+-]*$/, { error: intentValidationMessages.invalidActor(), abort: true })
  .regex(/^[A-Za-z0-9]([A-Za-z0-9 ._@+-]*[A-Za-z0-9])?$/, intentValidationMessages.invalidActorStartOrEnd());

/** A non-empty list of permissions without duplicates. */
export const permissionListSchema = z
  .array(permissionSchema)
  .min(1)
  .refine((list) => new Set(list).size === list.length, {
    error: intentValidationMessages.duplicatePermission(),
  });
