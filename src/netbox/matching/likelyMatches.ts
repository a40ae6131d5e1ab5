import {
  type ActualObject,
  type ActualObjects,
  assigneeOf,
  fieldOf,
  sourceInfoOf,
  textOf,
} from '../actual.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import { isSameName } from '../desired/hostNames.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import type { IdentityIndex } from './identityIndex.ts';
import type { MatchIndex } from './matchIndex.ts';

/** The rules that find existing NetBox objects which probably represent a Proxmox object. */

/** A rule that finds NetBox objects which probably represent a desired object. */
export interface MatchRule {
  /** Returns the text that explains why an object matched although its NetBox name differs. */
  readonly describe: (params: { readonly name: string }) => string;
  /** @param clusterId the NetBox cluster of the desired device or VM, or `null` if it does not exist yet */
  find(desired: DesiredObject, clusterId: number | null): readonly ActualObject[];
}

interface MatchSources {
  readonly desired: DesiredObjects;
  readonly actual: ActualObjects;
  readonly matchIndex: MatchIndex;
  readonly identities: IdentityIndex;
}

/** Returns the match rules for a kind, strongest first: stable identifiers, then names. */
export function matchRulesFor(kind: 'cluster' | 'device' | 'vm', sources: MatchSources): MatchRule[] {
  const { actual, matchIndex } = sources;
  const findByName = (isExact: boolean): MatchRule['find'] => {
    return (desired, clusterId) =>
      namesOf(desired)
        .flatMap((name) =>
          matchIndex
            .findByName(kind, name)
            .filter((object) => isSameName(textOf(object, 'name'), name) === isExact),
        )
        .filter(
          (object) =>
            isUntracked(object) && (kind === 'cluster' || isInClusterOrUnassigned(object, clusterId)),
        )
        .sort((a, b) => Number(fieldOf(a, 'cluster') === null) - Number(fieldOf(b, 'cluster') === null));
  };
  const byName = { describe: netboxChangeMessages.originManualWithName, find: findByName(true) };
  const byShortName = { describe: netboxChangeMessages.originSameShortName, find: findByName(false) };
  if (kind === 'cluster')
    return [
      {
        describe: netboxChangeMessages.originSameMembers,
        find: (cluster) => clustersWithMembers(cluster, sources),
      },
      byName,
      byShortName,
      {
        describe: netboxChangeMessages.originManualWithName,
        find: (cluster) =>
          matchIndex
            .findByName(kind, cluster.label)
            .filter((object) => !isUntracked(object) && sources.identities.mayBeSameCluster(cluster, object)),
      },
    ];
  const byAddress: MatchRule = {
    describe: netboxChangeMessages.originSameIp,
    find: (desired, clusterId) => ownersOfAddresses(desired, clusterId, sources),
  };
  if (kind === 'device') return [byAddress, byName, byShortName];
  const byMac: MatchRule = {
    describe: netboxChangeMessages.originSameMac,
    find: ({ identity }) =>
      matchIndex
        .findByMacs(identity?.macs ?? [])
        .flatMap(({ id }) => actual.get('vm', id) ?? [])
        .filter(isUntracked),
  };
  // Guests share addresses and get them from DHCP, so a name is stronger evidence than an address.
  return [byMac, byName, byShortName, byAddress];
}

/**
 * Returns the names under which a user may have entered an object. A standalone node's cluster is often named after
 * its key in the configuration.
 */
export function namesOf({ kind, label, sourceInfo }: DesiredObject): string[] {
  const other = kind === 'cluster' ? sourceInfo?.id : sourceInfo?.name;
  return other === undefined || other === '' || other === label ? [label] : [label, other];
}

function isUntracked(object: ActualObject): boolean {
  return sourceInfoOf(object) === null;
}

function isInClusterOrUnassigned(object: ActualObject, clusterId: number | null): boolean {
  const cluster = fieldOf(object, 'cluster');
  return cluster === null || cluster === clusterId;
}

/**
 * Returns the devices that have a node's address, or the VMs (in this cluster or in none) whose primary address a
 * guest reports.
 */
function ownersOfAddresses(
  { kind, identity }: DesiredObject,
  clusterId: number | null,
  { actual, matchIndex }: MatchSources,
): ActualObject[] {
  return (identity?.hosts ?? [])
    .flatMap((host) => matchIndex.addresses(host))
    .flatMap((address) => {
      const assignee = assigneeOf(address);
      const owner = assignee?.kind === kind ? actual.get(kind, assignee.id) : undefined;
      if (owner === undefined || !isUntracked(owner)) return [];
      const isPrimary = ['primary_ip4', 'primary_ip6'].some((name) => fieldOf(owner, name) === address.id);
      const isMember = clusterId !== null && fieldOf(owner, 'cluster') === clusterId;
      // The same address in a VRF is often another host.
      if (fieldOf(address, 'vrf') !== null && !isMember) return [];
      return kind === 'device' || (isPrimary && isInClusterOrUnassigned(owner, clusterId)) ? [owner] : [];
    });
}

/** Returns the manually entered clusters that contain most of the nodes, or most of the guests and at least two. */
function clustersWithMembers(cluster: DesiredObject, sources: MatchSources): ActualObject[] {
  const { desired, actual, matchIndex } = sources;
  return (['device', 'vm'] as const).flatMap((kind) => {
    const members = desired.listByKind(kind).filter(({ parent }) => parent === cluster.key);
    const votes = new Map<unknown, number>();
    for (const member of members) {
      const candidates = [
        ...namesOf(member).flatMap((name) => matchIndex.findByName(kind, name)),
        ...matchIndex.findByMacs(member.identity?.macs ?? []).flatMap(({ id }) => actual.get('vm', id) ?? []),
        ...(kind === 'device' ? ownersOfAddresses(member, null, sources) : []),
      ];
      for (const id of new Set(candidates.map((candidate) => fieldOf(candidate, 'cluster'))))
        votes.set(id, (votes.get(id) ?? 0) + 1);
    }
    return [...votes]
      .filter(([, count]) => count * 2 > members.length && (kind === 'device' || count >= 2))
      .sort(([, a], [, b]) => b - a)
      .flatMap(([id]) => actual.get('cluster', Number(id)) ?? [])
      .filter(isUntracked);
  });
}
