import type { Cluster } from './cluster.ts';
import type { Guest } from './guest.ts';
import type { ClusterNode } from './node.ts';

/** What tells one Proxmox cluster from another, whatever it, its nodes and their addresses are called. */
export interface ClusterMarks {
  /** Fingerprint of the authority that signs its nodes' certificates; `null` when not reported. */
  readonly authority: string | null;
  /** Certificates that its nodes show, by the node's name; `null` when not reported. */
  readonly nodes: ReadonlyMap<string, string | null>;
  readonly guests: readonly Pick<Guest, 'vmid' | 'name'>[];
}

/** The marks that the records of a cluster bear. */
export function marksOf(
  cluster: Pick<Cluster, 'authority'>,
  nodes: readonly Pick<ClusterNode, 'name' | 'sslFingerprint'>[],
  guests: ClusterMarks['guests'],
): ClusterMarks {
  return {
    authority: cluster.authority,
    nodes: new Map(nodes.map(({ name, sslFingerprint }) => [name, sslFingerprint])),
    guests,
  };
}

/**
 * Whether two pictures look like those of one cluster. Sites that were made from one image share names, private addresses
 * and sometimes certificates; they are told apart by their guests. When in doubt they are two.
 */
export function looksLikeOne(one: ClusterMarks, other: ClusterMarks): boolean {
  const shared = [...one.nodes].filter(([name]) => other.nodes.has(name));
  if (shared.length === 0) return false;
  const authorities = one.authority !== null && other.authority !== null;
  if (authorities && one.authority !== other.authority) return false;
  const compared = shared.flatMap(([name, print]) => {
    const theirs = other.nodes.get(name) ?? null;
    return print === null || theirs === null ? [] : [print === theirs];
  });
  // One certificate may have been renewed between the two readings.
  if (compared.length > 0 ? !compared.includes(true) : !authorities) return false;
  // A site that has just been made from the image has no guests yet.
  if ((one.guests.length === 0) !== (other.guests.length === 0)) return false;
  return haveSameGuests(one.guests, other.guests);
}

/** Two readings of one cluster differ in a few guests at most; without any on one side nothing speaks against it. */
export function haveSameGuests(one: ClusterMarks['guests'], other: ClusterMarks['guests']): boolean {
  const [fewer, more] = one.length <= other.length ? [one, other] : [other, one];
  if (fewer.length === 0) return true;
  const areMost = (isSame: (guest: ClusterMarks['guests'][number], index: number) => boolean): boolean =>
    fewer.filter(isSame).length * 2 > fewer.length;
  // Two readings in a row have their guests in one order, so that nothing has to be looked up.
  if (areMost(({ vmid, name }, index) => more[index]?.vmid === vmid && more[index]?.name === name))
    return true;
  const names = new Map(more.map(({ vmid, name }) => [vmid, name]));
  return areMost(({ vmid, name }) => names.get(vmid) === name);
}
