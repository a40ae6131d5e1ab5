import { parseFleetId } from './fleetIds.ts';

/** Identifies a Proxmox task and the connection through which it is read. */
export interface TaskReference {
  readonly connectionId: string;
  /** The key of its cluster. */
  readonly cluster: string;
  readonly upid: string;
}

/** Returns a reference to a task in a cluster; `null` if `clusterId` is not the fleet id of a cluster. */
export function toTaskReference(clusterId: string, upid: string): TaskReference | null {
  const { connectionId, kind, recordId } = parseFleetId(clusterId) ?? {};
  return connectionId === undefined || kind !== 'cluster' || recordId === undefined
    ? null
    : { connectionId, cluster: recordId.slice('cluster:'.length), upid };
}
