import { guestLabel, type NamedGuest } from '../../../../contract/guestName.ts';
import { volumeInUse } from '../../../../contract/intent/approvalRequest.ts';
import { blockerMessage } from '../../../../contract/operate/preconditions.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { checkPlacement } from '../../../../ha/localResources/checkPlacement.ts';
import {
  finding,
  type PlacementFinding,
  type PlacementQuery,
  type PlacementTopic,
} from '../../../../ha/localResources/placementQuery.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { MigrationCheck } from '../../../../pve/migrationPreconditions.ts';
import { isJsonObject, readText } from '../../../../pve/values.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { nicFindings } from '../../checks/feasibility/nicFindings.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { LiveHaRules } from '../../facts/cluster/liveHaRules.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { migratedVolumeFindings } from './migratedVolumes.ts';
import { readMigrationCheck, reportedBlockers } from './migrationCheck.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import {
  localStorageNames,
  type MigratingGuest,
  readMigratingConfig,
  readMigrationQueries,
} from './migrationQueries.ts';
import type { StepBlocker } from './operation.ts';

/** Evaluates the nodes that a guest could migrate to. */

/** A candidate node for a migration, with everything that the placement check needs. */
export interface MigrationTarget {
  readonly query: PlacementQuery;
  /** The results of live checks, including Proxmox's own, and the problems of guests that HA would also migrate. */
  readonly reportedFindings: readonly PlacementFinding[];
}

/** The candidate nodes for a guest. */
export interface MigrationAssessment {
  /** The guest's lock, such as `migrate` or `backup`. A locked guest has no targets. */
  readonly lock: string | null;
  readonly targets: readonly MigrationTarget[];
  /** Whether disks on local storage have to be copied. */
  readonly hasLocalDisks: boolean;
}

export interface MigrationQuery {
  /** Shares the cluster-wide reads between several guests. */
  readonly probe?: ClusterProbe;
  /** The compiled rules of that probe's cluster state. */
  readonly rules?: LiveHaRules;
  /** Checks only this node. */
  readonly target?: string;
  /** The storage that receives the local volumes. Default: the storages with the same names. */
  readonly storage?: string | undefined;
  /** The nodes that will be updated before the migration. */
  readonly updatedNodes?: readonly string[];
}

/** Reads a guest's requirements, the other nodes, and Proxmox's own migration check. Rejects with `HttpFailure`. */
export async function assessMigration(
  api: ClusterApi,
  guest: MigratingGuest,
  { probe = new ClusterProbe(api), rules, target: onlyNode, storage, updatedNodes = [] }: MigrationQuery = {},
): Promise<MigrationAssessment> {
  const [check, config, facts] = await Promise.all([
    readMigrationCheck(api, guest),
    readMigratingConfig(probe, guest),
    probe.facts(),
  ]);
  if ('lock' in check) return { lock: check.lock, targets: [], hasLocalDisks: false };
  // Before Proxmox VE 9, containers have no check that would report the lock.
  const lock = guest.kind === 'lxc' && isJsonObject(config) ? readText(config.lock) : null;
  if (lock !== null) return { lock, targets: [], hasLocalDisks: false };
  const names = facts.nodes
    .map(({ name }) => name)
    .filter((name) => name !== guest.node && name === (onlyNode ?? name));
  const queries = await readMigrationQueries(probe, guest, names, check, storage);
  const partners = await readPartnerFindings(probe, check, names);
  const volumes = await migratedVolumeFindings(probe, guest);
  const replacedStorages = storage === undefined ? [] : localStorageNames(facts);
  const ha = (rules ?? new LiveHaRules(facts)).constraints(haSid(guest.kind, guest.vmid));
  return {
    lock: null,
    hasLocalDisks: check.hasLocalDisks,
    targets: await Promise.all(
      queries.map(async (query) => ({
        query: { ...query, ha },
        reportedFindings: [
          ...volumes,
          ...reportedBlockers(
            check,
            { ...query, ha },
            replacedStorages,
            updatedNodes.includes(query.target.name),
          ),
          ...(await returnFindings(probe, guest.node, query)),
          ...(await targetStartFindings(probe, query, config)),
          ...(partners.get(query.target.name) ?? []),
        ],
      })),
    ),
  };
}

/**
 * Runs the placement check for a target, and adds the reported blockers that it did not find itself.
 *
 * @param overrides query fields to replace, such as the resources that earlier steps of a plan have reserved.
 */
