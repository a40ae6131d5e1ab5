import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { optionsOfKey } from '../../../../contract/intent/options/guestOptions.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { scriptVolumes } from '../../../../pve/localResources.ts';
import type { PvePermissions } from '../../../../pve/permissions.ts';
import { sourceOf } from '../../execution/guestCalls/devices.ts';
import { mappingPath } from '../../execution/guestCalls/hostDevices.ts';
import type { PreparedCall } from '../../execution/guestCalls/preparedCall.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { isSettingKey } from '../settings/guestParams.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Checks that a cluster's API token has the Proxmox privileges that a change needs. */

type Kind = 'qemu' | 'lxc';

/** A requirement that is met by any of these privileges on any of these paths. */
export interface PrivilegeRequirement {
  readonly privileges: readonly string[];
  readonly paths: readonly [string, ...string[]];
  readonly purpose: string;
}

/**
 * Checks that the token may make all of these calls. Proxmox checks each call separately, so it could create a clone
 * and then reject its settings.
 */
export async function privilegeFindings(
  kind: Kind,
  calls: readonly PreparedCall[],
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  // A guest that is created in a pool has the pool's privileges from the start.
  const poolPaths = calls.flatMap(({ params }) => (params.pool === undefined ? [] : `/pool/${params.pool}`));
  const requirements: PrivilegeRequirement[] = [];
  for (const call of calls)
    requirements.push(...(await withCloudInitRules(requirementsOf(kind, call, poolPaths), call, probe)));
  const isPrivileged = calls.some(({ params }) => params.unprivileged === 0);
  if (isPrivileged && ((await probe.majorVersion()) ?? 0) >= 9)
    requirements.push({
      privileges: ['Sys.Modify'],
      paths: ['/'],
      purpose: preflightMessages.forPrivilegedContainer(),
    });
  const poolFinding = poolPaths.length === 0 ? await missingPoolFinding(requirements, probe) : null;
  if (poolFinding !== null) return [poolFinding];
  return [...(await missingPrivilegeFindings(requirements, probe)), ...(await mappingFindings(calls, probe))];
}

/** Older versions accept `VM.Config.Network` for all cloud-init settings, and do not check the storage of a snippet. */
async function withCloudInitRules(
  requirements: PrivilegeRequirement[],
  { path, params }: PreparedCall,
  probe: ClusterProbe,
): Promise<PrivilegeRequirement[]> {
  const isCloudInit = ({ privileges }: PrivilegeRequirement) => privileges.join() === 'VM.Config.Cloudinit';
  if (!requirements.some(isCloudInit)) return requirements;
  const [, , node = ''] = path.split('/');
  if (!(await probe.hasStricterGuestChecks(node)))
    return requirements.map((each) =>
      isCloudInit(each) ? { ...each, privileges: [...each.privileges, 'VM.Config.Network'] } : each,
    );
  const snippets = scriptVolumes(String(params.cicustom ?? '')).map(
    (volume): PrivilegeRequirement => ({
      privileges: ['Datastore.AllocateSpace', 'Datastore.Allocate'],
      paths: [`/storage/${storageOfVolume(volume)}`],
      purpose: 'cicustom',
    }),
  );
  return [...requirements, ...snippets];
}

/** Proxmox does not list the privileges that mappings inherit, so each path is read by itself. */
export async function mappingFindings(
  calls: readonly Pick<PreparedCall, 'params'>[],
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const findings: CheckResult[] = [];
  for (const [key, value] of calls.flatMap(({ params }) => Object.entries(params))) {
    const path = mappingPath(key, String(value));
    if (path !== undefined && !(await probe.holdsPrivilege(path, 'Mapping.Use')))
      findings.push({
        privilege: { name: 'Mapping.Use', path },
        ...blocked(
          'token_lacks_privilege',
          preflightMessages.privilegeMissing({ privileges: 'Mapping.Use', path, purposes: key }),
          key,
        ),
      });
  }
  return findings;
}

/** Returns a finding if the token can create the guest only in a pool. */
async function missingPoolFinding(
  requirements: readonly PrivilegeRequirement[],
  probe: ClusterProbe,
): Promise<CheckResult | null> {
  const allocations = requirements.filter(({ privileges }) => privileges.includes('VM.Allocate'));
  if ((await missingPrivilegeFindings(allocations, probe)).length === 0) return null;
  const pools = [...((await probe.privileges()) ?? [])].flatMap(([path, granted]) =>
    granted.has('VM.Allocate') ? (/^\/pool\/(.+)/.exec(path)?.[1] ?? []) : [],
  );
  if (pools.length === 0) return null;
  return blocked(
    'token_lacks_privilege',
    preflightMessages.poolRequired({ pools: pools.sort().join(', ') }),
    'pool',
  );
}

