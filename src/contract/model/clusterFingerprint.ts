import type { Cluster } from './cluster.ts';
import type { Guest } from './guests/guest.ts';
import type { ClusterNode } from './node.ts';

/** The data that identifies a Proxmox cluster, independent of its name and addresses. */
export interface ClusterFingerprint {
  /** Fingerprint of the cluster CA, or `null` if not reported. */
  readonly caFingerprint: string | null;
  readonly installationId: string | undefined;
  /** Certificate fingerprints by node name. A value is `null` if not reported. */
  readonly nodes: ReadonlyMap<string, string | null>;
  readonly guests: readonly Pick<Guest, 'vmid' | 'name'>[];
}

/** Extracts the identifying data from a cluster's records. */
export function clusterFingerprint(
  cluster: Pick<Cluster, 'caFingerprint' | 'installationId'>,
  nodes: readonly Pick<ClusterNode, 'name' | 'sslFingerprint'>[],
  guests: ClusterFingerprint['guests'],
): ClusterFingerprint {
  return {
    caFingerprint: cluster.caFingerprint,
    installationId: cluster.installationId,
    nodes: new Map(nodes.map(({ name, sslFingerprint }) => [name, sslFingerprint])),
    guests,
  };
}

/**
 * Returns whether two fingerprints appear to belong to the same cluster. Sites cloned from one image share names,
 * private addresses and sometimes certificates and IDs, so their guests are compared too. If in doubt, returns false.
 */
export function fingerprintsMatch(first: ClusterFingerprint, second: ClusterFingerprint): boolean {
  // A node that is separated from its cluster keeps the ID.
  if (![...first.nodes.keys()].some((name) => second.nodes.has(name))) return false;
  const haveIds = first.installationId !== undefined && second.installationId !== undefined;
  if (haveIds ? first.installationId !== second.installationId : !certificatesMatch(first, second))
    return false;
  // A site that was just cloned from the image has no guests yet.
  if ((first.guests.length === 0) !== (second.guests.length === 0)) return false;
  return mostGuestsMatch(first.guests, second.guests);
}

function certificatesMatch(first: ClusterFingerprint, second: ClusterFingerprint): boolean {
  const bothHaveCa = first.caFingerprint !== null && second.caFingerprint !== null;
  if (bothHaveCa && first.caFingerprint !== second.caFingerprint) return false;
  const certificateMatches = [...first.nodes].flatMap(([name, fingerprint]) => {
    const otherFingerprint = second.nodes.get(name) ?? null;
    return fingerprint === null || otherFingerprint === null ? [] : [fingerprint === otherFingerprint];
  });
  // A certificate may have been renewed between the two polls.
  return certificateMatches.length > 0 ? certificateMatches.includes(true) : bothHaveCa;
}

/** Returns whether most guests match. An empty list matches any other. */
export function mostGuestsMatch(
  first: ClusterFingerprint['guests'],
  second: ClusterFingerprint['guests'],
): boolean {
  const [shorter, longer] = first.length <= second.length ? [first, second] : [second, first];
  if (shorter.length === 0) return true;
  const isMajority = (
    isSame: (guest: ClusterFingerprint['guests'][number], index: number) => boolean,
  ): boolean => shorter.filter(isSame).length * 2 > shorter.length;
  // Fast path: consecutive polls list guests in the same order.
  if (isMajority(({ vmid, name }, index) => longer[index]?.vmid === vmid && longer[index]?.name === name))
    return true;
  const names = new Map(longer.map(({ vmid, name }) => [vmid, name]));
  return isMajority(({ vmid, name }) => names.get(vmid) === name);
}
