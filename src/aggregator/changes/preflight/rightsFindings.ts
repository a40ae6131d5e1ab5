import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { PvePermissions } from '../../../pve/permissions.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { isDiskKey, isNicKey } from '../guest/deviceRules.ts';
import { sourceOf } from '../guest/devices.ts';
import type { PreparedCall } from '../guest/preparedChange.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { blocked } from './findings.ts';

type Kind = 'qemu' | 'lxc';

/** Something that the token needs one of these privileges for, on one of these paths. */
export interface Need {
  readonly privileges: readonly string[];
  readonly paths: readonly [string, ...string[]];
  readonly what: string;
}

/** Parameters of a creation that are no settings of the guest. */
const notSettings: ReadonlySet<string> = new Set([
  ...['vmid', 'digest', 'ostemplate', 'password', 'ssh-public-keys', 'storage', 'unprivileged'],
]);

/** What Proxmox asks for a setting, by its name; anything else takes `VM.Config.Options`. */
const settings: Readonly<Record<Kind, readonly (readonly [RegExp, readonly string[]])[]>> = {
  qemu: [
    [/^cores$/, ['VM.Config.CPU']],
    [/^memory$/, ['VM.Config.Memory']],
    [/^scsihw$/, ['VM.Config.HWType']],
    [/^(?:ci\w+|ipconfig\d+|nameserver|searchdomain|sshkeys)$/, ['VM.Config.Cloudinit', 'VM.Config.Network']],
  ],
  lxc: [
    [/^cores$/, ['VM.Config.CPU']],
    [/^(?:memory|swap)$/, ['VM.Config.Memory']],
    [/^(?:hostname|nameserver|searchdomain)$/, ['VM.Config.Network']],
  ],
};

/**
 * Whether the token may make these calls. Proxmox looks at that call by call, so that a clone would be made and then refused its
 * settings.
 */
export async function rightsFindings(
  kind: Kind,
  calls: readonly PreparedCall[],
  probe: ClusterProbe,
): Promise<PlanFinding[]> {
  const needs = calls.flatMap((call) => needsOf(kind, call));
  const isPrivileged = calls.some(({ params }) => params.unprivileged === 0);
  if (isPrivileged && ((await probe.majorVersion()) ?? 0) >= 9)
    needs.push({ privileges: ['Sys.Modify'], paths: ['/'], what: 'a privileged container' });
  return lackFindings(needs, probe);
}

/** What the token lacks of this; nothing where its rights cannot be read. */
export async function lackFindings(needs: readonly Need[], probe: ClusterProbe): Promise<PlanFinding[]> {
  const rights = needs.length === 0 ? null : await probe.rights();
  if (rights === null) return [];
  const missing = new Map<string, Set<string>>();
  for (const { privileges, paths, what } of needs) {
    if (paths.some((path) => privileges.some((privilege) => mayUse(rights, path, privilege)))) continue;
    const lack = `${privileges.join(' or ')} on ${paths[0]}`;
    missing.set(lack, (missing.get(lack) ?? new Set()).add(what));
  }
  return [...missing].map(([lack, whats]) =>
    blocked(
      'token_lacks_privilege',
      `The token of this cluster lacks ${lack}, which it needs for ${[...whats].join(', ')}. Give it that in Proxmox, then try again.`,
    ),
  );
}

