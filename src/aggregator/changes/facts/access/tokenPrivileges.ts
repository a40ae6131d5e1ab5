import { version9Privileges } from '../../../../contract/config/accessLevels.ts';
import type { RequiredPrivilege } from '../../../../contract/operate/operationDeclaration.ts';
import type { PvePermissions } from '../../../../pve/permissions.ts';

/** Compares a token's privileges with what an action needs, before its guest, node or storage is known. */

/** What Proxmox reports about a token. */
export interface TokenFacts {
  readonly granted: PvePermissions;
  readonly majorVersion: number | null;
}

/** Returns the requirements that the token meets for no object. */
export function findUnmetPrivileges(
  required: readonly RequiredPrivilege[],
  token: TokenFacts,
): RequiredPrivilege[] {
  return forVersion(required, token).filter((each) => !meetsByPath(each, token).includes(true));
}

/** Returns whether the token fails a requirement for some objects, such as the guests outside its pool. */
export function isLimitedToSome(required: readonly RequiredPrivilege[], token: TokenFacts): boolean {
  return forVersion(required, token).some((each) => meetsByPath(each, token).includes(false));
}

/** On version 9, its own privilege replaces the alternatives that version 8 needed. */
function forVersion(
  required: readonly RequiredPrivilege[],
  { majorVersion }: TokenFacts,
): RequiredPrivilege[] {
  return required.flatMap((each) => {
    const [first = '', ...older] = each.privileges;
    if (!version9Privileges.includes(first) || majorVersion === null) return each;
    if (majorVersion >= 9) return { path: each.path, privileges: [first] };
    return older.length === 0 ? [] : { path: each.otherPath ?? each.path, privileges: older };
  });
}

/** Checks a requirement on its path, and on each listed path below it. Guests and storages also inherit from pools. */
function meetsByPath({ privileges, path }: RequiredPrivilege, { granted }: TokenFacts): boolean[] {
  const isMet = (at: string): boolean => privileges.some((name) => granted.get(at)?.has(name));
  // Downloads needed Sys.Modify on `/` before this privilege existed, and Proxmox still accepts that.
  if (privileges.includes('Sys.AccessNetwork') && granted.get('/')?.has('Sys.Modify')) return [true];
  const below = [...granted.keys()].filter(
    (at) => at.startsWith(`${path}/`) || (path !== '/' && at.startsWith('/pool') && isMet(at)),
  );
  return [granted.has(path) ? path : '/', ...below].map(isMet);
}