/** Returns findings for the unmet requirements; none when the token's privileges cannot be read. */
export async function missingPrivilegeFindings(
  requirements: readonly PrivilegeRequirement[],
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const privilegesByPath = requirements.length === 0 || probe.api.forRoot ? null : await probe.privileges();
  if (privilegesByPath === null) return [];
  // An unlisted path is left to Proxmox, except that a token for some guests has nothing beyond them.
  const mayHave = (path: string, privilege: string): boolean =>
    hasPrivilege(privilegesByPath, path, privilege) ??
    !(probe.api.onlyMyGuests && ['VM.Allocate', 'SDN.Use', 'Datastore.AllocateSpace'].includes(privilege));
  const missing = new Map<
    string,
    { name: string; privileges: string; path: string; purposes: Set<string> }
  >();
  for (const { privileges, paths, purpose } of requirements) {
    if (paths.some((path) => privileges.some((privilege) => mayHave(path, privilege)))) continue;
    const key = [paths[0], ...privileges].join();
    const entry = missing.get(key) ?? {
      name: privileges[0] ?? '',
      privileges: privileges.join(' or '),
      path: paths[0],
      purposes: new Set<string>(),
    };
    entry.purposes.add(purpose);
    missing.set(key, entry);
  }
  return [...missing.values()].map(({ name, privileges, path, purposes }) => ({
    ...blocked(
      'token_lacks_privilege',
      preflightMessages.privilegeMissing({ privileges, path, purposes: [...purposes].join(', ') }),
    ),
    privilege: { name, path },
  }));
}

/**
 * Returns whether a check is left to the person who runs a command as `root`, who is then shown `caveat`. That takes a
 * privilege that the token is known to lack, because a failed read can be repeated.
 */
export async function isLeftToRoot(
  probe: ClusterProbe,
  path: string,
  privilege: string,
  caveat: ExplainedFinding,
): Promise<boolean> {
  const { forRoot } = probe.api;
  if (forRoot === undefined || !(await lacksPrivilege(probe, path, [privilege]))) return false;
  forRoot.unchecked.push(caveat);
  return true;
}

/** Returns whether the token is known to have none of these privileges on a path. */
export async function lacksPrivilege(
  probe: ClusterProbe,
  path: string,
  privileges: readonly string[],
): Promise<boolean> {
  const granted = await probe.privileges();
  return (
    granted !== null &&
    !privileges.some((privilege) => hasPrivilege(granted, path, privilege) ?? !probe.api.onlyMyGuests)
  );
}

