import type { Permission } from '../../../../contract/intent/permissions.ts';
import { isSameActor } from '../../../store/accounts/actorNames.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';

/** Decides whether an API key belongs to a trusted NetBox or to a person, for the two-person rule. */

/** Permissions that mark a key as a person's, whatever its name. */
const personalPermissions: readonly Permission[] = [
  'operate_nodes',
  'manage_ha',
  'manage_jobs',
  'delete_volumes',
  'open_console',
  'admin',
];

/** Whether a key has a permission that only a person needs. */
export function isPersonalKey(actor: IntentActor): boolean {
  return personalPermissions.some((candidate) => actor.has(candidate));
}

/**
 * Returns whether the configuration lists a key as that of a NetBox whose own approvals are accepted. Its permissions
 * are not enough, because `netbox_plugin` can register the NetBox from which approvals are read.
 */
export function isTrustedNetBox(actor: IntentActor, { trustedNetBoxActors = [] }: IntentSettings): boolean {
  return actor.has('netbox_plugin') && trustedNetBoxActors.some((name) => isSameActor(name, actor.actor));
}
