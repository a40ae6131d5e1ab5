import { plainText } from '../../base/text.ts';
import type { RightsCheck } from '../../contract/access/clusterAccess.ts';
import { roleWith } from '../../contract/access/rolePermissions.ts';
import { featureNames } from '../../contract/config/accessLevels.ts';
import { rightsMessages as messages } from './rightsMessages.ts';

/** Formats the result of an access check. */

/** Returns a feature's title, or the name of anything else. */
export function checkTitle({ name }: RightsCheck): string {
  const feature = featureNames.find((each) => each === name);
  return feature === undefined ? plainText(name, 60) : messages[feature]();
}

/** Returns the roles that have the missing permissions. */
function missingRoles({ missingPermissions }: RightsCheck): string[] {
  return [...new Set(missingPermissions.map((permission) => roleWith(permission) ?? permission))];
}

/** Returns one sentence for each kind of right that is missing. */
export function describeMissing(check: RightsCheck): string[] {
  const { state, missingPrivileges, needsWriteAccess } = check;
  if (state === 'limited' || state === 'unknown') return [messages[`${state}Detail`]()];
  const roles = missingRoles(check);
  return [
    ...(missingPrivileges.length === 0
      ? []
      : [messages.lacksPrivileges({ privileges: missingPrivileges.join(', ') })]),
    ...(roles.length === 0 ? [] : [messages.lacksRoles({ count: roles.length, roles: roles.join(', ') })]),
    ...(needsWriteAccess ? [messages.writesOff()] : []),
  ];
}

/** Returns a short list of what is missing, for a table. */
export function summarizeMissing(check: RightsCheck): string {
  const { state, missingPrivileges: privileges, needsWriteAccess } = check;
  if (state !== 'unavailable') return describeMissing(check).join(' ');
  return [
    ...(privileges.length > 2 ? [messages.privilegeCount({ count: privileges.length })] : privileges),
    ...missingRoles(check).map((role) => messages.role({ role })),
    ...(needsWriteAccess ? [messages.writeAccess()] : []),
  ].join(', ');
}