function requirementsOf(
  kind: Kind,
  { path, params, cleared = [], existingConfig = {} }: PreparedCall,
  poolPaths: readonly string[],
): PrivilegeRequirement[] {
  const [, vmid = String(params.vmid), call = 'create'] =
    /\/(\d+)\/(config|resize|clone|template)$/.exec(path) ?? [];
  const guestRequirement = (purpose: string, ...privileges: string[]): PrivilegeRequirement => ({
    privileges,
    paths: [`/vms/${vmid}`, ...(call === 'clone' ? [] : poolPaths)],
    purpose,
  });
  const settingRequirements = (key: string, value: string): PrivilegeRequirement[] => {
    // Replacing a network device also needs the privilege for its current bridge.
    if (isNicKey(key))
      return [
        guestRequirement(key, 'VM.Config.Network'),
        ...bridgeRequirements(key, value),
        ...bridgeRequirements(key, existingConfig[key] ?? ''),
      ];
    const [option] = optionsOfKey(kind, key);
    if (option?.applies === 'creation') return [];
    if (option !== undefined) {
      const requirements = [guestRequirement(key, ...option.privileges)];

      if (option.rootPrivilege !== undefined)
        requirements.push({ privileges: [option.rootPrivilege], paths: ['/'], purpose: key });
      return requirements;
    }
    const source = sourceOf(value);
    const isCdrom = parsePropertyString(value).pairs.get('media') === 'cdrom';
    return [
      // The privilege for a cloud-init drive depends on the Proxmox version, so it is not checked.
      ...(source?.kind === 'cloudinit'
        ? []
        : [guestRequirement(key, isCdrom ? 'VM.Config.CDROM' : 'VM.Config.Disk')]),
      ...(source?.kind === 'new' && source.storage !== null ? [spaceRequirement(source.storage, key)] : []),
    ];
  };
  switch (call) {
    case 'resize':
      return [
        guestRequirement(String(params.disk), 'VM.Config.Disk'),
        ...Object.entries(existingConfig).flatMap(([key, value]) =>
          diskSpaceRequirements(kind, key, value, undefined),
        ),
      ];
    case 'clone':
      return [
        guestRequirement(preflightMessages.forCloning(), 'VM.Clone'),
        {
          privileges: ['VM.Allocate'],
          paths: [`/vms/${params.newid}`, ...poolPaths],
          purpose: preflightMessages.forNewGuest(),
        },
        ...Object.entries(existingConfig).flatMap(([key, value]) =>
          isNicKey(key)
            ? bridgeRequirements(key, value)
            : diskSpaceRequirements(kind, key, value, params.storage),
        ),
      ];
    default: {
      // A new container always gets a root volume, even if none is specified.
      const hasDefaultRoot = call === 'create' && kind === 'lxc' && params.rootfs === undefined;
      return [
        ...(call === 'create' ? [guestRequirement(preflightMessages.forNewGuest(), 'VM.Allocate')] : []),
        ...('cipassword' in params ? [guestRequirement('password_secret', 'VM.Config.Cloudinit')] : []),
        ...(hasDefaultRoot ? settingRequirements('rootfs', `${params.storage ?? 'local'}:4`) : []),
        ...Object.entries(params)
          .concat(cleared.map((key) => [key, '']))
          .filter(([key]) => isSettingKey(kind, key))
          .flatMap(([key, value]) => settingRequirements(key, String(value))),
      ];
    }
  }
}

/** Since Proxmox VE 8, an interface needs SDN.Use on its bridge or on its VLAN of that bridge. */
export function bridgeRequirements(purpose: string, nic: string): PrivilegeRequirement[] {
  const { pairs } = parsePropertyString(nic);
  const bridge = pairs.get('bridge');
  const tag = pairs.get('tag');
  if (bridge === undefined) return [];
  const path = `/sdn/zones/localnetwork/${bridge}`;
  const paths: PrivilegeRequirement['paths'] = tag === undefined ? [path] : [path, `${path}/${tag}`];
  return [{ privileges: ['SDN.Use'], paths, purpose }];
}

/**
 * Cloning or resizing a disk allocates space on the disk's own storage, unless a target storage is given. This also
 * applies to linked clones.
 */
function diskSpaceRequirements(
  kind: Kind,
  key: string,
  disk: string,
  storage: unknown,
): PrivilegeRequirement[] {
  const source = parseDisk(key, disk);
  return isDiskKey(kind, key) && source.role !== 'cdrom' && source.storage !== null
    ? [spaceRequirement(String(storage ?? source.storage), key)]
    : [];
}

function spaceRequirement(storage: string, purpose: string): PrivilegeRequirement {
  return { privileges: ['Datastore.AllocateSpace'], paths: [`/storage/${storage}`], purpose };
}

/**
 * Returns whether the token has a privilege on a path. Proxmox lists only paths with an ACL; privileges that
 * propagate apply below them. Returns `null` if neither the path nor a parent is listed.
 */
function hasPrivilege(privilegesByPath: PvePermissions, path: string, privilege: string): boolean | null {
  // Downloads needed Sys.Modify on `/` before this privilege existed, and Proxmox still accepts that.
  if (privilege === 'Sys.AccessNetwork' && privilegesByPath.get('/')?.has('Sys.Modify')) return true;
  // The bridge may be a VNet in another zone, and its zone is not known here.
  if (
    privilege === 'SDN.Use' &&
    [...privilegesByPath].some(([aclPath, granted]) => isOtherZone(aclPath) && granted.has(privilege))
  )
    return true;
  const directGrants = privilegesByPath.get(path);
  if (directGrants !== undefined) return directGrants.has(privilege);
  for (let parent = path; parent !== ''; ) {
    parent = parent.slice(0, parent.lastIndexOf('/'));
    const granted = privilegesByPath.get(parent);
    if (granted !== undefined) return granted.get(privilege) === true;
  }
  return null;
}

function isOtherZone(path: string): boolean {
  return /^\/sdn\/zones\/(?!localnetwork(?:\/|$))/.test(path);
}
