import type { MessageFormat } from '../../../base/messageCatalog.ts';
import { blockerMessage } from '../../../contract/operate/preconditions.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { haSid } from '../preflight/haConsequences.ts';
import type { ClusterFacts, NodeFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { readGuestState } from '../probe/guestState.ts';
import { type GuestRequirements, guestRequirements } from './guestRequirements.ts';
import type { GuestSubject } from './guestSubject.ts';
import { haFailbackBlocker, haPreference } from './haPreference.ts';
import { type MigrationCheck, type NodeRejection, readMigrationCheck } from './migrationCheck.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import type { StepBlocker } from './operation.ts';

/** Evaluates the nodes that a guest could migrate to. */

/** A candidate node for a migration. */
export interface MigrationTarget {
  readonly node: string;
  /** Why the guest cannot migrate to the node, phrased to follow its name ("is offline"); `null` when it can. */
  readonly blocker: string | null;
  /** The storage, device or bridge that the node lacks, phrased the same way. Not even HA can run the guest there. */
  readonly missing: string | null;
  /** What could not be verified: "bridge vmbr1 not checked"; `null` when everything was. */
  readonly warning: string | null;
  /** Free memory after the migration; negative when the guest does not fit, and `null` when not reported. */
  readonly memoryFreeAfterBytes: number | null;
}

/** The candidate nodes for a guest, and anything that prevents all migrations. */
export interface MigrationAssessment {
  /** What prevents any migration; `null` when nothing does. */
  readonly blocker: StepBlocker | null;
  /** The guest's lock, such as `migrate` or `backup`. A locked guest has a blocker and no targets. */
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

type MigratingGuest = Pick<GuestSubject, 'node' | 'kind' | 'vmid' | 'status'>;

/**
 * Reads a guest's migration targets from Proxmox, and adds what its check omits: offline nodes, maintenance, HA
 * failback, bridges, the storages and host mounts of containers, and memory. Rejects with `HttpFailure`.
 */
export async function assessMigration(
  api: ClusterApi,
  guest: MigratingGuest,
  { probe = new ClusterProbe(api), target: onlyNode }: MigrationQuery = {},
): Promise<MigrationAssessment> {
  const { node, kind, vmid, status } = guest;
  const [check, state, facts] = await Promise.all([
    readMigrationCheck(api, guest),
    readGuestState(api, node, kind, vmid),
    probe.facts(),
  ]);
  if ('lock' in check) return lockedAssessment(vmid, check.lock);
  // Before Proxmox VE 9, containers have no check that would report the lock.
  if (kind === 'lxc' && state.live.lock !== undefined) return lockedAssessment(vmid, state.live.lock);
  const requirements = guestRequirements(guest, state);
  const partners = await readPartners(api, check, facts);
  const preference = haPreference(facts.ha, haSid(kind, vmid));
  const neededBytes = status === 'stopped' ? 0 : (facts.guests.get(vmid)?.memoryBytes ?? 0);
  const evaluate = async (target: NodeFacts): Promise<MigrationTarget> => {
    const { name, memoryBytes: total, memoryUsedBytes: used } = target;
    const rejection = check.rejections[name];
    const isOffline = target.online === false;
    const network = await checkBridges(
      isOffline ? [] : [{ ...requirements, node, partner: null }, ...partners],
      probe,
      name,
    );
    const missing = isOffline
      ? null
      : (formatMissing(migrationCheckMessages.targetLacksStorage, [
          ...(rejection?.unavailable_storages ?? []),
          ...missingStorages(requirements, facts, node, name),
        ]) ??
        formatMissing(
          migrationCheckMessages.targetLacksMappedDevice,
          rejection?.['unavailable-resources'] ?? [],
        ) ??
        network.missing);
    return {
      node: name,
      blocker:
        nodeStateBlocker(target) ??
        missing ??
        haRuleBlocker(rejection) ??
        haFailbackBlocker(preference, node, name),
      missing,
      warning: network.warning,
      memoryFreeAfterBytes: total === null || used === null ? null : total - used - neededBytes,
    };
  };
  return {
    blocker: localResourceBlocker(guest, check, requirements),
    lock: null,
    hasLocalDisks: check.hasLocalDisks,
    targets: await Promise.all(
      facts.nodes.filter(({ name }) => name !== node && name === (onlyNode ?? name)).map(evaluate),
    ),
  };
}

/** Returns the blocker for a guest that another migration has locked. */
export function alreadyMigrating(vmid: number): StepBlocker {
  return { code: 'guest_locked', message: migrationCheckMessages.alreadyMigrating({ vmid }) };
}

function lockedAssessment(vmid: number, lock: string): MigrationAssessment {
  const message = blockerMessage({ code: 'guest_locked', lock }, vmid);
  const blocker = lock === 'migrate' ? alreadyMigrating(vmid) : { code: 'guest_locked', message };
  return { blocker, lock, targets: [], hasLocalDisks: false };
}

function localResourceBlocker(
  { vmid, status }: MigratingGuest,
  { hostDevices, mappedDevices, localImages }: MigrationCheck,
  { hostMounts }: GuestRequirements,
): StepBlocker | null {
  const code = 'local_resources_block_online_migrate';
  if (hostDevices.length > 0)
    return {
      code,
      message: migrationCheckMessages.hostDevices({ vmid, devices: hostDevices.join(', ') }),
    };
  if (hostMounts.length > 0)
    return {
      code,
      message: migrationCheckMessages.hostMounts({ vmid, mounts: hostMounts.join(', ') }),
    };
  if (mappedDevices.length > 0 && status !== 'stopped')
    return {
      code,
      message: migrationCheckMessages.mappedDevices({ vmid, devices: mappedDevices.join(', ') }),
    };
  return localImages.length === 0
    ? null
    : {
        code: 'local_disks_block_online_migrate',
        message: migrationCheckMessages.localImages({ vmid, drives: localImages.join(', ') }),
      };
}

function nodeStateBlocker({ online, maintenance }: NodeFacts): string | null {
  if (online === false) return migrationCheckMessages.targetOffline();
  return maintenance === true ? migrationCheckMessages.targetInMaintenance() : null;
}

function formatMissing(format: MessageFormat<'names'>, names: readonly string[]): string | null {
  return names.length === 0 ? null : format({ names: [...new Set(names)].join(', ') });
}

/**
 * Returns the guest's storages that the target lacks. Only those listed on the source node are checked, because
 * storages that the token cannot see are not listed anywhere.
 */
function missingStorages(
  requirements: GuestRequirements,
  { storages }: ClusterFacts,
  from: string,
  to: string,
): string[] {
  const hasStorage = (node: string, name: string): boolean =>
    storages.some((candidate) => candidate.node === node && candidate.storage === name);
  return requirements.storages.filter((name) => hasStorage(from, name) && !hasStorage(to, name));
}

function haRuleBlocker(rejection: NodeRejection | undefined): string | null {
  const blocking = rejection?.['blocking-ha-resources'] ?? [];
  const conflictingSids = blocking.filter(({ cause }) => cause !== 'node-affinity').map(({ sid }) => sid);
  if (conflictingSids.length > 0)
    return migrationCheckMessages.targetHasConflictingResource({ sids: conflictingSids.join(', ') });
  return blocking.length === 0 ? null : migrationCheckMessages.targetViolatesNodeAffinity();
}

/** The bridges that a guest uses on its current node. */
interface BridgeUser extends Pick<GuestRequirements, 'bridges'> {
  readonly node: string;
  /** The VMID of a guest that HA also migrates; `null` for the migrated guest itself. */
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
    const { bridges } = guestRequirements(guest, await readGuestState(api, guest.node, guest.kind, vmid));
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
): Promise<Pick<MigrationTarget, 'missing' | 'warning'>> {
  const unchecked = new Set<string>();
  for (const { bridges, node, partner } of users) {
    if (bridges.length === 0) continue;
    const [sourceBridges, targetBridges] = await Promise.all([probe.bridges(node), probe.bridges(target)]);
    const unlisted = bridges.filter((bridge) => targetBridges?.includes(bridge) !== true);
    const names = unlisted
      .filter((bridge) => targetBridges !== null && sourceBridges?.includes(bridge))
      .join(', ');
    if (names !== '')
      return {
        missing:
          partner === null
            ? migrationCheckMessages.targetLacksBridge({ names })
            : migrationCheckMessages.targetLacksBridgeForPartner({ names, vmid: partner }),
        warning: null,
      };
    for (const bridge of unlisted) unchecked.add(bridge);
  }
  return {
    missing: null,
    warning:
      unchecked.size === 0
        ? null
        : migrationCheckMessages.bridgesUnchecked({ names: [...unchecked].join(', ') }),
  };
}