function needsOf(kind: Kind, { path, params, cleared = [], standing = {} }: PreparedCall): Need[] {
  const [, vmid = String(params.vmid), call = 'create'] = /\/(\d+)\/(config|resize|clone)$/.exec(path) ?? [];
  const onGuest = (what: string, ...privileges: string[]): Need => ({
    privileges,
    paths: [`/vms/${vmid}`],
    what,
  });
  const ofSetting = (key: string, value: string): Need[] => {
    // Replacing a network device also needs the privilege for its present bridge.
    if (isNicKey(key))
      return [
        onGuest(key, 'VM.Config.Network'),
        ...useOfBridge(key, value),
        ...useOfBridge(key, standing[key] ?? ''),
      ];
    if (!isDiskKey(kind, key))
      return [
        onGuest(key, ...(settings[kind].find(([names]) => names.test(key))?.[1] ?? ['VM.Config.Options'])),
      ];
    const source = sourceOf(value);
    const isDrive = parsePropertyString(value).pairs.get('media') === 'cdrom';
    return [
      // What the drive with the data for cloud-init takes depends on the version.
      ...(source?.kind === 'cloudinit' ? [] : [onGuest(key, isDrive ? 'VM.Config.CDROM' : 'VM.Config.Disk')]),
      ...(source?.kind === 'new' && source.storage !== null ? [spaceOn(source.storage, key)] : []),
    ];
  };
  switch (call) {
    case 'resize':
      return [
        onGuest(String(params.disk), 'VM.Config.Disk'),
        ...Object.entries(standing).flatMap(([key, value]) => spaceForDisk(kind, key, value, undefined)),
      ];
    case 'clone':
      return [
        onGuest('cloning', 'VM.Clone'),
        { privileges: ['VM.Allocate'], paths: [`/vms/${params.newid}`], what: 'a new guest' },
        ...Object.entries(standing).flatMap(([key, value]) =>
          isNicKey(key) ? useOfBridge(key, value) : spaceForDisk(kind, key, value, params.storage),
        ),
      ];
    default: {
      // A container gets a root volume also where none is named.
      const hasUsualRoot = call === 'create' && kind === 'lxc' && params.rootfs === undefined;
      return [
        ...(call === 'create' ? [onGuest('a new guest', 'VM.Allocate')] : []),
        ...(hasUsualRoot ? ofSetting('rootfs', `${params.storage ?? 'local'}:4`) : []),
        ...Object.entries(params)
          .concat(cleared.map((key) => [key, '']))
          .filter(([key]) => !notSettings.has(key))
          .flatMap(([key, value]) => ofSetting(key, String(value))),
      ];
    }
  }
}

/** Since release 8 a card needs the right to its bridge, or to its VLAN on it. */
function useOfBridge(what: string, card: string): Need[] {
  const { pairs } = parsePropertyString(card);
  const [bridge, tag] = [pairs.get('bridge'), pairs.get('tag')];
  if (bridge === undefined) return [];
  const path = `/sdn/zones/localnetwork/${bridge}`;
  const paths: Need['paths'] = tag === undefined ? [path] : [path, `${path}/${tag}`];
  return [{ privileges: ['SDN.Use'], paths, what }];
}

/**
 * A copy takes room where its original lies unless it is told another place. So does what a linked clone writes, and what is added
 * to a disk.
 */
function spaceForDisk(kind: Kind, key: string, disk: string, storage: unknown): Need[] {
  const { head, pairs } = parsePropertyString(disk);
  const volid = head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
  const isCopied = pairs.get('media') !== 'cdrom' || /-cloudinit(?:\.\w+)?$/.test(volid);
  return isDiskKey(kind, key) && isCopied && /^[^/:]+:/.test(volid)
    ? [spaceOn(String(storage ?? volid.split(':', 1)[0]), key)]
    : [];
}

function spaceOn(storage: string, what: string): Need {
  return { privileges: ['Datastore.AllocateSpace'], paths: [`/storage/${storage}`], what };
}

/** Proxmox lists the paths on which something was given; below them it holds where it is passed on. */
function mayUse(rights: PvePermissions, path: string, privilege: string): boolean {
  // A bridge may be a network of another zone, and which zone it is in is not known here.
  if (privilege === 'SDN.Use' && [...rights].some(([at, given]) => isOtherZone(at) && given.has(privilege)))
    return true;
  const own = rights.get(path);
  if (own !== undefined) return own.has(privilege);
  for (let above = path; above !== ''; ) {
    above = above.slice(0, above.lastIndexOf('/'));
    const given = rights.get(above);
    if (given !== undefined) return given.get(privilege) === true;
  }
  // Nothing is listed that would tell.
  return true;
}

function isOtherZone(path: string): boolean {
  return /^\/sdn\/zones\/(?!localnetwork(?:\/|$))/.test(path);
}
