import type { Cluster } from './cluster.ts';
import type { Guest } from './guest.ts';
import type { ClusterNode } from './node.ts';

/** The data that identifies a Proxmox cluster, independent of its name and addresses. */
export interface ClusterFingerprint {
  /** Fingerprint of the cluster CA, or `null` if not reported. */
  readonly authority: string | null;
  /** Certificate fingerprints by node name. A value is `null` if not reported. */
  readonly nodes: ReadonlyMap<string, string | null>;
  readonly guests: readonly Pick<Guest, 'vmid' | 'name'>[];
}

/** Extracts the identifying data from a cluster's records. */
export function clusterFingerprint(
  cluster: Pick<Cluster, 'authority'>,
  nodes: readonly Pick<ClusterNode, 'name' | 'sslFingerprint'>[],
  guests: ClusterFingerprint['guests'],
): ClusterFingerprint {
  return {
    authority: cluster.authority,
    nodes: new Map(nodes.map(({ name, sslFingerprint }) => [name, sslFingerprint])),
    guests,
  };
}

/**
 * Returns whether two fingerprints appear to belong to the same cluster. Sites cloned from one image share names,
 * private addresses and sometimes certificates, so their guests are compared too. If in doubt, returns false.
 */
export function looksLikeOne(one: ClusterFingerprint, other: ClusterFingerprint): boolean {
  const shared = [...one.nodes].filter(([name]) => other.nodes.has(name));
  if (shared.length === 0) return false;
  const authorities = one.authority !== null && other.authority !== null;
  if (authorities && one.authority !== other.authority) return false;
  const compared = shared.flatMap(([name, fingerprint]) => {
    const theirs = other.nodes.get(name) ?? null;
    return fingerprint === null || theirs === null ? [] : [fingerprint === theirs];
  });
  // A certificate may have been renewed between the two polls.
  if (compared.length > 0 ? !compared.includes(true) : !authorities) return false;
  // A site that was just cloned from the image has no guests yet.
  if ((one.guests.length === 0) !== (other.guests.length === 0)) return false;
  return haveSameGuests(one.guests, other.guests);
}

/** Returns whether most guests match. An empty list matches any other. */
export function haveSameGuests(
  one: ClusterFingerprint['guests'],
  other: ClusterFingerprint['guests'],
): boolean {
  const [fewer, more] = one.length <= other.length ? [one, other] : [other, one];
  if (fewer.length === 0) return true;
  const isMajority = (
    isSame: (guest: ClusterFingerprint['guests'][number], index: number) => boolean,
  ): boolean => fewer.filter(isSame).length * 2 > fewer.length;
  // Fast path: consecutive polls list guests in the same order.
  if (isMajority(({ vmid, name }, index) => more[index]?.vmid === vmid && more[index]?.name === name))
    return true;
  const names = new Map(more.map(({ vmid, name }) => [vmid, name]));
  return isMajority(({ vmid, name }) => names.get(vmid) === name);
}
