import type { PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { RoundResults } from '../model/clusterParts.ts';

/** Derives the quorum state from the status lists of the node that responded. */

/** The quorum state as the responding node reports it. */
export interface QuorumReport {
  readonly quorate: boolean | null;
  readonly node: string | null;
}

/** Combines the quorum flags of the two status lists. If they differ, "not quorate" wins. */
export function reportedQuorum({ haStatus, status }: RoundResults): QuorumReport {
  const haRows = haStatus?.state === 'read' ? haStatus.parsed.rows : [];
  const statusRows = status?.state === 'read' ? status.parsed.rows : [];
  const row = haRows.find(({ type }) => type === 'quorum');
  const flags = [row?.quorate, statusRows.find(({ type }) => type === 'cluster')?.quorate];
  return {
    quorate: flags.includes(false) ? false : flags.includes(true) ? true : null,
    node: row?.node ?? statusRows.find(({ local }) => local === true)?.name ?? null,
  };
}

/** Returns a signature of the quorum state and the members. It does not depend on which node responded. */
export function membershipSignature(rows: readonly PveClusterStatusRow[]): string {
  return rows
    .map(({ type, name, online, quorate, version }) => JSON.stringify([type, name, online, quorate, version]))
    .sort()
    .join();
}
