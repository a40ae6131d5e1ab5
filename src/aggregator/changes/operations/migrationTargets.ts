import type { ClusterApi } from '../intentCluster.ts';
import { haSid } from '../preflight/haConsequences.ts';
import type { ClusterFacts, NodeFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { readGuestState } from '../probe/guestState.ts';
import { type GuestNeeds, guestNeeds } from './guestNeeds.ts';
import { haObjection, haPreference } from './haPreference.ts';
import { type MigrationCheck, type NodeRefusal, readMigrationCheck } from './migrationCheck.ts';
import type { OperatedGuest } from './operatedGuest.ts';
import type { VerbObstacle } from './verb.ts';

/** A node that a guest might be moved to. */
export interface MigrationTarget {
  readonly node: string;
  /** Why the guest cannot go there, as a predicate: "is offline"; `null` when it can. */
  readonly obstacle: string | null;
  /** The storage, device or bridge that it lacks, in the same form. Not even HA can run the guest there. */
  readonly missing: string | null;
  /** What could not be verified: "bridge vmbr1 not checked"; `null` when everything was. */
  readonly caution: string | null;
  /** Memory that is free with the guest on it; below 0 when it does not fit. `null` when not reported. */
  readonly memoryFreeAfterBytes: number | null;
}

/** Where a guest may go, and what keeps it from going anywhere. */
export interface Migration {
  /** What prevents any migration; `null` when nothing does. */
  readonly obstacle: VerbObstacle | null;
  /** The guest's lock, such as `migrate` or `backup`. A locked guest has an obstacle and no targets. */
  readonly lock: string | null;
  readonly targets: readonly MigrationTarget[];
  /** Whether disks on local storage have to be copied. */
  readonly hasLocalDisks: boolean;
}

export interface MigrationQuery {
  /** Shares the cluster-wide reads between several guests. */
  readonly probe?: ClusterProbe;
  /** Checks only this node. */
  readonly target?: string;
}

type MovedGuest = Pick<OperatedGuest, 'node' | 'kind' | 'vmid' | 'status'>;

/**
 * Asks Proxmox where a guest may go, and adds what its check leaves out: offline nodes, maintenance, HA failback, bridges, the
 * storages and host mounts of containers, and memory. Rejects with `HttpFailure`.
 */
export async function readMigration(
  api: ClusterApi,
  guest: MovedGuest,
  { probe = new ClusterProbe(api), target: only }: MigrationQuery = {},
): Promise<Migration> {
  const { node, kind, vmid, status } = guest;
  const [check, state, facts] = await Promise.all([
    readMigrationCheck(api, guest),
    readGuestState(api, node, kind, vmid),
    probe.facts(),
  ]);
  if ('lock' in check) return locked(vmid, check.lock);
  // Before Proxmox VE 9, containers have no check that would report the lock.
  if (kind === 'lxc' && state.live.lock !== undefined) return locked(vmid, state.live.lock);
  const needs = guestNeeds(guest, state);
  const partners = await readPartners(api, check, facts);
  const preference = haPreference(facts.ha, haSid(kind, vmid));
  const neededBytes = status === 'stopped' ? 0 : (facts.guests.get(vmid)?.memoryBytes ?? 0);
  const judge = async (target: NodeFacts): Promise<MigrationTarget> => {
    const { name, memoryBytes: total, memoryUsedBytes: used } = target;
    const refusal = check.refusals[name];
    const isOffline = target.online === false;
    const network = await checkBridges(
      isOffline ? [] : [{ ...needs, node, partner: null }, ...partners],
      probe,
      name,
    );
    const missing = isOffline
      ? null
      : (lacks('storage', [
          ...(refusal?.unavailable_storages ?? []),
          ...missingStorages(needs, facts, node, name),
        ]) ??
        lacks('mapped device for', refusal?.['unavailable-resources'] ?? []) ??
        network.missing);
    return {
      node: name,
      obstacle:
        stateObstacle(target) ?? missing ?? haObstacle(refusal) ?? haObjection(preference, node, name),
      missing,
      caution: network.caution,
      memoryFreeAfterBytes: total === null || used === null ? null : total - used - neededBytes,
    };
  };
  return {
    obstacle: localObstacle(guest, check, needs),
    lock: null,
    hasLocalDisks: check.hasLocalDisks,
    targets: await Promise.all(
      facts.nodes.filter(({ name }) => name !== node && name === (only ?? name)).map(judge),
    ),
  };
}

/** The obstacle for a guest that another migration has locked. */
export function alreadyMigrating(vmid: number): VerbObstacle {
  return { code: 'guest_locked', message: `Guest ${vmid} is already migrating. Wait until that has ended.` };
}

function locked(vmid: number, lock: string): Migration {
  const message = `Guest ${vmid} is locked (${lock}). Wait until that has ended, or unlock it in Proxmox.`;
  const obstacle = lock === 'migrate' ? alreadyMigrating(vmid) : { code: 'guest_locked', message };
  return { obstacle, lock, targets: [], hasLocalDisks: false };
}

function localObstacle(
  { vmid, status }: MovedGuest,
  { hostDevices, mappedDevices, localImages }: MigrationCheck,
  { hostMounts }: GuestNeeds,
): VerbObstacle | null {
  const code = 'local_resources_block_online_migrate';
  if (hostDevices.length > 0)
    return {
      code,
      message: `Guest ${vmid} uses ${hostDevices.join(', ')} of its node. Take that away first.`,
    };
  if (hostMounts.length > 0)
    return {
      code,
      message: `Guest ${vmid} mounts a path of its node in ${hostMounts.join(', ')}. Remove the mount point, or mark it as shared if every node has the path.`,
    };
  if (mappedDevices.length > 0 && status !== 'stopped')
    return {
      code,
      message: `Guest ${vmid} cannot migrate while it runs, because of the mapped device in ${mappedDevices.join(', ')}. Shut it down first.`,
    };
  return localImages.length === 0
    ? null
    : {
        code: 'local_disks_block_online_migrate',
        message: `Guest ${vmid} has a disc image of its node in ${localImages.join(', ')}. Eject it first.`,
      };
}

function stateObstacle({ online, maintenance }: NodeFacts): string | null {
  if (online === false) return 'is offline';
  return maintenance === true ? 'is in maintenance' : null;
}

function lacks(what: string, names: readonly string[]): string | null {
  return names.length === 0 ? null : `has no ${what} ${[...new Set(names)].join(', ')}`;
}

/** A storage that the token cannot see is listed on no node, so only those listed on the source are judged. */
function missingStorages(needs: GuestNeeds, { storages }: ClusterFacts, from: string, to: string): string[] {
  const isOn = (node: string, name: string): boolean =>
    storages.some((one) => one.node === node && one.storage === name);
  return needs.storages.filter((name) => isOn(from, name) && !isOn(to, name));
}

function haObstacle(refusal: NodeRefusal | undefined): string | null {
  const blocking = refusal?.['blocking-ha-resources'] ?? [];
  const apart = blocking.filter(({ cause }) => cause !== 'node-affinity').map(({ sid }) => sid);
  if (apart.length > 0) return `has ${apart.join(', ')}, which HA keeps apart from it`;
  return blocking.length === 0 ? null : "is not allowed by the guest's HA node affinity rule";
}

/** The bridges that a guest uses on its current node. */
interface BridgeUser extends Pick<GuestNeeds, 'bridges'> {
  readonly node: string;
  /** The VMID of a guest that HA moves along; `null` for the migrated guest itself. */
  readonly partner: number | null;
}

async function readPartners(
  api: ClusterApi,
  { partnerVmids }: MigrationCheck,
  { guests }: ClusterFacts,
): Promise<BridgeUser[]> {
  const partners: BridgeUser[] = [];
  for (const vmid of partnerVmids) {
    const guest = guests.get(vmid);
    if (guest === undefined || guest.node === null || guest.status === 'stopped') continue;
    const { bridges } = guestNeeds(guest, await readGuestState(api, guest.node, guest.kind, vmid));
    partners.push({ bridges, node: guest.node, partner: vmid });
  }
  return partners;
}

/**
 * Proxmox does not check bridges: it stops a container, moves it and then fails to start it. It also hides the bridges that the
 * token may not see, so a bridge counts as missing only when the guest's current node lists it.
 */
async function checkBridges(
  users: readonly BridgeUser[],
  probe: ClusterProbe,
  target: string,
): Promise<Pick<MigrationTarget, 'missing' | 'caution'>> {
  const unchecked = new Set<string>();
  for (const { bridges, node, partner } of users) {
    if (bridges.length === 0) continue;
    const [here, there] = await Promise.all([probe.bridges(node), probe.bridges(target)]);
    const unlisted = bridges.filter((bridge) => there?.includes(bridge) !== true);
    const missing = lacks(
      'bridge',
      unlisted.filter((bridge) => there !== null && here?.includes(bridge)),
    );
    if (missing !== null)
      return {
        missing: partner === null ? missing : `${missing} for guest ${partner}, which HA moves along`,
        caution: null,
      };
    for (const bridge of unlisted) unchecked.add(bridge);
  }
  return {
    missing: null,
    caution: unchecked.size === 0 ? null : `bridge ${[...unchecked].join(', ')} not checked`,
  };
}
