import type { Evidence } from './evidence.ts';
import { isSameName } from './hostNames.ts';
import type { Identities } from './identities.ts';
import { assigneeOf, fieldOf, memoryOf, type PresentObject, type PresentObjects, textOf } from './present.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** One way to find NetBox objects that are probably the wanted one. */
export interface Clue {
  /** Completes "entered by hand"; empty for the plain case of an equal name. */
  readonly detail: string;
  /** @param clusterId NetBox cluster of the wanted device or VM; `null` when that does not exist yet */
  find(wanted: WantedObject, clusterId: number | null): readonly PresentObject[];
}

interface Sources {
  readonly wanted: WantedObjects;
  readonly present: PresentObjects;
  readonly evidence: Evidence;
  readonly identities: Identities;
}

/** The clues for a kind, strongest first: stable identity, then names. */
export function cluesFor(kind: 'cluster' | 'device' | 'vm', sources: Sources): Clue[] {
  const { present, evidence } = sources;
  const named = (isExact: boolean): Clue['find'] => {
    return (wanted, clusterId) =>
      namesOf(wanted)
        .flatMap((name) =>
          evidence.named(kind, name).filter((object) => isSameName(textOf(object, 'name'), name) === isExact),
        )
        .filter((object) => isUnnoted(object) && (kind === 'cluster' || isNear(object, clusterId)))
        .sort((a, b) => Number(fieldOf(a, 'cluster') === null) - Number(fieldOf(b, 'cluster') === null));
  };
  const byName = { detail: '', find: named(true) };
  const byShortName = { detail: ', with the same name apart from the domain', find: named(false) };
  if (kind === 'cluster')
    return [
      { detail: ', with the same nodes or guests', find: (cluster) => clustersWithMembers(cluster, sources) },
      byName,
      byShortName,
      {
        detail: '',
        find: (cluster) =>
          evidence
            .named(kind, cluster.label)
            .filter((object) => !isUnnoted(object) && sources.identities.mayBe(cluster, object)),
      },
    ];
  const byAddress: Clue = {
    detail: ', with the same IP address',
    find: (wanted, clusterId) => ownersOfAddresses(wanted, clusterId, sources),
  };
  if (kind === 'device') return [byAddress, byName, byShortName];
  const byMac: Clue = {
    detail: ', with the same MAC address',
    find: ({ identity }) =>
      evidence
        .withMacs(identity?.macs ?? [])
        .flatMap(({ id }) => present.get('vm', id) ?? [])
        .filter(isUnnoted),
  };
  // Guests share addresses and get them from DHCP, so a name says more than an address.
  return [byMac, byName, byShortName, byAddress];
}

/** The names under which a user may have entered an object. A standalone node's cluster is often named as in the configuration. */
export function namesOf({ kind, label, memory }: WantedObject): string[] {
  const other = kind === 'cluster' ? memory?.id : memory?.name;
  return other === undefined || other === '' || other === label ? [label] : [label, other];
}

function isUnnoted(object: PresentObject): boolean {
  return memoryOf(object) === null;
}

function isNear(object: PresentObject, clusterId: number | null): boolean {
  const cluster = fieldOf(object, 'cluster');
  return cluster === null || cluster === clusterId;
}

/** Devices that have a node's address, or VMs nearby whose primary address a guest reports. */
function ownersOfAddresses(
  { kind, identity }: WantedObject,
  clusterId: number | null,
  { present, evidence }: Sources,
): PresentObject[] {
  return (identity?.hosts ?? [])
    .flatMap((host) => evidence.addresses(host))
    .flatMap((address) => {
      const assignee = assigneeOf(address);
      const owner = assignee?.kind === kind ? present.get(kind, assignee.id) : undefined;
      if (owner === undefined || !isUnnoted(owner)) return [];
      const isPrimary = ['primary_ip4', 'primary_ip6'].some((name) => fieldOf(owner, name) === address.id);
      const isMember = clusterId !== null && fieldOf(owner, 'cluster') === clusterId;
      // The same address in a VRF is often another host.
      if (fieldOf(address, 'vrf') !== null && !isMember) return [];
      return kind === 'device' || (isPrimary && isNear(owner, clusterId)) ? [owner] : [];
    });
}

/** Clusters entered by hand that contain most of the nodes, or most of the guests and at least two. */
function clustersWithMembers(cluster: WantedObject, sources: Sources): PresentObject[] {
  const { wanted, present, evidence } = sources;
  return (['device', 'vm'] as const).flatMap((kind) => {
    const members = wanted.ofKind(kind).filter(({ parent }) => parent === cluster.key);
    const votes = new Map<unknown, number>();
    for (const member of members) {
      const twins = [
        ...namesOf(member).flatMap((name) => evidence.named(kind, name)),
        ...evidence.withMacs(member.identity?.macs ?? []).flatMap(({ id }) => present.get('vm', id) ?? []),
        ...(kind === 'device' ? ownersOfAddresses(member, null, sources) : []),
      ];
      for (const id of new Set(twins.map((twin) => fieldOf(twin, 'cluster'))))
        votes.set(id, (votes.get(id) ?? 0) + 1);
    }
    return [...votes]
      .filter(([, count]) => count * 2 > members.length && (kind === 'device' || count >= 2))
      .sort(([, a], [, b]) => b - a)
      .flatMap(([id]) => present.get('cluster', Number(id)) ?? [])
      .filter(isUnnoted);
  });
}
