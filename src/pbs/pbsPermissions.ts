/** The privileges of a token by path, each with whether it propagates. */
export type PbsPermissions = Readonly<Record<string, Readonly<Record<string, boolean>>>>;

/** The paths that the server reports even if they have no ACL entry. If one is absent, the token has no privilege there. */
const defaultPaths = ['/', '/access', '/datastore', '/remote', '/system'];

/** Returns whether a token has a privilege on a path, directly or through the nearest reported parent. */
export function hasPbsPrivilege(permissions: PbsPermissions, path: string, privilege: string): boolean {
  for (let current = path; ; current = current.slice(0, current.lastIndexOf('/')) || '/') {
    const privileges = permissions[current];
    if (privileges === undefined && !defaultPaths.includes(current)) continue;
    return current === path ? privileges?.[privilege] !== undefined : privileges?.[privilege] === true;
  }
}

/** Returns the privileges for monitoring that a token lacks. */
export function missingPbsPrivileges(permissions: PbsPermissions): ('datastores' | 'tasks' | 'remotes')[] {
  return [
    ...(permissions['/datastore']?.['Datastore.Audit'] === true ? [] : (['datastores'] as const)),
    ...(hasPbsPrivilege(permissions, '/system/tasks', 'Sys.Audit') ? [] : (['tasks'] as const)),
    ...(permissions['/remote']?.['Remote.Audit'] === true ? [] : (['remotes'] as const)),
  ];
}