export function findingsOf(
  { query, reportedFindings }: MigrationTarget,
  overrides: Partial<PlacementQuery> = {},
): PlacementFinding[] {
  const findings = checkPlacement({ ...query, ...overrides });
  const blockedTopics = new Set(blockersOf(findings).map(({ topic }) => topic));
  return [...findings, ...reportedFindings.filter(({ topic }) => !blockedTopics.has(topic))];
}

/** Returns the findings that prevent a migration. */
export function blockersOf(findings: readonly PlacementFinding[]): PlacementFinding[] {
  return findings.filter(({ level }) => level === 'blocker');
}

/** The failure reasons of the blockers that apply to every target. */
const guestBlockerCodes: ReadonlyMap<PlacementTopic, string> = new Map([
  ['volumeUse', volumeInUse],
  ['device', 'local_resources_block_online_migrate'],
  ['hostPath', 'local_resources_block_online_migrate'],
  ['localFile', 'local_disks_block_online_migrate'],
]);

/** Returns what prevents any migration of a guest, or `null` if nothing does. */
export function guestBlocker(guest: NamedGuest, { lock, targets }: MigrationAssessment): StepBlocker | null {
  if (lock === 'migrate') return alreadyMigratingBlocker(guest);
  if (lock !== null)
    return { code: 'guest_locked', message: blockerMessage({ code: 'guest_locked', lock }, guest) };
  for (const { topic, text: reason } of targets.flatMap((target) => blockersOf(findingsOf(target)))) {
    const code = guestBlockerCodes.get(topic);
    if (code !== undefined)
      return { code, message: migrationCheckMessages.guestBlocked({ guest: guestLabel(guest), reason }) };
  }
  return null;
}

/** Returns the blocker for a guest that another migration has locked. */
export function alreadyMigratingBlocker(guest: NamedGuest): StepBlocker {
  return {
    code: 'guest_locked',
    message: migrationCheckMessages.alreadyMigrating({ guest: guestLabel(guest) }),
  };
}

/** Checks the running guests that HA would migrate along with this one. Returns their blockers by target. */
async function readPartnerFindings(
  probe: ClusterProbe,
  { partnerVmids }: MigrationCheck,
  targets: readonly string[],
): Promise<Map<string, PlacementFinding[]>> {
  const { guests } = await probe.facts();
  const byTarget = new Map<string, PlacementFinding[]>();
  for (const vmid of partnerVmids) {
    const guest = guests.get(vmid);
    if (guest === undefined || guest.node === null || guest.status === 'stopped') continue;
    const volumes = await migratedVolumeFindings(probe, { ...guest, node: guest.node });
    const others = targets.filter((name) => name !== guest.node);
    for (const query of await readMigrationQueries(probe, { ...guest, node: guest.node }, others, null)) {
      const blocker = blockersOf([...volumes, ...checkPlacement(query)]).find(
        ({ topic }) => topic !== 'nodeState',
      );
      if (blocker === undefined) continue;
      const text = migrationCheckMessages.partnerBlocked({ guest: guestLabel(guest), reason: blocker.text });
      const { name } = query.target;
      byTarget.set(name, [...(byTarget.get(name) ?? []), finding('blocker', 'haPartner', text)]);
    }
  }
  return byTarget;
}

/** A guest gets an identity on a newer node, which an older one then refuses. */
async function returnFindings(
  probe: ClusterProbe,
  node: string,
  { target }: PlacementQuery,
): Promise<PlacementFinding[]> {
  const isOutdated = (name: string) => probe.isOlderThan(name, firstVersionWith.guestIdentity);
  return target.isOnline !== false && (await isOutdated(node)) && (await isOutdated(target.name)) === false
    ? [finding('note', 'nodeVersion', migrationCheckMessages.returnNeedsUpdate({ node }))]
    : [];
}

/** Proxmox stops and moves a container before it finds that the container cannot start on the target. */
async function targetStartFindings(
  probe: ClusterProbe,
  { mode, target }: PlacementQuery,
  config: unknown,
): Promise<PlacementFinding[]> {
  if (mode !== 'migrate' || target.isOnline === false || !isJsonObject(config)) return [];
  const findings = await nicFindings(probe, target.name, parseNics(config));
  return findings.flatMap(({ verdict, message }) =>
    verdict === 'blocked' ? finding('blocker', 'bridge', message) : [],
  );
}
