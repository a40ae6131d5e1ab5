import * as z from 'zod';
import {
  type PveRows,
  parsePveRows,
  pveNumber,
  pveText,
  type RawRow,
  readFlag,
  readNumber,
  readText,
} from './values.ts';

/** Parses a cluster's membership, votes and quorum device. */

/** Row of `/cluster/status`: one of type `cluster` (absent on a standalone node) and one of type `node` per member. */
export interface PveClusterStatusRow {
  readonly type: string;
  readonly id: string | null;
  readonly name: string | null;
  readonly nodes: number | null;
  readonly version: number | null;
  readonly quorate: boolean | null;
  readonly nodeid: number | null;
  readonly ip: string | null;
  readonly local: boolean | null;
  readonly online: boolean | null;
  readonly level: string | null;
  /** Proxmox's random ID of the installation, since version 9.3. It is on the cluster's row, or on that of a standalone node. */
  readonly installationId?: string;
  /** Not from Proxmox: the aggregator sets it on the cluster row of a status that it has corrected. */
  readonly isCorosyncStopped?: true;
}

/** Parses a row of `/cluster/status`. */
export function pveClusterStatusRow(row: RawRow): PveClusterStatusRow | null {
  const type = readText(row.type);
  const name = readText(row.name);
  const installationId = readText(row['cluster-id']);
  // A node without a name cannot be identified.
  if (type === null || (type === 'node' && name === null)) return null;
  return {
    type,
    id: readText(row.id),
    name,
    nodes: readNumber(row.nodes),
    version: readNumber(row.version),
    quorate: readFlag(row.quorate),
    nodeid: readNumber(row.nodeid),
    ip: readText(row.ip),
    local: readFlag(row.local),
    online: readFlag(row.online),
    level: readText(row.level),
    ...(installationId !== null && { installationId }),
    ...(row.isCorosyncStopped === true && { isCorosyncStopped: true }),
  };
}

/** Parses `/cluster/status`. Returns no rows if the response is not a list. A valid response has at least one row. */
export function parseClusterStatus(data: unknown): PveRows<PveClusterStatusRow> {
  return parsePveRows(pveClusterStatusRow, Array.isArray(data) ? data : []);
}

/**
 * Returns whether `/cluster/status` describes a standalone node: exactly one row, for the local node, with node ID 0.
 * The check is strict, because a standalone node counts as quorate and a cluster's rows may be incomplete. A member that
 * has booted without Corosync sends the same row, which the aggregator corrects as it reads the status.
 *
 * @param dropped the number of rows that could not be parsed.
 */
export function isStandalone(rows: readonly PveClusterStatusRow[], dropped: number): boolean {
  const [row] = rows;
  return dropped === 0 && rows.length === 1 && row?.type === 'node' && row.nodeid === 0 && row.local === true;
}

/**
 * Returns the mode that proxbox-api reports. A single node is `standalone` even in a one-node cluster, and several
 * nodes without a cluster row are `undefined`. The mode does not imply anything about quorum.
 */
export function clusterMode(
  rows: readonly PveClusterStatusRow[],
  dropped: number,
): 'cluster' | 'standalone' | 'undefined' {
  if (isStandalone(rows, dropped)) return 'standalone';
  const cluster = rows.find((row) => row.type === 'cluster');
  if (cluster === undefined) return 'undefined';
  const members = rows.filter((row) => row.type === 'node').length;
  return members === 1 && dropped === 0 && (cluster.nodes ?? 1) === 1 ? 'standalone' : 'cluster';
}

/** Returns the cluster's name, or the node's name if it is standalone. */
export function clusterNameFromStatus(rows: readonly PveClusterStatusRow[], dropped: number): string | null {
  const cluster = rows.find((row) => row.type === 'cluster');
  return cluster?.name ?? (isStandalone(rows, dropped) ? (rows[0]?.name ?? null) : null);
}

/** A node's votes. Proxmox defaults to 1. Anything other than a non-negative integer is unreadable. */
const pveVotes = z
  .unknown()
  .optional()
  .transform((value): number | 'unreadable' => {
    if (value === undefined) return 1;
    const votes = pveNumber.parse(value);
    return votes !== null && Number.isInteger(votes) && votes >= 0 ? votes : 'unreadable';
  });

/** Row of `/cluster/config/nodes`; numbers come as strings. */
export const pveConfigNode = z
  .object({ node: pveText, name: pveText, nodeid: pveNumber, quorum_votes: pveVotes })
  .transform((row) => ({ name: row.node ?? row.name, nodeId: row.nodeid, votes: row.quorum_votes }));
export type PveConfigNode = z.infer<typeof pveConfigNode>;

/** Quorum device of `/cluster/config/qdevice`: an empty object means that there is none. */
export const pveQdevice = z.record(z.string(), z.unknown()).transform((fields) => {
  const text = (name: string): string | null => {
    const value = fields[name];
    return typeof value === 'string' || typeof value === 'number' ? String(value) : null;
  };
  return {
    present: Object.keys(fields).length > 0,
    state: text('State'),
    algorithm: text('Algorithm'),
    model: text('Model'),
    host: text('QNetd host'),
  };
});
export type PveQdevice = z.infer<typeof pveQdevice>;
