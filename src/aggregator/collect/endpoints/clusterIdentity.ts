import { isStandalone, type PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { PveRows } from '../../../pve/values.ts';
import { collectMessages } from '../collectMessages.ts';

/** Verifies that all addresses of a configured cluster lead to the same Proxmox cluster. */

/** The fields of `/cluster/status` that identify a Proxmox cluster. */
interface Identity {
  /** The cluster name, or `null` for a standalone node. */
  readonly name: string | null;
  /** IP addresses by node name. `null` if Proxmox does not know the address. */
  readonly members: ReadonlyMap<string, string | null>;
}

/**
 * Verifies that all addresses of a configured cluster lead to the same Proxmox cluster. The first valid response
 * defines the identity. An address that has matched before may report a new name or new members, because clusters
 * change. Any other address must match exactly.
 */
export class ClusterIdentity<Address> {
  /** The last complete status that matched. */
  lastStatus: readonly PveClusterStatusRow[] = [];
  #known: Identity | null = null;
  readonly #trusted = new Set<Address>();
  /** Addresses that matched before and have reported another cluster since. */
  readonly #mismatches = new Map<Address, MismatchHistory>();

  /**
   * Checks the `/cluster/status` from an address. Returns an error message if it belongs to another cluster, or
   * `null` if it matches or is inconclusive.
   */
  verify(address: Address, status: PveRows<PveClusterStatusRow>): string | null {
    const reported = identityOf(status);
    if (reported === null) return null;
    const known = this.#known;
    const isTrusted = this.#trusted.has(address);
    const isOtherCluster =
      known !== null && !(isTrusted ? isPlausibleSuccessor(known, reported) : isSame(known, reported));
    const alternatingWith = isTrusted
      ? this.#trackMismatch(address, isOtherCluster ? describeIdentity(reported) : null)
      : null;
    if (known !== null && alternatingWith !== null)
      return collectMessages.alternatingClusters({
        expected: describeIdentity(known),
        other: alternatingWith,
      });
    if (known !== null && isOtherCluster)
      return collectMessages.wrongCluster({
        actual: describeIdentity(reported),
        expected: describeIdentity(known),
      });
    this.#trusted.add(address);
    this.#known = reported;
    this.lastStatus = status.rows;
    return null;
  }

  /** Like {@link verify}, for a node without Corosync. Its status may lack the cluster, so it never defines the identity. */
  verifyMember(address: Address, status: PveRows<PveClusterStatusRow>): string | null {
    const reported = identityOf(status);
    const known = this.#known;
    return reported === null || known === null || sharesMember(known, reported, !this.#trusted.has(address))
      ? null
      : collectMessages.wrongCluster({
          actual: describeIdentity(reported),
          expected: describeIdentity(known),
        });
  }

  /** Whether the last known status lists this node. */
  hasMember(name: string): boolean {
    return this.#known?.members.has(name) === true;
  }

  /**
   * A single mismatch may be transient. An address that mismatches again is in front of several clusters, and is
   * not trusted until it has matched for a while.
   *
   * @param otherCluster a description of the other cluster, or `null` if the address matched.
   * @returns that description while the address is alternating.
   */
  #trackMismatch(address: Address, otherCluster: string | null): string | null {
    const previous = this.#mismatches.get(address);
    if (otherCluster !== null) {
      const count = previous === undefined ? 1 : previous.isMismatching ? previous.count : previous.count + 1;
      this.#mismatches.set(address, { count, otherCluster, isMismatching: true, consecutiveMatches: 0 });
      return count > 1 ? otherCluster : null;
    }
    if (previous === undefined) return null;
    const consecutiveMatches = previous.consecutiveMatches + 1;
    if (consecutiveMatches >= requiredConsecutiveMatches) this.#mismatches.delete(address);
    else this.#mismatches.set(address, { ...previous, isMismatching: false, consecutiveMatches });
    return previous.count > 1 && consecutiveMatches < requiredConsecutiveMatches
      ? previous.otherCluster
      : null;
  }
}

interface MismatchHistory {
  readonly count: number;
  readonly otherCluster: string;
  readonly isMismatching: boolean;
  readonly consecutiveMatches: number;
}

/** How many consecutive matches restore trust in an address. */
const requiredConsecutiveMatches = 30;

/** Returns `null` if rows may be missing, because a partial status can look like another cluster. */
function identityOf({ rows, dropped }: PveRows<PveClusterStatusRow>): Identity | null {
  const cluster = rows.find((row) => row.type === 'cluster');
  const members = new Map(
    rows.flatMap((row) => (row.type === 'node' && row.name !== null ? [[row.name, row.ip]] : [])),
  );
  if (dropped > 0 || members.size === 0) return null;
  if (cluster !== undefined) return cluster.name === null ? null : { name: cluster.name, members };
  return isStandalone(rows, dropped) ? { name: null, members } : null;
}

function isSame(known: Identity, reported: Identity): boolean {
  return known.name === reported.name && sharesMember(known, reported, true);
}

function isPlausibleSuccessor(known: Identity, reported: Identity): boolean {
  return (known.name !== null && known.name === reported.name) || sharesMember(known, reported, false);
}

/**
 * Whether both have a node in common. With `byAddress`, nodes with the same name but different addresses are
 * distinct.
 */
function sharesMember(known: Identity, reported: Identity, byAddress: boolean): boolean {
  return [...reported.members].some(([name, ip]) => {
    const previous = known.members.get(name);
    if (previous === undefined) return false;
    return !byAddress || previous === null || ip === null || previous === ip;
  });
}

function describeIdentity({ name, members }: Identity): string {
  const nodes = [...members.keys()].sort().slice(0, 5).join(', ');
  return name === null
    ? collectMessages.standaloneNode({ node: nodes })
    : collectMessages.clusterWithNodes({ name, nodes });
}
