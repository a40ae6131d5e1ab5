/** Builds and parses fleet ids, which identify a record across all connections. */

/** The kinds of fleet records, as they appear in ids. */
export type RecordKind = 'cluster' | 'node' | 'group' | 'rule' | 'ha' | 'storage' | 'guest';

/** The parts of a fleet id, which identifies a record across all connections. */
export interface ParsedFleetId {
  readonly connectionId: string;
  /** The prefix of the id. Tree rows with the prefix `row` or `cat` do not belong to a single record. */
  readonly kind: string;
  /** The id of the record in its server's store. */
  readonly recordId: string;
}

/**
 * Builds a fleet id by inserting the connection id: `node:prod/pve1` on connection `demo` becomes
 * `node:demo.prod/pve1`.
 */
export function toFleetId(connectionId: string, recordId: string): string {
  const colon = recordId.indexOf(':');
  return `${recordId.slice(0, colon + 1)}${connectionId}.${recordId.slice(colon + 1)}`;
}

const fleetIdPattern = /^([a-z]+):([a-z0-9-]+)\.(.*)$/su;

/**
 * Parses a fleet id or the id of a tree row. Returns `null` for connection ids and anything else. Connection ids
 * contain no dot, so the first dot ends them regardless of the cluster key.
 */
export function parseFleetId(id: string): ParsedFleetId | null {
  const match = fleetIdPattern.exec(id);
  const [, kind, connectionId, rest] = match ?? [];
  if (kind === undefined || connectionId === undefined || rest === undefined) return null;
  return { connectionId, kind, recordId: `${kind}:${rest}` };
}
