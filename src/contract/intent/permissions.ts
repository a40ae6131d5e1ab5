import * as z from 'zod';

/**
 * What a key may do. `admin` manages keys and settings; it does not include the others, but whoever hands out keys can hand
 * one to themselves. A key therefore cannot approve its issuer's requests, and `approvals.strict` closes the remaining ways.
 * `operate_guests` starts, stops and moves guests, `operate_nodes` switches nodes off and on, `manage_ha` says what HA does with
 * guests and whether it acts at all. `open_console` opens consoles of guests and nodes, in which anything can be done that they
 * allow. `authorize_deletion_request` is held apart from `intent_delete_…`. `netbox_plugin` is for the key that NetBox's plugin
 * uses: it registers clusters and starts updates of that NetBox.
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
  'open_console',
  'update_netbox',
  'netbox_plugin',
  'admin',
] as const;
export const permissionSchema = z.enum(permissions);
export type Permission = z.infer<typeof permissionSchema>;

/** What is to be said of a key that was made with these permissions; `null` when it can be used. */
export function noteOnPermissions(list: readonly Permission[]): string | null {
  return list.includes('view')
    ? null
    : 'This key lacks the permission view, without which none of the others can be used. Make another with view added.';
}

/**
 * Who acts: a name that will stand in the journal. Plain characters alone, because four eyes rest on names, and other
 * alphabets hold letters that look like these and marks that cannot be seen.
 */
export const actorSchema = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(
    /^[A-Za-z0-9]([A-Za-z0-9 ._@+-]*[A-Za-z0-9])?$/,
    'use letters a to z, digits, blank, dot, dash, underscore, @ and +',
  );

/** Permissions as somebody gives them: at least one, each once. */
export const permissionListSchema = z
  .array(permissionSchema)
  .min(1)
  .refine((list) => new Set(list).size === list.length, { error: 'each permission at most once' });
