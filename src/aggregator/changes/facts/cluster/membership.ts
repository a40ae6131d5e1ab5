import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveClusterStatusRow } from '../../../../pve/clusterStatus.ts';
import { isStandalone } from '../../../../pve/clusterStatus.ts';
import type { PveRows } from '../../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Reads a cluster's quorum state and offline nodes. */

/** Quorum and offline nodes, as Corosync currently reports them. */
export interface Membership {
  /** `null` if not reported. A node without a cluster counts as quorate. */
  readonly isQuorate: boolean | null;
  readonly offlineNodes: ReadonlySet<string>;
}

/** Evaluates the rows of `/cluster/status`. */
export function toMembership({ rows, dropped }: PveRows<PveClusterStatusRow>): Membership {
  const cluster = rows.find(({ type }) => type === 'cluster');
  return {
    // A missing cluster row may have been dropped as invalid, so it does not prove that the node is standalone.
    isQuorate: cluster === undefined ? (isStandalone(rows, dropped) ? true : null) : cluster.quorate,
    offlineNodes: new Set(
      rows.flatMap(({ type, name, online }) =>
        type === 'node' && name !== null && online === false ? [name] : [],
      ),
    ),
  };
}

/** Reads the membership. It is unknown for a token without Sys.Audit. Rejects with `HttpFailure`. */
export async function readMembership(api: ClusterApi): Promise<Membership> {
  try {
    return toMembership(await pveApi.clusterStatus.read(api));
  } catch (error) {
    if (error instanceof HttpFailure && error.code === 'forbidden')
      return { isQuorate: null, offlineNodes: new Set() };
    throw error;
  }
}

/** Returns whether a change may rely on the quorum. A limited token cannot read it, so Proxmox's own refusal must do. */
export function hasQuorumForChanges(isQuorate: boolean | null, { onlyMyGuests }: ClusterApi): boolean {
  return isQuorate ?? onlyMyGuests === true;
}
