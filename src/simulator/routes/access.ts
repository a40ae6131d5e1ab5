import { get, type Route, reply } from './route.ts';

/** Routes that list the caller's privileges. */

/** All privileges. Proxmox VE 9 replaced `VM.Monitor` with the guest agent privileges. */
const privileges =
  'Datastore.Allocate Datastore.AllocateSpace Datastore.AllocateTemplate Datastore.Audit Group.Allocate Mapping.Audit Mapping.Modify Mapping.Use Permissions.Modify Pool.Allocate Pool.Audit Realm.Allocate Realm.AllocateUser SDN.Allocate SDN.Audit SDN.Use Sys.AccessNetwork Sys.Audit Sys.Console Sys.Incoming Sys.Modify Sys.PowerMgmt Sys.Syslog User.Modify VM.Allocate VM.Audit VM.Backup VM.Clone VM.Config.CDROM VM.Config.CPU VM.Config.Cloudinit VM.Config.Disk VM.Config.HWType VM.Config.Memory VM.Config.Network VM.Config.Options VM.Console VM.Migrate VM.PowerMgmt VM.Replicate VM.Snapshot VM.Snapshot.Rollback'.split(
    ' ',
  );
const agentPrivileges = ['Audit', 'FileRead', 'FileSystemMgmt', 'FileWrite', 'Unrestricted'].map(
  (name) => `VM.GuestAgent.${name}`,
);
/** Paths that are always listed, in addition to those on which the caller has privileges. */
const standardPaths = ['/', '/access', '/access/groups', '/nodes', '/pool', '/sdn', '/storage', '/vms'];

/** Routes that list the caller's privileges by path. The unauthenticated ticket call is handled in `nodeApi.ts`. */
export const accessRoutes: readonly Route[] = [
  // Only the caller is listed. A token without the privilege does not even see its own user.
  get('/access/users', null, ({ view, user, query, hasPrivilege }) => {
    const [userid, tokenid] = user.split('!');
    if (tokenid !== undefined && !hasPrivilege('/access/groups', 'Sys.Audit')) return reply([]);
    const tokens = [{ tokenid, privsep: 1, expire: view.cluster.tokenExpirySeconds ?? 0 }];
    return reply([
      {
        userid,
        enable: 1,
        expire: 0,
        'realm-type': userid?.split('@').at(-1),
        ...(tokenid !== undefined && query.get('full') === '1' && { tokens }),
      },
    ]);
  }),
  get('/access/permissions', null, ({ view, query, hasPrivilege, grantedPaths }) => {
    const requestedPath = query.get('path');
    const all = [...privileges, ...(view.cluster.release.haRules ? agentPrivileges : ['VM.Monitor'])];
    const permissions: Record<string, Record<string, 1>> = {};
    for (const path of requestedPath === null
      ? new Set([...standardPaths, ...grantedPaths])
      : [requestedPath]) {
      const granted = all.filter((privilege) => hasPrivilege(path, privilege));
      if (granted.length > 0)
        permissions[path] = Object.fromEntries(granted.map((privilege) => [privilege, 1]));
    }
    return reply(permissions);
  }),
];
